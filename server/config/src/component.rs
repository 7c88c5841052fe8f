//! `[[component]]`.

use std::fmt;
use std::str::FromStr;

use crate::{Config, Domain, Secret, Tables, words};

settings! {
    /// A program that serves a domain of its own through this server (XEP-0114).
    pub struct Component {
        /// Its domain.
        required name: Domain = Domain::localhost(), like "\"irc.localhost\"";
        /// The secret of its handshake.
        required secret: Secret = Secret::new(""), like "\"a long random text\"";
        /// Whether the domains below its name are its own, too.
        now subdomains: bool = false;
        /// With several connections: they "share" the other parties, the later ones are on "standby", or a new one is to
        /// "replace" the old.
        now several: Several = Several::Share;
        /// How long a message waits while it is not connected; 0: its sender is told at once.
        now wait_seconds: u32 = 0, in 0..=2_592_000;
        /// The served domains that list it and grant it what follows. Absent: the one right above its name.
        now hosts: Option<Vec<Domain>> = None, like "[\"localhost\"]";
        /// Namespaces of IQs that it answers in place of the server (XEP-0355). With names of attributes behind one, as
        /// "urn:xmpp:mam:2 node", it gets only the requests that have them all.
        now delegate: Vec<Delegated> = vec![];
        /// Upload slots that it may request within 24 hours, if `privileges.upload` is granted.
        now upload_files_per_day: u64 = 10_000, in 1..=1_000_000;
        /// The total size of those slots.
        now upload_bytes_per_day: u64 = 10 << 30, in 1..=1 << 50;
        /// Its rights over accounts (XEP-0356).
        section privileges: Privileges = Privileges::default();
    }
}

settings! {
    /// A component's rights over accounts (XEP-0356).
    pub struct Privileges {
        /// Rosters: "none", "get" (with pushes), "set" or "both".
        now roster: Access = Access::None;
        /// "outgoing": it may send messages in an account's name. Or "none".
        now message: MessageAccess = MessageAccess::None;
        /// "managed_entity": it sees the presence of accounts; "roster": that of their contacts too. Or "none".
        now presence: PresenceAccess = PresenceAccess::None;
        /// IQs that it may send in an account's name.
        now iq: Tables<IqPrivilege> = Tables::default();
        /// Allow it to request HTTP upload slots (XEP-0363) in its own name.
        now upload: bool = false;
    }
}

settings! {
    /// IQs of one namespace.
    pub struct IqPrivilege {
        /// The namespace.
        required namespace: String = String::new(), like "\"vcard-temp\"";
        /// "get", "set" or "both".
        required access: Access = Access::None, like "\"get\"";
    }
}

words! {
    /// The way in which several connections of one component divide its stanzas.
    pub enum Several {
        Share = "share",
        Standby = "standby",
        Replace = "replace",
    }
}

words! {
    /// The types of IQ that are granted.
    pub enum Access {
        None = "none",
        Get = "get",
        Set = "set",
        Both = "both",
    }
}

words! {
    /// The messages that are granted.
    pub enum MessageAccess {
        None = "none",
        Outgoing = "outgoing",
    }
}

words! {
    /// The presence that is granted.
    pub enum PresenceAccess {
        None = "none",
        ManagedEntity = "managed_entity",
        Roster = "roster",
    }
}

/// A namespace, with its filtering attributes (XEP-0355 section 4.1).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Delegated {
    pub namespace: String,
    pub attributes: Vec<String>,
}

impl FromStr for Delegated {
    type Err = ();

    fn from_str(text: &str) -> Result<Delegated, ()> {
        let mut words = text.split_whitespace().map(str::to_owned);
        Ok(Delegated {
            namespace: words.next().ok_or(())?,
            attributes: words.collect(),
        })
    }
}

impl fmt::Display for Delegated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.namespace)?;
        self.attributes
            .iter()
            .try_for_each(|name| write!(f, " {name}"))
    }
}

impl Access {
    pub fn allows(self, type_: xmpp_core::Type) -> bool {
        use xmpp_core::Type;
        matches!(
            (self, type_),
            (Access::Get | Access::Both, Type::Get) | (Access::Set | Access::Both, Type::Set)
        )
    }
}

impl Config {
    /// The component that a domain belongs to, unless that is a served one.
    pub fn component(&self, domain: &str) -> Option<&Component> {
        let has_it =
            |c: &&Component| c.name.as_str() == domain || (c.subdomains && c.name.is_above(domain));
        self.component
            .iter()
            .filter(has_it)
            .max_by_key(|component| component.name.len())
    }

    /// The served domains that list a component, and whose accounts its rights are about.
    pub fn hosts_of<'a>(&'a self, component: &'a Component) -> &'a [Domain] {
        if let Some(hosts) = &component.hosts {
            return hosts;
        }
        let hosts = &self.general.hosts;
        let parent = component.name.split_once('.').map(|(_, parent)| parent);
        let host = hosts.iter().find(|host| Some(host.as_str()) == parent);
        host.map_or(&[], std::slice::from_ref)
    }

    pub fn components_of<'a>(&'a self, host: &'a str) -> impl Iterator<Item = &'a Component> {
        self.component
            .iter()
            .filter(move |c| self.hosts_of(c).iter().any(|other| other.as_str() == host))
    }
}
