//! The result of `server doctor`.

use std::fmt;

use meerkat_base::finding::{Finding, Level};
use serde::{Deserialize, Serialize};

/// The findings in display order, and their counts by level.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct Report {
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "Vec<crate::result_schemas::Finding>")
    )]
    pub findings: Vec<Finding>,
    pub ok: usize,
    pub warnings: usize,
    pub failed: usize,
}

impl Report {
    pub fn new(findings: Vec<Finding>) -> Report {
        let count = |level| {
            findings
                .iter()
                .filter(|finding| finding.level == level)
                .count()
        };
        Report {
            ok: count(Level::Ok),
            warnings: count(Level::Warning),
            failed: count(Level::Failed),
            findings,
        }
    }
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let width = self
            .findings
            .iter()
            .map(|finding| finding.check.chars().count())
            .max()
            .unwrap_or(0);
        for Finding {
            check,
            level,
            seen,
            advice,
        } in &self.findings
        {
            let level = match level {
                Level::Ok => "ok",
                Level::Warning => "warning",
                Level::Failed => "FAILED",
            };
            writeln!(f, "{level:<8} {check:<width$}  {seen}")?;
            if let Some(advice) = advice {
                writeln!(f, "{:<8} {:<width$}  -> {advice}", "", "")?;
            }
        }
        write!(
            f,
            "{} ok, {} with a warning, {} failed",
            self.ok, self.warnings, self.failed
        )
    }
}
