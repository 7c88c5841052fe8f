//! What the application can learn about the history of a member's log (`raft/history`).

use super::Member;
use crate::{Conflict, LogHistory, NodeId};

impl Member {
    /// Returns the history of this node's log.
    pub fn history(&self) -> LogHistory {
        self.inner.raft.guard.history()
    }

    /// Compares a history that has arrived in another way than with a request between members.
    /// Returns `false` if it conflicts with this node's.
    pub fn compare_history(&self, node: NodeId, history: &LogHistory) -> bool {
        self.inner.raft.guard.compare(node, history)
    }

    /// Returns the nodes whose logs were recently found to conflict with this node's. No entries,
    /// votes or proposals pass between them and this node.
    pub fn conflicts(&self) -> Vec<Conflict> {
        self.inner.raft.guard.conflicts()
    }

    /// Returns a node that has committed entries which this one lacks. Until it has them, this node
    /// starts no election, and votes only for a node that has them.
    pub fn node_ahead(&self) -> Option<NodeId> {
        self.inner.raft.guard.node_ahead()
    }

    /// Returns, on the leader, the index of the last entry that a node has acknowledged.
    pub fn acknowledged_by(&self, node: NodeId) -> Option<u64> {
        self.inner.raft.acknowledged_by(node)
    }
}
