//! A fixed-window rate limiter with one counter per key.

use std::hash::Hash;
use std::time::Duration;

use ahash::HashMap;
use tokio::time::Instant;

/// The maximum number of counters. Further keys share one counter.
const MAX_KEYS: usize = 262_144;

/// Counts events per key, and resets all counters at the end of each window.
pub struct RateLimit {
    window: Duration,
    /// The end of the current window.
    pub window_end: Instant,
    counts: HashMap<u64, u32>,
}

impl RateLimit {
    /// Creates a limiter whose first window starts with the first event.
    pub fn per(window: Duration) -> RateLimit {
        RateLimit {
            window,
            window_end: Instant::now(),
            counts: HashMap::default(),
        }
    }

    /// Counts one event. Returns false if the key has now exceeded `limit`.
    pub fn take(&mut self, key: impl Hash, limit: u32) -> bool {
        if self.window_end <= Instant::now() {
            self.window_end = Instant::now() + self.window;
            self.counts = HashMap::default();
        }
        let key = self.counts.hasher().hash_one(key);
        let key = if self.counts.len() < MAX_KEYS || self.counts.contains_key(&key) {
            key
        } else {
            0
        };
        let count = self.counts.entry(key).or_default();
        *count = count.saturating_add(1);
        *count <= limit
    }
}
