//! Storage of MUC rooms. A room is an account without a password, so archiving, retention and
//! backup work as for any account. All other room state is stored as items.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::archive::{ArchiveFilter, PageEnd};
use crate::wrapper::store_trait;
use crate::{AccountNumber, MessageId, Store, StoreError, StoreFut};

/// The collection whose single item marks an account as a room.
pub const ROOM: &str = "room";
/// The collection whose single item exists only for public rooms.
pub const LISTING: &str = "listing";
/// The collection of affiliations, keyed by bare JID.
pub const AFFILIATION: &str = "affiliation";
/// The collection of remote occupants, keyed by full JID.
pub const GUEST: &str = "guest";
/// The collection of tombstones for messages that may be in cold files, keyed by message id.
pub const RETRACTED: &str = "retracted";
/// The collections that a claim reads.
pub const CLAIMED: [&str; 3] = [ROOM, AFFILIATION, GUEST];

/// A fencing token: the right to write for a room until the room is claimed again
/// (delivery: room-order).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fence {
    /// The account number of the room.
    pub room: AccountNumber,
    /// The epoch of the claim. Each claim increments it.
    pub epoch: u64,
}

/// The stored state of a room that this node has just claimed.
#[derive(Debug, Clone)]
pub struct ClaimedRoom {
    /// The JID of the room.
    pub jid: BareJid,
    /// The fencing token for subsequent writes.
    pub fence: Fence,
    /// The id of the last archived message, or 0.
    pub newest: MessageId,
    /// The items of the [`CLAIMED`] collections, as collection, key and value.
    pub items: Vec<(String, String, Bytes)>,
}

/// A change that sets or removes one item.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ItemChange {
    /// The collection of the item.
    pub collection: String,
    /// The key of the item.
    pub key: String,
    /// The new value, or `None` to remove the item.
    pub value: Option<Bytes>,
}

/// One transaction on a room. It produces no account event.
///
/// Fails with `Conflict` if the room to create already exists, or if the fence is outdated.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum RoomWrite {
    /// Creates a room with epoch 0. Returns `Written::Account`.
    Create {
        /// The JID of the room.
        jid: BareJid,
        /// The creation time.
        time: Millis,
        /// The initial items.
        items: Vec<ItemChange>,
    },
    /// Sets or removes items of a room.
    Change {
        /// The room and the epoch of the caller's claim.
        fence: Fence,
        /// The changes to apply.
        items: Vec<ItemChange>,
    },
    /// Replaces a message with a tombstone and removes it from the search index. The caller must
    /// have found the message in the room's archive.
    Retract {
        /// The room and the epoch of the caller's claim.
        fence: Fence,
        /// The message to retract.
        id: MessageId,
        /// The serialized stanza that replaces it.
        tombstone: Bytes,
    },
    /// Deletes a room and all of its data.
    Remove {
        /// The room and the epoch of the caller's claim.
        fence: Fence,
        /// The JID of the room.
        jid: BareJid,
    },
}

store_trait! {
    /// Queries for MUC rooms.
    #[wrapper(WrapRoomStore)]
    pub trait RoomStore {
        /// Returns the rooms of a domain that have an item in `collection` ([`ROOM`] or [`LISTING`]),
        /// with its value, ordered by JID.
        #[forward(Tables)]
        fn rooms<'a>(
            &'a self,
            domain: &'a str,
            collection: &'a str,
            after: &'a str,
            limit: usize,
        ) -> StoreFut<'a, Vec<RoomItem>>;
        /// Returns the rooms in which a JID has an [`AFFILIATION`] item, in order. It reads only an index.
        #[forward(Tables)]
        fn affiliated_rooms<'a>(
            &'a self,
            jid: &'a BareJid,
            limit: usize,
        ) -> StoreFut<'a, Vec<AccountNumber>>;
        /// Returns the [`AFFILIATION`] items of a JID in these rooms, ordered by room number.
        #[forward(Tables)]
        fn affiliations_in<'a>(
            &'a self,
            jid: &'a BareJid,
            rooms: &'a [AccountNumber],
        ) -> StoreFut<'a, Vec<RoomItem>>;
        /// Returns the [`AFFILIATION`] items of a JID, ordered by room number.
        #[forward(Tables)]
        fn affiliations_of<'a>(
            &'a self,
            jid: &'a BareJid,
            after: AccountNumber,
            limit: usize,
        ) -> StoreFut<'a, Vec<RoomItem>>;
    }
}

/// A room's number and JID, and the value of one of its items.
pub type RoomItem = (AccountNumber, BareJid, Bytes);

impl ItemChange {
    /// Creates a change that sets an item, or removes it if `value` is `None`.
    pub fn new(collection: &str, key: &str, value: Option<Bytes>) -> ItemChange {
        ItemChange {
            collection: collection.to_owned(),
            key: key.to_owned(),
            value,
        }
    }
}

/// Reads the state of a claimed room. This is the second half of a claim in an in-process store.
pub async fn read_claimed(
    store: &dyn Store,
    jid: &BareJid,
    fence: Fence,
) -> Result<ClaimedRoom, StoreError> {
    let mut items = Vec::new();
    for collection in CLAIMED {
        let read = store.items(fence.room, collection).await?;
        items.extend(
            read.into_iter()
                .map(|(key, value)| (collection.to_owned(), key, value)),
        );
    }
    Ok(ClaimedRoom {
        jid: jid.clone(),
        fence,
        newest: newest_of(store, fence.room).await?,
        items,
    })
}

/// Returns the id of the last message in the owner's archive, or 0 if it is empty.
pub async fn newest_of(store: &dyn Store, owner: AccountNumber) -> Result<MessageId, StoreError> {
    let last = store
        .archived(owner, &ArchiveFilter::default(), PageEnd::Newest, 1)
        .await?;
    Ok(last.first().map_or(MessageId(0), |message| message.id))
}
