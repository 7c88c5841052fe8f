//! Opens the event stream, and configures the outbox that feeds it.

use std::sync::Arc;

use meerkat_base::topic::Topic;
use meerkat_config::{Config, OutboxFull};
use meerkat_storage::StoreObserver;
use meerkat_storage::events::EventStream;
use meerkat_storage::outbox::{OutboxGate, OutboxLimits, WhenFull};

/// The reason why the event stream could not be opened.
#[derive(Debug, thiserror::Error)]
pub enum EventStreamError {
    /// The Kafka client could not be created from `storage.kafka`.
    #[cfg(feature = "kafka")]
    #[error(transparent)]
    Kafka(#[from] crate::kafka::SetupError),
    /// Kafka is configured, but its Cargo feature is disabled. Configuration validation normally
    /// reports this first.
    #[cfg(not(feature = "kafka"))]
    #[error("this binary was built without Kafka: build with `--features kafka`")]
    NotBuilt,
}

/// Opens the event stream, if one is configured. It need not be reachable yet.
pub fn open_events(
    config: &Config,
    observer: Arc<dyn StoreObserver>,
) -> Result<Option<Arc<dyn EventStream>>, EventStreamError> {
    has_stream(config)
        .then(|| open_kafka(config, observer))
        .transpose()
}

/// Returns the configured size limit and overflow policy of the event outbox.
pub fn outbox_bounds(config: &Config) -> OutboxLimits {
    let when_full = match config.outbox.when_full {
        OutboxFull::Drop => WhenFull::Drop,
        OutboxFull::Wait => WhenFull::Wait,
    };
    OutboxLimits {
        max_bytes: config.outbox.max_bytes,
        when_full,
    }
}

/// Returns the outbox gate, or `None` if no sink needs the outbox. The store then writes no events.
pub(crate) fn outbox_gate(config: &Config) -> Option<Arc<OutboxGate>> {
    let gate = OutboxGate::new(outbox_bounds(config));
    let saved = [Topic::MessageAccepted, Topic::MessageArchived];
    if has_stream(config) || saved.into_iter().any(|topic| config.wants_events(topic)) {
        return Some(Arc::new(gate));
    }
    let changes = [Topic::Account, Topic::Room, Topic::Report];
    let wants_changes = changes.into_iter().any(|topic| config.wants_events(topic));
    wants_changes.then(|| Arc::new(gate.without_messages()))
}

fn has_stream(config: &Config) -> bool {
    !config.storage.kafka.brokers.is_empty()
}

#[cfg(feature = "kafka")]
fn open_kafka(
    config: &Config,
    observer: Arc<dyn StoreObserver>,
) -> Result<Arc<dyn EventStream>, EventStreamError> {
    use crate::kafka::{Kafka, Options};

    let options = Options::configured(&config.storage.kafka, observer);
    let kafka = Arc::new(Kafka::new(options)?);
    kafka.follow_renewals();
    Ok(kafka)
}

#[cfg(not(feature = "kafka"))]
fn open_kafka(
    _: &Config,
    _: Arc<dyn StoreObserver>,
) -> Result<Arc<dyn EventStream>, EventStreamError> {
    Err(EventStreamError::NotBuilt)
}
