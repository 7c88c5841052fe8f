//! Cluster status, for operators.

use super::Inner;
use crate::{Boot, NodeAddress, NodeId};

/// A node's role in Raft.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The current leader.
    Leader,
    /// A follower that votes and counts towards the quorum.
    Voter,
    /// A node that replicates the log but does not vote.
    Learner,
}

/// The status of one member, as seen by the local node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NodeStatus {
    /// The member's id.
    pub node: NodeId,
    /// The member's name and address.
    pub peer: NodeAddress,
    /// The member's role in Raft.
    pub role: Role,
    /// Whether the session table has the node as up, so that it can host sessions.
    pub is_up: bool,
    /// The member's latest boot, or 0 if it has never been up.
    pub boot: Boot,
    /// Number of client sessions on the member, excluding claims.
    pub sessions: usize,
    /// The newest version that the member supports, as announced since it last came up.
    pub reads: u8,
}

/// The status of the cluster, as seen by the local node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterStatus {
    /// The current leader, if known.
    pub leader: Option<NodeId>,
    /// Whether there was recent contact with a leader, so that changes can be committed.
    pub has_quorum: bool,
    /// The current Raft term.
    pub term: u64,
    /// Index of the last entry in the local log.
    pub last_log: u64,
    /// Index of the last entry applied to the local table.
    pub applied: u64,
    /// Index of the last entry that is both committed and flushed to this node's disk.
    pub durable: u64,
    /// Index of the last entry covered by the latest snapshot, or 0 if there is none.
    pub snapshot: u64,
    /// The cluster version, in which all data between nodes is encoded.
    pub version: u8,
    /// All members, ordered by id.
    pub nodes: Vec<NodeStatus>,
    /// Whether Raft has stopped on this node, after a disk failure or a shutdown.
    pub is_dead: bool,
    /// Whether this node was removed from the cluster.
    pub is_removed: bool,
}

pub fn status(inner: &Inner) -> ClusterStatus {
    let raft = inner.raft.status();
    let role = |node: NodeId| match () {
        () if raft.leader == Some(node) => Role::Leader,
        () if raft.voters.contains(&node) => Role::Voter,
        () => Role::Learner,
    };
    let nodes = raft.members.iter().map(|(node, peer)| {
        let seen = inner.table.node(*node);
        NodeStatus {
            node: *node,
            peer: peer.clone(),
            role: role(*node),
            is_up: seen.is_some_and(|seen| seen.is_up),
            boot: seen.map_or(Boot(0), |seen| seen.boot),
            sessions: inner.table.count_of(*node),
            reads: inner.supported_version(*node),
        }
    });
    ClusterStatus {
        leader: raft.leader,
        has_quorum: raft.has_quorum(&inner.settings),
        term: raft.term,
        last_log: raft.last_log,
        applied: raft.applied,
        durable: raft.durable,
        snapshot: raft.snapshot,
        version: inner.table.version(),
        nodes: nodes.collect(),
        is_dead: raft.is_dead,
        is_removed: inner.log_observer.is_removed(),
    }
}
