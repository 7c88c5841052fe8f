//! When a commit waits for more messages.
//!
//! Each commit costs a sync, however many messages share it. So where messages come one by one and fast, a commit begins no
//! sooner than so long after the one before it. A message that comes alone does not wait; and where waiting brings nobody
//! (two clients that answer each other), the next commits do without, twice as many each time.

use std::time::Duration;

use tokio::time::Instant;

/// So many commits do not wait, at most, before it is tried again.
const WITHOUT_MAX: u32 = 64;

pub struct Pace {
    interval: Duration,
    begun: Option<Instant>,
    /// How many commits go without waiting when it brings nobody, and how many of them are left.
    without: u32,
    left: u32,
}

impl Pace {
    pub fn new(interval: Duration) -> Pace {
        Pace {
            interval,
            begun: None,
            without: 1,
            left: 0,
        }
    }

    /// Until when the next commit waits, if it does.
    pub fn waits_until(&mut self) -> Option<Instant> {
        let until = self.begun? + self.interval;
        if until <= Instant::now() {
            return None;
        }
        let waits = self.left == 0;
        self.left = self.left.saturating_sub(1);
        waits.then_some(until)
    }

    /// It waited, and `others` came meanwhile, or nobody did.
    pub fn waited(&mut self, others: bool) {
        (self.without, self.left) = match others {
            true => (1, 0),
            false => ((self.without * 2).min(WITHOUT_MAX), self.without),
        };
    }

    pub fn begins(&mut self) {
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
        pace.begins();
        until.is_some()
    }

    #[tokio::test(start_paused = true)]
    async fn a_message_alone_does_not_wait() {
        let mut pace = Pace::new(INTERVAL);
        for _ in 0..3 {
            assert!(!waits(&mut pace));
            advance(INTERVAL).await;
        }
        assert!(!waits(&mut pace));
        assert!(waits(&mut pace));
    }

    #[tokio::test(start_paused = true)]
    async fn waiting_for_nobody_becomes_rare() {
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
