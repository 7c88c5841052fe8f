//! Truncated binary exponential backoff (RFC 6120 section 3.3).

use std::time::Duration;

/// The delays between attempts, which double up to a limit. The caller waits, and adds any jitter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Backoff {
    first: Duration,
    limit: Duration,
    next: Duration,
}

impl Backoff {
    /// Creates a backoff whose delays grow from `first` to `limit`.
    pub const fn new(first: Duration, limit: Duration) -> Backoff {
        Backoff {
            first,
            limit,
            next: first,
        }
    }

    /// Returns the next delay, and doubles the one after it.
    pub fn next_delay(&mut self) -> Duration {
        let delay = self.next;
        self.next = delay.saturating_mul(2).min(self.limit);
        delay
    }

    /// Returns the next delay without advancing.
    pub fn peek(&self) -> Duration {
        self.next
    }

    /// Returns the delay after this many consecutive failures, for a caller that counts them.
    pub fn delay_after(&self, failures: u32) -> Duration {
        let factor = 2_u32.saturating_pow(failures.saturating_sub(1));
        self.first.saturating_mul(factor).min(self.limit)
    }

    /// Returns the delay at which the doubling ends.
    pub fn limit(&self) -> Duration {
        self.limit
    }

    /// Makes the next delay at least `delay`, even beyond the limit, as a peer may demand.
    pub fn raise_to(&mut self, delay: Duration) {
        self.next = self.next.max(delay);
    }

    /// Returns to the first delay, after a success.
    pub fn reset(&mut self) {
        self.next = self.first;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn delays_double_up_to_the_limit_until_a_reset() {
        let mut backoff = Backoff::new(SECOND, 5 * SECOND);
        for (failures, seconds) in (1..).zip([1, 2, 4, 5, 5]) {
            assert_eq!(backoff.next_delay(), seconds * SECOND);
            assert_eq!(backoff.delay_after(failures), seconds * SECOND);
        }
        assert_eq!(backoff.delay_after(u32::MAX), 5 * SECOND);
        backoff.reset();
        assert_eq!(backoff.next_delay(), SECOND);
    }

    #[test]
    fn raised_delay_exceeds_the_limit_once() {
        let mut backoff = Backoff::new(SECOND, 5 * SECOND);
        backoff.raise_to(Duration::MAX);
        assert_eq!(backoff.next_delay(), Duration::MAX);
        assert_eq!(backoff.next_delay(), 5 * SECOND);
    }
}
