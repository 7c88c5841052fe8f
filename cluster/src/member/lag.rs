//! Measures how far a node is behind the committed log, in time.
//!
//! The lag is the time since the leader reported an index that this node has still not applied. It
//! needs no common clock, and a slow quorum does not add to it, so an overloaded cluster is not
//! mistaken for a slow node.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;

use crate::envelope::LagLevel;

/// A login waits for the log about five times, so a higher lag breaks the promise of ten seconds.
const HIGH_LAG: Duration = Duration::from_secs(2);
/// The accumulated time with a high lag at which a node counts as lagging.
const TOLERATED: Duration = Duration::from_secs(3);
/// The accumulated time shrinks this many times more slowly than it grows. Recurring stalls thus
/// add up, and a node that has recovered waits before it takes clients again.
const RECOVERY_FACTOR: u32 = 4;
/// A longer gap between two measurements means that this process was suspended.
const LONGEST_STEP: Duration = Duration::from_millis(500);
/// Only the oldest indexes matter, so later ones are not recorded beyond this number.
const AWAITED_MAX: usize = 256;

#[derive(Default)]
pub struct LagMeter {
    /// Committed indexes that are not applied yet, each with the time at which it became known.
    awaited: VecDeque<(u64, Instant)>,
    measured_at: Option<Instant>,
    lag: Duration,
    accumulated: Duration,
    is_lagging: bool,
}

impl LagMeter {
    pub fn record_committed(&mut self, index: u64, now: Instant) {
        let is_new = self.awaited.back().is_none_or(|(last, _)| index > *last);
        if is_new && self.awaited.len() < AWAITED_MAX {
            self.awaited.push_back((index, now));
        }
    }

    pub fn forget_awaited(&mut self) {
        self.awaited.clear();
    }

    pub fn measure(&mut self, applied: u64, now: Instant) {
        self.awaited.retain(|(index, _)| *index > applied);
        let oldest = self.awaited.front();
        self.lag = oldest.map_or(Duration::ZERO, |(_, since)| now - *since);
        let before = self.measured_at.replace(now).unwrap_or(now);
        let step = (now - before).min(LONGEST_STEP);
        self.accumulated = if self.lag >= HIGH_LAG {
            (self.accumulated + step).min(TOLERATED)
        } else {
            self.accumulated.saturating_sub(step / RECOVERY_FACTOR)
        };
        self.is_lagging =
            self.accumulated == TOLERATED || (self.is_lagging && !self.accumulated.is_zero());
    }

    pub fn lag(&self) -> Duration {
        self.lag
    }

    /// Returns whether the level is `Lagging` or `Recovering`.
    pub fn is_lagging(&self) -> bool {
        self.is_lagging
    }

    pub fn level(&self) -> LagLevel {
        if self.is_lagging && self.lag >= HIGH_LAG / 2 {
            LagLevel::Lagging
        } else if self.is_lagging {
            LagLevel::Recovering
        } else if self.lag >= HIGH_LAG / 2 || self.accumulated >= TOLERATED / 3 {
            LagLevel::Strained
        } else {
            LagLevel::Current
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STEP: Duration = Duration::from_millis(200);

    /// Commits one entry in each step, and returns the steps in which the node counts as lagging.
    fn lagging_steps(applied_at: impl Fn(u64) -> u64) -> Vec<u64> {
        let (mut meter, start) = (LagMeter::default(), Instant::now());
        let is_lagging = |step: &u64| {
            let now = start + STEP * *step as u32;
            meter.record_committed(*step, now);
            meter.measure(applied_at(*step), now);
            meter.is_lagging()
        };
        (1..300).filter(is_lagging).collect()
    }

    #[test]
    fn steady_low_lag_and_a_single_short_stall_are_tolerated() {
        assert_eq!(lagging_steps(|step| step.saturating_sub(9)), []);
        assert_eq!(lagging_steps(|step| if step < 22 { 0 } else { step }), []);
    }

    #[test]
    fn long_stall_counts_after_five_seconds_and_until_twelve_after_its_end() {
        let steps = lagging_steps(|step| if step < 50 { 0 } else { step });
        assert_eq!(steps, Vec::from_iter(25..109));
    }

    #[test]
    fn recurring_stalls_add_up() {
        let steps = lagging_steps(|step| step - step % 20);
        assert!(steps[0] < 60 && steps.ends_with(&[298, 299]), "{steps:?}");
    }
}
