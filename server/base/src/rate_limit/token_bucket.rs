//! A token bucket. Bytes beyond it are waited for, which a peer feels as a slow server and not as a lost connection.

use std::time::Duration;

use tokio::time::Instant;

pub struct Bucket {
    /// Bytes per second, and how many may come at once; `None`: as fast as they come.
    rate: Option<(u64, u64)>,
    level: u64,
    /// The time of `level`; in the future while bytes are owed.
    at: Instant,
}

impl Bucket {
    pub fn new(rate: Option<(u64, u64)>) -> Bucket {
        Bucket {
            rate,
            level: rate.map_or(0, |(_, burst)| burst),
            at: Instant::now(),
        }
    }

    pub fn set_rate(&mut self, rate: Option<(u64, u64)>) {
        if self.rate != rate {
            *self = Bucket::new(rate);
        }
    }

    /// Takes bytes that were read. Gives the time before which no more are to be read, if they were too many.
    pub fn take(&mut self, bytes: usize) -> Option<Instant> {
        let (per_second, burst) = self.rate?;
        let now = Instant::now();
        let gained = ((now - self.at).as_micros() as u64).saturating_mul(per_second) / 1_000_000;
        let level = (self.level + gained).min(burst);
        let missing = (bytes as u64).saturating_sub(level);
        self.level = level.saturating_sub(bytes as u64);
        self.at = self.at.max(now) + Duration::from_micros(missing * 1_000_000 / per_second.max(1));
        (missing > 0).then_some(self.at)
    }
}
