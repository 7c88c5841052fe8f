//! The cluster's identity and its current and former nodes, as recorded in the store.
//!
//! All nodes share the store, so it arbitrates the decisions that must be made exactly once: which
//! node bootstraps the cluster, and which id each node gets.

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

use crate::wrapper::store_trait;
use crate::{StoreError, StoreFut};

/// The record of the single cluster that uses this store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClusterRow {
    /// A random hexadecimal id. Nodes do not communicate with nodes of a different cluster.
    pub identity: String,
    /// The id of the node that bootstrapped the cluster.
    pub begun_by: u32,
    /// The time at which the cluster was bootstrapped.
    pub begun: Millis,
}

/// The record of a current or former node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeRow {
    /// The node id, which is never reused.
    pub id: u32,
    /// The node's name. A new node with the same name replaces this one.
    pub name: String,
    /// The address at which other nodes reach this node.
    pub address: String,
    /// The membership state.
    pub state: NodeState,
    /// The time at which the record was last updated.
    pub changed: Millis,
}

/// The membership state of a node.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr, VariantArray,
)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "kebab-case")]
pub enum NodeState {
    /// The node has an id and may have requested to join.
    Joining,
    /// The node has joined the cluster.
    Member,
    /// The node was removed, or replaced by another node with the same name.
    Removed,
}

impl NodeState {
    /// All states.
    pub const ALL: [NodeState; 3] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the name under which the state is stored.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Parses a stored name. Fails with `Corrupt` if it is unknown.
    pub fn from_name(name: &str) -> Result<NodeState, StoreError> {
        let unknown = || StoreError::Corrupt(format!("unknown node state {name:?}"));
        NodeState::ALL
            .into_iter()
            .find(|state| state.name() == name)
            .ok_or_else(unknown)
    }
}

store_trait! {
    /// The registry of the cluster and its nodes.
    #[wrapper(WrapNodes)]
    pub trait Nodes {
        /// Returns the cluster, or `None` if it has not been bootstrapped.
        #[forward(Local)]
        fn cluster<'a>(&'a self) -> StoreFut<'a, Option<ClusterRow>>;
        /// Records a new cluster unless one exists. Returns the recorded cluster in either case.
        #[forward(Local)]
        fn create_cluster<'a>(&'a self, identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow>;
        /// Replaces the cluster with a new one that consists only of the node `by`, and marks all other
        /// members as removed.
        ///
        /// Returns false, and changes nothing, unless the recorded identity is `was` or already
        /// `identity`.
        #[forward(Local)]
        fn force_new_cluster<'a>(
            &'a self,
            was: &'a str,
            identity: &'a str,
            by: u32,
        ) -> StoreFut<'a, bool>;
        /// Allocates an id for a new node. Any earlier node with the same name is marked as removed.
        #[forward(NodeWrite)]
        fn register_node<'a>(&'a self, name: &'a str, address: &'a str) -> StoreFut<'a, u32>;
        /// Updates the state and address of a node. Returns false if the id is unknown.
        #[forward(NodeWrite)]
        fn update_node<'a>(&'a self, id: u32, address: &'a str, state: NodeState)
        -> StoreFut<'a, bool>;
        /// Returns the current and former nodes, ordered by id. Records of removed nodes are deleted
        /// after a while.
        #[forward(Local)]
        fn nodes<'a>(&'a self) -> StoreFut<'a, Vec<NodeRow>>;
    }
}

/// An in-memory registry for a store that only one process uses. Its cluster has at most one node
/// and lasts as long as the process.
#[derive(Debug, Default)]
pub struct LocalNodes(parking_lot::Mutex<LocalState>);

#[derive(Debug, Default)]
struct LocalState {
    cluster: Option<ClusterRow>,
    nodes: Vec<NodeRow>,
    last: u32,
}

impl LocalNodes {
    /// Implements [`Nodes::cluster`].
    pub fn cluster(&self) -> Option<ClusterRow> {
        self.0.lock().cluster.clone()
    }

    /// Implements [`Nodes::create_cluster`].
    pub fn create(&self, identity: &str, begun_by: u32) -> ClusterRow {
        let begun = now();
        let row = || ClusterRow {
            identity: identity.to_owned(),
            begun_by,
            begun,
        };
        self.0.lock().cluster.get_or_insert_with(row).clone()
    }

    /// Implements [`Nodes::force_new_cluster`].
    pub fn force_new(&self, was: &str, identity: &str, by: u32) -> bool {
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

    /// Implements [`Nodes::register_node`].
    pub fn register(&self, name: &str, address: &str) -> u32 {
        let changed = now();
        let mut own = self.0.lock();
        for node in own.nodes.iter_mut().filter(|node| node.name == name) {
            (node.state, node.changed) = (NodeState::Removed, changed);
        }
        own.last += 1;
        let id = own.last;
        let state = NodeState::Joining;
        own.nodes.push(NodeRow {
            id,
            name: name.to_owned(),
            address: address.to_owned(),
            state,
            changed,
        });
        id
    }

    /// Implements [`Nodes::update_node`].
    pub fn update(&self, id: u32, address: &str, state: NodeState) -> bool {
        let changed = now();
        let mut own = self.0.lock();
        let node = own.nodes.iter_mut().find(|node| node.id == id);
        let is_there = node.is_some();
        if let Some(node) = node {
            (node.address, node.state, node.changed) = (address.to_owned(), state, changed);
        }
        is_there
    }

    /// Implements [`Nodes::nodes`].
    pub fn nodes(&self) -> Vec<NodeRow> {
        self.0.lock().nodes.clone()
    }
}

fn now() -> Millis {
    let since = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH);
    since.map_or(0, |since| since.as_millis() as u64)
}
