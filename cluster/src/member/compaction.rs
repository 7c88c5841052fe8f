//! Log compaction: decides when this node takes a snapshot, and how much of the log it keeps.
//!
//! One limit governs both: `Settings::snapshot_after_bytes`, or the size of the last snapshot if
//! that is larger. A snapshot is taken when the log has grown by the limit, so that snapshots cost
//! no more to write than the log. The last minute of the log is kept even if a snapshot covers it,
//! so that a node that lags or restarts rarely needs the whole table. No more than the limit is
//! kept, because the snapshot is then the cheaper one to send.
//!
//! A log with records is kept longer, because a node that misses one needs a copy of the
//! application's whole state. It is never purged beyond what the local reader has released.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::time::Instant;

use super::Inner;

const TICK: Duration = Duration::from_millis(200);
/// How long entries are kept after they were applied.
const RETENTION: Duration = Duration::from_mins(1);
/// Number of entries before the snapshot that are always kept.
const RETAINED_ENTRIES: u64 = 256;
/// The retention of a log with records. It bounds how long deleted data remains in the log.
const RECORD_RETENTION: Duration = Duration::from_hours(24);
/// The approximate number of positions that are remembered for a log with records.
const RECORD_POSITIONS: u32 = 1024;

pub async fn run(inner: Arc<Inner>) {
    let mut history = History::default();
    let mut bytes_at_snapshot = 0;
    // The last snapshot's index and size. The size is read only when the index changes.
    let mut snapshot = (0, 0);
    let mut purged = 0;
    loop {
        inner.raft.beat.sleep(TICK).await;
        let status = inner.raft.status();
        if snapshot.0 != status.snapshot {
            snapshot = (status.snapshot, inner.raft.snapshot_bytes());
        }
        let limit_bytes = inner.settings.snapshot_after_bytes.max(snapshot.1);
        let now = Position {
            at: Instant::now(),
            index: status.applied,
            bytes: inner.log_observer.applied_bytes(),
        };
        let requested = inner.compaction_requested_at.load(Ordering::Relaxed);
        // `wanted` is the index that a snapshot must cover, even if the log is too quiet to grow.
        let (wanted, expired) = match &inner.record_reader {
            None => (requested, history.advance(now, limit_bytes).max(requested)),
            Some(reader) => {
                let wanted = history
                    .advance_records(now, reader.keep_bytes)
                    .max(requested);
                (wanted, wanted.min(reader.released.load(Ordering::Relaxed)))
            }
        };
        // This is repeated, because openraft ignores a trigger while it builds an earlier snapshot.
        if now.bytes - bytes_at_snapshot >= limit_bytes || wanted > status.snapshot {
            bytes_at_snapshot = now.bytes;
            inner.raft.snapshot().await;
        }
        let purgeable = expired.min(status.snapshot.saturating_sub(RETAINED_ENTRIES));
        if purgeable > purged {
            purged = purgeable;
            inner.raft.purge_log(purged).await;
        }
    }
}

/// Takes a snapshot now, and has the log purged up to it without the usual retention.
pub async fn request(inner: &Inner) {
    let applied = inner.raft.status().applied;
    let requested = &inner.compaction_requested_at;
    requested.fetch_max(applied, Ordering::Relaxed);
    inner.raft.snapshot().await;
}

/// How far the log had been applied at one time.
#[derive(Clone, Copy)]
struct Position {
    at: Instant,
    index: u64,
    /// Total size of the entries applied until then.
    bytes: u64,
}

/// The positions within the retention period, one per tick.
#[derive(Default)]
struct History {
    positions: VecDeque<Position>,
    expired: u64,
}

impl History {
    /// Records the current position. Returns the index of the last entry that is too old to keep,
    /// or that is followed by more than `limit_bytes`.
    fn advance(&mut self, now: Position, limit_bytes: u64) -> u64 {
        self.positions.push_back(now);
        self.expire(now, RETENTION, limit_bytes)
    }

    /// Like `advance`, for a log with records.
    fn advance_records(&mut self, now: Position, keep_bytes: u64) -> u64 {
        let is_due = self.positions.back().is_none_or(|last| {
            now.at - last.at >= RECORD_RETENTION / RECORD_POSITIONS
                || now.bytes - last.bytes >= keep_bytes / u64::from(RECORD_POSITIONS)
        });
        if is_due {
            self.positions.push_back(now);
        }
        self.expire(now, RECORD_RETENTION, keep_bytes)
    }

    fn expire(&mut self, now: Position, retention: Duration, limit_bytes: u64) -> u64 {
        while let Some(oldest) = self.positions.front()
            && (now.at - oldest.at >= retention || now.bytes - oldest.bytes > limit_bytes)
        {
            self.expired = oldest.index;
            self.positions.pop_front();
        }
        self.expired
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_expire_after_a_minute_or_beyond_the_size_limit() {
        let started = Instant::now();
        let mut history = History::default();
        let mut advance = |seconds, index, bytes| {
            let at = started + Duration::from_secs(seconds);
            history.advance(Position { at, index, bytes }, 1000)
        };
        assert_eq!(advance(0, 10, 100), 0);
        assert_eq!(advance(30, 20, 200), 0);
        assert_eq!(advance(59, 30, 300), 0);
        assert_eq!(advance(60, 40, 400), 10);
        assert_eq!(advance(61, 50, 1200), 10);
        assert_eq!(advance(62, 60, 1301), 30);
        assert_eq!(advance(200, 60, 1301), 60);
    }
}
