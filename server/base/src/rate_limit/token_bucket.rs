//! A token bucket that throttles reads. A peer that exceeds the rate is delayed, not disconnected.

use std::time::Duration;

use tokio::time::Instant;

/// The rate limit of a [`TokenBucket`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Rate {
    /// The sustained rate, in tokens per second.
    pub per_second: u64,
    /// The capacity of the bucket, in tokens.
    pub burst: u64,
}

/// A token bucket in which one token is one byte, or one connection.
pub struct TokenBucket {
    /// `None` means unlimited.
    rate: Option<Rate>,
    level: u64,
    /// The time at which `level` applies. It lies in the future while the bucket is overdrawn.
    at: Instant,
}

impl TokenBucket {
    /// Creates a full bucket. A `rate` of `None` means no limit.
    pub fn new(rate: Option<Rate>) -> TokenBucket {
        TokenBucket {
            rate,
            level: rate.map_or(0, |rate| rate.burst),
            at: Instant::now(),
        }
    }

    /// Changes the rate and refills the bucket. Does nothing if the rate is unchanged.
    pub fn set_rate(&mut self, rate: Option<Rate>) {
        if self.rate != rate {
            *self = TokenBucket::new(rate);
        }
    }

    /// Accounts for bytes that were read. If they exceed the rate, returns the time until which
    /// reading must pause.
    pub fn take(&mut self, bytes: usize) -> Option<Instant> {
        let Rate { per_second, burst } = self.rate?;
        let now = Instant::now();
        let gained = ((now - self.at).as_micros() as u64).saturating_mul(per_second) / 1_000_000;
        let level = (self.level + gained).min(burst);
        let missing = (bytes as u64).saturating_sub(level);
        self.level = level.saturating_sub(bytes as u64);
        self.at = self.at.max(now) + Duration::from_micros(missing * 1_000_000 / per_second.max(1));
        (missing > 0).then_some(self.at)
    }
}
