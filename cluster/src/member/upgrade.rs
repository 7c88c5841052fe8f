//! Raises the cluster version (`table/version.rs`).
//!
//! A leader first raises it to the oldest version in which it serves, and handles no other request
//! until then. A quorum suffices, because the links refuse the nodes that do not read that version.
//!
//! A later version needs all members. Each node announces the newest version that it supports, in a
//! batch without commands. That is in the log, so any leader knows the last version of a node that is
//! down.
//!
//! ```text
//! follower                leader                                  log
//!   announce version ---> appends it                              "node 3 reads 8"
//!   raise to 8 ---------> blocks joins and `NodeUp`
//!                         applies entries of earlier leaders      "node 1 reads 8"
//!                         checks that every member reads 8        "version 8", in version 8
//! ```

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
pub async fn announce_version(inner: Arc<Inner>) {
    let reads = inner.table.reads();
    while inner.table.version() < reads {
        sleep(CHECK_INTERVAL).await;
        // Announce only after this node's `NodeUp`, which resets its announced version.
        if inner.log_observer.up().is_some() && inner.table.reads_of(inner.id) < reads {
            let announcement = Batch::version_announcement(inner.id, reads);
            inner
                .propose(announcement.encode(inner.table.version()))
                .await;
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
        let request = LeaderRequest::Upgrade { version };
        let is_raised = inner.request_from_leader(inner.id, &request, limit).await;
        if is_raised {
            inner.until_version(version).await;
        }
        is_raised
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
    if version > inner.table.oldest() && !is_read_by_all(inner, version).await {
        return LeaderReply::RetryLater;
    }
    tracing::info!(version, "raising the cluster version");
    let raising = leader_batch(inner, vec![Command::Upgrade { version }]);
    inner
        .propose_locally(inner.id, raising.encode(version))
        .await
}

async fn is_read_by_all(inner: &Inner, version: u8) -> bool {
    // Once this entry is applied, so are all entries from earlier leaders.
    let announcement =
        Batch::version_announcement(inner.id, inner.table.reads()).encode(inner.table.version());
    inner.propose_locally(inner.id, announcement).await == LeaderReply::Done
        && (inner.raft.status().members.keys()).all(|it| inner.supported_version(*it) >= version)
}

impl Inner {
    /// Returns whether the cluster version is below the oldest in which this node serves.
    pub(super) fn is_outdated(&self) -> bool {
        self.table.version() < self.table.oldest()
    }

    pub(super) async fn until_version(&self, version: u8) {
        let mut current = self.table.watch_version();
        // Cannot fail: the table owns the sender.
        let _ = current.wait_for(|now| *now >= version).await;
    }

    /// Returns the newest version that a member supports.
    pub(super) fn supported_version(&self, node: NodeId) -> u8 {
        if node == self.id {
            self.table.reads()
        } else {
            self.table.reads_of(node)
        }
    }
}
