//! The state that a starting node finds in its data directory.

use std::path::Path;

use cluster::{LogHistory, NodeId, StoredLog};
use meerkat_base::path_status::may_exist;
use meerkat_base::time::Clock;
use meerkat_config::permissions::{RAFT_JOURNAL_FILE, RAFT_LOG_FILE};
use meerkat_storage::replica::{Replica, ReplicaContent};
use meerkat_storage::{ClusterRow, NodeRow, NodeState};

use super::decision::{FileState, LogState};
use crate::cluster_directory::{ClusterDirectory, JoinState, NodeFile};
use crate::{MembershipParts, OpenError};

#[derive(Clone)]
pub struct LocalState {
    pub content: ReplicaContent,
    /// The cluster whose database the file is a copy of.
    pub cluster: Option<ClusterRow>,
    /// The other members, according to the file.
    pub others: Vec<NodeRow>,
    pub log: LogState,
    /// The stored identity, if the node may still use it.
    pub identity: Option<NodeFile>,
    /// The history of the stored log, even if the node may not use it.
    pub history: Option<LogHistory>,
    /// How the file differs from the cluster's data, if that was recorded.
    pub divergence: Option<String>,
}

impl LocalState {
    pub async fn read(
        opening: &MembershipParts<'_>,
        replica: &dyn Replica,
        directory: &ClusterDirectory,
    ) -> Result<LocalState, OpenError> {
        let failed = |error| OpenError::directory(directory, error);
        let (store, name) = (&opening.store, opening.plan.name.as_str());
        let content = replica.content().await?;
        let (cluster, mut others) = match content {
            ReplicaContent::Cluster(_) => (store.cluster().await?, store.nodes().await?),
            _ => (None, Vec::new()),
        };
        let marker = directory.read().map_err(failed)?;
        let own_id = marker.as_ref().map(|marker| marker.id);
        others.retain(|row| {
            row.state == NodeState::Member && row.name != name && Some(row.id) != own_id
        });
        let marker = marker.filter(|marker| match &content {
            ReplicaContent::Standalone => false,
            ReplicaContent::Cluster(identity) => *identity == marker.identity,
            ReplicaContent::Empty | ReplicaContent::Damaged(_) => marker.state == JoinState::Member,
        });
        let stored = match &marker {
            Some(marker) => open_log(directory, marker.id, &others).await?,
            None => None,
        };
        let needs_others = own_id
            .zip(stored.as_ref())
            .is_some_and(|(id, log)| !log.is_only_voter(NodeId(id)));
        // The diverged file is gone. The quorum may need this node, and checks its log again.
        if content == ReplicaContent::Empty && needs_others {
            directory.clear_divergence().map_err(failed)?;
        }
        let divergence = directory.divergence().map_err(failed)?;
        let is_retired = directory.is_retired() || divergence.is_some();
        let identity = marker.filter(|marker| {
            let has_log = match marker.state {
                JoinState::Bootstrapping => true,
                JoinState::Member => stored.is_some(),
                JoinState::Joining => false,
            };
            has_log && marker.name == name && !is_retired
        });
        let log = match identity {
            None if own_id.is_none() => LogState::Absent,
            None => LogState::Unusable,
            Some(_) if needs_others => LogState::Member,
            Some(_) => LogState::OnlyVoter,
        };
        Ok(LocalState {
            content,
            cluster,
            others,
            log,
            identity,
            history: stored.map(|log| log.history()),
            divergence,
        })
    }

    pub fn file(&self) -> FileState {
        match self.content {
            ReplicaContent::Empty => FileState::Empty,
            ReplicaContent::Standalone => FileState::Standalone,
            ReplicaContent::Damaged(_) => FileState::Damaged,
            ReplicaContent::Cluster(_) if self.divergence.is_some() => FileState::Diverged,
            ReplicaContent::Cluster(_) => FileState::Copy,
        }
    }
}

/// Moves a corrupt log aside. The node has then lost its votes, and must join as a new one.
async fn open_log(
    directory: &ClusterDirectory,
    id: u32,
    others: &[NodeRow],
) -> Result<Option<StoredLog>, OpenError> {
    let file = directory.log(id).join(RAFT_LOG_FILE);
    if !directory.may_have_log(id) {
        return Ok(None);
    }
    let error = match StoredLog::open(directory.log(id)).await {
        Ok(log) => return Ok(Some(log)),
        Err(error) => error,
    };
    let reason = cluster::log_damage(directory.log(id)).await.ok_or(error)?;
    if others.is_empty() {
        return Err(OpenError::DamagedLog { file, reason });
    }
    tracing::warn!(
        reason,
        "the Raft log is damaged, so this node joins as a new node"
    );
    keep_log(directory, &directory.log(id), "damaged").map(|()| None)
}

/// Moves a log's files out of the cluster directory, whose logs are about to be deleted.
pub fn keep_log(directory: &ClusterDirectory, folder: &Path, label: &str) -> Result<(), OpenError> {
    let suffix = format!("{label}-{}", Clock::System.now());
    let keep = |name: &str| {
        let kept = directory.path().with_file_name(format!("{name}.{suffix}"));
        match std::fs::rename(folder.join(name), &kept) {
            Ok(()) => Ok(kept),
            Err(error) => Err(OpenError::directory(directory, error)),
        }
    };
    let kept = keep(RAFT_LOG_FILE)?;
    if may_exist(&folder.join(RAFT_JOURNAL_FILE)) {
        keep(RAFT_JOURNAL_FILE)?;
    }
    tracing::warn!(path = %kept.display(), "kept this node's previous Raft log");
    Ok(())
}
