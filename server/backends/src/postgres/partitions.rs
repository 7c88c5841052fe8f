//! The partitions of `message`, `archive` and `message_text`. Each covers a range of ids, and thus
//! of time, usually one month. They are created in advance, so that no save waits for one, and
//! dropped when no domain retains their messages.
//!
//! ```text
//!   [ kept | 2025_11 | 2025_12 | ... | this month | the next two | rest ]      ids ->
//!     |      |                                                      |
//!     |      the next one to be dropped                             empty, unless a month is missing
//!     offline messages from dropped months
//! ```
//!
//! The ranges have no gaps and there is no default partition, so any message can be saved and the
//! planner can rely on the partitions' order. Operations that lock whole tables run in separate
//! transactions, in the schema's functions and in `missed_partitions.rs`. They time out rather than
//! block others for long.

use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::archive::{MaintenanceReport, RetentionPolicy};
use meerkat_storage::{Lease, StoreError};

use super::pool::Pool;
use super::{Postgres, missed_partitions};

/// The number of attempts to lock the tables exclusively.
pub const ATTEMPTS: u32 = 10;
/// The pause between those attempts, during which others can use the tables.
pub const PAUSE: Duration = Duration::from_millis(700);
/// The number of rows checked per statement.
const BATCH_SIZE: i64 = 20_000;

/// Selects the oldest partition, and whether it is past the retention of every domain: it ended by
/// $1 (milliseconds since the Unix epoch), and no account is outside the domains $2. Never selects
/// the current month or a later one, whatever $1 is.
const OLDEST: &str = "SELECT name, first, behind, behind <= $1::bigint << 20
        AND NOT EXISTS (SELECT FROM account WHERE domain <> ALL ($2))
    FROM part WHERE name NOT IN ('kept', 'rest') AND behind <= (SELECT first FROM meerkat_month(meerkat_now(), 0))
    ORDER BY first LIMIT 1";
/// Selects whether an id range has no archive entries.
const UNARCHIVED: &str = "SELECT NOT EXISTS (SELECT FROM archive WHERE id >= $1 AND id < $2)";
/// Selects the last id of the next batch of messages, and whether any of them has a time of $3 or
/// later.
const HAS_NEWER: &str =
    "SELECT max(id), bool_or(time >= 'epoch'::timestamptz + $3::bigint * interval '1 millisecond')
    FROM (SELECT id, time FROM message WHERE id > $1 AND id < $2 ORDER BY id LIMIT $4) AS slice";

impl Postgres {
    pub(super) async fn maintain_partitions(
        &self,
        lease: &Lease,
        keep: &RetentionPolicy,
    ) -> Result<MaintenanceReport, StoreError> {
        let late = missed_partitions::convert_rest(&self.pool).await?;
        let was_late = late.is_some();
        let made = late
            .into_iter()
            .chain(create_partitions(&self.pool).await?)
            .collect();
        let mut tended = MaintenanceReport {
            created: made,
            ..MaintenanceReport::default()
        };
        // The conversion may have outlasted the lease, so partitions are dropped in the next daily
        // run.
        if was_late {
            return Ok(tended);
        }
        // Ids can encode times up to the year 2248.
        let before = keep
            .before
            .map_or(-1, |before| before.min((i64::MAX >> 20) as Millis) as i64);
        loop {
            let query = || sqlx::query_as(OLDEST).bind(before).bind(&keep.domains);
            let oldest: Option<(String, i64, i64, bool)> = self.pool.one(query).await?;
            let Some((name, first, behind, is_old)) = oldest else {
                return Ok(tended);
            };
            let mut goes = is_old && !self.has_newer_messages(behind, before).await?;
            if is_old && !goes {
                tracing::warn!(
                    part = name,
                    "did not drop an expired partition: it contains newer messages"
                );
            }
            if !goes {
                let query = || sqlx::query_as(UNARCHIVED).bind(first).bind(behind);
                goes = self
                    .pool
                    .one(query)
                    .await?
                    .is_some_and(|row: (bool,)| row.0);
            }
            if !goes {
                return Ok(tended);
            }
            tended.still_queued += self.drop_partition(&name, lease).await?;
            tended.dropped.push(name);
        }
    }

    /// Returns whether a message below the id `behind` has a time of `before` or later. Clocks may
    /// be wrong, and imported ids do not encode times.
    async fn has_newer_messages(&self, behind: i64, before: i64) -> Result<bool, StoreError> {
        let mut last = -1;
        loop {
            let query = || {
                sqlx::query_as(HAS_NEWER)
                    .bind(last)
                    .bind(behind)
                    .bind(before)
                    .bind(BATCH_SIZE)
            };
            let row: Option<(Option<i64>, Option<bool>)> = self.pool.one(query).await?;
            match row {
                Some((_, Some(true))) => return Ok(true),
                Some((Some(newest), _)) => last = newest,
                _ => return Ok(false),
            }
        }
    }

    /// Drops the oldest partition. Returns the number of its messages that are kept because they
    /// are still in an offline queue.
    pub(super) async fn drop_partition(
        &self,
        name: &str,
        lease: &Lease,
    ) -> Result<u64, StoreError> {
        let job = lease.job.name();
        let epoch = lease.epoch as i64;
        let loosen = "SELECT meerkat_loosen_part($1, $2, $3)";
        self.pool
            .one::<(i64,)>(|| sqlx::query_as(loosen).bind(name).bind(job).bind(epoch))
            .await?;
        let drop = "SELECT meerkat_drop_part($1, $2, $3)";
        let mut attempt = 1;
        loop {
            let dropped = self
                .pool
                .one(|| sqlx::query_as(drop).bind(name).bind(job).bind(epoch))
                .await;
            match dropped {
                Ok(kept) => return Ok(kept.map_or(0, |(kept,): (i64,)| kept as u64)),
                Err(error) if attempt == ATTEMPTS || matches!(error, StoreError::Conflict(_)) => {
                    return Err(error);
                }
                Err(_) => tokio::time::sleep(PAUSE).await,
            }
            attempt += 1;
        }
    }
}

/// Creates the missing monthly partitions, at startup and in the daily job. It is idempotent, so it
/// needs no lease. It does nothing while `rest` has messages: `rest` must be converted first, and
/// startup does not wait for that.
pub async fn create_partitions(pool: &Pool) -> Result<Vec<String>, StoreError> {
    let mut attempt = 1;
    loop {
        let make = "SELECT meerkat_make_months() WHERE NOT EXISTS (SELECT FROM message_rest)";
        match pool.one(|| sqlx::query_as::<_, (Vec<String>,)>(make)).await {
            Ok(made) => return Ok(made.map(|row| row.0).unwrap_or_default()),
            Err(error) if attempt == ATTEMPTS => return Err(error),
            Err(_) => tokio::time::sleep(PAUSE).await,
        }
        attempt += 1;
    }
}
