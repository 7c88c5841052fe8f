//! The ids at which recent archive queries with a start time began.
//!
//! The checks for a client's retry all read the last day (delivery: client-retry), so they can share
//! one search for its first id. A bound only limits the scan: the query still compares each time,
//! and later saves on any node get higher ids.

use std::num::NonZeroUsize;
use std::time::Duration;

use lru::LruCache;
use meerkat_base::time::Millis;
use meerkat_storage::{Failover, StoreError};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::Postgres;

const BOUNDS: NonZeroUsize = NonZeroUsize::new(256).unwrap();
/// Times are rounded down to a multiple of this.
const STEP: Millis = 60_000;
/// The bound of a future time stays correct, but falls behind as messages are saved.
const LIFETIME: Duration = Duration::from_mins(1);

pub struct StartBounds(Mutex<LruCache<Millis, Bound>>);

#[derive(Clone, Copy)]
struct Bound {
    id: i64,
    /// Another generation of the database may have other messages.
    generation: u64,
    since: Instant,
}

impl Default for StartBounds {
    fn default() -> StartBounds {
        StartBounds(Mutex::new(LruCache::new(BOUNDS)))
    }
}

impl Postgres {
    /// Returns an id below which all messages are earlier than `time`.
    pub(super) async fn start_bound(&self, time: Millis) -> Result<i64, StoreError> {
        let time = time - time % STEP;
        let generation = *self.pool.primary.generation().borrow();
        let cached = self.start_bounds.0.lock().get(&time).copied();
        if let Some(bound) = cached
            && bound.generation == generation
            && bound.since.elapsed() < LIFETIME
        {
            return Ok(bound.id);
        }
        let (id, _) = self.ids_around(time).await?;
        let bound = Bound {
            id,
            generation,
            since: Instant::now(),
        };
        self.start_bounds.0.lock().put(time, bound);
        Ok(id)
    }
}
