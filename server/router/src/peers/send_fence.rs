//! A fence that detects when no task is still about to send to a session's previous location. A
//! sender holds the fence from its session lookup until the stanza is on a link or in a mailbox.
//!
//! ```text
//! sender   hold   find juliet: old node    send   release
//! waiter               table changes to new node          pass       -> nothing more goes to the old node
//! ```
//!
//! Holders are counted on one of two sides. A waiter switches new holders to the other side, so
//! that it does not wait for those that start later.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::Mutex;

use super::Peers;

/// Polling interval. The fence is held only for microseconds.
const POLL_INTERVAL: Duration = Duration::from_millis(1);

#[derive(Default)]
pub struct SendFence {
    holders: [AtomicUsize; 2],
    /// The side on which new holders are counted.
    side: AtomicUsize,
    passing: Mutex<()>,
}

/// A hold on the fence. Must not be kept across an `await`.
#[must_use]
pub struct FenceGuard<'a>(&'a AtomicUsize);

impl<'a> Peers<'a> {
    /// Holds the fence. Call it before a session lookup, and keep the guard until the stanza is on
    /// a link or in a mailbox.
    pub(crate) fn hold_fence(self) -> FenceGuard<'a> {
        self.state().fence.hold()
    }
}

impl SendFence {
    /// Holds the fence. Holds may overlap, even on one thread.
    fn hold(&self) -> FenceGuard<'_> {
        let holders = &self.holders[self.side.load(Ordering::SeqCst)];
        holders.fetch_add(1, Ordering::SeqCst);
        FenceGuard(holders)
    }

    /// Waits until all current holders have released the fence.
    pub async fn pass(&self) {
        let _passing = self.passing.lock().await;
        let side = self.side.load(Ordering::SeqCst);
        // Drain the inactive side first. It gets no new holders, but a slow one may have been
        // counted there late.
        self.until_free(1 - side).await;
        self.side.store(1 - side, Ordering::SeqCst);
        self.until_free(side).await;
    }

    async fn until_free(&self, side: usize) {
        while self.holders[side].load(Ordering::SeqCst) > 0 {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}

impl Drop for FenceGuard<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn pass_waits_for_current_holders_but_not_for_later_ones() {
        let fence = SendFence::default();
        for _ in 0..3 {
            let one = fence.hold();
            let other = fence.hold();
            let passing = fence.pass();
            tokio::pin!(passing);
            for held in [one, other] {
                assert!(
                    tokio::time::timeout(10 * POLL_INTERVAL, &mut passing)
                        .await
                        .is_err(),
                    "the fence is still held"
                );
                drop(held);
            }
            let later = fence.hold();
            assert!(
                tokio::time::timeout(10 * POLL_INTERVAL, passing)
                    .await
                    .is_ok(),
                "a later holder does not block"
            );
            drop(later);
        }
    }
}
