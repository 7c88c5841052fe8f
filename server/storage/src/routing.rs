//! The account data that routing needs, which every store reads in one statement.

use bytes::Bytes;
use xmpp_core::{BareJid, Jid};

use crate::{AccountNumber, RosterItem, RosterVersion, Subscription};

/// The location of one of an account's settings among its items.
#[derive(Debug, Clone, Copy)]
pub struct SettingItem {
    /// The collection of the item.
    pub collection: &'static str,
    /// The key within the collection.
    pub key: &'static str,
}

/// The MAM archiving preferences (XEP-0441).
pub const ARCHIVE_PREFERENCES: SettingItem = SettingItem {
    collection: "archive",
    key: "preferences",
};
/// The privacy lists (XEP-0016).
pub const PRIVACY_LISTS: SettingItem = SettingItem {
    collection: "privacy",
    key: "lists",
};
/// The push registrations (XEP-0357).
pub const PUSH_REGISTRATIONS: SettingItem = SettingItem {
    collection: "push",
    key: "registrations",
};

/// Whether a [`RoutingRecord`] includes the roster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WithRoster {
    /// The roster is read.
    Always,
    /// The account is the recipient of a message. Its roster is read only if it has archiving
    /// preferences or privacy lists, whose rules can refer to the roster.
    ForMessage,
    /// The roster is not read.
    Never,
}

/// One consistent read of an account.
#[derive(Debug, Clone, PartialEq)]
pub struct RoutingRecord {
    /// The internal id.
    pub number: AccountNumber,
    /// True if an operator has banned the account.
    pub banned: bool,
    /// The block list, ordered by JID.
    pub blocked: Vec<Jid>,
    /// The value of [`ARCHIVE_PREFERENCES`].
    pub archive: Option<Bytes>,
    /// The value of [`PRIVACY_LISTS`].
    pub privacy: Option<Bytes>,
    /// The value of [`PUSH_REGISTRATIONS`].
    pub push: Option<Bytes>,
    /// The version of the roster, whether or not the roster was read.
    pub roster_version: RosterVersion,
    /// The roster, if it was read.
    pub roster: Option<RosterSummary>,
}

/// A roster without names, groups and request stanzas.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct RosterSummary {
    /// The contacts, in any order. Entries that are only an inbound request are omitted.
    pub contacts: Vec<Contact>,
    /// The number of pending inbound subscription requests.
    pub requests: u32,
}

/// The parts of a roster item that presence and access checks need.
#[derive(Debug, Clone, PartialEq)]
pub struct Contact {
    /// The contact's bare JID.
    pub jid: BareJid,
    /// The presence subscription state, from the roster owner's side.
    pub subscription: Subscription,
    /// Whether the owner's subscription request to the contact is pending (`ask='subscribe'`).
    pub ask: bool,
}

impl WithRoster {
    /// Returns whether the roster belongs in a record whose other fields are complete.
    pub fn applies_to(self, record: &RoutingRecord) -> bool {
        match self {
            WithRoster::Always => true,
            WithRoster::ForMessage => record.archive.is_some() || record.privacy.is_some(),
            WithRoster::Never => false,
        }
    }
}

impl RosterSummary {
    /// Adds one row of a roster.
    pub fn add(&mut self, contact: Contact, is_listed: bool, has_request: bool) {
        self.requests += u32::from(has_request);
        if is_listed || contact.subscription != Subscription::None || contact.ask {
            self.contacts.push(contact);
        }
    }
}

impl From<RosterItem> for Contact {
    fn from(item: RosterItem) -> Contact {
        Contact {
            jid: item.contact,
            subscription: item.subscription,
            ask: item.ask,
        }
    }
}
