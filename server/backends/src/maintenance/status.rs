//! What an operator asks of the store's database without a server: how it is, a newer schema, whether
//! what is in it agrees.

use std::path::Path;

use meerkat_base::time::Millis;
use meerkat_config::{Config, MainStore};
use meerkat_storage::leases::Held;
use meerkat_storage::schema::SeenServer;
use meerkat_storage::{SchemaStatus, StoreError};
use serde::Serialize;

/// How a database is.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// As `storage.main` names it.
    pub store: &'static str,
    /// Where it is; no password.
    pub place: String,
    /// The database's program and version.
    pub software: String,
    /// 0: there is none yet.
    pub schema: i64,
    /// The newest that this binary knows.
    pub newest_schema: i64,
    /// The newest that servers can work with; above `schema` as long as older ones can, too.
    pub prepared_schema: i64,
    /// From when on only servers that know it were there, and when it is finished by itself. Milliseconds since 1970;
    /// nothing where it is finished, or will not be by itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub new_since: Option<Millis>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub finishes: Option<Millis>,
    /// The servers that are there, where several may be.
    pub servers: Vec<SeenServer>,
    pub bytes: u64,
    pub accounts: u64,
    pub messages: u64,
    /// Entries: a message waits for each of its owners apart.
    pub waiting: u64,
    /// Messages whose words are not taken in yet; nothing, where archives are not searched by words.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unindexed: Option<u64>,
    /// Which server does which of the jobs that one at a time does.
    pub leases: Vec<Held>,
}

/// The database that `meerkatctl db accept` accepted.
#[derive(Debug, Serialize)]
pub struct Accepted {
    pub host: String,
    /// PostgreSQL's system identifier, which is too large for a number in JSON.
    pub system: String,
    pub timeline: u32,
    pub generation: u64,
}

impl Status {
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

/// Whether an SQLite database has ever had accounts, or has other data of users. One that cannot be examined counts as
/// having data, so that opening it reports the error and the server does not silently start on another store.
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

pub async fn status(config: &Config, data_dir: &Path) -> Result<Status, StoreError> {
    let status = match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::status(&crate::postgres_options(config, data_dir)?).await
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::status(&crate::sqlite_options(config, data_dir)).await
        }
        _ => Err(nothing_there(data_dir)),
    };
    let after = config.storage.finish_after();
    status.map(|status| {
        let finishes = status
            .new_since
            .zip(after)
            .map(|(since, after)| since + after.as_millis() as Millis);
        Status { finishes, ..status }
    })
}

/// How far the schema is, without counting anything.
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
        _ => Err(nothing_there(data_dir)),
    }
}

/// Adds to the schema what this version needs, or says why not.
pub async fn migrate(config: &Config, data_dir: &Path) -> Result<Status, StoreError> {
    match config.storage.main {
        #[cfg(feature = "postgres")]
        MainStore::Postgres => {
            crate::postgres::tools::migrate(&crate::postgres_options(config, data_dir)?).await?
        }
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => {
            crate::sqlite::tools::migrate(&crate::sqlite_options(config, data_dir)).await?
        }
        _ => return Err(nothing_there(data_dir)),
    }
    status(config, data_dir).await
}

/// The same, and finishes it: servers of earlier releases cannot use the database any more.
pub async fn finish(config: &Config, data_dir: &Path) -> Result<Status, StoreError> {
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
        _ => return Err(nothing_there(data_dir)),
    }
    self::status(config, data_dir).await
}

/// Declares that the database has replaced the previous one on purpose.
pub async fn accept(config: &Config, data_dir: &Path) -> Result<Accepted, StoreError> {
    #[cfg(feature = "postgres")]
    if config.storage.main == MainStore::Postgres {
        return crate::postgres::tools::accept(&crate::postgres_options(config, data_dir)?).await;
    }
    let _ = (config, data_dir);
    Err(StoreError::Unavailable(
        "only a PostgreSQL database has to be accepted (storage.main)".to_owned(),
    ))
}

/// Everything in it that contradicts itself, a sentence each.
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
        _ => Err(nothing_there(data_dir)),
    }
}

/// Copies everything from the one store to the other, whichever is the main one.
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
    let why =
        "this binary was built without one of the two: build with `--features sqlite,postgres`";
    Err(StoreError::Unavailable(why.to_owned()))
}

fn nothing_there(_: &Path) -> StoreError {
    StoreError::Unavailable(
        "storage.main names no store of this binary that keeps anything".to_owned(),
    )
}
