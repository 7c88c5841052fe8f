//! Sessions of other nodes that directed presence to sessions here, who are sent its end when the sender goes
//! (RFC 6121 section 4.6.3). Each session here remembers its senders itself; this is the sum over all of them.

use ahash::{HashMap, HashSet};
use cluster::NodeId;
use xmpp_core::Jid;

/// How many senders are known at a time.
const SENDERS: usize = 65_536;

#[derive(Default)]
pub struct DirectedSenders(HashMap<Jid, DirectedSender>);

struct DirectedSender {
    node: NodeId,
    /// How many sessions here remember it.
    remembered_by: usize,
}

impl DirectedSenders {
    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn contains(&self, jid: &Jid) -> bool {
        self.0.contains_key(jid)
    }

    /// Did nobody of this address ever direct presence here, or was its end sent? Unknown where there were too many.
    pub fn is_unknown(&self, jid: &Jid) -> bool {
        self.0.len() < SENDERS && !self.contains(jid)
    }

    pub fn addresses(&self) -> impl Iterator<Item = &Jid> {
        self.0.keys()
    }

    /// One more session here remembers the sender.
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

    /// One session fewer remembers it.
    pub fn remove_one(&mut self, jid: &Jid) {
        if let Some(sender) = self.0.get_mut(jid) {
            sender.remembered_by -= 1;
            if sender.remembered_by == 0 {
                self.0.remove(jid);
            }
        }
    }

    /// Forgets a sender; says whether it was known.
    pub fn forget(&mut self, jid: &Jid) -> bool {
        self.0.remove(jid).is_some()
    }

    pub fn set_moved(&mut self, jid: &Jid, to: NodeId) {
        if let Some(sender) = self.0.get_mut(jid) {
            sender.node = to;
        }
    }

    /// The senders of a node that is gone, who are forgotten by this.
    pub fn take_of(&mut self, node: NodeId) -> HashSet<Jid> {
        self.0
            .extract_if(|_, sender| sender.node == node)
            .map(|(jid, _)| jid)
            .collect()
    }
}
