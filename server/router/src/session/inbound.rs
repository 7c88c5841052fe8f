//! Accounting of the stanzas that a session has sent and that are not handled yet. They form a FIFO
//! queue, of which only the counters are here (delivery: handled-once, sender-order).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use arc_swap::ArcSwapOption;
use meerkat_base::time::Millis;
use tokio::sync::Notify;

/// The counters of a session's pending and handled inbound stanzas.
#[derive(Default)]
pub struct Inbound {
    /// Number of handled stanzas. This is `h` once stream management (XEP-0198) is enabled.
    handled: AtomicU32,
    /// The queue that holds the pending stanzas: 0 for the commit queue, otherwise a room's.
    lane: AtomicU32,
    pending: AtomicU32,
    pending_bytes: AtomicU32,
    /// Stream management is enabled, so the client resends uncounted stanzas.
    is_managed: AtomicBool,
    /// No further stanza of this connection is handled or counted, so that the client resends them.
    is_abandoned: AtomicBool,
    /// The low bits of the time at which the session last made progress.
    checkpoint: AtomicU32,
    /// The account's other sessions at that time, if there were any.
    siblings: ArcSwapOption<Vec<u64>>,
    /// Notified when `pending` decreases.
    decided: Notify,
}

impl Inbound {
    /// Returns whether the session's stanzas currently go to this lane.
    pub fn is_in_lane(&self, lane: u32) -> bool {
        self.lane.load(Ordering::Relaxed) == lane
    }

    /// Waits for the current lane to drain, and switches to `lane`. Order is preserved only within
    /// a lane.
    pub async fn change_lane(&self, lane: u32) {
        self.until_empty().await;
        self.lane.store(lane, Ordering::Relaxed);
    }

    /// Records that a stanza has entered the queue.
    pub fn begin(&self, bytes: usize) {
        self.pending_bytes.fetch_add(bytes as u32, Ordering::AcqRel);
        self.pending.fetch_add(1, Ordering::AcqRel);
    }

    /// Records that a queued stanza has been handled.
    pub fn finish(&self, bytes: usize) {
        self.pending_bytes.fetch_sub(bytes as u32, Ordering::AcqRel);
        self.handled_now();
        self.pending.fetch_sub(1, Ordering::AcqRel);
        self.decided.notify_one();
    }

    /// Counts a stanza that was handled immediately, with no earlier one pending.
    pub fn handled_now(&self) {
        self.handled
            .fetch_add(u32::from(!self.is_abandoned()), Ordering::AcqRel);
    }

    /// Stops handling and counting stanzas until the session has a new connection.
    pub fn abandon_connection(&self) {
        self.is_abandoned.store(true, Ordering::Release);
    }

    /// Resumes counting, for a new connection.
    pub fn resume(&self) {
        self.is_abandoned.store(false, Ordering::Release);
    }

    /// Returns whether the current connection's stanzas are no longer handled or counted.
    pub fn is_abandoned(&self) -> bool {
        self.is_abandoned.load(Ordering::Acquire)
    }

    /// Returns whether stream management is enabled.
    pub fn is_managed(&self) -> bool {
        self.is_managed.load(Ordering::Relaxed)
    }

    /// Records that the session made progress at `now`, with the JID hashes of the account's other
    /// sessions.
    pub fn set_checkpoint(&self, now: Millis, siblings: Vec<u64>) {
        if self
            .siblings
            .load()
            .as_deref()
            .map_or(&[][..], Vec::as_slice)
            != siblings
        {
            self.siblings
                .store((!siblings.is_empty()).then(|| Arc::new(siblings)));
        }
        self.checkpoint.store(now as u32 | 1, Ordering::Relaxed);
    }

    /// Returns the milliseconds since the last checkpoint, or `None` if there is none.
    pub fn checkpoint_age(&self, now: impl FnOnce() -> Millis) -> Option<Millis> {
        let time = Some(self.checkpoint.load(Ordering::Relaxed)).filter(|time| *time != 0)?;
        // Signed, since the clock may have been set back.
        Some(((now() as u32).wrapping_sub(time) as i32).max(0) as Millis)
    }

    /// Returns whether all of these sessions existed at the checkpoint.
    pub fn had_siblings(&self, siblings: &[u64]) -> bool {
        let known = self.siblings.load();
        siblings.iter().all(|sibling| {
            known
                .as_deref()
                .is_some_and(|known| known.contains(sibling))
        })
    }

    /// Starts counting from 0 after `<enable/>`. No earlier stanza may be pending (XEP-0198
    /// section 4).
    pub fn start_counting(&self) {
        self.resume_counting(0);
    }

    /// Continues the count of a session transferred from another node.
    pub fn resume_counting(&self, handled: u32) {
        self.handled.store(handled, Ordering::Release);
        self.is_managed.store(true, Ordering::Relaxed);
    }

    /// Returns the number of handled stanzas, modulo 2^32.
    pub fn handled(&self) -> u32 {
        self.handled.load(Ordering::Acquire)
    }

    /// Returns whether no stanza is pending.
    pub fn is_empty(&self) -> bool {
        self.pending.load(Ordering::Acquire) == 0
    }

    /// Returns the number of pending stanzas, and their size in bytes.
    pub fn pending(&self) -> (usize, usize) {
        (
            self.pending.load(Ordering::Acquire) as usize,
            self.pending_bytes.load(Ordering::Acquire) as usize,
        )
    }

    /// Waits until all of the client's stanzas are handled. Supports only one waiter: the session's
    /// reader.
    pub async fn until_empty(&self) {
        self.below(1, usize::MAX).await;
    }

    /// Waits until the pending stanzas are below both limits. Supports only one waiter: the
    /// session's reader.
    pub async fn below(&self, stanzas: usize, bytes: usize) {
        loop {
            let (pending, pending_bytes) = self.pending();
            if pending == 0 || (pending < stanzas && pending_bytes < bytes) {
                return;
            }
            self.decided.notified().await;
        }
    }
}
