//! Opens the blob stores for uploads and for the cold archive.
//!
//! New files go to the configured store. The other one is opened too, because it may hold files
//! from before the configuration changed.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use meerkat_config::{ColdStore, Config, UploadStore};
use meerkat_storage::disk::Disk;
use meerkat_storage::{BlobStore, StoreError, StoreObserver};

/// Opens the blob stores for uploads. New uploads go to the first.
pub fn open_blobs(
    config: &Config,
    data_dir: &Path,
    observer: Arc<dyn StoreObserver>,
) -> Result<Vec<Arc<dyn BlobStore>>, StoreError> {
    let disk = Disk::new(uploads_dir(config, data_dir)).with_observer(observer.clone());
    let bucket = open_bucket(config, &config.storage.s3.prefix, observer)?;
    let prefers_bucket = config.modules.upload.store == UploadStore::S3;
    Ok(preferred_first(disk, bucket, prefers_bucket))
}

/// Opens the directory for uploads of a node with a replicated store. Such a node deletes all blobs
/// that are not uploads, so this fails if the cold archive uses the same directory.
pub fn open_replicated_uploads(
    config: &Config,
    data_dir: &Path,
    observer: Arc<dyn StoreObserver>,
) -> Result<Disk, StoreError> {
    let resolve = |path: PathBuf| path.canonicalize().unwrap_or(path);
    if resolve(uploads_dir(config, data_dir)) == resolve(cold_dir(config, data_dir)) {
        return Err(StoreError::Unavailable(
            "storage.disk.path and modules.mam.cold.path must be different directories in a \
             cluster without a database server"
                .to_owned(),
        ));
    }
    Ok(Disk::new(uploads_dir(config, data_dir)).with_observer(observer))
}

/// Opens the blob stores for the cold archive. New files go to the first.
pub fn open_cold(
    config: &Config,
    data_dir: &Path,
    observer: Arc<dyn StoreObserver>,
) -> Result<Vec<Arc<dyn BlobStore>>, StoreError> {
    let settings = &config.modules.mam.cold;
    let disk = Disk::new(cold_dir(config, data_dir)).with_observer(observer.clone());
    let bucket = open_bucket(config, &settings.prefix, observer)?;
    let prefers_bucket = settings.store == Some(ColdStore::S3);
    Ok(preferred_first(disk, bucket, prefers_bucket))
}

/// Returns the directory for uploads stored on disk.
pub fn uploads_dir(config: &Config, data_dir: &Path) -> PathBuf {
    let configured = config.storage.disk.path.clone();
    configured.unwrap_or_else(|| data_dir.join("uploads"))
}

/// Returns the directory for cold archive files stored on disk.
pub(crate) fn cold_dir(config: &Config, data_dir: &Path) -> PathBuf {
    let configured = config.modules.mam.cold.path.clone();
    configured.unwrap_or_else(|| data_dir.join("cold"))
}

fn preferred_first(
    disk: Disk,
    bucket: Option<Arc<dyn BlobStore>>,
    prefers_bucket: bool,
) -> Vec<Arc<dyn BlobStore>> {
    let disk: Arc<dyn BlobStore> = Arc::new(disk);
    match bucket {
        Some(bucket) if prefers_bucket => vec![bucket, disk],
        Some(bucket) => vec![disk, bucket],
        None => vec![disk],
    }
}

/// Opens the objects below `prefix` in the bucket of `storage.s3`, if one is configured.
#[cfg(feature = "s3")]
fn open_bucket(
    config: &Config,
    prefix: &str,
    observer: Arc<dyn StoreObserver>,
) -> Result<Option<Arc<dyn BlobStore>>, StoreError> {
    use crate::s3::{Options, S3};

    if config.storage.s3.bucket.is_none() {
        return Ok(None);
    }
    let options = Options {
        prefix: prefix.to_owned(),
        watch: observer,
        ..Options::configured(&config.storage.s3)?
    };
    Ok(Some(Arc::new(S3::open(options)?)))
}

#[cfg(not(feature = "s3"))]
fn open_bucket(
    _: &Config,
    _: &str,
    _: Arc<dyn StoreObserver>,
) -> Result<Option<Arc<dyn BlobStore>>, StoreError> {
    Ok(None)
}
