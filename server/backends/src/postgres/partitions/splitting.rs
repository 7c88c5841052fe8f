//! Splits future months into partitions of one or more days, so that none is expected to exceed
//! `storage.postgres.partition_bytes`.
//!
//! Every partition costs locks and planning time, so partitions are as long as that size allows.
//! Their number thus follows the size of the database, and not its age.
//!
//! Only a partition that is still empty is split, so no row moves. The remainder of its month stays
//! one partition, in case the job stops running.

use meerkat_storage::StoreError;

use super::retry;
use crate::postgres::connect;
use crate::postgres::locks::LockTable;
use crate::postgres::pool::Pool;

/// No month is longer.
const MONTH_DAYS: u64 = 31;

/// Selects the growth in bytes per day of the partitions that overlap the last seven days.
const DAILY_BYTES: &str = "WITH recent AS MATERIALIZED (
        SELECT name, first FROM part WHERE name NOT IN ('kept', 'rest')
        AND first <= meerkat_now() AND behind > meerkat_now() - (7 * 86400000::bigint << 20)
    )
    SELECT (coalesce(sum(pg_total_relation_size(to_regclass(whole || '_' || name))), 0) / greatest(1, ((meerkat_now()
        - (SELECT min(id) FROM message WHERE id >= (SELECT min(first) FROM recent))) >> 20) / 86400000.0))::bigint
    FROM recent, unnest(ARRAY['message', 'archive', 'message_text']) AS whole";

/// Splits the partitions that begin within three days, and returns the names of the new ones. It is
/// idempotent, so it needs no lease.
pub async fn split_large_months(pool: &Pool) -> Result<Vec<String>, StoreError> {
    let daily: Option<(i64,)> = pool.one(&|| sqlx::query_as(DAILY_BYTES)).await?;
    let daily = daily.map_or(0, |row| row.0 as u64);
    let days = (pool.options.partition_bytes / daily.max(1)).max(1);
    let mut created = Vec::new();
    while days < MONTH_DAYS && has_spare_locks(pool).await? {
        let split = || sqlx::query_as("SELECT meerkat_split_partition($1)").bind(days as i64);
        let Some((Some(names),)): Option<(Option<Vec<String>>,)> = retry(pool, split).await? else {
            break;
        };
        created.extend(names);
    }
    // A remainder keeps its name when it is split again.
    created.dedup();
    Ok(created)
}

/// Returns whether the lock table has room for more partitions. Without room, acknowledgements
/// would fail, which is worse than a large partition.
async fn has_spare_locks(pool: &Pool) -> Result<bool, StoreError> {
    let mut pooled = pool.acquire().await?;
    let query = LockTable::query(&mut pooled.connection);
    let locks = connect::with_timeout(pool.options.statement_timeout, query).await;
    let locks = locks.map_err(|error| pool.context().error(&error))?;
    pool.release(pooled);
    let Some((reason, advice)) = locks.shortage() else {
        return Ok(true);
    };
    tracing::warn!(reason, advice, "did not split a large partition");
    Ok(false)
}
