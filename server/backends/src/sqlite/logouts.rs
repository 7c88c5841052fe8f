//! When accounts logged out, which is written for many at once.
//!
//! Nobody waits for it, and clients go by the hundred: a transaction and a sync for each would be a third of what their
//! logins cost.

use std::collections::{BTreeMap, HashSet};
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, Written};
use sqlx::SqliteConnection;
use tokio::time::Instant;
use xmpp_core::date::format_utc;

use super::delete::parsed;
use super::writer::Answer;

/// One waits for others for so long, if any were written so lately.
const INTERVAL: Duration = Duration::from_millis(20);
/// So many are written at once.
const MOST: usize = 512;

/// Of a JSON array of `[account, time, status]`.
pub const SET: &str = "UPDATE account SET last_logout = value ->> 1, last_status = value ->> 2
    FROM json_each(?) WHERE number = value ->> 0";
pub const GONE: &str = "SELECT json_group_array(value ->> 0) FROM json_each(?)
    WHERE value ->> 0 NOT IN (SELECT number FROM account)";

pub struct Logout {
    pub owner: AccountNumber,
    pub time: Millis,
    pub status: String,
}

/// Those that wait, and who is to be told that they are written.
#[derive(Default)]
pub struct Logouts {
    waiting: Vec<(Logout, Answer<Written>)>,
    written: Option<Instant>,
}

impl Logouts {
    pub fn push(&mut self, logout: Logout, answer: Answer<Written>) {
        self.waiting.push((logout, answer));
    }

    /// When those that wait are to be written.
    pub fn due(&self) -> Option<Instant> {
        if self.waiting.is_empty() {
            return None;
        }
        let now = Instant::now();
        let due = self.written.map_or(now, |written| written + INTERVAL);
        Some(if self.waiting.len() >= MOST { now } else { due })
    }

    pub fn take(&mut self) -> (Vec<Logout>, Vec<Answer<Written>>) {
        self.written = Some(Instant::now());
        self.waiting.drain(..).unzip()
    }
}

/// Gives the accounts that are gone.
pub async fn write(
    connection: &mut SqliteConnection,
    logouts: &[Logout],
) -> Result<HashSet<AccountNumber>, sqlx::Error> {
    // Of each account the latest counts.
    let latest: BTreeMap<u64, (String, &str)> = logouts
        .iter()
        .map(|logout| {
            (
                logout.owner.0,
                (format_utc(logout.time), logout.status.as_str()),
            )
        })
        .collect();
    let rows: Vec<_> = latest
        .iter()
        .map(|(owner, (time, status))| (owner, time, status))
        .collect();
    let rows = serde_json::json!(rows).to_string();
    let set = sqlx::query(SET)
        .bind(&rows)
        .execute(&mut *connection)
        .await?;
    if set.rows_affected() == latest.len() as u64 {
        return Ok(HashSet::new());
    }
    let gone: String = sqlx::query_scalar(GONE)
        .bind(&rows)
        .fetch_one(connection)
        .await?;
    Ok(parsed::<Vec<u64>>(&gone)?
        .into_iter()
        .map(AccountNumber)
        .collect())
}
