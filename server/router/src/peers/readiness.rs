//! Node readiness, as an operator queries it: whether a node accepts clients, and whether it is in
//! contact with a leader.

use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;

use cluster::wire::{Malformed, Reader};
use cluster::{Boot, NodeId};
use futures_util::future::join_all;

use super::{PeerReply, PeerRequest, Peers};
use crate::Router;

/// Timeout for a node's reply.
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);

/// The progress of draining a node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Drain {
    /// The node accepts clients.
    No,
    /// The node accepts no new clients, and is disconnecting its current ones.
    Draining,
    /// The node has no clients left.
    Drained,
}

/// The readiness of one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Readiness {
    /// Whether the node is draining.
    pub drain: Drain,
    /// Whether the node is in contact with a Raft leader.
    pub hears_leader: bool,
}

/// This node's drain state.
#[derive(Default)]
pub struct DrainState(AtomicU8);

impl Router {
    /// Returns whether this node refuses all streams, because it could not serve them
    /// (delivery: served-or-closed).
    pub fn is_out_of_service(&self) -> bool {
        self.peers.is_out_of_service.load(Ordering::Relaxed)
            || (self.peers.is_join_overdue.load(Ordering::Relaxed)
                && self.cluster.this_node().1 == Boot(0))
    }

    /// Refuses new streams until the moment at which this process has joined its cluster.
    pub fn refuse_streams_until_joined(&self) {
        self.peers.is_join_overdue.store(true, Ordering::Relaxed);
    }

    /// Sets whether this node refuses new streams. The caller closes the open ones.
    pub fn set_out_of_service(&self, is_out: bool) {
        let flag = &self.peers.is_out_of_service;
        flag.store(is_out, Ordering::Relaxed);
    }
}

impl Peers<'_> {
    /// Returns this node's drain state.
    pub fn drain(self) -> Drain {
        drain(self.state().drain.0.load(Ordering::Relaxed)).unwrap_or(Drain::No)
    }

    /// Sets the drain state that this node reports to the others.
    pub fn set_drain(self, drain: Drain) {
        self.state().drain.0.store(byte(drain), Ordering::Relaxed);
    }

    /// Queries the readiness of the other nodes that are up. `None` means that a node did not reply
    /// in time.
    pub async fn readiness_of_others(self) -> Vec<(NodeId, Option<Readiness>)> {
        let nodes = self.router.cluster.nodes();
        let others = nodes
            .iter()
            .copied()
            .filter(|node| *node != self.router.node);
        let asked = others.map(async |node| {
            match self
                .request_from(node, PeerRequest::Readiness, REPLY_TIMEOUT)
                .await
            {
                Some(PeerReply::Readiness(standing)) => (node, Some(standing)),
                _ => (node, None),
            }
        });
        join_all(asked).await
    }

    pub(super) fn readiness(self) -> Readiness {
        Readiness {
            drain: self.drain(),
            hears_leader: self.router.cluster.hears_leader(),
        }
    }
}

pub(super) fn put_readiness(out: &mut Vec<u8>, standing: Readiness) {
    out.extend([byte(standing.drain), u8::from(standing.hears_leader)]);
}

pub(super) fn read_readiness(reader: &mut Reader) -> Result<Readiness, Malformed> {
    Ok(Readiness {
        drain: drain(reader.byte()?)?,
        hears_leader: reader.flag()?,
    })
}

fn byte(drain: Drain) -> u8 {
    match drain {
        Drain::No => 0,
        Drain::Draining => 1,
        Drain::Drained => 2,
    }
}

fn drain(byte: u8) -> Result<Drain, Malformed> {
    [Drain::No, Drain::Draining, Drain::Drained]
        .get(usize::from(byte))
        .copied()
        .ok_or(Malformed)
}
