//! `meerkatctl cluster bootstrap` for a stopped server.

use std::sync::Arc;

use meerkat_backends::maintenance::status::sqlite_has_data;
use meerkat_telemetry::metrics::Metrics;

use super::ConfigArgs;
use crate::data_lock::DataLock;
use crate::membership;

/// Re-creates the cluster. Returns a description of the result, or an error message.
pub fn force_new_cluster(place: &ConfigArgs, force: bool) -> Result<String, String> {
    // Install the process-wide default TLS provider.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let (mut config, data_dir) = place.read()?;
    let _exclusive = DataLock::for_offline_command(&data_dir).map_err(|error| error.to_string())?;
    config.resolve_paths(data_dir.clone(), sqlite_has_data);
    let plan =
        membership::read_plan(&config.cluster, &data_dir).map_err(|error| error.to_string())?;
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build();
    runtime.map_err(|error| error.to_string())?.block_on(async {
        let opened = meerkat_backends::open(&config, &data_dir, Arc::new(Metrics::default())).await;
        let store = opened.map_err(|error| error.to_string())?;
        let begun = if store.is_shared() {
            membership::force_new_cluster(&plan, &data_dir, &*store, force).await
        } else {
            return Err(format!(
                "{} does not use a shared database, so it has no cluster",
                plan.name
            ));
        };
        store.close().await;
        begun.map_err(|error| error.to_string())
    })
}
