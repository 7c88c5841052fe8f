//! Peer message delivery. Between two nodes, messages arrive in order and at most once, or are
//! returned to the sender.

use std::time::Duration;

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

    /// Returns the time since the node last showed that it receives this node's messages.
    fn silent_for(&self, _node: NodeId) -> Duration {
        Duration::ZERO
    }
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

/// Queues a message unless the node is down. `is_up` must change before
/// [`MessageSender::node_down`] is called.
pub(crate) fn send_if_up(
    sender: &dyn MessageSender,
    node: NodeId,
    message: EncodedMessage,
    mut is_up: impl FnMut() -> bool,
) -> Result<(), EncodedMessage> {
    if !is_up() {
        return Err(message);
    }
    sender.send(node, message)?;
    if !is_up() {
        // Another thread may have emptied the queue before this message was added.
        sender.node_down(node);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use parking_lot::Mutex;

    use super::*;

    #[derive(Default)]
    struct Queue(Mutex<Vec<EncodedMessage>>);

    impl MessageSender for Queue {
        fn send(&self, _to: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
            self.0.lock().push(message);
            Ok(())
        }

        fn node_down(&self, _node: NodeId) {
            self.0.lock().clear();
        }
    }

    #[test]
    fn no_message_stays_queued_for_a_node_that_goes_down() {
        for (up_before, up_after) in [(true, true), (true, false), (false, false)] {
            let queue = Queue::default();
            let mut states = [up_before, up_after].into_iter();
            let message = EncodedMessage("chat".into());
            let sent = send_if_up(&queue, NodeId(2), message, || states.next().unwrap());
            assert_eq!(sent.is_ok(), up_before);
            assert_eq!(queue.0.lock().len(), usize::from(up_after));
        }
    }
}
