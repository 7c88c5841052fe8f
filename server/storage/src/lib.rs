//! The storage interface: one trait per area for reading, and one enum for writing.
//!
//! Every write is a value ([`Write`]) that contains its timestamps and random parts, and each store
//! applies it in one function. Ids are assigned when it is applied. A group commit is thus a `Vec`
//! of writes, and an embedded store can be replicated. Backends implement these traits. Modules use
//! the traits and never a backend.

#![warn(missing_docs)]

mod account_pager;
pub mod archive;
pub mod authenticator;
pub mod blobs;
pub mod cache;
mod cold;
pub mod cold_archive;
pub mod device_mark;
pub mod disk;
mod error;
pub mod events;
mod failover;
mod files;
pub mod import;
pub mod in_doubt;
pub mod inbox;
pub mod invites;
pub mod jobs;
pub mod leases;
pub mod leb128;
pub mod memory;
pub mod nodes;
mod observer;
pub mod outbox;
pub mod pubsub;
pub mod push;
pub mod records;
pub mod refusal;
pub mod replica;
pub mod replicated_blobs;
pub mod rooms;
pub mod roster;
pub mod routing;
pub mod schema;
pub mod small_tables;
pub mod subscription;
mod write;

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use tokio::time::Instant;
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

pub use account_pager::AccountPager;
pub use archive::{Archive, ArchiveCheckReport, RemoteJidHash};
pub use blobs::{
    BlobHeaders, BlobKind, BlobLocation, BlobName, BlobStore, Content, DirectUploads,
    PendingUpload, PendingUploadPage, PutError, Usage,
};
pub use cache::{Cache, CacheError, CacheObserver};
pub use cold::{Catalogue, ColdCandidate, ColdChange, ColdFile, ColdPart, ColdUsage};
pub use error::{Space, StoreError, StoreLimit};
pub use failover::{Failover, Lineage, Mismatch};
pub use files::{FileQuota, Files, UploadedFile};
pub use in_doubt::InDoubtCommit;
pub use leases::{Job, Lease, Leases};
pub use nodes::{ClusterRow, NodeRow, NodeState, Nodes};
pub use observer::{
    BackendKind, NoopObserver, Operation, PoolState, PoolStateGuard, QueueFull, StoreObserver,
    observe,
};
pub use outbox::{Outbox, OutboxDeletion, OutboxPosition, OutboxRow, OutboxSize};
pub use pubsub::PubsubStore;
pub use rooms::{ClaimedRoom, Fence, ItemChange, RoomItem, RoomStore, RoomWrite};
pub use roster::{Roster, RosterChange, RosterItem, RosterLimits, RosterVersion, Subscription};
use routing::{RoutingRecord, WithRoster};
pub use schema::{Finish, SchemaStatus, Upgrade};
pub use small_tables::{SmallTableWrite, SmallTables};
pub use write::{Write, WriteResult};

/// The future of a store operation.
pub type StoreFut<'a, T> = Fut<'a, Result<T, StoreError>>;

/// The internal id of an account. It is never reused, so that a new account with the same name does
/// not inherit the offline messages of a deleted one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct AccountNumber(pub u64);

/// The internal id of a message. The ids of one owner increase in commit order, but those of
/// different owners need not. They are never sent to clients (see `router/src/stanza_id.rs`).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize, Default,
)]
pub struct MessageId(pub u64);

/// Identifies one process among those that write to a shared database.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default)]
pub struct WriterId(pub u64);

/// For each process that has recently written to a database, a number that changes with each of its
/// writes. Message saves do not count.
pub type WriteCounts = BTreeMap<WriterId, u64>;

/// A stored account.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Account {
    /// The internal id.
    pub number: AccountNumber,
    /// The account's JID.
    pub jid: BareJid,
    /// The creation time.
    pub created: Millis,
    /// The reason for the ban, if an operator has banned the account.
    pub banned: Option<String>,
}

/// The data needed to authenticate a password login.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Secrets {
    /// The SCRAM credentials, one per hash function.
    pub by_hash: Vec<ScramSecret>,
    /// True if an operator has banned the account.
    pub banned: bool,
}

/// An item of an account, together with the other data needed for a token login.
#[derive(Debug, PartialEq, Eq)]
pub struct LoginItem {
    /// The internal id of the account.
    pub owner: AccountNumber,
    /// True if an operator has banned the account.
    pub banned: bool,
    /// The salts of the account's SCRAM credentials. They change with the password.
    pub salts: Vec<Vec<u8>>,
    /// The value of the item.
    pub value: Bytes,
}

/// Read access to accounts and their credentials.
pub trait Users: Send + Sync {
    /// Returns the account, or `None` if it does not exist.
    fn account<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Account>>;
    /// Returns the account data that routing needs, or `None` if the account does not exist.
    fn routing_record<'a>(
        &'a self,
        jid: &'a BareJid,
        with_roster: WithRoster,
    ) -> StoreFut<'a, Option<RoutingRecord>>;
    /// Returns the account's credentials, or `None` if it does not exist. Both cases take equally
    /// long, so that login timing does not reveal which accounts exist (RFC 5802 section 9).
    fn secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>>;
    /// Returns the same as [`Users::secrets`], but may answer from memory. Its timing therefore
    /// reveals whether the account exists.
    fn cached_secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>> {
        self.secrets(jid)
    }
    /// Returns the accounts of a domain ordered by JID, starting after `after`.
    fn accounts<'a>(
        &'a self,
        domain: &'a str,
        after: Option<&'a BareJid>,
        limit: usize,
    ) -> StoreFut<'a, Vec<Account>>;
    /// Returns the number of accounts in a domain.
    fn count_accounts<'a>(&'a self, domain: &'a str) -> StoreFut<'a, u64>;
    /// Returns the time at which the account's last session ended, and its last status text
    /// (XEP-0012).
    fn last_logout<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>>;
    /// Returns the times of [`Users::last_logout`] for many accounts in a single read, in any
    /// order. Accounts without a logout are omitted. `owners` must have no duplicates.
    fn logout_times<'a>(
        &'a self,
        owners: &'a [AccountNumber],
    ) -> StoreFut<'a, Vec<(AccountNumber, Millis)>>;
    /// Returns a secret shared by all nodes, such as the key for fake salts, stanza ids or TLS
    /// tickets. If none exists yet, stores and returns `proposed`.
    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>>;
}

/// Read access to rosters and subscription requests.
pub trait Rosters: Send + Sync {
    /// Returns the owner's roster. Contacts that only have an inbound pending request are included
    /// with `listed == false`; clients do not see them.
    fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster>;
    /// Returns the changes after `version`, oldest first. Returns `None` if they cannot be
    /// determined, because the epoch differs or the record of a removal has been discarded.
    fn roster_since<'a>(
        &'a self,
        owner: AccountNumber,
        version: RosterVersion,
    ) -> StoreFut<'a, Option<Vec<RosterChange>>>;
    /// Returns the pending inbound subscription requests with their original stanzas (RFC 6121
    /// section 3.1.3).
    fn subscription_requests<'a>(
        &'a self,
        owner: AccountNumber,
    ) -> StoreFut<'a, Vec<(BareJid, Bytes)>>;
    /// Returns up to `limit` accounts that have approved or pre-approved a subscription of
    /// `contact`, in any order.
    fn approvers<'a>(&'a self, contact: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>>;
}

/// A stored message, as returned to one of its owners.
#[derive(Debug, Clone)]
pub struct StoredMessage {
    /// The message id.
    pub id: MessageId,
    /// The time at which the message was received.
    pub time: Millis,
    /// True if the message is in the owner's archive, false if it is only in the offline queue.
    pub archived: bool,
    /// The serialized stanza, in the format of [`xmpp_core::Stanza::read`].
    pub stanza: Bytes,
}

/// The per-account queues of stored messages that no session has acknowledged yet.
pub trait OfflineQueue: Send + Sync {
    /// Returns up to `limit` unacknowledged messages of the owner after `after`, ordered by id.
    /// This includes messages already handed to a session, because only the node tracks those.
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>>;
    /// Returns the ids of the first `limit` messages in each of these queues, omitting the empty
    /// ones. It may include messages that were just acknowledged. A shared store first waits for
    /// the saves in progress on all nodes, and reads many queues per statement.
    fn queued_ids<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, Vec<MessageId>)>> {
        Box::pin(async move {
            let mut queues = Vec::new();
            for owner in owners {
                let page = self.waiting(*owner, MessageId(0), limit).await?;
                if !page.is_empty() {
                    queues.push((*owner, page.iter().map(|message| message.id).collect()));
                }
            }
            Ok(queues)
        })
    }
    /// Returns the length of the owner's queue. After the first call for an owner, the count comes
    /// from memory.
    fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64>;
    /// Like `count_queued`, but may miss the latest writes of other nodes. It is cheap enough to
    /// call for every message to an offline account.
    fn estimate_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        self.count_queued(owner)
    }
    /// Removes a message from the owner's queue, because a session has acknowledged it. Unknown
    /// messages are ignored.
    ///
    /// The call does not block. Reads reflect it immediately, but it is written to disk slightly
    /// later, so a crash may duplicate a message but never loses one
    /// (delivery: waits-until-acknowledged).
    fn acknowledged(&self, owner: AccountNumber, id: MessageId);
    /// Returns the messages that were acknowledged on this node but that other nodes still see as
    /// queued. Empty if the store is not shared.
    fn unwritten_acks(&self, _owner: AccountNumber) -> Vec<MessageId> {
        Vec::new()
    }
}

/// Read access to key-value items, which are grouped into named collections.
pub trait Items: Send + Sync {
    /// Returns one value from a collection of an account, such as `private` or `vcard`.
    fn item<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<Bytes>>;
    /// Returns all keys and values in a collection of an account.
    fn items<'a>(
        &'a self,
        owner: AccountNumber,
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>>;
    /// Returns the values in a collection of many accounts in a single read, in any order. `owners`
    /// must have no duplicates.
    fn values_of<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
    /// Like [`Items::values_of`], but returns only the values with this key.
    fn item_of_each<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, Bytes)>>;
    /// Like [`Items::values_of`], but returns the number of items in each non-empty collection.
    fn collection_lengths<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(AccountNumber, u64)>>;
    /// Returns the names of the account's non-empty collections.
    fn collections<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Vec<String>>;
    /// Returns an item and the account's login data in a single read, or `None` if the account or
    /// the item does not exist.
    fn login_item<'a>(
        &'a self,
        jid: &'a BareJid,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<LoginItem>>;

    /// Returns the accounts that have an item in `collection`, ordered by account number.
    fn owners<'a>(
        &'a self,
        collection: &'a str,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, BareJid)>>;

    /// Returns a value that belongs to no account, such as verified entity capabilities, keyed by
    /// hash and `ver`.
    fn shared_item<'a>(&'a self, collection: &'a str, key: &'a str) -> StoreFut<'a, Option<Bytes>>;
}

/// An account that stores a message, and its relation to the message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Owner {
    /// The account.
    pub account: AccountNumber,
    /// Where the account stores the message, and whether it is the sender.
    pub role: Role,
    /// The other party, by which the archive is indexed.
    pub peer: RemoteJidHash,
}

impl Owner {
    /// Creates an owner that has the message in its offline queue but not in its archive.
    pub fn queued(account: AccountNumber) -> Owner {
        Owner {
            account,
            role: Role::QUEUED,
            peer: RemoteJidHash::default(),
        }
    }
}

/// The role of a message for one owner. Sent messages are never in the offline queue.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct Role {
    /// The message is in the owner's offline queue until it is acknowledged.
    pub waits: bool,
    /// The message is in the owner's archive.
    pub archived: bool,
    /// The owner is the sender.
    pub sent: bool,
}

impl Role {
    /// The message is queued until acknowledged and then deleted, as for an account without an
    /// archive.
    pub const QUEUED: Role = Role {
        waits: true,
        archived: false,
        sent: false,
    };
}

/// The two kinds of entries by which an account stores a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EntryKind {
    /// An entry of its archive.
    Archived,
    /// An entry of its offline queue.
    Queued,
}

/// A message to be saved. It becomes one row plus one entry per owner.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct NewMessage {
    /// The time at which the message was received.
    pub time: Millis,
    /// The accounts that store the message.
    pub owners: SmallVec<[Owner; 2]>,
    /// The serialized stanza, as in [`StoredMessage::stanza`].
    pub stanza: Bytes,
}

/// All persistent state: the read traits above, plus [`Store::write`] and [`Store::save`].
pub trait Store:
    Users
    + Rosters
    + OfflineQueue
    + Archive
    + Items
    + Files
    + Leases
    + Nodes
    + Outbox
    + RoomStore
    + Upgrade
{
    /// Applies one write, which is durable when this returns. Concurrent writes share a commit.
    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, WriteResult>;
    /// Saves messages atomically in one commit, which is durable when this returns. The ids
    /// increase in the order of `drafts` and exceed all ids assigned before.
    fn save<'a>(&'a self, drafts: Vec<NewMessage>) -> StoreFut<'a, Vec<MessageId>>;
    /// Saves messages like [`Store::save`], for a caller whose messages can become stale. Returns
    /// `None`, and saves nothing, if the commit cannot start by the deadline.
    fn save_before<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        _deadline: Instant,
    ) -> StoreFut<'a, Option<Vec<MessageId>>> {
        let saving = self.save(drafts);
        Box::pin(async move { saving.await.map(Some) })
    }
    /// Waits until the saves in progress for this owner on other nodes are visible and durable, or
    /// have failed.
    fn barrier<'a>(&'a self, _owner: AccountNumber) -> StoreFut<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }
    /// Returns how long a message should wait, under load, for others to share the cost of its
    /// commit.
    fn commit_delay(&self) -> Duration {
        Duration::ZERO
    }
    /// Returns the next accounts after `after` that may be due a push notification for a queued
    /// message. A store may omit those whose messages are all notified, or older than `max_age`.
    fn push_candidates<'a>(
        &'a self,
        after: AccountNumber,
        _max_age: Millis,
    ) -> StoreFut<'a, push::PushCandidates> {
        Box::pin(push::candidates_one_by_one(self, after))
    }
    /// Checks whether the store is writable, for `/readyz` and the operator. The error gives the
    /// reason if it is not.
    fn health<'a>(&'a self) -> StoreFut<'a, ()>;
    /// Returns the PubSub part of the store.
    fn pubsub(&self) -> &dyn PubsubStore;
    /// Returns the small tables of the store.
    fn small_tables(&self) -> &dyn SmallTables;
    /// Returns the catalogue of the cold archive, if the store has one.
    fn catalogue(&self) -> Option<&dyn Catalogue> {
        None
    }
    /// Returns the failover interface, or `None` if the database cannot be replaced under a running
    /// server.
    fn failover(&self) -> Option<&dyn Failover> {
        None
    }
    /// Returns the life cycle of this node's copy, if every node of the cluster has its own.
    fn replica(&self) -> Option<&dyn replica::Replica> {
        None
    }
    /// Returns those of `owners` whose oldest entry of this kind is older than `before`, in any
    /// order. The result may include others, and repetitions.
    fn expired_owners<'a>(
        &'a self,
        kind: EntryKind,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>>;
    /// Returns this process's id in [`Store::write_counts`].
    fn writer_id(&self) -> WriterId {
        WriterId::default()
    }
    /// Returns the counts from which a node learns which processes may have changed the data that
    /// it caches. A store that only one process can write to need not implement this.
    fn write_counts<'a>(&'a self) -> StoreFut<'a, WriteCounts> {
        Box::pin(std::future::ready(Ok(WriteCounts::new())))
    }
    /// Returns the number of writes that are queued for a transaction.
    fn queued_writes(&self) -> usize {
        0
    }
    /// Writes buffered acknowledgements to disk, for example before the store is copied.
    fn flush<'a>(&'a self) -> StoreFut<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }
    /// Flushes pending writes, including buffered acknowledgements, and closes the store.
    fn close<'a>(&'a self) -> Fut<'a, ()>;
}
