//! The event stream backend for Apache Kafka.
//!
//! There are two producers, so that neither blocks the other. The durable producer sends events
//! that must not be lost, and waits for its broker indefinitely. The best-effort producer sends the
//! rest, and its queue is their bounded buffer.
//!
//! Events with the same key stay in order across all failures. The durable producer is idempotent,
//! so a retried batch is neither duplicated nor reordered. A permanently rejected batch stops the
//! producer (`enable.gapless.guarantee`) before a later batch arrives. The producer is then
//! re-created and resumes with the undelivered events.

mod context;
pub mod diagnose;
mod failure;
mod login;
#[cfg(feature = "s3")]
mod msk;
mod oauth;
mod options;
mod renewal;
mod token;

use std::mem::DropGuard;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use arc_swap::ArcSwap;
use meerkat_base::future::Fut;
use meerkat_base::topic::Topic;
use meerkat_net::tls::CertificateErrorKind;
use meerkat_net::tls::pem::{self, PemContent};
use meerkat_storage::events::{Event, EventBatch, EventStream, PublishError, StreamStatus};
use meerkat_storage::{BackendKind, Operation, observe};
use parking_lot::Mutex;
use rdkafka::ClientConfig;
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::producer::{BaseRecord, Producer as _, PurgeConfig, ThreadedProducer};
use tokio::sync::Notify;

use context::{BestEffortContext, Connections, DurableContext, State, Window};
use failure::Rejection;
pub use failure::SetupError;
use login::Sasl;
use options::KafkaTopic;
pub use options::Options;
use token::Tokens;

/// The retry delay when the producer's queue is full.
const QUEUE_WAIT: Duration = Duration::from_millis(5);
/// How often a batch in flight checks whether its producer has stopped.
const STOP_CHECK_EVERY: Duration = Duration::from_millis(250);
/// The bytes of the message size limit that are reserved for the key, headers and batch framing.
const EVENT_OVERHEAD_BYTES: usize = 512;
/// The time limit for flushing best-effort events at shutdown.
const SHUTDOWN_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

/// The event stream backed by Kafka.
pub struct Kafka {
    options: Options,
    clients: ArcSwap<Clients>,
    /// Notified when `clients` has been replaced.
    renewed: Notify,
    state: Arc<State>,
    /// The durable producer. `None` after an error that requires a new one. A synchronous mutex,
    /// because nothing waits while holding it.
    durable: Mutex<Option<Arc<ThreadedProducer<DurableContext>>>>,
    window: Arc<Window>,
    /// Set after a batch was rejected as too large. Events are then sent one at a time to find the
    /// oversized one.
    one_by_one: AtomicBool,
}

/// The parts that depend on the TLS files.
struct Clients {
    /// The settings that all clients share, with the contents of their files.
    settings: ClientConfig,
    best_effort: ThreadedProducer<BestEffortContext>,
}

impl Clients {
    fn new(
        settings: ClientConfig,
        options: &Options,
        state: &Arc<State>,
    ) -> Result<Clients, SetupError> {
        let context = BestEffortContext {
            state: state.clone(),
            connections: Connections::new(&options.watch),
        };
        let best_effort = best_effort_settings(settings.clone(), options)
            .create_with_context(context)
            .map_err(|error| SetupError::from_driver(&options.brokers, error))?;
        Ok(Clients {
            settings,
            best_effort,
        })
    }
}

impl Kafka {
    /// Creates the producers without waiting for a connection.
    pub fn new(options: Options) -> Result<Kafka, SetupError> {
        // OpenSSL also accepts a directory, and its own format with trust settings.
        if let Some(ca) = options.ca.as_ref().filter(|ca| options.tls && ca.is_file())
            && let Err(cause) = pem::read_certificates(ca)
            && !matches!(cause, CertificateErrorKind::Unsupported { .. })
        {
            return Err(SetupError::File {
                file: ca.clone(),
                key: "ca",
                cause,
            });
        }
        let settings = settings(&options)?;
        let tokens = match &options.sasl {
            Some(Sasl::Token(source)) => Some(Tokens::new(source)?),
            _ => None,
        };
        let state = Arc::new(State::new(&options, tokens));
        let kafka = Kafka {
            clients: ArcSwap::from_pointee(Clients::new(settings, &options, &state)?),
            renewed: Notify::new(),
            options,
            state,
            durable: Mutex::new(None),
            window: Arc::default(),
            one_by_one: AtomicBool::new(false),
        };
        kafka.producer()?;
        Ok(kafka)
    }

    /// Returns the Kafka topic for a kind of event, or `None` if it is disabled.
    fn topic(&self, topic: Topic) -> Option<&KafkaTopic> {
        self.options
            .topics
            .iter()
            .find(|known| known.topic == topic)
    }

    /// Returns the error for an event that was sent and rejected.
    fn rejection(&self, event: &Event, source: KafkaError) -> Rejection {
        let name = self.topic(event.topic).map(|topic| topic.name.clone());
        Rejection {
            brokers: self.options.brokers.clone(),
            topic: KafkaTopic {
                topic: event.topic,
                name: name.unwrap_or_default(),
            },
            bytes: event.payload.len(),
            source,
        }
    }

    /// Returns the durable producer, re-creating it after a fatal error.
    fn producer(&self) -> Result<Arc<ThreadedProducer<DurableContext>>, SetupError> {
        let mut kept = self.durable.lock();
        if let Some(producer) = kept
            .as_ref()
            .filter(|producer| producer.client().fatal_error().is_none())
        {
            return Ok(producer.clone());
        }
        self.drop_in_background(kept.take());
        let connections = Connections::new(&self.options.watch);
        let context = DurableContext {
            state: self.state.clone(),
            window: self.window.clone(),
            connections,
        };
        let producer =
            durable_settings(self.clients.load().settings.clone()).create_with_context(context);
        let producer =
            producer.map_err(|error| SetupError::from_driver(&self.options.brokers, error))?;
        Ok(kept.insert(Arc::new(producer)).clone())
    }

    /// Drops a producer on another thread, because dropping it blocks briefly.
    #[expect(clippy::disallowed_methods, reason = "nothing depends on this thread")]
    fn drop_in_background(&self, producer: Option<Arc<ThreadedProducer<DurableContext>>>) {
        if let Some(producer) = producer {
            std::thread::spawn(move || drop(producer));
        }
    }

    async fn send(
        &self,
        producer: &ThreadedProducer<DurableContext>,
        ticket: usize,
        event: &Event,
        name: &str,
    ) -> Result<(), KafkaError> {
        loop {
            let record = BaseRecord::with_opaque_to(name, ticket)
                .key(&event.key)
                .payload(&event.payload);
            match producer.send(record) {
                Ok(()) => return Ok(()),
                Err((KafkaError::MessageProduction(RDKafkaErrorCode::QueueFull), _)) => {
                    tokio::time::sleep(QUEUE_WAIT).await;
                }
                Err((error, _)) => return Err(error),
            }
        }
    }

    /// Waits until every sent event has an outcome. A producer that stops purges its queue only once,
    /// and would keep later entries forever: an event that was being added at that moment, and the
    /// retry of a request that was in flight.
    async fn until_settled(&self, producer: &ThreadedProducer<DurableContext>) {
        while tokio::time::timeout(STOP_CHECK_EVERY, self.window.settled())
            .await
            .is_err()
        {
            if producer.client().fatal_error().is_some() {
                producer.purge(PurgeConfig::default().queue().non_blocking());
            }
        }
    }

    async fn publish_now(&self, batch: &mut EventBatch) -> Result<(), PublishError> {
        let producer = self
            .producer()
            .map_err(|error| PublishError::Setup(error.into()))?;
        // If this future is cancelled, the producer is dropped too. Its queued events must not
        // arrive after those that another node sends in the meantime.
        let on_cancel = DropGuard::new(self, |kafka| {
            kafka.window.abandon();
            let producer = kafka.durable.lock().take();
            kafka.drop_in_background(producer);
        });
        let window = self.window.begin(batch.len());
        let mut failures = Vec::new();
        let mut too_large = Vec::new();
        let one_by_one = self.one_by_one.load(Relaxed);
        for (place, event) in batch.pending() {
            let Some(topic) = self.topic(event.topic) else {
                self.window.settle(window, place, None);
                continue;
            };
            if let Err(error) = self
                .send(&producer, Window::ticket(window, place), event, &topic.name)
                .await
            {
                if is_too_large(&error) {
                    too_large.push(place);
                    continue;
                }
                failures.push((place, error));
                break;
            }
            self.window.sent(window);
            // A batch can have tens of thousands of events, and the caller's task also renews its lease.
            tokio::task::coop::consume_budget().await;
            if one_by_one {
                self.until_settled(&producer).await;
            }
        }
        self.until_settled(&producer).await;
        for (place, refused) in self.window.take() {
            match refused {
                None => batch.confirm(place),
                Some(error) if one_by_one && is_too_large(&error) => too_large.push(place),
                Some(error) => {
                    self.one_by_one.fetch_or(is_too_large(&error), Relaxed);
                    failures.push((place, error));
                }
            }
        }
        let cause = root_cause(failures, &producer);
        let rejection = cause.map(|(place, error)| self.rejection(batch.event(place), error));
        too_large.into_iter().for_each(|place| batch.skip(place));
        DropGuard::dismiss(on_cancel);
        match rejection {
            None => {
                self.one_by_one.store(false, Relaxed);
                Ok(())
            }
            Some(rejection) => {
                self.state.set_error(rejection.to_string());
                Err(PublishError::Rejected(rejection.into()))
            }
        }
    }
}

fn is_too_large(error: &KafkaError) -> bool {
    error.rdkafka_error_code() == Some(RDKafkaErrorCode::MessageSizeTooLarge)
}

/// Selects the failure to report. Most events fail only because the producer has stopped.
fn root_cause(
    failures: Vec<(usize, KafkaError)>,
    producer: &ThreadedProducer<DurableContext>,
) -> Option<(usize, KafkaError)> {
    let is_consequence = |error: &KafkaError| {
        matches!(
            error.rdkafka_error_code(),
            Some(RDKafkaErrorCode::Fatal | RDKafkaErrorCode::PurgeQueue)
        )
    };
    let (place, error) = failures
        .into_iter()
        .min_by_key(|(_, error)| is_consequence(error))?;
    match producer.client().fatal_error() {
        Some((code, _)) if is_consequence(&error) => {
            Some((place, KafkaError::MessageProduction(code)))
        }
        _ => Some((place, error)),
    }
}

impl EventStream for Kafka {
    fn is_enabled(&self, topic: Topic) -> bool {
        self.topic(topic).is_some()
    }

    fn max_event_bytes(&self) -> usize {
        self.options.max_event_bytes - EVENT_OVERHEAD_BYTES
    }

    fn publish<'a>(&'a self, batch: &'a mut EventBatch) -> Fut<'a, Result<(), PublishError>> {
        self.options
            .watch
            .batched(BackendKind::Kafka, batch.pending().count());
        let publishing = async {
            tokio::select! {
                biased;
                () = self.until_outdated() => Err(PublishError::Setup(SetupError::Renewed.into())),
                published = self.publish_now(batch) => published,
            }
        };
        Box::pin(observe(
            &self.options.watch,
            Operation::KafkaPublish,
            publishing,
        ))
    }

    fn offer(&self, event: Event) {
        let Some(topic) = self.topic(event.topic) else {
            return;
        };
        let record = BaseRecord::with_opaque_to(&topic.name, Box::new(Instant::now()))
            .key(&event.key)
            .payload(&event.payload);
        if self.clients.load().best_effort.send(record).is_err() {
            self.state.lost();
        }
    }

    fn status(&self) -> StreamStatus {
        self.state.status()
    }

    fn close<'a>(&'a self) -> Fut<'a, ()> {
        let producer = self.clients.load().best_effort.clone();
        Box::pin(async move {
            // Events that are not flushed in time may be lost.
            let _ =
                tokio::task::spawn_blocking(move || producer.flush(SHUTDOWN_FLUSH_TIMEOUT)).await;
        })
    }
}

fn settings(options: &Options) -> Result<ClientConfig, SetupError> {
    let mut settings = ClientConfig::new();
    let protocol = match (options.tls, options.sasl.is_some()) {
        (false, false) => "plaintext",
        (true, false) => "ssl",
        (false, true) => "sasl_plaintext",
        (true, true) => "sasl_ssl",
    };
    settings
        .set("bootstrap.servers", &options.brokers)
        .set("client.id", "meerkat")
        .set("security.protocol", protocol)
        .set("acks", "all")
        .set("compression.type", options.compression)
        .set("message.max.bytes", options.max_event_bytes.to_string())
        // Partition keys as the Java client does.
        .set("partitioner", "murmur2_random")
        .set("linger.ms", "5")
        // The update interval of the connection count.
        .set("statistics.interval.ms", "5000")
        // Reconnect promptly when a broker recovers.
        .set("reconnect.backoff.max.ms", "2000")
        .set("socket.connection.setup.timeout.ms", "5000")
        .set("socket.timeout.ms", "10000")
        .set("request.timeout.ms", "8000")
        // The time to wait for a newly created topic to appear.
        .set("topic.metadata.propagation.max.ms", "3000");
    if let Some(ca) = &options.ca {
        match pem::read_clean(ca, PemContent::Certificates) {
            Ok(certificates) => settings.set("ssl.ca.pem", certificates),
            Err(_) => settings.set("ssl.ca.location", ca.to_string_lossy()),
        };
    }
    if let Some(certificate) = &options.certificate {
        certificate.apply(&mut settings)?;
    }
    if let Some(sasl) = &options.sasl {
        sasl.apply(&mut settings);
    }
    Ok(settings)
}

/// Configures the durable producer. It never times out: its events are also in the outbox, and its
/// queue holds only one batch.
fn durable_settings(mut settings: ClientConfig) -> ClientConfig {
    settings
        .set("enable.idempotence", "true")
        .set("enable.gapless.guarantee", "true");
    settings.set("message.timeout.ms", "0");
    settings
}

/// Configures the best-effort producer. Idempotence is off, because an idempotent producer may stop
/// permanently after a broker error, and these events may be lost or duplicated. A single request
/// in flight preserves their order.
fn best_effort_settings(mut settings: ClientConfig, options: &Options) -> ClientConfig {
    settings
        .set("enable.idempotence", "false")
        .set("max.in.flight.requests.per.connection", "1")
        .set("message.timeout.ms", "30000")
        .set(
            "queue.buffering.max.messages",
            options.buffer_events.to_string(),
        )
        .set("queue.buffering.max.kbytes", "65536");
    settings
}

#[cfg(test)]
mod tests;
