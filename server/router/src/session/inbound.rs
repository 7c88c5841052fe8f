//! The stanzas of a session that are not handled yet: a first-in-first-out queue, of which only the counts are here
//! (delivery: handled-once, sender-order).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use arc_swap::ArcSwapOption;
use meerkat_base::time::Millis;
use tokio::sync::Notify;

#[derive(Default)]
pub struct Inbound {
    /// Handled stanzas: 0198's `h` from the moment it counts.
    handled: AtomicU32,
    /// The queue in which the pending stanzas are: 0 for the commit's, else a room's.
    lane: AtomicU32,
    pending: AtomicU32,
    pending_bytes: AtomicU32,
    /// Stream management is enabled, so that the client sends again what was not counted.
    is_managed: AtomicBool,
    /// Nothing more of this connection is handled or counted, so that the client sends it again.
    is_abandoned: AtomicBool,
    /// The low bits of the time at which the session last made progress.
    checkpoint: AtomicU32,
    /// The other sessions of its account at that time, if there were any.
    siblings: ArcSwapOption<Vec<u64>>,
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
        self.pending_bytes.fetch_add(bytes as u32, Ordering::AcqRel);
        self.pending.fetch_add(1, Ordering::AcqRel);
    }

    /// It is handled.
    pub fn finish(&self, bytes: usize) {
        self.pending_bytes.fetch_sub(bytes as u32, Ordering::AcqRel);
        self.handled_now();
        self.pending.fetch_sub(1, Ordering::AcqRel);
        self.decided.notify_one();
    }

    /// A stanza was handled on the spot, with none before it under way.
    pub fn handled_now(&self) {
        self.handled
            .fetch_add(u32::from(!self.is_abandoned()), Ordering::AcqRel);
    }

    /// Nothing more is handled or counted until the session has a new connection.
    pub fn abandon_connection(&self) {
        self.is_abandoned.store(true, Ordering::Release);
    }

    /// The session has a new connection.
    pub fn resume(&self) {
        self.is_abandoned.store(false, Ordering::Release);
    }

    pub fn is_abandoned(&self) -> bool {
        self.is_abandoned.load(Ordering::Acquire)
    }

    pub fn is_managed(&self) -> bool {
        self.is_managed.load(Ordering::Relaxed)
    }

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

    /// `None` if there is no checkpoint.
    pub fn checkpoint_age(&self, now: impl FnOnce() -> Millis) -> Option<Millis> {
        let time = Some(self.checkpoint.load(Ordering::Relaxed)).filter(|time| *time != 0)?;
        // Signed, since the clock may have been set back.
        Some(((now() as u32).wrapping_sub(time) as i32).max(0) as Millis)
    }

    /// Whether all of these existed at the checkpoint.
    pub fn had_siblings(&self, siblings: &[u64]) -> bool {
        let known = self.siblings.load();
        siblings.iter().all(|sibling| {
            known
                .as_deref()
                .is_some_and(|known| known.contains(sibling))
        })
    }

    /// `<enable/>`: counts from 0, with nothing before it undecided (XEP-0198 section 4).
    pub fn start_counting(&self) {
        self.count_on_from(0);
    }

    /// A session that was on another node counts on.
    pub fn count_on_from(&self, handled: u32) {
        self.handled.store(handled, Ordering::Release);
        self.is_managed.store(true, Ordering::Relaxed);
    }

    pub fn handled(&self) -> u32 {
        self.handled.load(Ordering::Acquire)
    }

    pub fn is_empty(&self) -> bool {
        self.pending.load(Ordering::Acquire) == 0
    }

    pub fn pending(&self) -> (usize, usize) {
        (
            self.pending.load(Ordering::Acquire) as usize,
            self.pending_bytes.load(Ordering::Acquire) as usize,
        )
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
