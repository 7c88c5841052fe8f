//! Requests between nodes. Each has a number and a timeout, and callers must tolerate a missing
//! reply.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use ahash::HashMap;
use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_base::future::Fut;
use parking_lot::Mutex;
use tokio::sync::oneshot;
use tokio::time::{Instant, sleep_until};
use xmpp_core::BareJid;

use super::{PeerMessage, PeerReply, PeerRequest, Peers};
use crate::Router;
use crate::account_cache::{Confirmation, PeerCaches};

/// Maximum requests that await a reply.
const LIMIT: usize = 16_384;
/// How long a change waits for other nodes to confirm its invalidation. The invalidation stays
/// queued for a node that is slower.
const INVALIDATION_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Default)]
pub struct PendingRequests {
    next: AtomicU64,
    waiting: Mutex<HashMap<u64, (NodeId, oneshot::Sender<PeerReply>)>>,
}

impl PendingRequests {
    fn begin(&self, whom: NodeId) -> Option<(u64, oneshot::Receiver<PeerReply>)> {
        let mut waiting = self.waiting.lock();
        if waiting.len() >= LIMIT {
            return None;
        }
        let number = self.next.fetch_add(1, Ordering::Relaxed);
        let (sender, receiver) = oneshot::channel();
        waiting.insert(number, (whom, sender));
        Some((number, receiver))
    }

    pub(super) fn answer(&self, from: NodeId, number: u64, told: PeerReply) {
        let mut waiting = self.waiting.lock();
        if waiting.get(&number).is_some_and(|(whom, _)| *whom == from)
            && let Some((_, asker)) = waiting.remove(&number)
        {
            let _ = asker.send(told);
        }
    }

    fn forget(&self, number: u64) {
        self.waiting.lock().remove(&number);
    }

    /// Fails the pending requests to a failed node.
    pub fn node_down(&self, node: NodeId) {
        self.waiting.lock().retain(|_, (whom, _)| *whom != node);
    }
}

impl Peers<'_> {
    /// Sends a request to another node. Returns `None` if it cannot be sent, times out, or the node
    /// fails.
    pub(crate) async fn request_from(
        self,
        node: NodeId,
        ask: PeerRequest,
        limit: Duration,
    ) -> Option<PeerReply> {
        let Some((number, told)) = self.state().requests.begin(node) else {
            if let PeerRequest::InvalidateAccounts { accounts } = ask
                && !accounts.is_empty()
            {
                self.send_invalidation(node, accounts);
            }
            return None;
        };
        let is_sent = self.send_or_queue(
            node,
            &PeerMessage::Request {
                number,
                request: ask,
            },
        );
        // A node that has stopped stays in the table until it is declared down.
        let told = if is_sent && !self.state().stop_notices.has_stopped(node) {
            tokio::time::timeout(limit, told)
                .await
                .ok()
                .and_then(Result::ok)
        } else {
            None
        };
        self.state().requests.forget(number);
        told
    }

    /// Invalidates accounts on another node without a reply. If the link is full, the retry queue
    /// sends the invalidation later.
    fn send_invalidation(self, node: NodeId, accounts: Vec<BareJid>) {
        let message = PeerMessage::Request {
            number: u64::MAX,
            request: PeerRequest::ResyncAccounts { accounts },
        };
        self.send_or_queue(node, &message);
    }

    /// Waits until the other nodes have read everything that this node has sent so far. For a node
    /// that does not respond, it waits a second, and until its lease has expired.
    pub async fn until_all_have_read(self) {
        self.invalidate(Vec::new(), Confirmation::AllNodes).await;
    }

    /// Invalidates accounts on all other nodes that are up. Those with a lease are always awaited.
    async fn invalidate(self, accounts: Vec<BareJid>, awaited: Confirmation) {
        let mut invalidation = self.state().leases.begin_invalidation();
        let mut others = self.router.cluster.nodes().to_vec();
        others.retain(|node| *node != self.router.node);
        if awaited == Confirmation::SessionNodes {
            let mut awaited = invalidation.holders.clone();
            awaited.extend(accounts.iter().flat_map(|account| self.nodes_of(account)));
            for node in others.extract_if(.., |node| !awaited.contains(node)) {
                self.send_invalidation(node, accounts.clone());
            }
        }
        let request = PeerRequest::InvalidateAccounts { accounts };
        let deadline = Instant::now() + INVALIDATION_TIMEOUT;
        let replies = self.request_from_each(&others, &request, INVALIDATION_TIMEOUT);
        // A node invalidates its cache before it can fail the request.
        invalidation.confirmed = replies.await.into_iter().map(|(node, _)| node).collect();
        let (heard, of) = (invalidation.confirmed.len(), others.len());
        if heard < of {
            tracing::debug!(
                heard,
                of,
                "not all nodes confirmed an account invalidation in time"
            );
        }
        let is_silent = |node| !invalidation.confirmed.contains(node) && self.is_running(*node);
        let has_silent_node = others.iter().any(is_silent);
        invalidation.end().await;
        // A full link fails the request at once, but its node still uses what it has just read.
        if has_silent_node {
            sleep_until(deadline).await;
        }
    }

    /// Sends a request to several nodes concurrently, and returns the replies that arrive in time.
    pub(crate) async fn request_from_all(
        self,
        nodes: &[NodeId],
        ask: &PeerRequest,
        limit: Duration,
    ) -> Vec<PeerReply> {
        let replies = self.request_from_each(nodes, ask, limit).await;
        replies.into_iter().map(|(_, reply)| reply).collect()
    }

    /// Like [`Peers::request_from_all`], with the node of each reply.
    pub(super) async fn request_from_each(
        self,
        nodes: &[NodeId],
        ask: &PeerRequest,
        limit: Duration,
    ) -> Vec<(NodeId, PeerReply)> {
        let asked = nodes
            .iter()
            .map(|node| self.request_from(*node, ask.clone(), limit));
        let replies = join_all(asked).await.into_iter().zip(nodes);
        replies
            .filter_map(|(reply, node)| Some((*node, reply?)))
            .collect()
    }
}

/// Invalidates the account caches of all other nodes that are up.
pub struct PeerInvalidation(Weak<Router>);

impl PeerInvalidation {
    pub fn of(router: &Arc<Router>) -> Arc<PeerInvalidation> {
        Arc::new(PeerInvalidation(Arc::downgrade(router)))
    }
}

impl PeerCaches for PeerInvalidation {
    fn invalidate(&self, accounts: Vec<BareJid>, awaited: Confirmation) -> Fut<'static, ()> {
        let has_peers =
            |router: &Arc<Router>| !router.peers().is_alone() || router.peers().has_lease_holders();
        match self.0.upgrade().filter(has_peers) {
            Some(router) if !accounts.is_empty() => {
                Box::pin(async move { router.peers().invalidate(accounts, awaited).await })
            }
            _ => Box::pin(std::future::ready(())),
        }
    }
}
