//! The size limit of the outbox, and the size estimate that a store checks when it writes.

use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use tokio::sync::Notify;

use super::OutboxSize;
use crate::{Space, StoreError};

/// The minimum headroom above the limit, which absorbs new events until the oldest are discarded.
const SLACK_BYTES: u64 = 64 << 20;

/// The policy for a full outbox.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WhenFull {
    /// The oldest events are discarded.
    Drop,
    /// New messages are rejected with a temporary error.
    Wait,
}

/// The size limit of the outbox and the policy for reaching it.
#[derive(Debug, Clone, Copy)]
pub struct OutboxLimits {
    /// The maximum size in bytes (`outbox.max_bytes`).
    pub max_bytes: u64,
    /// The policy for a full outbox (`outbox.when_full`).
    pub when_full: WhenFull,
}

/// Admission control for the outbox. A store without a gate writes no events.
#[derive(Debug)]
pub struct OutboxGate {
    limits: OutboxLimits,
    records_messages: bool,
    /// This node's estimate of the size. Its own writes and deletions count immediately, and those
    /// of other nodes at the next measurement.
    rows: AtomicU64,
    bytes: AtomicU64,
    filled: Notify,
}

impl OutboxGate {
    /// Creates a gate that assumes an empty outbox.
    pub fn new(bounds: OutboxLimits) -> OutboxGate {
        OutboxGate {
            limits: bounds,
            records_messages: true,
            rows: AtomicU64::new(0),
            bytes: AtomicU64::new(0),
            filled: Notify::new(),
        }
    }

    /// Makes the store omit saved messages from the outbox, because no sink needs them.
    pub fn without_messages(mut self) -> OutboxGate {
        self.records_messages = false;
        self
    }

    /// Returns whether saved messages are written to the outbox.
    pub fn records_messages(&self) -> bool {
        self.records_messages
    }

    /// Fails with `OutOfSpace` if the outbox has no room for more messages. With
    /// [`WhenFull::Drop`], the threshold is so far above the limit that it is reached only if no
    /// node is discarding events.
    pub fn admit(&self) -> Result<(), StoreError> {
        let most = match self.limits.when_full {
            WhenFull::Wait => self.limits.max_bytes,
            WhenFull::Drop => self.limits.max_bytes + (self.limits.max_bytes / 8).max(SLACK_BYTES),
        };
        if !self.records_messages || self.bytes.load(Relaxed) < most {
            return Ok(());
        }
        Err(StoreError::OutOfSpace(Space::Outbox))
    }

    /// Records the rows and bytes that a commit has added, and wakes the relay.
    pub fn record_added(&self, rows: u64, bytes: u64) {
        if rows > 0 {
            self.rows.fetch_add(rows, Relaxed);
            self.bytes.fetch_add(bytes, Relaxed);
            self.filled.notify_one();
        }
    }

    /// Records deleted rows and bytes.
    pub fn record_deleted(&self, rows: u64, bytes: u64) {
        let less = |of: &AtomicU64, by: u64| {
            // The closure always returns `Some`, so this cannot fail.
            let _ = of.try_update(Relaxed, Relaxed, |count| Some(count.saturating_sub(by)));
        };
        less(&self.rows, rows);
        less(&self.bytes, bytes);
    }

    /// Returns the estimated numbers of rows and bytes.
    pub fn estimated_size(&self) -> (u64, u64) {
        (self.rows.load(Relaxed), self.bytes.load(Relaxed))
    }

    /// Replaces the estimate with a measured size.
    pub fn set(&self, size: &OutboxSize) {
        self.rows.store(size.rows, Relaxed);
        self.bytes.store(size.bytes, Relaxed);
    }

    /// Waits until this node has added a row since the last call.
    pub async fn filled(&self) {
        self.filled.notified().await;
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    #[test]
    fn messages_are_rejected_at_the_limit() {
        let gate = OutboxGate::new(OutboxLimits {
            max_bytes: 800,
            when_full: WhenFull::Wait,
        });
        gate.record_added(1, 799);
        assert_eq!(gate.admit(), Ok(()));
        gate.record_added(1, 1);
        assert_matches!(gate.admit(), Err(StoreError::OutOfSpace(_)));
        gate.record_deleted(1, 1);
        assert_eq!(gate.admit(), Ok(()));
        gate.record_deleted(9, 9_999);
        gate.set(&OutboxSize {
            rows: 3,
            bytes: 900,
            oldest: None,
        });
        assert!(gate.admit().is_err());
    }

    #[test]
    fn drop_policy_leaves_headroom_above_the_limit() {
        for (max_bytes, most) in [(800, 800 + SLACK_BYTES), (1 << 40, (1 << 40) / 8 * 9)] {
            let gate = OutboxGate::new(OutboxLimits {
                max_bytes,
                when_full: WhenFull::Drop,
            });
            gate.record_added(1, most - 1);
            assert_eq!(gate.admit(), Ok(()));
            gate.record_added(1, 1);
            assert!(gate.admit().is_err());
        }
    }
}
