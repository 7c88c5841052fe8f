//! Results of the diagnostic checks that `meerkatctl doctor` runs, including the self-checks of
//! stores and services.

use serde::{Deserialize, Serialize};

/// The severity of a finding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Level {
    /// The check passed.
    Ok,
    /// The checked component works, but needs attention.
    Warning,
    /// The checked component does not work, or will fail for some users.
    Failed,
}

/// The result of one diagnostic check.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// The name of the check, such as `disk` or `dns example.com`.
    pub check: String,
    /// The severity.
    pub level: Level,
    /// The observation, in at most one sentence.
    pub seen: String,
    /// The recommended action, if any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
}

impl Finding {
    /// Creates the finding of a check that passed.
    pub fn ok(check: impl Into<String>, seen: impl Into<String>) -> Finding {
        Finding {
            check: check.into(),
            level: Level::Ok,
            seen: seen.into(),
            advice: None,
        }
    }

    /// Creates a warning with a recommended action.
    pub fn warning(
        check: impl Into<String>,
        seen: impl Into<String>,
        advice: impl Into<String>,
    ) -> Finding {
        Finding {
            level: Level::Warning,
            advice: Some(advice.into()),
            ..Finding::ok(check, seen)
        }
    }

    /// Creates a failure with a recommended action.
    pub fn failed(
        check: impl Into<String>,
        seen: impl Into<String>,
        advice: impl Into<String>,
    ) -> Finding {
        Finding {
            level: Level::Failed,
            advice: Some(advice.into()),
            ..Finding::ok(check, seen)
        }
    }
}
