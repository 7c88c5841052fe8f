//! Operations on a database outside a running server: status, diagnosis, backup and copy. Most of
//! them are reached through [`crate::Backend`].

pub mod backup;
#[cfg(all(feature = "sqlite", feature = "postgres"))]
pub mod copy;
pub mod diagnose;
pub mod status;

use std::path::Path;

use meerkat_config::Config;
use meerkat_storage::StoreError;

/// Copies the SQLite database into PostgreSQL, regardless of `storage.main`. `progress` receives
/// the progress in thousandths. Returns a summary line for each table.
#[cfg(all(feature = "sqlite", feature = "postgres"))]
pub async fn copy_sqlite_to_postgres(
    config: &Config,
    data_dir: &Path,
    progress: &mut dyn FnMut(u64),
) -> Result<Vec<String>, StoreError> {
    let from = crate::backend::sqlite::SqliteBackend { config, data_dir }.options();
    let to = crate::backend::postgres::PostgresBackend { config, data_dir }.options()?;
    copy::copy(&from, &to, progress).await
}

/// Fails, because copying needs both databases.
#[cfg(not(all(feature = "sqlite", feature = "postgres")))]
pub async fn copy_sqlite_to_postgres(
    _: &Config,
    _: &Path,
    _: &mut dyn FnMut(u64),
) -> Result<Vec<String>, StoreError> {
    let why = "this binary was built without SQLite or PostgreSQL support: build with \
               `--features sqlite,postgres`";
    Err(StoreError::Unavailable(why.to_owned()))
}
