//! Whether a node can serve clients (delivery: served-or-closed). The application describes its
//! condition, and the leader decides which nodes are excluded (`member/exclusions.rs`).

use std::time::Duration;

use crate::{Boot, NodeId};

/// The part of a node's condition that only the application knows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NodeCondition {
    /// Whether the node can use its database.
    pub has_store: bool,
    /// Whether the node is draining or stopping, so that it takes no other node's clients.
    pub is_draining: bool,
    /// The log index up to which the application has applied the records, if it reads any.
    pub applied: Option<u64>,
}

impl Default for NodeCondition {
    fn default() -> NodeCondition {
        NodeCondition {
            has_store: true,
            is_draining: false,
            applied: None,
        }
    }
}

/// The reason why the leader excludes a node. It is declared down soon afterwards, and stays down
/// until the cause is gone. It remains a voter, so an exclusion never costs the quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exclusion {
    /// The node cannot exchange messages with another node.
    Links,
    /// The node applies the log too late.
    Lag,
    /// The node cannot use its database, but another node can.
    Store,
}

impl Exclusion {
    /// The time in which an excluded node transfers its sessions, before it is declared down.
    pub const HANDOVER: Duration = Duration::from_millis(2500);
}

/// A node's ability to serve clients, as it sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServiceStatus {
    /// Whether the node is in contact with a leader that confirms its quorum.
    pub has_quorum: bool,
    /// The leader's latest decision, if that excludes this node.
    pub exclusion: Option<Exclusion>,
    /// How long the oldest committed entry that this node has not applied has been waiting.
    pub lag: Duration,
    /// Whether the lag has been too high for long enough to justify an exclusion.
    pub is_lagging: bool,
    /// The members whose links for peer messages have been silent for the node timeout.
    pub silent_peers: Vec<NodeId>,
    /// The members that were declared down, each with the boot that this ended.
    pub down: Vec<(NodeId, Boot)>,
}

impl Default for ServiceStatus {
    fn default() -> ServiceStatus {
        ServiceStatus {
            has_quorum: true,
            exclusion: None,
            lag: Duration::ZERO,
            is_lagging: false,
            silent_peers: Vec::new(),
            down: Vec::new(),
        }
    }
}
