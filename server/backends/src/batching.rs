//! Lets writes that arrive together share a commit, without a timer.

use tokio::sync::mpsc;

/// Limits the turns of other tasks before a commit.
const MAX_TURNS: usize = 4;

/// Lets the runnable tasks run, and repeats that while they add to the queue. On an idle runtime,
/// this returns at once.
///
/// A write other than a save gives them a second turn, because the router's commit task takes one
/// before it passes on the messages that arrived with that write.
pub async fn let_senders_run<T>(queue: &mpsc::Receiver<T>, first_is_save: bool) {
    if !first_is_save {
        tokio::task::yield_now().await;
    }
    for _ in 0..MAX_TURNS {
        let queued = queue.len();
        tokio::task::yield_now().await;
        if queue.len() == queued {
            return;
        }
    }
}
