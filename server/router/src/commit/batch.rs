//! Collects the stanzas of a commit. A batch takes what has already arrived, and never waits for a
//! timer.

use std::future::poll_fn;
use std::task::Poll;

use tokio::runtime::Handle;
use tokio::sync::mpsc;

use super::BATCH;

/// The size at which a commit takes no further stanza. A batch is copied on its way to the store,
/// and the memory budget leaves little room for that.
const BATCH_BYTES: usize = 4 << 20;
/// The other tasks get a further turn if theirs has added this many stanzas, up to `MAX_TURNS`.
const BUSY_STANZAS: usize = 4;
const MAX_TURNS: usize = 16;

/// An item that counts against [`BATCH_BYTES`].
pub trait Weight {
    fn bytes(&self) -> usize;
}

/// Adds queued items to a batch, up to its limits. Returns whether it has room for more.
pub fn fill_batch<T: Weight>(batch: &mut Vec<T>, queue: &mut mpsc::Receiver<T>) -> bool {
    let mut bytes: usize = batch.iter().map(T::bytes).sum();
    while batch.len() < BATCH && bytes < BATCH_BYTES {
        let Ok(more) = queue.try_recv() else {
            return true;
        };
        bytes += more.bytes();
        batch.push(more);
    }
    false
}

/// Lets the sessions that have input run, and adds their items. Tokio runs a woken task first, so
/// the batch would otherwise contain those of only one session.
pub async fn add_ready<T: Weight>(batch: &mut Vec<T>, queue: &mut mpsc::Receiver<T>) {
    for _ in 0..MAX_TURNS {
        let before = batch.len();
        // This polls the sockets, but returns ahead of their tasks unless other workers take them.
        tokio::task::yield_now().await;
        if Handle::current().metrics().num_workers() == 1 {
            requeue().await;
        }
        if !fill_batch(batch, queue) || batch.len() < before + BUSY_STANZAS {
            return;
        }
    }
}

/// Moves the current task to the end of the run queue.
async fn requeue() {
    let mut is_requeued = false;
    poll_fn(|context| {
        if std::mem::replace(&mut is_requeued, true) {
            return Poll::Ready(());
        }
        context.waker().wake_by_ref();
        Poll::Pending
    })
    .await;
}

#[cfg(test)]
mod tests {
    use meerkat_base::task::Task;
    use tokio::time::Instant;

    use super::*;

    impl Weight for usize {
        fn bytes(&self) -> usize {
            *self
        }
    }

    /// Returns the size of a batch for which this many other senders are runnable.
    async fn batch_size(senders: usize, bytes: usize) -> usize {
        let (sender, mut queue) = mpsc::channel(2 * BATCH);
        for _ in 0..senders {
            let sender = sender.clone();
            Task::isolated("test").spawn(async move { sender.try_send(bytes) });
        }
        let (start, mut batch) = (Instant::now(), vec![bytes]);
        add_ready(&mut batch, &mut queue).await;
        assert!(start.elapsed().is_zero());
        batch.len()
    }

    #[tokio::test(start_paused = true)]
    async fn batch_takes_runnable_senders_without_delay_up_to_its_limits() {
        assert_eq!(batch_size(0, 300).await, 1);
        assert_eq!(batch_size(100, 300).await, 101);
        assert_eq!(batch_size(20, BATCH_BYTES / 8).await, 8);
        assert_eq!(batch_size(BATCH + 10, 300).await, BATCH);
    }
}
