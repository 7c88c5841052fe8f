//! The writes that a store applies, and their results.

use bytes::Bytes;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use xmpp_core::sasl::ScramSecret;
use xmpp_core::{BareJid, Jid};

use crate::outbox::{ReportEvent, RoomEvent};
use crate::pubsub::{ChangedNode, PubsubWrite};
use crate::subscription::{Effect, RosterDelta, SubscriptionType};
use crate::{
    AccountNumber, ColdChange, FileQuota, Lease, MessageId, OutboxDeletion, OutboxPosition,
    RoomWrite, RosterItem, RosterLimits, RosterVersion, SmallTableWrite, UploadedFile,
};

/// One atomic change to a store.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum Write {
    /// Creates an account. Fails with `Conflict` if it exists.
    CreateAccount {
        /// The JID of the new account.
        jid: BareJid,
        /// The SCRAM credentials. Empty for an account without a local password.
        secrets: Vec<ScramSecret>,
        /// The creation time.
        time: Millis,
        /// A random number, so that roster versions of an earlier account with this name never
        /// match.
        roster_epoch: u64,
    },
    /// Replaces the credentials after a password change. Fails with `Conflict` if the account does
    /// not exist.
    SetSecrets {
        /// The account.
        jid: BareJid,
        /// The new SCRAM credentials.
        secrets: Vec<ScramSecret>,
    },
    /// Replaces the credentials with a larger set for the same password. Fails with `Conflict` if
    /// the password was changed in the meantime.
    SwapSecrets {
        /// The account.
        jid: BareJid,
        /// A StoredKey that one of the current credentials must have.
        expected: Vec<u8>,
        /// The complete new set of SCRAM credentials.
        secrets: Vec<ScramSecret>,
    },
    /// Bans or unbans an account. Fails with `Conflict` if the account does not exist.
    SetBan {
        /// The account.
        jid: BareJid,
        /// The reason for the ban, or `None` to lift it.
        reason: Option<String>,
    },
    /// Deletes an account and everything it owns, and cancels its subscriptions with local contacts
    /// as `unsubscribe` and `unsubscribed` would. `WriteResult::Effects` lists the resulting
    /// notifications.
    RemoveAccount {
        /// The account.
        jid: BareJid,
    },
    /// Records the end of the account's last session (XEP-0012).
    SetLastLogout {
        /// The account.
        owner: AccountNumber,
        /// The time at which the session ended.
        time: Millis,
        /// The status text of its last presence.
        status: String,
    },

    /// Applies a client's roster set (RFC 6121 section 2.3).
    SetRosterItem {
        /// The account that owns the roster.
        owner: AccountNumber,
        /// The contact to add or update.
        contact: BareJid,
        /// The display name, or empty.
        name: String,
        /// The groups of the contact.
        groups: Vec<String>,
        /// The maximum number of roster items. Exceeding it fails with `Full`.
        limit: u32,
    },
    /// Applies a client's roster removal (section 2.5), and updates a local contact's side in the
    /// same transaction. Fails with `Conflict` if there is no such item.
    RemoveRosterItem {
        /// The account that owns the roster.
        owner: BareJid,
        /// The contact to remove.
        contact: BareJid,
        /// True if this server serves the contact's domain.
        contact_is_local: bool,
    },
    /// Applies a subscription stanza to the local sides in one transaction, following RFC 6121
    /// appendix A. A local account that does not exist is silently skipped.
    Subscribe {
        /// The sender.
        from: BareJid,
        /// The recipient.
        to: BareJid,
        /// The type of the stanza.
        verb: SubscriptionType,
        /// True if this server serves the sender's domain.
        from_is_local: bool,
        /// True if this server serves the recipient's domain.
        to_is_local: bool,
        /// The serialized stanza. A request is stored while it is pending.
        stanza: Bytes,
        /// The roster limits. Exceeding the item limit of `from` fails with `Full`. A request that
        /// exceeds the request limit of `to` is silently dropped.
        limits: RosterLimits,
    },
    /// Sets the name, groups and subscription of one side, on behalf of an operator.
    PutRosterItem {
        /// The account that owns the roster.
        owner: AccountNumber,
        /// The item to store.
        item: RosterItem,
        /// The maximum number of roster items. Exceeding it fails with `Full`.
        limit: u32,
    },

    /// Sets an item of an account. Fails with `Conflict` if a new key is longer than
    /// `refusal::KEY_BYTES`.
    SetItem {
        /// The account that owns the item.
        owner: AccountNumber,
        /// The collection of the item.
        collection: String,
        /// The key within the collection.
        key: String,
        /// The new value.
        value: Bytes,
        /// The maximum total size of the collection's keys and values. Exceeding it fails with
        /// `Full`.
        limit_bytes: u64,
    },
    /// Sets or removes an item by compare-and-swap. Fails with `Conflict` if the current value is
    /// not `expected`.
    SwapItem {
        /// The account that owns the item.
        owner: AccountNumber,
        /// The collection of the item.
        collection: String,
        /// The key within the collection.
        key: String,
        /// The expected value, or `None` if the item must not exist.
        expected: Option<Bytes>,
        /// The new value, or `None` to remove the item.
        value: Option<Bytes>,
        /// The maximum total size of the collection's keys and values. Exceeding it fails with
        /// `Full`.
        limit_bytes: u64,
    },
    /// Removes an item of an account. A missing item is ignored.
    RemoveItem {
        /// The account that owns the item.
        owner: AccountNumber,
        /// The collection of the item.
        collection: String,
        /// The key within the collection.
        key: String,
    },
    /// Sets an item that belongs to no account. Fails with `Conflict` if the key is longer than
    /// `refusal::KEY_BYTES`.
    SetSharedItem {
        /// The collection of the item.
        collection: String,
        /// The key within the collection.
        key: String,
        /// The new value.
        value: Bytes,
        /// The maximum number of items in the collection. The oldest are evicted.
        limit: u32,
    },
    /// Sets a shared item by compare-and-swap. Fails with `Conflict` if the current value is not
    /// `expected`. The item is never evicted from a full collection.
    SwapSharedItem {
        /// The collection of the item.
        collection: String,
        /// The key within the collection.
        key: String,
        /// The expected value, or `None` if the item must not exist.
        expected: Option<Bytes>,
        /// The new value.
        value: Bytes,
    },

    /// Deletes the oldest entries of an archive. Offline queue entries are kept, and a message is
    /// deleted with its last entry.
    ///
    /// `WriteResult::Dropped` has the number of deleted entries. A number below `limit` means that
    /// the purge is complete.
    PurgeArchive {
        /// The account that owns the archive.
        owner: AccountNumber,
        /// Deletion stops at the first entry with this or a later timestamp, so an archive never
        /// has a gap.
        before: Millis,
        /// The maximum number of entries to delete.
        limit: u32,
    },

    /// Grants an upload slot.
    GrantFile {
        /// The record of the file to be uploaded.
        file: UploadedFile,
        /// The owner's quota. The write fails with `Full` if the slots, including this one, would
        /// exceed it.
        quota: FileQuota,
    },
    /// Marks a file as uploaded. Fails with `Conflict` if its slot does not exist, is already used,
    /// or has no owner.
    StoreFile {
        /// The name of the file.
        name: String,
        /// The `BlobLocation` of the uploaded contents. The first attempt to finish wins.
        blob: String,
        /// The media type of the upload, used if the slot request declared none.
        media_type: Option<String>,
    },
    /// Deletes the record of a file whose blobs have been deleted. An unknown file is ignored.
    RemoveFile {
        /// The name of the file.
        name: String,
    },

    /// Deletes exactly the outbox rows that the event stream has confirmed. `WriteResult::Deleted`
    /// counts those that still existed.
    ConfirmEvents {
        /// The positions of the confirmed rows.
        places: Vec<OutboxPosition>,
    },
    /// Discards the oldest outbox rows without publishing them. `WriteResult::Deleted` counts them.
    DiscardEvents {
        /// Rows are discarded until their total size reaches this number of bytes.
        bytes: u64,
        /// Rows written before this time are discarded regardless of `bytes`.
        before: Millis,
        /// The maximum number of rows to consider.
        limit: u32,
    },

    /// Changes one of the small tables.
    SmallTable(SmallTableWrite),
    /// Creates, changes or deletes a MUC room.
    Room(RoomWrite),
    /// Changes PubSub nodes. Returns `WriteResult::Nodes`.
    Pubsub(PubsubWrite),

    /// Changes the catalogue of the cold archive. Fails if the store has no catalogue.
    Cold(ColdChange),

    /// Applies a write only if a lease is still held. Otherwise fails with `Conflict` and changes
    /// nothing.
    WithLease {
        /// The lease of the job that the write belongs to.
        lease: Lease,
        /// The write to apply.
        write: Box<Write>,
    },

    /// Replaces a one-to-one message with a tombstone (XEP-0424) for all of its owners, and removes
    /// it from the search index. A deleted message is ignored.
    Retract {
        /// The message to retract. The caller must have found it among the messages of `owners`.
        id: MessageId,
        /// The serialized stanza that replaces it.
        tombstone: Bytes,
        /// The accounts that store the message.
        owners: Vec<AccountNumber>,
    },

    /// Like [`Write::Room`], and adds events to the outbox in the same transaction.
    RoomWithEvents {
        /// The change to the room.
        write: RoomWrite,
        /// The events that describe it, in order.
        events: Vec<RoomEvent>,
    },

    /// Like [`Write::SwapItem`], and adds events to the outbox in the same transaction.
    SwapItemWithEvents {
        /// The account that owns the item.
        owner: AccountNumber,
        /// The collection of the item.
        collection: String,
        /// The key within the collection.
        key: String,
        /// The expected value, or `None` if the item must not exist.
        expected: Option<Bytes>,
        /// The new value, or `None` to remove the item.
        value: Option<Bytes>,
        /// The maximum total size of the collection's keys and values.
        limit_bytes: u64,
        /// The events that describe the change, in order.
        events: Vec<ReportEvent>,
    },
}

/// The result of a successful [`Write`].
#[derive(Debug, Clone, PartialEq)]
pub enum WriteResult {
    /// The write has no result value.
    Done,
    /// The number of the created account or room.
    Account(AccountNumber),
    /// The new state of a roster item, and the roster version that the change produced.
    Item(RosterItem, RosterVersion),
    /// The actions to perform after a subscription change, and the new state of each local side. A
    /// deleted account has no state.
    Effects(Vec<Effect>, Vec<RosterDelta>),
    /// The JIDs that were added to or removed from a block list.
    Jids(Vec<Jid>),
    /// The new state of each changed PubSub node.
    Nodes(Vec<ChangedNode>),
    /// The number of archive entries deleted.
    Dropped(u64),
    /// The totals of a deletion from the outbox.
    Deleted(OutboxDeletion),
    /// The progress of deleting archive entries that have been moved to cold files.
    Cleared {
        /// The last message examined, if any.
        last: Option<MessageId>,
        /// The number of entries deleted.
        entries: u64,
    },
}

impl Write {
    /// Returns true if the write deletes an account or a room.
    pub fn removes_account(&self) -> bool {
        matches!(self, Write::RemoveAccount { .. })
            || matches!(self.as_room(), Some(RoomWrite::Remove { .. }))
    }

    /// Creates the write of a change to a room.
    pub fn for_room(write: RoomWrite, events: Vec<RoomEvent>) -> Write {
        if events.is_empty() {
            Write::Room(write)
        } else {
            Write::RoomWithEvents { write, events }
        }
    }

    /// Returns the change to a room, if the write is one.
    pub fn as_room(&self) -> Option<&RoomWrite> {
        match self {
            Write::Room(write) | Write::RoomWithEvents { write, .. } => Some(write),
            _ => None,
        }
    }
}
