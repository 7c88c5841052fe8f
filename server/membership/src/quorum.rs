//! Whether this node belongs to a quorum. A leader that has lost its quorum still sends heartbeats,
//! so contact with one is no proof.

use cluster::ClusterStatus;
use tokio::time::Instant;

use crate::ClusterNode;

impl ClusterNode {
    pub(crate) fn is_in_quorum(&self) -> bool {
        self.is_up() && self.hears_quorum()
    }

    /// Unlike `ClusterStatus::has_quorum`, this is false if the node's leader has lost its quorum.
    pub(crate) fn hears_quorum(&self) -> bool {
        self.member.history().quorum().is_some() && self.member.status().has_quorum
    }

    /// Returns whether this node has no quorum, and a history that differs from another node's.
    pub(crate) fn is_isolated(&self) -> bool {
        !self.hears_quorum() && !self.member.conflicts().is_empty()
    }

    /// The answer for operators, which gives a new leader time to confirm its quorum.
    pub(crate) fn has_quorum(&self, status: &ClusterStatus) -> bool {
        let since = *self.unconfirmed_since.lock();
        let is_overdue = since.is_some_and(|since| since.elapsed() >= self.settling_time);
        !status.is_dead && status.has_quorum && (!is_overdue || self.hears_quorum())
    }

    pub(crate) fn watch_quorum(&self) {
        let is_unconfirmed = !self.hears_quorum() && self.member.status().has_quorum;
        let mut since = self.unconfirmed_since.lock();
        *since = is_unconfirmed.then(|| since.unwrap_or_else(Instant::now));
    }
}
