//! Validation of the ACME settings.

use super::{Check, is_base_url};
use crate::{Config, ConfigErrorKind, HttpTls};

impl Check<'_> {
    pub(super) fn acme(&mut self, config: &Config) {
        let acme = &config.tls.acme;
        if !acme.directory.as_str().starts_with("https://") {
            let wanted = "a URL that begins with https://";
            self.report(
                "tls.acme.directory".into(),
                ConfigErrorKind::Malformed { wanted },
            );
        }
        if acme
            .contact
            .as_deref()
            .is_some_and(|contact| !is_email_address(contact))
        {
            let wanted = "an email address, such as \"admin@example.com\"";
            self.report(
                "tls.acme.contact".into(),
                ConfigErrorKind::Malformed { wanted },
            );
        }
        if acme
            .dns_hook
            .as_ref()
            .is_some_and(|hook| !is_base_url(hook.reveal()))
        {
            let wanted = "an http or https URL without a query, such as \"http://127.0.0.1:8053\"";
            self.report(
                "tls.acme.dns_hook".into(),
                ConfigErrorKind::Malformed { wanted },
            );
        }
        let (id, key) = ("tls.acme.eab_key_id", "tls.acme.eab_hmac_key");
        match (&acme.eab_key_id, &acme.eab_hmac_key) {
            (Some(_), None) => self.report(key.into(), ConfigErrorKind::RequiredBy { by: id }),
            (None, Some(_)) => self.report(id.into(), ConfigErrorKind::RequiredBy { by: key }),
            (Some(_), Some(_)) if acme.eab_key().is_none() => {
                let wanted = "base64url, as the CA provides it";
                self.report(key.into(), ConfigErrorKind::Malformed { wanted });
            }
            _ => {}
        }
        if acme.enabled && acme.dns_hook.is_none() && config.listen.http.is_empty() {
            self.report(
                "listen.http".into(),
                ConfigErrorKind::RequiredBy {
                    by: "tls.acme.enabled without dns_hook",
                },
            );
        }
        if acme.enabled && config.cluster.is_enabled() && config.tls.seal_key.is_none() {
            self.report(
                "tls.seal_key".into(),
                ConfigErrorKind::RequiredBy {
                    by: "tls.acme.enabled in a cluster",
                },
            );
        }
        let has_https = config.general.http_url.is_some()
            || config
                .listen
                .http
                .iter()
                .any(|at| at.tls == HttpTls::Direct);
        for (index, listener) in config.listen.http.iter().enumerate() {
            if listener.redirect && (listener.tls == HttpTls::Direct || !has_https) {
                let wanted = "false, unless this listener has no TLS and a TLS listener or general.http_url is configured";
                self.report(
                    format!("listen.http[{index}].redirect"),
                    ConfigErrorKind::Malformed { wanted },
                );
            }
        }
    }
}

/// Accepts a single address without header fields (RFC 8555 section 7.3).
fn is_email_address(contact: &str) -> bool {
    let address = contact.trim_prefix("mailto:");
    let has_parts = address
        .split_once('@')
        .is_some_and(|(local, domain)| !local.is_empty() && domain.contains('.'));
    has_parts
        && !address
            .contains(|char: char| char.is_whitespace() || matches!(char, ',' | '?' | '<' | '>'))
}
