//! `[[component]]`.

use std::fmt;
use std::str::FromStr;

use crate::{Config, Domain, Secret, Tables, words};

settings! {
    /// An external component (XEP-0114): a program that serves its own domain through this server.
    pub struct Component {
        /// The component's domain.
        required name: Domain = Domain::localhost(), like "\"irc.localhost\"";
        /// The shared secret for the component handshake.
        required secret: Secret = Secret::new(""), like "\"a long random text\"";
        /// Also route the subdomains of `name` to the component.
        now subdomains: bool = false;
        /// The policy for several connections of this component: "share" distributes stanzas among
        /// them by the other party's bare JID, "standby" uses only the oldest, and "replace" closes
        /// the old connection when a new one authenticates.
        now several: ConnectionPolicy = ConnectionPolicy::Share;
        /// The time for which messages are queued while the component is disconnected. With 0,
        /// senders get an error immediately.
        now wait_seconds: u32 = 0, in 0..=2_592_000;
        /// The served domains that list the component in service discovery, and to which its
        /// delegations and privileges apply. Default: the parent domain of `name`.
        now hosts: Option<Vec<Domain>> = None, like "[\"localhost\"]";
        /// The IQ namespaces that the component handles in place of the server (Namespace
        /// Delegation, XEP-0355). If attribute names follow a namespace, as in "urn:xmpp:mam:2
        /// node", only requests with all of these attributes are delegated.
        now delegate: Vec<DelegatedNamespace> = vec![];
        /// The maximum number of upload slots that the component may request in 24 hours. Requires
        /// `privileges.upload`.
        now upload_files_per_day: u64 = 10_000, in 1..=1_000_000;
        /// The maximum total size of the upload slots that the component may request in 24 hours.
        now upload_bytes_per_day: u64 = 10 << 30, in 1..=1 << 50;
        /// The component's access to accounts (Privileged Entity, XEP-0356).
        section privileges: Privileges = Privileges::default();
    }
}

settings! {
    /// A component's access to accounts (Privileged Entity, XEP-0356).
    pub struct Privileges {
        /// Access to rosters: "none", "get" (includes roster pushes), "set" or "both".
        now roster: Access = Access::None;
        /// Access to messages: "none", or "outgoing" to send messages on behalf of accounts.
        now message: MessageAccess = MessageAccess::None;
        /// Access to presence: "none", "managed_entity" to receive the presence of accounts, or
        /// "roster" to also receive that of their contacts.
        now presence: PresenceAccess = PresenceAccess::None;
        /// The IQs that the component may send on behalf of accounts.
        now iq: Tables<IqPrivilege> = Tables::default();
        /// Allow the component to request HTTP upload slots (XEP-0363) for itself.
        now upload: bool = false;
    }
}

settings! {
    /// The permission to send IQs of one namespace.
    pub struct IqPrivilege {
        /// The namespace of the IQ payload.
        required namespace: String = String::new(), like "\"vcard-temp\"";
        /// The permitted IQ types: "get", "set" or "both".
        required access: Access = Access::None, like "\"get\"";
    }
}

words! {
    /// The policy for distributing stanzas among several connections of one component.
    pub enum ConnectionPolicy {
        Share = "share",
        Standby = "standby",
        Replace = "replace",
    }
}

words! {
    /// The IQ types that a component may use.
    pub enum Access {
        None = "none",
        Get = "get",
        Set = "set",
        Both = "both",
    }
}

words! {
    /// A component's access to messages.
    pub enum MessageAccess {
        None = "none",
        Outgoing = "outgoing",
    }
}

words! {
    /// A component's access to presence.
    pub enum PresenceAccess {
        None = "none",
        ManagedEntity = "managed_entity",
        Roster = "roster",
    }
}

/// A delegated namespace with its filtering attributes (XEP-0355 section 4.1).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DelegatedNamespace {
    /// The namespace of the IQ payload.
    pub namespace: String,
    /// The attributes that a request must have to be delegated.
    pub attributes: Vec<String>,
}

impl FromStr for DelegatedNamespace {
    type Err = ();

    fn from_str(text: &str) -> Result<DelegatedNamespace, ()> {
        let mut words = text.split_whitespace().map(str::to_owned);
        Ok(DelegatedNamespace {
            namespace: words.next().ok_or(())?,
            attributes: words.collect(),
        })
    }
}

impl fmt::Display for DelegatedNamespace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.namespace)?;
        self.attributes
            .iter()
            .try_for_each(|name| write!(f, " {name}"))
    }
}

impl Access {
    /// Whether IQs of this type are permitted.
    pub fn allows(self, type_: xmpp_core::Type) -> bool {
        use xmpp_core::Type;
        matches!(
            (self, type_),
            (Access::Get | Access::Both, Type::Get) | (Access::Set | Access::Both, Type::Set)
        )
    }
}

impl Config {
    /// Returns the component whose name is the longest match for a domain. Served domains take
    /// precedence, which the caller must check.
    pub fn component(&self, domain: &str) -> Option<&Component> {
        let is_match = |c: &&Component| {
            c.name.as_str() == domain || (c.subdomains && c.name.is_ancestor_of(domain))
        };
        self.component
            .iter()
            .filter(is_match)
            .max_by_key(|component| component.name.len())
    }

    /// Returns the served domains that list a component and to whose accounts its privileges apply.
    pub fn hosts_of<'a>(&'a self, component: &'a Component) -> &'a [Domain] {
        if let Some(hosts) = &component.hosts {
            return hosts;
        }
        let hosts = &self.general.hosts;
        let parent = component.name.split_once('.').map(|(_, parent)| parent);
        let host = hosts.iter().find(|host| Some(host.as_str()) == parent);
        host.map_or(&[], std::slice::from_ref)
    }

    /// Returns the components that a served domain lists.
    pub fn components_of<'a>(&'a self, host: &'a str) -> impl Iterator<Item = &'a Component> {
        self.component
            .iter()
            .filter(move |c| self.hosts_of(c).iter().any(|other| other.as_str() == host))
    }
}
