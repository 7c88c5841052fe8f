//! `meerkatctl db forgetCluster`.

use std::path::Path;

use meerkat_config::permissions::Denied;
use meerkat_installation::data_lock::DataLock;
use meerkat_membership::ClusterDirectory;

use super::error::DatabaseError;
use super::execute::Outcome;

/// Deletes the cluster state of a stopped node.
pub fn forget_cluster(data_dir: &Path) -> Result<Outcome, DatabaseError> {
    let _exclusive = DataLock::for_offline_command(data_dir)?;
    let directory = ClusterDirectory::of(data_dir);
    let deleted = directory.delete().map_err(|source| {
        let path = directory.path().to_owned();
        let denied = Denied::writing(&path).or_else(|| Denied::writing(data_dir));
        DatabaseError::DeleteClusterState { path, source }.explained_by(denied)
    })?;
    let name = directory.path().display();
    let message = if deleted {
        format!("Deleted {name}. At its next start this node joins as a new node.")
    } else {
        format!("{name} does not exist. This node has no cluster state.")
    };
    let result = serde_json::json!({ "deleted": deleted, "message": message });
    Ok(Outcome::new(&result, vec![message]))
}
