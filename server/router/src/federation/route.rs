//! A route on the node that has it: the router puts, a stream takes, and the route's task reads the store for it.

use std::sync::{Arc, OnceLock};

use cluster::SessionId;
use meerkat_base::time::Millis;
use meerkat_storage::AccountNumber;
use meerkat_telemetry::limit::Bound;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::Instant;
use xmpp_core::{Jid, StanzaError};

use super::Destination;
use super::queue::{Queue, Size};
use crate::session::Delivery;

/// Saved stanzas that a route keeps in memory. More wait in the store alone.
const SAVED: Size = Size {
    stanzas: 4_096,
    bytes: 4 << 20,
};

pub struct Route {
    pub address: Jid,
    pub destination: Destination,
    /// Its claim in the session table.
    pub session: SessionId,
    pub since: Instant,
    /// The owner of its saved stanzas, once there is one.
    pub account: OnceLock<AccountNumber>,
    /// Wakes its task: a page is wanted, a signal came, a stanza found no stream, or it is to end.
    pub changed: Notify,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    queue: Queue,
    /// Wakes the stream that takes from it.
    stream: Option<Arc<Notify>>,
    /// The answer to unsaved stanzas while the other server is away.
    refusal: Option<StanzaError>,
    signals: u8,
    /// It is no longer among the node's routes.
    is_gone: bool,
}

/// News for a route's task, from any node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Signal {
    /// The store may have stanzas that the route was never given.
    Recheck = 1,
    /// The other server has called: the pause before the next attempt is over.
    Retry = 2,
    /// Presence may have been lost, in either direction.
    Resync = 4,
    /// A stanza came while there was no stream.
    Wanted = 8,
    /// The route is to end on this node. This one is never taken back.
    End = 16,
}

pub(super) enum Refused {
    Away(StanzaError),
    Full(Bound),
    Gone,
}

impl Route {
    pub(super) fn new(
        address: Jid,
        session: SessionId,
        settings: &meerkat_config::S2s,
    ) -> Option<Arc<Route>> {
        let saved = Size {
            stanzas: SAVED.stanzas.min(settings.waiting_messages as usize),
            ..SAVED
        };
        let unsaved = Size {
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

    /// Never waits, and a full route goes on.
    pub(super) fn put(&self, delivery: &Arc<Delivery>) -> Result<(), Refused> {
        let state = &mut *self.state.lock();
        if state.is_gone {
            return Err(Refused::Gone);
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
                return Err(Refused::Away(refusal.clone()));
            }
            // The read finds the account, without which nothing can be confirmed.
            (Some(_), _) if self.account.get().is_none() => state.queue.reread(),
            _ => {}
        }
        let was_crowded = state.queue.is_crowded();
        let put = state.queue.put(delivery, state.stream.is_none());
        if state.queue.is_crowded() != was_crowded {
            self.changed.notify_one();
        }
        put.map_err(Refused::Full)
    }

    pub fn take(&self) -> Option<Arc<Delivery>> {
        let queue = &mut self.state.lock().queue;
        let next = queue.take();
        if queue.wants_page() {
            self.changed.notify_one();
        }
        next
    }

    pub fn attach(&self, stream: Arc<Notify>) {
        let mut state = self.state.lock();
        (state.stream, state.refusal) = (Some(stream), None);
    }

    pub(super) fn detach(&self, again: Vec<Arc<Delivery>>) {
        let mut state = self.state.lock();
        state.stream = None;
        state.queue.rewind(again);
    }

    /// Unsaved stanzas are refused until a stream is attached. Gives those that waited, but for those of rooms since then.
    pub(super) fn refuse_unsaved(&self, refusal: StanzaError, since: Millis) -> Vec<Arc<Delivery>> {
        let mut state = self.state.lock();
        state.refusal = Some(refusal);
        state.queue.remove_live(|delivery| {
            delivery.saved.is_none() && !(delivery.is_shared() && delivery.time > since)
        })
    }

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

    pub fn has_signal(&self, signal: Signal) -> bool {
        self.state.lock().signals & signal as u8 != 0
    }

    pub fn take_signal(&self, signal: Signal) -> bool {
        let signals = &mut self.state.lock().signals;
        std::mem::replace(signals, *signals & !(signal as u8)) & signal as u8 != 0
    }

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

    /// Nothing is put into it any more. Gives what it had in memory.
    pub(super) fn end(&self) -> Vec<Arc<Delivery>> {
        let mut state = self.state.lock();
        state.is_gone = true;
        state.queue.remove_live(|_| true)
    }
}
