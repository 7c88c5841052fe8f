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

    /// Waits until the other nodes have read everything that this node has sent so far, for at most
    /// one second.
    pub async fn until_all_have_read(self) {
        let others: Vec<NodeId> = self
            .router
            .cluster
            .nodes()
            .iter()
            .copied()
            .filter(|node| *node != self.router.node)
            .collect();
        self.request_from_all(
            &others,
            &PeerRequest::InvalidateAccounts {
                accounts: Vec::new(),
            },
            INVALIDATION_TIMEOUT,
        )
        .await;
    }

    /// Sends a request to several nodes concurrently, and returns the replies that arrive in time.
    pub(crate) async fn request_from_all(
        self,
        nodes: &[NodeId],
        ask: &PeerRequest,
        limit: Duration,
    ) -> Vec<PeerReply> {
        let asked = nodes
            .iter()
            .map(|node| self.request_from(*node, ask.clone(), limit));
        join_all(asked).await.into_iter().flatten().collect()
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
        let Some(router) = self
            .0
            .upgrade()
            .filter(|router| !router.peers().is_alone() && !accounts.is_empty())
        else {
            return Box::pin(std::future::ready(()));
        };
        Box::pin(async move {
            let nodes = router.cluster.nodes();
            let mut others: Vec<NodeId> = nodes
                .iter()
                .copied()
                .filter(|node| *node != router.node)
                .collect();
            if awaited == Confirmation::SessionNodes {
                let peers = router.peers();
                let with_sessions: Vec<NodeId> = accounts
                    .iter()
                    .flat_map(|account| peers.nodes_of(account))
                    .collect();
                for node in others.extract_if(.., |node| !with_sessions.contains(node)) {
                    peers.send_invalidation(node, accounts.clone());
                }
            }
            let heard = router
                .peers()
                .request_from_all(
                    &others,
                    &PeerRequest::InvalidateAccounts { accounts },
                    INVALIDATION_TIMEOUT,
                )
                .await;
            if heard.len() < others.len() {
                let heard = heard.len();
                let of = others.len();
                tracing::debug!(
                    heard,
                    of,
                    "not all nodes confirmed an account invalidation in time"
                );
            }
        })
    }
}
