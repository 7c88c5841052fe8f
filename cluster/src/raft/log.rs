//! The Raft log, on either kind of storage, with its running hash.

use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;

use openraft::EntryPayload;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};

use super::history::{SharedHistory, sealing};
use super::log_memory::MemoryLog;
use super::snapshots::SnapshotStore;
use super::{Entry, LogId, Membership, RedbLog, StartError, Types, Vote};

#[derive(Clone)]
pub(super) struct Log {
    storage: Storage,
    pub history: SharedHistory,
    /// Distinguishes this process's entries from those of any other.
    salt: u64,
}

/// An enum, because openraft is generic over its log, and would be compiled once for each kind.
#[derive(Clone)]
pub(super) enum Storage {
    Memory(MemoryLog),
    Disk(RedbLog),
}

macro_rules! either {
    ($log:ident.$method:ident $arguments:tt) => {
        match &mut $log.storage {
            Storage::Memory(log) => log.$method $arguments.await,
            Storage::Disk(log) => log.$method $arguments.await,
        }
    };
}

impl Log {
    /// Reads the history from the snapshot and the entries after it. Also returns the last membership.
    pub async fn open(
        storage: Storage,
        snapshots: &SnapshotStore,
        salt: u64,
    ) -> Result<(Log, Membership), StartError> {
        let failed = |error: io::Error| StartError::Raft(error.to_string());
        let snapshot = snapshots.current().map_err(StartError::Snapshot)?;
        let head = snapshot.map(|body| body.head()).transpose();
        let (meta, mut history) = head.map_err(StartError::Snapshot)?.unwrap_or_default();
        let mut membership = meta.last_membership.membership().clone();
        let mut next = meta.last_log_id.map_or(0, |id| id.index + 1);
        let mut log = Log {
            storage,
            history: SharedHistory::default(),
            salt,
        };
        loop {
            let entries = log
                .limited_get_log_entries(next, u64::MAX)
                .await
                .map_err(failed)?;
            if entries.is_empty() {
                break;
            }
            next += entries.len() as u64;
            for entry in entries {
                history.push(&entry);
                if let EntryPayload::Membership(changed) = entry.payload {
                    membership = changed;
                }
            }
        }
        let committed = log.read_committed().await.map_err(failed)?;
        history.commit(committed.map_or(0, |id| id.index));
        *log.history.lock() = history;
        Ok((log, membership))
    }
}

impl RaftLogReader<Types> for Log {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + Send>(
        &mut self,
        range: R,
    ) -> io::Result<Vec<Entry>> {
        either!(self.try_get_log_entries(range))
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        either!(self.limited_get_log_entries(start, end))
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        either!(self.read_vote())
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Log;

    async fn get_log_reader(&mut self) -> Log {
        self.clone()
    }

    async fn get_log_state(&mut self) -> io::Result<LogState<Types>> {
        either!(self.get_log_state())
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        either!(self.save_vote(vote))
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> io::Result<()> {
        self.history
            .lock()
            .commit(committed.map_or(0, |id| id.index));
        either!(self.save_committed(committed))
    }

    async fn read_committed(&mut self) -> io::Result<Option<LogId>> {
        either!(self.read_committed())
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + Send,
        I::IntoIter: Send,
    {
        let mut entries = Vec::from_iter(entries);
        for entry in &mut entries {
            let previous = self.history.lock().last_hash();
            sealing::seal(entry, previous, self.salt);
            self.history.lock().push(entry);
        }
        either!(self.append(entries, callback))
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        let kept = last.map_or(0, |id| id.index);
        if kept < self.history.lock().committed() {
            // The guard prevents this (delivery: one-history).
            return Err(io::Error::other(
                "the leader would replace a committed entry",
            ));
        }
        self.history.lock().truncate_after(kept);
        either!(self.truncate_after(last))
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        either!(self.purge(upto))
    }
}
