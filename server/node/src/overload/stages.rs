//! Derives the overload stage from the share of the budget that is in use.

use std::time::{Duration, Instant};

use meerkat_base::memory_pressure::OverloadStage;

/// A stage ends when usage is this many percentage points below its threshold.
const HYSTERESIS: u64 = 5;
/// The critical stage also ends when usage has been below its threshold for this long. A server
/// that is full of idle sessions would otherwise stay throttled.
const CRITICAL_HOLD: Duration = Duration::from_secs(1);

/// Returns the percentage of the budget at which a stage begins.
pub fn threshold(stage: OverloadStage) -> u64 {
    match stage {
        OverloadStage::Normal => 0,
        OverloadStage::Caches => 70,
        OverloadStage::Hibernating => 75,
        OverloadStage::Logins => 80,
        OverloadStage::Critical => 85,
    }
}

/// Returns the highest stage whose threshold `percent` has reached.
pub fn reached(percent: u64) -> OverloadStage {
    let mut stages = OverloadStage::ALL.into_iter();
    stages
        .rfind(|stage| percent >= threshold(*stage))
        .unwrap_or_default()
}

/// The state behind the hysteresis.
#[derive(Default)]
pub struct Stages {
    /// The stage according to memory alone.
    stage: OverloadStage,
    /// When usage was last at the critical threshold.
    was_critical: Option<Instant>,
    /// The number of sessions at which logins were first refused.
    full_at: Option<usize>,
    /// Enough of those sessions have ended for new ones to take their place.
    has_vacancies: bool,
}

impl Stages {
    /// Returns the stage according to memory alone, regardless of vacancies.
    pub fn by_memory(&self) -> OverloadStage {
        self.stage
    }

    /// Returns the stage after a measurement. `sessions` counts the node's sessions.
    pub fn update(
        &mut self,
        percent: u64,
        sessions: impl FnOnce() -> usize,
        now: Instant,
    ) -> OverloadStage {
        let reached_now = reached(percent);
        if reached_now == OverloadStage::Critical {
            self.was_critical = Some(now);
        }
        self.stage = reached_now.max(self.stage.min(reached(percent + HYSTERESIS)));
        if self.was_critical.is_none_or(|at| now - at >= CRITICAL_HOLD) {
            self.stage = self.stage.min(OverloadStage::Logins);
        }
        if self.stage < OverloadStage::Logins {
            (self.full_at, self.has_vacancies) = (None, false);
            return self.stage;
        }
        // The memory of ended sessions is scattered over pages that others still use. It stays
        // resident, so the measurement does not show that new sessions can reuse it.
        let sessions = sessions();
        let full_at = *self.full_at.get_or_insert(sessions);
        if sessions >= full_at {
            self.has_vacancies = false;
        } else if sessions * 10 <= full_at * 9 {
            self.has_vacancies = true;
        }
        match self.stage {
            OverloadStage::Logins if self.has_vacancies => OverloadStage::Hibernating,
            stage => stage,
        }
    }
}

#[cfg(test)]
mod tests {
    use meerkat_base::memory_pressure::OverloadStage::*;

    use super::*;

    /// Checks a series of measurements, 400 ms apart: the percentage, the sessions and the stage.
    #[track_caller]
    fn check(series: &[(u64, usize, OverloadStage)]) {
        let mut stages = Stages::default();
        let mut now = Instant::now();
        for (step, &(percent, sessions, expected)) in series.iter().enumerate() {
            now += Duration::from_millis(400);
            let stage = stages.update(percent, || sessions, now);
            assert_eq!(stage, expected, "step {step}");
        }
    }

    #[test]
    fn stages_rise_at_their_thresholds_and_fall_five_points_below() {
        check(&[
            (69, 100, Normal),
            (70, 100, Caches),
            (75, 100, Hibernating),
            (80, 100, Logins),
            (85, 100, Critical),
            (80, 100, Critical),
            (79, 100, Logins),
            (75, 100, Logins),
            (74, 100, Hibernating),
            (79, 100, Hibernating),
            (65, 100, Caches),
            (64, 100, Normal),
            (120, 100, Critical),
            (0, 100, Normal),
        ]);
    }

    #[test]
    fn a_full_server_is_not_throttled_for_long() {
        check(&[
            (85, 100, Critical),
            (83, 100, Critical),
            (83, 100, Critical),
            (83, 100, Logins),
        ]);
    }

    #[test]
    fn new_sessions_replace_ended_ones_whose_memory_stays_resident() {
        check(&[
            (80, 100, Logins),
            (80, 91, Logins),
            (80, 90, Hibernating),
            (80, 99, Hibernating),
            (80, 100, Logins),
            (85, 50, Critical),
        ]);
    }
}
