//! Accounts and their data.

use std::fmt;

use meerkat_base::time::Millis;
use xmpp_core::{BareJid, Element, Jid};

/// An account.
#[derive(Debug, Clone)]
pub struct Account {
    /// The account's JID.
    pub jid: BareJid,
    /// Empty if the account has no password.
    pub credentials: Vec<Credential>,
    /// The creation time, if the source records it.
    pub created: Option<Millis>,
}

/// A password, as the source stores it.
#[derive(Clone)]
pub enum Credential {
    /// The password itself.
    Password(String),
    /// SCRAM credentials in the format of RFC 5803, or in one of MongooseIM's.
    Scram(String),
    /// StoredKey, ServerKey, salt and iteration count. ejabberd's are in Base64. Prosody's keys are
    /// hexadecimal, and its salt is not encoded.
    ScramColumns([String; 4]),
}

impl fmt::Debug for Credential {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Credential(..)")
    }
}

/// One piece of an account's data.
#[derive(Debug, Clone)]
pub enum AccountData {
    /// A ban, with its reason, which may be empty.
    Ban(String),
    /// A roster item.
    Contact(Contact),
    /// A pending inbound subscription request: a `<presence type='subscribe'/>` with `from`.
    SubscriptionRequest(Element),
    /// Entries of the block list (XEP-0191).
    Blocked(Vec<Jid>),
    /// A privacy list (XEP-0016).
    PrivacyList {
        /// The `<list/>` in the namespace `jabber:iq:privacy`.
        list: Element,
        /// True for the account's default list.
        is_default: bool,
    },
    /// A `<vCard/>` (XEP-0054). The owner may also be a room.
    VCard(Element),
    /// A child of the private XML query (XEP-0049).
    PrivateXml(Element),
    /// The time and status text of the last logout (XEP-0012).
    LastLogout(Millis, String),
    /// Archiving preferences (XEP-0441).
    ArchivePreferences {
        /// `None` if the server's default applies.
        default: Option<ArchiveMode>,
        /// The JIDs whose messages are always archived.
        always: Vec<Jid>,
        /// The JIDs whose messages are never archived.
        never: Vec<Jid>,
    },
    /// An offline message with `from` and `to`, and the time of its arrival. Those of one account
    /// are in delivery order.
    OfflineMessage(Millis, Element),
    /// A push registration (XEP-0357).
    Push(PushRegistration),
    /// A conversation in MongooseIM's inbox.
    Inbox(Box<InboxEntry>),
    /// A MUC Light room to which the account must not be added.
    BlockedLightRoom(BareJid),
    /// A user who must not add the account to MUC Light rooms.
    BlockedLightUser(BareJid),
}

/// A roster item (RFC 6121 section 2.1.2).
#[derive(Debug, Clone)]
pub struct Contact {
    /// The contact's JID.
    pub jid: BareJid,
    /// The display name, or empty.
    pub name: String,
    /// The groups of the contact.
    pub groups: Vec<String>,
    /// The owner is subscribed to the contact's presence.
    pub to: bool,
    /// The contact is subscribed to the owner's presence.
    pub from: bool,
    /// The owner's subscription request is pending.
    pub ask: bool,
    /// The contact's subscription is pre-approved.
    pub approved: bool,
}

/// The messages that an account archives by default.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ArchiveMode {
    /// All messages.
    Always,
    /// No messages.
    Never,
    /// Messages from and to contacts.
    Roster,
}

/// A push service that a device has enabled.
#[derive(Debug, Clone)]
pub struct PushRegistration {
    /// The JID of the push service.
    pub service: Jid,
    /// The node at the service.
    pub node: Option<String>,
    /// The publish options, as a submitted `<x/>`.
    pub options: Option<Element>,
}

/// A conversation in MongooseIM's inbox.
#[derive(Debug, Clone)]
pub struct InboxEntry {
    /// The contact or room.
    pub peer: BareJid,
    /// The last message.
    pub message: Element,
    /// The time of the last message.
    pub time: Millis,
    /// The number of unread messages.
    pub unread: u64,
    /// `inbox`, `archive`, `bin`, or a custom box.
    pub box_name: String,
    /// The end of the muting, or 0.
    pub muted_until: Millis,
}
