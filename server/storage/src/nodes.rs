//! The cluster as the store knows it: its identity, and which nodes there are or were.
//!
//! All nodes share the store, so it decides what must be decided once: who begins the cluster, and which id a node has.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use crate::{StoreError, StoreFut};

/// The one cluster of all who share the store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterRow {
    /// Random, in hexadecimal. Nodes of another cluster are not spoken to.
    pub identity: String,
    /// The node that began it, and when.
    pub begun_by: u32,
    pub begun: Millis,
}

/// One node, in the cluster or no more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRow {
    /// Given once, and never to another node.
    pub id: u32,
    pub name: String,
    /// Where others reach it.
    pub address: String,
    pub state: NodeState,
    /// When that was noted.
    pub changed: Millis,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum NodeState {
    /// It has its id, and may have asked to be taken in.
    Joining,
    /// It was taken in.
    Member,
    /// It was taken out, or another has its name.
    Removed,
}

impl NodeState {
    pub const ALL: [NodeState; 3] = [NodeState::Joining, NodeState::Member, NodeState::Removed];

    pub fn name(self) -> &'static str {
        match self {
            NodeState::Joining => "joining",
            NodeState::Member => "member",
            NodeState::Removed => "removed",
        }
    }

    pub fn of_name(name: &str) -> Result<NodeState, StoreError> {
        let unknown = || StoreError::Damaged(format!("a node cannot be {name:?}"));
        NodeState::ALL
            .into_iter()
            .find(|state| state.name() == name)
            .ok_or_else(unknown)
    }
}

pub trait Nodes: Send + Sync {
    /// Whether more than one server can have the store.
    fn is_shared(&self) -> bool;
    /// The cluster, once somebody has begun it.
    fn cluster<'a>(&'a self) -> StoreFut<'a, Option<ClusterRow>>;
    /// Begins it, unless somebody has. Gives the one that stands.
    fn begin_cluster<'a>(&'a self, identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow>;
    /// Begins it anew, as another cluster of this node alone: every other node that was in it is removed. Only where the
    /// one with the identity `was` stands, or this has been done already; `false`: it does not.
    fn force_new_cluster<'a>(
        &'a self,
        was: &'a str,
        identity: &'a str,
        by: u32,
    ) -> StoreFut<'a, bool>;
    /// A new id for a node of this name. Whatever had the name before has it no more, and is removed.
    fn draw_node<'a>(&'a self, name: &'a str, address: &'a str) -> StoreFut<'a, u32>;
    /// Notes what became of a node, and where it is now. `false`: there is none of this id.
    fn note_node<'a>(&'a self, id: u32, address: &'a str, state: NodeState) -> StoreFut<'a, bool>;
    /// Those that are there or were, in the order of ids. Who was removed is forgotten after a while.
    fn nodes<'a>(&'a self) -> StoreFut<'a, Vec<NodeRow>>;
}

/// The cluster of a store that one process has for itself, for as long as that runs: of one node, if any.
#[derive(Debug, Default)]
pub struct OwnNodes(parking_lot::Mutex<Own>);

#[derive(Debug, Default)]
struct Own {
    cluster: Option<ClusterRow>,
    nodes: Vec<NodeRow>,
    last: u32,
}

impl OwnNodes {
    pub fn cluster(&self) -> Option<ClusterRow> {
        self.0.lock().cluster.clone()
    }

    pub fn begin(&self, identity: &str, begun_by: u32) -> ClusterRow {
        let begun = now();
        let row = || ClusterRow {
            identity: identity.to_owned(),
            begun_by,
            begun,
        };
        self.0.lock().cluster.get_or_insert_with(row).clone()
    }

    pub fn begin_anew(&self, was: &str, identity: &str, by: u32) -> bool {
        let changed = now();
        let mut own = self.0.lock();
        let Some(row) = own
            .cluster
            .as_mut()
            .filter(|row| row.identity == was || row.identity == identity)
        else {
            return false;
        };
        *row = ClusterRow {
            identity: identity.to_owned(),
            begun_by: by,
            begun: changed,
        };
        let others = own
            .nodes
            .iter_mut()
            .filter(|node| node.id != by && node.state == NodeState::Member);
        others.for_each(|node| (node.state, node.changed) = (NodeState::Removed, changed));
        true
    }

    pub fn draw(&self, name: &str, address: &str) -> u32 {
        let changed = now();
        let mut own = self.0.lock();
        for node in own.nodes.iter_mut().filter(|node| node.name == name) {
            (node.state, node.changed) = (NodeState::Removed, changed);
        }
        own.last += 1;
        let (id, state) = (own.last, NodeState::Joining);
        own.nodes.push(NodeRow {
            id,
            name: name.to_owned(),
            address: address.to_owned(),
            state,
            changed,
        });
        id
    }

    pub fn note(&self, id: u32, address: &str, state: NodeState) -> bool {
        let changed = now();
        let mut own = self.0.lock();
        let node = own.nodes.iter_mut().find(|node| node.id == id);
        let is_there = node.is_some();
        if let Some(node) = node {
            (node.address, node.state, node.changed) = (address.to_owned(), state, changed);
        }
        is_there
    }

    pub fn nodes(&self) -> Vec<NodeRow> {
        self.0.lock().nodes.clone()
    }
}

fn now() -> Millis {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map_or(0, |since| since.as_millis() as u64)
}

/// A store that one process has for itself, with its [`OwnNodes`] in the field `nodes`.
#[macro_export]
macro_rules! has_own_nodes {
    ($Store:ty) => {
        impl $crate::Nodes for $Store {
            fn is_shared(&self) -> bool {
                false
            }

            fn cluster<'a>(&'a self) -> $crate::StoreFut<'a, Option<$crate::ClusterRow>> {
                Box::pin(async { Ok(self.nodes.cluster()) })
            }

            fn begin_cluster<'a>(
                &'a self,
                identity: &'a str,
                by: u32,
            ) -> $crate::StoreFut<'a, $crate::ClusterRow> {
                Box::pin(async move { Ok(self.nodes.begin(identity, by)) })
            }

            fn force_new_cluster<'a>(
                &'a self,
                was: &'a str,
                identity: &'a str,
                by: u32,
            ) -> $crate::StoreFut<'a, bool> {
                Box::pin(async move { Ok(self.nodes.begin_anew(was, identity, by)) })
            }

            fn draw_node<'a>(
                &'a self,
                name: &'a str,
                address: &'a str,
            ) -> $crate::StoreFut<'a, u32> {
                Box::pin(async move { Ok(self.nodes.draw(name, address)) })
            }

            fn note_node<'a>(
                &'a self,
                id: u32,
                address: &'a str,
                state: $crate::NodeState,
            ) -> $crate::StoreFut<'a, bool> {
                Box::pin(async move { Ok(self.nodes.note(id, address, state)) })
            }

            fn nodes<'a>(&'a self) -> $crate::StoreFut<'a, Vec<$crate::NodeRow>> {
                Box::pin(async { Ok(self.nodes.nodes()) })
            }
        }
    };
}
