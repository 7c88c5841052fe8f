//! Commit pacing: when a commit is delayed to collect more messages.
//!
//! Each commit costs one fsync, however many messages it contains. When messages arrive in quick
//! succession, commits therefore start at least one interval apart. An isolated message is not
//! delayed. If a delay collects no further messages (as with two clients that reply to each other),
//! the following commits skip it, twice as many each time.

use std::time::Duration;

use tokio::time::Instant;

/// Maximum number of commits that skip the delay before it is tried again.
const MAX_SKIPS: u32 = 64;

pub struct Pace {
    interval: Duration,
    begun: Option<Instant>,
    /// Commits that skip the delay after the next fruitless one. `left` counts down the current
    /// skips.
    next_skips: u32,
    left: u32,
}

impl Pace {
    pub fn new(interval: Duration) -> Pace {
        Pace {
            interval,
            begun: None,
            next_skips: 1,
            left: 0,
        }
    }

    /// Returns the time until which the next commit is delayed, if it is.
    pub fn waits_until(&mut self) -> Option<Instant> {
        let until = self.begun? + self.interval;
        if until <= Instant::now() {
            return None;
        }
        let waits = self.left == 0;
        self.left = self.left.saturating_sub(1);
        waits.then_some(until)
    }

    /// Records the result of a delay: `others` is whether more messages arrived during it.
    pub fn waited(&mut self, others: bool) {
        (self.next_skips, self.left) = if others {
            (1, 0)
        } else {
            ((self.next_skips * 2).min(MAX_SKIPS), self.next_skips)
        };
    }

    pub fn record_start(&mut self) {
        self.begun = Some(Instant::now());
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    const INTERVAL: Duration = Duration::from_millis(3);

    fn waits(pace: &mut Pace) -> bool {
        let until = pace.waits_until();
        assert!(until.is_none_or(|until| until <= Instant::now() + INTERVAL));
        pace.record_start();
        until.is_some()
    }

    #[tokio::test(start_paused = true)]
    async fn isolated_message_is_not_delayed() {
        let mut pace = Pace::new(INTERVAL);
        for _ in 0..3 {
            assert!(!waits(&mut pace));
            advance(INTERVAL).await;
        }
        assert!(!waits(&mut pace));
        assert!(waits(&mut pace));
    }

    #[tokio::test(start_paused = true)]
    async fn fruitless_delays_back_off_exponentially() {
        let mut pace = Pace::new(INTERVAL);
        waits(&mut pace);
        let mut commits = Vec::new();
        for commit in 0..300 {
            if waits(&mut pace) {
                pace.waited(false);
                commits.push(commit);
            }
        }
        assert_eq!(commits, [0, 2, 5, 10, 19, 36, 69, 134, 199, 264]);
        while !waits(&mut pace) {}
        pace.waited(true);
        assert!(waits(&mut pace));
    }
}
