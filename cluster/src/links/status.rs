//! Link status, for operators and metrics.

use std::time::Duration;

use super::reason::Reason;
use crate::NodeId;

/// The state of the links to one peer. Counters start at zero when this process starts.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LinkStatus {
    /// The peer's id.
    pub node: NodeId,
    /// The peer's name.
    pub name: String,
    /// The address to which this node connects, or `None` if only the peer opens connections.
    pub address: Option<String>,
    /// Whether the outgoing connection for requests is established.
    pub is_raft_connected: bool,
    /// Whether the outgoing connection for peer messages is established.
    pub is_message_link_connected: bool,
    /// Number of queued or unacknowledged peer messages.
    pub queued_messages: usize,
    /// Total size of the queued or unacknowledged peer messages.
    pub queue_bytes: usize,
    /// Peer messages sent, excluding retransmissions.
    pub sent: u64,
    /// Peer messages that the peer acknowledged.
    pub confirmed: u64,
    /// Peer messages retransmitted after a reconnect.
    pub resent: u64,
    /// Peer messages returned to the sender without an acknowledgement.
    pub came_back: u64,
    /// Peer messages received from the peer, excluding duplicates.
    pub received: u64,
    /// Number of connection attempts to the peer.
    pub dials: u64,
    /// The reason for the refusal, if either side refused the last connection attempt.
    pub refused: Option<Reason>,
    /// Time since data last arrived from the peer, on any connection.
    pub last_contact: Option<Duration>,
    /// The negotiated wire version, or 0 before the first handshake.
    pub wire_version: u8,
    /// The peer's software version, or empty before the first handshake.
    pub software: String,
}
