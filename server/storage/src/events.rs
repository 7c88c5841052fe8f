//! The event stream: what others are told of what happens here.
//!
//! Two doors. What must not be lost comes out of the outbox and through [`EventStream::publish`], which says what
//! arrived; the rest goes through [`EventStream::offer`], which waits for nobody.

use meerkat_base::future::Fut;
use meerkat_base::topic::Topic;

/// One event, ready to be sent.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    pub topic: Topic,
    /// Events of one topic and key arrive in their order.
    pub key: String,
    /// JSON.
    pub payload: Vec<u8>,
}

/// Events on their way, in their order, and what is known of each.
#[derive(Debug, Default)]
pub struct EventBatch {
    events: Vec<Event>,
    /// Or never will.
    arrived: Vec<bool>,
    left_out: u64,
}

impl EventBatch {
    pub fn push(&mut self, event: Event) {
        self.events.push(event);
        self.arrived.push(false);
    }

    pub fn len(&self) -> usize {
        self.events.len()
    }

    pub fn is_empty(&self) -> bool {
        self.events.is_empty()
    }

    /// Those that the stream has not confirmed, with their places.
    pub fn pending(&self) -> impl Iterator<Item = (usize, &Event)> {
        self.events
            .iter()
            .enumerate()
            .filter(|(place, _)| !self.arrived[*place])
    }

    pub fn confirm(&mut self, place: usize) {
        if let Some(arrived) = self.arrived.get_mut(place) {
            *arrived = true;
        }
    }

    /// The stream takes no event of that size, and the others are not to wait behind it for ever.
    pub fn leave_out(&mut self, place: usize) {
        self.confirm(place);
        self.left_out += 1;
    }

    /// How many were left out since this was asked.
    pub fn take_left_out(&mut self) -> u64 {
        std::mem::take(&mut self.left_out)
    }
}

/// How the stream fares, for the operator.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StreamStatus {
    /// Where it is.
    pub place: String,
    /// Why it is not reached, or what it refused last; `None`: all is well.
    pub trouble: Option<String>,
    /// Events that were offered and that it did not get.
    pub lost: u64,
    /// Events that were offered and that it has.
    pub delivered: u64,
}

pub trait EventStream: Send + Sync {
    /// Is this topic sent at all?
    fn takes(&self, topic: Topic) -> bool;
    /// An event has at most so many bytes, its key included.
    fn max_event_bytes(&self) -> usize;
    /// Sends what of the batch has not arrived, in its order, and returns when the outcome of each event is
    /// known; those that arrived are confirmed in it, and those that are too large left out. `Err`: not all arrived, and
    /// a sentence why. It waits for a stream that is away; who drops the future gives up.
    fn publish<'a>(&'a self, batch: &'a mut EventBatch) -> Fut<'a, Result<(), String>>;
    /// Sends it if there is room, and forgets it.
    fn offer(&self, event: Event);
    fn status(&self) -> StreamStatus;
    /// Gets rid of what was offered, if it can in a second.
    fn close<'a>(&'a self) -> Fut<'a, ()>;
}
