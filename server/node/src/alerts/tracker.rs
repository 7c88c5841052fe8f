//! Turns the findings of successive rounds into verdicts that do not flap. It counts rounds, so the
//! clock has no effect on it.

use std::collections::BTreeMap;

use meerkat_base::finding::{Finding, Level};

/// The consecutive rounds after which a problem or a recovery counts. They also cover the start of
/// a server, and the restart of another node.
const STABLE_ROUNDS: u32 = 5;
/// Each relapse multiplies the rounds that the next recovery needs by this.
const RELAPSE_FACTOR: u32 = 4;
/// A check that has passed for this many rounds, about a day, is forgotten with its relapses.
const FORGET_ROUNDS: u32 = 24 * 60;
/// With many domains, one cause can fail as many checks.
const MAX_PROBLEMS: usize = 16;
const MAX_FINDINGS_OF_CHECK: usize = 3;

#[derive(Default)]
pub(super) struct Tracker {
    /// The checks that have had a problem recently, by name.
    checks: BTreeMap<String, CheckHistory>,
    complete_rounds: u32,
}

/// A problem that has lasted, and that the last round has seen.
pub(super) struct Problem {
    pub level: Level,
    /// The most severe findings of the last round.
    pub findings: Vec<Finding>,
}

#[derive(Default)]
struct CheckHistory {
    problem: Option<Problem>,
    /// The consecutive rounds with at least a warning, with a failure, and with neither.
    bad_rounds: u32,
    failed_rounds: u32,
    good_rounds: u32,
    /// The good rounds that a recovery needs; 0 until a problem has lasted.
    recovery_rounds: u32,
    /// Whether a problem has lasted, and has not recovered since.
    is_raised: bool,
}

impl Tracker {
    /// Records a round. In a partial round, a missing problem does not count as a pass.
    pub fn observe(&mut self, findings: impl Iterator<Item = Finding>, is_partial: bool) {
        let mut found = BTreeMap::<String, Vec<Finding>>::new();
        for finding in findings.filter(|finding| finding.level != Level::Ok) {
            self.checks.entry(finding.check.clone()).or_default();
            found
                .entry(finding.check.clone())
                .or_default()
                .push(finding);
        }
        for (check, history) in &mut self.checks {
            match found.remove(check) {
                Some(findings) => history.record_problem(findings),
                None if is_partial => history.problem = None,
                None => history.record_pass(),
            }
        }
        self.checks.retain(|_, it| it.good_rounds < FORGET_ROUNDS);
        self.complete_rounds = self.complete_rounds.saturating_add((!is_partial).into());
    }

    /// Returns the current problems with the names of their checks, failures first.
    pub fn problems(&self) -> Vec<(&str, &Problem)> {
        let checks = self.checks.iter();
        let problems = checks.filter_map(|(check, it)| Some((&**check, it.problem.as_ref()?)));
        let mut problems = Vec::from_iter(problems);
        // A flood of one kind, such as `acme DOMAIN`, must not hide the other checks.
        problems.sort_by_key(|(check, it)| (std::cmp::Reverse(it.level), check.len()));
        problems.truncate(MAX_PROBLEMS);
        problems
    }

    /// Returns whether a check has passed for long enough. Its problem may have been reported before
    /// this process started.
    pub fn is_passing(&self, check: &str) -> bool {
        match self.checks.get(check) {
            Some(history) => !history.is_raised && history.good_rounds >= STABLE_ROUNDS,
            None => self.complete_rounds >= STABLE_ROUNDS,
        }
    }
}

impl CheckHistory {
    fn record_problem(&mut self, mut findings: Vec<Finding>) {
        findings.sort_by_key(|finding| std::cmp::Reverse(finding.level));
        findings.truncate(MAX_FINDINGS_OF_CHECK);
        self.good_rounds = 0;
        self.bad_rounds = self.bad_rounds.saturating_add(1);
        self.failed_rounds = match findings.first().map(|finding| finding.level) {
            Some(Level::Failed) => self.failed_rounds.saturating_add(1),
            _ => 0,
        };
        if self.bad_rounds < STABLE_ROUNDS {
            return;
        }
        if !std::mem::replace(&mut self.is_raised, true) {
            let rounds = self.recovery_rounds * RELAPSE_FACTOR;
            self.recovery_rounds = rounds.clamp(STABLE_ROUNDS, FORGET_ROUNDS);
        }
        let level = if self.failed_rounds >= STABLE_ROUNDS {
            Level::Failed
        } else {
            Level::Warning
        };
        self.problem = Some(Problem { level, findings });
    }

    fn record_pass(&mut self) {
        self.problem = None;
        self.bad_rounds = 0;
        self.failed_rounds = 0;
        self.good_rounds += 1;
        self.is_raised &= self.good_rounds < self.recovery_rounds;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the level of the check's problem after these rounds.
    fn after(tracker: &mut Tracker, rounds: u32, level: Level) -> Option<Level> {
        for _ in 0..rounds {
            let finding = Finding {
                level,
                ..Finding::ok("disk", "seen")
            };
            tracker.observe([finding].into_iter(), false);
        }
        tracker.problems().first().map(|(_, problem)| problem.level)
    }

    #[test]
    fn only_a_lasting_level_counts() {
        let tracker = &mut Tracker::default();
        assert_eq!(after(tracker, 4, Level::Failed), None);
        assert_eq!(after(tracker, 1, Level::Ok), None);
        assert_eq!(after(tracker, 4, Level::Warning), None);
        assert_eq!(after(tracker, 4, Level::Failed), Some(Level::Warning));
        assert_eq!(after(tracker, 1, Level::Failed), Some(Level::Failed));
    }

    #[test]
    fn each_relapse_delays_the_recovery_until_a_good_day() {
        let tracker = &mut Tracker::default();
        for rounds in [5, 20, 80, 320, 1_280, 1_440, 5] {
            after(tracker, 5, Level::Warning);
            after(tracker, rounds - 1, Level::Ok);
            assert!(!tracker.is_passing("disk"), "{rounds}");
            after(tracker, 1, Level::Ok);
            assert!(tracker.is_passing("disk"), "{rounds}");
        }
    }

    #[test]
    fn partial_rounds_prove_no_recovery() {
        let tracker = &mut Tracker::default();
        (0..10).for_each(|_| tracker.observe(std::iter::empty(), true));
        assert!(!tracker.is_passing("from before the start"));
        after(tracker, 5, Level::Warning);
        (0..10).for_each(|_| tracker.observe(std::iter::empty(), true));
        assert!(!tracker.is_passing("disk"));
        assert!(tracker.is_passing("from before the start"));
    }
}
