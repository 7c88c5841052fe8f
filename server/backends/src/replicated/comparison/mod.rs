//! Compares the copies of all nodes while they run (delivery: one-history).
//!
//! ```text
//! any node:    commits a marker ............ requests all digests -> stores the result
//! every node:     applies it -> takes a snapshot -> scans it, while the applier continues
//! ```
//!
//! The result is a shared item, which also schedules the next comparison.
//!
//! A file that was in a cluster before version 6 has no *origin*, the digest at which it matched
//! the other copies. Only such a file stops its node if it differs. A cluster's first copy needs no
//! scan, and copies inherit the origin of their source.

mod exchange;
mod scans;
mod tally;
mod verification;

use std::sync::Arc;

use cluster::{ClusterStatus, NodeId};
use meerkat_storage::comparison::{Comparison, ScanSpeed};
use meerkat_storage::replica::{PeerCallHandler, PeerService, Replica, ReplicaParts};
use meerkat_storage::{Store, StoreError, Write};

use super::{ReplicatedStore, since_epoch};
use crate::sqlite::replica::entry::ReplicatedChange;
use exchange::DigestService;
pub use scans::Scans;

/// The collection of the shared item with the last result. Its key is the cluster's identity, so a
/// restored backup has none.
const RESULTS: &str = "copy comparison";

/// An applied `ReplicatedChange::Compare`.
#[derive(Debug, Clone, Copy, Default)]
struct Marker {
    position: u64,
    leader: Option<NodeId>,
}

/// Serves this node's digests, and verifies its file. Never returns.
pub async fn run(store: Arc<ReplicatedStore>) {
    let Some(cluster) = store.cluster.get() else {
        return;
    };
    let service: Arc<dyn PeerCallHandler> = Arc::new(DigestService(store.clone()));
    let handler = Arc::downgrade(&service);
    cluster.calls.serve(PeerService::Digests, handler);
    let divergence = Box::pin(verification::until_divergence(&store, cluster)).await;
    store.status.lock().divergence = Some(divergence);
    // The other nodes may still need this node's digest.
    std::future::pending::<()>().await;
}

impl ReplicatedStore {
    pub(super) async fn compare(&self, speed: ScanSpeed) -> Result<Comparison, StoreError> {
        let cluster = self.cluster.get().ok_or_else(|| self.unavailable())?;
        let status = cluster.log.cluster_status();
        if status.nodes.len() == 1 {
            return Ok(Comparison {
                equal: names(&status),
                ..Comparison::default()
            });
        }
        self.commit_marker(cluster).await?;
        // Another node's later marker serves as well.
        let marker = *self.scans.latest.borrow();
        let tally = exchange::collect(self, cluster, marker, speed).await;
        Ok(self.publish(cluster, tally.comparison()).await)
    }

    pub(super) async fn stored_comparison(&self) -> Result<Option<Comparison>, StoreError> {
        let Some(cluster) = self.cluster.get() else {
            return Ok(None);
        };
        // The last member makes no comparisons, so an old result would stay forever.
        if cluster.log.cluster_status().nodes.len() == 1 {
            return Ok(None);
        }
        let stored = self.local_shared_item(RESULTS, &cluster.identity).await?;
        Ok(stored.and_then(|json| serde_json::from_slice(&json).ok()))
    }

    /// Returns once this node has applied the marker. The cluster must be at version 6.
    async fn commit_marker(&self, cluster: &ReplicaParts) -> Result<(), StoreError> {
        let leader = cluster.log.cluster_status().leader.map(|node| node.0);
        let marker = ReplicatedChange::Compare { leader };
        self.change(marker).await.map(drop)
    }

    /// Dates, logs and stores a result, so that all nodes report it, also after a restart.
    async fn publish(&self, cluster: &ReplicaParts, mut comparison: Comparison) -> Comparison {
        comparison.time = since_epoch().as_millis() as u64;
        for fault in comparison.faults() {
            tracing::error!(%fault, "the copies of the database differ");
        }
        if let Ok(Some(stored)) = self.stored_comparison().await
            && stored.position >= comparison.position
        {
            return comparison;
        }
        let write = Write::SetSharedItem {
            collection: RESULTS.to_owned(),
            key: cluster.identity.clone(),
            value: serde_json::json!(comparison).to_string().into(),
            limit: 1,
        };
        if let Err(error) = self.write(write).await {
            tracing::warn!(%error, "failed to store the result of comparing the database copies");
        }
        comparison
    }
}

fn names(status: &ClusterStatus) -> Vec<String> {
    let members = status.nodes.iter();
    members.map(|member| member.peer.name.clone()).collect()
}
