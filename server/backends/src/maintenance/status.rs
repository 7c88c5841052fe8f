//! Database commands that need no running server: status, schema migration and consistency checks.

use std::path::Path;

use meerkat_base::time::Millis;
use meerkat_config::{Config, MainStore};
use meerkat_storage::leases::LeaseStatus;
use meerkat_storage::schema::DatabaseClient;
use meerkat_storage::{SchemaStatus, StoreError};
use serde::Serialize;

/// The status of a database.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct DatabaseStatus {
    /// The backend's name, as in `storage.main`.
    pub store: &'static str,
    /// The database's location, without a password.
    pub place: String,
    /// The database software and its version.
    pub software: String,
    /// The finished schema version, or 0 if there is no schema yet.
    pub schema: i64,
    /// The newest schema version that this binary supports.
    pub newest_schema: i64,
    /// The newest schema version that nodes can use. It exceeds `schema` while older releases are
    /// still supported.
    pub prepared_schema: i64,
    /// The time since which all running nodes have supported the prepared schema, in milliseconds
    /// since the Unix epoch. `None` if the upgrade is finished, or will not finish automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new_since: Option<Millis>,
    /// The time at which the upgrade finishes automatically, in milliseconds since the Unix epoch.
    /// `None` if it is finished, or will not finish automatically.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishes: Option<Millis>,
    /// The running nodes, for a database that several can share.
    pub servers: Vec<DatabaseClient>,
    /// The size of the database.
    pub bytes: u64,
    /// The number of accounts.
    pub accounts: u64,
    /// The number of stored messages.
    pub messages: u64,
    /// The number of offline queue entries. A message counts once for each account for which it is
    /// pending.
    pub waiting: u64,
    /// The number of messages not yet in the full-text index, or `None` if full-text search is
    /// disabled.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unindexed: Option<u64>,
    /// The holder of each job that runs on only one node at a time.
    pub leases: Vec<LeaseStatus>,
}

/// The database that `meerkatctl db accept` accepted.
#[derive(Debug, Serialize)]
pub struct AcceptedDatabase {
    /// The host that serves the database.
    pub host: String,
    /// PostgreSQL's system identifier, which is too large for a number in JSON.
    pub system: String,
    /// PostgreSQL's timeline id, which increases with each promotion.
    pub timeline: u32,
    /// The generation that the acceptance started.
    pub generation: u64,
}

impl DatabaseStatus {
    /// Returns the finished, prepared and newest schema versions.
    pub fn schema_status(&self) -> SchemaStatus {
        let [version, prepared, newest] = [self.schema, self.prepared_schema, self.newest_schema]
            .map(|version| u32::try_from(version).unwrap_or_default());
        SchemaStatus {
            version,
            prepared,
            newest,
        }
    }
}

/// Returns whether an SQLite database has ever had accounts, or has other user data. An unreadable
/// database counts as having data, so that opening it reports the error and the server does not
/// silently start on another store.
#[cfg(feature = "sqlite")]
pub fn sqlite_has_data(path: &Path) -> bool {
    if path.metadata().map_or(true, |file| file.len() == 0) {
        return false;
    }
    let examine = || {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .ok()?;
        runtime
            .block_on(crate::sqlite::tools::has_data(
                &crate::sqlite::Options::new(path),
            ))
            .ok()
    };
    // Callers may be inside a runtime, where another one cannot be started.
    std::thread::scope(|scope| scope.spawn(examine).join())
        .ok()
        .flatten()
        .unwrap_or(true)
}

#[cfg(not(feature = "sqlite"))]
pub fn sqlite_has_data(_: &Path) -> bool {
    false
}

/// Returns the status of the database selected by `storage.main`. Fails for the in-memory store.
pub async fn status(config: &Config, data_dir: &Path) -> Result<DatabaseStatus, StoreError> {
    let status = match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::status(&crate::postgres_options(config, data_dir)?).await
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::status(&crate::sqlite_options(config, data_dir)).await
        }
        _ => Err(no_persistent_store(data_dir)),
    };
    let after = config.storage.finish_after();
    status.map(|status| {
        let finishes = status
            .new_since
            .zip(after)
            .map(|(since, after)| since + after.as_millis() as Millis);
        DatabaseStatus { finishes, ..status }
    })
}

/// Returns the schema versions without counting any rows.
pub async fn schema_status(config: &Config, data_dir: &Path) -> Result<SchemaStatus, StoreError> {
    match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::schema_status(&crate::postgres_options(config, data_dir)?).await
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::schema_status(&crate::sqlite_options(config, data_dir)).await
        }
        _ => Err(no_persistent_store(data_dir)),
    }
}

/// Applies the additive schema migrations that this release needs, and returns the new status.
pub async fn migrate(config: &Config, data_dir: &Path) -> Result<DatabaseStatus, StoreError> {
    match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::migrate(&crate::postgres_options(config, data_dir)?).await?
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::migrate(&crate::sqlite_options(config, data_dir)).await?
        }
        _ => return Err(no_persistent_store(data_dir)),
    }
    status(config, data_dir).await
}

/// Migrates the schema and finishes the upgrade. Earlier releases cannot use the database
/// afterwards.
pub async fn finish(config: &Config, data_dir: &Path) -> Result<DatabaseStatus, StoreError> {
    let status = migrate(config, data_dir).await?;
    if status.schema_status().is_finished() {
        return Ok(status);
    }
    match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::finish(&crate::postgres_options(config, data_dir)?).await?
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::finish(&crate::sqlite_options(config, data_dir)).await?
        }
        _ => return Err(no_persistent_store(data_dir)),
    }
    self::status(config, data_dir).await
}

/// Records that the database intentionally replaces the previous one.
pub async fn accept(config: &Config, data_dir: &Path) -> Result<AcceptedDatabase, StoreError> {
    #[cfg(feature = "postgres")]
    if config.storage.main == MainStore::Postgres {
        return crate::postgres::tools::accept(&crate::postgres_options(config, data_dir)?).await;
    }
    let _ = (config, data_dir);
    Err(StoreError::Unavailable(
        "only a PostgreSQL database has to be accepted (storage.main)".to_owned(),
    ))
}

/// Checks the database's consistency, and returns a description of each inconsistency.
pub async fn check(config: &Config, data_dir: &Path) -> Result<Vec<String>, StoreError> {
    match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::check(&crate::postgres_options(config, data_dir)?).await
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::check(&crate::sqlite_options(config, data_dir)).await
        }
        _ => Err(no_persistent_store(data_dir)),
    }
}

/// Copies the SQLite database into PostgreSQL, regardless of `storage.main`.
#[cfg(all(feature = "sqlite", feature = "postgres"))]
pub async fn copy(
    config: &Config,
    data_dir: &Path,
    tell: &mut dyn FnMut(u64),
) -> Result<Vec<String>, StoreError> {
    super::copy::copy(
        &crate::sqlite_options(config, data_dir),
        &crate::postgres_options(config, data_dir)?,
        tell,
    )
    .await
}

#[cfg(not(all(feature = "sqlite", feature = "postgres")))]
pub async fn copy(_: &Config, _: &Path, _: &mut dyn FnMut(u64)) -> Result<Vec<String>, StoreError> {
    let why = "this binary was built without SQLite or PostgreSQL support: build with `--features sqlite,postgres`";
    Err(StoreError::Unavailable(why.to_owned()))
}

fn no_persistent_store(_: &Path) -> StoreError {
    StoreError::Unavailable(
        "storage.main does not select a persistent store that this binary supports".to_owned(),
    )
}
