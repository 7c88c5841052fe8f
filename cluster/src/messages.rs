//! Peer message delivery. Between two nodes, messages arrive in order and at most once, or are
//! returned to the sender.

use crate::{EncodedMessage, NodeId};

/// Sends peer messages. An accepted message is delivered, or returned through
/// [`MessageReceiver::returned`].
pub trait MessageSender: Send + Sync + 'static {
    /// Queues a peer message. Returns it as the error if the node's queue is full or the node is
    /// unknown.
    fn send(&self, to: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage>;

    /// Reports that a node is down. Its unacknowledged messages go to
    /// [`MessageReceiver::returned`].
    fn node_down(&self, node: NodeId);
}

/// Receives peer messages. Implemented by the router.
pub trait MessageReceiver: Send + Sync + 'static {
    /// Handles a message. Called in the order in which `from` sent them. Must not block, because
    /// that stalls the link.
    fn received(&self, from: NodeId, message: EncodedMessage);

    /// Handles messages, in send order, that may not have arrived because their destination went
    /// down or restarted.
    fn returned(&self, to: NodeId, messages: Vec<EncodedMessage>);
}
