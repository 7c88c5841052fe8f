//! A token bucket that throttles reads. A peer that exceeds the rate is delayed, not disconnected.

use std::time::Duration;

use tokio::time::Instant;

/// A token bucket in which one token is one byte.
pub struct TokenBucket {
    /// Bytes per second and burst size. `None` means unlimited.
    rate: Option<(u64, u64)>,
    level: u64,
    /// The time at which `level` applies. It lies in the future while the bucket is overdrawn.
    at: Instant,
}

impl TokenBucket {
    /// Creates a full bucket. `rate` is bytes per second and burst size, or `None` for no limit.
    pub fn new(rate: Option<(u64, u64)>) -> TokenBucket {
        TokenBucket {
            rate,
            level: rate.map_or(0, |(_, burst)| burst),
            at: Instant::now(),
        }
    }

    /// Changes the rate and refills the bucket. Does nothing if the rate is unchanged.
    pub fn set_rate(&mut self, rate: Option<(u64, u64)>) {
        if self.rate != rate {
            *self = TokenBucket::new(rate);
        }
    }

    /// Accounts for bytes that were read. If they exceed the rate, returns the time until which
    /// reading must pause.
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
