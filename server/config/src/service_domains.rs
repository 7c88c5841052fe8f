//! The domains of the services that each served domain has, such as `conference.example.com`.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use meerkat_base::string_enum;

use crate::{Config, Domain, DomainModules, Modules};

/// The end of a pattern. MongooseIM and ejabberd use the same placeholder.
const HOST_SUFFIX: &str = ".@HOST@";

string_enum! {
    /// A service that has a domain of its own. The string is its section in `[modules]`.
    pub enum HostedService {
        /// Multi-User Chat (XEP-0045).
        Muc = "muc",
        /// MUC Light.
        MucLight = "muc_light",
        /// Publish-Subscribe (XEP-0060).
        Pubsub = "pubsub",
        /// The push gateway.
        Push = "push",
        /// HTTP File Upload (XEP-0363).
        Upload = "upload",
        /// The SOCKS5 Bytestreams proxy (XEP-0065).
        Proxy = "proxy",
    }
}

impl HostedService {
    pub(crate) fn default_domain(self) -> ServiceDomain {
        let prefix = match self {
            HostedService::Muc => "conference",
            HostedService::MucLight => "muclight",
            other => other.as_str(),
        };
        ServiceDomain::Prefix(prefix.to_owned())
    }

    /// Returns the values of `enabled` and `domain` in the service's section.
    fn settings(self, modules: &Modules) -> (bool, &ServiceDomain) {
        match self {
            HostedService::Muc => (modules.muc.enabled, &modules.muc.domain),
            HostedService::MucLight => (modules.muc_light.enabled, &modules.muc_light.domain),
            HostedService::Pubsub => (modules.pubsub.enabled, &modules.pubsub.domain),
            HostedService::Push => (modules.push.enabled, &modules.push.domain),
            HostedService::Upload => (modules.upload.enabled, &modules.upload.domain),
            HostedService::Proxy => (modules.proxy.enabled, &modules.proxy.domain),
        }
    }

    pub(crate) fn override_in(self, modules: &DomainModules) -> Option<&ServiceDomain> {
        match self {
            HostedService::Muc => modules.muc.domain.as_ref(),
            HostedService::MucLight => modules.muc_light.domain.as_ref(),
            HostedService::Pubsub => modules.pubsub.domain.as_ref(),
            HostedService::Push => modules.push.domain.as_ref(),
            HostedService::Upload => modules.upload.domain.as_ref(),
            HostedService::Proxy => modules.proxy.domain.as_ref(),
        }
    }
}

/// The configured domain of a service.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ServiceDomain {
    /// `PREFIX.@HOST@`: one or more labels before the served domain.
    Prefix(String),
    /// A full domain name.
    Name(Domain),
}

impl ServiceDomain {
    /// Returns the domain name for the served domain `host`.
    pub fn expand(&self, host: &str) -> String {
        match self {
            ServiceDomain::Prefix(prefix) => format!("{prefix}.{host}"),
            ServiceDomain::Name(name) => name.to_string(),
        }
    }
}

impl FromStr for ServiceDomain {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        const SAMPLE_SUFFIX: &str = ".example";
        let Some(prefix) = text.strip_suffix(HOST_SUFFIX) else {
            return text.parse().map(ServiceDomain::Name);
        };
        let sample: Domain = format!("{prefix}{SAMPLE_SUFFIX}").parse()?;
        let prefix = sample.strip_suffix(SAMPLE_SUFFIX).ok_or(())?;
        Ok(ServiceDomain::Prefix(prefix.to_owned()))
    }
}

impl fmt::Display for ServiceDomain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ServiceDomain::Prefix(prefix) => write!(f, "{prefix}{HOST_SUFFIX}"),
            ServiceDomain::Name(name) => f.write_str(name),
        }
    }
}

impl Config {
    /// Whether the service's module is enabled.
    pub fn is_enabled(&self, service: HostedService) -> bool {
        service.settings(&self.modules).0
    }

    /// Returns the name under which clients show a service.
    pub fn service_name(&self, service: HostedService) -> &str {
        match service {
            HostedService::Muc => &self.modules.muc.name,
            HostedService::MucLight => &self.modules.muc_light.name,
            HostedService::Pubsub => &self.modules.pubsub.name,
            HostedService::Push => &self.modules.push.name,
            HostedService::Upload => &self.modules.upload.name,
            HostedService::Proxy => &self.modules.proxy.name,
        }
    }

    /// Returns the domain of a service of the served domain `host`, also if it is disabled.
    pub fn service_domain(&self, service: HostedService, host: &str) -> String {
        let own = self.domain.iter().find(|own| own.name.as_str() == host);
        let is_first = self.general.hosts.first().map(Domain::as_str) == Some(host);
        match own.and_then(|own| service.override_in(&own.modules)) {
            Some(domain) => domain.expand(host),
            None if is_first => service.settings(&self.modules).1.expand(host),
            None => self.service_pattern(service).expand(host),
        }
    }

    /// Returns the domains of the enabled MUC and MUC Light services of a served domain.
    pub fn room_domains(&self, host: &str) -> Vec<String> {
        let index = ServiceDomains::new(self);
        let own_domain = |service| {
            let name = self.service_domain(service, host);
            // For a domain that was added at run time, the name may be that of another's service.
            let is_own = index.find(&name) == Some((service, host));
            (is_own && self.host(&name).is_none()).then_some(name)
        };
        [HostedService::Muc, HostedService::MucLight]
            .into_iter()
            .filter_map(own_domain)
            .collect()
    }

    pub(crate) fn enabled_services(&self) -> impl Iterator<Item = HostedService> {
        HostedService::ALL
            .iter()
            .copied()
            .filter(|service| self.is_enabled(*service))
    }

    /// Returns the pattern for the served domains for which no other name is configured.
    fn service_pattern(&self, service: HostedService) -> ServiceDomain {
        match service.settings(&self.modules).1 {
            ServiceDomain::Name(_) => service.default_domain(),
            pattern => pattern.clone(),
        }
    }
}

/// An index from domain names to the enabled services: the inverse of [`Config::service_domain`].
#[derive(Debug, Default)]
pub struct ServiceDomains {
    /// The names that do not follow their service's pattern, each with its served domain.
    by_name: BTreeMap<String, (HostedService, Domain)>,
    /// Longest prefix first.
    patterns: Vec<Pattern>,
}

#[derive(Debug)]
struct Pattern {
    service: HostedService,
    /// The prefix, with its final dot.
    prefix: String,
    /// The served domains whose service has another name.
    exceptions: BTreeSet<String>,
}

impl ServiceDomains {
    /// Builds the index. It stays valid until a restart.
    pub fn new(config: &Config) -> ServiceDomains {
        let mut index = ServiceDomains::default();
        for service in config.enabled_services() {
            let pattern = config.service_pattern(service);
            let overrides = config
                .domain
                .iter()
                .filter(|own| service.override_in(&own.modules).is_some());
            let mut exceptions = BTreeSet::new();
            for host in overrides
                .map(|own| &own.name)
                .chain(config.general.hosts.first())
            {
                let name = config.service_domain(service, host);
                if name != pattern.expand(host) {
                    index.by_name.insert(name, (service, host.clone()));
                    exceptions.insert(host.to_string());
                }
            }
            index.patterns.push(Pattern {
                service,
                prefix: pattern.expand(""),
                exceptions,
            });
        }
        index
            .patterns
            .sort_by_key(|pattern| Reverse(pattern.prefix.len()));
        index
    }

    /// Returns the service with this name, and the domain that it belongs to. The caller must check
    /// that this domain is served.
    pub fn find<'a>(&'a self, name: &'a str) -> Option<(HostedService, &'a str)> {
        if let Some((service, host)) = self.by_name.get(name) {
            return Some((*service, host.as_str()));
        }
        self.patterns.iter().find_map(|pattern| {
            let host = name.strip_prefix(&pattern.prefix)?;
            (!pattern.exceptions.contains(host)).then_some((pattern.service, host))
        })
    }

    /// Whether this is the name of `service` for any domain, served or not.
    pub fn is(&self, name: &str, service: HostedService) -> bool {
        self.find(name).is_some_and(|(found, _)| found == service)
    }
}
