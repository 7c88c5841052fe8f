//! A bounded set of things that happened on this node within a day.

use std::hash::Hash;

use ahash::RandomState;
use lru::LruCache;
use meerkat_base::time::{DAY, Millis};
use parking_lot::Mutex;

/// The least recently used entry is evicted beyond this number.
const MAX_ENTRIES: usize = 65_536;

/// Keeps only the hashes of its keys, with a secret seed.
pub struct Recent(Mutex<LruCache<u64, Millis, RandomState>>, RandomState);

impl Default for Recent {
    fn default() -> Recent {
        let entries = LruCache::unbounded_with_hasher(RandomState::new());
        Recent(Mutex::new(entries), RandomState::new())
    }
}

impl Recent {
    pub fn add(&self, key: impl Hash, now: Millis) {
        let mut entries = self.0.lock();
        entries.put(self.1.hash_one(key), now);
        if entries.len() > MAX_ENTRIES {
            entries.pop_lru();
        }
    }

    pub fn contains(&self, key: impl Hash, now: Millis) -> bool {
        let key = self.1.hash_one(key);
        self.0.lock().get(&key).is_some_and(|time| time + DAY > now)
    }

    /// Removes a key, and returns whether the set had it.
    pub fn take(&self, key: impl Hash, now: Millis) -> bool {
        let key = self.1.hash_one(key);
        self.0.lock().pop(&key).is_some_and(|time| time + DAY > now)
    }
}
