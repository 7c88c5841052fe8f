//! A webhook's own queue of best-effort events, so that a dead receiver delays no other sink.

use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use meerkat_storage::events::Event;
use tokio::sync::{Mutex, mpsc};
use tokio::time::{Instant, timeout_at};

use super::Webhook;
use super::delivery::{MAX_EVENTS, batch_len};

/// The time after which an unconfirmed event is dropped, as for Kafka.
const MAX_AGE: Duration = Duration::from_secs(30);

pub(super) struct BestEffortQueue {
    /// Each event has the time at which it expires.
    sender: mpsc::Sender<(Event, Instant)>,
    receiver: Mutex<mpsc::Receiver<(Event, Instant)>>,
    /// The number of events that are queued or being sent.
    pending: AtomicUsize,
}

impl BestEffortQueue {
    pub fn new(capacity: usize) -> BestEffortQueue {
        let (sender, receiver) = mpsc::channel(capacity.max(1));
        BestEffortQueue {
            sender,
            receiver: Mutex::new(receiver),
            pending: AtomicUsize::new(0),
        }
    }
}

impl Webhook {
    /// Queues an event, or counts it as lost if the queue is full.
    pub(in crate::events) fn offer(&self, event: Event) {
        let expiry = Instant::now() + MAX_AGE;
        if self.queue.sender.try_send((event, expiry)).is_ok() {
            self.queue.pending.fetch_add(1, Relaxed);
        } else {
            self.metrics.lost.add(1);
        }
    }

    pub(in crate::events) fn has_pending_offers(&self) -> bool {
        self.queue.pending.load(Relaxed) > 0
    }

    pub(in crate::events) async fn send_offers(&self) {
        let mut receiver = self.queue.receiver.lock().await;
        let mut offers = Vec::new();
        while receiver.recv_many(&mut offers, MAX_EVENTS).await > 0 {
            let (events, expiries): (Vec<Event>, Vec<Instant>) = offers.drain(..).unzip();
            let mut done = 0;
            while let Some(&expiry) = expiries.get(done) {
                if expiry <= Instant::now() {
                    self.metrics.lost.add(1);
                    done += 1;
                    continue;
                }
                let batch = &events[done..done + batch_len(&events[done..])];
                let end = done + batch.len();
                let delivery = self.deliver_batch(batch, &self.best_effort, None, &mut done);
                // Under overload every batch is about to expire, and still needs one whole attempt.
                let attempt = Duration::from_secs(u64::from(self.settings.timeout_seconds) + 1);
                let _ = timeout_at(expiry.max(Instant::now() + attempt), delivery).await;
                self.metrics.lost.add((end - done) as u64);
                done = end;
            }
            self.queue.pending.fetch_sub(events.len(), Relaxed);
        }
    }
}
