//! Accounting of the stanzas that a session has sent and that are not handled yet. They form a FIFO
//! queue, of which only the counters are here (delivery: handled-once, sender-order).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering};

use arc_swap::ArcSwapOption;
use meerkat_base::future::Fut;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use parking_lot::Mutex;
use tokio::sync::Notify;

use super::counts::{Counts, OverlapKind, REQUESTS_MAX};
use super::{End, Session};

/// The counters of a session's pending and handled inbound stanzas.
#[derive(Default)]
pub struct Inbound {
    /// Only the lock of the session's signals is taken while this one is held.
    counts: Mutex<Counts>,
    /// The queue that holds the pending stanzas: 0 for the commit queue, otherwise a room's.
    lane: AtomicU32,
    /// Stream management is enabled, so the client resends uncounted stanzas.
    is_managed: AtomicBool,
    /// No further stanza of this connection is handled or counted, so that the client resends them.
    is_abandoned: AtomicBool,
    /// The low bits of the time at which the session last made progress.
    checkpoint: AtomicU32,
    /// The account's other sessions at that time, if there were any.
    siblings: ArcSwapOption<Vec<u64>>,
    /// Notified when a pending stanza or an overlapping write is finished.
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
        self.until(|counts| counts.pending == 0).await;
        self.lane.store(lane, Ordering::Relaxed);
    }

    /// Records that a stanza has entered the queue.
    pub fn begin(&self, bytes: usize) {
        self.counts.lock().begin(bytes);
    }

    /// Counts a stanza that was handled immediately, with no earlier one pending.
    pub fn handled_now(&self) {
        let mut counts = self.counts.lock();
        counts.handled = counts.handled.wrapping_add(u32::from(!self.is_abandoned()));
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
        let is_changed = match &*self.siblings.load() {
            Some(known) => **known != siblings,
            None => !siblings.is_empty(),
        };
        if is_changed {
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
        self.counts.lock().handled = handled;
        self.is_managed.store(true, Ordering::Relaxed);
    }

    /// Returns the number of handled stanzas, modulo 2^32.
    pub fn handled(&self) -> u32 {
        self.counts.lock().handled
    }

    /// Returns whether all of the client's stanzas are handled.
    pub fn is_empty(&self) -> bool {
        self.counts.lock().is_empty()
    }

    /// Returns whether a write of [`Session::spawn_overlap`] is in progress.
    pub fn has_overlap(&self) -> bool {
        self.counts.lock().has_overlap()
    }

    /// Returns the number of pending stanzas, and their size in bytes.
    pub fn pending(&self) -> (usize, usize) {
        let counts = self.counts.lock();
        (counts.pending as usize, counts.pending_bytes as usize)
    }

    /// Waits until all of the client's stanzas are handled.
    pub async fn until_empty(&self) {
        self.until(|counts| counts.is_empty()).await;
    }

    /// Waits until no overlapping write is in progress.
    pub async fn until_no_overlap(&self) {
        self.until(|counts| !counts.has_overlap()).await;
    }

    /// Waits until the stanzas before the overlapping write are handled.
    pub async fn until_turn_of_overlap(&self) {
        self.until(|counts| counts.is_turn_of_overlap()).await;
    }

    /// Waits until the session's task has the answers to each `<r/>` and to an overlapping write.
    pub async fn until_answered(&self) {
        self.until(|counts| !counts.has_requests() && !counts.has_overlap())
            .await;
    }

    /// Waits until the pending stanzas are below both limits.
    pub async fn below(&self, stanzas: usize, bytes: usize) {
        self.until(|counts| {
            counts.pending == 0
                || ((counts.pending as usize) < stanzas && (counts.pending_bytes as usize) < bytes)
        })
        .await;
    }

    async fn until(&self, is_done: impl Fn(&mut Counts) -> bool) {
        loop {
            // Created under the lock, so that no wakeup is missed.
            let decided = {
                let mut counts = self.counts.lock();
                if is_done(&mut counts) {
                    return;
                }
                self.decided.notified()
            };
            decided.await;
        }
    }
}

impl Session {
    /// Handles an `<r/>`. The session's task answers it once all earlier stanzas are handled.
    pub fn answer_when_handled(&self) {
        let mut counts = self.inbound.counts.lock();
        if counts.is_empty() {
            self.signal_answers(1);
        } else {
            counts.push_request();
        }
    }

    /// Starts a write beside the pending stanzas, so that they can share a commit. A session has one
    /// such write at a time. It must await [`Inbound::until_turn_of_overlap`] before it sends
    /// anything, and must not wait for the client (delivery: sender-order, no-self-wait).
    pub async fn spawn_overlap(self: &Arc<Self>, kind: OverlapKind, write: Fut<'static, ()>) {
        self.inbound
            .until(|counts| counts.begin_overlap(kind))
            .await;
        let session = self.clone();
        Task::isolated("session").spawn(async move {
            let has_panicked = Task::isolated("read position").catch(write).await.is_err();
            session.inbound.until_turn_of_overlap().await;
            if has_panicked {
                session.inbound.abandon_connection();
                session.end(End::InDoubt);
            }
            session.decide(Counts::finish_overlap);
        });
    }

    /// Records that the oldest pending stanza has been handled.
    pub(crate) fn finish_stanza(&self, bytes: usize) {
        self.decide(|counts, is_counted| counts.finish(bytes, is_counted));
    }

    fn decide(&self, finish: impl FnOnce(&mut Counts, bool)) {
        let mut counts = self.inbound.counts.lock();
        finish(&mut counts, !self.inbound.is_abandoned());
        // Under the lock, so that the reader cannot end the stream before these answers.
        let due = counts.take_due_requests();
        if due > 0 {
            self.signal_answers(due);
        }
        drop(counts);
        self.inbound.decided.notify_waiters();
    }

    fn signal_answers(&self, count: u16) {
        self.control.signal(self, |signals| {
            signals.answers_due = (signals.answers_due + count).min(REQUESTS_MAX);
        });
    }
}
