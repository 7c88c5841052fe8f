//! `meerkatctl db copy`.

use std::path::Path;

use meerkat_backends::maintenance::copy_sqlite_to_postgres;
use meerkat_config::{Config, MainStore};

use super::error::DatabaseError;
use super::execute::Outcome;
use crate::progress_bar::Progress;

/// Copies the database, and reminds the operator to select the destination.
pub async fn sqlite_to_postgres(
    config: &Config,
    data_dir: &Path,
) -> Result<Outcome, DatabaseError> {
    let mut progress = Progress::new("copied", 1000);
    let mut show = |thousandths| progress.show(thousandths, "copied".to_owned());
    let copied = copy_sqlite_to_postgres(config, data_dir, &mut show).await;
    drop(progress);
    let mut lines = copied?;
    let [source, target] = [MainStore::Sqlite, MainStore::Postgres].map(|main| {
        let mut config = config.clone();
        config.storage.main = main;
        meerkat_backends::backend(&config, data_dir).place()
    });
    let result = serde_json::json!({ "copied": lines, "source": source, "target": target });
    if config.storage.main != MainStore::Postgres {
        lines.push("Now set storage.main = \"postgres\" and start the server.".to_owned());
    }
    Ok(Outcome {
        heading: Some(format!("Copied {source} to {target}.")),
        ..Outcome::new(&result, lines)
    })
}
