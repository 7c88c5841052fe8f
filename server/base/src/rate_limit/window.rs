//! Counts by key within a window of time.

use std::hash::Hash;
use std::time::Duration;

use ahash::HashMap;
use tokio::time::Instant;

/// Keys beyond so many share one count.
const KEYS: usize = 262_144;

pub struct RateLimit {
    window: Duration,
    pub ends: Instant,
    counts: HashMap<u64, u32>,
}

impl RateLimit {
    pub fn per(window: Duration) -> RateLimit {
        RateLimit {
            window,
            ends: Instant::now(),
            counts: HashMap::default(),
        }
    }

    /// Counts one more. False: that is more than the limit.
    pub fn take(&mut self, key: impl Hash, limit: u32) -> bool {
        if self.ends <= Instant::now() {
            (self.ends, self.counts) = (Instant::now() + self.window, HashMap::default());
        }
        let key = self.counts.hasher().hash_one(key);
        let key = if self.counts.len() < KEYS || self.counts.contains_key(&key) {
            key
        } else {
            0
        };
        let count = self.counts.entry(key).or_default();
        *count = count.saturating_add(1);
        *count <= limit
    }
}
