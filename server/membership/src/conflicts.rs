//! Decides what a member does when its history differs from another node's (delivery: one-history).
//!
//! The `cluster` crate has already isolated the two from each other. A node without a quorum
//! therefore cannot serve, and only says why. Of two quorums, the one with the lower rank stops.
//!
//! A node without a quorum keeps Raft running, since the rest of its own quorum may return.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use cluster::{Conflict, NodeId};
use meerkat_base::task::{NextStep, StepResult, Worker};
use meerkat_config::NodeName;
use meerkat_storage::replica::Replica;
use tokio::time::Instant;

use crate::{ClusterNode, JoinProgress, Membership};

const CHECK_INTERVAL: Duration = Duration::from_millis(200);
/// The time for which a greeting counts as current.
const GREETING_LIFETIME: Duration = Duration::from_secs(10);

pub fn differs_from(other: &str) -> String {
    format!(
        "its history differs from that of {other}, as after a node was reverted to a snapshot or cloned"
    )
}

pub fn describe_divergence(name: &NodeName, divergence: &str) -> String {
    format!(
        "{name} has diverged, and serves no clients: {divergence}. Its database is kept. To continue with the other \
         nodes' data, run `meerkatctl cluster join NODE --discard` here, where NODE is one of them; to continue with \
         this node's data, stop the others and run `meerkatctl cluster bootstrap` here"
    )
}

/// Runs until this node is removed or stops.
pub fn spawn(node: &Arc<ClusterNode>) {
    let job = node.job("history check").every(CHECK_INTERVAL).at_start();
    job.spawn_worker(node, Watch::default());
}

#[derive(Default)]
struct Watch {
    troubled_since: Option<Instant>,
    outranked_since: Option<Instant>,
    /// The conflicting nodes that a warning has named.
    logged: BTreeSet<NodeId>,
}

impl Worker<ClusterNode> for Watch {
    async fn step(&mut self, node: &Arc<ClusterNode>) -> StepResult {
        node.watch_quorum();
        self.check(node).await;
        Ok(NextStep::Regular)
    }
}

impl Watch {
    async fn check(&mut self, node: &ClusterNode) {
        if let Some(divergence) = node
            .store
            .replica()
            .and_then(|replica| replica.status().divergence)
        {
            return node.stop_as_diverged(&divergence).await;
        }
        let mut conflicts = node.member.conflicts();
        self.log_new(node, &conflicts);
        let own = (!conflicts.is_empty())
            .then(|| node.member.history().quorum())
            .flatten();
        // Removed nodes that were reverted can form a quorum, until they learn of their removal.
        let is_removed = |id| {
            node.member
                .table()
                .node(id)
                .is_some_and(|seen| seen.is_removed)
        };
        conflicts.retain(|other| own.is_none() || (other.quorum > own && !is_removed(other.node)));
        let rival = conflicts
            .into_iter()
            .max_by_key(|other| (other.quorum, other.seen));
        let Some(rival) = rival else {
            self.outranked_since = None;
            let ahead = node
                .member
                .node_ahead()
                .filter(|_| node.sponsors.is_empty() && !node.member.status().has_quorum);
            return self.report(node, ahead.map(|other| node.describe_lag(other)));
        };
        let divergence = differs_from(&node.name_of_peer(rival.node));
        self.report(node, Some(node.describe_conflict(&divergence)));
        self.outranked_since = rival.quorum.and(self.outranked_since.or(Some(rival.seen)));
        if self
            .outranked_since
            .is_none_or(|since| rival.seen < since + node.settling_time)
        {
            return;
        }
        if !node.has_own_data() {
            node.rejoin_as_new(&format!("{} has diverged: {divergence}", node.name))
                .await;
        } else if own.is_some() || rival.is_within_epoch {
            node.stop_as_diverged(&divergence).await;
        } else if node.is_up() {
            // The restart closes its sessions, so that their clients move to the quorum.
            node.withdraw(
                JoinProgress::Restarting,
                node.describe_conflict(&divergence),
            )
            .await;
        }
    }

    fn log_new(&mut self, node: &ClusterNode, conflicts: &[Conflict]) {
        let current = conflicts.iter().map(|conflict| conflict.node).collect();
        let before = std::mem::replace(&mut self.logged, current);
        for other in self.logged.difference(&before) {
            let node = node.name_of_peer(*other);
            tracing::warn!(
                node,
                "another node's history has diverged from this node's, so the two exchange no data"
            );
        }
    }

    /// An ordinary election must not make a healthy node unready.
    fn report(&mut self, node: &ClusterNode, trouble: Option<String>) {
        let condition = &node.history_condition;
        let Some(reason) = trouble else {
            self.troubled_since = None;
            return condition.good();
        };
        let since = self.troubled_since.get_or_insert_with(Instant::now);
        if since.elapsed() >= node.settling_time / 2 {
            if condition.is_good() {
                tracing::error!("{reason}");
            }
            condition.bad(reason);
        }
    }
}

impl Membership {
    /// Returns whether this node's database is known to differ from that of other nodes.
    pub fn has_diverged(&self) -> bool {
        self.surveyor.as_ref().is_some_and(|surveyor| {
            self.inner().is_ok_and(ClusterNode::is_isolated)
                || surveyor.is_diverged.load(Ordering::Relaxed)
        })
    }
}

impl ClusterNode {
    /// Returns whether another member is known to have another history.
    pub(crate) fn has_diverged(&self, id: NodeId) -> bool {
        let status = self.member.status();
        let conflicts = self.member.conflicts().iter().any(|other| other.node == id);
        if id == self.id
            || status
                .nodes
                .iter()
                .any(|other| other.node == id && other.is_up)
        {
            // A node can rejoin with the id that it had in the other history. Only the leader
            // compares its log again.
            return conflicts && id != self.id && status.leader == Some(self.id);
        }
        let name = crate::status_report::name_of(&status, id);
        let greeted = self.diverged_peers.lock().get(&name).copied();
        conflicts || greeted.is_some_and(|at| at.elapsed() < GREETING_LIFETIME)
    }

    pub(crate) fn record_diverged_peer(&self, name: &str) {
        let mut peers = self.diverged_peers.lock();
        peers.retain(|_, at| at.elapsed() < GREETING_LIFETIME);
        peers.insert(name.to_owned(), Instant::now());
    }

    /// Restarts this node, which then asks for a new id.
    pub(crate) async fn rejoin_as_new(&self, cause: &str) {
        let reason = format!("{cause}, so this node restarts and joins as a new node");
        self.restart_after(self.directory.retire(), reason).await;
    }

    async fn stop_as_diverged(&self, divergence: &str) {
        let reason = describe_divergence(&self.name, divergence);
        self.restart_after(self.directory.set_divergence(divergence), reason)
            .await;
    }

    async fn restart_after(&self, recorded: std::io::Result<()>, reason: String) {
        let next = match recorded {
            Ok(()) => JoinProgress::Restarting,
            Err(error) => {
                tracing::error!(%error, "failed to write to the cluster directory");
                JoinProgress::Out
            }
        };
        self.withdraw(next, reason).await;
    }

    /// Without a copy of the database, a node's history has only sessions.
    fn has_own_data(&self) -> bool {
        self.store.replica().and_then(Replica::progress).is_some()
    }

    fn describe_conflict(&self, divergence: &str) -> String {
        if self.has_own_data() {
            return describe_divergence(&self.name, divergence);
        }
        format!(
            "{} has diverged: {divergence}. It joins as a new node once the others have a quorum; if they cannot \
             form one, run `meerkatctl cluster bootstrap` on one node",
            self.name
        )
    }

    fn describe_lag(&self, other: NodeId) -> String {
        let other = self.name_of_peer(other);
        if let Some(advice) = self.advice_on_links(&self.member.status()) {
            return format!("{other} has newer data than this node: {advice}");
        }
        format!(
            "{other} has newer data than this node: check the links, and start all members; only if no node then has \
             a quorum, run `meerkatctl cluster bootstrap` on {other}"
        )
    }

    fn name_of_peer(&self, id: NodeId) -> String {
        let link = self.links.status().into_iter().find(|link| link.node == id);
        let linked = link.map(|link| link.name).filter(|name| !name.is_empty());
        let greeted = self.peer_names.lock().get(&id).cloned();
        greeted
            .or(linked)
            .unwrap_or_else(|| format!("node {}", id.0))
    }
}
