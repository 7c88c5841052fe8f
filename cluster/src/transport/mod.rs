//! Request-response transport between nodes, with a timeout for each request.
//!
//! Payloads are opaque to a transport. It must never fabricate a response, but may lose, delay and
//! reorder messages; callers must tolerate that.

mod memory;
mod memory_messages;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

pub use memory::{MemoryNetwork, MemoryTransport, NetworkConditions};
pub use memory_messages::MemoryMessageSender;

use crate::{Fut, NodeAddress, NodeId};

/// The reason why a request got no response.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum TransportError {
    /// No response arrived in time. The peer may or may not have executed the request.
    #[error("request timed out")]
    TimedOut,
    /// The request was not sent, because there is no link to the peer.
    #[error("no link")]
    Unreachable,
}

/// Sends requests to other nodes.
pub trait Transport: Send + Sync + 'static {
    /// Sends a request and waits up to `limit` for the response.
    fn request(
        &self,
        to: NodeId,
        request: Bytes,
        limit: Duration,
    ) -> Fut<'static, Result<Bytes, TransportError>>;

    /// Sends a request whose response is not needed. It may be lost.
    fn notify(&self, to: NodeId, request: Bytes) {
        crate::stall::spawn(self.request(to, request, Duration::from_secs(1)));
    }

    /// Sets a node's address. Called before the first request to the node, and whenever the address
    /// changes.
    fn know(&self, node: NodeId, peer: &NodeAddress);

    /// Reports that a node has left the membership.
    fn forget(&self, _node: NodeId) {}

    /// Returns for how long there has been no sign of a node that has closed or refused this node's
    /// connection. That suggests that its process has ended, but does not prove it.
    fn closed_for(&self, _node: NodeId) -> Option<Duration> {
        None
    }
}

/// Handles requests from other nodes. The transport authenticates the sender.
pub trait Answers: Send + Sync + 'static {
    /// Handles a request from the node `from`, and returns the response.
    fn answer(self: Arc<Self>, from: NodeId, request: Bytes) -> Fut<'static, Bytes>;
}
