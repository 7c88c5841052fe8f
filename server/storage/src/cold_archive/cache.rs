//! An LRU cache of cold file blocks, so that a client's next page needs no request to the backend.

use std::sync::Arc;

use meerkat_base::size_limited_lru::SizeLimitedLru;
use parking_lot::Mutex;

use super::format::{Entry, Index};

const MAX_BYTES: usize = 16 << 20;

/// A file's index, or one of its blocks.
#[derive(Debug, Clone)]
pub enum CachedPart {
    Index(Arc<Index>),
    Block(Arc<Vec<Entry>>),
}

/// A file's location and a block number. `None` stands for the index.
type Key = (Arc<str>, Option<usize>);

/// The block cache. It uses a synchronous mutex because no critical section blocks or awaits.
#[derive(Default)]
pub struct BlockCache(Mutex<SizeLimitedLru<Key, CachedPart, MAX_BYTES>>);

impl BlockCache {
    pub fn find(&self, place: &str, number: Option<usize>) -> Option<CachedPart> {
        self.0.lock().get(&(place.into(), number))
    }

    /// Inserts a part whose approximate size in memory is `bytes`.
    pub fn put(&self, place: &str, number: Option<usize>, part: CachedPart, bytes: usize) {
        self.0.lock().put((place.into(), number), part, bytes);
    }

    pub fn clear(&self) {
        self.0.lock().retain(|_| false);
    }

    /// Evicts all parts of a deleted file.
    pub fn evict(&self, place: &str) {
        self.0.lock().retain(|key| &*key.0 != place);
    }
}
