//! Throttles a scan, and ends it before the WAL that it holds back can fill the disk.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use meerkat_base::disk_space::DiskSpace;
use meerkat_storage::comparison::ScanSpeed;
use parking_lot::Mutex;

use super::ScanError;
use crate::sqlite::suffixed;

/// The amount that is read between two pauses. Each row counts as `ROW_BYTES` plus its size.
const SLICE_BYTES: usize = 256 << 10;
const ROW_BYTES: usize = 1 << 10;
/// Limits a throttled scan to about 25,000 rows or 25 MiB per second.
const PAUSE: Duration = Duration::from_millis(10);
/// After this time, or once the WAL is long, finishing matters more than throttling.
const MAX_THROTTLED: Duration = Duration::from_hours(1);
const LONG_WAL_BYTES: u64 = 64 << 20;
/// A scan ends when the WAL exceeds both this and the size of the database.
const MAX_WAL_BYTES: u64 = 1 << 30;
/// A scan ends if its result is not requested for this time, as when a node replays an old marker.
const ABANDONED_AFTER: Duration = Duration::from_secs(30);

/// The highest speed that any node has requested for a scan, and the time of the last request.
#[derive(Clone)]
pub struct Demand(Arc<Mutex<(ScanSpeed, Instant)>>);

impl Default for Demand {
    fn default() -> Demand {
        Demand(Arc::new(Mutex::new((ScanSpeed::Throttled, Instant::now()))))
    }
}

impl Demand {
    /// Records a request for the result.
    pub fn renew(&self, speed: ScanSpeed) {
        let mut demand = self.0.lock();
        if speed == ScanSpeed::Full {
            demand.0 = speed;
        }
        demand.1 = Instant::now();
    }
}

pub(super) struct Pace {
    database: PathBuf,
    demand: Demand,
    /// Dangles once the task that awaits the scan is cancelled.
    caller: Weak<()>,
    started: Instant,
    slice_bytes: usize,
}

impl Pace {
    pub(super) fn new(database: &Path, demand: Demand, caller: Weak<()>) -> Pace {
        Pace {
            database: database.to_owned(),
            demand,
            caller,
            started: Instant::now(),
            slice_bytes: 0,
        }
    }

    pub(super) fn after_row(&mut self, bytes: usize) -> Result<(), ScanError> {
        self.slice_bytes += ROW_BYTES + bytes;
        if self.slice_bytes < SLICE_BYTES {
            return Ok(());
        }
        self.slice_bytes = 0;
        self.pause_at(Instant::now()).map(std::thread::sleep)
    }

    pub(super) fn has_caller(&self) -> bool {
        self.caller.strong_count() > 0
    }

    /// Returns the pause after a slice.
    fn pause_at(&self, now: Instant) -> Result<Duration, ScanError> {
        let (speed, requested) = *self.demand.0.lock();
        if now - requested > ABANDONED_AFTER || !self.has_caller() {
            return Err(ScanError::Abandoned);
        }
        let is_wal_long = self.is_wal_long();
        if is_wal_long && self.file_bytes("-wal") > self.wal_limit() {
            return Err(ScanError::WalTooLarge);
        }
        if speed == ScanSpeed::Full || is_wal_long || now - self.started > MAX_THROTTLED {
            return Ok(Duration::ZERO);
        }
        Ok(PAUSE)
    }

    pub(super) fn is_wal_long(&self) -> bool {
        self.file_bytes("-wal") > LONG_WAL_BYTES
    }

    /// The checkpoint may need as much free space as the WAL has.
    fn wal_limit(&self) -> u64 {
        let free = DiskSpace::of(&self.database).map_or(u64::MAX, |disk| disk.free_bytes);
        let allowed = self.file_bytes("").max(MAX_WAL_BYTES);
        allowed.min(free)
    }

    fn file_bytes(&self, suffix: &str) -> u64 {
        let file = suffixed(&self.database, suffix).metadata();
        file.map_or(0, |file| file.len())
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;

    fn pause_after_slice(pace: &Pace) -> Duration {
        pace.pause_at(pace.started).expect("continues")
    }

    #[test]
    fn a_scan_follows_its_demand() {
        let folder = tempfile::tempdir().expect("a directory");
        let demand = Demand::default();
        let caller = Arc::new(());
        let mut pace = Pace::new(
            &folder.path().join("a.db"),
            demand.clone(),
            Arc::downgrade(&caller),
        );
        assert!(pause_after_slice(&pace) >= PAUSE);
        demand.renew(ScanSpeed::Full);
        demand.renew(ScanSpeed::Throttled);
        assert_eq!(pause_after_slice(&pace), Duration::ZERO);
        let ended = pace.pause_at(Instant::now() + 2 * ABANDONED_AFTER);
        assert_matches!(ended, Err(ScanError::Abandoned));
        drop(caller);
        let ended = pace.after_row(SLICE_BYTES);
        assert_matches!(ended, Err(ScanError::Abandoned));
    }

    #[test]
    fn a_growing_wal_ends_the_pauses_and_then_the_scan() {
        let folder = tempfile::tempdir().expect("a directory");
        let caller = Arc::new(());
        let mut pace = Pace::new(
            &folder.path().join("a.db"),
            Demand::default(),
            Arc::downgrade(&caller),
        );
        let wal = std::fs::File::create(folder.path().join("a.db-wal")).expect("a file");
        wal.set_len(LONG_WAL_BYTES + 1).expect("a sparse file");
        assert_eq!(pause_after_slice(&pace), Duration::ZERO);
        wal.set_len(MAX_WAL_BYTES + 1).expect("a sparse file");
        let ended = pace.after_row(SLICE_BYTES);
        assert_matches!(ended, Err(ScanError::WalTooLarge));
    }
}
