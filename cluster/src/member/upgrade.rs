//! Raises the cluster version (`table/version.rs`). Each node announces in the log the newest
//! version that it supports. On request, the leader raises the cluster version if all members
//! support a later one.
//!
//! ```text
//! follower                leader                                  log
//!   announce version ---> (a version 1 leader appends it too)     "node 3 reads 2"
//!   raise to 2 ---------> blocks joins and `NodeUp`
//!                         applies entries of earlier leaders      "node 1 reads 2"
//!                         checks that every member reads 2        "version 2", in version 2
//! ```
//!
//! An announcement is a batch without commands, which a version 1 node ignores. It is in the log,
//! so any leader knows the last version of a node that is down.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::leader_duties::leader_batch;
use super::{ClusterStatus, Inner, NodeStatus};
use crate::envelope::{LeaderReply, LeaderRequest};
use crate::{Batch, Command, NodeId};

/// How often a node checks whether it must announce its version.
const CHECK_INTERVAL: Duration = Duration::from_millis(200);

/// The reason why the cluster version was not raised.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UpgradeError {
    /// No member supports a later version.
    Newest,
    /// These members do not support a later version, although others do.
    KeptBy(Vec<NodeStatus>),
    /// No quorum was reachable, or a node was joining. The version may or may not be raised.
    NotNow,
}

impl ClusterStatus {
    /// Returns the newest version that all members support.
    pub fn common_version(&self) -> u8 {
        self.nodes
            .iter()
            .map(|node| node.reads)
            .min()
            .unwrap_or(self.version)
    }

    /// Returns the members that block an upgrade: they do not support a later version, although
    /// others do.
    pub fn kept_by(&self) -> impl Iterator<Item = &NodeStatus> {
        let is_ahead = self.nodes.iter().any(|node| node.reads > self.version);
        self.nodes
            .iter()
            .filter(move |node| is_ahead && node.reads <= self.version)
    }
}

/// Announces the newest version that this node supports, until the cluster reaches that version.
///
/// The announcement is repeated in each term and whenever a node comes up, even though it is
/// already in the log. A snapshot written by a version 1 node omits it, and may be all that the new
/// leader or node has received.
pub async fn announce_version(inner: Arc<Inner>) {
    let mut announced = None;
    while inner.table.version() < inner.table.reads() {
        sleep(CHECK_INTERVAL).await;
        let reads = inner.table.reads();
        let status = inner.raft.status();
        let newest_boot = inner
            .table
            .nodes()
            .into_iter()
            .map(|(_, seen)| seen.boot)
            .max();
        let audience = (status.term, newest_boot);
        let is_known = announced == Some(audience) && inner.table.reads_of(inner.id) == reads;
        // Announce only after this node's `NodeUp`, which resets its announced version.
        if is_known || inner.log_observer.up().is_none() || status.leader.is_none() {
            continue;
        }
        let announcement =
            Batch::version_announcement(inner.id, reads).encode(inner.table.version());
        if inner.propose(announcement).await {
            announced = Some(audience);
        }
    }
}

/// Raises a new cluster to the newest version that its first node supports. If this times out, the
/// version is raised later, as after a rolling upgrade.
pub async fn set_initial_version(inner: &Inner) {
    let request = LeaderRequest::Upgrade {
        version: inner.table.reads(),
    };
    inner
        .request_from_leader(inner.id, &request, 4 * inner.settings.election_max)
        .await;
}

/// Requests that the leader raise the version to the newest that all members support. Returns that
/// version once the change has been applied locally.
pub async fn upgrade(inner: &Inner, limit: Duration) -> Result<u8, UpgradeError> {
    let status = super::status::status(inner);
    let version = status.common_version();
    if version <= status.version {
        let kept_by: Vec<NodeStatus> = status.kept_by().cloned().collect();
        return Err(if kept_by.is_empty() {
            UpgradeError::Newest
        } else {
            UpgradeError::KeptBy(kept_by)
        });
    }
    let raised = async {
        inner
            .request_from_leader(inner.id, &LeaderRequest::Upgrade { version }, limit)
            .await
            && inner
                .table
                .watch_version()
                .wait_for(|now| *now >= version)
                .await
                .is_ok()
    };
    match timeout(limit, raised).await {
        Ok(true) => Ok(version),
        _ => Err(UpgradeError::NotNow),
    }
}

/// Raises the cluster version; runs on the leader.
pub async fn raise(inner: &Inner, version: u8) -> LeaderReply {
    if inner.table.version() >= version {
        return LeaderReply::Done;
    }
    // A node that comes up now may run an older release than before. Block it until the version is
    // raised; the links then refuse it.
    let Ok(_joins_blocked) = inner.join_lock.try_write() else {
        return LeaderReply::RetryLater;
    };
    // Once this entry is applied, so are all entries from earlier leaders.
    let announcement =
        Batch::version_announcement(inner.id, inner.table.reads()).encode(inner.table.version());
    if inner.propose_locally(inner.id, announcement).await != LeaderReply::Done {
        return LeaderReply::RetryLater;
    }
    if !inner
        .raft
        .status()
        .members
        .keys()
        .all(|node| inner.supported_version(*node) >= version)
    {
        return LeaderReply::RetryLater;
    }
    tracing::info!(
        version,
        "raising the cluster version: all members support it"
    );
    let raising = leader_batch(inner, vec![Command::Upgrade { version }]);
    inner
        .propose_locally(inner.id, raising.encode(version))
        .await
}

impl Inner {
    /// Returns the newest version that a member supports.
    pub(super) fn supported_version(&self, node: NodeId) -> u8 {
        if node == self.id {
            self.table.reads()
        } else {
            self.table.reads_of(node)
        }
    }
}
