//! The node registry: rows of the file in a replica, and otherwise in memory. A replica registers and
//! updates nodes through its log instead (`replica/changes.rs`).

use meerkat_storage::{ClusterRow, NodeRow, NodeState, Nodes, StoreError, StoreFut};

use super::Sqlite;
use super::replica::Rewrite;

impl Nodes for Sqlite {
    fn cluster<'a>(&'a self) -> StoreFut<'a, Option<ClusterRow>> {
        if self.is_replica {
            return Box::pin(self.replica_cluster());
        }
        Box::pin(async { Ok(self.nodes.cluster()) })
    }

    /// A replica's cluster exists before the store can write: see `Replica::create_cluster`.
    fn create_cluster<'a>(&'a self, identity: &'a str, by: u32) -> StoreFut<'a, ClusterRow> {
        Box::pin(async move {
            if !self.is_replica {
                return Ok(self.nodes.create(identity, by));
            }
            let missing = || StoreError::Unavailable("the file belongs to no cluster".to_owned());
            self.replica_cluster().await?.ok_or_else(missing)
        })
    }

    /// A replica changes only its own file, and must do so before replication starts.
    fn force_new_cluster<'a>(
        &'a self,
        was: &'a str,
        identity: &'a str,
        by: u32,
    ) -> StoreFut<'a, bool> {
        if !self.is_replica {
            return Box::pin(async move { Ok(self.nodes.force_new(was, identity, by)) });
        }
        let (was, identity) = (was.to_owned(), identity.to_owned());
        Box::pin(self.rewrite(Rewrite::ForceNewCluster { was, identity, by }))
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
        if self.is_replica {
            return Box::pin(self.replica_nodes());
        }
        Box::pin(async { Ok(self.nodes.nodes()) })
    }
}
