//! Operator access to sessions on any node: the details that only a session's own node has, and
//! kicking a session.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::wire::{Malformed, Reader, put_number, put_option, put_text};
use cluster::{NodeId, SessionId};
use futures_util::future::join_all;
use meerkat_base::time::Millis;

use super::{PEER_REQUEST_TIMEOUT, PeerReply, PeerRequest, Peers, SessionNumber};
use crate::SessionLocation;
use crate::session::{End, Session};

/// Maximum sessions queried at a time, across all nodes. Keeps a reply within a few hundred
/// kilobytes.
pub const DESCRIBE_BATCH_SIZE: usize = 1_024;
/// Timeout for a node to describe its sessions. A node that misses it is not queried again for that
/// listing.
const DESCRIBE_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for a remote kick. Slightly longer than the other node's own wait for the session to
/// end.
const KICK_TIMEOUT: Duration = PEER_REQUEST_TIMEOUT.saturating_add(Duration::from_secs(1));

/// The details of a session, from its own node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SessionDetails {
    /// The session's number on its node.
    pub number: SessionNumber,
    /// The client's address on the latest connection.
    pub address: SocketAddr,
    /// Whether that connection is encrypted.
    pub encrypted: bool,
    /// The SASL mechanism with which the client authenticated.
    pub mechanism: String,
    /// The presence priority. `None` while the session is unavailable.
    pub priority: Option<i8>,
    /// Milliseconds since the session was bound.
    pub bound_for: Millis,
    /// Milliseconds since the client last sent anything.
    pub silent_for: Millis,
    /// Whether the session has no connection and awaits resumption.
    pub is_hibernating: bool,
    /// Number of stanzas in the mailbox.
    pub queued: u64,
}

/// The result of kicking a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KickResult {
    /// The session has ended.
    Ended,
    /// The session was signaled, but did not end in time.
    StillEnding,
    /// The session's node did not reply.
    Unknown,
}

/// The result of querying another node about a session.
pub enum DetailsLookup<'a> {
    /// The node returned the session's details.
    Known(&'a SessionDetails),
    /// The session has ended.
    Gone,
    /// The node did not reply.
    NoReply,
}

/// The details of sessions on other nodes, fetched in batches.
#[derive(Default)]
pub struct RemoteDetails {
    known: HashMap<SessionId, SessionDetails>,
    /// The nodes that did not reply, and are not queried again.
    unresponsive: HashSet<NodeId>,
}

impl RemoteDetails {
    /// Returns the result for a session of the latest batch.
    pub fn of(&self, session: SessionId) -> DetailsLookup<'_> {
        match self.known.get(&session) {
            Some(known) => DetailsLookup::Known(known),
            None if self.unresponsive.contains(&session.node) => DetailsLookup::NoReply,
            None => DetailsLookup::Gone,
        }
    }
}

impl Peers<'_> {
    /// Returns the session table's entries for the other nodes that are up.
    pub fn sessions_elsewhere(self) -> Vec<cluster::Entry> {
        let nodes = self.router.cluster.nodes();
        let others = nodes.iter().filter(|node| **node != self.router.node);
        others
            .flat_map(|node| self.router.cluster.sessions_on(*node))
            .collect()
    }

    /// Fetches the details of at most `DESCRIBE_BATCH_SIZE` sessions from their nodes, replacing
    /// the previous batch in `described`.
    pub async fn describe_elsewhere(self, sessions: &[SessionId], described: &mut RemoteDetails) {
        let mut by_node: HashMap<NodeId, Vec<SessionNumber>> = HashMap::default();
        for session in sessions
            .iter()
            .take(DESCRIBE_BATCH_SIZE)
            .filter(|s| !described.unresponsive.contains(&s.node))
        {
            by_node
                .entry(session.node)
                .or_default()
                .push(session.number);
        }
        described.known.clear();
        let asked = by_node.into_iter().map(async |(node, sessions)| {
            (
                node,
                self.request_from(
                    node,
                    PeerRequest::DescribeSessions { sessions },
                    DESCRIBE_TIMEOUT,
                )
                .await,
            )
        });
        for (node, told) in join_all(asked).await {
            let Some(PeerReply::Described(known)) = told else {
                described.unresponsive.insert(node);
                continue;
            };
            let known = known.into_iter();
            described.known.extend(known.map(|known| {
                (
                    SessionId {
                        node,
                        number: known.number,
                    },
                    known,
                )
            }));
        }
    }

    /// Returns whether the session has a connection. Returns `false` if its node does not reply.
    pub async fn is_connected(self, session: SessionId) -> bool {
        if session.node == self.router.node {
            return self
                .router
                .sessions
                .find(session)
                .is_some_and(|session| session.is_connected());
        }
        let mut details = RemoteDetails::default();
        self.describe_elsewhere(&[session], &mut details).await;
        matches!(details.of(session), DetailsLookup::Known(known) if !known.is_hibernating)
    }

    /// Returns the details of a local session.
    pub fn describe(self, session: &Session) -> SessionDetails {
        let peer = session.client.lock().clone();
        let now = self.router.now();
        SessionDetails {
            number: session.id.number,
            address: peer.address,
            encrypted: peer.encrypted,
            mechanism: peer.mechanism.to_owned(),
            priority: session.presence().map(|presence| presence.priority),
            bound_for: now.saturating_sub(session.opened),
            silent_for: now.saturating_sub(session.last_activity()),
            is_hibernating: session.control.is_hibernating(),
            queued: session.queued_stanzas() as u64,
        }
    }

    /// Answers another node's `DescribeSessions` request.
    pub(super) fn described(self, sessions: &[SessionNumber]) -> Vec<SessionDetails> {
        let sessions = sessions
            .iter()
            .take(DESCRIBE_BATCH_SIZE)
            .filter_map(|number| self.router.session_numbered(*number));
        sessions.map(|session| self.describe(&session)).collect()
    }

    /// Ends a session on any node for an operator, and waits until it has ended.
    pub async fn kick(self, session: SessionId, reason: Option<&str>) -> KickResult {
        self.kick_with(session, End::Kicked, reason).await
    }

    /// Like [`Self::kick`], but the client gets the stream error for `why`.
    pub async fn kick_with(self, session: SessionId, why: End, reason: Option<&str>) -> KickResult {
        match self.router.locate(session) {
            SessionLocation::Local(session) if session.outlives(reason) => KickResult::Ended,
            SessionLocation::Local(session) => {
                session.end_with(why, reason);
                // After the timeout the session still ends, only later.
                match tokio::time::timeout(PEER_REQUEST_TIMEOUT, session.control.until_finished())
                    .await
                {
                    Ok(()) => KickResult::Ended,
                    Err(_) => KickResult::StillEnding,
                }
            }
            SessionLocation::Remote(session) => {
                let reason = reason.map(str::to_owned);
                let ask = PeerRequest::EndSession {
                    session: session.number,
                    why,
                    reason,
                };
                match self.request_from(session.node, ask, KICK_TIMEOUT).await {
                    Some(PeerReply::Done) => KickResult::Ended,
                    Some(_) => KickResult::StillEnding,
                    None => KickResult::Unknown,
                }
            }
            SessionLocation::Gone => KickResult::Ended,
        }
    }
}

/// Encodes `number ip port flags mechanism priority? bound silent queued`, with flags 1 (encrypted)
/// and 2 (hibernating). The IP address is text, since these messages are rare.
pub(super) fn put_details(out: &mut Vec<u8>, known: &SessionDetails) {
    put_number(out, known.number);
    put_text(out, &known.address.ip().to_string());
    put_number(out, u64::from(known.address.port()));
    out.push(u8::from(known.encrypted) | u8::from(known.is_hibernating) << 1);
    put_text(out, &known.mechanism);
    put_option(out, known.priority, |out, priority| {
        out.push(priority.cast_unsigned())
    });
    put_number(out, known.bound_for);
    put_number(out, known.silent_for);
    put_number(out, known.queued);
}

pub(super) fn details(reader: &mut Reader) -> Result<SessionDetails, Malformed> {
    let number = reader.number()?;
    let ip: IpAddr = reader.text()?.parse().map_err(|_| Malformed)?;
    let port = u16::try_from(reader.number()?).map_err(|_| Malformed)?;
    let flags = reader.byte()?;
    Ok(SessionDetails {
        number,
        address: SocketAddr::new(ip, port),
        encrypted: flags & 1 != 0,
        mechanism: reader.text()?,
        priority: reader.option(|reader| reader.byte().map(u8::cast_signed))?,
        bound_for: reader.number()?,
        silent_for: reader.number()?,
        is_hibernating: flags & 2 != 0,
        queued: reader.number()?,
    })
}
