//! Resumption of another node's session on this node: that node sends a snapshot, from which this
//! node restores the session (delivery: resume-whole).
//!
//! The session table decides ownership, by `take_over`. Until then the session belongs to its
//! previous node, which ends it if it is not taken over in time.
//!
//! Before the previous node touches the session, it asks whether the client is still waiting: the
//! request may have been delayed, and the client may be back there by now. A node that no longer
//! has the session names the node that may have it, because the requester's table can lag. A
//! request for a session whose snapshot was already taken is rejected, so no resumption waits for
//! another.
//!
//! If the client's `h` is too high, the session still moves, and the node that has the client's
//! stream reports the error.

use std::sync::Arc;
use std::time::Duration;

use ahash::HashMap;
use cluster::{ClusterError, NodeId, SessionId};
use futures_util::StreamExt;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;
use meerkat_base::task::Task;
use parking_lot::Mutex;
use smallvec::SmallVec;
use tokio::sync::oneshot;
use tokio::time::Instant;
use xmpp_core::sm::SmId;
use xmpp_core::{BareJid, Jid};

use super::{PeerMessage, PeerReply, PeerRequest, Peers, SessionNumber};
use crate::session::control::TransferRequest;
use crate::session::transfer::SessionSnapshot;
use crate::session::{Delivery, Session};

/// Time for the client's in-flight stanzas to be handled; otherwise the session stays. Shorter than
/// the requesting node's timeout.
pub(super) const QUIESCE_TIMEOUT: Duration = Duration::from_secs(4);
/// Approximate size of the stanzas in one `TransferPart` message.
const PART_BYTES: usize = 256 * 1024;
/// Maximum concurrent incoming transfers. The next two constants limit the bytes of one, and of
/// all.
const MAX_TRANSFERS: usize = 4_096;
const FETCHED_BYTES: usize = 32 * 1024 * 1024;
const ALL_FETCHED_BYTES: usize = 256 * 1024 * 1024;
/// How long other nodes may take to learn of a transfer. Stanzas that they send later are still
/// forwarded, but may be reordered.
const MOVE_PROPAGATION_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a session waits for its previous node to finish forwarding.
const FORWARDING_TIMEOUT: Duration = Duration::from_secs(3);
/// Polling interval for the session table and the state of a transfer.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// Interval between attempts to close a session while there is no quorum. There is no limit on
/// attempts, because guessing the outcome would duplicate or lose the session's stanzas.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

/// The stanzas received for incoming transfers, by the session's new number.
#[derive(Default)]
pub struct IncomingTransfers(Mutex<AllTransfers>);

#[derive(Default)]
struct AllTransfers {
    sessions: HashMap<SessionNumber, PartialTransfer>,
    bytes: usize,
}

#[derive(Default)]
struct PartialTransfer {
    deliveries: Vec<Arc<Delivery>>,
    bytes: usize,
}

/// A session that another node has handed over.
pub struct ReceivedSession {
    /// The session's state.
    pub snapshot: SessionSnapshot,
    /// The session's stanzas: first the unacknowledged ones, then those held back, then the
    /// mailbox.
    pub deliveries: Vec<Arc<Delivery>>,
}

impl AllTransfers {
    fn remove(&mut self, session: SessionNumber) -> Option<PartialTransfer> {
        let coming = self.sessions.remove(&session)?;
        self.bytes -= coming.bytes;
        Some(coming)
    }
}

/// A slot for an incoming transfer, released when dropped.
struct TransferSlot<'a> {
    fetching: &'a IncomingTransfers,
    session: SessionNumber,
}

impl TransferSlot<'_> {
    /// Takes the received stanzas. Returns `None` if they exceeded a size limit.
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
    fn begin(&self, session: SessionNumber) -> Option<TransferSlot<'_>> {
        let mut coming = self.0.lock();
        // Reserve the remaining capacity for transfers in progress. A session that is rejected now
        // stays intact on its node.
        if coming.sessions.len() >= MAX_TRANSFERS || coming.bytes > ALL_FETCHED_BYTES / 2 {
            return None;
        }
        coming.sessions.insert(session, PartialTransfer::default());
        Some(TransferSlot {
            fetching: self,
            session,
        })
    }

    /// Returns whether a client is still waiting for this transfer.
    pub(super) fn is_wanted(&self, session: SessionNumber) -> bool {
        self.0.lock().sessions.contains_key(&session)
    }

    /// Adds stanzas to a transfer. They are dropped if the transfer was abandoned; the previous
    /// node then ends the session.
    pub(super) fn receive_part(&self, session: SessionNumber, part: Vec<Arc<Delivery>>) {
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
        if there.bytes <= FETCHED_BYTES && *bytes <= ALL_FETCHED_BYTES {
            there.deliveries.extend(part)
        } else {
            drop(coming.remove(session))
        }
    }
}

impl Peers<'_> {
    /// Requests the session with this ID from the nodes that may have it, to continue as `to`, and
    /// waits for its snapshot and stanzas. `h` is `None` in a handover.
    pub async fn fetch_session(
        self,
        account: &BareJid,
        sm_id: &str,
        h: Option<u32>,
        to: SessionId,
        limit: Duration,
    ) -> Option<ReceivedSession> {
        let mut nodes = self.nodes_with(account, &SmId::parse(sm_id)?);
        if nodes.is_empty() {
            return None;
        }
        let awaited = self.state().transfers.begin(to.number)?;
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
                // That node's table may be newer than ours. Each node is queried only once.
                Some(PeerReply::MayBeAt(others)) => {
                    let up = self.router.cluster.nodes();
                    for node in others
                        .into_iter()
                        .filter(|node| *node != self.router.node && up.contains(node))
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
        let snapshot = *snapshot?;
        let deliveries = awaited.take()?;
        let is_whole = snapshot.queued() <= deliveries.len();
        (is_whole && snapshot.jid.bare() == *account).then_some(ReceivedSession {
            snapshot,
            deliveries,
        })
    }

    /// Returns the other nodes that may have the session with this ID: those with sessions of the
    /// account, its original node (which the local table may not list yet), and the node to which
    /// it is being transferred from here.
    fn nodes_with(self, account: &BareJid, id: &SmId) -> SmallVec<NodeId, 2> {
        let mut nodes = self.nodes_of(account);
        let leaving = self
            .router
            .local_sessions_of(account)
            .into_iter()
            .filter(|session| session.has_sm_id(id));
        let further = leaving
            .filter_map(|session| session.transfers_to())
            .map(|to| to.node);
        let up = self.router.cluster.nodes();
        let began =
            Some(NodeId(id.node())).filter(|node| *node != self.router.node && up.contains(node));
        for node in further.chain(began) {
            if !nodes.contains(&node) {
                nodes.push(node);
            }
        }
        nodes
    }

    /// Hands a local session over to another node.
    pub(super) async fn transfer_session(
        self,
        sm_id: &str,
        account: &BareJid,
        h: Option<u32>,
        to: SessionId,
    ) -> PeerReply {
        let Some(id) = SmId::parse(sm_id) else {
            return PeerReply::Failed;
        };
        if h.is_some() {
            self.until_handover_ends(account, &id).await;
        }
        let Some(session) = self.router.local_resumable(account, &id) else {
            return PeerReply::MayBeAt(self.nodes_with(account, &id).into_vec());
        };
        let packing = tokio::time::timeout(QUIESCE_TIMEOUT, self.snapshot_session(&session, h, to));
        let Ok(Some((snapshot, deliveries))) = packing.await else {
            if h.is_none() || !session.is_in_handover() {
                return PeerReply::Failed;
            }
            self.until_handover_ends(account, &id).await;
            return PeerReply::MayBeAt(self.nodes_with(account, &id).into_vec());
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
        // If the link does not accept the snapshot, it exists only on this node, and the session
        // ends.
        if is_posted && (part.is_empty() || self.send_part(to, &mut part)) {
            PeerReply::Transferred(Box::new(snapshot))
        } else {
            PeerReply::Failed
        }
    }

    /// Takes a snapshot of the session and its stanzas. Returns `None` if the session stays on this
    /// node.
    async fn snapshot_session(
        self,
        session: &Session,
        h: Option<u32>,
        to: SessionId,
    ) -> Option<(SessionSnapshot, Vec<Arc<Delivery>>)> {
        // The request may have been delayed and since abandoned. In that case leave the session
        // untouched.
        let wanted = PeerRequest::IsTransferWanted { session: to.number };
        let Some(PeerReply::Done) = self.request_from(to.node, wanted, QUIESCE_TIMEOUT).await
        else {
            return None;
        };
        // Finish handling the stanzas already read. Anything that the client sent later stays
        // unread.
        session.control.without_reader().await;
        session.inbound.until_empty().await;
        // Wait for an incoming transfer to finish, because forwarded stanzas precede those that
        // arrived here.
        while session.is_transferring_in() {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        // Another node may have requested the session in the meantime.
        if session.ended().is_some() || session.transfers_to().is_some() {
            return None;
        }
        self.state().recent_transfers.add(session.jid.bare());
        let (packed, packing) = oneshot::channel();
        session.control.signal(session, |said| {
            // A client's request overrides a handover.
            if h.is_some() || said.transfer_out.is_none() {
                said.transfer_out = Some(TransferRequest {
                    to,
                    h,
                    snapshot: packed,
                });
            }
        });
        packing.await.ok()
    }

    fn send_part(self, to: SessionId, part: &mut Vec<Arc<Delivery>>) -> bool {
        self.send_or_queue(
            to.node,
            &PeerMessage::TransferPart {
                session: to.number,
                part: std::mem::take(part),
            },
        )
    }

    /// Removes a session that was not taken over in time from the session table. Returns whether it
    /// still belonged to this node.
    pub async fn close_unless_moved(self, session: &Session, to: SessionId) -> bool {
        match self.close_with_retries(session).await {
            Ok(()) => true,
            Err(()) => !self.is_at(&session.jid, to),
        }
    }

    /// Removes a session whose takeover was not confirmed in time from the session table. Returns
    /// whether the takeover had been applied.
    pub async fn close_and_check_arrived(self, session: &Session) -> bool {
        self.close_with_retries(session).await.is_ok() || session.was_transferred_in()
    }

    /// Removes the session from the table, retrying until there is a quorum. Fails if the table
    /// does not have it.
    async fn close_with_retries(self, session: &Session) -> Result<(), ()> {
        loop {
            match self.router.cluster.close(&session.jid, session.id).await {
                Ok(_) | Err(ClusterError::Stopped) => return Ok(()),
                Err(ClusterError::Unknown) => return Err(()),
                Err(ClusterError::NoQuorum) => tokio::time::sleep(RETRY_INTERVAL).await,
            }
        }
    }

    /// Returns whether the session table lists this session under this JID.
    pub fn is_at(self, jid: &Jid, session: SessionId) -> bool {
        self.router
            .cluster
            .find(&jid.bare())
            .iter()
            .any(|entry| entry.session == session && entry.jid == *jid)
    }

    /// Forwards a stanza to a transferred session. If the link does not accept it, the stanza is
    /// rerouted.
    pub async fn forward_to(self, to: SessionId, account: &BareJid, delivery: Arc<Delivery>) {
        let peer_message = PeerMessage::Forwarded {
            session: to.number,
            delivery: delivery.clone(),
        };
        if self.send_or_queue(to.node, &peer_message) {
            return;
        }
        match delivery.saved {
            Some(_) => _ = self.router.send_backlog_of(account),
            None if delivery.copy || delivery.is_acknowledged() => {}
            None => self.router.save_or_bounce(account, &delivery).await,
        }
    }

    /// Waits until every node has learned of the transfer, and the stanzas that it sent here
    /// earlier have arrived. Each node's reply follows those stanzas on its link. Returns false if
    /// a node did not reply in time.
    pub async fn wait_until_all_know_move(self, session: &Session) -> bool {
        let nodes = self.router.cluster.nodes();
        let others: Vec<NodeId> = nodes
            .iter()
            .copied()
            .filter(|node| *node != self.router.node)
            .collect();
        let ask = PeerRequest::WaitUntilMoved {
            jid: session.jid.clone(),
            from: session.id,
        };
        let asked = others
            .iter()
            .map(|node| self.request_from(*node, ask.clone(), MOVE_PROPAGATION_TIMEOUT));
        // Also wait for local senders that are about to put a stanza into the old mailbox.
        let (replies, _) = tokio::join!(join_all(asked), self.state().fence.pass());
        let is_done = |reply: &Option<PeerReply>| matches!(reply, Some(PeerReply::Done));
        replies.iter().all(is_done)
    }

    /// Notifies the session's new node that forwarding has finished.
    pub fn end_forwarding(self, to: SessionId) {
        self.send_or_queue(to.node, &PeerMessage::ForwardingDone { session: to.number });
    }

    /// Waits until this node's session table no longer lists `from` under this JID.
    pub(super) async fn wait_until_moved(self, jid: &Jid, from: SessionId) {
        let until = Instant::now() + MOVE_PROPAGATION_TIMEOUT;
        while self.is_at(jid, from) && Instant::now() < until {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        // Wait for senders that looked up the old location.
        self.state().fence.pass().await;
    }

    /// Schedules the end of an incoming transfer, in case the previous node never reports that
    /// forwarding has finished.
    pub fn finish_transfer_in_time(self, session: &Arc<Session>) {
        let router = Arc::downgrade(self.router);
        let session = session.clone();
        Task::isolated("transfer timeout").spawn(async move {
            tokio::time::sleep(FORWARDING_TIMEOUT).await;
            if let Some(router) = router.upgrade() {
                router.peers().finish_transfer_in(&session, true);
            }
        });
    }

    /// Completes an incoming transfer. Messages that the session missed in transit are in the
    /// store, so it reads the backlog if it is the first eligible session
    /// (delivery: first-willing-session), or if its previous node timed out.
    pub(super) fn finish_transfer_in(self, session: &Arc<Session>, is_late: bool) {
        let looks = session.is_willing()
            && (is_late
                || session.has_missed_messages()
                || self.router.first_willing(&session.jid.bare()) == Some(session.id));
        if session.finish_transfer_in(looks) && looks {
            self.router.read_or_release_backlog(session, true);
        }
        self.update_outdated_presence(session);
    }

    /// Like `end_oldest_hibernating`, but tries the other nodes in turn.
    pub async fn end_oldest_hibernating_elsewhere(
        self,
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

#[cfg(test)]
mod tests {
    use xmpp_core::{Stanza, Type};

    use super::*;

    #[test]
    fn incoming_transfers_share_one_size_limit() {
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
