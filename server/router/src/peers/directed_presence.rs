//! Sessions on other nodes that sent directed presence to local sessions, which must receive
//! unavailable presence when the sender ends (RFC 6121 section 4.6.3). Each local session tracks
//! its own senders; this is their union.

use ahash::{HashMap, HashSet};
use cluster::NodeId;
use xmpp_core::Jid;

/// Maximum number of senders tracked.
const SENDERS: usize = 65_536;

#[derive(Default)]
pub struct DirectedSenders(HashMap<Jid, DirectedSender>);

struct DirectedSender {
    node: NodeId,
    /// Number of local sessions that track this sender.
    remembered_by: usize,
}

impl DirectedSenders {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn contains(&self, jid: &Jid) -> bool {
        self.0.contains_key(jid)
    }

    /// Returns whether the JID certainly has no directed presence outstanding here. Always `false`
    /// while the map is full.
    pub fn is_unknown(&self, jid: &Jid) -> bool {
        self.0.len() < SENDERS && !self.contains(jid)
    }

    pub fn addresses(&self) -> impl Iterator<Item = &Jid> {
        self.0.keys()
    }

    /// Records that one more local session tracks the sender.
    pub fn add(&mut self, jid: &Jid, node: NodeId) {
        if self.0.len() < SENDERS || self.contains(jid) {
            let sender = self.0.entry(jid.clone()).or_insert(DirectedSender {
                node,
                remembered_by: 0,
            });
            sender.node = node;
            sender.remembered_by += 1;
        }
    }

    /// Records that one local session has stopped tracking the sender.
    pub fn remove_one(&mut self, jid: &Jid) {
        if let Some(sender) = self.0.get_mut(jid) {
            sender.remembered_by -= 1;
            if sender.remembered_by == 0 {
                self.0.remove(jid);
            }
        }
    }

    /// Removes a sender. Returns whether it was tracked.
    pub fn forget(&mut self, jid: &Jid) -> bool {
        self.0.remove(jid).is_some()
    }

    pub fn set_moved(&mut self, jid: &Jid, to: NodeId) {
        if let Some(sender) = self.0.get_mut(jid) {
            sender.node = to;
        }
    }

    /// Removes and returns the senders of a failed node.
    pub fn take_for_node(&mut self, node: NodeId) -> HashSet<Jid> {
        self.0
            .extract_if(|_, sender| sender.node == node)
            .map(|(jid, _)| jid)
            .collect()
    }
}
