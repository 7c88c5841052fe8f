//! Re-creates a cluster that has lost most of its disks: one node forms it alone, and the others
//! join again.
//!
//! The intent is first recorded in the cluster directory, so that the operation completes even
//! after a crash. The database then arbitrates. It accepts the new identity only if it still has
//! the old one, so only one of several competing nodes succeeds, and it marks all other nodes as
//! removed in the same step. A node that turns out to be alive reads that mark and stops taking
//! part.
//!
//! If all disks are lost, a node does the same with an empty log. This happens automatically once
//! all former members have been removed (each name has returned with an empty disk), because the
//! database then rejects any node that appears with an old disk. Otherwise an operator must request
//! it.
//!
//! A node with its own copy of the database uses `replicated/recreating.rs` instead.

use std::time::Duration;

use cluster::links::ConnectError;
use cluster::{Disk, NodeAddress, NodeId};
use meerkat_storage::{ClusterRow, NodeRow, NodeState, Store, StoreError};

use super::cluster_directory::{ClusterDirectory, JoinState, NodeFile};
use super::opening::{accepts_connections, random_identity};
use super::plan::Role;
use super::replicated::recreating;
use super::{ActionError, ClusterNode, Membership, OpenError, Plan};

/// Time for a removed node to notice its removal. Nodes poll the database every few seconds.
const REMOVAL_NOTICE_DELAY: Duration = Duration::from_secs(10);
/// Timeout for probing a node that may still have its disk.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);

type Done = Result<String, ActionError>;

impl Membership {
    /// Records that this node must re-create the cluster, which it does at its next start. `led` is
    /// the name of a node that is in contact with a leader, if there is one.
    pub async fn force_new_cluster(&self, force: bool, led: Option<&str>) -> Done {
        if let Ok(inner) = self.inner()
            && inner.has_quorum(&inner.member.status())
        {
            let status = inner.member.status();
            let name = |leader| super::status_report::name_of(&status, leader);
            let leader = status.leader.map(name).unwrap_or_default();
            return Err(ActionError::HasQuorum { leader });
        }
        let restarting = format!(
            "{} is restarting to re-create the cluster as its only member",
            self.name
        );
        // Greetings are more exact than `led`.
        if let Some(surveyor) = &self.surveyor {
            return Ok(restarting + &recreating::request(surveyor, force).await?);
        }
        let inner = self.inner()?;
        if let Some(led) = led {
            return Err(ActionError::Partitioned {
                witness: led.to_owned(),
            });
        }
        if inner.has_log().await {
            record_forced_cluster(&inner.directory, self.name.as_str(), &*inner.store, force)
                .await?;
        } else {
            inner.force_replace_cluster(force).await?;
        }
        Ok(restarting)
    }
}

impl ClusterNode {
    async fn has_log(&self) -> bool {
        let member = self.member.clone();
        self.thread
            .run(async move { member.is_in_cluster().await })
            .await
            != Some(false)
    }

    /// Returns whether the cluster in the database still has this identity.
    pub(super) async fn is_current_cluster(&self, identity: &str) -> Result<bool, StoreError> {
        Ok(self
            .store
            .cluster()
            .await?
            .is_some_and(|row| row.identity == identity))
    }

    /// Returns whether this node was admitted to a cluster that was re-created before the admission
    /// was recorded.
    pub(super) async fn has_foreign_log(&self, identity: &str) -> Result<bool, StoreError> {
        let marker = self
            .directory
            .read()
            .map_err(|error| StoreError::Unavailable(error.to_string()))?;
        Ok(marker.is_some_and(|marker| marker.identity != identity) && self.has_log().await)
    }

    /// Re-creates the cluster if none of its former members remain.
    pub(super) async fn replace_abandoned_cluster(
        &self,
        cluster: &ClusterRow,
    ) -> Result<(), StoreError> {
        // As with the first bootstrap, a node that is configured to join another never creates a
        // cluster.
        if matches!(self.part.role, Role::Joins(_)) || !self.is_abandoned(cluster).await? {
            return Ok(());
        }
        tracing::warn!(
            "all former cluster members have lost their disks: this node is about to re-create the cluster"
        );
        tokio::time::sleep(REMOVAL_NOTICE_DELAY).await;
        if self.is_abandoned(cluster).await? {
            self.replace_cluster_identity(&cluster.identity).await?;
        }
        Ok(())
    }

    async fn is_abandoned(&self, cluster: &ClusterRow) -> Result<bool, StoreError> {
        // The node that creates a cluster is recorded as a member only a moment later.
        let is_removed = |row: &NodeRow| match row.state {
            NodeState::Member => false,
            NodeState::Joining => row.id != cluster.begun_by,
            NodeState::Removed => true,
        };
        Ok(self.store.nodes().await?.iter().all(is_removed))
    }

    /// Re-creates the cluster at an operator's request, although the database lists members that
    /// will not return.
    async fn force_replace_cluster(&self, force: bool) -> Result<(), ActionError> {
        let Some(cluster) = self.store.cluster().await? else {
            return Err(ActionError::NoCluster);
        };
        let rows = self.store.nodes().await?;
        let is_other = |row: &&NodeRow| row.id != self.id.0 && row.state == NodeState::Member;
        let others: Vec<&NodeRow> = rows.iter().filter(is_other).collect();
        for other in &others {
            let is_reachable = match self.links.probe(&other.address, PROBE_TIMEOUT).await {
                Ok(peer) => peer.id == Some(NodeId(other.id)),
                Err(error) => matches!(error, ConnectError::Refused(_)),
            };
            if is_reachable {
                return Err(ActionError::OtherHasDisk(other.name.clone()));
            }
        }
        if !force {
            return Err(would_remove(self.name.as_str(), &self.directory, &others));
        }
        if self.replace_cluster_identity(&cluster.identity).await? {
            Ok(())
        } else {
            Err(ActionError::AlreadyRecreated)
        }
    }

    /// Replaces the cluster's identity in the database. Returns `false` if another node did so
    /// first.
    async fn replace_cluster_identity(&self, was: &str) -> Result<bool, StoreError> {
        let identity = random_identity();
        // Record the identity locally first, so that this node recognizes the database row as its
        // own after a crash.
        self.save_state(JoinState::Bootstrapping, &identity)?;
        self.store
            .force_new_cluster(was, &identity, self.id.0)
            .await
    }
}

/// Re-creates the cluster immediately, on a node whose server is stopped.
pub async fn force_new_cluster(
    plan: &Plan,
    data_dir: &std::path::Path,
    store: &dyn Store,
    force: bool,
) -> Done {
    let name = &plan.name;
    let Some(part) = &plan.cluster else {
        return Err(ActionError::SingleNode(name.clone()));
    };
    let cluster_directory = ClusterDirectory::of(data_dir);
    if store
        .replica()
        .is_some_and(|replica| replica.progress().is_none())
    {
        return Err(ActionError::NoCopy(name.to_string()));
    }
    let others = store.nodes().await?;
    for other in others
        .iter()
        .filter(|row| row.state == NodeState::Member && row.name != name.as_str())
    {
        if accepts_connections(&other.address).await {
            return Err(ActionError::OtherResponds {
                name: other.name.clone(),
                address: other.address.clone(),
            });
        }
    }
    let done = format!(
        "{name} has re-created the cluster as its only member: start it, then let the other nodes join"
    );
    if let Some(replica) = store.replica() {
        let copies =
            recreating::request_offline(&cluster_directory, name.as_str(), store, force).await?;
        recreating::finish(&cluster_directory, name.as_str(), &part.address, replica).await?;
        return Ok(done + &copies);
    }
    record_forced_cluster(&cluster_directory, name.as_str(), store, force).await?;
    finish_forced_cluster(&cluster_directory, &part.address, store).await?;
    Ok(done)
}

/// Checks that this node may re-create the cluster, and records the intent.
async fn record_forced_cluster(
    cluster_directory: &ClusterDirectory,
    name: &str,
    store: &dyn Store,
    force: bool,
) -> Result<(), ActionError> {
    let failed = |error| ActionError::directory(cluster_directory, error);
    let marker = cluster_directory.read().map_err(failed)?;
    let marker = marker.filter(|marker| marker.state == JoinState::Member && marker.name == name);
    let Some(marker) = marker.filter(|marker| cluster_directory.may_have_log(marker.id)) else {
        return Err(ActionError::NoLog {
            name: name.to_owned(),
            directory: cluster_directory.path().into(),
        });
    };
    let cluster = store.cluster().await?;
    if cluster.is_none_or(|row| row.identity != marker.identity) {
        return Err(ActionError::OtherDatabase {
            directory: cluster_directory.path().into(),
        });
    }
    let rows = store.nodes().await?;
    if rows
        .iter()
        .any(|row| row.id == marker.id && row.state == NodeState::Removed)
    {
        return Err(ActionError::Removed(name.to_owned()));
    }
    if !force {
        let is_other = |row: &&NodeRow| row.id != marker.id && row.state == NodeState::Member;
        return Err(would_remove(
            name,
            cluster_directory,
            &rows.iter().filter(is_other).collect::<Vec<_>>(),
        ));
    }
    cluster_directory
        .set_forced_cluster(Some(&random_identity()))
        .map_err(failed)
}

/// Returns the warning that is shown without `--force`.
fn would_remove(
    name: &str,
    cluster_directory: &ClusterDirectory,
    others: &[&NodeRow],
) -> ActionError {
    ActionError::NeedsForce {
        name: name.to_owned(),
        directory: cluster_directory.path().into(),
        others: others.iter().map(|row| row.name.clone()).collect(),
    }
}

/// Completes a recorded re-creation of the cluster, if there is one. Must be called before the Raft
/// log is opened.
pub(super) async fn finish_forced_cluster(
    cluster_directory: &ClusterDirectory,
    address: &str,
    store: &dyn Store,
) -> Result<(), OpenError> {
    let failed = |error| OpenError::directory(cluster_directory, error);
    let Some(identity) = cluster_directory.forced_cluster().map_err(failed)? else {
        return Ok(());
    };
    if let Some(marker) = cluster_directory.read().map_err(failed)?
        && marker.identity != identity
    {
        if !store
            .force_new_cluster(&marker.identity, &identity, marker.id)
            .await?
        {
            tracing::error!("not re-creating the cluster: another node has already done so");
            return cluster_directory.set_forced_cluster(None).map_err(failed);
        }
        let disk = Disk::Folder(cluster_directory.log(marker.id));
        let id = NodeId(marker.id);
        let peer = NodeAddress {
            name: marker.name.clone(),
            address: address.to_owned(),
        };
        if !cluster::force_new_cluster(disk, id, peer).await? {
            return Err(OpenError::EmptyLog {
                log: cluster_directory.log(marker.id),
                directory: cluster_directory.path().into(),
            });
        }
        cluster_directory
            .write(&NodeFile {
                identity,
                ..marker.clone()
            })
            .map_err(failed)?;
        tracing::warn!(
            node = marker.name,
            id = marker.id,
            "re-created the cluster with this node as its only member: all other nodes were removed, and must rejoin as new nodes"
        );
    }
    cluster_directory.set_forced_cluster(None).map_err(failed)
}
