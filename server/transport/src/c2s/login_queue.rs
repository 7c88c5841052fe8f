//! Limits how many logins the node works on at once. After a restart, all clients return together.
//! They queue here, so that the queues for the store, for password hashing and for rooms stay short
//! and reject nothing.
//!
//! A slot covers one step of the server's work, and never a wait for the client. Steps take turns,
//! so no response is delayed by much. If logins in progress went first, the last client would wait
//! for all others, and time out.

use std::time::Duration;

use meerkat_base::time::Millis;
use tokio::sync::Semaphore;
use tokio::time::timeout;

/// Enough steps to fill the batches of the store and of the session table.
const SLOTS: usize = 256;
/// A step that takes longer continues without its slot, so that an unavailable backend cannot block
/// the logins that do not need it.
const SLOT_TIMEOUT: Duration = Duration::from_secs(2);
/// For this long after its bind, a session's IQs and presence count as steps of its login.
pub const AFTER_BIND: Millis = 60_000;

/// Each connection has at most one step in the queue.
pub struct LoginQueue {
    slots: Semaphore,
}

impl Default for LoginQueue {
    fn default() -> LoginQueue {
        LoginQueue {
            slots: Semaphore::new(SLOTS),
        }
    }
}

impl LoginQueue {
    /// Runs a step of a login in its turn.
    pub async fn run<F: Future + Unpin>(&self, mut step: F) -> F::Output {
        // `acquire` would make a busy reader yield even if a slot is free.
        let slot = match self.slots.try_acquire() {
            Ok(slot) => Some(slot),
            Err(_) => self.slots.acquire().await.ok(),
        };
        if let Ok(output) = timeout(SLOT_TIMEOUT, &mut step).await {
            return output;
        }
        drop(slot);
        step.await
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use meerkat_base::task::Task;
    use tokio::time::{Instant, sleep};

    use super::*;

    const STEP: Duration = Duration::from_millis(100);

    /// Returns a queue with four times as many new logins as slots, after half a `STEP`.
    async fn crowded(step: Duration) -> Arc<LoginQueue> {
        let queue = Arc::new(LoginQueue::default());
        for _ in 0..4 * SLOTS {
            let queue = queue.clone();
            Task::isolated("test").spawn(async move {
                queue.run(Box::pin(async move { sleep(step).await })).await;
            });
        }
        sleep(STEP / 2).await;
        queue
    }

    #[tokio::test(start_paused = true)]
    async fn steps_run_in_the_order_of_their_arrival() {
        let begun = Instant::now();
        let queue = crowded(STEP).await;
        queue.run(std::future::ready(())).await;
        assert!((4 * STEP..5 * STEP).contains(&begun.elapsed()));
    }

    #[tokio::test(start_paused = true)]
    async fn stalled_steps_release_their_slots() {
        let begun = Instant::now();
        let queue = crowded(100 * SLOT_TIMEOUT).await;
        queue.run(std::future::ready(())).await;
        assert!(begun.elapsed() < 5 * SLOT_TIMEOUT);
    }
}
