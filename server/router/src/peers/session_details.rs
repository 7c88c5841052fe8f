//! Details that only a session's own node knows, for an operator who asks on any node; and sessions of any node that an
//! operator ends.

use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::wire::{Malformed, Reader, put_number, put_option, put_text};
use cluster::{NodeId, SessionId};
use futures_util::future::join_all;
use meerkat_base::time::Millis;

use super::{ANSWERED, Number, PeerReply, PeerRequest, SessionLocation};
use crate::Router;
use crate::session::{End, Session};

/// So many sessions are asked about at one time, of all nodes together: an answer is some hundred kilobytes at most.
pub const SLICE: usize = 1_024;
/// A node that does not describe its sessions by then is not waited for again.
const DESCRIBED: Duration = Duration::from_secs(2);
/// The other node waits for a session's end nearly as long as it is waited for here.
const ENDED: Duration = ANSWERED.saturating_add(Duration::from_secs(1));

/// A session, as its own node sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SessionDetails {
    pub number: Number,
    pub address: SocketAddr,
    pub encrypted: bool,
    pub mechanism: String,
    /// Of its presence; none before its first and behind an unavailable one.
    pub priority: Option<i8>,
    /// Milliseconds since it was bound, and since its client sent anything.
    pub bound_for: Millis,
    pub silent_for: Millis,
    pub is_hibernating: bool,
    pub queued: u64,
}

/// The outcome for a session that was to end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ended {
    Ended,
    /// It was told to, on its node, and had not ended in time.
    Ends,
    /// Its node did not answer.
    Unknown,
}

/// Another node's details of a session.
pub enum Described<'a> {
    Known(&'a SessionDetails),
    /// There it has ended.
    Gone,
    /// It did not answer.
    Silent,
}

/// Sessions of other nodes, described slice by slice.
#[derive(Default)]
pub struct RemoteDetails {
    known: HashMap<SessionId, SessionDetails>,
    /// They did not answer, and are not asked again.
    silent: HashSet<NodeId>,
}

impl RemoteDetails {
    pub fn of(&self, session: SessionId) -> Described<'_> {
        match self.known.get(&session) {
            Some(known) => Described::Known(known),
            None if self.silent.contains(&session.node) => Described::Silent,
            None => Described::Gone,
        }
    }
}

impl Router {
    /// The sessions of the other nodes that are up, as the table has them.
    pub fn sessions_elsewhere(&self) -> Vec<cluster::Entry> {
        let nodes = self.cluster.nodes();
        let others = nodes.iter().filter(|node| **node != self.node);
        others
            .flat_map(|node| self.cluster.sessions_on(*node))
            .collect()
    }

    /// Asks the nodes of these sessions, `SLICE` at most, what they know of them.
    pub async fn describe_elsewhere(&self, sessions: &[SessionId], described: &mut RemoteDetails) {
        let mut by_node: HashMap<NodeId, Vec<Number>> = HashMap::default();
        for session in sessions
            .iter()
            .take(SLICE)
            .filter(|s| !described.silent.contains(&s.node))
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
                self.request_from(node, PeerRequest::DescribeSessions { sessions }, DESCRIBED)
                    .await,
            )
        });
        for (node, told) in join_all(asked).await {
            let Some(PeerReply::Described(known)) = told else {
                described.silent.insert(node);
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

    /// Has the session a connection? One whose node does not answer has none.
    pub async fn is_connected(&self, session: SessionId) -> bool {
        if session.node == self.node {
            return self
                .sessions
                .find(session)
                .is_some_and(|session| session.is_connected());
        }
        let mut details = RemoteDetails::default();
        self.describe_elsewhere(&[session], &mut details).await;
        matches!(details.of(session), Described::Known(known) if !known.is_hibernating)
    }

    /// This node's details of one of its own.
    pub fn describe(&self, session: &Session) -> SessionDetails {
        let (peer, now) = (session.client.lock().clone(), self.now());
        SessionDetails {
            number: session.id.number,
            address: peer.address,
            encrypted: peer.encrypted,
            mechanism: peer.mechanism.to_owned(),
            priority: session.presence().map(|presence| presence.priority),
            bound_for: now.saturating_sub(session.opened),
            silent_for: now.saturating_sub(session.last_heard()),
            is_hibernating: session.control.is_hibernating(),
            queued: session.queued_stanzas() as u64,
        }
    }

    /// Another node's question.
    pub(super) fn described(&self, sessions: &[Number]) -> Vec<SessionDetails> {
        let sessions = sessions
            .iter()
            .take(SLICE)
            .filter_map(|number| self.session_numbered(*number));
        sessions.map(|session| self.describe(&session)).collect()
    }

    /// Ends a session for an operator, wherever it is, and waits until it has ended there.
    pub async fn kick(self: &Arc<Self>, session: SessionId, reason: Option<&str>) -> Ended {
        match self.locate(session) {
            SessionLocation::Local(session) => {
                session.kick(reason);
                // One that takes longer ends all the same.
                match tokio::time::timeout(ANSWERED, session.control.until_finished()).await {
                    Ok(()) => Ended::Ended,
                    Err(_) => Ended::Ends,
                }
            }
            SessionLocation::Remote(session) => {
                let reason = reason.map(str::to_owned);
                let ask = PeerRequest::EndSession {
                    session: session.number,
                    why: End::Kicked,
                    reason,
                };
                match self.request_from(session.node, ask, ENDED).await {
                    Some(PeerReply::Done) => Ended::Ended,
                    Some(_) => Ended::Ends,
                    None => Ended::Unknown,
                }
            }
            SessionLocation::Gone => Ended::Ended,
        }
    }
}

/// `number ip port flags mechanism priority? bound silent queued`, flags: 1 encrypted | 2 sleeping. An address is
/// text: there are few of them.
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
