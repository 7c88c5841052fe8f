//! Follows members whose address has changed. Raft keeps the address with which a member joined, so
//! the current one comes from the database or, without a quorum, from the members themselves.

use std::time::Duration;

use cluster::links::LinkStatus;
use cluster::{NodeAddress, NodeId};

use super::ClusterNode;

/// A link that is silent for this long may lead to a host that no longer exists.
const SILENCE: Duration = Duration::from_secs(2);

pub fn is_working(link: &LinkStatus) -> bool {
    link.is_raft_connected && link.last_contact.is_some_and(|silence| silence < SILENCE)
}

/// Unlike a link that is not connected yet, this one has stopped working.
pub fn has_fallen_silent(link: &LinkStatus) -> bool {
    link.last_contact.is_some_and(|silence| silence >= SILENCE)
}

impl ClusterNode {
    /// Connects to a member at a reported address, unless the link to it works. The report may be
    /// outdated, but a working link proves its address.
    pub(super) fn try_address(&self, id: NodeId, peer: &NodeAddress) {
        let links = self.links.status();
        if !links.iter().any(|link| link.node == id && is_working(link)) {
            self.links.relocate(id, peer);
        }
    }
}
