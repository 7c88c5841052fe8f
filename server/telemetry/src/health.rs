//! The server's readiness, as a set of named conditions.

use std::fmt::Write;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;

/// The conditions that must hold for the server to be ready. Clones share their state.
#[derive(Debug, Clone, Default)]
pub struct Health {
    conditions: Arc<Mutex<Vec<(&'static str, State)>>>,
    /// How often `/readyz` has reported that the server is ready.
    passed_probes: Arc<AtomicU64>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum State {
    /// No state has been reported yet.
    Pending,
    Good,
    Bad(String),
}

/// A handle through which a subsystem reports the state of one condition.
#[derive(Debug, Clone)]
pub struct Condition {
    health: Health,
    index: usize,
}

impl Health {
    /// Returns the condition with this name, such as `"store"`, and registers it if it is new. The
    /// server is not ready until it is good.
    pub fn condition(&self, name: &'static str) -> Condition {
        let mut conditions = self.conditions.lock();
        let known = conditions.iter().position(|(known, _)| *known == name);
        let index = known.unwrap_or(conditions.len());
        if known.is_none() {
            conditions.push((name, State::Pending));
        }
        Condition {
            health: self.clone(),
            index,
        }
    }

    /// Whether all conditions are good.
    pub fn is_ready(&self) -> bool {
        self.conditions
            .lock()
            .iter()
            .all(|(_, state)| *state == State::Good)
    }

    /// Records that `/readyz` has reported that the server is ready.
    pub fn record_passed_probe(&self) {
        self.passed_probes.fetch_add(1, Ordering::Relaxed);
    }

    /// Whether something polls `/readyz`, as a load balancer does. A script that waits for the
    /// start stops at its first success.
    pub fn is_polled(&self) -> bool {
        self.passed_probes.load(Ordering::Relaxed) >= 3
    }

    /// Returns the state of all conditions, one per line.
    pub fn report(&self) -> String {
        let mut report = String::new();
        for (name, state) in self.conditions.lock().iter() {
            let _ = writeln!(report, "{name}: {}", state.as_str());
        }
        report
    }

    /// Returns the name and the reason of each condition that was reported as bad.
    pub fn failures(&self) -> Vec<(&'static str, String)> {
        let conditions = self.conditions.lock();
        let failures = conditions.iter().filter_map(|(name, state)| match state {
            State::Bad(reason) => Some((*name, reason.clone())),
            State::Pending | State::Good => None,
        });
        failures.collect()
    }

    /// Returns the conditions that are not good, as lines of the report.
    pub fn unmet(&self) -> Vec<String> {
        let conditions = self.conditions.lock();
        let unmet = conditions.iter().filter(|(_, state)| *state != State::Good);
        unmet
            .map(|(name, state)| format!("{name}: {}", state.as_str()))
            .collect()
    }
}

impl State {
    fn as_str(&self) -> &str {
        match self {
            State::Pending => "awaited",
            State::Good => "good",
            State::Bad(reason) => reason,
        }
    }
}

impl Condition {
    /// Reports that the condition holds.
    pub fn good(&self) {
        self.set(State::Good);
    }

    /// Reports that the condition does not hold, with the reason.
    pub fn bad(&self, reason: impl Into<String>) {
        self.set(State::Bad(reason.into()));
    }

    /// Whether the condition holds.
    pub fn is_good(&self) -> bool {
        let conditions = self.health.conditions.lock();
        matches!(conditions.get(self.index), Some((_, State::Good)))
    }

    fn set(&self, state: State) {
        // Conditions are never removed, so the index stays valid.
        if let Some((_, current)) = self.health.conditions.lock().get_mut(self.index) {
            *current = state;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ready_only_when_all_conditions_are_good() {
        let health = Health::default();
        let store = health.condition("store");
        let listening = health.condition("listening");
        assert!(!health.is_ready());
        store.good();
        assert!(!health.is_ready());
        listening.good();
        assert!(health.is_ready());
        store.bad("the disk is full");
        assert!(!health.is_ready());
        assert_eq!(
            health.report(),
            "store: the disk is full\nlistening: good\n"
        );
        store.good();
        assert!(health.is_ready());
    }

    #[test]
    fn without_conditions_the_server_is_ready() {
        assert!(Health::default().is_ready());
    }
}
