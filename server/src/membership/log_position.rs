//! How far this node's log is, noted in the database: so a node notices that its folder was put back from a backup. It has
//! forgotten then what it agreed to, and what it confirmed to a leader, on which all agreement rests. It comes up as a new
//! node, as one does that lost its disk.

use std::time::Duration;

use bytes::Bytes;
use meerkat_storage::{Store, StoreError, Write};
use tokio::time::{Instant, timeout};

use super::cluster_directory::ClusterFolder;
use super::{ClusterNode, OpenError};

const COLLECTION: &str = "cluster log";
/// Of so many nodes it is known, the latest ones: each id is one, also of nodes that are gone.
const NODES: u32 = 1_024;
const EVERY: Duration = Duration::from_secs(60);
/// A database that is away does not keep a process from its end.
const AT_THE_END: Duration = Duration::from_secs(2);

/// What was noted last, and when it was looked at.
#[derive(Default)]
pub struct LogPosition {
    recorded: u64,
    looked: Option<Instant>,
}

impl LogPosition {
    /// Each minute, if there is anything new.
    pub async fn record(&mut self, inner: &ClusterNode) {
        if self.looked.is_some_and(|looked| looked.elapsed() < EVERY) {
            return;
        }
        self.looked = Some(Instant::now());
        let durable = inner.member.status().durable;
        if durable > self.recorded && write(inner, durable).await.is_ok() {
            self.recorded = durable;
        }
    }
}

/// Of a node that takes no part any more.
pub async fn record_last(inner: &ClusterNode) {
    let durable = inner.member.status().durable;
    if !matches!(timeout(AT_THE_END, write(inner, durable)).await, Ok(Ok(()))) {
        tracing::debug!("the database was not told how far this node's log is");
    }
}

async fn write(inner: &ClusterNode, position: u64) -> Result<(), StoreError> {
    let (collection, key) = (COLLECTION.to_owned(), inner.id.0.to_string());
    let value = Bytes::from(position.to_string());
    inner
        .store
        .write(Write::SetSharedItem {
            collection,
            key,
            value,
            limit: NODES,
        })
        .await
        .map(drop)
}

/// Whether a node's log is there, and no older than it was.
pub async fn has_whole_log(
    store: &dyn Store,
    place: &ClusterFolder,
    id: u32,
) -> Result<bool, OpenError> {
    let folder = place.log(id);
    if !folder.join("raft.redb").exists() {
        return Ok(false);
    }
    let recorded = store.shared_item(COLLECTION, &id.to_string()).await?;
    let recorded = recorded.and_then(|value| std::str::from_utf8(&value).ok()?.parse::<u64>().ok());
    let Some(recorded) = recorded else {
        return Ok(true);
    };
    let last = cluster::last_log(folder)
        .await
        .map_err(|error| OpenError::Cluster(error.to_string()))?;
    if last < recorded {
        tracing::warn!(
            id,
            last,
            recorded,
            "{} was put back from a backup: its log is older than it was, and this node joins as a new one",
            place.folder().display()
        );
    }
    Ok(last >= recorded)
}
