//! The producer side of the event stream: formats events and sends them.
//!
//! ```text
//!   a commit --> outbox (in the store) --> relay (by lease) ------------> EventStream::publish
//!   a hook ----> bounded in-memory queue --> sender --------------------> EventStream::offer
//! ```
//!
//! The module is independent of the broker and works with any
//! [`EventStream`](meerkat_storage::events::EventStream).

mod best_effort;
mod format;
mod head;
mod json;
mod outbox_limits;
mod relay;
mod relay_leases;

use std::sync::Arc;
use std::time::Duration;

use meerkat_router::StanzaIds;
use meerkat_storage::events::{EventStream, StreamStatus};
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::outbox::OutboxLimits;
use meerkat_storage::{Lease, OutboxSize, Store};
use meerkat_telemetry::events::EventMetrics;
use parking_lot::Mutex;
use tokio::task::JoinHandle;

pub use best_effort::BestEffortEvents;
pub use format::{BestEffortEvent, EventFormatter, MessageSummary, PresenceSummary, SCHEMA};
pub use relay_leases::RelayLeases;

/// The time to wait at shutdown for queued best-effort events, in units of 10 ms.
const SHUTDOWN_DRAIN_TICKS: u32 = 50;

/// The status of the outbox and the stream, for the operator.
#[derive(Debug, Clone)]
pub struct PipelineStatus {
    /// The status of the event stream.
    pub stream: StreamStatus,
    /// The current size of the outbox.
    pub outbox: OutboxSize,
    /// The configured limits of the outbox.
    pub limits: OutboxLimits,
    /// True if this node relays the outbox, or one of its shards, to the stream.
    pub relays: bool,
}

/// The event pipeline of one node.
pub struct Events {
    store: Arc<dyn Store>,
    stream: Arc<dyn EventStream>,
    formatter: EventFormatter,
    expiry: Arc<ExpiryClock>,
    metrics: Arc<EventMetrics>,
    limits: OutboxLimits,
    /// The age after which an event is discarded from the outbox.
    max_age: Duration,
    leases: RelayLeases,
    /// The name of this process as a lease holder.
    holder: Arc<str>,
    /// The lease, while this node is a relay. The mutex is synchronous because no critical
    /// section blocks or awaits.
    lease: Mutex<Option<Lease>>,
    running: Mutex<Option<JoinHandle<()>>>,
    /// The queue of best-effort events.
    pub offers: Arc<BestEffortEvents>,
}

/// The configuration of the event pipeline.
pub struct EventSettings {
    /// The size limit of the outbox and the policy for reaching it.
    pub limits: OutboxLimits,
    /// The age after which an event is discarded from the outbox.
    pub max_age: Duration,
    /// The capacity of the queue of best-effort events.
    pub buffer_events: usize,
    /// The settings of the relays' leases.
    pub leases: RelayLeases,
}

impl Events {
    /// Creates the pipeline. Nothing is sent until [`Events::start`] is called.
    pub fn new(
        store: Arc<dyn Store>,
        stream: Arc<dyn EventStream>,
        ids: StanzaIds,
        expiry: Arc<ExpiryClock>,
        metrics: Arc<EventMetrics>,
        settings: EventSettings,
    ) -> Arc<Events> {
        let formatter = EventFormatter::new(ids, stream.max_event_bytes());
        let offers = Arc::new(BestEffortEvents::new(
            settings.buffer_events,
            metrics.clone(),
        ));
        Arc::new(Events {
            store,
            stream,
            formatter,
            expiry,
            metrics,
            limits: settings.limits,
            max_age: settings.max_age,
            leases: settings.leases,
            holder: meerkat_storage::jobs::lease::holder(),
            lease: Mutex::new(None),
            running: Mutex::new(None),
            offers,
        })
    }

    /// Starts sending the outbox and the best-effort events to the stream.
    pub fn start(self: &Arc<Self>) {
        let events = self.clone();
        let running = tokio::spawn(async move {
            tokio::join!(
                events.relay(),
                events.enforce_limits(),
                events.offers.send(&events.formatter, &*events.stream)
            );
        });
        *self.running.lock() = Some(running);
    }

    /// Stops sending. Events in the outbox remain there for the next start.
    pub async fn stop(&self) {
        // Drain the final events of the sessions that were just closed.
        for _ in 0..SHUTDOWN_DRAIN_TICKS {
            if self.offers.is_empty() {
                break;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        let running = self.running.lock().take();
        if let Some(running) = running {
            running.abort();
            let _ = running.await;
        }
        // Release the lease, so that another node can take over immediately.
        let lease = self.lease.lock().take();
        if let Some(lease) = lease {
            let _ = tokio::time::timeout(Duration::from_secs(2), self.store.release(&lease)).await;
        }
        self.stream.close().await;
    }

    /// Measures the outbox and returns the current status.
    pub async fn status(&self) -> Result<PipelineStatus, meerkat_storage::StoreError> {
        let outbox = self.store.outbox_size().await?;
        let relays = self.lease.lock().is_some();
        Ok(PipelineStatus {
            stream: self.stream.status(),
            outbox,
            limits: self.limits,
            relays,
        })
    }
}
