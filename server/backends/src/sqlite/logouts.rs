//! Batched writes of the accounts' last logout times.
//!
//! No client waits for this write, and clients disconnect by the hundred. A transaction and a sync
//! for each logout would cost a third as much as a login.

use std::collections::HashSet;
use std::time::Duration;

use meerkat_storage::{AccountNumber, StoreError, WriteResult};
use rusqlite::params;
use tokio::time::Instant;
use xmpp_core::date::format_utc;

use super::connection::Connection;
use super::delete::parsed;
use super::failure::SqliteError;
use super::writer::Reply;
pub use crate::sql::logouts::Logout;
use crate::sql::logouts::{BATCH_SIZE, latest};

/// The minimum interval between two batches that share no other commit.
const INTERVAL: Duration = Duration::from_millis(20);

/// Updates accounts from a JSON array of `[account, time, status]`.
pub const SET: &str = "UPDATE account SET last_logout = value ->> 1, last_status = value ->> 2
    FROM json_each(?) WHERE number = value ->> 0";
pub const MISSING_ACCOUNTS: &str = "SELECT json_group_array(value ->> 0) FROM json_each(?)
    WHERE value ->> 0 NOT IN (SELECT number FROM account)";

/// The pending logouts, each with the channel for its result.
#[derive(Default)]
pub struct Logouts {
    pending: Vec<(Logout, Reply<WriteResult>)>,
    written: Option<Instant>,
}

impl Logouts {
    pub fn push(&mut self, logout: Logout, answer: Reply<WriteResult>) {
        self.pending.push((logout, answer));
    }

    /// Returns the time at which the pending logouts are due to be written.
    pub fn due(&self) -> Option<Instant> {
        if self.pending.is_empty() {
            return None;
        }
        let now = Instant::now();
        let due = self.written.map_or(now, |written| written + INTERVAL);
        Some(if self.pending.len() >= BATCH_SIZE {
            now
        } else {
            due
        })
    }

    pub fn take(&mut self) -> (Vec<Logout>, Vec<Reply<WriteResult>>) {
        self.written = Some(Instant::now());
        self.pending.drain(..).unzip()
    }
}

/// Sends the results of committed logouts. `gone` has the accounts that no longer exist.
pub fn answer(logouts: &[Logout], answers: Vec<Reply<WriteResult>>, gone: &HashSet<AccountNumber>) {
    for (Logout { owner, .. }, answer) in logouts.iter().zip(answers) {
        let result = (!gone.contains(owner)).then_some(WriteResult::Done);
        // The caller may have been cancelled.
        let _ = answer.send(result.ok_or_else(|| StoreError::no_owner(*owner)));
    }
}

/// Writes the logouts, and returns the accounts that no longer exist.
pub fn write(
    connection: &Connection,
    logouts: &[Logout],
) -> Result<HashSet<AccountNumber>, SqliteError> {
    let latest = latest(logouts);
    let rows: Vec<_> = latest
        .iter()
        .map(|logout| (logout.owner.0, format_utc(logout.time), &logout.status))
        .collect();
    let rows = serde_json::json!(rows).to_string();
    let set = connection.execute(SET, params![rows])?;
    if set == latest.len() as u64 {
        return Ok(HashSet::new());
    }
    let gone: String = connection.one(MISSING_ACCOUNTS, params![rows])?;
    Ok(parsed::<Vec<u64>>(&gone)?
        .into_iter()
        .map(AccountNumber)
        .collect())
}
