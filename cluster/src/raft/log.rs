//! Either kind of Raft log. openraft is generic over its log, and would be compiled once for each.

use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;

use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};

use super::log_memory::MemoryLog;
use super::{Entry, LogId, RedbLog, Types, Vote};

#[derive(Clone)]
pub(super) enum Log {
    Memory(MemoryLog),
    Disk(RedbLog),
}

macro_rules! either {
    ($log:ident.$method:ident $arguments:tt) => {
        match $log {
            Log::Memory(log) => log.$method $arguments.await,
            Log::Disk(log) => log.$method $arguments.await,
        }
    };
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
        either!(self.append(entries, callback))
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> io::Result<()> {
        either!(self.truncate_after(last))
    }

    async fn purge(&mut self, upto: LogId) -> io::Result<()> {
        either!(self.purge(upto))
    }
}
