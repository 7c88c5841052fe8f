//! The names that each certificate should have.

use std::collections::BTreeSet;

use hyper::Uri;
use meerkat_config::{Config, Domain, HostedService, Secret};
use meerkat_net::tls::{ascii, is_public_name};
use sha2::{Digest, Sha256};

use crate::uploads::PublicUrl;

/// The maximum number of names per certificate. This is Let's Encrypt's lowest limit, that of its
/// short-lived profile.
const MAX_NAMES: usize = 25;

/// The desired names of one certificate. All are in ASCII, except `domain`.
#[derive(Debug, Clone, PartialEq)]
pub struct Wanted {
    /// The domain as it is served.
    pub domain: String,
    /// The name without which no certificate is ordered.
    pub required: String,
    /// The names of the MUC and PubSub services, components and HTTP hosts. A name that fails
    /// validation is omitted.
    pub services: Vec<String>,
    /// The name of the MUC Light service.
    muc_light: String,
}

impl Wanted {
    /// Returns true if a missing `service` should be reported. This is false for MUC Light, which
    /// few operators publish in DNS.
    pub fn is_expected(&self, service: &str) -> bool {
        service != self.muc_light
    }

    /// Returns a hash of the settings that changes whenever an order could have a different result.
    pub fn fingerprint(&self, settings: &meerkat_config::Acme, seal_key: &Secret) -> String {
        // The result is stored, so the seal key keeps the hook's password from being guessed.
        let hook = settings
            .dns_hook
            .as_ref()
            .map(|hook| (hook.reveal(), seal_key.reveal()));
        let inputs = (
            settings.directory.as_str(),
            &settings.profile,
            &settings.contact,
            &settings.ca,
            hook,
            &self.services,
        );
        let mut inputs = serde_json::to_vec(&inputs).unwrap_or_default();
        if let (Some(id), Some(key)) = (&settings.eab_key_id, &settings.eab_hmac_key) {
            inputs.extend([id, key.reveal(), seal_key.reveal()].join("\0").bytes());
        }
        hex::encode(&Sha256::digest(inputs)[..16])
    }
}

/// Returns one entry per served domain that is public and has no certificate of its own.
pub fn wanted(config: &Config, has_certificate: impl Fn(&str) -> bool) -> Vec<Wanted> {
    let needs_one = |name: &str| is_public_name(name) && !has_certificate(name);
    let domains: Vec<&Domain> = config
        .general
        .hosts
        .iter()
        .filter(|host| needs_one(host))
        .collect();
    let is_served = |name: &str| config.general.hosts.iter().any(|host| ascii(host) == name);
    let mut all: Vec<_> = domains
        .iter()
        .map(|domain| for_domain(config, domain))
        .collect();
    for host in http_hosts(config) {
        let above = all
            .iter()
            .position(|wanted| host.ends_with(&format!(".{}", wanted.required)));
        if let Some(wanted) = all.get_mut(above.unwrap_or(0)) {
            wanted.services.insert(0, host);
        }
    }
    for wanted in &mut all {
        wanted
            .services
            .retain(|name| needs_one(name) && !is_served(name));
        wanted.services.truncate(MAX_NAMES - 1);
        wanted.services.sort();
        wanted.services.dedup();
    }
    all
}

fn for_domain(config: &Config, domain: &Domain) -> Wanted {
    let mut services = config.room_domains(domain);
    services.extend(
        config
            .modules
            .pubsub
            .enabled
            .then(|| config.service_domain(HostedService::Pubsub, domain)),
    );
    services.extend(
        config
            .components_of(domain)
            .map(|component| component.name.to_string()),
    );
    Wanted {
        domain: domain.to_string(),
        required: ascii(domain).into_owned(),
        muc_light: ascii(&config.service_domain(HostedService::MucLight, domain)).into_owned(),
        services: services
            .iter()
            .map(|name| ascii(name).into_owned())
            .collect(),
    }
}

/// Returns the hosts of the configured `https` URLs, or none if this server does not terminate TLS
/// for HTTP.
fn http_hosts(config: &Config) -> BTreeSet<String> {
    if config
        .listen
        .http
        .iter()
        .all(|listener| listener.tls != meerkat_config::HttpTls::Direct)
    {
        return BTreeSet::new();
    }
    let public = PublicUrl::configured(config);
    let uploads = (config.general.hosts.iter())
        .filter_map(|domain| Some(public.base(Some(config.upload_url(domain)?), domain)));
    let urls = config.general.http_url.iter().map(ToString::to_string);
    let urls = urls
        .chain(uploads)
        .filter_map(|url| url.parse::<Uri>().ok());
    let hosts = urls.filter(|url| url.scheme_str() == Some("https"));
    hosts
        .filter_map(|url| Some(ascii(url.host()?).into_owned()))
        .collect()
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    fn names(text: &str) -> Vec<Vec<String>> {
        let config = meerkat_config::parse(text, Path::new("test"), &[]).unwrap();
        let all = wanted(&config, |name| name == "files.example");
        all.into_iter()
            .map(|wanted| [vec![wanted.required], wanted.services].concat())
            .collect()
    }

    #[test]
    fn only_public_domains_without_a_certificate_are_ordered() {
        let hosts = r#"general.hosts = ["localhost", "192.0.2.1", "[::1]", "files.example", "bücher.example"]
            modules = { muc.enabled = false, muc_light.enabled = false }"#;
        assert_eq!(
            names(hosts),
            [["xn--bcher-kva.example", "pubsub.xn--bcher-kva.example"]]
        );
    }

    #[test]
    fn each_domain_gets_its_own_upload_host() {
        let hosts = r#"general.hosts = ["a.example", "b.example", "c.example"]
            domain = [{name = "c.example", modules.upload.base_url = "https://share.c.example"}]
            [modules]
            upload.base_url = "https://up.@HOST@:5443"
            muc.enabled = false
            muc_light.enabled = false
            pubsub.enabled = false"#;
        let expected = [
            ["a.example", "up.a.example"],
            ["b.example", "up.b.example"],
            ["c.example", "share.c.example"],
        ];
        assert_eq!(names(hosts), expected);
    }

    #[test]
    fn http_host_is_added_to_its_parent_domain() {
        let hosts = r#"general.hosts = ["a.example", "b.example"]
            general.http_url = "https://xmpp.b.example:5443"
            modules = { pubsub.enabled = false, muc_light.enabled = false }"#;
        let expected = [
            vec!["a.example", "conference.a.example"],
            vec!["b.example", "conference.b.example", "xmpp.b.example"],
        ];
        assert_eq!(names(hosts), expected);
    }
}
