//! The trait that combines all others, and makes changes durable.

use futures_util::TryFutureExt;
use futures_util::future::MapOk;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use tokio::time::Instant;
use xmpp_core::BareJid;

use crate::idempotency::NewKey;
use crate::outbox::{OutboxGate, ShardedOutbox};
use crate::push::{PushCandidates, PushScan};
use crate::replica::Replica;
use crate::roster_batch::{RosterBatch, RosterBatchWriter};
use crate::subscription::Effect;
use crate::*;

/// All persistent state.
///
/// No method that carries a guarantee has a default, so a store cannot lose one by omission. The
/// provided methods are shorthands for [`Store::save_if`] and [`Store::parts`]. Do not override
/// them, because wrappers do not call them.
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
    /// Returns the store's parts and properties.
    fn parts(&self) -> StoreParts<'_>;
    /// Applies one write, which is durable when this returns. Concurrent writes share a commit.
    fn write<'a>(&'a self, write: Write) -> StoreFut<'a, WriteResult>;
    /// Saves messages atomically in one commit, which is durable when this returns. The ids
    /// increase in the order of `drafts` and exceed all ids assigned before. Returns `None` only
    /// for a missed [`SaveCondition::Before`].
    ///
    /// The same commit stores `keys`, which need at least one draft. If any of them exists or is
    /// repeated, the save fails with `KeysUsed`.
    fn save_if<'a>(
        &'a self,
        drafts: Vec<NewMessage>,
        keys: Vec<NewKey>,
        condition: SaveCondition,
    ) -> StoreFut<'a, Option<Vec<MessageId>>>;
    /// Increments the epoch of each of these rooms that exists, and then reads its state.
    ///
    /// A save under an earlier epoch either commits before the claim or is rejected. A store that
    /// only one node uses needs no epochs.
    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>>;
    /// Returns a secret shared by all nodes, such as the key for fake salts, stanza ids or TLS
    /// tickets. If none exists yet, stores and returns `proposed`.
    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>>;
    /// Waits until the saves in progress for this owner on other nodes are visible and durable, or
    /// have failed.
    fn barrier<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, ()>;
    /// Checks whether the store is writable, for `/readyz` and the operator. The error gives the
    /// reason if it is not.
    fn health<'a>(&'a self) -> StoreFut<'a, ()>;
    /// Returns the counts from which a node learns which processes may have changed the data that
    /// it caches. A store that only one process can write to may return none.
    fn write_counts<'a>(&'a self) -> StoreFut<'a, WriteCounts>;
    /// Returns the number of writes that are queued for a transaction.
    fn queued_writes(&self) -> usize;
    /// Writes buffered acknowledgements to disk, for example before the store is copied.
    fn flush<'a>(&'a self) -> StoreFut<'a, ()>;
    /// Flushes pending writes, including buffered acknowledgements, and closes the store.
    fn close<'a>(&'a self) -> Fut<'a, ()>;

    /// Saves messages with [`SaveCondition::Always`].
    fn save(&self, drafts: Vec<NewMessage>) -> SaveFut<'_> {
        self.save_if(drafts, Vec::new(), SaveCondition::Always)
            .map_ok(Option::unwrap_or_default)
    }
    /// Saves messages with [`SaveCondition::Fenced`].
    fn save_for_room(&self, fence: Fence, drafts: Vec<NewMessage>) -> SaveFut<'_> {
        self.save_if(drafts, Vec::new(), SaveCondition::Fenced(fence))
            .map_ok(Option::unwrap_or_default)
    }
    /// Returns true if several nodes can use the store.
    fn is_shared(&self) -> bool {
        self.parts().is_shared
    }
    /// Returns this process's id in [`Store::write_counts`].
    fn writer_id(&self) -> WriterId {
        self.parts().writer_id
    }
    /// Returns the PubSub part of the store.
    fn pubsub(&self) -> &dyn PubsubStore {
        self.parts().pubsub
    }
    /// Returns the small tables of the store.
    fn small_tables(&self) -> &dyn SmallTables {
        self.parts().small_tables
    }
    /// Returns the catalogue of the cold archive, if the store has one.
    fn catalogue(&self) -> Option<&dyn Catalogue> {
        self.parts().catalogue
    }
    /// Returns the failover interface, or `None` if the database cannot be replaced under a running
    /// server.
    fn failover(&self) -> Option<&dyn Failover> {
        self.parts().failover
    }
    /// Returns the life cycle of this node's copy, if every node of the cluster has its own.
    fn replica(&self) -> Option<&dyn Replica> {
        self.parts().replica
    }
    /// Returns the shards of the outbox, if several nodes can share the store.
    fn outbox_shards(&self) -> Option<&dyn ShardedOutbox> {
        self.parts().outbox_shards
    }
    /// Resolves when this node has written a row since the last call. Never resolves if the outbox
    /// is disabled.
    fn outbox_filled<'a>(&'a self) -> Fut<'a, ()> {
        match self.parts().outbox_gate {
            Some(gate) => Box::pin(gate.filled()),
            None => Box::pin(std::future::pending()),
        }
    }
    /// Returns the next accounts after `after` that may be due a push notification for a queued
    /// message. A store may omit those whose messages are all notified, or older than `max_age`.
    fn push_candidates<'a>(
        &'a self,
        after: AccountNumber,
        max_age: Millis,
    ) -> StoreFut<'a, PushCandidates> {
        match self.parts().push_scan {
            Some(scan) => scan.candidates(after, max_age),
            None => Box::pin(push::candidates_one_by_one(self, after)),
        }
    }
    /// Applies many changes to one roster, and returns their pushes in the order of their versions.
    /// After an error, any of them may have been stored.
    fn write_roster_batch(&self, batch: RosterBatch) -> StoreFut<'_, Vec<Effect>> {
        match self.parts().roster_batches {
            Some(writer) => writer.write_batch(batch),
            None => Box::pin(roster_batch::write_one_by_one(self, batch)),
        }
    }
}

/// The parts and properties of a store. A wrapper takes those of its inner store, and replaces some.
pub struct StoreParts<'a> {
    /// See [`Store::is_shared`].
    pub is_shared: bool,
    /// Whether one chat of an archive can be read without passing over the entries of other chats.
    pub has_peer_index: bool,
    /// See [`Store::writer_id`].
    pub writer_id: WriterId,
    /// See [`Store::pubsub`].
    pub pubsub: &'a dyn PubsubStore,
    /// See [`Store::small_tables`].
    pub small_tables: &'a dyn SmallTables,
    /// See [`Store::catalogue`].
    pub catalogue: Option<&'a dyn Catalogue>,
    /// See [`Store::failover`].
    pub failover: Option<&'a dyn Failover>,
    /// See [`Store::replica`].
    pub replica: Option<&'a dyn Replica>,
    /// See [`Store::outbox_shards`].
    pub outbox_shards: Option<&'a dyn ShardedOutbox>,
    /// The gate of the outbox, unless the outbox is disabled.
    pub outbox_gate: Option<&'a OutboxGate>,
    /// A faster way to find [`Store::push_candidates`] than account by account.
    pub push_scan: Option<&'a dyn PushScan>,
    /// A faster way to [`Store::write_roster_batch`] than with a write for each item.
    pub roster_batches: Option<&'a dyn RosterBatchWriter>,
}

/// The condition under which messages are saved.
#[derive(Debug, Clone, Copy)]
pub enum SaveCondition {
    /// There is none.
    Always,
    /// The commit starts by this deadline, after which the messages may be stale. A store that only
    /// one node uses may ignore it.
    Before(Instant),
    /// The room has not been claimed again. Otherwise the save fails with `Conflict`.
    Fenced(Fence),
}

/// The future of a save without a deadline. It is a named type, to spare a second allocation.
pub type SaveFut<'a> =
    MapOk<StoreFut<'a, Option<Vec<MessageId>>>, fn(Option<Vec<MessageId>>) -> Vec<MessageId>>;
