//! The stanzas of a session that are not handled yet: a first-in-first-out queue, of which only the counts are here
//! (delivery: handled-once, sender-order).

use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};

use tokio::sync::Notify;

#[derive(Default)]
pub struct Inbound {
    /// Handled stanzas: 0198's `h` from the moment it counts.
    handled: AtomicU32,
    /// The queue in which the pending stanzas are: 0 for the commit's, else a room's.
    lane: AtomicU32,
    pending: AtomicUsize,
    pending_bytes: AtomicUsize,
    /// Told when `pending` goes down.
    decided: Notify,
}

impl Inbound {
    pub fn is_in_lane(&self, lane: u32) -> bool {
        self.lane.load(Ordering::Relaxed) == lane
    }

    /// Each queue decides in order, and two do not: before another one is used, the last has to be done.
    pub async fn change_lane(&self, lane: u32) {
        self.until_empty().await;
        self.lane.store(lane, Ordering::Relaxed);
    }

    /// A stanza went into the queue.
    pub fn begin(&self, bytes: usize) {
        self.pending_bytes.fetch_add(bytes, Ordering::AcqRel);
        self.pending.fetch_add(1, Ordering::AcqRel);
    }

    /// It is handled.
    pub fn finish(&self, bytes: usize) {
        self.pending_bytes.fetch_sub(bytes, Ordering::AcqRel);
        self.handled.fetch_add(1, Ordering::AcqRel);
        self.pending.fetch_sub(1, Ordering::AcqRel);
        self.decided.notify_one();
    }

    /// A stanza was handled on the spot, with none before it under way.
    pub fn handled_now(&self) {
        self.handled.fetch_add(1, Ordering::AcqRel);
    }

    /// `<enable/>`: counts from 0, with nothing before it undecided (XEP-0198 section 4).
    pub fn start_counting(&self) {
        self.handled.store(0, Ordering::Release);
    }

    /// A session that was on another node counts on.
    pub fn count_on_from(&self, handled: u32) {
        self.handled.store(handled, Ordering::Release);
    }

    pub fn handled(&self) -> u32 {
        self.handled.load(Ordering::Acquire)
    }

    pub fn is_empty(&self) -> bool {
        self.pending.load(Ordering::Acquire) == 0
    }

    pub fn pending(&self) -> (usize, usize) {
        (self.pending.load(Ordering::Acquire), self.pending_bytes.load(Ordering::Acquire))
    }

    /// Waits until everything that the client sent is handled. One waiter: the session's reader.
    pub async fn until_empty(&self) {
        self.below(1, usize::MAX).await;
    }

    /// Waits until fewer than these are pending. One waiter: the session's reader.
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
