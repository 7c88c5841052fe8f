//! The part of a result that names the reach levels that a command has ended.

use meerkat_services::groups::LiftedLimit;
use serde::{Deserialize, Serialize};

use crate::commands::shared::text::counted;

const ACCOUNTS_IN_JSON: usize = 1_000;
const ACCOUNTS_IN_TEXT: usize = 5;

/// A group's reach level that no longer applies to some accounts.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(crate) struct LiftedReach {
    /// The level: `server`, `domain` or `contacts`.
    reach: String,
    /// The number of accounts that lose it.
    count: u64,
    /// The first 1,000 of them. Empty if the level was that of a group of everyone.
    accounts: Vec<String>,
}

/// Appends a sentence about each limit to a result's message, and returns the limits for its JSON.
pub(crate) fn report(limits: &[LiftedLimit], message: &mut String) -> Vec<LiftedReach> {
    let describe = |limit: &LiftedLimit| {
        let accounts = limit.accounts.iter().take(ACCOUNTS_IN_JSON);
        let accounts = Vec::from_iter(accounts.map(ToString::to_string));
        let (reach, count) = (limit.level.to_string(), limit.count);
        let names = match accounts.len() {
            0 => ", and for future accounts".to_owned(),
            1..=ACCOUNTS_IN_TEXT => format!(": {}", accounts.join(", ")),
            _ => format!(", such as {}", accounts[..ACCOUNTS_IN_TEXT].join(", ")),
        };
        let number = counted(count, "account");
        *message += &format!(". The reach level {reach} ends for {number}{names}");
        LiftedReach {
            reach,
            count,
            accounts,
        }
    };
    limits.iter().map(describe).collect()
}
