//! An in-memory Raft log for simulations. Like a disk, it outlives the node that uses it.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::io;
use std::ops::RangeBounds;
use std::sync::Arc;
use std::time::Duration;

use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::{EntryPayload, OptionalSend};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use super::{Entry, LogId, Proposal, Types, Vote};

/// Approximate size limit of one read. A read returns at least one entry.
pub const READ_MAX_BYTES: usize = 2 * 1024 * 1024;

#[derive(Clone, Default)]
pub struct MemoryLog {
    state: Arc<Mutex<LogContents>>,
}

#[derive(Clone, Default)]
struct LogContents {
    entries: BTreeMap<u64, Entry>,
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    /// Duration of a simulated flush. Flushes run sequentially, and those that wait for the same
    /// one share the next, as on a disk.
    flush_delay: Duration,
    /// When the last scheduled flush begins and ends.
    begins_at: Option<Instant>,
    busy_until: Option<Instant>,
    /// The first log index of each flush in progress, by flush number. A crash loses the entries
    /// from that index on.
    pending_flushes: BTreeMap<u64, u64>,
    flushes: u64,
}

impl MemoryLog {
    pub fn set_flush_delay(&self, delay: Duration) {
        self.state.lock().flush_delay = delay;
    }

    pub fn duplicate(&self) -> MemoryLog {
        let state = Arc::new(Mutex::new(self.state.lock().clone()));
        let copy = MemoryLog { state };
        copy.lose_unflushed();
        copy
    }

    /// Simulates a crash by discarding the entries that are not flushed yet.
    pub fn lose_unflushed(&self) {
        let mut kept = self.state.lock();
        if let Some(from) = std::mem::take(&mut kept.pending_flushes)
            .into_values()
            .min()
        {
            kept.entries.split_off(&from);
            kept.committed = kept.committed.filter(|committed| committed.index < from);
        }
        (kept.begins_at, kept.busy_until) = (None, None);
    }

    /// Schedules a flush and returns when it will complete, or `None` if it completes immediately.
    fn flush(&self) -> Option<Instant> {
        let mut kept = self.state.lock();
        let now = Instant::now();
        if kept.flush_delay.is_zero() && kept.busy_until.is_none_or(|until| until <= now) {
            return None;
        }
        let mut until = kept.busy_until.map_or(now, |until| until.max(now));
        if kept.begins_at.is_none_or(|at| at <= now) {
            kept.begins_at = Some(until);
            until += kept.flush_delay;
        }
        // Timers with the same deadline fire in no defined order, so keep the deadlines distinct.
        let until = until + Duration::from_micros(1);
        kept.busy_until = Some(until);
        Some(until)
    }
}

/// Returns the approximate size of an entry in a cache or message, in bytes.
pub fn approximate_size(entry: &Entry) -> usize {
    match &entry.payload {
        EntryPayload::Normal(Proposal(bytes)) => 64 + bytes.len(),
        _ => 256,
    }
}

impl RaftLogReader<Types> for MemoryLog {
    async fn try_get_log_entries<R: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: R,
    ) -> Result<Vec<Entry>, io::Error> {
        Ok(self
            .state
            .lock()
            .entries
            .range(range)
            .map(|(_, entry)| entry.clone())
            .collect())
    }

    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> Result<Vec<Entry>, io::Error> {
        let kept = self.state.lock();
        let mut bytes = 0;
        let within = |entry: &&Entry| {
            bytes += approximate_size(entry);
            bytes <= READ_MAX_BYTES || entry.log_id.index == start
        };
        Ok(kept
            .entries
            .range(start..end)
            .map(|(_, entry)| entry)
            .take_while(within)
            .cloned()
            .collect())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>, io::Error> {
        Ok(self.state.lock().vote)
    }
}

impl RaftLogStorage<Types> for MemoryLog {
    type LogReader = MemoryLog;

    async fn get_log_state(&mut self) -> Result<LogState<Types>, io::Error> {
        let kept = self.state.lock();
        let last = kept.entries.values().next_back().map(|entry| entry.log_id);
        Ok(LogState {
            last_purged_log_id: kept.purged,
            last_log_id: last.or(kept.purged),
        })
    }

    async fn get_log_reader(&mut self) -> MemoryLog {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<(), io::Error> {
        if let Some(until) = self.flush() {
            sleep_until(until).await;
        }
        self.state.lock().vote = Some(*vote);
        Ok(())
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), io::Error> {
        self.state.lock().committed = committed;
        Ok(())
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>, io::Error> {
        Ok(self.state.lock().committed)
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<Types>) -> Result<(), io::Error>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<(u64, Entry)> = entries
            .into_iter()
            .map(|entry| (entry.log_id.index, entry))
            .collect();
        let until = self.flush();
        let first = entries.first().map(|(index, _)| *index);
        self.state.lock().entries.extend(entries);
        let (Some(until), Some(first)) = (until, first) else {
            callback.io_completed(Ok(()));
            return Ok(());
        };
        let number = {
            let mut kept = self.state.lock();
            kept.flushes += 1;
            let number = kept.flushes;
            kept.pending_flushes.insert(number, first);
            number
        };
        let log = self.clone();
        crate::stall::spawn(async move {
            sleep_until(until).await;
            log.state.lock().pending_flushes.remove(&number);
            callback.io_completed(Ok(()));
        });
        Ok(())
    }

    async fn truncate_after(&mut self, last: Option<LogId>) -> Result<(), io::Error> {
        self.state
            .lock()
            .entries
            .split_off(&last.map_or(0, |id| id.index + 1));
        Ok(())
    }

    async fn purge(&mut self, upto: LogId) -> Result<(), io::Error> {
        let mut kept = self.state.lock();
        kept.entries = kept.entries.split_off(&(upto.index + 1));
        kept.purged = Some(upto);
        Ok(())
    }
}
