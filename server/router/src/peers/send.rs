//! Selects the nodes that receive a peer message, and sends it.

use bytes::Bytes;
use cluster::{EncodedMessage, Entry, NodeId, SessionId};
use smallvec::SmallVec;
use xmpp_core::BareJid;

use super::codec::Origin;
use super::{PeerMessage, Peers, RemoteDelivery};
use crate::hooks::Delivered;

/// Sessions on other nodes, grouped by node.
#[derive(Default)]
pub struct RemoteSessions(SmallVec<(NodeId, Vec<u64>), 2>);

impl RemoteSessions {
    /// Adds a session to its node's group.
    pub fn add(&mut self, session: SessionId) {
        match self.0.iter_mut().find(|(node, _)| *node == session.node) {
            Some((_, numbers)) => numbers.push(session.number),
            None => self.0.push((session.node, vec![session.number])),
        }
    }
}

impl IntoIterator for RemoteSessions {
    type Item = (NodeId, Vec<u64>);
    type IntoIter = smallvec::IntoIter<(NodeId, Vec<u64>), 2>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl Peers<'_> {
    /// Returns the other nodes on which an account has sessions.
    pub fn nodes_of(self, account: &BareJid) -> SmallVec<NodeId, 2> {
        let mut nodes = SmallVec::new();
        self.add_nodes(&mut nodes, &self.router.cluster.find(account));
        nodes
    }

    fn add_nodes(self, nodes: &mut SmallVec<NodeId, 2>, entries: &[Entry]) {
        for entry in entries {
            if entry.session.node != self.router.node && !nodes.contains(&entry.session.node) {
                nodes.push(entry.session.node);
            }
        }
    }

    /// Sends a message to the other nodes with sessions of its recipient or sender, for delivery or
    /// carbons. Returns the nodes whose links did not accept it.
    pub(crate) fn send_message(self, delivered: &Delivered<'_>) -> SmallVec<NodeId, 2> {
        if self.is_alone() {
            return SmallVec::new();
        }
        let mut nodes = SmallVec::new();
        self.add_nodes(&mut nodes, delivered.recipient.sessions);
        self.add_nodes(&mut nodes, delivered.sender.sessions);
        if nodes.is_empty() {
            return nodes;
        }
        let peer_message = PeerMessage::Message(Box::new(RemoteDelivery {
            sent: delivered.sent.clone(),
            time: delivered.time,
            recipient: delivered.recipient.account.cloned(),
            saved: delivered.saved,
            shows_id_of: delivered
                .recipient
                .owner
                .filter(|_| delivered.recipient.shows_id && delivered.saved.is_some()),
            in_senders_archive: delivered.sender.in_archive,
            sender: delivered
                .sender
                .session
                .map(|(session, jid)| (session, jid.clone())),
            delivered_to: delivered
                .delivered_to
                .iter()
                .map(|given| given.session)
                .collect(),
        }));
        let bytes = self.encode(&peer_message);
        nodes.retain(|node| {
            // The node may have failed since the table lookup.
            let message = EncodedMessage(bytes.clone());
            self.state().retry_queue.has_items_for(*node)
                || self.router.cluster.send_if_up(*node, message).is_err()
        });
        if let (Some(_), Some(recipient)) = (delivered.saved, delivered.recipient.account) {
            let queue = &self.state().retry_queue;
            for node in &nodes {
                queue.recheck_backlog(*node, recipient);
                // Another session's acknowledgement takes the message out of the backlog.
                if delivered.delivered_to.len() > 1 {
                    queue.resync_accounts(*node, std::slice::from_ref(recipient));
                }
            }
        }
        nodes
    }

    /// Returns whether no other node is up.
    pub fn is_alone(self) -> bool {
        // The list may lack this node, if it was declared down and has not rejoined yet.
        self.router
            .cluster
            .nodes()
            .iter()
            .all(|node| *node == self.router.node)
    }

    /// Sends a message to the MUC service on another node. Returns `false` if the link does not
    /// accept it. Rooms buffer their own messages, so the retry queue is not used.
    pub fn send_to_rooms(self, node: NodeId, message: Bytes) -> bool {
        self.send_once(node, PeerMessage::Rooms(message))
    }

    /// Like [`Peers::send_to_rooms`], for PubSub. Lost events are recovered by reading the store.
    pub fn send_to_pubsub(self, node: NodeId, message: Bytes) -> bool {
        self.send_once(node, PeerMessage::Pubsub(message))
    }

    /// Sends a message if the link accepts it now. It is never queued.
    fn send_once(self, node: NodeId, message: PeerMessage) -> bool {
        let message = EncodedMessage(self.encode(&message));
        self.router.cluster.send(node, message).is_ok()
    }

    /// Encodes a message in the cluster version, with this node's boot and position.
    #[inline]
    #[expect(clippy::disallowed_methods, reason = "encodes in the version")]
    pub(super) fn encode(self, message: &PeerMessage) -> Bytes {
        let cluster = &self.router.cluster;
        let (boot, position) = (cluster.this_node().1.0, cluster.position());
        message.encode(cluster.version(), Origin { boot, position })
    }
}
