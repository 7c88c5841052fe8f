//! The content of a log entry, and the result of applying it.

use meerkat_base::time::Millis;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::{
    AccountNumber, ColdChange, Fence, Job, Lease, MessageId, NewMessage, NodeState, StoreError,
    Write, WriteResult,
};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;

/// A committed batch.
#[derive(Debug, Clone)]
pub struct LogEntry {
    pub mark: cluster::LogMark,
    pub batch: WriteBatch,
}

/// The writes that one node proposes together. They are applied in the order of the fields.
#[derive(Debug, Clone, Default)]
pub struct WriteBatch {
    pub id: BatchId,
    /// The proposer's time: the only clock that applying reads.
    pub time: Millis,
    /// Whether the writes add events to the outbox: the only setting that applying reads.
    pub has_events: bool,
    /// Whether read positions go to their own table. All copies thus switch at the same entry.
    pub has_compact_rows: bool,
    pub changes: Vec<ReplicatedChange>,
    pub saves: Vec<FencedSave>,
    pub acknowledged: Vec<(AccountNumber, MessageId)>,
}

/// A batch is applied only if its id exceeds that of its node's last applied batch. It is thus
/// applied once however often it is sent, and a later batch cancels it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct BatchId {
    pub node: u32,
    /// Identifies the process, and increases with each start of the node.
    pub start: u64,
    pub number: u64,
}

/// The messages of one call of `Store::save_if`.
#[derive(Debug, Clone)]
pub struct FencedSave {
    pub fence: Option<Fence>,
    pub drafts: Vec<NewMessage>,
    pub keys: Vec<NewKey>,
}

/// A write other than a save. The order of the variants and of their fields is the log's format.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub enum ReplicatedChange {
    Write(Box<Write>),
    ShareSecret {
        name: String,
        proposed: Vec<u8>,
    },
    /// Deletes the archive entries of an id range. A limit on rows would not be repeatable, because
    /// each node deletes unreferenced rows at its own pace.
    ClearCold {
        lease: Lease,
        after: MessageId,
        up_to: MessageId,
    },
    Lease {
        job: Job,
        holder: String,
        millis: u64,
    },
    Release(Lease),
    ClaimRooms(Vec<BareJid>),
    RegisterNode {
        name: String,
        address: String,
    },
    UpdateNode {
        id: u32,
        address: String,
        state: NodeState,
    },
    /// The *marker* of a comparison: every node scans its file as it is after this entry. Needs
    /// cluster version 6.
    Compare {
        /// The node whose copy breaks a tie. All nodes must use the same.
        leader: Option<u32>,
    },
}

/// The result of a successful [`ReplicatedChange`].
#[derive(Debug, Clone, PartialEq)]
pub enum ChangeOutcome {
    Written(WriteResult),
    /// The epoch of the lease, if it was granted.
    Lease(Option<u64>),
    /// The new fence of each room that exists.
    Claimed(Vec<Option<Fence>>),
    /// The id of the node, if it exists.
    Node(Option<u32>),
}

/// The result of applying a [`LogEntry`].
#[derive(Debug, Clone, PartialEq)]
pub enum EntryOutcome {
    Applied {
        changes: Vec<Result<ChangeOutcome, StoreError>>,
        saves: Vec<Result<Vec<MessageId>, StoreError>>,
    },
    /// The batch was applied before, or a later one has cancelled it.
    Skipped,
}

impl EntryOutcome {
    /// Returns the reason of the first change that was rejected because the file is damaged.
    pub fn damage(&self) -> Option<String> {
        let EntryOutcome::Applied { changes, .. } = self else {
            return None;
        };
        changes.iter().find_map(|result| match result {
            Err(StoreError::Corrupt(reason)) => Some(reason.clone()),
            _ => None,
        })
    }
}

impl LogEntry {
    /// Returns whether a change reads archive entries, which the tail does not have yet.
    pub fn reads_archives(&self) -> bool {
        self.indexed_before().is_some()
    }

    /// Returns the entry's `ReplicatedChange::Compare`, if it has one.
    pub fn marker(&self) -> Option<&ReplicatedChange> {
        let mut changes = self.batch.changes.iter();
        changes.find(|change| matches!(change, ReplicatedChange::Compare { .. }))
    }

    /// Returns the time before which all messages must be indexed for this entry.
    pub(in crate::sqlite) fn indexed_before(&self) -> Option<Millis> {
        let changes = self.batch.changes.iter();
        changes.filter_map(ReplicatedChange::indexed_before).max()
    }

    /// Returns whether a change deletes personal data, which must then be overwritten.
    pub(in crate::sqlite) fn erases(&self) -> bool {
        let mut writes = self
            .batch
            .changes
            .iter()
            .filter_map(|change| change.write());
        writes.any(|write| write.removes_account() || matches!(write, Write::PurgeArchive { .. }))
    }
}

impl ReplicatedChange {
    /// Returns the time before which all messages must be indexed, if this change reads the index.
    pub(in crate::sqlite) fn indexed_before(&self) -> Option<Millis> {
        match self.write() {
            Some(Write::PurgeArchive { before, .. }) => Some(*before),
            Some(Write::Cold(ColdChange::Add { .. })) => Some(Millis::MAX),
            _ => matches!(self, ReplicatedChange::ClearCold { .. }).then_some(Millis::MAX),
        }
    }

    /// Returns the write, without any lease around it.
    pub fn write(&self) -> Option<&Write> {
        let ReplicatedChange::Write(outer) = self else {
            return None;
        };
        let mut write = &**outer;
        while let Write::WithLease { write: inner, .. } = write {
            write = inner;
        }
        Some(write)
    }
}
