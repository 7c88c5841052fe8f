//! A client resumes here a session of another node: that node sends a snapshot, and this one restores the session from
//! it (delivery: resume-whole). The session table decides, by `take_over`: until then the session is its former node's,
//! which ends it when nobody takes it over in time; from then on it is this one's.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use cluster::{ClusterError, NodeId, SessionId};
use futures_util::StreamExt;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;
use parking_lot::Mutex;
use smallvec::SmallVec;
use tokio::sync::oneshot;
use tokio::time::Instant;
use xmpp_core::sm::SmId;
use xmpp_core::{BareJid, Jid};

use super::{Number, PeerMessage, PeerReply, PeerRequest};
use crate::Router;
use crate::session::control::TransferRequest;
use crate::session::transfer::SessionSnapshot;
use crate::session::{Delivery, End, Session};

/// The stanzas that its client had begun to send are handled in this time, or the session stays: less than the asking
/// node waits.
const QUIET: Duration = Duration::from_secs(4);
/// Stanzas of a session that go into one peer message weigh about so much.
const PART_BYTES: usize = 256 * 1024;
/// Sessions that may be on their way here at one time, what each of them may have with it, and all of them.
const FETCHING: usize = 4_096;
const FETCHED_BYTES: usize = 32 * 1024 * 1024;
const ALL_FETCHED_BYTES: usize = 256 * 1024 * 1024;
/// How long the others may take to know that a session has moved. What they send to it later is passed on too,
/// but may come behind what was sent after it.
const KNOWN: Duration = Duration::from_secs(1);
/// How long a session waits for what its former node passes on.
const SETTLED: Duration = Duration::from_secs(3);
/// How often the table is looked at.
const LOOK: Duration = Duration::from_millis(5);
/// The table is asked again in this time what became of a session, while no majority can be reached. As long as that
/// lasts: who guessed would deliver its stanzas twice, or not at all.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// Stanzas of sessions that are on their way here, by the number that they will have.
#[derive(Default)]
pub struct IncomingTransfers(Mutex<AllTransfers>);

#[derive(Default)]
struct AllTransfers {
    sessions: HashMap<Number, PartialTransfer>,
    bytes: usize,
}

#[derive(Default)]
struct PartialTransfer {
    deliveries: Vec<Arc<Delivery>>,
    bytes: usize,
}

/// A session that was handed over, and what was in it: what its client has not acknowledged first, then what is
/// held, then the mailbox.
pub struct ReceivedSession {
    pub snapshot: SessionSnapshot,
    pub deliveries: Vec<Arc<Delivery>>,
}

impl AllTransfers {
    fn remove(&mut self, session: Number) -> Option<PartialTransfer> {
        let coming = self.sessions.remove(&session)?;
        self.bytes -= coming.bytes;
        Some(coming)
    }
}

/// A place among those who are on their way here, free again when it is dropped.
struct TransferSlot<'a> {
    fetching: &'a IncomingTransfers,
    session: Number,
}

impl TransferSlot<'_> {
    /// The received parts. `None`: more than there is room for.
    fn take(self) -> Option<Vec<Arc<Delivery>>> {
        self.fetching
            .0
            .lock()
            .remove(self.session)
            .map(|coming| coming.deliveries)
    }
}

impl Drop for TransferSlot<'_> {
    fn drop(&mut self) {
        self.fetching.0.lock().remove(self.session);
    }
}

impl IncomingTransfers {
    fn begin(&self, session: Number) -> Option<TransferSlot<'_>> {
        let mut coming = self.0.lock();
        // Those that are on their way have what is left of the room: who is refused now stays whole where it is.
        if coming.sessions.len() >= FETCHING || coming.bytes > ALL_FETCHED_BYTES / 2 {
            return None;
        }
        coming.sessions.insert(session, PartialTransfer::default());
        Some(TransferSlot {
            fetching: self,
            session,
        })
    }

    /// Does somebody still wait for it?
    pub(super) fn is_wanted(&self, session: Number) -> bool {
        self.0.lock().sessions.contains_key(&session)
    }

    /// A snapshot that nobody waits for is dropped: its node ends the session.
    pub(super) fn receive_part(&self, session: Number, part: Vec<Arc<Delivery>>) {
        let mut coming = self.0.lock();
        let AllTransfers { sessions, bytes } = &mut *coming;
        let Some(there) = sessions.get_mut(&session) else {
            return;
        };
        let more = part
            .iter()
            .map(|delivery| delivery.bytes as usize)
            .sum::<usize>();
        there.bytes += more;
        *bytes += more;
        match there.bytes <= FETCHED_BYTES && *bytes <= ALL_FETCHED_BYTES {
            true => there.deliveries.extend(part),
            false => drop(coming.remove(session)),
        }
    }
}

impl Router {
    /// The session of this node that a client may resume by this id.
    pub fn resumable(&self, account: &BareJid, id: &SmId) -> Option<Arc<Session>> {
        // Its number is its node's for ever. One that was handed over is found among those of its account: one that is
        // about to come here, and may not, is not among them yet.
        let numbered = (id.node() == self.node.0)
            .then(|| self.session_numbered(id.number()))
            .flatten();
        // XEP-0198 section 5: only by the same account, and the id cannot be guessed. What only passes on to where it has
        // moved is not the session any more, which may have come back since.
        let is_it = |session: &Arc<Session>| {
            is_known_by(session, id)
                && session.jid.bare() == *account
                && session.ended().is_none()
                && session.transfers_to().is_none()
        };
        numbered
            .filter(is_it)
            .or_else(|| self.sessions_of(account).into_iter().find(is_it))
    }

    /// Asks the nodes that may have the session with this id for it, to go on as `to`, and waits for all that it was.
    pub async fn fetch_session(
        &self,
        account: &BareJid,
        sm_id: &str,
        h: u32,
        to: SessionId,
        limit: Duration,
    ) -> Option<ReceivedSession> {
        let mut nodes = self.nodes_with(account, &SmId::parse(sm_id)?);
        if nodes.is_empty() {
            return None;
        }
        let awaited = self.peers.transfers.begin(to.number)?;
        let until = Instant::now() + limit;
        let ask = PeerRequest::TransferSession {
            sm_id: sm_id.to_owned(),
            account: account.clone(),
            h,
            to,
        };
        let ask_node = |node: NodeId| self.request_from(node, ask.clone(), until - Instant::now());
        let mut asked: FuturesUnordered<_> = nodes.iter().copied().map(ask_node).collect();
        let mut snapshot = None;
        while let (None, Some(told)) = (&snapshot, asked.next().await) {
            match told {
                Some(PeerReply::Transferred(packed)) => snapshot = Some(packed),
                // The table there may know more than the one here. Each node is asked once.
                Some(PeerReply::MayBeAt(others)) => {
                    let up = self.cluster.nodes();
                    for node in others
                        .into_iter()
                        .filter(|node| *node != self.node && up.contains(node))
                    {
                        if !nodes.contains(&node) {
                            nodes.push(node);
                            asked.push(ask_node(node));
                        }
                    }
                }
                _ => {}
            }
        }
        let (snapshot, deliveries) = (*snapshot?, awaited.take()?);
        let is_whole = snapshot.queued() <= deliveries.len();
        (is_whole && snapshot.jid.bare() == *account).then_some(ReceivedSession {
            snapshot,
            deliveries,
        })
    }

    /// The other nodes that may have the session with this id: those with sessions of the account, the one where it
    /// began, of which this table may not have heard yet, and the one to which it is going from here.
    fn nodes_with(&self, account: &BareJid, id: &SmId) -> SmallVec<[NodeId; 2]> {
        let mut nodes = self.nodes_of(account);
        let leaving = self
            .sessions_of(account)
            .into_iter()
            .filter(|session| is_known_by(session, id));
        let further = leaving
            .filter_map(|session| session.transfers_to())
            .map(|to| to.node);
        let up = self.cluster.nodes();
        let began = Some(NodeId(id.node())).filter(|node| *node != self.node && up.contains(node));
        for node in further.chain(began) {
            if !nodes.contains(&node) {
                nodes.push(node);
            }
        }
        nodes
    }

    /// Hands a session of this node over.
    pub(super) async fn transfer_session(
        &self,
        sm_id: &str,
        account: &BareJid,
        h: u32,
        to: SessionId,
    ) -> PeerReply {
        let Some(id) = SmId::parse(sm_id) else {
            return PeerReply::Failed;
        };
        let Some(session) = self.resumable(account, &id) else {
            return PeerReply::MayBeAt(self.nodes_with(account, &id).into_vec());
        };
        let packing = tokio::time::timeout(QUIET, self.snapshot_session(&session, h, to));
        let Ok(Some((snapshot, deliveries))) = packing.await else {
            return PeerReply::Failed;
        };
        let mut part: Vec<Arc<Delivery>> = Vec::new();
        let mut bytes = 0;
        let mut is_posted = true;
        for delivery in deliveries {
            bytes += delivery.bytes as usize;
            part.push(delivery);
            if bytes >= PART_BYTES {
                (is_posted, bytes) = (is_posted && self.send_part(to, &mut part), 0);
            }
        }
        // A snapshot that the link does not take is nowhere then but here: the session ends.
        match is_posted && (part.is_empty() || self.send_part(to, &mut part)) {
            true => PeerReply::Transferred(Box::new(snapshot)),
            false => PeerReply::Failed,
        }
    }

    /// Everything that the session is. `None`: it stays.
    async fn snapshot_session(
        &self,
        session: &Session,
        h: u32,
        to: SessionId,
    ) -> Option<(SessionSnapshot, Vec<Arc<Delivery>>)> {
        // The question may have been long on its way, and who asked has given up: then the session is not touched.
        let wanted = PeerRequest::IsTransferWanted { session: to.number };
        let Some(PeerReply::Done) = self.request_from(to.node, wanted, QUIET).await else {
            return None;
        };
        // The stanza that it began to send is handled, and what it sent after that was never read.
        session.control.without_reader().await;
        session.inbound.until_empty().await;
        // Stanzas that its last node forwards go before those that came here.
        while session.is_transferring_in() {
            tokio::time::sleep(LOOK).await;
        }
        // Somebody else may have asked for it meanwhile.
        if session.ended().is_some() || session.transfers_to().is_some() {
            return None;
        }
        let (packed, packing) = oneshot::channel();
        session.control.signal(session, |said| {
            said.transfer_out = Some(TransferRequest {
                to,
                h,
                snapshot: packed,
            })
        });
        packing.await.ok()
    }

    fn send_part(&self, to: SessionId, part: &mut Vec<Arc<Delivery>>) -> bool {
        self.send_or_queue(
            to.node,
            &PeerMessage::TransferPart {
                session: to.number,
                part: std::mem::take(part),
            },
        )
    }

    /// Nobody has taken the session over in time: is it this node's still? It is out of the table then.
    pub async fn close_unless_moved(&self, session: &Session, to: SessionId) -> bool {
        match self.close_for_certain(session).await {
            Ok(()) => true,
            Err(()) => !self.is_at(&session.jid, to),
        }
    }

    /// The table did not say in time whether a session has come here. It is taken out in any case: was it there?
    pub async fn close_and_check_arrived(&self, session: &Session) -> bool {
        self.close_for_certain(session).await.is_ok() || session.was_transferred_in()
    }

    /// `Err`: the table does not have it.
    async fn close_for_certain(&self, session: &Session) -> Result<(), ()> {
        loop {
            match self.cluster.close(&session.jid, session.id).await {
                Ok(_) | Err(ClusterError::Stopped) => return Ok(()),
                Err(ClusterError::Unknown) => return Err(()),
                Err(ClusterError::NoQuorum) => tokio::time::sleep(ASK_AGAIN).await,
            }
        }
    }

    /// Does the table have this session at the address?
    pub(super) fn is_at(&self, jid: &Jid, session: SessionId) -> bool {
        self.cluster
            .find(&jid.bare())
            .iter()
            .any(|entry| entry.session == session && entry.jid == *jid)
    }

    /// Stanzas for a session that has moved follow it.
    pub async fn forward_to(
        self: &Arc<Self>,
        to: SessionId,
        account: &BareJid,
        delivery: Arc<Delivery>,
    ) {
        let peer_message = PeerMessage::Forwarded {
            session: to.number,
            delivery: delivery.clone(),
        };
        if self.send_or_queue(to.node, &peer_message) {
            return;
        }
        match delivery.saved {
            Some(_) => _ = self.send_backlog_of(account),
            None if delivery.copy || delivery.is_acknowledged() => {}
            None => self.save_or_bounce(account, &delivery).await,
        }
    }

    /// Waits until every node knows that the session has moved, and what it sent here before has come. The
    /// nodes' answers come behind that on their links.
    pub async fn wait_until_all_know_move(&self, session: &Session) {
        let nodes = self.cluster.nodes();
        let others: Vec<NodeId> = nodes
            .iter()
            .copied()
            .filter(|node| *node != self.node)
            .collect();
        let ask = PeerRequest::WaitUntilMoved {
            jid: session.jid.clone(),
            from: session.id,
        };
        let asked = others
            .iter()
            .map(|node| self.request_from(*node, ask.clone(), KNOWN));
        // Nor does anybody here put anything into its mailbox any more.
        tokio::join!(join_all(asked), self.peers.fence.pass());
    }

    pub fn end_forwarding(&self, to: SessionId) {
        self.send_or_queue(to.node, &PeerMessage::ForwardingDone { session: to.number });
    }

    /// Answered once this node's table has another session at the address than `from`.
    pub(super) async fn wait_until_moved(&self, jid: &Jid, from: SessionId) {
        let until = Instant::now() + KNOWN;
        while self.is_at(jid, from) && Instant::now() < until {
            tokio::time::sleep(LOOK).await;
        }
        // A sender that looked before has sent by then.
        self.peers.fence.pass().await;
    }

    /// Waits for what the former node passes on, if it lives.
    pub fn finish_transfer_in_time(self: &Arc<Self>, session: &Arc<Session>) {
        let (router, session) = (Arc::downgrade(self), session.clone());
        tokio::spawn(async move {
            tokio::time::sleep(SETTLED).await;
            if let Some(router) = router.upgrade() {
                router.finish_transfer_in(&session, true);
            }
        });
    }

    /// Nothing more comes from where the session was. What it missed on the way waits in the store: it looks there
    /// if that is for it (delivery: first-willing-session), or if its former node went silent.
    pub(super) fn finish_transfer_in(self: &Arc<Self>, session: &Arc<Session>, is_late: bool) {
        let is_willing = session
            .presence()
            .is_some_and(|presence| presence.priority >= 0);
        let looks =
            is_willing && (is_late || self.first_willing(&session.jid.bare()) == Some(session.id));
        if session.finish_transfer_in(looks) && looks {
            self.read_or_release_backlog(session, true);
        }
    }

    /// Ends the session of the account that has hibernated longest on this node. False: none hibernates.
    pub async fn end_oldest_hibernating(
        self: &Arc<Self>,
        account: &BareJid,
        but: Option<&Jid>,
        limit: Duration,
    ) -> bool {
        let sessions = self.sessions_of(account).into_iter();
        let sleeping =
            sessions.filter(|s| s.control.is_hibernating() && but.is_none_or(|but| s.jid != *but));
        let Some(oldest) = sleeping.min_by_key(|session| session.last_heard()) else {
            return false;
        };
        self.end_session(oldest.id, End::Lost, limit).await;
        true
    }

    /// The same, on the other nodes, one after the other.
    pub async fn end_oldest_hibernating_elsewhere(
        &self,
        account: &BareJid,
        limit: Duration,
    ) -> bool {
        for node in self.nodes_of(account) {
            let ask = PeerRequest::EndOldestHibernating {
                account: account.clone(),
            };
            if let Some(PeerReply::Done) = self.request_from(node, ask, limit).await {
                return true;
            }
        }
        false
    }
}

fn is_known_by(session: &Session, id: &SmId) -> bool {
    session.sm_id.get().is_some_and(|known| **known == *id)
}

#[cfg(test)]
mod tests {
    use xmpp_core::{Stanza, Type};

    use super::*;

    #[test]
    fn all_that_is_on_its_way_here_has_one_bound() {
        let fetching = IncomingTransfers::default();
        let mut large = Delivery::new(Stanza::message(Type::Chat), 0);
        large.bytes = FETCHED_BYTES as u32;
        let large = Arc::new(large);
        let awaited: Vec<_> = (0..10)
            .filter_map(|session| fetching.begin(session))
            .collect();
        awaited
            .iter()
            .for_each(|awaited| fetching.receive_part(awaited.session, vec![large.clone()]));
        assert!(fetching.begin(10).is_none());
        let come = awaited.into_iter().filter_map(TransferSlot::take).count();
        assert_eq!(come, ALL_FETCHED_BYTES / FETCHED_BYTES);
        assert!(fetching.begin(10).is_some());
        assert_eq!(fetching.0.lock().bytes, 0);
    }
}
