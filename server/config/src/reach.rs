//! `[modules.reach]`: the entities with which accounts may exchange stanzas.

use xmpp_core::BareJid;

use crate::{Config, words};

settings! {
    /// The entities with which accounts may exchange stanzas.
    pub struct Reach {
        /// The limit for all domains, including those added at run time: "all" (none), "server"
        /// (no federation), "domain" (the account's own domain), or "contacts" (its domain's
        /// services and its mutual contacts, to which only a group or an administrator can add).
        now level: ReachLevel = ReachLevel::All;
        /// The JIDs and domains that stay reachable at every level.
        now except: Vec<BareJid> = vec![];
    }
}

settings! {
    /// The reach of one domain.
    pub struct DomainReach {
        /// A stricter level than `modules.reach.level`, which also applies.
        now level: Option<ReachLevel> = None, like "\"domain\"";
        /// Additions to `modules.reach.except`.
        now except: Option<Vec<BareJid>> = None, like "[\"support@example.com\"]";
    }
}

words! {
    /// A limit on the entities with which an account exchanges stanzas, from the widest to the
    /// strictest.
    pub enum ReachLevel {
        All = "all",
        Server = "server",
        Domain = "domain",
        Contacts = "contacts",
    }
}

impl Config {
    /// Returns the strictest level that the configuration gives a domain.
    pub fn reach_level(&self, domain: &str) -> ReachLevel {
        let general = self.modules.reach.level;
        let own = self.domain.iter().find(|own| own.name.as_str() == domain);
        let own = own.and_then(|own| own.modules.reach.level);
        own.map_or(general, |own| own.max(general))
    }
}
