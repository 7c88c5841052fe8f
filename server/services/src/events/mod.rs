//! Formats events and sends them to the sinks: the event stream (Kafka) and the webhooks.
//!
//! ```text
//!   a commit --> outbox (in the store) --> relay (by lease) ------------> EventStream::publish
//!                                      '-> a relay for each webhook ----> HTTP
//!   a hook ----> bounded in-memory queue --> sender --------------------> EventStream::offer
//!                                                   '-> a queue for each webhook --> HTTP
//! ```
//!
//! The module is independent of the broker and works with any
//! [`EventStream`](meerkat_storage::events::EventStream). `docs/development/design/outbox.md`
//! explains how several sinks share the outbox.

mod best_effort;
mod bookkeeping;
mod cursors;
mod format;
mod head;
mod json;
mod outbox_limits;
mod relay;
mod relay_leases;
mod removed;
mod status;
mod webhook;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::task::Task;
use meerkat_base::time::Millis;
use meerkat_router::StanzaIds;
use meerkat_storage::events::EventStream;
use meerkat_storage::jobs::expiry_clock::ExpiryClock;
use meerkat_storage::outbox::OutboxLimits;
use meerkat_storage::{Lease, OutboxPosition, Store};
use meerkat_telemetry::events::EventMetrics;
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

pub use best_effort::BestEffortEvents;
pub use cursors::SinkError;
use cursors::{Cursors, SinkProgress};
pub use format::{
    BestEffortEvent, EventFormatter, MessageSummary, PresenceSummary, PushDetails, RoomChange,
    RoomSettings, SCHEMA, report_event,
};
pub use relay_leases::RelayLeases;
pub use removed::RemovedMessages;
pub use status::{PipelineStatus, SinkStatus};
pub use webhook::{Webhook, WebhookEndpoint};

/// The time to wait at shutdown for queued best-effort events, in units of 10 ms.
const SHUTDOWN_DRAIN_TICKS: u32 = 50;
/// The timeout of each store operation at shutdown.
const SHUTDOWN_STORE_TIMEOUT: Duration = Duration::from_secs(2);

/// The destinations of events.
pub struct Sinks {
    /// The event stream, if one is configured.
    pub stream: Option<Arc<dyn EventStream>>,
    /// The webhooks.
    pub webhooks: Vec<Webhook>,
    /// The end of the outbox before this node wrote to it. A new sink receives the later rows.
    pub start_position: OutboxPosition,
}

/// The event pipeline of one node.
pub struct Events {
    store: Arc<dyn Store>,
    stream: Option<Arc<dyn EventStream>>,
    webhooks: Vec<Webhook>,
    start_position: OutboxPosition,
    formatter: EventFormatter,
    /// Whether the event stream's push events have the message's text.
    push_body: bool,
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
    /// The cursors, as this node last read or wrote them.
    cursors: watch::Sender<Cursors>,
    /// The times at which this node marked sinks as unclaimed. The mutex also serializes this node's
    /// updates of the cursors.
    unclaimed: tokio::sync::Mutex<BTreeMap<String, Instant>>,
    /// The position up to which no further row can appear. Only the main relay advances it.
    settled: watch::Sender<OutboxPosition>,
    /// This node's progress with the event stream.
    kafka_progress: Mutex<SinkProgress>,
    /// The event stream's part of the outbox, which is measured while there are webhooks.
    kafka_backlog_bytes: AtomicU64,
    /// Whether the event stream was slow to take its last batch.
    is_kafka_delayed: AtomicBool,
    /// Signals that a relay has progress to store.
    progressed: Notify,
    /// Signals that this node has written a row.
    filled: Notify,
    /// The queue of best-effort events.
    offers: Arc<BestEffortEvents>,
}

/// The configuration of the event pipeline.
pub struct EventSettings {
    /// The size limit of the outbox and the policy for reaching it.
    pub limits: OutboxLimits,
    /// The age after which an event is discarded from the outbox.
    pub max_age: Duration,
    /// The capacity of the queue of best-effort events.
    pub buffer_events: usize,
    /// Whether the event stream's push events have the message's text.
    pub push_body: bool,
    /// The settings of the relays' leases.
    pub leases: RelayLeases,
}

impl Events {
    /// Creates the pipeline. Nothing is sent until [`Events::start`] is called.
    pub fn new(
        store: Arc<dyn Store>,
        sinks: Sinks,
        ids: StanzaIds,
        expiry: Arc<ExpiryClock>,
        metrics: Arc<EventMetrics>,
        settings: EventSettings,
    ) -> Arc<Events> {
        let max_bytes = sinks.stream.as_ref().map(|stream| stream.max_event_bytes());
        let formatter = EventFormatter::new(ids, max_bytes.unwrap_or(usize::MAX));
        let offers = Arc::new(BestEffortEvents::new(
            settings.buffer_events,
            metrics.clone(),
        ));
        Arc::new(Events {
            store,
            stream: sinks.stream,
            webhooks: sinks.webhooks,
            start_position: sinks.start_position,
            formatter,
            push_body: settings.push_body,
            expiry,
            metrics,
            limits: settings.limits,
            max_age: settings.max_age,
            leases: settings.leases,
            holder: meerkat_storage::jobs::lease::holder(),
            lease: Mutex::new(None),
            running: Mutex::new(None),
            cursors: watch::Sender::new(Cursors::default()),
            unclaimed: tokio::sync::Mutex::default(),
            settled: watch::Sender::new(OutboxPosition(0)),
            kafka_progress: Mutex::default(),
            kafka_backlog_bytes: AtomicU64::new(0),
            is_kafka_delayed: AtomicBool::new(false),
            progressed: Notify::new(),
            filled: Notify::new(),
            offers,
        })
    }

    /// Returns the queue of best-effort events, or `None` if no sink can receive any.
    pub fn best_effort_queue(&self) -> Option<Arc<BestEffortEvents>> {
        let mut topics = self.webhooks.iter().flat_map(|webhook| &webhook.topics);
        let is_needed = self.stream.is_some() || topics.any(|topic| !topic.is_durable());
        is_needed.then(|| self.offers.clone())
    }

    /// Starts sending the outbox and the best-effort events to the sinks.
    pub fn start(self: &Arc<Self>) {
        let events = self.clone();
        let running = Task::job("events").spawn(async move {
            let webhooks: Vec<_> = events.webhooks.iter().map(Webhook::send_offers).collect();
            tokio::join!(
                events.relay(),
                events.keep_cursors(),
                events.enforce_limits(),
                events.watch_backlogs(),
                events.offers.send(|event, time| events.offer(event, time)),
                join_all(webhooks)
            );
        });
        *self.running.lock() = Some(running);
    }

    /// Passes a best-effort event to the sinks that want it.
    fn offer(&self, event: &BestEffortEvent, time: Millis) {
        let topic = event.topic();
        let wants = |webhook: &&Webhook| webhook.wants(topic, event.account());
        for webhook in self.webhooks.iter().filter(wants) {
            let push_body = webhook.settings.push_body;
            webhook.offer(self.formatter.best_effort(event, time, push_body));
        }
        if let Some(stream) = &self.stream
            && stream.is_enabled(topic)
        {
            stream.offer(self.formatter.best_effort(event, time, self.push_body));
        }
    }

    /// Stops sending. Events in the outbox remain there for the next start.
    pub async fn stop(&self) {
        // Drain the final events of the sessions that were just closed.
        for _ in 0..SHUTDOWN_DRAIN_TICKS {
            if self.offers.is_empty() && !self.webhooks.iter().any(Webhook::has_pending_offers) {
                break;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        let running = self.running.lock().take();
        if let Some(running) = running {
            running.abort();
            let _ = running.await;
        }
        // Store the last progress, so that the next relay does not repeat it.
        if self.has_webhook_cursors() {
            let _ = timeout(SHUTDOWN_STORE_TIMEOUT, self.sync_cursors()).await;
        }
        // Release the lease, so that another node can take over immediately.
        let lease = self.lease.lock().take();
        if let Some(lease) = lease {
            let _ = timeout(SHUTDOWN_STORE_TIMEOUT, self.store.release(&lease)).await;
        }
        if let Some(stream) = &self.stream {
            stream.close().await;
        }
    }
}
