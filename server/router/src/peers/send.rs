//! Locates sessions, and selects the nodes that receive a peer message.

use std::sync::Arc;

use cluster::{Entry, NodeId, SessionId};
use smallvec::SmallVec;
use xmpp_core::{BareJid, Jid, Kind};

use super::{Audience, PeerMessage, RemoteDelivery};
use crate::Router;
use crate::hooks::Delivered;
use crate::session::{Delivery, Session};

/// The location of a session.
pub enum SessionLocation {
    /// On this node.
    Local(Arc<Session>),
    /// On another node.
    Remote(SessionId),
    /// The session has ended, or never existed.
    Gone,
}

/// Sessions on other nodes, grouped by node.
#[derive(Default)]
pub struct RemoteSessions(SmallVec<[(NodeId, Vec<u64>); 2]>);

impl RemoteSessions {
    /// Adds a session to its node's group.
    pub fn add(&mut self, session: SessionId) {
        match self.0.iter_mut().find(|(node, _)| *node == session.node) {
            Some((_, numbers)) => numbers.push(session.number),
            None => self.0.push((session.node, vec![session.number])),
        }
    }

    /// Returns whether no session has been added.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

impl IntoIterator for RemoteSessions {
    type Item = (NodeId, Vec<u64>);
    type IntoIter = smallvec::IntoIter<[(NodeId, Vec<u64>); 2]>;

    fn into_iter(self) -> Self::IntoIter {
        self.0.into_iter()
    }
}

impl Router {
    /// Locates a session by its ID. A session on another node is not checked against the session
    /// table.
    pub fn locate(&self, session: SessionId) -> SessionLocation {
        match self.sessions.find(session) {
            Some(session) => SessionLocation::Local(session),
            None if session.node == self.node => SessionLocation::Gone,
            None => SessionLocation::Remote(session),
        }
    }

    /// Locates the session with this full JID.
    pub fn locate_jid(&self, jid: &Jid) -> SessionLocation {
        let entries = self.cluster.find(&jid.bare());
        entries
            .iter()
            .find(|entry| entry.jid == *jid)
            .map_or(SessionLocation::Gone, |entry| self.locate(entry.session))
    }

    /// Puts a stanza into the mailboxes of these sessions, on any node. Local sessions are filtered
    /// by `is_for`; other nodes filter theirs by `only`.
    pub(crate) fn put_everywhere(
        &self,
        entries: &mut dyn Iterator<Item = &Entry>,
        delivery: &Arc<Delivery>,
        is_for: impl Fn(&Session) -> bool,
        only: Audience,
    ) {
        let is_denied = |session: &Session| {
            only != Audience::All && session.privacy_list_denies(&delivery.stanza)
        };
        let mut elsewhere = RemoteSessions::default();
        for entry in entries {
            match self.locate(entry.session) {
                SessionLocation::Local(session) if is_for(&session) && !is_denied(&session) => {
                    if delivery.stanza.kind == Kind::Presence {
                        self.record_presence(&session, &delivery.stanza, self.node);
                    }
                    session.put(delivery.clone());
                }
                SessionLocation::Remote(session) => elsewhere.add(session),
                SessionLocation::Local(_) | SessionLocation::Gone => {}
            }
        }
        for (node, to) in elsewhere {
            self.send_or_queue(
                node,
                &PeerMessage::Stanza {
                    stanza: delivery.stanza.clone(),
                    time: delivery.time,
                    to,
                    audience: only,
                },
            );
        }
    }

    /// Returns the other nodes on which an account has sessions.
    pub fn nodes_of(&self, account: &BareJid) -> SmallVec<[NodeId; 2]> {
        let mut nodes = SmallVec::new();
        self.add_nodes(&mut nodes, &self.cluster.find(account));
        nodes
    }

    fn add_nodes(&self, nodes: &mut SmallVec<[NodeId; 2]>, entries: &[Entry]) {
        for entry in entries {
            if entry.session.node != self.node && !nodes.contains(&entry.session.node) {
                nodes.push(entry.session.node);
            }
        }
    }

    /// Sends a message to the other nodes with sessions of its recipient or sender, for delivery or
    /// carbons. Returns the nodes whose links did not accept it.
    pub(crate) fn send_to_peers(&self, delivered: &Delivered<'_>) -> SmallVec<[NodeId; 2]> {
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
        let bytes = peer_message.encode(self.cluster.version(), self.cluster.this_node().1.0);
        nodes.retain(|node| {
            self.peers.retry_queue.has_items_for(*node)
                || self.cluster.send(*node, cluster::EncodedMessage(bytes.clone())).is_err()
                // The node failed after the table lookup, and its link returned its undelivered
                // messages before this one was added.
                || !self.cluster.nodes().contains(node)
        });
        if let (Some(_), Some(recipient)) = (delivered.saved, delivered.recipient.account) {
            nodes
                .iter()
                .for_each(|node| self.peers.retry_queue.recheck_backlog(*node, recipient));
        }
        nodes
    }

    /// Returns whether no other node is up.
    pub fn is_alone(&self) -> bool {
        // The list may lack this node, if it was declared down and has not rejoined yet.
        self.cluster.nodes().iter().all(|node| *node == self.node)
    }
}
