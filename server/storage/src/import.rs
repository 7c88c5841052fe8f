//! The store's side of an import from another server (docs/development/design/import.md).
//!
//! An import writes most data through ordinary [`Write`](crate::Write)s. [`Importer`] adds what
//! those cannot do, above all storing messages under ids of the past.

use std::sync::Arc;

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use sha2::{Digest, Sha256};
use xmpp_core::BareJid;

use crate::pubsub::NodeChange;
use crate::{AccountNumber, MessageId, Owner, RosterItem, Store, StoreError, StoreFut};

/// The collection and key of the shared item that holds the import border, in decimal.
pub const BORDER_ITEM: (&str, &str) = ("import", "border");

/// Returns the *import border*, or `None` if the store was not filled by an import. Imported
/// messages have ids up to the border, and all others have greater ids.
pub async fn border(store: &dyn Store) -> Result<Option<MessageId>, StoreError> {
    let value = store.shared_item(BORDER_ITEM.0, BORDER_ITEM.1).await?;
    value.as_deref().map(parse_border).transpose()
}

/// Parses the value of [`BORDER_ITEM`].
pub fn parse_border(value: &[u8]) -> Result<MessageId, StoreError> {
    match String::from_utf8_lossy(value).parse() {
        Ok(id) => Ok(MessageId(id)),
        Err(_) => Err(StoreError::Corrupt(
            "the import border is not a number".to_owned(),
        )),
    }
}

/// A hash of the archive id that a message had on the former server. The function must never
/// change.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct FormerIdHash(pub u64);

impl FormerIdHash {
    /// Returns the first 63 bits of the id's SHA-256 digest, which fit a signed column.
    pub fn of(id: &str) -> FormerIdHash {
        let digest = Sha256::digest(id);
        let first = digest.first_chunk().copied().unwrap_or_default();
        FormerIdHash(u64::from_be_bytes(first) >> 1)
    }
}

/// A store that is open for one pass of an import. No server can open it until
/// [`Importer::finish`].
pub struct ImportTarget {
    /// The store, for reads and writes other than [`Store::save`]. It records no events.
    pub store: Arc<dyn Store>,
    /// The bulk operations.
    pub importer: Box<dyn Importer>,
}

/// The bulk operations of an import. If a call is cancelled, all later ones fail.
pub trait Importer: Send + Sync {
    /// Returns the border of this pass. That of the final pass is permanent.
    fn border(&self) -> MessageId;
    /// Stores messages and checkpoints atomically. Each archive and each offline queue keeps the
    /// order in which its messages are appended. Fails with `Conflict` if an owner does not exist.
    fn append(&self, batch: ImportBatch) -> StoreFut<'_, Appended>;
    /// Completes the appends so far. Call it at the end of each pass, and before reading messages.
    /// It takes time in proportion to those appends. `progress` gets the numbers of finished and of
    /// all batches, before each batch.
    fn flush<'a>(&'a self, progress: &'a mut (dyn FnMut(usize, usize) + Send)) -> StoreFut<'a, ()>;
    /// Adds roster items and subscription requests as given, without changing the contacts' sides.
    /// A contact that the owner already has is skipped.
    fn put_contacts(&self, contacts: Vec<(AccountNumber, RosterItem)>) -> StoreFut<'_, ()>;
    /// Adds items regardless of quotas. A key that the owner already has is skipped.
    fn put_items(&self, items: Vec<ImportedItem>) -> StoreFut<'_, ()>;
    /// Creates PubSub nodes regardless of quotas and of `max_items`. Each change must configure a
    /// new node, and remove nothing. No other PubSub write may run at the same time.
    fn put_nodes(&self, changes: Vec<NodeChange>) -> StoreFut<'_, ()>;
    /// Returns the rooms and the non-internal accounts after `after`, ordered by number.
    fn owners(&self, after: AccountNumber, limit: usize) -> StoreFut<'_, Vec<ImportedOwner>>;
    /// Deletes an owner's archive and checkpoint atomically.
    fn clear_archive(&self, owner: AccountNumber) -> StoreFut<'_, ()>;
    /// Deletes what only the final pass writes, so that it can be repeated: credentials, bans,
    /// logouts, rosters, block lists, PubSub nodes, offline queues and the owners' items. Owners,
    /// archives, checkpoints, uploads, shared items and the item that marks a room remain.
    fn clear_state(&self) -> StoreFut<'_, ()>;
    /// Counts the stored rows.
    fn counts(&self) -> StoreFut<'_, ImportCounts>;
    /// Flushes, and deletes the checkpoints. The store then accepts servers, and no further import.
    fn finish(&self) -> StoreFut<'_, ()>;
    /// Ends the pass, and closes the store.
    fn close(&self) -> Fut<'_, ()>;
}

/// The contents of one [`Importer::append`].
#[derive(Debug, Default)]
pub struct ImportBatch {
    /// The messages, of any number of owners.
    pub messages: Vec<ImportedMessage>,
    /// Opaque values that replace the owners' checkpoints. An owner's last one is kept.
    pub checkpoints: Vec<(AccountNumber, Bytes)>,
}

impl ImportBatch {
    /// The number of messages at which a batch should be appended.
    pub const MESSAGES: usize = 16_384;
    /// The total size of stanzas at which a batch should be appended.
    pub const BYTES: usize = 8 << 20;
}

/// One owner's copy of a message.
#[derive(Debug, Clone)]
pub struct ImportedMessage {
    /// The owner. The message must be either archived or queued.
    pub owner: Owner,
    /// The time at which the former server received the message.
    pub time: Millis,
    /// The serialized stanza.
    pub stanza: Bytes,
    /// The id under which `SmallTables::former_ids` is to find an archived message.
    pub former_id: Option<FormerIdHash>,
}

/// An item of an account.
#[derive(Debug, Clone)]
pub struct ImportedItem {
    /// The account.
    pub owner: AccountNumber,
    /// The collection of the item.
    pub collection: String,
    /// The key, of at most `refusal::KEY_BYTES`.
    pub key: String,
    /// The value.
    pub value: Bytes,
}

/// The result of [`Importer::append`].
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Appended {
    /// The ids, in the order of the batch.
    pub ids: Vec<MessageId>,
    /// The number of messages that were dated over five minutes after the start of the pass. They
    /// get the time of a neighbor, because they would keep their archive from expiring.
    pub redated: u64,
}

/// An account or a room, with the progress of its archive.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedOwner {
    /// The internal id.
    pub number: AccountNumber,
    /// The JID.
    pub jid: BareJid,
    /// True for a room.
    pub is_room: bool,
    /// The latest checkpoint.
    pub checkpoint: Option<Bytes>,
}

/// The numbers of stored rows.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct ImportCounts {
    /// Accounts and rooms.
    pub owners: u64,
    /// Roster items, and subscription requests without an item.
    pub contacts: u64,
    /// Archive entries.
    pub archived: u64,
    /// Offline queue entries.
    pub queued: u64,
    /// PubSub and PEP nodes.
    pub nodes: u64,
    /// The items of those nodes.
    pub node_items: u64,
    /// Uploaded files.
    pub files: u64,
}
