//! The domains of this server: the served domains with their routing settings, their services, and
//! the components.

use std::sync::Arc;

use ahash::{HashMap, HashSet};
use arc_swap::Guard;
use xmpp_core::Stanza;

use crate::Router;

/// The served domains, by name.
#[derive(Debug, Default)]
pub struct Domains {
    /// The name of the default domain.
    pub default: String,
    /// The enabled domains and their settings.
    pub by_name: HashMap<String, Domain>,
    /// The domains of this server that are disabled.
    pub disabled: HashSet<String>,
}

impl Domains {
    /// Returns whether the domain belongs to this server but is disabled.
    pub fn is_disabled(&self, domain: &str) -> bool {
        self.disabled.contains(domain)
    }
}

/// The routing settings of a served domain.
#[derive(Debug, Clone)]
pub struct Domain {
    /// When messages to this domain are saved.
    pub save: Save,
    /// Accept IQs to a full JID only from entities that may see its presence (allowed by RFC 6121
    /// section 8.5.3.1). Off by default, because it breaks file transfer and commands between
    /// strangers.
    pub strict_iq: bool,
}

/// When a message that is eligible for the offline queue is saved (delivery: save-mode).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Save {
    /// Before it is delivered.
    Always,
    /// Only if no session takes it.
    UnlessDelivered,
}

impl Router {
    /// Returns the served domains and their routing settings.
    #[inline]
    pub fn domains(&self) -> Guard<Arc<Domains>> {
        self.domains.load()
    }

    /// Replaces the served domains.
    pub fn set_domains(&self, domains: Domains) {
        self.domains.store(Arc::new(domains));
    }

    /// Returns whether this server hosts accounts for the domain. Excludes services and components.
    pub fn is_served(&self, domain: &str) -> bool {
        self.domains.load().by_name.contains_key(domain)
    }

    /// Returns whether the domain belongs to this server: a served domain, a service or a
    /// component.
    pub fn is_ours(&self, domain: &str) -> bool {
        self.is_served(domain) || self.is_component(domain) || self.service(domain).is_some()
    }

    /// Returns whether the domain belongs to a configured component, and is not a served domain.
    pub fn is_component(&self, domain: &str) -> bool {
        self.routes.config().component(domain).is_some() && !self.is_served(domain)
    }

    /// Returns whether the sender is outside the served domains.
    pub(crate) fn is_from_remote(&self, stanza: &Stanza) -> bool {
        stanza
            .from
            .as_ref()
            .is_some_and(|from| !self.is_served(from.domain()))
    }

    /// Returns the display name of a service.
    pub fn service_name(&self, service: meerkat_config::HostedService) -> String {
        self.routes.config().service_name(service).to_owned()
    }

    /// Returns the address and name of each service and component of a served domain.
    pub fn services(&self, domain: &str) -> Vec<(String, Option<String>)> {
        let config = self.routes.config();
        let mut services = Vec::new();
        for kind in self.modules().services.keys() {
            let address = config.service_domain(*kind, domain);
            // The address may be that of a served domain, a component or another domain's service.
            let is_own = self.service_domains.find(&address) == Some((*kind, domain));
            if is_own && self.service(&address).is_some() {
                services.push((address, Some(config.service_name(*kind).to_owned())));
            }
        }
        services.extend(
            config
                .components_of(domain)
                .map(|component| (component.name.to_string(), None)),
        );
        services.sort_unstable();
        services
    }
}
