//! Link state for one peer: its address, outgoing queues and receive window.

use std::collections::VecDeque;
use std::io;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::io::AsyncRead;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use super::Bounds;
use super::frame::{Frame, FrameDecoder};
use super::hello::{ConnectionKind, NodeInfo};
use super::reason::Reason;
use super::request_client::RequestClient;
use super::resend_window::ResendWindow;
use super::status::LinkStatus;
use crate::{NodeAddress, NodeId};

/// Number of a peer's earlier incarnations for which the last received message number is kept.
const INCARNATIONS_MAX: usize = 4;
/// Pings are frequent, because the time since the last pong counts against the node timeout.
pub const PINGS_PER_TIMEOUT: u32 = 10;

pub struct PeerLink {
    pub node: NodeId,
    /// The address to connect to. `None` if it is not known yet, or the peer was forgotten.
    pub address: watch::Sender<Option<NodeAddress>>,
    /// Whether the address was set by `Links::relocate`, so that Raft must not replace it.
    pub is_relocated: AtomicBool,
    /// Whether this node maintains connections to the peer, and so accepts messages for it.
    pub is_dialing: AtomicBool,
    /// Generation of the connection tasks. Tasks of an earlier generation exit.
    pub generation: AtomicU64,
    /// Requests to the peer.
    pub requests: RequestClient,
    /// Peer messages to the peer.
    pub outbox: ResendWindow,
    /// Tracks peer messages from the peer. Locked during delivery, so that messages from two
    /// connections never interleave.
    pub receive_window: Mutex<ReceiveWindow>,
    /// Number of peer messages delivered. Kept outside the lock, because the handler may query the
    /// status.
    pub received: AtomicU64,
    /// Number of the current incoming connection of each kind. An older connection closes when this
    /// increases.
    pub raft_in: watch::Sender<u64>,
    pub messages_in: watch::Sender<u64>,
    pub is_raft_up: AtomicBool,
    /// The process at the other end of the outgoing connection for requests.
    pub connected_incarnation: AtomicU64,
    pub is_message_link_up: AtomicBool,
    pub dials: AtomicU64,
    details: Mutex<PeerDetails>,
}

/// Details from the peer's last handshake, and the outcome of the last connection attempt.
#[derive(Default)]
struct PeerDetails {
    incarnation: u64,
    name: String,
    software: String,
    wire_version: u8,
    refused: Option<Reason>,
    last_contact: Option<Instant>,
    /// When the outgoing connection for peer messages last received data, or the peer last started.
    message_contact: Option<Instant>,
    /// Since when the peer has closed or refused the outgoing connection for requests.
    closed_since: Option<Instant>,
}

#[derive(Default)]
pub struct ReceiveWindow {
    /// Number of the connection whose peer messages are accepted.
    pub connection: u64,
    /// Number of the newest request connection.
    requests: u64,
    pub incarnation: u64,
    /// Number of the last peer message received from this incarnation.
    pub last: u64,
    /// Last message numbers of earlier incarnations, in case one of them is still running.
    earlier: VecDeque<(u64, u64)>,
}

impl ReceiveWindow {
    /// Makes a new connection the only source of peer messages. Returns its number, and the number
    /// of the last message received from `incarnation`.
    pub fn begin(&mut self, incarnation: u64) -> (u64, u64) {
        if incarnation != self.incarnation {
            self.earlier.push_back((self.incarnation, self.last));
            let known = self.earlier.iter().position(|(of, _)| *of == incarnation);
            self.last = known
                .and_then(|index| self.earlier.remove(index))
                .map_or(0, |(_, last)| last);
            self.incarnation = incarnation;
            if self.earlier.len() > INCARNATIONS_MAX {
                self.earlier.pop_front();
            }
        }
        self.connection += 1;
        (self.connection, self.last)
    }

    /// Returns the number of a new request connection. Requests need no deduplication.
    pub fn begin_requests(&mut self) -> u64 {
        self.requests += 1;
        self.requests
    }

    /// Invalidates both current connections. Returns new request and message connection numbers
    /// that no connection has.
    pub fn end(&mut self) -> (u64, u64) {
        self.connection += 1;
        (self.begin_requests(), self.connection)
    }

    /// Records a message number. Returns `false` for a duplicate.
    pub fn accept_number(&mut self, number: u64) -> bool {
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
            address: watch::Sender::new(None),
            is_relocated: AtomicBool::new(false),
            is_dialing: AtomicBool::new(false),
            generation: AtomicU64::new(0),
            requests: RequestClient::new(),
            outbox: ResendWindow::new(bounds.outbox),
            receive_window: Mutex::default(),
            received: AtomicU64::new(0),
            raft_in: watch::Sender::new(0),
            messages_in: watch::Sender::new(0),
            is_raft_up: AtomicBool::new(false),
            connected_incarnation: AtomicU64::new(0),
            is_message_link_up: AtomicBool::new(false),
            dials: AtomicU64::new(0),
            details: Mutex::new(PeerDetails {
                message_contact: Some(Instant::now()),
                ..PeerDetails::default()
            }),
        }
    }

    pub fn is_up(&self, kind: ConnectionKind) -> &AtomicBool {
        if kind == ConnectionKind::Raft {
            &self.is_raft_up
        } else {
            &self.is_message_link_up
        }
    }

    /// Returns the peer's name from the membership or, failing that, from its handshake if it was
    /// recently active.
    pub fn name(&self, bounds: &Bounds) -> Option<String> {
        if let Some(peer) = &*self.address.borrow() {
            return Some(peer.name.clone());
        }
        let details = self.details.lock();
        let is_alive = details
            .last_contact
            .is_some_and(|at| at.elapsed() < bounds.silence);
        is_alive.then(|| details.name.clone())
    }

    /// Returns whether the link works, and leads to another process than `incarnation`.
    pub fn has_other_process(&self, incarnation: u64, bounds: &Bounds) -> bool {
        let last_contact = self.details.lock().last_contact;
        self.is_raft_up.load(Ordering::Relaxed)
            && self.connected_incarnation.load(Ordering::Relaxed) != incarnation
            && last_contact.is_some_and(|at| at.elapsed() < bounds.silence / 2)
    }

    pub fn record_contact(&self) {
        self.details.lock().last_contact = Some(Instant::now());
    }

    /// Records a successful handshake with the peer.
    pub fn record_handshake(&self, node_info: &NodeInfo, wire_version: u8) {
        let mut details = self.details.lock();
        details.name.clone_from(&node_info.name);
        details.software.clone_from(&node_info.software);
        details.wire_version = wire_version;
        details.last_contact = Some(Instant::now());
        details.closed_since = None;
        // The silence of the previous process says nothing about the link to this one.
        if std::mem::replace(&mut details.incarnation, node_info.incarnation)
            != node_info.incarnation
        {
            details.message_contact = details.last_contact;
        }
    }

    pub fn record_message_contact(&self) {
        self.details.lock().message_contact = Some(Instant::now());
    }

    /// See `MessageSender::silent_for`.
    pub fn silent_for(&self) -> Duration {
        let contact = self.details.lock().message_contact;
        contact.map_or(Duration::ZERO, |at| at.elapsed())
    }

    /// Records whether the peer has closed or refused the connection for requests, or accepted one.
    pub fn set_closed(&self, is_closed: bool) {
        let since = &mut self.details.lock().closed_since;
        *since = is_closed.then(|| since.unwrap_or_else(Instant::now));
    }

    /// See `Transport::closed_for`.
    pub fn closed_for(&self) -> Option<Duration> {
        let details = self.details.lock();
        let since = details.closed_since?;
        Some(since.max(details.last_contact.unwrap_or(since)).elapsed())
    }

    pub fn set_refused(&self, refused: Option<Reason>) {
        self.details.lock().refused = refused;
    }

    pub fn status(&self) -> LinkStatus {
        let (queued_messages, queue_bytes, counters) = self.outbox.status();
        let index = self.address.borrow().clone();
        let details = self.details.lock();
        LinkStatus {
            node: self.node,
            name: index
                .as_ref()
                .map_or_else(|| details.name.clone(), |peer| peer.name.clone()),
            address: index.map(|peer| peer.address),
            is_raft_connected: self.is_raft_up.load(Ordering::Relaxed),
            is_message_link_connected: self.is_message_link_up.load(Ordering::Relaxed),
            queued_messages,
            queue_bytes,
            sent: counters.sent,
            confirmed: counters.confirmed,
            resent: counters.resent,
            came_back: counters.returned,
            received: self.received.load(Ordering::Relaxed),
            dials: self.dials.load(Ordering::Relaxed),
            refused: details.refused,
            last_contact: details.last_contact.map(|at| at.elapsed()),
            wire_version: details.wire_version,
            software: details.software.clone(),
        }
    }
}

/// Tracks when a connection last received data.
pub struct Liveness<'a> {
    peer_link: &'a PeerLink,
    last: Mutex<Instant>,
    /// When this side last sent an unsolicited pong.
    last_pong: Mutex<Instant>,
}

impl Liveness<'_> {
    pub fn new(peer_link: &PeerLink) -> Liveness<'_> {
        let now = Instant::now();
        Liveness {
            peer_link,
            last: Mutex::new(now),
            last_pong: Mutex::new(now),
        }
    }

    pub fn record_activity(&self) {
        *self.last.lock() = Instant::now();
        self.peer_link.record_contact();
    }

    /// Like `record_activity`, for the accepting side. Returns whether an unsolicited pong is due, because the
    /// peer's ping may be stuck behind a large frame.
    pub fn record_activity_and_check_pong(&self) -> bool {
        const PONG_INTERVAL: Duration = Duration::from_secs(1);
        self.record_activity();
        let mut signed = self.last_pong.lock();
        let is_due = signed.elapsed() >= PONG_INTERVAL;
        if is_due {
            *signed = Instant::now();
        }
        is_due
    }

    /// Passes each incoming frame to `take` until the connection fails.
    pub async fn read_frames(
        &self,
        reader: &mut (impl AsyncRead + Unpin),
        mut take: impl FnMut(Frame),
    ) -> io::Error {
        let mut frames = FrameDecoder::new();
        loop {
            if let Err(error) = frames.fill(reader).await {
                return error;
            }
            self.record_activity();
            loop {
                match frames.next() {
                    Ok(Some(frame)) => take(frame),
                    Ok(None) => break,
                    Err(bad) => return bad.into(),
                }
            }
        }
    }

    pub fn silent_for(&self) -> Duration {
        self.last.lock().elapsed()
    }

    /// Calls `send_ping` periodically, and returns an error once nothing has arrived for `limit`.
    /// Connections with the same `origin` ping at the same times, and so share a wake-up.
    pub async fn keep_alive(
        &self,
        origin: Instant,
        limit: Duration,
        send_ping: impl Fn(),
    ) -> io::Error {
        let period = (limit / PINGS_PER_TIMEOUT).max(Duration::from_millis(1));
        while self.silent_for() < limit {
            send_ping();
            let elapsed = origin.elapsed().as_nanos() % period.as_nanos();
            let remaining = period - Duration::from_nanos(elapsed as u64);
            sleep(remaining.min(limit.saturating_sub(self.silent_for()))).await;
        }
        timed_out()
    }

    /// Returns an error once nothing has arrived for `limit`.
    pub async fn until_silent_for(&self, limit: Duration) -> io::Error {
        while let Some(remaining) = limit.checked_sub(self.silent_for())
            && !remaining.is_zero()
        {
            sleep(remaining).await;
        }
        timed_out()
    }
}

fn timed_out() -> io::Error {
    io::Error::new(io::ErrorKind::TimedOut, "the peer stopped responding")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn duplicate_message_numbers_are_rejected() {
        let mut receive_window = ReceiveWindow::default();
        assert_eq!(receive_window.begin(10), (1, 0));
        assert!(
            receive_window.accept_number(1)
                && receive_window.accept_number(2)
                && !receive_window.accept_number(2)
                && receive_window.accept_number(5)
        );
        assert_eq!(receive_window.begin(10), (2, 5));
        assert!(!receive_window.accept_number(4));
        // A new incarnation starts at zero. The earlier one resumes where it left off if it is
        // still running.
        assert_eq!(receive_window.begin(11), (3, 0));
        assert!(receive_window.accept_number(1));
        assert_eq!(receive_window.begin(10), (4, 5));
        assert_eq!(receive_window.begin(11), (5, 1));
    }

    #[tokio::test(start_paused = true)]
    async fn silent_peer_is_pinged_ten_times_and_then_times_out() {
        let peer_link = PeerLink::new(NodeId(1), &Bounds::default());
        let liveness = Liveness::new(&peer_link);
        let begin = Instant::now();
        let pinged = AtomicU64::new(0);
        let limit = Duration::from_secs(4);
        liveness
            .keep_alive(begin, limit, || {
                pinged.fetch_add(1, Ordering::Relaxed);
            })
            .await;
        assert_eq!(pinged.into_inner(), 10);
        assert!(
            (limit..limit + limit / 10).contains(&begin.elapsed()),
            "{:?}",
            begin.elapsed()
        );
    }
}
