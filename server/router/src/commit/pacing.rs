//! Commit pacing: when a commit is delayed to collect more messages.
//!
//! Each commit costs one fsync, however many messages it contains. A batch therefore stays open
//! while another message is expected within the delay that its first message may suffer. The
//! expectation comes from the recent arrival rate, so an isolated message is not delayed, and a
//! steady stream commits at an arrival instead of at a timer.
//!
//! If a delay collects no further messages (as with two clients that reply to each other), the
//! following commits skip it, twice as many each time.

use std::pin::pin;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, sleep_until};

use super::BATCH;

/// The size at which a commit takes no further stanza. A batch is copied on its way to the store,
/// and the memory budget leaves little room for that.
const BATCH_BYTES: usize = 4 << 20;
/// Maximum number of commits that skip the delay before it is tried again.
const MAX_SKIPS: u32 = 64;
/// The average interval between arrivals gives the newest one a weight of one in this many.
const SMOOTHING: u32 = 4;
/// Tokio's timers fire up to two milliseconds late, and this much on average.
const TIMER_LATENESS: Duration = Duration::from_millis(1);

/// An item that counts against [`BATCH_BYTES`].
pub trait Weight {
    fn bytes(&self) -> usize;
}

/// Adds queued items to a batch, up to its limits. Returns whether it is below [`BATCH_BYTES`].
pub fn fill_batch<T: Weight>(batch: &mut Vec<T>, queue: &mut mpsc::Receiver<T>) -> bool {
    let mut bytes: usize = batch.iter().map(T::bytes).sum();
    while batch.len() < BATCH
        && bytes < BATCH_BYTES
        && let Ok(more) = queue.try_recv()
    {
        bytes += more.bytes();
        batch.push(more);
    }
    bytes < BATCH_BYTES
}

pub struct Pace {
    max_delay: Duration,
    last_arrival: Instant,
    /// The moving average of the interval between arrivals.
    interval: Duration,
    /// Commits that skip the delay after the next fruitless one. `left` counts down the current
    /// skips.
    next_skips: u32,
    left: u32,
}

impl Pace {
    pub fn new(max_delay: Duration) -> Pace {
        Pace {
            max_delay,
            last_arrival: Instant::now(),
            interval: max_delay * SMOOTHING,
            next_skips: 1,
            left: 0,
        }
    }

    /// Adds further arrivals to `batch`, whose first message arrived at `first`. Returns when the
    /// batch should be committed.
    pub async fn collect<T: Weight>(
        &mut self,
        first: Instant,
        batch: &mut Vec<T>,
        queue: &mut mpsc::Receiver<T>,
    ) {
        let deadline = first + self.max_delay;
        self.record_arrivals(batch.len());
        if !self.expects_more(batch.len(), deadline) {
            return;
        }
        if self.left > 0 {
            self.left -= 1;
            return;
        }
        let before = batch.len();
        let mut timer = pin!(sleep_until(deadline - TIMER_LATENESS));
        let mut has_room = true;
        while has_room && self.expects_more(batch.len(), deadline) {
            let collected = batch.len();
            tokio::select! {
                biased;
                Some(item) = queue.recv() => batch.push(item),
                () = &mut timer => break,
            }
            has_room = fill_batch(batch, queue);
            self.record_arrivals(batch.len() - collected);
        }
        (self.next_skips, self.left) = if batch.len() > before {
            (1, 0)
        } else {
            ((self.next_skips * 2).min(MAX_SKIPS), self.next_skips)
        };
    }

    fn record_arrivals(&mut self, count: usize) {
        let now = Instant::now();
        // The cap lets one long pause turn the delay off, without keeping it off for long.
        let newest = ((now - self.last_arrival) / count as u32).min(self.max_delay * SMOOTHING);
        self.interval = (self.interval * (SMOOTHING - 1) + newest) / SMOOTHING;
        self.last_arrival = now;
    }

    fn expects_more(&self, collected: usize, deadline: Instant) -> bool {
        collected < BATCH && self.last_arrival + self.interval < deadline
    }
}

#[cfg(test)]
mod tests {
    use meerkat_base::task::Task;
    use tokio::time::sleep;

    use super::*;

    const MAX_DELAY: Duration = Duration::from_millis(30);

    /// A small message, represented by its arrival time.
    impl Weight for Instant {
        fn bytes(&self) -> usize {
            300
        }
    }

    struct LargeMessage;

    impl Weight for LargeMessage {
        fn bytes(&self) -> usize {
            BATCH_BYTES / 8
        }
    }

    /// Sends a message after each of the pauses, in milliseconds. Returns the size of each batch,
    /// and the delay of its first message in milliseconds.
    async fn batches(pauses: Vec<u64>) -> Vec<(usize, u128)> {
        let (sender, mut queue) = mpsc::channel(2 * BATCH);
        Task::isolated("test").spawn(async move {
            for pause in pauses {
                if pause > 0 {
                    sleep(Duration::from_millis(pause)).await;
                }
                sender.try_send(Instant::now()).unwrap();
            }
        });
        let mut pace = Pace::new(MAX_DELAY);
        let mut batch = Vec::new();
        let mut batches = Vec::new();
        while queue.recv_many(&mut batch, BATCH).await > 0 {
            let first = batch[0];
            pace.collect(first, &mut batch, &mut queue).await;
            batches.push((batch.len(), first.elapsed().as_millis()));
            batch.clear();
        }
        batches
    }

    #[tokio::test(start_paused = true)]
    async fn isolated_messages_are_not_delayed() {
        assert_eq!(batches(vec![40; 20]).await, [(1, 0); 20]);
    }

    #[tokio::test(start_paused = true)]
    async fn steady_stream_commits_at_the_last_arrival_before_the_deadline() {
        assert_eq!(batches(vec![20; 60]).await[20..25], [(2, 20); 5]);
        assert_eq!(batches(vec![7; 200]).await[20..25], [(5, 28); 5]);
    }

    #[tokio::test(start_paused = true)]
    async fn message_after_a_pause_is_not_delayed() {
        let batches = batches([vec![7; 100], vec![1000]].concat()).await;
        assert_eq!(batches.last(), Some(&(1, 0)));
        let longest = batches.iter().map(|(_, delay)| *delay).max();
        assert!(longest <= Some(MAX_DELAY.as_millis()), "{batches:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn full_batch_is_not_delayed() {
        let batches = batches([vec![1; 100], vec![0; BATCH]].concat()).await;
        let full = batches.iter().find(|(size, _)| *size == BATCH);
        assert!(full.is_some_and(|(_, delay)| *delay < 29), "{batches:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn delayed_batch_closes_at_its_size_limit() {
        let (sender, mut queue) = mpsc::channel(20);
        for _ in 0..20 {
            sender.send(LargeMessage).await.unwrap();
        }
        let mut pace = Pace::new(MAX_DELAY);
        pace.interval = Duration::ZERO;
        let (first, mut batch) = (Instant::now(), vec![LargeMessage]);
        pace.collect(first, &mut batch, &mut queue).await;
        assert_eq!((batch.len(), first.elapsed()), (8, Duration::ZERO));
    }

    #[tokio::test(start_paused = true)]
    async fn fruitless_delays_back_off_exponentially() {
        let (_sender, mut queue) = mpsc::channel(1);
        let mut pace = Pace::new(MAX_DELAY);
        pace.interval = Duration::ZERO;
        let mut delayed = Vec::new();
        // Each message is the reply to the one before it.
        for commit in 0..300 {
            let first = Instant::now();
            pace.collect(first, &mut vec![first], &mut queue).await;
            if first.elapsed() > Duration::ZERO {
                delayed.push(commit);
            }
        }
        assert_eq!(delayed, [0, 2, 5, 10, 19, 36, 69, 134, 199, 264]);
    }
}
