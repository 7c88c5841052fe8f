//! Leases, under which a node can rely on its cached data although other nodes write.
//!
//! A node holds a lease while every other node has recently granted it one. A writer answers its
//! client only when each holder has confirmed the invalidation, or the holder's lease has expired.
//! The next grant then tells that holder to distrust everything that it has read so far.
//!
//! A node that is down may only be partitioned or paused, and can still write. There are therefore no
//! leases until it has returned, or is removed.
//!
//! Leases are renewed only while they are used, so an idle cluster sends nothing.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_base::task::{NextStep, StepResult};
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout};

use super::{PeerReply, PeerRequest, Peers};
use crate::Router;
use crate::account_cache::renewal::LIFETIME;

/// The time for which a writer honors a grant, and so its longest wait for an unresponsive node.
const GRANTED: Duration = Duration::from_secs(2);
/// The time for which the holder uses it, from its request. The rest allows for unequal clock rates.
const HELD: Duration = Duration::from_millis(1_900);
const RENEW_BEFORE: Duration = Duration::from_millis(500);
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);
/// A node that was removed may write until it learns of that.
const AFTER_DEPARTURE: Duration = Duration::from_secs(30);
/// Routing checks the lease at this interval, and waits for its renewal for at most as long.
pub(crate) const LEASE_MARGIN: Duration = Duration::from_millis(100);
/// Younger data needs no lease, because a writer waits a second for a node that does not confirm.
const RECENT: Duration = Duration::from_millis(900);

#[derive(Default)]
pub struct CacheLeases {
    granted: Mutex<BTreeMap<NodeId, Grant>>,
    held: Mutex<Held>,
    pub(super) renewal_wanted: Arc<Notify>,
    renewal_ended: Notify,
}

struct Grant {
    at: Instant,
    /// Whether the holder has confirmed every invalidation since.
    is_intact: bool,
}

#[derive(Default)]
struct Held {
    /// The nodes that were up at the last check.
    nodes: Arc<[NodeId]>,
    /// The end of the lease that all of them have granted.
    until: Option<Instant>,
    /// The last time at which this node learned that it may have missed an invalidation.
    interrupted: Option<Instant>,
    /// Whether the last renewal has failed.
    has_failed: bool,
}

/// An invalidation of data that is already committed. Dropping it revokes the leases of the holders
/// that have not confirmed it.
#[must_use]
pub(super) struct Invalidation<'a> {
    leases: &'a CacheLeases,
    pub holders: Vec<NodeId>,
    pub confirmed: Vec<NodeId>,
}

impl CacheLeases {
    /// A node that gets its first grant after this call reads the committed data.
    pub(super) fn begin_invalidation(&self) -> Invalidation<'_> {
        let mut granted = self.granted.lock();
        granted.retain(|_, grant| grant.is_intact || grant.at.elapsed() < GRANTED);
        Invalidation {
            leases: self,
            holders: granted.keys().copied().collect(),
            confirmed: Vec::new(),
        }
    }
}

impl Invalidation<'_> {
    /// Waits until no node can use the old data.
    pub async fn end(mut self) {
        if let Some(expiry) = self.revoke_unconfirmed() {
            sleep_until(expiry).await;
        }
    }

    /// Returns the time at which the last revoked lease expires.
    fn revoke_unconfirmed(&mut self) -> Option<Instant> {
        let (mut granted, mut expiry) = (self.leases.granted.lock(), None);
        for node in self.holders.drain(..) {
            if let Some(grant) = granted.get_mut(&node) {
                grant.is_intact &= self.confirmed.contains(&node);
                expiry = expiry.max((!grant.is_intact).then(|| grant.at + GRANTED));
            }
        }
        expiry
    }
}

impl Drop for Invalidation<'_> {
    fn drop(&mut self) {
        self.revoke_unconfirmed();
    }
}

impl Peers<'_> {
    /// Returns whether another node may rely on its caches, and so needs their invalidations.
    pub fn has_lease_holders(self) -> bool {
        !self.state().leases.granted.lock().is_empty()
    }

    /// Revokes the lease of a node to which an invalidation could not be sent.
    pub fn revoke_lease(self, node: NodeId) {
        if let Some(grant) = self.state().leases.granted.lock().get_mut(&node) {
            grant.is_intact = false;
        }
    }

    /// Makes all other nodes distrust their caches, for a change that has no invalidation. The result
    /// completes when they do, and may be dropped.
    pub fn revoke_all_leases(self) -> impl Future<Output = ()> + use<> {
        let expiry = self
            .state()
            .leases
            .begin_invalidation()
            .revoke_unconfirmed();
        async move {
            if let Some(expiry) = expiry {
                sleep_until(expiry).await;
            }
        }
    }

    /// Revokes the leases of nodes that have not confirmed a change, and waits until they expire.
    pub(crate) async fn end_leases_of(self, nodes: &[NodeId]) {
        let mut invalidation = self.state().leases.begin_invalidation();
        invalidation.holders.retain(|node| nodes.contains(node));
        invalidation.end().await;
    }

    /// Returns the time before which cached data may lack a change that another node has confirmed
    /// to its client, if there is such data.
    pub(crate) async fn outdated_before(self, is_partitioned: bool) -> Option<Instant> {
        let (router, leases) = (self.router, &self.state().leases);
        let renewed = leases.renewal_ended.notified();
        let mut is_held = router.holds_lease_for(LEASE_MARGIN);
        // The lease of an idle node has expired, and costs less to renew than the data to read.
        if !is_held && !router.cluster.has_down_node() && !leases.held.lock().has_failed {
            let _ = timeout(LEASE_MARGIN, renewed).await;
            is_held = router.holds_lease_for(LEASE_MARGIN);
        }
        let now = Instant::now();
        if is_held {
            let interrupted = leases.held.lock().interrupted?;
            // By then, everything from before the interruption has expired.
            (now < interrupted + LIFETIME).then(|| interrupted.min(now - RECENT))
        } else if is_partitioned || !router.cluster.nodes().contains(&router.node) {
            // No writer waits for a node that is down.
            Some(now)
        } else {
            Some(now - RECENT)
        }
    }

    /// Answers the request of the node `to` for a lease.
    pub(super) fn grant_lease(self, to: NodeId) -> PeerReply {
        let (renewal, at) = (&self.router.accounts.renewal, Instant::now());
        if !self.router.cluster.nodes().contains(&to) || !renewal.is_settled_since(at) {
            return PeerReply::Failed;
        }
        let is_intact = true;
        let earlier = (self.state().leases.granted.lock()).insert(to, Grant { at, is_intact });
        match earlier {
            Some(grant) if grant.is_intact && renewal.is_settled_since(grant.at) => PeerReply::Done,
            _ => PeerReply::NewLease,
        }
    }
}

impl Router {
    /// Returns whether this node is alone or holds a lease. Renews one that ends soon.
    pub(crate) fn holds_lease(&self) -> bool {
        // With a shared cache there are no audits, which find the writers outside the cluster.
        (self.accounts.shared().is_none() || *self.observe_nodes().0 == [self.node])
            && self.holds_lease_for(Duration::ZERO)
    }

    fn holds_lease_for(&self, time: Duration) -> bool {
        let (nodes, until) = self.observe_nodes();
        if *nodes == [self.node] {
            return !self.cluster.has_down_node();
        }
        let now = Instant::now();
        if until < Some(now + RENEW_BEFORE) {
            self.peers.leases.renewal_wanted.notify_one();
        }
        until > Some(now + time)
    }

    /// Returns the nodes that are up, and the end of the lease. A change of the nodes ends it.
    pub(super) fn observe_nodes(&self) -> (Arc<[NodeId]>, Option<Instant>) {
        let mut held = self.peers.leases.held.lock();
        let nodes = self.cluster.nodes();
        if held.nodes != nodes {
            if held.nodes.iter().any(|node| !nodes.contains(node)) {
                let renewal = &self.accounts.renewal;
                renewal.distrust_until(Instant::now() + AFTER_DEPARTURE);
            }
            (held.nodes, held.until) = (nodes.clone(), None);
        }
        (nodes, held.until)
    }
}

/// Asks all other nodes for a lease.
pub(super) async fn renew(router: Arc<Router>) -> StepResult {
    let (asked, (nodes, until)) = (Instant::now(), router.observe_nodes());
    let mut others = nodes.to_vec();
    others.retain(|node| *node != router.node);
    if until >= Some(asked + RENEW_BEFORE) || others.is_empty() {
        return Ok(NextStep::Regular);
    }
    if router.cluster.has_down_node() {
        return Ok(NextStep::Pause(REPLY_TIMEOUT));
    }
    let request = PeerRequest::Lease { to: router.node };
    let replies = router
        .peers()
        .request_from_all(&others, &request, REPLY_TIMEOUT)
        .await;
    let count = |is_wanted: fn(&&PeerReply) -> bool| replies.iter().filter(is_wanted).count();
    let renewed = count(|reply| matches!(reply, PeerReply::Done));
    let mut held = router.peers.leases.held.lock();
    // A missing reply may have been a new lease too.
    if renewed < others.len() {
        router.accounts.renewal.distrust_until(Instant::now());
        router.accounts.renewal.record_loss();
        held.interrupted = Some(Instant::now());
    }
    held.has_failed = renewed + count(|reply| matches!(reply, PeerReply::NewLease)) < others.len();
    router.peers.leases.renewal_ended.notify_waiters();
    if held.has_failed {
        return Ok(NextStep::Pause(REPLY_TIMEOUT));
    }
    if held.nodes == nodes {
        held.until = Some(asked + HELD);
    }
    Ok(NextStep::Regular)
}
