//! Schema changes that run beside the nodes' traffic. A change either holds an exclusive lock
//! briefly, or takes long and blocks no save.
//!
//! To attach a table as a partition, PostgreSQL scans it and blocks all saves, unless a CHECK
//! constraint already proves the bounds (PostgreSQL manual, "Table Partitioning", on ATTACH
//! PARTITION). [`prove_bounds`] adds such a constraint. A leftover one would reject rows later, so
//! a [`DdlSession`] drops it when it begins, and when it fails.

use std::time::Duration;

use meerkat_storage::StoreError;
use sqlx::postgres::{PgConnection, PgRow};
use sqlx::{AssertSqlSafe, Connection};

use super::{ATTEMPTS, PAUSE};
use crate::postgres::connect;
use crate::postgres::pool::{Pool, PooledConnection};
use crate::postgres::schema::is_lock_conflict;

/// The time limit for a statement that scans a table. It is retried in a later run of the job.
const SCAN_TIMEOUT: Duration = Duration::from_hours(1);
/// The time limit for all statements of a session.
pub const SESSION_TIMEOUT: Duration = SCAN_TIMEOUT.saturating_mul(4);

/// A connection that holds the advisory lock for these changes. A lease cannot protect them,
/// because it is not renewed while one of its transactions runs.
pub struct DdlSession<'a> {
    pool: &'a Pool,
    pub pooled: PooledConnection,
}

impl<'a> DdlSession<'a> {
    /// Takes the lock. Returns `None` if another job holds it.
    pub async fn try_begin(pool: &'a Pool) -> Result<Option<DdlSession<'a>>, StoreError> {
        let limit = pool.options.statement_timeout;
        let error = |error: sqlx::Error| pool.context().error(&error);
        let mut pooled = pool.acquire().await?;
        let lock = sqlx::query_scalar("SELECT pg_try_advisory_lock(19819, 12)")
            .fetch_one(&mut pooled.connection);
        let is_locked: bool = connect::with_timeout(limit, lock).await.map_err(error)?;
        if !is_locked {
            pool.release(pooled);
            return Ok(None);
        }
        drop_constraints(&mut pooled.connection, limit)
            .await
            .map_err(error)?;
        Ok(Some(DdlSession { pool, pooled }))
    }

    /// Takes the lock, waiting a few seconds for another job that holds it.
    pub async fn begin(pool: &'a Pool) -> Result<DdlSession<'a>, StoreError> {
        for _ in 0..ATTEMPTS {
            if let Some(session) = DdlSession::try_begin(pool).await? {
                return Ok(session);
            }
            tokio::time::sleep(PAUSE).await;
        }
        Err(StoreError::Unavailable(format!(
            "another job is changing the partitions of {}",
            pool.context().place
        )))
    }

    /// Releases the lock, and returns the outcome of the session's statements.
    pub async fn end<T>(self, outcome: Result<T, sqlx::Error>) -> Result<T, StoreError> {
        let DdlSession { pool, mut pooled } = self;
        let limit = pool.options.statement_timeout;
        let error = |error: sqlx::Error| pool.context().error(&error);
        if outcome.is_ok() {
            let unlock = sqlx::raw_sql("SELECT pg_advisory_unlock(19819, 12)")
                .execute(&mut pooled.connection);
            connect::with_timeout(limit, unlock).await.map_err(error)?;
        } else {
            // Closing the connection aborts whatever it was doing.
            drop(pooled);
            pooled = pool.acquire().await?;
            drop_constraints(&mut pooled.connection, limit)
                .await
                .map_err(error)?;
        }
        pool.release(pooled);
        outcome.map_err(error)
    }
}

/// Adds and validates the constraint `meerkat_ends`: the ids of `table` are in this range.
pub async fn prove_bounds(
    connection: &mut PgConnection,
    table: &str,
    ids: std::ops::Range<i64>,
    limit: Duration,
) -> Result<(), sqlx::Error> {
    let add = format!(
        "ALTER TABLE {table} ADD CONSTRAINT meerkat_ends
         CHECK (id >= '{}'::bigint AND id < '{}'::bigint) NOT VALID",
        ids.start, ids.end
    );
    run_with_lock_timeout(connection, &add, limit).await?;
    let validate = format!("ALTER TABLE {table} VALIDATE CONSTRAINT meerkat_ends");
    run_scan(connection, &validate, limit).await
}

/// Runs a statement that may scan a large table, outside a transaction. Afterwards the statement
/// timeout is `limit` again. After an error, the connection must not be used again.
pub async fn run_scan(
    connection: &mut PgConnection,
    sql: &str,
    limit: Duration,
) -> Result<(), sqlx::Error> {
    let timeout = |limit: Duration| format!("SET statement_timeout = {}", limit.as_millis());
    for sql in [timeout(SCAN_TIMEOUT), sql.to_owned(), timeout(limit)] {
        let run = sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut *connection);
        connect::with_timeout(SCAN_TIMEOUT, run).await?;
    }
    Ok(())
}

/// Runs a statement that needs an exclusive lock. It times out quickly and retries, so that it does
/// not block others for long.
pub async fn run_with_lock_timeout(
    connection: &mut PgConnection,
    sql: &str,
    limit: Duration,
) -> Result<Vec<PgRow>, sqlx::Error> {
    let mut attempt = 1;
    loop {
        let mut transaction = connection.begin().await?;
        sqlx::raw_sql("SET LOCAL lock_timeout = '500ms'")
            .execute(&mut *transaction)
            .await?;
        let run = sqlx::raw_sql(AssertSqlSafe(sql)).fetch_all(&mut *transaction);
        let error = match connect::with_timeout(limit, run).await {
            Ok(rows) => return transaction.commit().await.map(|()| rows),
            Err(error) => error,
        };
        if attempt == ATTEMPTS || !is_lock_conflict(&error) {
            return Err(error);
        }
        transaction.rollback().await?;
        tokio::time::sleep(PAUSE).await;
        attempt += 1;
    }
}

/// Drops the constraints of [`prove_bounds`], if any still exist.
async fn drop_constraints(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<(), sqlx::Error> {
    let left = "SELECT conrelid::regclass::text FROM pg_constraint WHERE conname = 'meerkat_ends'
         AND connamespace = current_schema()::regnamespace";
    let left: Vec<String> =
        connect::with_timeout(limit, sqlx::query_scalar(left).fetch_all(&mut *connection)).await?;
    for table in left {
        let drop = format!("ALTER TABLE {table} DROP CONSTRAINT IF EXISTS meerkat_ends");
        run_with_lock_timeout(connection, &drop, limit).await?;
    }
    Ok(())
}
