//! Checks that this node has received the invalidations of all account changes, so that its cached
//! accounts can be renewed (`account_cache/renewal.rs`).
//!
//! The database reports which processes have written to it. The audit passes if each of them is a
//! node of this cluster that confirms its invalidations. A node's reply is behind its invalidations
//! on the link, and is not sent while its retry queue has any. A crashed node, a partitioned node
//! and a server outside the cluster all fail to reply.
//!
//! A node whose commit is in doubt, or whose caller was cancelled, neither confirms nor renews
//! until two minutes after the outcome is known. Audits also fail for up to 30 seconds when a node
//! that has just written joins or leaves, so each account in use is then read once or twice.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use meerkat_base::task::{NextStep, StepResult, Worker};
use meerkat_storage::{StoreError, WriteCounts, WriterId};
use tokio::time::Instant;

use super::{PeerReply, PeerRequest, Peers};
use crate::Router;
use crate::account_cache::renewal::AUDIT_INTERVAL;

const REPLY_TIMEOUT: Duration = Duration::from_secs(3);

/// The observations of one audit.
#[derive(Default)]
pub struct Audit {
    has_run: bool,
    counts: WriteCounts,
    /// The other processes that have written since the audit before.
    writers: BTreeSet<WriterId>,
    /// The nodes that were up.
    nodes: Arc<[NodeId]>,
}

impl Worker<Router> for Audit {
    /// Audits, and fits the cache to the number of sessions.
    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        let (begun, mut failure) = (Instant::now(), None);
        router.accounts.fit_to(router.sessions.len());
        // With a shared cache, entries are validated against it at each use.
        if router.accounts.shared().is_none() {
            match router.peers().audit(self).await {
                Ok(has_passed) => router.accounts.renewal.record_audit(begun, has_passed),
                Err(error) => {
                    router.accounts.renewal.distrust_until(Instant::now());
                    tracing::debug!(%error, "failed to audit the account cache");
                    failure = Some(error);
                }
            }
        }
        NextStep::After(AUDIT_INTERVAL.saturating_sub(begun.elapsed())).despite(failure)
    }
}

impl Peers<'_> {
    /// Returns whether the audit has passed, and replaces `previous` with its observations.
    async fn audit(self, previous: &mut Audit) -> Result<bool, StoreError> {
        let (nodes, _) = self.router.observe_nodes();
        let counts = self.router.store.write_counts().await?;
        let own = self.router.store.writer_id();
        let writers: BTreeSet<WriterId> = counts
            .iter()
            .filter(|(id, count)| **id != own && previous.counts.get(*id) != Some(*count))
            .map(|(id, _)| *id)
            .collect();
        // A writer is asked twice, because its first reply may fall between a commit and its
        // invalidation.
        let mut unconfirmed = &writers | &previous.writers;
        if !unconfirmed.is_empty() {
            let confirmed = self.confirmed_writers(nodes.to_vec()).await;
            // The first audit also finds the writes from before this process started.
            if previous.has_run && writers.iter().any(|id| !confirmed.contains_key(id)) {
                self.router.accounts.renewal.distrust_until(Instant::now());
            }
            // A node that has just joined may have written while it had no peers to notify.
            let is_steady = |node| previous.nodes.contains(node);
            unconfirmed.retain(|id| !confirmed.get(id).is_some_and(is_steady));
        }
        if !unconfirmed.is_empty() {
            let writers = unconfirmed.len();
            tracing::debug!(
                writers,
                "not renewing cached accounts: writers did not confirm their invalidations"
            );
        }
        *previous = Audit {
            has_run: true,
            counts,
            writers,
            nodes,
        };
        Ok(unconfirmed.is_empty())
    }

    /// Returns those `nodes` that confirm their invalidations, by their writer IDs.
    async fn confirmed_writers(self, mut nodes: Vec<NodeId>) -> BTreeMap<WriterId, NodeId> {
        let own = self.router.node;
        if !nodes.contains(&own) {
            return BTreeMap::new();
        }
        nodes.retain(|node| *node != own);
        let request = PeerRequest::ConfirmInvalidations { to: own };
        let replies = self
            .request_from_each(&nodes, &request, REPLY_TIMEOUT)
            .await;
        let writer_id = |(node, reply)| match reply {
            PeerReply::Writer(id) => Some((id, node)),
            _ => None,
        };
        replies.into_iter().filter_map(writer_id).collect()
    }

    /// Answers the audit of the node `to`. Invalidations are sent only to nodes that are up.
    pub(super) fn confirm_invalidations(self, to: NodeId) -> PeerReply {
        let router = self.router;
        if router.cluster.nodes().contains(&to)
            && router.accounts.renewal.is_settled_since(Instant::now())
        {
            PeerReply::Writer(router.store.writer_id())
        } else {
            PeerReply::Failed
        }
    }
}
