//! The kinds of main store that `storage.main` selects.
//!
//! [`backend()`] is the only place outside the configuration crate that distinguishes them. To add
//! one, implement [`Backend`] in a new file here, and add an arm to that function.

mod memory;
#[cfg(not(all(feature = "sqlite", feature = "postgres")))]
mod not_built;
#[cfg(feature = "postgres")]
pub(crate) mod postgres;
#[cfg(feature = "sqlite")]
pub(crate) mod sqlite;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use meerkat_base::expiry::Expiry;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::{Config, MainStore};
use meerkat_storage::import::ImportTarget;
use meerkat_storage::{NodeRow, SchemaStatus, Store, StoreError, StoreFut, StoreObserver};
use xmpp_core::BareJid;

use crate::maintenance::backup::{Backup, BackupError};
use crate::maintenance::status::{AcceptedDatabase, AccessChanges, DatabaseStatus};

/// A configured main store that has not been opened: its properties, and the operations that need
/// no running server.
///
/// The provided operations fail, which is correct for a store without persistent data.
pub trait Backend: Send + Sync {
    /// Returns whether the nodes of a cluster can share the store. The opened store must return the
    /// same from `Nodes::is_shared`.
    fn is_shared(&self) -> bool;

    /// Returns whether each node of a cluster can have its own copy ([`Backend::open_replica`]).
    fn can_replicate(&self) -> bool {
        false
    }

    /// Returns whether the database is a local file. File permissions then apply to it, and a
    /// running server is the only process that may write to it.
    fn is_local_file(&self) -> bool;

    /// Returns whether another file has taken the place of the one that this process has opened.
    fn is_file_replaced(&self) -> bool {
        false
    }

    /// Returns a short name for the database, as in "waiting for the database file".
    fn description(&self) -> &'static str;

    /// Returns the database's location for an operator, without a password.
    fn place(&self) -> String {
        self.description().to_owned()
    }

    /// Checks the store's settings and the TLS files that they name, without connecting.
    fn check_settings(&self) -> Result<(), StoreError> {
        Ok(())
    }

    /// Reads the validity of the TLS files that the store's URL names. Performs blocking I/O.
    fn expiries(&self) -> Vec<Expiry> {
        Vec::new()
    }

    /// Opens the store, and creates or migrates its schema. `observer` receives its metrics.
    fn open(&self, observer: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>>;

    /// Opens the store as one copy of a cluster's. The result has a `Store::replica`.
    fn open_replica(&self, _observer: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>> {
        unsupported("only SQLite can be replicated (storage.main)")
    }

    /// Opens the store for a pass of an import, and marks the import as unfinished. Fails if a
    /// server or another import is using it, or if it has data other than an unfinished import.
    fn open_for_import(&self) -> StoreFut<'_, ImportTarget> {
        unsupported(NOT_PERSISTENT)
    }

    /// Runs the store's checks for `meerkatctl doctor`.
    fn diagnose(&self) -> Fut<'_, Vec<Finding>>;

    /// Returns the store's backup and restore operations, or the reason why it has none.
    fn backup(&self) -> Result<&dyn Backup, BackupError>;

    /// Returns the database's schema versions, size and row counts. The result has no `finishes`
    /// time: see [`DatabaseStatus::with_finish_delay`].
    fn status(&self) -> StoreFut<'_, DatabaseStatus> {
        unsupported(NOT_PERSISTENT)
    }

    /// Returns the database's size without counting any rows, or `None` if there is no database.
    fn size_bytes(&self) -> StoreFut<'_, Option<u64>> {
        Box::pin(std::future::ready(Ok(None)))
    }

    /// Returns the schema versions without counting any rows.
    fn schema_status(&self) -> StoreFut<'_, SchemaStatus> {
        unsupported(NOT_PERSISTENT)
    }

    /// Creates or migrates the schema, as [`Backend::open`] does.
    fn migrate(&self) -> StoreFut<'_, ()> {
        unsupported(NOT_PERSISTENT)
    }

    /// Migrates the schema and finishes the upgrade. Earlier releases cannot use the database
    /// afterwards.
    fn finish_upgrade(&self) -> StoreFut<'_, ()> {
        unsupported(NOT_PERSISTENT)
    }

    /// Checks the database's consistency, and returns a description of each inconsistency.
    fn check(&self) -> StoreFut<'_, Vec<String>> {
        unsupported(NOT_PERSISTENT)
    }

    /// Like [`Backend::check`], but without findings about the settings of a database server.
    fn check_data(&self) -> StoreFut<'_, Vec<String>> {
        self.check()
    }

    /// Returns the nodes that have a copy of the database, if it is replicated.
    fn replica_nodes(&self) -> StoreFut<'_, Vec<NodeRow>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// Reads the items of a collection, with their keys. It changes nothing, and works while a
    /// server is running.
    fn read_items<'a>(
        &'a self,
        _owner: &'a BareJid,
        _collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        Box::pin(std::future::ready(Ok(Vec::new())))
    }

    /// Records that the database intentionally replaces the previous one. Only a store that
    /// implements `Failover` needs this.
    fn accept(&self) -> StoreFut<'_, AcceptedDatabase> {
        unsupported("only a PostgreSQL database has to be accepted (storage.main)")
    }

    /// Keeps the access ended that has ended since the backup from which an accepted database was
    /// restored. `replaced` is the name or the URL of the previous database.
    fn carry_over<'a>(&'a self, _replaced: Option<&'a str>) -> StoreFut<'a, AccessChanges> {
        unsupported("only a PostgreSQL database has to be accepted (storage.main)")
    }
}

/// Returns the backend that `storage.main` selects. Nothing is read or connected to yet.
#[cfg_attr(
    not(any(feature = "sqlite", feature = "postgres")),
    expect(unused_variables, reason = "only databases use the data directory")
)]
pub fn backend<'a>(config: &'a Config, data_dir: &'a Path) -> Box<dyn Backend + 'a> {
    match config.storage.main {
        MainStore::Memory => Box::new(memory::MemoryBackend { config }),
        #[cfg(feature = "sqlite")]
        MainStore::Sqlite => Box::new(sqlite::SqliteBackend { config, data_dir }),
        #[cfg(feature = "postgres")]
        MainStore::Postgres => Box::new(postgres::PostgresBackend { config, data_dir }),
        #[cfg(not(all(feature = "sqlite", feature = "postgres")))]
        main => Box::new(not_built::NotBuilt(main)),
    }
}

/// Completes the choice of the main store if `storage.main` is unset: a PostgreSQL URL alone never
/// hides an SQLite database that has data.
pub fn choose_main_store(config: &mut Config, data_dir: &Path) {
    config.storage.choose_main(data_dir, sqlite_has_data);
}

/// Like [`choose_main_store`], but also records the data directory in the configuration, with the
/// paths that default to it.
pub fn resolve_paths(config: &mut Config, data_dir: PathBuf) {
    config.resolve_paths(data_dir, sqlite_has_data);
}

/// Returns whether the SQLite database has ever had accounts, or has other user data. Blocks.
pub fn has_sqlite_data(config: &Config, data_dir: &Path) -> bool {
    sqlite_has_data(&config.storage.sqlite_path(data_dir))
}

#[cfg(feature = "sqlite")]
use sqlite::has_data as sqlite_has_data;

#[cfg(not(feature = "sqlite"))]
fn sqlite_has_data(_: &Path) -> bool {
    false
}

const NOT_PERSISTENT: &str =
    "storage.main does not select a persistent store that this binary supports";

fn unsupported<T>(why: &'static str) -> StoreFut<'static, T> {
    Box::pin(async move { Err(StoreError::Unavailable(why.to_owned())) })
}

#[cfg(test)]
mod tests {

    use meerkat_storage::NoopObserver;

    use super::*;

    fn config(main: MainStore) -> Config {
        let mut config = Config::default();
        config.storage.main = main;
        config
    }

    #[tokio::test]
    async fn memory_store_opens_but_has_no_database() {
        let config = config(MainStore::Memory);
        let backend = backend(&config, Path::new("unused"));
        let store = backend.open(Arc::new(NoopObserver)).await.expect("opens");
        assert_eq!(backend.is_shared(), store.is_shared());
        let error = backend.status().await.expect_err("no database");
        assert_eq!(error.reason(), NOT_PERSISTENT);
        assert!(matches!(backend.backup(), Err(BackupError::NotPersistent)));
    }

    #[cfg(feature = "sqlite")]
    #[tokio::test]
    async fn sqlite_database_is_created_in_the_data_directory() {
        let directory = tempfile::tempdir().expect("a directory");
        let config = config(MainStore::Sqlite);
        let backend = backend(&config, directory.path());
        backend.migrate().await.expect("migrates");
        assert!(directory.path().join("meerkat.db").exists());
        assert_eq!(backend.check().await, Ok(Vec::new()));
        let store = backend.open(Arc::new(NoopObserver)).await.expect("opens");
        assert_eq!(backend.is_shared(), store.is_shared());
        store.close().await;
    }
}
