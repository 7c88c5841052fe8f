//! Tells when nobody is about to send to where a session was. Whoever looks for sessions holds the fence until their links,
//! or their mailboxes, have the stanza.
//!
//! ```text
//! sender   hold   find juliet: old node    send   release
//! passer               the table says: new node           wait       -> nothing more goes to the old node
//! ```
//!
//! Holders are counted on one of two sides. A passer has newcomers counted on the other one, so that it does not wait for
//! those who come after it.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::sync::Mutex;

/// Holders are gone after microseconds.
const LOOK: Duration = Duration::from_millis(1);

#[derive(Default)]
pub struct SendFence {
    holders: [AtomicUsize; 2],
    /// The side on which newcomers are counted.
    side: AtomicUsize,
    passing: Mutex<()>,
}

/// Not to be kept across an `await`.
#[must_use]
pub struct Held<'a>(&'a AtomicUsize);

impl SendFence {
    /// It may be held several times at once, by one thread too.
    pub fn hold(&self) -> Held<'_> {
        let holders = &self.holders[self.side.load(Ordering::SeqCst)];
        holders.fetch_add(1, Ordering::SeqCst);
        Held(holders)
    }

    /// Returns once everybody who holds it now has let it go.
    pub async fn pass(&self) {
        let _passing = self.passing.lock().await;
        let side = self.side.load(Ordering::SeqCst);
        // Nobody new comes to that one. Its last holders may have been slow to be counted there.
        self.until_free(1 - side).await;
        self.side.store(1 - side, Ordering::SeqCst);
        self.until_free(side).await;
    }

    async fn until_free(&self, side: usize) {
        while self.holders[side].load(Ordering::SeqCst) > 0 {
            tokio::time::sleep(LOOK).await;
        }
    }
}

impl Drop for Held<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::SeqCst);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn whoever_passes_it_waits_for_those_who_hold_it_and_for_nobody_who_comes_later() {
        let fence = SendFence::default();
        for _ in 0..3 {
            let (one, other) = (fence.hold(), fence.hold());
            let passing = fence.pass();
            tokio::pin!(passing);
            for held in [one, other] {
                assert!(
                    tokio::time::timeout(10 * LOOK, &mut passing).await.is_err(),
                    "somebody holds it"
                );
                drop(held);
            }
            let later = fence.hold();
            assert!(
                tokio::time::timeout(10 * LOOK, passing).await.is_ok(),
                "who came later does not count"
            );
            drop(later);
        }
    }
}
