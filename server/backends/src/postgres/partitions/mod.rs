//! The partitions of `message`, `archive` and `message_text`. Each covers a range of ids, and thus
//! of time: a month, or some days of a large month. They are created in advance, so that no save
//! waits for one, and dropped when no domain retains their messages.
//!
//! ```text
//!   [ kept | 2025_11 | 2025_12 | ... | this month | the next two | rest ]      ids ->
//!     |      |                                                      |
//!     |      the next one to be dropped                             empty, unless a month is missing
//!     offline messages from dropped partitions
//! ```
//!
//! The ranges have no gaps and there is no default partition, so any message can be saved and the
//! planner can rely on the partitions' order. Operations that lock whole tables run in separate
//! transactions. They time out rather than block others for long.

mod ddl;
mod dropping;
mod missed;
pub mod past;
mod splitting;

use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::archive::{MaintenanceReport, RetentionPolicy};
use meerkat_storage::{Lease, StoreError};
use sqlx::postgres::PgRow;
use sqlx::{FromRow, Row};

use super::pool::{Pool, Query};
pub use dropping::drop_partition;

/// The number of attempts to lock the tables exclusively.
const ATTEMPTS: u32 = 10;
/// The pause between those attempts, during which others can use the tables.
const PAUSE: Duration = Duration::from_millis(700);
/// The number of messages at the end of a partition whose times are checked before it is dropped.
const CHECKED_MESSAGES: i64 = 1_000;

/// Selects the oldest partition, if it has ended.
const OLDEST: &str = "SELECT name, first, behind FROM part
    WHERE name NOT IN ('kept', 'rest') AND behind <= meerkat_ended() ORDER BY first LIMIT 1";
/// Selects the length of the oldest partition in days.
const OLDEST_DAYS: &str = "SELECT ((behind - first) >> 20) / 86400000 FROM part
    WHERE name NOT IN ('kept', 'rest') ORDER BY first LIMIT 1";
/// Selects whether no account is outside the domains $1.
const ONLY_DOMAINS: &str = "SELECT NOT EXISTS (SELECT FROM account WHERE domain <> ALL ($1))";
/// Selects whether an id range has no archive entries.
const UNARCHIVED: &str = "SELECT NOT EXISTS (SELECT FROM archive WHERE id >= $1 AND id < $2)";
/// Selects whether any of the last $4 messages of an id range has a time of $3 or later.
const HAS_NEWER: &str =
    "SELECT coalesce(max(time) >= 'epoch'::timestamptz + $3::bigint * interval '1 millisecond', false)
    FROM (SELECT time FROM message WHERE id >= $1 AND id < $2 ORDER BY id DESC LIMIT $4) AS last";

/// A row of the table `part`.
pub struct Partition {
    name: String,
    first: i64,
    /// The exclusive upper bound of its ids.
    pub upper_bound: i64,
}

impl FromRow<'_, PgRow> for Partition {
    fn from_row(row: &PgRow) -> Result<Partition, sqlx::Error> {
        Ok(Partition {
            name: row.try_get(0)?,
            first: row.try_get(1)?,
            upper_bound: row.try_get(2)?,
        })
    }
}

/// Creates the partitions that will be needed, and drops those that are not needed any more.
pub async fn maintain(
    pool: &Pool,
    lease: &Lease,
    keep: &RetentionPolicy,
) -> Result<MaintenanceReport, StoreError> {
    let mut report = MaintenanceReport::default();
    let late = missed::convert_rest(pool).await?;
    let was_late = late.is_some();
    report.created.extend(late);
    report.created.extend(create_partitions(pool).await?);
    let split = splitting::split_large_months(pool).await?;
    report.created.extend(split);
    // The conversion may have outlasted the lease, so partitions are dropped in the next daily run.
    if was_late {
        return Ok(report);
    }
    // The index will be needed, and the queues are shortest now.
    if keep.before.is_some() {
        dropping::index_queues(pool).await?;
    }
    while let Some(partition) = oldest_ended(pool).await? {
        let unarchived = || {
            sqlx::query_as(UNARCHIVED)
                .bind(partition.first)
                .bind(partition.upper_bound)
        };
        if is_expired(pool, &partition, keep).await? {
            past::forget_former_ids(pool, partition.upper_bound).await?;
        } else if pool.one(&unarchived).await? != Some((true,)) {
            break;
        }
        report.still_queued += drop_partition(pool, &partition, lease).await?;
        report.dropped.push(partition.name);
    }
    Ok(report)
}

/// Returns the oldest partition, unless it has not ended by the database's clock.
pub async fn oldest_ended(pool: &Pool) -> Result<Option<Partition>, StoreError> {
    pool.one(&|| sqlx::query_as(OLDEST)).await
}

/// Returns the length of the oldest partition in days.
pub async fn oldest_days(pool: &Pool) -> Result<Option<u64>, StoreError> {
    let days: Option<(i64,)> = pool.one(&|| sqlx::query_as(OLDEST_DAYS)).await?;
    Ok(days.map(|row| row.0 as u64))
}

/// Returns whether a partition is past the retention of every domain.
///
/// Its upper bound is a time by the database's clock, which may have been behind. Ids are assigned
/// in the order of saving, so its last messages are its newest, and have times by the nodes'
/// clocks. Both must have expired.
async fn is_expired(
    pool: &Pool,
    partition: &Partition,
    keep: &RetentionPolicy,
) -> Result<bool, StoreError> {
    // Ids can encode times up to the year 2248.
    let before = keep
        .before
        .map(|before| before.min((i64::MAX >> 20) as Millis) as i64);
    let Some(before) = before.filter(|before| partition.upper_bound <= before << 20) else {
        return Ok(false);
    };
    let only_domains = || sqlx::query_as(ONLY_DOMAINS).bind(&keep.domains);
    if pool.one(&only_domains).await? != Some((true,)) {
        return Ok(false);
    }
    let has_newer = || {
        sqlx::query_as(HAS_NEWER)
            .bind(partition.first)
            .bind(partition.upper_bound)
            .bind(before)
            .bind(CHECKED_MESSAGES)
    };
    let has_newer = pool.one(&has_newer).await? != Some((false,));
    if has_newer {
        tracing::warn!(
            part = partition.name,
            "did not drop an expired partition: it contains newer messages"
        );
    }
    Ok(!has_newer)
}

/// Creates the missing monthly partitions, at startup and in the daily job. It is idempotent, so it
/// needs no lease. It does nothing while `rest` has messages: `rest` must be converted first, and
/// startup does not wait for that.
pub async fn create_partitions(pool: &Pool) -> Result<Vec<String>, StoreError> {
    let create = "SELECT meerkat_make_months() WHERE NOT EXISTS (SELECT FROM message_rest)";
    let created: Option<(Vec<String>,)> = retry(pool, || sqlx::query_as(create)).await?;
    Ok(created.map_or_default(|row| row.0))
}

/// Calls a function of the schema that gives up if it cannot lock the tables quickly.
async fn retry<'q, T>(
    pool: &Pool,
    query: impl Fn() -> Query<'q, T> + Send + Sync,
) -> Result<Option<T>, StoreError>
where
    T: Send + Unpin + for<'r> FromRow<'r, PgRow>,
{
    // Without a connection, each attempt would wait for one.
    pool.release(pool.acquire().await?);
    for _ in 1..ATTEMPTS {
        if let Ok(row) = pool.one(&&query).await {
            return Ok(row);
        }
        tokio::time::sleep(PAUSE).await;
    }
    pool.one(&query).await
}
