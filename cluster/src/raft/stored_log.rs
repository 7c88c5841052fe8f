//! The log of a node whose Raft is not running.

use std::path::PathBuf;

use super::history::LogHistory;
use super::log::{Log, Storage};
use super::node::{StartError, open_log};
use super::records::{ReadError, RecordPage};
use super::snapshots::SnapshotStore;
use crate::NodeId;

/// A stopped node's log. Raft cannot open the file until this is dropped.
pub struct StoredLog {
    log: Log,
    voters: Vec<u64>,
}

impl StoredLog {
    /// Opens the log in `folder`.
    pub fn open(folder: PathBuf) -> crate::Fut<'static, Result<StoredLog, StartError>> {
        Box::pin(async move {
            let storage = Storage::Disk(open_log(folder.clone()).await?);
            let (log, membership) = Log::open(storage, &SnapshotStore::Folder(folder), 0).await?;
            let voters = membership.voter_ids().collect();
            Ok(StoredLog { log, voters })
        })
    }

    /// Returns the log's history.
    pub fn history(&self) -> LogHistory {
        self.log.history.lock().clone()
    }

    /// Returns whether the node would elect itself without asking any other.
    pub fn is_only_voter(&self, node: NodeId) -> bool {
        self.voters == [u64::from(node.0)]
    }

    /// Reads the next records after `after`, which must be before the end of the log. They include
    /// those that may never have been committed.
    pub fn read(&self, after: u64) -> crate::Fut<'_, Result<RecordPage, ReadError>> {
        let last = self.log.history.lock().last();
        Box::pin(self.log.clone().page(after, last))
    }
}
