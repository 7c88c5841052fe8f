//! Webhooks: sinks that receive events by HTTP (`docs/integrate/webhooks.md`).
//!
//! Durable events come from the outbox (`relay.rs`), and best-effort events from a queue on each
//! node (`best_effort.rs`). Both use the retries of `delivery.rs`.

mod best_effort;
mod delivery;
mod endpoint;
mod form_queue;
mod mongooseim;
mod relay;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use meerkat_base::topic::Topic;
use meerkat_config::WebhookFormat;
use meerkat_net::http_client::HttpError;
use meerkat_router::{Router, StanzaIds};
use meerkat_telemetry::webhooks::WebhookMetrics;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::cursors::SinkProgress;
use super::format::EventFormatter;
use best_effort::BestEffortQueue;
pub use endpoint::WebhookEndpoint;

/// One configured webhook.
pub struct Webhook {
    pub(super) settings: meerkat_config::Webhook,
    pub(super) topics: Vec<Topic>,
    pub(super) metrics: Arc<WebhookMetrics>,
    /// This node's progress with the outbox.
    pub(super) durable: Mutex<SinkProgress>,
    /// The outcomes of best-effort requests, which must not hide a failure of the durable ones.
    pub(super) best_effort: Mutex<SinkProgress>,
    /// Whether a request has failed since the outbox was last read.
    is_delayed: AtomicBool,
    endpoint: WebhookEndpoint,
    formatter: EventFormatter,
    queue: BestEffortQueue,
    /// The source of the served domains, for `domains` and MongooseIM's format.
    router: Arc<Router>,
    /// The last error that was logged, and when.
    logged: Mutex<Option<(String, Instant)>>,
}

impl Webhook {
    /// Creates a webhook that queues up to `buffer_events` best-effort events. Fails if its CA file
    /// cannot be used.
    pub fn new(
        settings: &meerkat_config::Webhook,
        router: Arc<Router>,
        ids: StanzaIds,
        metrics: Arc<WebhookMetrics>,
        buffer_events: usize,
    ) -> Result<Webhook, HttpError> {
        let timeout = Duration::from_secs(settings.timeout_seconds.into());
        let max_event_bytes = match settings.format {
            WebhookFormat::Meerkat => delivery::MAX_EVENTS_BYTES,
            WebhookFormat::Mongooseim => usize::MAX,
        };
        let topics = Topic::ALL.into_iter();
        metrics.up.set(1);
        Ok(Webhook {
            settings: settings.clone(),
            topics: topics.filter(|topic| settings.wants(*topic)).collect(),
            metrics,
            durable: Mutex::default(),
            best_effort: Mutex::default(),
            is_delayed: AtomicBool::new(false),
            endpoint: WebhookEndpoint::new(settings, timeout)?,
            formatter: EventFormatter::new(ids, max_event_bytes),
            queue: BestEffortQueue::new(buffer_events),
            router,
            logged: Mutex::default(),
        })
    }

    pub(super) fn name(&self) -> &str {
        &self.settings.name
    }

    /// Returns whether the webhook receives these events of the account or room with this bare JID.
    pub(super) fn wants(&self, topic: Topic, owner: &str) -> bool {
        self.topics.contains(&topic) && self.covers(owner)
    }

    fn covers(&self, owner: &str) -> bool {
        let Some(listed) = &self.settings.domains else {
            return true;
        };
        let is_listed = |name: &str| listed.iter().any(|domain| domain.as_str() == name);
        let name = owner.rsplit_once('@').map_or(owner, |(_, domain)| domain);
        let router = &self.router;
        // The host need not be served: the last events of its rooms follow its removal. A domain or a
        // component with the name of a service replaces that service.
        let service = router.service_domains().find(name);
        is_listed(name)
            || (service.is_some_and(|(_, host)| is_listed(host))
                && !router.is_served(name)
                && !router.domains().is_disabled(name)
                && !router.is_component(name))
    }

    /// Returns whether the webhook reads the outbox.
    pub(super) fn is_durable(&self) -> bool {
        self.topics.iter().any(|topic| topic.is_durable())
    }
}
