//! Routing of the stanzas that arrive on a server's or a component's stream.
//!
//! Many users share such a stream. A stanza is routed inline; if it has to wait for the store, it
//! continues in the *lane* of its sender and recipient, and blocks only that lane. `h` counts the
//! contiguous prefix of decided stanzas.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Waker};

use ahash::{HashMap, RandomState};
use meerkat_base::task::Task;
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::{Jid, Kind, Stanza};

use super::recent::{RecentMessages, fingerprint};
use crate::Router;

const LANES: usize = 64;
/// Backpressure: reading stops at this many stanzas from the oldest undecided one on, or at
/// `WINDOW_BYTES` of undecided payload.
const WINDOW: usize = 512;
const WINDOW_BYTES: usize = 2 << 20;

/// The routing state of the stanzas received on one server or component stream.
pub struct RemoteInbound {
    /// A random ID of this stream.
    pub id: u64,
    /// For a component, the route of this connection, to which the server's replies are sent.
    pub instance: Option<Jid>,
    /// Wakes the stream when a stanza is decided.
    stream: Arc<Notify>,
    /// Wakes the lanes when a stanza is decided.
    lanes_changed: Notify,
    hasher: RandomState,
    state: Mutex<State>,
}

struct State {
    handled: u32,
    /// Whether each stanza after `handled` is decided.
    decided: VecDeque<bool>,
    undecided: usize,
    bytes: usize,
    /// Number of stanzas being routed, per lane.
    active: [u16; LANES],
    /// The lanes that have a task, each with its queued stanzas.
    busy: HashMap<usize, VecDeque<(Stanza, StreamPosition)>>,
    /// Stream management is enabled. The sender keeps unacknowledged stanzas, so a store failure
    /// needs no error reply.
    is_managed: bool,
    /// Stanzas to retry because the store failed, and those that followed them.
    deferred: Vec<(Stanza, StreamPosition)>,
    /// A stanza's outcome is unknown: nothing more is counted, and the stream must be closed.
    is_abandoned: bool,
}

#[derive(Clone)]
struct StreamPosition {
    number: u32,
    lane: usize,
    bytes: usize,
    recent: Option<(Arc<RecentMessages>, u64)>,
}

/// Accompanies a remote stanza through the router. Dropping it marks the stanza as decided, unless
/// it was deferred.
pub struct Receipt {
    /// The stream on which the stanza arrived.
    pub inbound: Arc<RemoteInbound>,
    place: StreamPosition,
    is_refused: AtomicBool,
    deferred: Mutex<Option<Box<Stanza>>>,
}

impl RemoteInbound {
    /// Creates the state for a stream. `stream` is notified whenever a stanza is decided.
    pub fn new(stream: Arc<Notify>, instance: Option<Jid>) -> Arc<RemoteInbound> {
        let (decided, busy, deferred) = Default::default();
        let state = State {
            handled: 0,
            decided,
            undecided: 0,
            bytes: 0,
            active: [0; LANES],
            busy,
            is_managed: false,
            deferred,
            is_abandoned: false,
        };
        let (lanes_changed, hasher) = Default::default();
        Arc::new(RemoteInbound {
            id: rand::random(),
            instance,
            stream,
            lanes_changed,
            hasher,
            state: Mutex::new(state),
        })
    }

    /// Routes a stanza whose addresses have been validated. Never blocks.
    pub fn submit(
        self: &Arc<Self>,
        router: &Arc<Router>,
        stanza: Stanza,
        recent: Option<&Arc<RecentMessages>>,
    ) {
        let accounts = [&stanza.from, &stanza.to].map(|jid| jid.as_ref().map(Jid::bare_str));
        let lane = self.hasher.hash_one(accounts) as usize % LANES;
        let recent = recent.and_then(|recent| Some((recent.clone(), fingerprint(&stanza)?)));
        let bytes = stanza.payload.len_bytes();
        let number = self.state.lock().begin(bytes);
        self.start(
            router,
            stanza,
            StreamPosition {
                number,
                lane,
                bytes,
                recent,
            },
        );
    }

    /// Counts a stanza that the stream handled itself.
    pub fn skip(&self) {
        let mut state = self.state.lock();
        let number = state.begin(0);
        state.decide(number, 0);
    }

    /// Records that stream management (XEP-0198) is enabled.
    pub fn set_managed(&self) {
        self.state.lock().is_managed = true;
    }

    /// Returns the value for `h`: the number of stanzas decided without a gap, modulo 2^32.
    pub fn handled(&self) -> u32 {
        self.state.lock().handled
    }

    /// Returns the number of stanzas received, including undecided ones, modulo 2^32.
    pub fn received(&self) -> u32 {
        self.state.lock().received()
    }

    /// Returns whether the stream must be closed because a stanza's outcome is unknown.
    pub fn is_abandoned(&self) -> bool {
        self.state.lock().is_abandoned
    }

    /// Returns whether the stream may read more: the window is not full, and no stanza is deferred.
    pub fn has_room(&self) -> bool {
        let state = self.state.lock();
        state.decided.len() < WINDOW && state.bytes < WINDOW_BYTES && state.deferred.is_empty()
    }

    /// Returns whether every submitted stanza is decided or deferred.
    pub fn is_settled(&self) -> bool {
        let state = self.state.lock();
        state.undecided == state.deferred.len()
    }

    /// Routes the deferred stanzas again, in order. Returns `false` if there are none, or if others
    /// are still in flight.
    pub fn retry(self: &Arc<Self>, router: &Arc<Router>) -> bool {
        let mut state = self.state.lock();
        if state.deferred.is_empty() || state.undecided != state.deferred.len() {
            return false;
        }
        let mut deferred = std::mem::take(&mut state.deferred);
        deferred.sort_by_key(|(_, place)| place.number.wrapping_sub(state.handled));
        drop(state);
        deferred
            .into_iter()
            .for_each(|(stanza, place)| self.start(router, stanza, place));
        true
    }

    fn start(self: &Arc<Self>, router: &Arc<Router>, stanza: Stanza, place: StreamPosition) {
        let lane = place.lane;
        if let Some(waiting) = self.state.lock().busy.get_mut(&lane) {
            return waiting.push_back((stanza, place));
        }
        let mut routing = Box::pin(self.clone().route(router.clone(), stanza, place));
        if routing
            .as_mut()
            .poll(&mut Context::from_waker(Waker::noop()))
            .is_ready()
        {
            return;
        }
        self.state.lock().busy.insert(lane, VecDeque::new());
        let inbound = self.clone();
        let router = router.clone();
        Task::isolated("inbound lane").spawn(async move {
            let one_stanza = Task::isolated("inbound stanza");
            let _ = one_stanza.catch(routing.as_mut()).await;
            while let Some((stanza, place)) = inbound.next_in(lane) {
                routing.set(inbound.clone().route(router.clone(), stanza, place));
                let _ = one_stanza.catch(routing.as_mut()).await;
            }
        });
    }

    fn next_in(&self, lane: usize) -> Option<(Stanza, StreamPosition)> {
        let mut state = self.state.lock();
        let next = state.busy.get_mut(&lane)?.pop_front();
        if next.is_none() {
            state.busy.remove(&lane);
        }
        next
    }

    async fn route(self: Arc<Self>, router: Arc<Router>, stanza: Stanza, place: StreamPosition) {
        // The commit queue keeps messages in order. Other stanzas wait for it to drain
        // (delivery: sender-order).
        if stanza.kind != Kind::Message {
            // A server may treat the reply to its ping as confirmation of everything that it sent
            // before.
            let is_barrier = stanza.payload.has_ns(xmpp_core::ns::PING)
                && stanza.to.as_ref().is_some_and(Jid::is_domain);
            loop {
                let changed = self.lanes_changed.notified();
                if self.state.lock().is_turn_of(&place, is_barrier) {
                    break;
                }
                changed.await;
            }
        }
        let (must_wait, is_abandoned) = {
            let mut state = self.state.lock();
            state.active[place.lane] += 1;
            (!state.deferred.is_empty(), state.is_abandoned)
        };
        let came_before = place
            .recent
            .as_ref()
            .is_some_and(|(recent, print)| recent.seen_on_other_stream(*print, self.id));
        let receipt = Receipt {
            inbound: self,
            place,
            is_refused: AtomicBool::new(false),
            deferred: Mutex::default(),
        };
        if is_abandoned {
            receipt.set_refused();
        } else if came_before {
            router.metrics.remote.duplicates.add(1);
        } else if !(must_wait && receipt.defer(&stanza)) {
            router.federation().submit(stanza, receipt).await;
        }
    }
}

impl State {
    fn received(&self) -> u32 {
        self.handled.wrapping_add(self.decided.len() as u32)
    }

    fn begin(&mut self, bytes: usize) -> u32 {
        let number = self.received();
        self.decided.push_back(false);
        self.undecided += 1;
        self.bytes += bytes;
        number
    }

    fn decide(&mut self, number: u32, bytes: usize) {
        self.decided[number.wrapping_sub(self.handled) as usize] = true;
        self.undecided -= 1;
        self.bytes -= bytes;
        while !self.is_abandoned && self.decided.front() == Some(&true) {
            self.decided.pop_front();
            self.handled = self.handled.wrapping_add(1);
        }
    }

    fn is_turn_of(&self, place: &StreamPosition, is_barrier: bool) -> bool {
        if is_barrier {
            self.handled == place.number || !self.deferred.is_empty() || self.is_abandoned
        } else {
            self.active[place.lane] == 0
        }
    }
}

impl Receipt {
    /// Returns whether no earlier stanza of this lane is in the commit queue.
    pub fn is_in_order(&self) -> bool {
        self.inbound.state.lock().active[self.place.lane] == 1
    }

    /// Defers the stanza because the store is unavailable: it stays unacknowledged and is routed
    /// again later. Returns `false` if the stream has no stream management, in which case the
    /// sender must get an error.
    pub(super) fn defer(&self, stanza: &Stanza) -> bool {
        let is_managed = self.inbound.state.lock().is_managed;
        *self.deferred.lock() = is_managed.then(|| Box::new(stanza.clone()));
        is_managed
    }

    /// Marks the outcome as unknown (delivery: unanswered-commit). A sender with stream management
    /// keeps the stanza and resends it on its next stream. Any other sender gets no error, and its
    /// stream continues.
    pub(crate) fn abandon(&self) {
        self.set_refused();
        let mut state = self.inbound.state.lock();
        state.is_abandoned |= state.is_managed;
    }

    /// Marks the stanza as rejected, so that a retry is not dropped as a duplicate.
    pub(super) fn set_refused(&self) {
        self.is_refused.store(true, Ordering::Relaxed);
    }
}

impl Drop for Receipt {
    fn drop(&mut self) {
        // A stanza whose routing has panicked may not be saved, so it must not be acknowledged.
        if std::thread::panicking() {
            self.abandon();
        }
        let inbound = &self.inbound;
        let place = &self.place;
        let deferred = self.deferred.get_mut().take();
        if let (Some((recent, print)), None, false) =
            (&place.recent, &deferred, *self.is_refused.get_mut())
        {
            recent.record(*print, inbound.id);
        }
        let mut state = inbound.state.lock();
        state.active[place.lane] -= 1;
        match deferred {
            Some(stanza) => state.deferred.push((*stanza, place.clone())),
            None => state.decide(place.number, place.bytes),
        }
        drop(state);
        inbound.lanes_changed.notify_waiters();
        inbound.stream.notify_one();
    }
}
