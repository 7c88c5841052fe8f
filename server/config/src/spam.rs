//! `[modules.spam]`: the defense against spam from other servers and from new accounts.

use std::path::PathBuf;

use crate::{Config, Domain, Limit, Tables, words};

settings! {
    /// The defense against spam from other servers and from new accounts.
    pub struct Spam {
        /// Messages and invitations from users of other servers whom the recipient does not know:
        /// "allow" or "refuse". Subscription requests pass in any case, but lose their text.
        now strangers: Strangers = Strangers::Allow;
        /// The maximum number of local accounts that one user of another server may approach as a
        /// stranger per hour, counted on each node, or "none".
        now first_contacts_per_hour: Limit = Limit::None, in 1..=10_000;
        /// The maximum number of strangers, on any server, that a self-registered account may
        /// approach per day while it is new, or "none". The administrators get a report about an
        /// account that exceeds it. Default: 20 where anyone can register and the domain federates,
        /// otherwise "none".
        now new_account_contacts_per_day: Option<Limit> = None, in 1..=1_000, like "20";
        /// The number of days for which a self-registered account is new.
        now new_account_days: u32 = 7, in 1..=365;
        /// The block lists, each from a PubSub node or a file.
        now list: Tables<SpamList> = Tables::default();
    }
}

impl Config {
    /// Returns the number of strangers that a new account of this domain may approach per day.
    pub fn new_account_limit(&self, domain: &str) -> Option<u64> {
        let register = &self.modules.register;
        match self.modules.spam.new_account_contacts_per_day {
            Some(limit) => limit.at_most(),
            None => {
                let is_open = register.enabled && register.open && register.networks.is_empty();
                (is_open && self.federates(domain)).then_some(20)
            }
        }
    }
}

words! {
    /// The policy for senders whom the recipient does not know.
    pub enum Strangers {
        Allow = "allow",
        Refuse = "refuse",
    }
}

settings! {
    /// A list of JIDs and domains that send spam.
    pub struct SpamList {
        /// The PubSub service that publishes the list.
        now service: Option<Domain> = None, like "\"xmppbl.org\"";
        /// The PubSub node at that service.
        now node: String = "muc_bans_sha256".to_owned();
        /// A file with one entry per line, instead of a service. Each node reads its own copy, and
        /// notices a change within a minute.
        now file: Option<PathBuf> = None, like "\"/etc/meerkat/spam.txt\"";
        /// The entries: "sha256" for the hexadecimal SHA-256 of a bare JID or a domain, or "plain"
        /// for the JID or domain itself. Default: both.
        now format: Option<SpamListFormat> = None, like "\"sha256\"";
    }
}

words! {
    /// The form of a block list's entries.
    pub enum SpamListFormat {
        Sha256 = "sha256",
        Plain = "plain",
    }
}

impl SpamList {
    /// Returns the name under which the list is shown.
    pub fn name(&self) -> String {
        match (&self.file, &self.service) {
            (Some(file), _) => file.display().to_string(),
            (None, Some(service)) => format!("{service}/{}", self.node),
            (None, None) => String::new(),
        }
    }
}
