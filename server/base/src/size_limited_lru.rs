//! An LRU cache for values whose sizes differ widely.

use std::hash::Hash;

use ahash::RandomState;
use lru::LruCache;

/// The memory that an entry needs besides its value's content.
const ENTRY_BYTES: usize = 192;

/// An LRU cache whose total size is limited to `BYTES`, plus any that [`SizeLimitedLru::allow`] adds.
pub struct SizeLimitedLru<K, V, const BYTES: usize> {
    entries: LruCache<K, (V, usize), RandomState>,
    bytes: usize,
    additional_bytes: usize,
}

impl<K: Hash + Eq, V, const BYTES: usize> Default for SizeLimitedLru<K, V, BYTES> {
    fn default() -> Self {
        SizeLimitedLru {
            entries: LruCache::unbounded_with_hasher(RandomState::new()),
            bytes: 0,
            additional_bytes: 0,
        }
    }
}

impl<K: Hash + Eq, V: Clone, const BYTES: usize> SizeLimitedLru<K, V, BYTES> {
    /// Sets the size by which later insertions may exceed `BYTES`.
    pub fn allow(&mut self, additional_bytes: usize) {
        self.additional_bytes = additional_bytes;
    }

    /// Returns a copy of a value.
    pub fn get(&mut self, key: &K) -> Option<V> {
        self.get_mut(key).cloned()
    }

    /// Returns a value, whose size the caller must not change.
    pub fn get_mut(&mut self, key: &K) -> Option<&mut V> {
        self.entries.get_mut(key).map(|(value, _)| value)
    }

    /// Adds or replaces a value of this size.
    pub fn put(&mut self, key: K, value: V, bytes: usize) {
        self.bytes += bytes + ENTRY_BYTES;
        self.bytes -= self
            .entries
            .put(key, (value, bytes + ENTRY_BYTES))
            .map_or(0, |(_, replaced)| replaced);
        while self.bytes > BYTES + self.additional_bytes
            && let Some((_, (_, evicted))) = self.entries.pop_lru()
        {
            self.bytes -= evicted;
        }
    }

    /// Removes the values whose keys fail the test.
    pub fn retain(&mut self, keep: impl Fn(&K) -> bool) {
        self.entries.retain(|key, (_, bytes)| {
            let is_kept = keep(key);
            self.bytes -= if is_kept { 0 } else { *bytes };
            is_kept
        });
    }

    /// Removes a value, and returns it.
    pub fn remove(&mut self, key: &K) -> Option<V> {
        let (value, bytes) = self.entries.pop(key)?;
        self.bytes -= bytes;
        Some(value)
    }
}
