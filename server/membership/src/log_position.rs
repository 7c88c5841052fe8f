//! Records this node's Raft log position in the database, to detect a data directory that was
//! restored from a backup. Such a node has lost votes and entries that it acknowledged, which
//! Raft's safety depends on. It therefore starts as a new node, as after the loss of its disk.

use std::time::Duration;

use bytes::Bytes;
use meerkat_storage::replica::LOG_POSITIONS;
use meerkat_storage::{NodeState, Store, StoreError, Write};
use tokio::time::{Instant, timeout};

use super::cluster_directory::{ClusterDirectory, JoinState};
use super::{ClusterNode, JoinProgress, OpenError};

/// Number of node ids whose position is kept, most recent first. The ids of removed nodes count
/// too.
const MAX_NODES: u32 = 1_024;
const RECORD_INTERVAL: Duration = Duration::from_mins(1);
/// Timeout for the final write, so that an unavailable database does not block shutdown.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(2);

/// The last recorded position, and the time of the last check.
#[derive(Default)]
pub struct LogPosition {
    recorded: u64,
    last_checked: Option<Instant>,
}

impl LogPosition {
    /// Records the position if it has advanced, at most once a minute.
    pub async fn record(&mut self, inner: &ClusterNode) {
        if self
            .last_checked
            .is_some_and(|recorded_at| recorded_at.elapsed() < RECORD_INTERVAL)
        {
            return;
        }
        self.last_checked = Some(Instant::now());
        let durable = inner.member.status().durable;
        if durable > self.recorded && write(inner, durable).await.is_ok() {
            self.recorded = durable;
        }
    }
}

/// Records the final position of a node that is stopping.
pub async fn record_last(inner: &ClusterNode) {
    let durable = inner.member.status().durable;
    if !matches!(
        timeout(SHUTDOWN_TIMEOUT, write(inner, durable)).await,
        Ok(Ok(()))
    ) {
        tracing::debug!("failed to record the Raft log position in the database");
    }
}

async fn write(inner: &ClusterNode, position: u64) -> Result<(), StoreError> {
    let collection = LOG_POSITIONS.to_owned();
    let key = inner.id.0.to_string();
    let value = Bytes::from(position.to_string());
    inner
        .store
        .write(Write::SetSharedItem {
            collection,
            key,
            value,
            limit: MAX_NODES,
        })
        .await
        .map(drop)
}

/// Returns whether a node's log exists and has reached its recorded position.
pub async fn has_whole_log(
    store: &dyn Store,
    cluster_directory: &ClusterDirectory,
    id: u32,
) -> Result<bool, OpenError> {
    if !cluster_directory.may_have_log(id) || cluster_directory.is_retired() {
        return Ok(false);
    }
    match recorded(store, id).await? {
        Some(recorded) => has_reached(cluster_directory, id, recorded).await,
        None => Ok(true),
    }
}

/// Returns the last position that a node has recorded.
pub async fn recorded(store: &dyn Store, id: u32) -> Result<Option<u64>, StoreError> {
    let key = id.to_string();
    let value = match store.replica() {
        Some(replica) => replica.local_shared_item(LOG_POSITIONS, &key).await?,
        None => store.shared_item(LOG_POSITIONS, &key).await?,
    };
    Ok(value.and_then(|value| std::str::from_utf8(&value).ok()?.parse().ok()))
}

/// Returns the recorded position of each member that has one.
pub async fn recorded_for_members(store: &dyn Store) -> Result<Vec<(u32, u64)>, StoreError> {
    let mut positions = Vec::new();
    for row in store.nodes().await? {
        if row.state == NodeState::Member {
            positions.extend(recorded(store, row.id).await?.map(|at| (row.id, at)));
        }
    }
    Ok(positions)
}

/// Stops a node that started without knowing that its log is older than `recorded`.
pub async fn stop_if_restored(inner: &ClusterNode, recorded: u64) {
    let is_rejoining = inner.joined_as.state == JoinState::Member
        && *inner.progress.borrow() == JoinProgress::Joining;
    // The index is 0 until Raft has opened its log.
    let last = inner.member.status().last_log;
    if is_rejoining && (1..recorded).contains(&last) {
        inner
            .rejoin_as_new(&describe_restore(&inner.directory))
            .await;
    }
}

pub fn describe_restore(directory: &ClusterDirectory) -> String {
    let path = directory.path().display();
    format!("{path} was restored from a backup: its Raft log is older than recorded")
}

/// Returns whether a node's log has reached its recorded position.
async fn has_reached(
    cluster_directory: &ClusterDirectory,
    id: u32,
    recorded: u64,
) -> Result<bool, OpenError> {
    let last = cluster::last_log(cluster_directory.log(id)).await?;
    if last < recorded {
        tracing::warn!(
            id,
            last,
            recorded,
            "{}, so this node joins as a new node",
            describe_restore(cluster_directory)
        );
    }
    Ok(last >= recorded)
}
