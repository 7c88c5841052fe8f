//! Rosters as they are stored (RFC 6121 section 2).

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::wrapper::store_trait;
use crate::{AccountNumber, StoreFut};

/// The number of removals recorded per account for [`crate::Rosters::roster_since`].
pub const REMEMBERED_REMOVALS: usize = 256;

store_trait! {
    /// Read access to rosters and subscription requests.
    #[wrapper(WrapRosters)]
    pub trait Rosters {
        /// Returns the owner's roster. Contacts that only have an inbound pending request are included
        /// with `listed == false`; clients do not see them.
        #[forward(Tables)]
        fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster>;
        /// Returns the changes after `version`, oldest first. Returns `None` if they cannot be
        /// determined, because the epoch differs or the record of a removal has been discarded.
        #[forward(Tables)]
        fn roster_since<'a>(
            &'a self,
            owner: AccountNumber,
            version: RosterVersion,
        ) -> StoreFut<'a, Option<Vec<RosterChange>>>;
        /// Returns the pending inbound subscription requests with their original stanzas (RFC 6121
        /// section 3.1.3).
        #[forward(Tables)]
        fn subscription_requests<'a>(
            &'a self,
            owner: AccountNumber,
        ) -> StoreFut<'a, Vec<(BareJid, Bytes)>>;
        /// Returns up to `limit` accounts that have approved or pre-approved a subscription of
        /// `contact`, in any order.
        #[forward(Tables)]
        fn approvers<'a>(&'a self, contact: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>>;
    }
}

/// The presence subscription state of a roster item (RFC 6121 section 2.1.2.5).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Default)]
pub enum Subscription {
    /// Neither party is subscribed to the other.
    #[default]
    None,
    /// The owner is subscribed to the contact's presence.
    To,
    /// The contact is subscribed to the owner's presence.
    From,
    /// Both parties are subscribed to each other.
    Both,
}

/// A contact of an account: a roster item, or only a pending inbound subscription request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterItem {
    /// The JID of the contact.
    pub contact: BareJid,
    /// The display name, or empty.
    pub name: String,
    /// The groups that the contact belongs to.
    pub groups: Vec<String>,
    /// The subscription state.
    pub subscription: Subscription,
    /// Pending out: `ask='subscribe'`.
    pub ask: bool,
    /// Pre-approved (section 3.4): `approved='true'`.
    pub approved: bool,
    /// Pending in: the original request stanza, kept until it is answered.
    pub request: Option<Bytes>,
    /// False if the entry holds only a pending request, which clients do not see in the roster
    /// (RFC 6121 section A.1).
    pub listed: bool,
}

/// The size limits of a roster. `u32::MAX` disables a limit, and the store then skips counting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RosterLimits {
    /// The maximum number of listed items.
    pub items: u32,
    /// The maximum number of pending requests from unlisted contacts.
    pub requests: u32,
}

impl RosterLimits {
    /// No limits, for operations that only remove.
    pub const NONE: RosterLimits = RosterLimits {
        items: u32::MAX,
        requests: u32::MAX,
    };
}

/// An account's roster.
#[derive(Debug, Clone, Default)]
pub struct Roster {
    /// The current version (RFC 6121 section 2.6).
    pub version: RosterVersion,
    /// The contacts, including unlisted ones.
    pub items: Vec<RosterItem>,
}

/// The version of a roster (RFC 6121 section 2.6).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Default)]
pub struct RosterVersion {
    /// A random number chosen when the account is created.
    pub epoch: u64,
    /// Increases with each change that causes a roster push.
    pub counter: u64,
}

/// A roster change, with the version that it produced.
#[derive(Debug, Clone)]
pub enum RosterChange {
    /// An item was added or modified.
    Put(RosterItem, RosterVersion),
    /// A contact was removed.
    Removed(BareJid, RosterVersion),
}

impl RosterItem {
    /// Creates a listed item without a name, groups or subscription.
    pub fn new(contact: BareJid) -> RosterItem {
        RosterItem {
            contact,
            name: String::new(),
            groups: Vec::new(),
            subscription: Subscription::None,
            ask: false,
            approved: false,
            request: None,
            listed: true,
        }
    }

    /// Creates an entry for a contact that is not in the roster, such as the sender of a
    /// subscription request.
    pub fn unlisted(contact: BareJid) -> RosterItem {
        RosterItem {
            listed: false,
            ..RosterItem::new(contact)
        }
    }

    /// Normalizes an item set by an operator to a valid RFC 6121 state. `request` is the pending
    /// request of the item that it replaces. A granted subscription is never left pending.
    pub fn normalized(self, request: Option<Bytes>) -> RosterItem {
        let request = request.filter(|_| !self.subscription.from());
        RosterItem {
            ask: self.ask && !self.subscription.to(),
            request,
            listed: true,
            ..self
        }
    }

    /// Returns true if both items look the same to a client, which sees neither requests nor
    /// unlisted items.
    pub fn same_for_client(one: Option<&RosterItem>, other: Option<&RosterItem>) -> bool {
        fn looks(item: &RosterItem) -> Option<(&str, &[String], Subscription, bool, bool)> {
            let looks = (
                &*item.name,
                &*item.groups,
                item.subscription,
                item.ask,
                item.approved,
            );
            item.listed.then_some(looks)
        }
        one.and_then(looks) == other.and_then(looks)
    }
}

impl Subscription {
    /// Returns the state with the given directions.
    pub fn new(to: bool, from: bool) -> Subscription {
        match (to, from) {
            (false, false) => Subscription::None,
            (true, false) => Subscription::To,
            (false, true) => Subscription::From,
            (true, true) => Subscription::Both,
        }
    }

    /// Returns the state that was stored as [`Subscription::as_str`].
    pub fn from_stored(text: &str) -> Subscription {
        Subscription::new(
            matches!(text, "to" | "both"),
            matches!(text, "from" | "both"),
        )
    }

    /// Returns true if the owner receives the contact's presence.
    pub fn to(self) -> bool {
        matches!(self, Subscription::To | Subscription::Both)
    }

    /// Returns true if the contact receives the owner's presence.
    pub fn from(self) -> bool {
        matches!(self, Subscription::From | Subscription::Both)
    }

    /// Returns the value of the `subscription` attribute.
    pub fn as_str(self) -> &'static str {
        match self {
            Subscription::None => "none",
            Subscription::To => "to",
            Subscription::From => "from",
            Subscription::Both => "both",
        }
    }
}

impl std::fmt::Display for RosterVersion {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{:x}-{}", self.epoch, self.counter)
    }
}

impl std::str::FromStr for RosterVersion {
    type Err = ();

    fn from_str(text: &str) -> Result<RosterVersion, ()> {
        let (epoch, counter) = text.split_once('-').ok_or(())?;
        Ok(RosterVersion {
            epoch: u64::from_str_radix(epoch, 16).map_err(|_| ())?,
            counter: counter.parse().map_err(|_| ())?,
        })
    }
}
