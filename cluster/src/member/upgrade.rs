//! How the cluster's version rises (`table/version.rs`): each node says in the log what it reads, and the leader raises
//! the version when all members read a later one and somebody asks for it.
//!
//! ```text
//! follower                     leader                                      log
//!   what I read  ------------> (a leader of version 1 passes it on, too)   "node 3 reads 2"
//!   raise it to 2  ----------> nobody is taken in or comes up now
//!                              what earlier leaders left is applied        "node 1 reads 2"
//!                              each member reads 2                         "version 2", written in version 2
//! ```

use std::sync::Arc;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use super::leader_duties::of_leader;
use super::{ClusterStatus, Inner, NodeStatus};
use crate::envelope::{LeaderReply, LeaderRequest};
use crate::{Batch, Command, NodeId};

/// How often a node looks whether it has to say what it reads.
const LOOK: Duration = Duration::from_millis(200);

/// Why the version does not rise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UpgradeError {
    /// No member reads a later one.
    Newest,
    /// These members read no later one, while others do.
    KeptBy(Vec<NodeStatus>),
    /// No majority of the nodes could be reached, or a node was just coming in: it may rise or not.
    NotNow,
}

impl ClusterStatus {
    /// The newest version that all members read.
    pub fn common_version(&self) -> u8 {
        self.nodes
            .iter()
            .map(|node| node.reads)
            .min()
            .unwrap_or(self.version)
    }

    /// Those who keep the version from rising: they read no later one, while others do.
    pub fn kept_by(&self) -> impl Iterator<Item = &NodeStatus> {
        let is_ahead = self.nodes.iter().any(|node| node.reads > self.version);
        self.nodes
            .iter()
            .filter(move |node| is_ahead && node.reads <= self.version)
    }
}

/// Says what this node reads, until the cluster's version is that. Again for each leader and after each node that came,
/// though the log has it: a snapshot that a server of version 1 made does not, and may be all that they were given.
pub async fn tell(inner: Arc<Inner>) {
    let mut told = None;
    while inner.table.version() < inner.table.reads() {
        sleep(LOOK).await;
        let (reads, status) = (inner.table.reads(), inner.raft.status());
        let newest_boot = inner
            .table
            .nodes()
            .into_iter()
            .map(|(_, seen)| seen.boot)
            .max();
        let audience = (status.term, newest_boot);
        let is_known = told == Some(audience) && inner.table.reads_of(inner.id) == reads;
        // Its coming is in the log before: a node that comes has said nothing yet.
        if is_known || inner.log_observer.up().is_none() || status.leader.is_none() {
            continue;
        }
        let telling = Batch::telling(inner.id, reads).encode(inner.table.version());
        if inner.propose(telling).await {
            told = Some(audience);
        }
    }
}

/// A cluster begins in the newest version that its first node reads. Where it does not come to that in this time, the
/// version rises later, as after an upgrade.
pub async fn begin(inner: &Inner) {
    let ask = LeaderRequest::Upgrade {
        version: inner.table.reads(),
    };
    inner
        .ask_leader(inner.id, &ask, 4 * inner.settings.election_max)
        .await;
}

/// Raises the version to the newest that all members read, by way of whoever leads, and gives it when it holds here.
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
            .ask_leader(inner.id, &LeaderRequest::Upgrade { version }, limit)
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

/// The leader's part.
pub async fn raise(inner: &Inner, version: u8) -> LeaderReply {
    if inner.table.version() >= version {
        return LeaderReply::Done;
    }
    // Who comes now may be an older server than the one that was there: it waits, and is refused by the links.
    let Ok(_nobody_comes) = inner.coming.try_write() else {
        return LeaderReply::NotNow;
    };
    // When this is applied, so is all that an earlier leader had in its log.
    let telling = Batch::telling(inner.id, inner.table.reads()).encode(inner.table.version());
    if inner.propose_here(telling).await != LeaderReply::Done {
        return LeaderReply::NotNow;
    }
    if !inner
        .raft
        .status()
        .members
        .keys()
        .all(|node| inner.reads_of(*node) >= version)
    {
        return LeaderReply::NotNow;
    }
    tracing::info!(
        version,
        "all members read a later version, in which the cluster writes from now on"
    );
    let raising = of_leader(inner, vec![Command::Upgrade { version }]);
    inner.propose_here(raising.encode(version)).await
}

impl Inner {
    /// The newest version that a member reads.
    pub(super) fn reads_of(&self, node: NodeId) -> u8 {
        if node == self.id {
            self.table.reads()
        } else {
            self.table.reads_of(node)
        }
    }
}
