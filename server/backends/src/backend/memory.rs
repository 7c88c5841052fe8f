//! `storage.main = "memory"`: a store for tests, without persistent data.

use std::sync::Arc;

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::Config;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{Store, StoreFut, StoreObserver};

use super::Backend;
use crate::events::outbox_gate;
use crate::maintenance::backup::{Backup, BackupError};

pub(super) struct MemoryBackend<'a> {
    pub(super) config: &'a Config,
}

impl Backend for MemoryBackend<'_> {
    fn is_shared(&self) -> bool {
        false
    }

    fn is_local_file(&self) -> bool {
        false
    }

    fn description(&self) -> &'static str {
        "the in-memory store"
    }

    fn open(&self, _: Arc<dyn StoreObserver>) -> StoreFut<'_, Arc<dyn Store>> {
        let store: Arc<dyn Store> = Arc::new(MemoryStore::with_outbox(outbox_gate(self.config)));
        Box::pin(std::future::ready(Ok(store)))
    }

    fn diagnose(&self) -> Fut<'_, Vec<Finding>> {
        Box::pin(std::future::ready(vec![Finding::warning(
            "memory",
            "the main store loses all data when the server stops",
            "set storage.main to \"sqlite\" or \"postgres\"",
        )]))
    }

    fn backup(&self) -> Result<&dyn Backup, BackupError> {
        Err(BackupError::NotPersistent)
    }
}
