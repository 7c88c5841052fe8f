//! Drops the oldest partition. Its messages that are still in an offline queue move to `kept`.
//!
//! 1. The queue entries of the partition are prepared in batches, through an index by id.
//! 2. The new bounds of `kept` are proved, without blocking saves.
//! 3. One transaction locks the tables, copies the queued messages, and drops the partition.
//!
//! A partition's upper bound gives its age by the database's clock, which may have been behind. The
//! times of its last 1,000 messages give its age by the nodes' clocks. Both must have expired.

use std::time::Duration;

use meerkat_storage::{Lease, StoreError};
use sqlx::Row;
use sqlx::postgres::PgConnection;

use super::Partition;
use super::ddl::{self, DdlSession, SESSION_TIMEOUT};
use crate::postgres::pool::Pool;

const IS_INDEXED: &str = "SELECT EXISTS (SELECT FROM pg_index
    WHERE indexrelid = to_regclass('waiting_by_id') AND indisvalid)";
/// Replaces what an interrupted build has left. The key is an expression, so that the planner never
/// prefers this index for the queue of one owner.
const BUILD_INDEX: [&str; 2] = [
    "DROP INDEX CONCURRENTLY IF EXISTS waiting_by_id",
    "CREATE INDEX CONCURRENTLY waiting_by_id ON waiting ((id + 0))",
];

/// Drops `partition`, which must be the oldest. Returns the number of its messages that are kept.
pub async fn drop_partition(
    pool: &Pool,
    partition: &Partition,
    lease: &Lease,
) -> Result<u64, StoreError> {
    index_queues(pool).await?;
    let mut position = Some(partition.first - 1);
    while let Some(after) = position {
        let prepare = || {
            sqlx::query_as("SELECT meerkat_prepare_drop($1, $2, $3, $4)")
                .bind(after)
                .bind(partition.upper_bound)
                .bind(lease.job.name())
                .bind(lease.epoch as i64)
        };
        let last: Option<(Option<i64>,)> = pool.one(&prepare).await?;
        position = last.and_then(|row| row.0);
    }
    let mut session = DdlSession::begin(pool).await?;
    let limit = pool.options.statement_timeout;
    let backend = session.pooled.backend;
    let dropping = drop_tables(&mut session.pooled.connection, partition, lease, limit);
    let outcome = pool
        .primary
        .supervise(backend, SESSION_TIMEOUT, dropping)
        .await;
    session.end(outcome).await
}

async fn drop_tables(
    connection: &mut PgConnection,
    partition: &Partition,
    lease: &Lease,
    limit: Duration,
) -> Result<u64, sqlx::Error> {
    // There is no `kept` before the first drop, and none to extend if another job has just dropped
    // this partition.
    let extends_kept = "SELECT EXISTS (SELECT FROM part WHERE name = 'kept' AND behind < $1)";
    let extends_kept: bool = sqlx::query_scalar(extends_kept)
        .bind(partition.upper_bound)
        .fetch_one(&mut *connection)
        .await?;
    if extends_kept {
        ddl::prove_bounds(connection, "message_kept", 0..partition.upper_bound, limit).await?;
    }
    let drop = format!(
        "SELECT meerkat_drop_partition('{}', '{}', {})",
        partition.name,
        lease.job.name(),
        lease.epoch
    );
    let rows = ddl::run_with_lock_timeout(connection, &drop, limit).await?;
    let kept: i64 = rows.first().ok_or(sqlx::Error::RowNotFound)?.try_get(0)?;
    Ok(kept as u64)
}

/// Builds the index of the offline queues by id, unless it exists.
///
/// No migration creates it: building it there would block saves, and a database whose partitions
/// are never dropped should not pay for it with every message.
pub async fn index_queues(pool: &Pool) -> Result<(), StoreError> {
    if pool.one(&|| sqlx::query_as(IS_INDEXED)).await? == Some((true,)) {
        return Ok(());
    }
    let mut session = DdlSession::begin(pool).await?;
    let limit = pool.options.statement_timeout;
    let backend = session.pooled.backend;
    let building = build_index(&mut session.pooled.connection, limit);
    let outcome = pool
        .primary
        .supervise(backend, SESSION_TIMEOUT, building)
        .await;
    session.end(outcome).await
}

async fn build_index(connection: &mut PgConnection, limit: Duration) -> Result<(), sqlx::Error> {
    // Another job may have built it while this one waited for the lock.
    let is_indexed: bool = sqlx::query_scalar(IS_INDEXED)
        .fetch_one(&mut *connection)
        .await?;
    if !is_indexed {
        for sql in BUILD_INDEX {
            ddl::run_scan(connection, sql, limit).await?;
        }
    }
    Ok(())
}
