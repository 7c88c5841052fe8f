//! Callbacks from the driver's threads: delivery reports and broker status.

use std::error::Error;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Instant;

use meerkat_storage::events::StreamStatus;
use meerkat_storage::{BackendKind, Operation, PoolState, PoolStateGuard, StoreObserver};
use parking_lot::Mutex;
use rdkafka::client::OAuthToken;
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::error::{KafkaError, RDKafkaErrorCode};
use rdkafka::message::DeliveryResult;
use rdkafka::producer::ProducerContext;
use rdkafka::{ClientContext, Statistics};
use tokio::sync::Notify;

use super::token::Tokens;
use super::{Options, Sasl, failure};

/// The state that both producers share.
pub struct State {
    brokers: String,
    /// The configuration keys to name when a login fails.
    login_keys: &'static str,
    /// For SASL OAUTHBEARER.
    pub tokens: Option<Arc<Tokens>>,
    /// The error of the last token request.
    token_failure: Mutex<Option<String>>,
    last_error: Mutex<Option<String>>,
    lost: AtomicU64,
    delivered: AtomicU64,
}

impl State {
    pub fn new(options: &Options, tokens: Option<Arc<Tokens>>) -> State {
        State {
            brokers: options.brokers.clone(),
            login_keys: Sasl::keys(options.sasl.as_ref()),
            tokens,
            token_failure: Mutex::new(None),
            last_error: Mutex::new(None),
            lost: AtomicU64::new(0),
            delivered: AtomicU64::new(0),
        }
    }

    pub fn status(&self) -> StreamStatus {
        StreamStatus {
            address: format!("Kafka at {} (storage.kafka.brokers)", self.brokers),
            error: self.last_error.lock().clone(),
            lost: self.lost.load(Relaxed),
            delivered: self.delivered.load(Relaxed),
        }
    }

    pub fn lost(&self) {
        self.lost.fetch_add(1, Relaxed);
    }

    pub fn set_error(&self, trouble: String) {
        *self.last_error.lock() = Some(trouble);
    }

    fn clear_error(&self) {
        let mut trouble = self.last_error.lock();
        if trouble.is_some() {
            *trouble = None;
        }
    }

    /// Describes a connection error, if it matters to the operator.
    pub fn describe(&self, error: &KafkaError, reason: &str) -> Option<String> {
        // A broker that rejects the expired token reports only the consequence.
        let is_login = error.rdkafka_error_code() == Some(RDKafkaErrorCode::Authentication);
        let token_failure = self.token_failure.lock().clone().filter(|_| is_login);
        let reason = token_failure.as_deref().unwrap_or(reason);
        failure::describe_connection_error(&self.brokers, self.login_keys, error, reason)
    }

    fn token(&self) -> Result<OAuthToken, Box<dyn Error>> {
        let token = self
            .tokens
            .as_ref()
            .ok_or("no source of tokens is configured")?
            .wait_for_token();
        *self.token_failure.lock() = token.as_ref().err().map(ToString::to_string);
        Ok(token?)
    }

    fn handle_error(&self, error: &KafkaError, reason: &str) {
        tracing::debug!(%error, reason, "Kafka");
        let Some(trouble) = self.describe(error, reason) else {
            return;
        };
        // "All brokers down" must not replace a more specific error.
        let says_why = *error != KafkaError::Global(RDKafkaErrorCode::AllBrokersDown);
        if says_why || self.last_error.lock().is_none() {
            self.set_error(trouble);
        }
    }
}

/// Tracks the delivery reports of the batch in flight.
#[derive(Default)]
pub struct Window {
    state: Mutex<InFlightBatch>,
    settled: Notify,
}

#[derive(Default)]
struct InFlightBatch {
    /// The batch number. Reports for earlier batches are ignored.
    number: u32,
    expected: usize,
    outcomes: Vec<(usize, Option<KafkaError>)>,
}

impl Window {
    /// Packs the batch number and an event's index in the batch into one value.
    pub fn ticket(number: u32, place: usize) -> usize {
        (number as usize) << 32 | place
    }

    pub fn begin(&self, events: usize) -> u32 {
        let mut state = self.state.lock();
        let number = state.number.wrapping_add(1);
        *state = InFlightBatch {
            number,
            expected: 0,
            outcomes: Vec::with_capacity(events),
        };
        number
    }

    /// Counts an event as sent. Its delivery report may arrive before this call.
    pub fn sent(&self, number: u32) {
        let mut state = self.state.lock();
        if state.number == number {
            state.expected += 1;
        }
    }

    /// Records the outcome of an event that was never sent.
    pub fn settle(&self, number: u32, place: usize, outcome: Option<KafkaError>) {
        let mut state = self.state.lock();
        if state.number == number {
            state.expected += 1;
            state.outcomes.push((place, outcome));
        }
    }

    fn deliver(&self, ticket: usize, outcome: Option<KafkaError>) {
        let mut state = self.state.lock();
        if state.number as usize == ticket >> 32 {
            state.outcomes.push((ticket & 0xffff_ffff, outcome));
            // This may wake the sender early, while it is still sending. `settled` checks again.
            if state.outcomes.len() >= state.expected {
                self.settled.notify_one();
            }
        }
    }

    /// Waits until every sent event has an outcome.
    pub async fn settled(&self) {
        loop {
            {
                let state = self.state.lock();
                if state.outcomes.len() >= state.expected {
                    return;
                }
            }
            self.settled.notified().await;
        }
    }

    pub fn take(&self) -> Vec<(usize, Option<KafkaError>)> {
        std::mem::take(&mut self.state.lock().outcomes)
    }

    /// Abandons the batch, so that its remaining reports are ignored.
    pub fn abandon(&self) {
        self.begin(0);
    }
}

/// The open connections of one producer, according to its latest statistics.
pub struct Connections {
    watch: Arc<dyn StoreObserver>,
    open: Mutex<Vec<PoolStateGuard>>,
}

impl Connections {
    pub fn new(watch: &Arc<dyn StoreObserver>) -> Connections {
        Connections {
            watch: watch.clone(),
            open: Mutex::default(),
        }
    }

    fn update(&self, statistics: &Statistics) {
        let up = statistics
            .brokers
            .values()
            .filter(|broker| broker.state == "UP")
            .count();
        let in_use = || PoolStateGuard::new(&self.watch, BackendKind::Kafka, PoolState::InUse);
        self.open.lock().resize_with(up, in_use);
    }
}

/// The context of the producer for events that must not be lost.
pub struct DurableContext {
    pub state: Arc<State>,
    pub window: Arc<Window>,
    pub connections: Connections,
}

/// The context of the best-effort producer.
pub struct BestEffortContext {
    pub state: Arc<State>,
    pub connections: Connections,
}

impl ProducerContext for DurableContext {
    type DeliveryOpaque = usize;

    fn delivery(&self, result: &DeliveryResult<'_>, ticket: usize) {
        let outcome = result.as_ref().err().map(|(error, _)| error.clone());
        if outcome.is_none() {
            self.state.clear_error();
        }
        self.window.deliver(ticket, outcome);
    }
}

impl ProducerContext for BestEffortContext {
    /// The time at which the event was queued.
    type DeliveryOpaque = Box<Instant>;

    fn delivery(&self, result: &DeliveryResult<'_>, offered: Box<Instant>) {
        match result {
            Ok(_) => self.state.delivered.fetch_add(1, Relaxed),
            Err(_) => self.state.lost.fetch_add(1, Relaxed),
        };
        self.connections.watch.operation_finished(
            Operation::KafkaOffer,
            offered.elapsed(),
            result.is_ok(),
        );
    }
}

impl ClientContext for DurableContext {
    const ENABLE_REFRESH_OAUTH_TOKEN: bool = true;

    fn generate_oauth_token(&self, _: Option<&str>) -> Result<OAuthToken, Box<dyn Error>> {
        self.state.token()
    }

    fn log(&self, level: RDKafkaLogLevel, facility: &str, line: &str) {
        log(level, facility, line);
    }

    fn error(&self, error: KafkaError, reason: &str) {
        self.state.handle_error(&error, reason);
    }

    fn stats(&self, statistics: Statistics) {
        self.connections.update(&statistics);
    }
}

impl ClientContext for BestEffortContext {
    const ENABLE_REFRESH_OAUTH_TOKEN: bool = true;

    fn generate_oauth_token(&self, _: Option<&str>) -> Result<OAuthToken, Box<dyn Error>> {
        self.state.token()
    }

    fn log(&self, level: RDKafkaLogLevel, facility: &str, line: &str) {
        log(level, facility, line);
    }

    fn error(&self, error: KafkaError, reason: &str) {
        self.state.handle_error(&error, reason);
    }

    fn stats(&self, statistics: Statistics) {
        self.connections.update(&statistics);
    }
}

/// Logs a driver message at debug level. The driver repeats its errors every second while a broker
/// is unreachable; the relay logs them once for the operator.
fn log(level: RDKafkaLogLevel, facility: &str, line: &str) {
    tracing::debug!(?level, facility, line, "librdkafka");
}
