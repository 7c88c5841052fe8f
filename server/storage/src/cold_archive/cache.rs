//! An LRU cache of cold file blocks, so that a client's next page needs no request to the backend.

use std::sync::Arc;

use lru::LruCache;
use parking_lot::Mutex;

use super::format::{Entry, Index};

/// A file's index, or one of its blocks.
#[derive(Debug, Clone)]
pub enum CachedPart {
    Index(Arc<Index>),
    Block(Arc<Vec<Entry>>),
}

/// A file's location and a block number. `None` stands for the index.
type Key = (Arc<str>, Option<usize>);

/// The block cache. It uses a synchronous mutex because no critical section blocks or awaits.
pub struct BlockCache {
    parts: Mutex<Parts>,
    max_bytes: usize,
}

struct Parts {
    by_key: LruCache<Key, (CachedPart, usize)>,
    bytes: usize,
}

impl BlockCache {
    pub fn new(most_bytes: usize) -> BlockCache {
        BlockCache {
            parts: Mutex::new(Parts {
                by_key: LruCache::unbounded(),
                bytes: 0,
            }),
            max_bytes: most_bytes,
        }
    }

    pub fn find(&self, place: &str, number: Option<usize>) -> Option<CachedPart> {
        self.parts
            .lock()
            .by_key
            .get(&(place.into(), number))
            .map(|(part, _)| part.clone())
    }

    /// Inserts a part whose approximate size in memory is `bytes`.
    pub fn put(&self, place: &str, number: Option<usize>, part: CachedPart, bytes: usize) {
        let mut parts = self.parts.lock();
        if let Some((_, old)) = parts.by_key.put((place.into(), number), (part, bytes)) {
            parts.bytes -= old;
        }
        parts.bytes += bytes;
        while parts.bytes > self.max_bytes {
            let Some((_, (_, bytes))) = parts.by_key.pop_lru() else {
                break;
            };
            parts.bytes -= bytes;
        }
    }

    pub fn clear(&self) {
        let mut parts = self.parts.lock();
        parts.by_key.clear();
        parts.bytes = 0;
    }

    /// Evicts all parts of a deleted file.
    pub fn evict(&self, place: &str) {
        let mut parts = self.parts.lock();
        let keys: Vec<Key> = parts
            .by_key
            .iter()
            .map(|(key, _)| key.clone())
            .filter(|key| &*key.0 == place)
            .collect();
        for key in keys {
            if let Some((_, bytes)) = parts.by_key.pop(&key) {
                parts.bytes -= bytes;
            }
        }
    }
}
