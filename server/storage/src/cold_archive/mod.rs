//! The cold archive: old MAM messages in compressed files, on disk or in S3, where queries still
//! find them.
//!
//! [`TieredStore`] wraps another store. Archive queries return the merged contents of the inner
//! store and the files. All other calls are delegated to the inner store, which also keeps the
//! catalogue (`storage/src/cold.rs`).
//!
//! ```text
//!            reach                                ids ->
//!   [ file | file ][ not moved yet         ]
//!         [ inner store                    ]
//!          ^ moved but not deleted yet: identical in both, returned once
//! ```
//!
//! A file takes effect with the commit that adds it to the catalogue (`archiving.rs`). Only then
//! are the inner store's copies deleted, oldest first. Any message that a query misses in the inner
//! store is therefore already in the catalogue. A query reads the inner store first and the
//! catalogue second, and needs no transaction across both.

mod archiving;
mod cache;
pub mod format;
mod job;
mod reading;
mod rewriting;
mod store;
mod tombstones;
mod verify;

use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use futures_util::{StreamExt, stream};

use crate::*;
pub use archiving::{MoveReport, ORPHAN_GRACE_PERIOD};
use cache::BlockCache;
pub use rewriting::CompactionReport;
pub use verify::VerifyReport;

/// A store that extends the archives of another store with cold files.
pub struct TieredStore {
    /// The inner store, which has a catalogue.
    store: Arc<dyn Store>,
    /// The blob backends. New files are written to the first.
    backends: Vec<Arc<dyn BlobStore>>,
    blocks: BlockCache,
    /// Serializes moving and rewriting, because a lease excludes other nodes but not other tasks.
    working: tokio::sync::Mutex<()>,
    /// Notifies the job that an account was removed, so that its entries are removed from the files
    /// promptly.
    removed: Arc<tokio::sync::Notify>,
    observer: Arc<dyn StoreObserver>,
    limits: ColdFileLimits,
}

/// The size limits of one file. A file is held in memory, uncompressed, while it is built.
#[derive(Debug, Clone, Copy)]
pub struct ColdFileLimits {
    /// The maximum number of messages.
    pub messages: u64,
    /// The total stanza size in bytes at which no further batch of messages is added.
    pub bytes: usize,
}

impl Default for ColdFileLimits {
    fn default() -> ColdFileLimits {
        ColdFileLimits {
            messages: 65_536,
            bytes: 32 << 20,
        }
    }
}

impl TieredStore {
    /// Wraps `store`. Returns `None` if the store has no catalogue or `places` is empty.
    pub fn new(
        store: Arc<dyn Store>,
        places: Vec<Arc<dyn BlobStore>>,
        watch: Arc<dyn StoreObserver>,
        bounds: ColdFileLimits,
    ) -> Option<Arc<TieredStore>> {
        store.catalogue()?;
        let blocks = BlockCache::default();
        (!places.is_empty()).then(|| {
            Arc::new(TieredStore {
                store,
                backends: places,
                blocks,
                working: Default::default(),
                removed: Default::default(),
                observer: watch,
                limits: bounds,
            })
        })
    }

    /// Drops the cached blocks and indexes.
    pub fn free_cache_memory(&self) {
        self.blocks.clear();
    }

    /// Returns the total size of the cold archive.
    pub async fn usage(&self) -> Result<ColdUsage, StoreError> {
        self.files()?.cold_usage().await
    }

    /// Returns the catalogue. `new` has checked that it exists.
    fn files(&self) -> Result<&dyn Catalogue, StoreError> {
        self.store.catalogue().ok_or_else(StoreError::no_catalogue)
    }

    fn blobs(&self, place: &str) -> Result<(&dyn BlobStore, BlobName), StoreError> {
        let place = BlobLocation::parse(place)
            .ok_or_else(|| StoreError::Corrupt(format!("invalid cold file location {place:?}")))?;
        let blobs = self
            .backends
            .iter()
            .find(|blobs| blobs.kind() == place.kind);
        let blobs = blobs.ok_or_else(|| {
            let kind = place.kind;
            let name = &place.name;
            StoreError::Unavailable(format!(
                "the cold file {name} is stored in {kind}: set storage.{kind}"
            ))
        })?;
        Ok((&**blobs, place.name))
    }

    /// Reads a byte range of a file. Returns `None` if the file does not exist.
    async fn fetch(&self, place: &str, from: u64, to: u64) -> Result<Option<Bytes>, StoreError> {
        let fetch = async {
            let (blobs, name) = self.blobs(place)?;
            let Some(mut content) = blobs.read(&name, from..to).await? else {
                return Ok(None);
            };
            let length = usize::try_from(to.saturating_sub(from)).unwrap_or(usize::MAX);
            let mut bytes = BytesMut::new();
            while let Some(part) = content.next().await {
                let part = part.map_err(|error| {
                    StoreError::Unavailable(format!(
                        "the cold file {name} in {}: {error}",
                        blobs.location()
                    ))
                })?;
                bytes.extend_from_slice(&part);
            }
            if bytes.len() == length {
                Ok(Some(bytes.freeze()))
            } else {
                Err(StoreError::Corrupt(format!(
                    "the cold file {name} is truncated"
                )))
            }
        };
        observe(&self.observer, Operation::ColdRead, fetch).await
    }

    async fn put(&self, place: &str, bytes: Bytes) -> Result<(), StoreError> {
        let put = async {
            let (blobs, name) = self.blobs(place)?;
            let shown = BlobHeaders {
                media_type: None,
                disposition: "attachment".to_owned(),
            };
            let size = bytes.len() as u64;
            let parts: Vec<_> = bytes
                .chunks(PART_BYTES)
                .map(|part| Ok(bytes.slice_ref(part)))
                .collect();
            let put = blobs
                .put(&name, size, &shown, Box::pin(stream::iter(parts)))
                .await;
            put.map_err(|error| match error {
                PutError::Store(error) => error,
                PutError::Incomplete(why) => StoreError::Unavailable(why),
            })
        };
        observe(&self.observer, Operation::ColdWrite, put).await
    }

    async fn remove(&self, place: &str) -> Result<(), StoreError> {
        let remove = async {
            let (blobs, name) = self.blobs(place)?;
            blobs.remove(&name).await
        };
        let removed = observe(&self.observer, Operation::ColdRemove, remove).await;
        self.blocks.evict(place);
        removed
    }

    fn damaged(&self, file: &ColdFile, why: &format::CorruptFile) -> StoreError {
        StoreError::Corrupt(format!(
            "the cold file {} ({}): {}",
            file.number, file.place, why.0
        ))
    }
}

/// The size of the chunks in which a file is passed to the backend.
const PART_BYTES: usize = 256 << 10;
