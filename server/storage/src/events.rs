//! The interface to the event stream, which publishes server events to external consumers.
//!
//! Durable events are read from the outbox and sent with [`EventStream::publish`], which reports
//! the ones that were delivered. Best-effort events are sent with [`EventStream::offer`], which
//! never blocks.

use std::error::Error;

use meerkat_base::future::Fut;
use meerkat_base::topic::Topic;

/// One event, ready to be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The topic to publish to.
    pub topic: Topic,
    /// The ordering key. Events with the same topic and key are delivered in order.
    pub key: String,
    /// The event as JSON.
    pub payload: Vec<u8>,
}

/// An ordered batch of events with the delivery state of each.
#[derive(Debug, Default)]
pub struct EventBatch {
    events: Vec<Event>,
    /// True for each event that was confirmed or skipped.
    settled: Vec<bool>,
    skipped: u64,
}

impl EventBatch {
    /// Appends an unconfirmed event.
    pub fn push(&mut self, event: Event) {
        self.events.push(event);
        self.settled.push(false);
    }

    /// Returns the number of events, including confirmed ones.
    pub fn len(&self) -> usize {
        self.events.len()
    }

    /// Returns true if the batch has no events.
    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// Returns the events that the stream has not confirmed, with their indices.
    pub fn pending(&self) -> impl Iterator<Item = (usize, &Event)> {
        self.events
            .iter()
            .enumerate()
            .filter(|(place, _)| !self.settled[*place])
    }

    /// Returns the event at an index that [`EventBatch::pending`] returned. Panics if the index is
    /// out of range.
    pub fn event(&self, place: usize) -> &Event {
        &self.events[place]
    }

    /// Marks the event at index `place` as delivered.
    pub fn confirm(&mut self, place: usize) {
        if let Some(arrived) = self.settled.get_mut(place) {
            *arrived = true;
        }
    }

    /// Skips an event that is too large for the stream, so that it does not block later events.
    pub fn skip(&mut self, place: usize) {
        self.confirm(place);
        self.skipped += 1;
    }

    /// Returns the number of events skipped since the last call.
    pub fn take_skipped(&mut self) -> u64 {
        std::mem::take(&mut self.skipped)
    }
}

/// The status of the event stream, for the operator.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StreamStatus {
    /// The address of the stream.
    pub address: String,
    /// The reason why the stream is unreachable, or its last rejection. `None` if it is healthy.
    pub error: Option<String>,
    /// The number of best-effort events that were lost.
    pub lost: u64,
    /// The number of best-effort events that were delivered.
    pub delivered: u64,
}

/// The reason why some events of a batch were not delivered. Each variant holds the backend's own
/// error, whose message is meant for the operator.
#[derive(Debug, thiserror::Error)]
pub enum PublishError {
    /// The backend failed to create its client, and sent nothing.
    #[error(transparent)]
    Setup(Box<dyn Error + Send + Sync>),
    /// The stream rejected an event.
    #[error(transparent)]
    Rejected(Box<dyn Error + Send + Sync>),
}

/// A destination for events, such as Kafka.
pub trait EventStream: Send + Sync {
    /// Returns true if events of this topic are published.
    fn is_enabled(&self, topic: Topic) -> bool;
    /// Returns the maximum size of an event in bytes, including its key.
    fn max_event_bytes(&self) -> usize;
    /// Sends the pending events of the batch in order, and returns when the outcome of each is
    /// known.
    ///
    /// Delivered events are confirmed in the batch, and oversized ones are skipped. If any other
    /// event was not delivered, the error describes why. The call waits while the stream is
    /// unavailable; drop the future to cancel it.
    fn publish<'a>(&'a self, batch: &'a mut EventBatch) -> Fut<'a, Result<(), PublishError>>;
    /// Queues a best-effort event, or drops it if the queue is full.
    fn offer(&self, event: Event);
    /// Returns the current status of the stream.
    fn status(&self) -> StreamStatus;
    /// Flushes the queued best-effort events, waiting at most one second.
    fn close<'a>(&'a self) -> Fut<'a, ()>;
}
