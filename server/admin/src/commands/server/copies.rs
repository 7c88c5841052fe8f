//! `server compareCopies`, which `db check` also uses.

use std::fmt;

use meerkat_storage::comparison::{Comparison, ScanSpeed};
use serde::{Deserialize, Serialize};

use crate::{Admin, CheckResult, Code, Refusal};

/// The result of `server compareCopies`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct ComparedCopies {
    #[serde(flatten)]
    #[cfg_attr(
        feature = "schemas",
        schemars(with = "crate::result_schemas::Comparison")
    )]
    comparison: Comparison,
}

pub(super) async fn compare(admin: &Admin) -> Result<ComparedCopies, Refusal> {
    let membership = &admin.node.membership;
    let compared = match admin.node.router.store().replica() {
        Some(_) if membership.has_diverged() => {
            Ok(Comparison::of_diverged(membership.name.to_string()))
        }
        Some(replica) => replica.compare_copies(ScanSpeed::Full).await,
        None => Ok(Comparison::default()),
    };
    let comparison = compared.map_err(|error| Refusal::new(Code::Unavailable, error.reason()))?;
    Ok(ComparedCopies { comparison })
}

impl CheckResult for ComparedCopies {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        let message = "some copies of the database differ, or were not compared";
        (!self.comparison.are_all_equal()).then(|| message.to_owned())
    }
}

impl fmt::Display for ComparedCopies {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.comparison.members() <= 1 && self.comparison.are_all_equal() {
            return f.write_str("no other node has a copy of the database");
        }
        f.write_str(&self.comparison.lines().join("\n"))
    }
}
