//! The features that nodes of the previous release would break, and the versions that they need.
//!
//! An upgrade raises two numbers: the cluster version (`cluster/src/wire.rs`), and the version of
//! the database's [schema](crate::schema). A feature compares neither. It has a [`Capability`], and
//! checks that through its node's [`Capabilities`].

#![expect(clippy::disallowed_methods, reason = "this compares the versions")]

use std::sync::Arc;

use cluster::Cluster;
use parking_lot::Mutex;

use crate::{Lineage, Store, StoreError};

/// A feature that is unavailable until an upgrade is finished.
///
/// Declare each as an associated constant in this file, so that the next release finds and deletes
/// it (docs/development/formats.md).
#[derive(Debug, Clone, Copy)]
pub struct Capability {
    /// The feature's name in errors.
    pub name: &'static str,
    /// The first cluster version that has the feature, or 0 if all do.
    pub cluster: u8,
    /// The first schema version that has the feature, or 0 if all do.
    pub schema: u32,
}

/// The capabilities of one node.
pub struct Capabilities {
    store: Arc<dyn Store>,
    cluster: Arc<dyn Cluster>,
    schema: Mutex<KnownSchema>,
}

/// The result of the last read of the schema version.
#[derive(Clone, Copy, Default)]
struct KnownSchema {
    version: u32,
    /// The history of the database that was read. A failover or a restore can lower the version.
    lineage: Option<Lineage>,
}

impl Capabilities {
    /// Creates the capabilities of the node that uses this store and this cluster.
    pub fn new(store: Arc<dyn Store>, cluster: Arc<dyn Cluster>) -> Capabilities {
        Capabilities {
            store,
            cluster,
            schema: Mutex::default(),
        }
    }

    /// Returns whether a capability that needs no schema version is available. Reads one atomic
    /// value, so it may be called for every stanza.
    pub fn has(&self, capability: Capability) -> bool {
        debug_assert_eq!(capability.schema, 0, "use `check`");
        self.cluster.version() >= capability.cluster
    }

    /// Returns whether a capability is available. It queries the database unless the known schema
    /// version suffices, because any node may have finished the upgrade a moment ago.
    pub async fn check(&self, capability: Capability) -> Result<bool, StoreError> {
        let needed = capability.schema;
        Ok(self.cluster.version() >= capability.cluster
            && (needed == 0
                || self.has_known_schema(needed)
                || self.read_schema().await? >= needed))
    }

    /// Like [`Capabilities::check`], but fails with `Unavailable` until the upgrade is finished.
    pub async fn require(&self, capability: Capability) -> Result<(), StoreError> {
        if self.check(capability).await? {
            return Ok(());
        }
        let name = capability.name;
        let reason = format!("{name} cannot be used until the upgrade is finished");
        Err(StoreError::Unavailable(reason))
    }

    fn has_known_schema(&self, needed: u32) -> bool {
        let known = *self.schema.lock();
        known.version >= needed && known.lineage.is_some() && known.lineage == self.lineage()
    }

    async fn read_schema(&self) -> Result<u32, StoreError> {
        // A failover during the query must invalidate its result.
        let lineage = self.lineage();
        let version = self.store.schema().await?.version;
        *self.schema.lock() = KnownSchema { version, lineage };
        Ok(version)
    }

    /// Returns the history of the database in use, or `None` if the next query may reach another.
    fn lineage(&self) -> Option<Lineage> {
        match self.store.failover() {
            Some(failover) => failover
                .is_connected()
                .then(|| *failover.lineage().borrow()),
            // Another node's copy can replace the file of a replica at any time.
            None => self.store.replica().is_none().then(Lineage::default),
        }
    }
}

#[cfg(test)]
mod tests {
    use cluster::wire::READS;
    use cluster::{Boot, SingleNode};

    use super::*;
    use crate::memory::MemoryStore;
    use crate::{Finish, Upgrade};

    const STORED: Capability = Capability {
        name: "stickers",
        cluster: 0,
        schema: 24,
    };

    fn node(store: &Arc<MemoryStore>) -> Capabilities {
        Capabilities::new(store.clone(), Arc::new(SingleNode::new(Boot(1))))
    }

    #[tokio::test]
    async fn capability_needs_its_cluster_version() {
        let node = node(&Arc::new(MemoryStore::new()));
        for (cluster, is_available) in [(READS, true), (READS + 1, false)] {
            let stored = Capability { cluster, ..STORED };
            assert_eq!(node.check(stored).await, Ok(is_available));
            assert_eq!(
                node.has(Capability {
                    schema: 0,
                    ..stored
                }),
                is_available
            );
        }
    }

    #[tokio::test]
    async fn capability_is_available_as_soon_as_another_node_finishes_the_upgrade() {
        let store = Arc::new(MemoryStore::new());
        store.begin_upgrade();
        let node = node(&store);
        let reason = "stickers cannot be used until the upgrade is finished";
        let refusal = StoreError::Unavailable(reason.to_owned());
        assert_eq!(node.require(STORED).await, Err(refusal));
        store.finish_schema(Finish::Now).await.unwrap();
        assert_eq!(node.require(STORED).await, Ok(()));
    }

    #[tokio::test]
    async fn sufficient_version_is_read_again_only_from_another_lineage() {
        let store = Arc::new(MemoryStore::new());
        let node = node(&store);
        assert_eq!(node.check(STORED).await, Ok(true));
        store.begin_upgrade();
        assert_eq!(node.check(STORED).await, Ok(true));
        node.schema.lock().lineage = Some(Lineage {
            generation: 1,
            ..Lineage::default()
        });
        assert_eq!(node.check(STORED).await, Ok(false));
    }
}
