//! The failed validations of the last hour. Let's Encrypt refuses all orders for a name after five,
//! so the fifth is not attempted, even on request.

use std::collections::BTreeMap;

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};

use super::AcmeError;
use super::schedule::HOUR;

const MAX_PER_HOUR: usize = 4;

/// By name.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct FailedValidations(BTreeMap<String, Failures>);

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
struct Failures {
    times: Vec<Millis>,
    /// The reason of the last one.
    reason: String,
}

impl FailedValidations {
    pub fn record(&mut self, rejected: BTreeMap<String, String>, now: Millis) {
        self.0.retain(|_, failures| {
            failures.times.retain(|time| time + HOUR > now);
            !failures.times.is_empty()
        });
        for (name, reason) in rejected {
            let failures = self.0.entry(name).or_default();
            failures.times.push(now);
            failures.reason = reason;
        }
    }

    /// Fails if the name has no attempt left.
    pub fn check(&self, name: &str, now: Millis) -> Result<(), AcmeError> {
        let Some(failures) = self.0.get(name) else {
            return Ok(());
        };
        match failures.times.iter().rev().nth(MAX_PER_HOUR - 1) {
            Some(oldest) if oldest + HOUR > now => Err(AcmeError::TooManyFailures {
                name: name.to_owned(),
                reason: failures.reason.clone(),
                until: oldest + HOUR,
            }),
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::super::schedule::MINUTE;
    use super::*;

    #[test]
    fn fifth_validation_waits_until_the_first_is_an_hour_old() {
        let mut failed = FailedValidations::default();
        for minute in 0..4 {
            assert!(failed.check("a", minute * MINUTE).is_ok());
            failed.record(
                [("a".to_owned(), "refused".to_owned())].into(),
                minute * MINUTE,
            );
        }
        let refused = failed.check("a", HOUR - 1);
        assert_matches!(refused, Err(AcmeError::TooManyFailures { until: HOUR, .. }));
        assert!(failed.check("b", HOUR - 1).is_ok());
        assert!(failed.check("a", HOUR).is_ok());
    }
}
