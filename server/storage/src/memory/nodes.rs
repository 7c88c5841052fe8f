//! The node registry of the memory store.

use super::MemoryStore;
use crate::{ClusterRow, NodeRow, NodeState, Nodes, StoreFut};

impl Nodes for MemoryStore {
    fn cluster<'a>(&'a self) -> StoreFut<'a, Option<ClusterRow>> {
        Box::pin(async { Ok(self.nodes.cluster()) })
    }

    fn create_cluster<'a>(&'a self, identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow> {
        Box::pin(async move { Ok(self.nodes.create(identity, by)) })
    }

    fn force_new_cluster<'a>(
        &'a self,
        was: &'a str,
        identity: &'a str,
        by: u32,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move { Ok(self.nodes.force_new(was, identity, by)) })
    }

    fn register_node<'a>(&'a self, name: &'a str, address: &'a str) -> StoreFut<'a, u32> {
        Box::pin(async move { Ok(self.nodes.register(name, address)) })
    }

    fn update_node<'a>(
        &'a self,
        id: u32,
        address: &'a str,
        state: NodeState,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move { Ok(self.nodes.update(id, address, state)) })
    }

    fn nodes<'a>(&'a self) -> StoreFut<'a, Vec<NodeRow>> {
        Box::pin(async { Ok(self.nodes.nodes()) })
    }
}
