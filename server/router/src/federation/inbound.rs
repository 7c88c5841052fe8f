//! The stanzas of a server's or a component's stream on their way through the router.
//!
//! Many people share such a stream. A stanza is routed on the spot; if it must wait for a store, it goes on in the *lane*
//! of its two accounts, and only that lane waits with it. `h` counts the unbroken beginning of what is decided.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Waker};

use ahash::{HashMap, RandomState};
use parking_lot::Mutex;
use tokio::sync::Notify;
use xmpp_core::{Jid, Kind, Stanza};

use super::recent::{RecentMessages, fingerprint};
use crate::Router;

const LANES: usize = 64;
/// Stanzas behind the oldest undecided one, and their bytes, at which the stream is read no further.
const WINDOW: usize = 512;
const WINDOW_BYTES: usize = 2 << 20;

pub struct RemoteInbound {
    /// Tells this stream from others.
    pub id: u64,
    /// The route of a component's connection, which is to have the server's answers.
    pub instance: Option<Jid>,
    /// Wakes the stream when a stanza is decided.
    stream: Arc<Notify>,
    /// Wakes the lanes then.
    lanes_changed: Notify,
    hasher: RandomState,
    state: Mutex<State>,
}

struct State {
    handled: u32,
    /// Whether each stanza behind `handled` is decided.
    decided: VecDeque<bool>,
    undecided: usize,
    bytes: usize,
    /// Stanzas of each lane that the router has.
    active: [u16; LANES],
    /// The lanes that have a task, each with the stanzas that wait for it.
    busy: HashMap<usize, VecDeque<(Stanza, Place)>>,
    /// The sender keeps what is not acknowledged, so that a store's failure need not be answered.
    is_managed: bool,
    /// Stanzas that the store did not take, and those behind them.
    deferred: Vec<(Stanza, Place)>,
    /// The outcome of a stanza is unknown: nothing more is counted, and the stream is to end.
    is_abandoned: bool,
}

#[derive(Clone)]
struct Place {
    number: u32,
    lane: usize,
    bytes: usize,
    recent: Option<(Arc<RecentMessages>, u64)>,
}

/// Goes with a stanza through the router. The stanza is decided when it is dropped.
pub struct Receipt {
    pub inbound: Arc<RemoteInbound>,
    place: Place,
    is_refused: AtomicBool,
    deferred: Mutex<Option<Box<Stanza>>>,
}

impl RemoteInbound {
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

    /// Routes a stanza whose addresses were checked. It never waits.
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
            Place {
                number,
                lane,
                bytes,
                recent,
            },
        );
    }

    /// Counts a stanza that the stream has dealt with itself.
    pub fn skip(&self) {
        let mut state = self.state.lock();
        let number = state.begin(0);
        state.decide(number, 0);
    }

    pub fn set_managed(&self) {
        self.state.lock().is_managed = true;
    }

    pub fn handled(&self) -> u32 {
        self.state.lock().handled
    }

    pub fn received(&self) -> u32 {
        self.state.lock().received()
    }

    pub fn is_abandoned(&self) -> bool {
        self.state.lock().is_abandoned
    }

    pub fn has_room(&self) -> bool {
        let state = self.state.lock();
        state.decided.len() < WINDOW && state.bytes < WINDOW_BYTES && state.deferred.is_empty()
    }

    /// Is the router done with all that it was given?
    pub fn is_settled(&self) -> bool {
        let state = self.state.lock();
        state.undecided == state.deferred.len()
    }

    /// Routes the deferred stanzas once more, in their order. False: there are none, or others are still under way.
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

    fn start(self: &Arc<Self>, router: &Arc<Router>, stanza: Stanza, place: Place) {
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
        let (inbound, router) = (self.clone(), router.clone());
        tokio::spawn(async move {
            routing.as_mut().await;
            while let Some((stanza, place)) = inbound.next_in(lane) {
                routing.set(inbound.clone().route(router.clone(), stanza, place));
                routing.as_mut().await;
            }
        });
    }

    fn next_in(&self, lane: usize) -> Option<(Stanza, Place)> {
        let mut state = self.state.lock();
        let next = state.busy.get_mut(&lane)?.pop_front();
        if next.is_none() {
            state.busy.remove(&lane);
        }
        next
    }

    async fn route(self: Arc<Self>, router: Arc<Router>, stanza: Stanza, place: Place) {
        // Messages keep their order in the commit's queue; others wait for it (delivery: sender-order).
        if stanza.kind != Kind::Message {
            // A server may take the answer to its ping for the confirmation of all that it sent before.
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
            .is_some_and(|(recent, print)| recent.came_on_another(*print, self.id));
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
            router.submit_remote(stanza, receipt).await;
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

    fn is_turn_of(&self, place: &Place, is_barrier: bool) -> bool {
        match is_barrier {
            true => self.handled == place.number || !self.deferred.is_empty() || self.is_abandoned,
            false => self.active[place.lane] == 0,
        }
    }
}

impl Receipt {
    /// Is no earlier stanza of its lane in the commit's queue?
    pub fn is_in_order(&self) -> bool {
        self.inbound.state.lock().active[self.place.lane] == 1
    }

    /// The store is away: the stanza stays unacknowledged, and is routed again later. False: the stream has no
    /// acknowledgements, and the sender is to be told.
    pub(crate) fn defer(&self, stanza: &Stanza) -> bool {
        let is_managed = self.inbound.state.lock().is_managed;
        *self.deferred.lock() = is_managed.then(|| Box::new(stanza.clone()));
        is_managed
    }

    /// The outcome is unknown (delivery: unanswered-commit). A sender with stream management keeps the stanza, and sends
    /// it again on its next stream. Any other gets no error, and its stream goes on.
    pub(crate) fn abandon(&self) {
        self.set_refused();
        let mut state = self.inbound.state.lock();
        state.is_abandoned |= state.is_managed;
    }

    /// Its sender is told of an error, and may send the same once more.
    pub(crate) fn set_refused(&self) {
        self.is_refused.store(true, Ordering::Relaxed);
    }
}

impl Drop for Receipt {
    fn drop(&mut self) {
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
