//! `meerkatctl cluster bootstrap` for a stopped server.

use std::sync::Arc;

use meerkat_installation::data_lock::DataLock;
use meerkat_installation::paths::ConfigArgs;
use meerkat_storage::NoopObserver;

use super::error::DatabaseError;
use super::execute::block_on;

/// Re-creates the cluster, and returns a description of the result.
pub fn force_new_cluster(place: &ConfigArgs, force: bool) -> Result<String, DatabaseError> {
    let (config, data_dir) = super::read_config(place)?;
    let _exclusive = DataLock::for_offline_command(&data_dir)?;
    let plan = meerkat_membership::read_plan(&config.cluster, &data_dir)?;
    let backend = meerkat_backends::backend(&config, &data_dir);
    let is_replica = backend.can_replicate() && plan.cluster.is_some();
    if !backend.is_shared() && !is_replica {
        return Err(DatabaseError::NotShared { node: plan.name });
    }
    block_on(async {
        meerkat_membership::refuse_older_nodes(&config, &data_dir).await?;
        let store =
            meerkat_membership::open_store(&*backend, &plan, Arc::new(NoopObserver)).await?;
        let result = meerkat_membership::force_new_cluster(&plan, &data_dir, &*store, force).await;
        store.close().await;
        let message = result?;
        crate::terminal::name_database(&format!("The database is {}.", backend.place()));
        Ok(message)
    })
}
