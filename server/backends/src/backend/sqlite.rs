//! `storage.main = "sqlite"`: a database file that belongs to one server, or to one node of a
//! cluster.

use std::path::Path;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::LocalBoxFuture;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::path_status::{may_exist, may_have_content};
use meerkat_config::Config;
use meerkat_storage::import::ImportTarget;
use meerkat_storage::{NodeRow, SchemaStatus, Store, StoreFut, StoreObserver};
use xmpp_core::BareJid;

use super::Backend;
use crate::blobs::{cold_dir, uploads_dir};
use crate::events::outbox_gate;
use crate::maintenance::backup::daily::DailyRun;
use crate::maintenance::backup::{
    Backup, BackupContents, BackupError, Destination, LocalData, Restored, Source,
};
use crate::maintenance::status::DatabaseStatus;
use crate::replicated::ReplicatedStore;
use crate::sqlite::{LONG_BACKLOG_BYTES, Options, Sqlite, disallowed_file_system, tools};

pub(crate) struct SqliteBackend<'a> {
    pub(crate) config: &'a Config,
    pub(crate) data_dir: &'a Path,
}

impl Backend for SqliteBackend<'_> {
    fn is_shared(&self) -> bool {
        false
    }

    fn can_replicate(&self) -> bool {
        true
    }

    fn is_local_file(&self) -> bool {
        true
    }

    fn description(&self) -> &'static str {
        "the database file"
    }

    fn is_file_replaced(&self) -> bool {
        self.options().is_file_replaced()
    }

    fn place(&self) -> String {
        self.options().place()
    }

    fn open(&self, observer: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>> {
        let options = Options {
            watch: observer,
            ..self.options()
        };
        Box::pin(async move {
            let store: Arc<dyn Store> = Arc::new(Sqlite::open(options).await?);
            Ok(store)
        })
    }

    fn open_replica(&self, observer: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>> {
        let options = Options {
            watch: observer,
            ..self.options()
        };
        Box::pin(async move {
            let store: Arc<dyn Store> = ReplicatedStore::open(options).await?;
            Ok(store)
        })
    }

    fn open_for_import(&self) -> StoreFut<'_, ImportTarget> {
        Sqlite::open_for_import(self.options())
    }

    fn diagnose(&self) -> Fut<'_, Vec<Finding>> {
        Box::pin(async move {
            let options = self.options();
            let mut findings = Vec::from_iter(check_file_system(&options));
            findings.push(check_file(&options).await);
            findings
        })
    }

    fn backup(&self) -> Result<&dyn Backup, BackupError> {
        Ok(self)
    }

    fn status(&self) -> StoreFut<'_, DatabaseStatus> {
        Box::pin(async move { tools::status(&self.options()).await })
    }

    fn size_bytes(&self) -> StoreFut<'_, Option<u64>> {
        Box::pin(std::future::ready(Ok(Some(tools::size_bytes(
            &self.options(),
        )))))
    }

    fn schema_status(&self) -> StoreFut<'_, SchemaStatus> {
        Box::pin(async move { tools::schema_status(&self.options()).await })
    }

    fn migrate(&self) -> StoreFut<'_, ()> {
        Box::pin(async move { tools::migrate(&self.options()).await })
    }

    fn finish_upgrade(&self) -> StoreFut<'_, ()> {
        Box::pin(async move { tools::finish(&self.options()).await })
    }

    fn check(&self) -> StoreFut<'_, Vec<String>> {
        Box::pin(async move { tools::check(&self.options()).await })
    }

    fn replica_nodes(&self) -> StoreFut<'_, Vec<NodeRow>> {
        Box::pin(async move { tools::replica_nodes(&self.options()).await })
    }

    fn read_items<'a>(
        &'a self,
        owner: &'a BareJid,
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        Box::pin(async move { tools::read_items(&self.options(), owner, collection).await })
    }
}

impl Backup for SqliteBackend<'_> {
    fn save<'a>(
        &'a self,
        destination: Destination<'a>,
        with_files: bool,
    ) -> LocalBoxFuture<'a, Result<BackupContents, BackupError>> {
        Box::pin(async move { self.local_data().save(destination, with_files).await })
    }

    fn run_daily<'a>(
        &'a self,
        run: &'a DailyRun<'a>,
    ) -> LocalBoxFuture<'a, Result<Option<BackupContents>, BackupError>> {
        Box::pin(async move { self.local_data().run_daily(run).await })
    }

    fn restore<'a>(
        &'a self,
        source: Source<'a>,
        replace: bool,
        exact: bool,
    ) -> LocalBoxFuture<'a, Result<Restored, BackupError>> {
        Box::pin(async move { self.local_data().restore(source, replace, exact).await })
    }
}

impl SqliteBackend<'_> {
    /// Returns the store's settings.
    pub(crate) fn options(&self) -> Options {
        let storage = &self.config.storage;
        Options {
            network_disk: storage.sqlite.network_disk,
            readers: storage.sqlite.readers,
            max_queued_writes: storage.waiting_writes as usize,
            max_queued_bytes: storage.waiting_bytes as usize,
            full_text: self.config.modules.mam.full_text,
            outbox: outbox_gate(self.config),
            ..Options::new(storage.sqlite_path(self.data_dir))
        }
    }

    fn local_data(&self) -> LocalData {
        LocalData {
            data_dir: self.data_dir.to_owned(),
            database: self.options(),
            uploads: uploads_dir(self.config, self.data_dir),
            cold: cold_dir(self.config, self.data_dir),
        }
    }
}

/// Returns whether a database has ever had accounts, or has other user data. An unreadable database
/// counts as having data, so that opening it reports the error and the server does not silently
/// start on another store.
pub(super) fn has_data(path: &Path) -> bool {
    if !may_have_content(path) {
        return false;
    }
    tools::has_data(&Options::new(path)).unwrap_or(true)
}

/// Reports a database on a network file system, as startup does.
fn check_file_system(options: &Options) -> Option<Finding> {
    let (kind, exists) = disallowed_file_system(options)?;
    let seen = format!(
        "{} is on a network file system ({kind})",
        options.path.display()
    );
    let advice = "two servers writing to it would corrupt it: put storage.sqlite.path on a local disk, or use PostgreSQL";
    Some(if exists {
        Finding::warning("sqlite", seen, advice)
    } else {
        Finding::failed("sqlite", seen, advice)
    })
}

/// Reads the database, and reports its schema version, size and latency.
async fn check_file(options: &Options) -> Finding {
    if !may_exist(&options.path) {
        return Finding::ok(
            "sqlite",
            format!(
                "{} does not exist yet: the first start creates it",
                options.path.display()
            ),
        );
    }
    let started = tokio::time::Instant::now();
    let status = async {
        tools::check_servable(options)
            .await
            .and(tools::status(options).await)
    };
    match status.await {
        Ok(status) if status.schema > status.newest_schema => Finding::failed(
            "sqlite",
            format!(
                "{} has schema {}, from a newer Meerkat",
                status.place, status.schema
            ),
            "start the newer Meerkat, or restore a backup from before the upgrade",
        ),
        Ok(status) if status.wal_backlog_bytes > Some(LONG_BACKLOG_BYTES) => Finding::warning(
            "sqlite",
            format!(
                "{} takes {}; {} MB have not been checkpointed",
                status.place,
                status.size(),
                status.wal_backlog_bytes.unwrap_or(0) >> 20
            ),
            format!(
                "an open read transaction blocks checkpoints: unless a backup or `db check` is running, find its process with `fuser -v {}-shm` and end it; never delete the WAL",
                status.place
            ),
        ),
        Ok(status) => Finding::ok(
            "sqlite",
            format!(
                "{} was read in {:.1} ms: {}, schema {}, {}",
                status.place,
                started.elapsed().as_secs_f64() * 1e3,
                status.software,
                status.schema_status(),
                status.size()
            ),
        ),
        Err(error) => Finding::failed(
            "sqlite",
            error.to_string(),
            "check the file, its owner and its disk (storage.sqlite.path); run `meerkatctl db check` for details",
        ),
    }
}
