//! A route on the node that has claimed it. The router enqueues stanzas, a stream dequeues them,
//! and the route's task refills the queue from the store.

use std::sync::{Arc, OnceLock};

use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_storage::AccountNumber;
use meerkat_telemetry::limit::LimitKind;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::{Jid, StanzaError};

use super::Destination;
use super::queue::{Queue, QueueSize};
use crate::session::Delivery;

/// Limit on the saved stanzas that a route keeps in memory. Further ones are only in the store.
const SAVED: QueueSize = QueueSize {
    stanzas: 4_096,
    bytes: 4 << 20,
};

/// The outgoing queue for one remote domain or one component connection, and its state.
pub struct Route {
    /// The JID that identifies the route in the session table.
    pub address: Jid,
    /// The remote end, as parsed from `address`.
    pub destination: Destination,
    /// The route's claim in the session table.
    pub session: SessionId,
    /// When the route was opened on this node.
    pub since: Instant,
    /// The account that stores the route's saved stanzas, once it is known to exist.
    pub account: OnceLock<AccountNumber>,
    /// Wakes the route's task: a page is needed, a signal arrived, a stanza found no stream, or the
    /// route must end.
    pub changed: Notify,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    queue: Queue,
    /// Wakes the attached stream, if there is one.
    stream: Option<Arc<Notify>>,
    /// The error for unsaved stanzas while the remote server is unreachable.
    refusal: Option<StanzaError>,
    signals: u8,
    /// The route has been removed from the node's routes.
    is_gone: bool,
}

/// A signal to a route's task, from any node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Signal {
    /// The store may contain stanzas that the route never received.
    Recheck = 1,
    /// The remote server has connected to us: retry without waiting for the backoff.
    Retry = 2,
    /// Presence may have been lost, in either direction.
    Resync = 4,
    /// A stanza arrived while there was no stream.
    Wanted = 8,
    /// The route must end on this node. This signal is never cleared.
    End = 16,
}

pub(super) enum EnqueueError {
    Unreachable(StanzaError),
    Full(LimitKind),
    Ended,
}

impl Route {
    pub(super) fn new(
        address: Jid,
        session: SessionId,
        settings: &meerkat_config::S2s,
    ) -> Option<Arc<Route>> {
        let saved = QueueSize {
            stanzas: SAVED.stanzas.min(settings.waiting_messages as usize),
            ..SAVED
        };
        let unsaved = QueueSize {
            stanzas: settings.unsaved_stanzas as usize,
            bytes: settings.unsaved_bytes as usize,
        };
        let state = Mutex::new(State {
            queue: Queue::new(saved, unsaved),
            ..State::default()
        });
        let destination = Destination::of(&address)?;
        Some(Arc::new(Route {
            address,
            destination,
            session,
            since: Instant::now(),
            account: OnceLock::new(),
            changed: Notify::new(),
            state,
        }))
    }

    /// Enqueues a stanza without blocking. A full route rejects the stanza and keeps running.
    pub(super) fn put(&self, delivery: &Arc<Delivery>) -> Result<(), EnqueueError> {
        let state = &mut *self.state.lock();
        if state.is_gone {
            return Err(EnqueueError::Ended);
        }
        match &state.stream {
            Some(stream) => stream.notify_one(),
            None => {
                state.signals |= Signal::Wanted as u8;
                self.changed.notify_one();
            }
        }
        match (delivery.saved, &state.refusal) {
            (None, Some(refusal)) if !delivery.is_shared() => {
                state.signals |= if delivery.copy {
                    Signal::Resync as u8
                } else {
                    0
                };
                return Err(EnqueueError::Unreachable(refusal.clone()));
            }
            // The read looks up the account, which is needed to confirm stanzas.
            (Some(_), _) if self.account.get().is_none() => state.queue.reread(),
            _ => {}
        }
        let was_crowded = state.queue.is_backlogged();
        let put = state.queue.put(delivery, state.stream.is_none());
        if state.queue.is_backlogged() != was_crowded {
            self.changed.notify_one();
        }
        put.map_err(EnqueueError::Full)
    }

    /// Takes the next stanza for the stream, and wakes the route's task if the queue needs a page.
    pub fn take(&self) -> Option<Arc<Delivery>> {
        let queue = &mut self.state.lock().queue;
        let next = queue.take();
        if queue.wants_page() {
            self.changed.notify_one();
        }
        next
    }

    /// Attaches a stream, which is notified of new stanzas, and accepts unsaved stanzas again.
    pub fn attach(&self, stream: Arc<Notify>) {
        let mut state = self.state.lock();
        (state.stream, state.refusal) = (Some(stream), None);
    }

    pub(super) fn detach(&self, again: Vec<Arc<Delivery>>) {
        let mut state = self.state.lock();
        state.stream = None;
        state.queue.rewind(again);
    }

    /// Rejects unsaved stanzas until a stream is attached. Removes and returns the queued ones,
    /// except MUC stanzas newer than `since`.
    pub(super) fn refuse_unsaved(&self, refusal: StanzaError, since: Millis) -> Vec<Arc<Delivery>> {
        let mut state = self.state.lock();
        state.refusal = Some(refusal);
        state.queue.remove_live(|delivery| {
            delivery.saved.is_none() && !(delivery.is_shared() && delivery.time > since)
        })
    }

    /// Sets a signal and wakes the route's task.
    pub fn signal(&self, signal: Signal) {
        let mut state = self.state.lock();
        state.signals |= signal as u8;
        match signal {
            Signal::Recheck => state.queue.reread(),
            Signal::Retry => state.refusal = None,
            _ => {}
        }
        self.changed.notify_one();
    }

    /// Returns whether the signal is set.
    pub fn has_signal(&self, signal: Signal) -> bool {
        self.state.lock().signals & signal as u8 != 0
    }

    /// Clears the signal, and returns whether it was set.
    pub fn take_signal(&self, signal: Signal) -> bool {
        let signals = &mut self.state.lock().signals;
        std::mem::replace(signals, *signals & !(signal as u8)) & signal as u8 != 0
    }

    /// Calls `with` on the queue, under the route's lock.
    pub fn queue<T>(&self, with: impl FnOnce(&mut Queue) -> T) -> T {
        with(&mut self.state.lock().queue)
    }

    pub(super) fn wake_stream(&self) {
        self.state
            .lock()
            .stream
            .iter()
            .for_each(|stream| stream.notify_one());
    }

    /// Closes the route to new stanzas, and returns those that it had in memory.
    pub(super) fn end(&self) -> Vec<Arc<Delivery>> {
        let mut state = self.state.lock();
        state.is_gone = true;
        state.queue.remove_live(|_| true)
    }
}
