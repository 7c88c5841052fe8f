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
mod capability;
mod cold;
pub mod cold_archive;
pub mod comparison;
pub mod device_mark;
pub mod disk;
mod error;
pub mod events;
mod failover;
mod files;
pub mod idempotency;
pub mod import;
pub mod in_doubt;
pub mod inbox;
pub mod invites;
mod items;
pub mod jobs;
pub mod leases;
pub mod memory;
pub mod nodes;
mod observer;
mod offline_queue;
pub mod openid;
pub mod outbox;
pub mod pubsub;
pub mod push;
pub mod records;
pub mod refusal;
pub mod replica;
pub mod replicated_blobs;
pub mod request_time;
pub mod rooms;
pub mod roster;
pub mod roster_batch;
pub mod routing;
pub mod schema;
pub mod small_tables;
mod store;
pub mod subscription;
mod users;
pub mod wrapper;
mod write;

use std::collections::BTreeMap;

use bytes::Bytes;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

pub use account_pager::AccountPager;
pub use archive::{Archive, ArchiveCheckReport, RemoteJidHash};
pub use blobs::{
    BlobHeaders, BlobKind, BlobLocation, BlobName, BlobStore, Content, DirectUploads,
    PendingUpload, PendingUploadPage, PutError, Usage,
};
pub use cache::{Cache, CacheError, CacheObserver};
pub use capability::{Capabilities, Capability};
pub use cold::{Catalogue, ColdCandidate, ColdChange, ColdFile, ColdFiles, ColdPart, ColdUsage};
pub use error::{Space, StoreError, StoreLimit};
pub use failover::{Failover, Lineage, Mismatch};
pub use files::{FileQuota, Files, UploadedFile};
pub use in_doubt::InDoubtCommit;
pub use items::{Items, LoginItem};
pub use leases::{Job, Lease, Leases};
pub use nodes::{ClusterRow, NodeRow, NodeState, Nodes};
pub use observer::{
    BackendKind, NoopObserver, Operation, PoolState, PoolStateGuard, QueueFull, StoreObserver,
    observe,
};
pub use offline_queue::OfflineQueue;
pub use outbox::{Outbox, OutboxDeletion, OutboxPosition, OutboxRow, OutboxSize};
pub use pubsub::PubsubStore;
pub use rooms::{ClaimedRoom, Fence, ItemChange, RoomItem, RoomStore, RoomWrite};
pub use roster::{
    Roster, RosterChange, RosterItem, RosterLimits, RosterVersion, Rosters, Subscription,
};
pub use schema::{Finish, SchemaStatus, Upgrade};
pub use small_tables::{SmallTableWrite, SmallTables};
pub use store::{SaveCondition, SaveFut, Store, StoreParts};
pub use users::{Account, Secrets, Users};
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

/// A stored message, as returned to one of its owners.
#[derive(Debug, Clone)]
pub struct StoredMessage {
    /// The message id.
    pub id: MessageId,
    /// The time at which the message was received.
    pub time: Millis,
    /// True if the message is in the owner's archive, false if it is only in the offline queue.
    pub archived: bool,
    /// The serialized stanza, in the format of [`xmpp_core::Stanza::read_trusted`].
    pub stanza: Bytes,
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
    pub owners: SmallVec<Owner, 2>,
    /// The serialized stanza, as in [`StoredMessage::stanza`].
    pub stanza: Bytes,
}
