//! Another node, as the links know it: where it is, what waits for it, what came from it.

use std::collections::VecDeque;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::io::AsyncRead;
use tokio::sync::watch;
use tokio::time::Instant;

use super::Bounds;
use super::frame::{Frame, Frames};
use super::hello::{Kind, NodeInfo};
use super::reason::Reason;
use super::request_client::RequestClient;
use super::resend_window::ResendWindow;
use super::status::LinkStatus;
use crate::{NodeAddress, NodeId};

/// Of so many starts of a node it is known how far their peer messages came.
const STARTS_MAX: usize = 4;

pub struct PeerLink {
    pub node: NodeId,
    /// Where it is called. `None`: nobody said so yet, or it is to be forgotten.
    pub place: watch::Sender<Option<NodeAddress>>,
    /// It may be sent to.
    pub is_called: AtomicBool,
    /// The round of calls: callers of an earlier one end.
    pub round: AtomicU64,
    /// Requests to it.
    pub asking: RequestClient,
    /// Peer messages to it.
    pub outbox: ResendWindow,
    /// Peer messages from it. Held while they are handed over, so that two connections never mix theirs.
    pub arrivals: Mutex<ReceiveWindow>,
    /// Peer messages that were handed over. Not under the lock: who is handed one may ask for the status.
    pub received: AtomicU64,
    /// Its present connection of either kind; an older one ends when this grows.
    pub raft_in: watch::Sender<u64>,
    pub messages_in: watch::Sender<u64>,
    pub is_raft_up: AtomicBool,
    pub is_message_link_up: AtomicBool,
    pub dials: AtomicU64,
    facts: Mutex<Facts>,
}

/// The peer's own words about itself, and the outcome of the last call.
#[derive(Default)]
struct Facts {
    name: String,
    software: String,
    wire_version: u8,
    refused: Option<Reason>,
    heard: Option<Instant>,
}

#[derive(Default)]
pub struct ReceiveWindow {
    /// The connection whose peer messages are taken.
    pub connection: u64,
    /// The newest connection for requests.
    requests: u64,
    pub incarnation: u64,
    /// The last peer message of this incarnation.
    pub last: u64,
    /// The last peer messages of earlier incarnations, should one of them still live.
    earlier: VecDeque<(u64, u64)>,
}

impl ReceiveWindow {
    /// The peer messages of a new connection are taken from now on, and no other's. The last one that came from
    /// its start.
    pub fn begin(&mut self, incarnation: u64) -> (u64, u64) {
        if incarnation != self.incarnation {
            self.earlier.push_back((self.incarnation, self.last));
            let known = self.earlier.iter().position(|(of, _)| *of == incarnation);
            self.last = known
                .and_then(|place| self.earlier.remove(place))
                .map_or(0, |(_, last)| last);
            self.incarnation = incarnation;
            if self.earlier.len() > STARTS_MAX {
                self.earlier.pop_front();
            }
        }
        self.connection += 1;
        (self.connection, self.last)
    }

    /// Likewise for requests, of which none needs to be told apart.
    pub fn begin_requests(&mut self) -> u64 {
        self.requests += 1;
        self.requests
    }

    /// The present connections are to end: what takes the place of either is nothing.
    pub fn end(&mut self) -> (u64, u64) {
        self.connection += 1;
        (self.begin_requests(), self.connection)
    }

    /// Whether it is taken: its number was not seen before.
    pub fn take(&mut self, number: u64) -> bool {
        let is_new = number > self.last;
        if is_new {
            self.last = number;
        }
        is_new
    }
}

impl PeerLink {
    pub fn new(node: NodeId, bounds: &Bounds) -> PeerLink {
        PeerLink {
            node,
            place: watch::Sender::new(None),
            is_called: AtomicBool::new(false),
            round: AtomicU64::new(0),
            asking: RequestClient::new(),
            outbox: ResendWindow::new(bounds.outbox),
            arrivals: Mutex::default(),
            received: AtomicU64::new(0),
            raft_in: watch::Sender::new(0),
            messages_in: watch::Sender::new(0),
            is_raft_up: AtomicBool::new(false),
            is_message_link_up: AtomicBool::new(false),
            dials: AtomicU64::new(0),
            facts: Mutex::default(),
        }
    }

    pub fn is_up(&self, kind: Kind) -> &AtomicBool {
        if kind == Kind::Raft {
            &self.is_raft_up
        } else {
            &self.is_message_link_up
        }
    }

    /// The name it has by the members' list; else the one it was heard under not long ago.
    pub fn name(&self, bounds: &Bounds) -> Option<String> {
        if let Some(peer) = &*self.place.borrow() {
            return Some(peer.name.clone());
        }
        let facts = self.facts.lock();
        let is_there = facts.heard.is_some_and(|at| at.elapsed() < bounds.silence);
        is_there.then(|| facts.name.clone())
    }

    pub fn heard(&self) {
        self.facts.lock().heard = Some(Instant::now());
    }

    /// It proved itself and was taken.
    pub fn met(&self, speaker: &NodeInfo, wire_version: u8) {
        let mut facts = self.facts.lock();
        facts.name.clone_from(&speaker.name);
        facts.software.clone_from(&speaker.software);
        (facts.wire_version, facts.heard) = (wire_version, Some(Instant::now()));
    }

    pub fn set_refused(&self, refused: Option<Reason>) {
        self.facts.lock().refused = refused;
    }

    pub fn status(&self) -> LinkStatus {
        let (queued_messages, queue_bytes, tally) = self.outbox.status();
        let place = self.place.borrow().clone();
        let facts = self.facts.lock();
        LinkStatus {
            node: self.node,
            name: place
                .as_ref()
                .map_or_else(|| facts.name.clone(), |peer| peer.name.clone()),
            address: place.map(|peer| peer.address),
            is_raft_connected: self.is_raft_up.load(Ordering::Relaxed),
            is_message_link_connected: self.is_message_link_up.load(Ordering::Relaxed),
            queued_messages,
            queue_bytes,
            sent: tally.sent,
            confirmed: tally.confirmed,
            resent: tally.resent,
            came_back: tally.came_back,
            received: self.received.load(Ordering::Relaxed),
            dials: self.dials.load(Ordering::Relaxed),
            refused: facts.refused,
            last_contact: facts.heard.map(|at| at.elapsed()),
            wire_version: facts.wire_version,
            software: facts.software.clone(),
        }
    }
}

/// Says of one connection when something last came.
pub struct Liveness<'a> {
    peer_link: &'a PeerLink,
    last: Mutex<Instant>,
    /// When this side last gave a sign that it hears.
    signed: Mutex<Instant>,
}

impl Liveness<'_> {
    pub fn new(peer_link: &PeerLink) -> Liveness<'_> {
        let now = Instant::now();
        Liveness {
            peer_link,
            last: Mutex::new(now),
            signed: Mutex::new(now),
        }
    }

    pub fn beat(&self) {
        *self.last.lock() = Instant::now();
        self.peer_link.heard();
    }

    /// As `beat`, at the called end. Whether a sign is due: something large may be long under way, and with
    /// it the question whether anybody is there.
    pub fn beat_and_sign(&self) -> bool {
        const OFTEN: Duration = Duration::from_secs(1);
        self.beat();
        let mut signed = self.signed.lock();
        let is_due = signed.elapsed() >= OFTEN;
        if is_due {
            *signed = Instant::now();
        }
        is_due
    }

    /// Hands over every frame that comes, until the connection breaks.
    pub async fn hear(
        &self,
        reader: &mut (impl AsyncRead + Unpin),
        mut take: impl FnMut(Frame),
    ) -> io::Error {
        let mut frames = Frames::new();
        loop {
            if let Err(error) = frames.fill(reader).await {
                return error;
            }
            self.beat();
            loop {
                match frames.next() {
                    Ok(Some(frame)) => take(frame),
                    Ok(None) => break,
                    Err(bad) => return bad.into(),
                }
            }
        }
    }

    /// Ends when nothing came for too long. Asks the peer for a sign now and then.
    pub async fn silence(&self, limit: Duration, ask: impl Fn()) -> io::Error {
        let mut ticks = tokio::time::interval((limit / 20).max(Duration::from_millis(1)));
        ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut asked: Option<Instant> = None;
        loop {
            ticks.tick().await;
            let last = *self.last.lock();
            let quiet = last.elapsed();
            if quiet >= limit {
                return io::Error::new(io::ErrorKind::TimedOut, "nothing was heard for too long");
            }
            if asked.is_none_or(|at| at.elapsed() >= limit / 3) {
                asked = Some(Instant::now());
                ask();
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_that_were_seen_are_not_taken_again() {
        let mut arrivals = ReceiveWindow::default();
        assert_eq!(arrivals.begin(10), (1, 0));
        assert!(arrivals.take(1) && arrivals.take(2) && !arrivals.take(2) && arrivals.take(5));
        assert_eq!(arrivals.begin(10), (2, 5));
        assert!(!arrivals.take(4));
        // A later start begins at nothing; the earlier one, should it live, goes on where it was.
        assert_eq!(arrivals.begin(11), (3, 0));
        assert!(arrivals.take(1));
        assert_eq!(arrivals.begin(10), (4, 5));
        assert_eq!(arrivals.begin(11), (5, 1));
    }

    #[tokio::test(start_paused = true)]
    async fn a_silent_peer_is_asked_three_times_and_then_given_up() {
        let peer_link = PeerLink::new(NodeId(1), &Bounds::default());
        let pulse = Liveness::new(&peer_link);
        let (begin, asked) = (Instant::now(), AtomicU64::new(0));
        let limit = Duration::from_secs(4);
        pulse
            .silence(limit, || {
                asked.fetch_add(1, Ordering::Relaxed);
            })
            .await;
        assert_eq!(asked.into_inner(), 3);
        assert!(
            (limit..limit + limit / 10).contains(&begin.elapsed()),
            "{:?}",
            begin.elapsed()
        );
    }
}
