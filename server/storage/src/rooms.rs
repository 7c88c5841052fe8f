//! Rooms in a store. A room is an account without a password, so that its archive, retention and backup are those of
//! everybody. All else that it has are its items.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

use crate::archive::{End, Filter};
use crate::{AccountNumber, Draft, MessageId, Store, StoreError, StoreFut};

/// The collection whose one item makes an account a room.
pub const ROOM: &str = "room";
/// One item, which only public rooms have.
pub const LISTING: &str = "listing";
/// By bare address.
pub const AFFILIATION: &str = "affiliation";
/// Occupants from other servers, by full address.
pub const GUEST: &str = "guest";
/// Tombstones of messages that may be in cold files, by id.
pub const RETRACTED: &str = "retracted";
/// The collections that a claim reads.
pub const CLAIMED: [&str; 3] = [ROOM, AFFILIATION, GUEST];

/// The right to write for a room, until its next claim (delivery: room-order).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Fence {
    pub room: AccountNumber,
    pub epoch: u64,
}

#[derive(Debug, Clone)]
pub struct ClaimedRoom {
    pub jid: BareJid,
    pub fence: Fence,
    /// The last message of its archive, or 0.
    pub newest: MessageId,
    /// Collection, key and value.
    pub items: Vec<(String, String, Bytes)>,
}

/// Sets an item, or removes it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ItemChange {
    pub collection: String,
    pub key: String,
    pub value: Option<Bytes>,
}

/// One transaction. `Conflict`: the room exists already, or the fence was passed. The event stream is told of no account.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum RoomWrite {
    /// Gives `Written::Account`. The epoch is 0.
    Create {
        jid: BareJid,
        time: Millis,
        items: Vec<ItemChange>,
    },
    Change {
        fence: Fence,
        items: Vec<ItemChange>,
    },
    /// Puts a tombstone in the place of a message, and forgets its words. The caller has found it in the room's archive.
    Retract {
        fence: Fence,
        id: MessageId,
        tombstone: Bytes,
    },
    Remove {
        fence: Fence,
        jid: BareJid,
    },
}

pub trait RoomStore: Send + Sync {
    /// Raises the epochs of those of these accounts that exist, and then reads them. A save under an earlier epoch is
    /// committed before that, or refused. A store that one server has to itself needs no epochs.
    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>>;
    /// As [`Store::save`]. `Conflict`: the fence was passed.
    fn save_for_room<'a>(
        &'a self,
        fence: Fence,
        drafts: Vec<Draft>,
    ) -> StoreFut<'a, Vec<MessageId>>;
    /// The rooms of a domain that have an item in [`ROOM`] or [`LISTING`], with its value, in the order of addresses.
    fn rooms<'a>(
        &'a self,
        domain: &'a str,
        collection: &'a str,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>>;
    /// The items of [`AFFILIATION`] for an address, in the order of the rooms' numbers.
    fn affiliations_of<'a>(
        &'a self,
        jid: &'a BareJid,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>>;
}

/// A room's number and address, and the value of an item.
pub type RoomItem = (AccountNumber, BareJid, Bytes);

impl ItemChange {
    pub fn new(collection: &str, key: &str, value: Option<Bytes>) -> ItemChange {
        ItemChange {
            collection: collection.to_owned(),
            key: key.to_owned(),
            value,
        }
    }
}

/// The reading half of a claim, for stores in this process.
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

pub async fn newest_of(store: &dyn Store, owner: AccountNumber) -> Result<MessageId, StoreError> {
    let last = store
        .archived(owner, &Filter::default(), End::Newest, 1)
        .await?;
    Ok(last.first().map_or(MessageId(0), |message| message.id))
}
