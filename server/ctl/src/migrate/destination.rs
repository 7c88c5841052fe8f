//! Gives the import access to the configured backends.

use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::sync::Arc;

use meerkat_backends::Backend;
use meerkat_backends::maintenance::backup::{CopyError, chown_like};
use meerkat_config::Config;
use meerkat_import::Destination;
use meerkat_storage::import::ImportTarget;
use meerkat_storage::{BlobStore, NoopObserver, StoreError, StoreFut};

pub struct ConfiguredStore<'a> {
    config: &'a Config,
    data_dir: &'a Path,
    backend: Box<dyn Backend + 'a>,
}

impl<'a> ConfiguredStore<'a> {
    pub fn new(config: &'a Config, data_dir: &'a Path) -> Self {
        ConfiguredStore {
            config,
            data_dir,
            backend: meerkat_backends::backend(config, data_dir),
        }
    }

    /// Gives the new files to the server's user. An import often runs as root, because no other
    /// user can read the old server's files and write Meerkat's.
    pub fn hand_over_files(&self) -> Result<(), CopyError> {
        let (config, data_dir) = (self.config, self.data_dir);
        if data_dir.metadata().is_ok_and(|owner| owner.uid() == 0) {
            return Ok(());
        }
        for suffix in ["", ".lock", "-wal", "-shm"] {
            let mut file = config.storage.sqlite_path(data_dir);
            file.as_mut_os_string().push(suffix);
            chown_like(data_dir, &file)?;
        }
        chown_like(data_dir, &data_dir.join("database.json"))?;
        chown_like(data_dir, &meerkat_backends::uploads_dir(config, data_dir))
    }
}

impl Destination for ConfiguredStore<'_> {
    fn open(&self) -> StoreFut<'_, ImportTarget> {
        Box::pin(async {
            let refused = meerkat_membership::refuse_older_nodes(self.config, self.data_dir).await;
            refused.map_err(|error| StoreError::Conflict(error.to_string()))?;
            self.backend.open_for_import().await
        })
    }

    fn open_blobs(&self) -> Result<Arc<dyn BlobStore>, StoreError> {
        let observer = Arc::new(NoopObserver);
        Ok(meerkat_backends::open_blobs(self.config, self.data_dir, observer)?.swap_remove(0))
    }

    fn check(&self) -> StoreFut<'_, Vec<String>> {
        self.backend.check_data()
    }
}
