//! Peer messages on the in-memory network. They arrive in order between two nodes, and are returned
//! when their destination is declared down.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::time::{Instant, sleep, sleep_until};

use super::memory::MemoryNetwork;
use crate::messages::{MessageReceiver, MessageSender};
use crate::{EncodedMessage, NodeId};

/// Maximum number of peer messages in flight from one node to another.
const QUEUE_MAX: usize = 64 * 1024;
/// Retry interval for a peer message that cannot be delivered.
const RETRY_INTERVAL: Duration = Duration::from_millis(50);
/// A shorter delay separates each message from the next, so that other events fall between them.
const PIPELINED_DELAY: Duration = Duration::from_millis(5);

/// Placeholder for the receiver of a killed node.
struct NoopReceiver;

impl MessageReceiver for NoopReceiver {
    fn received(&self, _from: NodeId, _message: EncodedMessage) {}
    fn returned(&self, _to: NodeId, _messages: Vec<EncodedMessage>) {}
}

#[derive(Default)]
pub(super) struct MessageQueues {
    receivers: BTreeMap<NodeId, Weak<dyn MessageReceiver>>,
    /// The messages of each direction, with the time at which they were sent.
    in_flight: BTreeMap<(NodeId, NodeId), VecDeque<(EncodedMessage, Instant)>>,
    /// Directions whose queue is simulated as full.
    full: BTreeSet<(NodeId, NodeId)>,
}

/// One node's [`MessageSender`] on a [`MemoryNetwork`].
pub struct MemoryMessageSender {
    pub(super) own_id: NodeId,
    pub(super) network: MemoryNetwork,
}

impl MemoryNetwork {
    /// Returns the sender through which the node `own_id` sends peer messages.
    pub fn message_sender(&self, own_id: NodeId) -> MemoryMessageSender {
        MemoryMessageSender {
            own_id,
            network: self.clone(),
        }
    }

    /// Registers the receiver of a node's peer messages.
    pub fn receive(&self, node: NodeId, receives: &Arc<dyn MessageReceiver>) {
        self.with_messages(|messages| messages.receivers.insert(node, Arc::downgrade(receives)));
    }

    /// Sets whether the peer message queue from `from` to `to` is simulated as full.
    pub fn fill(&self, from: NodeId, to: NodeId, is_full: bool) {
        self.with_messages(|messages| {
            if is_full {
                messages.full.insert((from, to))
            } else {
                messages.full.remove(&(from, to))
            }
        });
    }

    /// Simulates a crash: discards the node's messages in flight, and stops delivery to it.
    pub fn kill(&self, node: NodeId) {
        self.detach(node);
        self.with_messages(|messages| {
            if let Some(receiver) = messages.receivers.get_mut(&node) {
                *receiver = Weak::<NoopReceiver>::new();
            }
            messages.in_flight.retain(|(from, _), _| *from != node);
        });
    }

    fn receiver(&self, node: NodeId) -> Option<Arc<dyn MessageReceiver>> {
        self.with_messages(|messages| messages.receivers.get(&node).and_then(Weak::upgrade))
    }

    /// Delivers queued messages in order until the queue is empty.
    async fn deliver(self, from: NodeId, to: NodeId) {
        loop {
            let Some(delay) = self.transmit(from, to) else {
                sleep(RETRY_INTERVAL).await;
                continue;
            };
            // As on a real link, a message travels while the ones before it do.
            let oldest = self.with_messages(|messages| {
                let queue = messages.in_flight.get(&(from, to))?;
                queue.front().map(|(_, sent)| *sent)
            });
            let is_distant = delay > PIPELINED_DELAY;
            let departure = oldest.filter(|_| is_distant).unwrap_or_else(Instant::now);
            sleep_until(departure + delay).await;
            let Some(receiver) = self.receiver(to) else {
                // The node has no receiver. Keep the messages until it is declared down.
                sleep(RETRY_INTERVAL).await;
                if self.with_messages(|messages| !messages.in_flight.contains_key(&(from, to))) {
                    return;
                }
                continue;
            };
            let next = self.with_messages(|messages| {
                let next = messages
                    .in_flight
                    .get_mut(&(from, to))
                    .and_then(VecDeque::pop_front);
                if next.is_none() {
                    messages.in_flight.remove(&(from, to));
                }
                next
            });
            match next {
                Some((message, _)) => {
                    self.stalls_of(to)
                        .gate(async { receiver.received(from, message) })
                        .await
                }
                None => return,
            }
        }
    }
}

impl MessageSender for MemoryMessageSender {
    fn send(&self, to: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        let mut is_first = false;
        self.network.with_messages(|messages| {
            if !messages.receivers.contains_key(&to) || messages.full.contains(&(self.own_id, to)) {
                return Err(message);
            }
            let queue = messages
                .in_flight
                .entry((self.own_id, to))
                .or_insert_with(|| {
                    is_first = true;
                    VecDeque::new()
                });
            if queue.len() >= QUEUE_MAX {
                return Err(message);
            }
            queue.push_back((message, Instant::now()));
            Ok(())
        })?;
        if is_first {
            tokio::spawn(self.network.clone().deliver(self.own_id, to));
        }
        Ok(())
    }

    fn node_down(&self, node: NodeId) {
        let key = (self.own_id, node);
        let queue = self
            .network
            .with_messages(|messages| messages.in_flight.get_mut(&key).map(std::mem::take));
        if let (Some(queue), Some(receiver)) = (
            queue.filter(|q| !q.is_empty()),
            self.network.receiver(self.own_id),
        ) {
            let messages = queue.into_iter().map(|(message, _)| message);
            receiver.returned(node, messages.collect());
        }
    }

    fn silent_for(&self, node: NodeId) -> Duration {
        self.network.cut_for(self.own_id, node).unwrap_or_default()
    }
}
