//! `storage.main = "postgres"`: a database server that the nodes of a cluster share.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use meerkat_base::expiry::Expiry;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::percent;
use meerkat_config::Config;
use meerkat_pgconnect::ConnectionUrl;
use meerkat_storage::import::ImportTarget;
use meerkat_storage::{SchemaStatus, Store, StoreError, StoreFut, StoreObserver};
use xmpp_core::BareJid;

use super::Backend;
use crate::events::outbox_gate;
use crate::maintenance::backup::{Backup, BackupError};
use crate::maintenance::status::{AcceptedDatabase, AccessChanges, DatabaseStatus};
use crate::postgres::{Options, Postgres, diagnose, tools};

pub(crate) struct PostgresBackend<'a> {
    pub(crate) config: &'a Config,
    pub(crate) data_dir: &'a Path,
}

impl Backend for PostgresBackend<'_> {
    fn is_shared(&self) -> bool {
        true
    }

    fn is_local_file(&self) -> bool {
        false
    }

    fn description(&self) -> &'static str {
        "the database of storage.postgres.url"
    }

    fn place(&self) -> String {
        let place = self.options().map(|options| options.context.place);
        place.unwrap_or_else(|_| self.description().to_owned())
    }

    fn check_settings(&self) -> Result<(), StoreError> {
        self.options()?;
        let url = self.config.storage.postgres.url.as_ref();
        let url = url.and_then(|url| ConnectionUrl::parse(url.reveal(), "meerkat").ok());
        url.map_or(Ok(()), |url| url.check_trust())
            .map_err(|error| StoreError::Unavailable(format!("storage.postgres.url: {error}")))
    }

    fn expiries(&self) -> Vec<Expiry> {
        let url = self.config.storage.postgres.url.as_ref();
        let url = url.and_then(|url| ConnectionUrl::parse(url.reveal(), "meerkat").ok());
        url.map_or_else(Vec::new, |url| url.expiries("storage.postgres.url"))
    }

    fn open(&self, observer: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>> {
        Box::pin(async move {
            let mut options = self.options()?;
            options.context.watch = observer;
            let store: Arc<dyn Store> = Arc::new(Postgres::open(options).await?);
            Ok(store)
        })
    }

    fn open_for_import(&self) -> StoreFut<'_, ImportTarget> {
        Box::pin(async move { Postgres::open_for_import(self.options()?).await })
    }

    fn diagnose(&self) -> Fut<'_, Vec<Finding>> {
        Box::pin(async move {
            match self.options() {
                Ok(options) => diagnose::examine(&options).await,
                Err(error) => vec![Finding::failed(
                    "postgres",
                    error.reason(),
                    "correct storage.postgres.url",
                )],
            }
        })
    }

    fn backup(&self) -> Result<&dyn Backup, BackupError> {
        Err(BackupError::UsePgDump)
    }

    fn status(&self) -> StoreFut<'_, DatabaseStatus> {
        Box::pin(async move { tools::status(&self.options()?).await })
    }

    fn size_bytes(&self) -> StoreFut<'_, Option<u64>> {
        Box::pin(async move { tools::size_bytes(&self.options()?).await.map(Some) })
    }

    fn schema_status(&self) -> StoreFut<'_, SchemaStatus> {
        Box::pin(async move { tools::schema_status(&self.options()?).await })
    }

    fn migrate(&self) -> StoreFut<'_, ()> {
        Box::pin(async move { tools::migrate(&self.options()?).await })
    }

    fn finish_upgrade(&self) -> StoreFut<'_, ()> {
        Box::pin(async move { tools::finish(&self.options()?).await })
    }

    fn check(&self) -> StoreFut<'_, Vec<String>> {
        Box::pin(async move { tools::check(&self.options()?).await })
    }

    fn check_data(&self) -> StoreFut<'_, Vec<String>> {
        Box::pin(async move { tools::check_data(&self.options()?).await })
    }

    fn read_items<'a>(
        &'a self,
        owner: &'a BareJid,
        collection: &'a str,
    ) -> StoreFut<'a, Vec<(String, Bytes)>> {
        Box::pin(async move { tools::read_items(&self.options()?, owner, collection).await })
    }

    fn accept(&self) -> StoreFut<'_, AcceptedDatabase> {
        Box::pin(async move { tools::accept(&self.options()?).await })
    }

    fn carry_over<'a>(&'a self, replaced: Option<&'a str>) -> StoreFut<'a, AccessChanges> {
        Box::pin(async move {
            let own = self.options()?;
            let url = self.config.storage.postgres.url.as_ref();
            let url = url.map_or("", |url| url.reveal()).trim();
            // A later parameter overrides an earlier one.
            let has_query = url.rsplit('@').next().is_some_and(|it| it.contains('?'));
            let separator = if has_query { '&' } else { '?' };
            let replaced = replaced.map(|name| {
                if name.contains(['/', '=']) {
                    Options::new(name)
                } else if url.contains("://") {
                    Options::new(&format!("{url}{separator}dbname={}", percent::encode(name)))
                } else {
                    Options::new(&format!("{url} dbname='{name}'"))
                }
            });
            tools::carry_over(replaced.transpose()?, own).await
        })
    }
}

impl PostgresBackend<'_> {
    /// Returns the store's settings. Fails if the URL is missing or invalid.
    pub(crate) fn options(&self) -> Result<Options, StoreError> {
        let storage = &self.config.storage;
        let settings = &storage.postgres;
        let unset = || StoreError::Unavailable("storage.postgres.url is not set".to_owned());
        let url = settings.url.as_ref().ok_or_else(unset)?;
        let seconds = |seconds: u32| Duration::from_secs(seconds.into());
        let mut options = Options::new(url.reveal())?;
        options.node = host_name();
        options.connections = settings.connections as usize;
        options.acquire_timeout = seconds(settings.acquire_seconds);
        options.connect_timeout = options
            .url_connect_timeout
            .unwrap_or(seconds(settings.connect_seconds));
        options.statement_timeout = seconds(settings.statement_seconds);
        options.partition_bytes = settings.partition_bytes;
        options.max_queued_writes = storage.waiting_writes as usize;
        options.max_queued_bytes = storage.waiting_bytes as usize;
        options.outbox = outbox_gate(self.config);
        options.full_text = self.config.modules.mam.full_text;
        options.state_file = Some(self.data_dir.join("database.json"));
        Ok(options)
    }
}

/// Returns the host name. It is informational only, for operators who inspect a database that
/// several nodes share.
fn host_name() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname")
        .unwrap_or_default()
        .trim()
        .to_owned()
}
