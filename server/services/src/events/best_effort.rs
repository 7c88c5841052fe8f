//! Best-effort events: a bounded channel between their producers and the task that sends them.

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_telemetry::events::EventMetrics;
use parking_lot::Mutex;
use tokio::sync::mpsc;

use super::format::BestEffortEvent;

/// The number of events formatted before the task yields.
const BATCH: usize = 256;

/// The queue of events that may be lost.
pub struct BestEffortEvents {
    offers: mpsc::Sender<(BestEffortEvent, Millis)>,
    /// The receiver, until the sending task takes it.
    offered: Mutex<Option<mpsc::Receiver<(BestEffortEvent, Millis)>>>,
    metrics: Arc<EventMetrics>,
}

impl BestEffortEvents {
    /// Creates a queue that holds up to `max` events.
    pub fn new(max: usize, metrics: Arc<EventMetrics>) -> BestEffortEvents {
        let (offers, offered) = mpsc::channel(max.max(1));
        BestEffortEvents {
            offers,
            offered: Mutex::new(Some(offered)),
            metrics,
        }
    }

    /// Queues an event without blocking. If the queue is full, the event is dropped and counted as
    /// lost.
    pub fn offer(&self, passing: BestEffortEvent, time: Millis) {
        if self.offers.try_send((passing, time)).is_err() {
            self.metrics.lost.add(1);
        }
    }

    /// Counts events that were dropped before they could be offered.
    pub fn record_lost(&self, events: usize) {
        self.metrics.lost.add(events as u64);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.offers.capacity() == self.offers.max_capacity()
    }

    /// Passes each queued event to `publish`.
    pub(super) async fn send(&self, publish: impl Fn(&BestEffortEvent, Millis)) {
        let offered = self.offered.lock().take();
        let Some(mut offered) = offered else { return };
        let mut batch = Vec::with_capacity(BATCH);
        while offered.recv_many(&mut batch, BATCH).await > 0 {
            for (passing, time) in batch.drain(..) {
                publish(&passing, time);
            }
            tokio::task::yield_now().await;
        }
    }
}
