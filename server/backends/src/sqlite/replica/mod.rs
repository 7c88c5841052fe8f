//! An SQLite file as one copy of a replicated store (`crate::replicated`).
//!
//! Applying the same log entries to two copies must give the same results, whatever their clocks,
//! settings, restarts and progress of maintenance. The file records its position in the log in the
//! transaction that applies an entry. The log is the durable commit, so that transaction does not
//! wait for the disk.
//!
//! The tables here exist only while the file belongs to a cluster, and are not part of the schema.

pub(super) mod changes;
pub mod digest;
pub mod entry;
pub mod nodes;
mod origin;
pub(super) mod priority;
pub(super) mod state;

use std::sync::Arc;

use meerkat_storage::{AccountNumber, MessageId, StoreError};
use rusqlite::params;
use tokio::sync::oneshot;

use super::Sqlite;
use super::writer::{Job, Reply};
use entry::{EntryOutcome, LogEntry};
pub use nodes::FirstNode;
pub use state::ReplicaState;

/// The writer's jobs for a replica.
pub enum ReplicaJob {
    /// Applies the entries in one transaction.
    Apply(Arc<[LogEntry]>, Reply<Vec<EntryOutcome>>),
    /// Makes a change that is not in the log, and syncs the file.
    Rewrite(Rewrite, Reply<bool>),
    /// Lowers the scheduling priority of the writer's thread.
    LowerPriority(Reply<()>),
}

/// A durable change of one copy.
pub enum Rewrite {
    /// Raises the position past entries that contain no batch.
    Advance(cluster::LogMark),
    /// As `Replica::recreate_cluster`.
    Recreate(FirstNode),
    /// Records that the node has stopped, and has applied all its own writes.
    Close,
    /// Makes the file the first copy of a cluster.
    CreateCluster(FirstNode),
    /// Records that the file was found equal to the other copies.
    SetOrigin(String),
    /// As `Nodes::force_new_cluster`.
    ForceNewCluster {
        was: String,
        identity: String,
        by: u32,
    },
}

impl Sqlite {
    /// Returns `None` if the file belongs to no cluster.
    pub(crate) fn replica_state(&self) -> Option<ReplicaState> {
        self.replica.lock().clone()
    }

    /// Applies entries atomically. Only the first may be one that [`LogEntry::reads_archives`].
    pub(crate) async fn apply_entries(
        &self,
        entries: Arc<[LogEntry]>,
    ) -> Result<Vec<EntryOutcome>, StoreError> {
        self.run(|reply| ReplicaJob::Apply(entries, reply)).await
    }

    /// Returns false if the change's condition was not met.
    pub(crate) async fn rewrite(&self, rewrite: Rewrite) -> Result<bool, StoreError> {
        self.run(|reply| ReplicaJob::Rewrite(rewrite, reply)).await
    }

    /// Lets other threads get the CPU before the writer. Raising the priority again needs a privilege.
    pub(crate) async fn lower_priority(&self) -> Result<(), StoreError> {
        self.run(ReplicaJob::LowerPriority).await
    }

    /// Returns the end of the next range of at most `limit` messages, or `None` if there is none.
    pub(crate) async fn end_of_messages(
        &self,
        after: MessageId,
        up_to: MessageId,
        limit: u32,
    ) -> Result<Option<MessageId>, StoreError> {
        let sql = "SELECT max(id) FROM (SELECT id FROM message WHERE id > ? AND id <= ? ORDER BY id LIMIT ?)";
        let read = self.readers.read(move |connection| {
            connection.optional(sql, params![after.0 as i64, up_to.0 as i64, limit])
        });
        let row: Option<(Option<i64>,)> = read.await?;
        Ok(row.and_then(|row| row.0).map(|id| MessageId(id as u64)))
    }

    /// Returns false if the message is known not to be in the owner's offline queue.
    pub(crate) fn may_be_queued(&self, owner: AccountNumber, id: MessageId) -> bool {
        self.write_state.lock().is_pending(owner, id)
    }

    /// Reads the whole file, and fails with `Corrupt` if its structure is damaged.
    pub(crate) async fn quick_check(&self) -> Result<(), StoreError> {
        let finding: Option<(String,)> = self
            .readers
            .read(|connection| connection.optional("PRAGMA quick_check(1)", &[]))
            .await?;
        match finding {
            Some((finding,)) if finding != "ok" => Err(self.context.damaged(finding)),
            _ => Ok(()),
        }
    }

    async fn run<T>(&self, job: impl FnOnce(Reply<T>) -> ReplicaJob) -> Result<T, StoreError> {
        let (reply, replied) = oneshot::channel();
        self.enqueue(Job::Replica(job(reply)))?;
        replied.await.map_err(|_| StoreError::closed())?
    }
}
