//! `cluster bootstrap` for a node with its own copy of the database (delivery: one-disk).
//!
//! The file alone is enough. A Raft log that continues it is applied first, including entries that
//! may never have been committed. The new cluster then starts with an empty log.

use cluster::StoredLog;
use meerkat_storage::replica::Replica;
use meerkat_storage::{NodeRow, NodeState, Store};

use super::local_state::keep_log;
use super::summary::{DataSummary, Relation};
use super::survey::Surveyor;
use crate::cluster_directory::{ClusterDirectory, JoinState, NodeFile};
use crate::opening::random_identity;
use crate::{ActionError, OpenError};

/// Records that this running node re-creates the cluster at its next start. Returns the list of the
/// nodes' data.
pub async fn request(surveyor: &Surveyor, force: bool) -> Result<String, ActionError> {
    let service = &surveyor.service;
    let own = service.summary();
    let own = own.ok_or_else(|| ActionError::NoCopy(service.name.to_string()))?;
    let members = other_members(&*service.store, &own.name).await?;
    let (responses, _) = surveyor.greet_all(&members).await;
    if let Some(other) = responses.iter().find(|one| one.has_quorum()) {
        return Err(ActionError::OtherHasQuorum(other.name()));
    }
    let others = responses.into_iter().filter_map(|one| one.standing.summary);
    confirm(&surveyor.directory, own, others.collect(), &members, force)
}

/// Like `request`, for a stopped node.
pub async fn request_offline(
    directory: &ClusterDirectory,
    name: &str,
    store: &dyn Store,
    force: bool,
) -> Result<String, ActionError> {
    let file = store.replica().and_then(Replica::progress);
    let file = file.ok_or_else(|| ActionError::NoCopy(name.to_owned()))?;
    let mut history = None;
    if let Some(marker) = log_owner(directory).filter(|marker| marker.identity == file.identity) {
        let log = StoredLog::open(directory.log(marker.id)).await;
        history = log.ok().map(|log| log.history());
    }
    let own = DataSummary::new(name, 0, file, history.as_ref());
    confirm(
        directory,
        own,
        Vec::new(),
        &other_members(store, name).await?,
        force,
    )
}

async fn other_members(store: &dyn Store, name: &str) -> Result<Vec<NodeRow>, ActionError> {
    let mut rows = store.nodes().await?;
    rows.retain(|row| row.state == NodeState::Member && row.name != name);
    Ok(rows)
}

fn confirm(
    directory: &ClusterDirectory,
    own: DataSummary,
    mut others: Vec<DataSummary>,
    members: &[NodeRow],
    force: bool,
) -> Result<String, ActionError> {
    // One node can have several addresses.
    others.sort_by(|one, other| one.name.cmp(&other.name));
    others.dedup_by(|one, other| one.name == other.name);
    others.retain(|other| other.name != own.name);
    let newest = others.iter().fold(&own, |newest, other| {
        if other.is_newer_than(newest) {
            other
        } else {
            newest
        }
    });
    let mut copies = format!("\n  {} (this node)", own.describe());
    for other in &others {
        let note = match own.relation_to(Some(other)) {
            Relation::Same => "",
            _ => " (another history: each side can have writes that the other lacks)",
        };
        copies += &format!("\n  {}{note}", other.describe());
    }
    let mut verdict = format!("\n{} has the newest data", newest.name);
    let is_silent = |row: &&NodeRow| others.iter().all(|other| other.name != row.name);
    for row in members.iter().filter(is_silent) {
        copies += &format!("\n  {}: no copy reported", row.name);
        verdict = format!(
            "\n{} has the newest data of those that reported; compare any other by running this command there",
            newest.name
        );
    }
    copies += &verdict;
    if !force {
        return Err(ActionError::UnconfirmedLoss {
            name: own.name,
            copies,
        });
    }
    let recorded = directory.set_forced_cluster(Some(&random_identity()));
    recorded.map_err(|error| ActionError::directory(directory, error))?;
    Ok(copies)
}

/// Completes a recorded re-creation, if there is one. Each step can be repeated after a crash.
pub async fn finish(
    directory: &ClusterDirectory,
    name: &str,
    address: &str,
    replica: &dyn Replica,
) -> Result<(), OpenError> {
    let failed = |error| OpenError::directory(directory, error);
    let Some(identity) = directory.forced_cluster().map_err(failed)? else {
        return Ok(());
    };
    if replica.progress().is_some() {
        apply_stored_log(directory, replica).await?;
        let id = replica.recreate_cluster(&identity, name, address).await?.0;
        let marker = NodeFile {
            id,
            name: name.to_owned(),
            identity,
            state: JoinState::Bootstrapping,
        };
        directory
            .replace_identity(&marker)
            .and_then(|()| directory.set_discard_requested(false))
            .and_then(|()| directory.set_join_target(None))
            .map_err(failed)?;
        tracing::warn!(
            node = name,
            id,
            "re-created the cluster with this node as its only member: all other nodes were removed, and must rejoin as new nodes"
        );
    }
    directory.set_forced_cluster(None).map_err(failed)
}

/// Gives the file the writes that only the log has, before that is deleted. Keeps a log that does
/// not continue the file.
pub async fn apply_stored_log(
    directory: &ClusterDirectory,
    replica: &dyn Replica,
) -> Result<(), OpenError> {
    let (Some(marker), Some(file)) = (log_owner(directory), replica.progress()) else {
        return Ok(());
    };
    let folder = directory.log(marker.id);
    let is_applied = match StoredLog::open(folder.clone()).await {
        Ok(log) => marker.identity == file.identity && replica.apply_stored_log(&log).await?,
        Err(_) => false,
    };
    if is_applied {
        return Ok(());
    }
    tracing::warn!(
        "the Raft log is damaged or does not continue the database, which may lack some of its writes"
    );
    keep_log(directory, &folder, "discarded")
}

/// Returns the stored identity, if it is readable and has a log.
fn log_owner(directory: &ClusterDirectory) -> Option<NodeFile> {
    let marker = directory.read().ok()??;
    directory.may_have_log(marker.id).then_some(marker)
}
