//! Recovery when monthly partitions were not created in time.
//!
//! Messages without a partition for their month are in `rest`, which must become a bounded
//! partition. To attach it, PostgreSQL scans the whole table and blocks all saves, unless a CHECK
//! constraint already proves the bounds (PostgreSQL manual, "Table Partitioning", on ATTACH
//! PARTITION). The constraint is therefore validated first, without blocking writes:
//!
//! ```text
//!   [ 2026_10 | rest ...................     1. constrain `rest` to end with next month
//!   [ 2026_10 | rest ............. )         2. validate the constraint, however long it takes
//!   [ 2026_10 | 2026_12 .......... | rest    3. attach it as a partition, under a brief lock
//! ```
//!
//! While the constraint of step 1 exists, nothing can be saved from the month after next on. It is
//! therefore dropped if step 2 or 3 fails, and every attempt starts by dropping any leftover
//! constraint.

use std::time::Duration;

use meerkat_storage::StoreError;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};

use super::connect;
use super::failure::postgres;
use super::partitions::{ATTEMPTS, PAUSE};
use super::pool::Pool;

const TABLES: [&str; 3] = ["message", "archive", "message_text"];
/// If `rest` is not empty, selects its first id, and the upper bound and name of the partition that
/// it becomes.
const REST: &str =
    "SELECT first, (meerkat_month(meerkat_now(), 2)).first, (meerkat_month(meerkat_now(), 0)).name
    FROM part WHERE name = 'rest' AND EXISTS (SELECT FROM message_rest)";
/// The time limit for validating `rest`. An unfinished validation is retried later.
const VALIDATION_TIMEOUT: Duration = Duration::from_secs(60 * 60);

/// Turns `rest` into a bounded partition and returns its name. Returns `None` if `rest` is empty or
/// another node is converting it.
pub async fn convert_rest(pool: &Pool) -> Result<Option<String>, StoreError> {
    let limit = pool.options.statement_timeout;
    let named = pool.context();
    let mut taken = pool.acquire().await?;
    let making = convert_under_lock(&mut taken.connection, limit);
    let error = match pool
        .primary
        .supervise(
            taken.backend,
            VALIDATION_TIMEOUT * (TABLES.len() as u32 + 1),
            making,
        )
        .await
    {
        Ok(made) => {
            pool.release(taken);
            return Ok(made);
        }
        Err(error) => named.error(&error),
    };
    // Closing the connection aborts whatever it was doing.
    drop(taken);
    let mut taken = pool.acquire().await?;
    drop_constraint(&mut taken.connection, limit)
        .await
        .map_err(|error| named.error(&error))?;
    pool.release(taken);
    Err(error)
}

/// Runs the steps under a session-level advisory lock, because a lease could expire during the
/// validation.
async fn convert_under_lock(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<Option<String>, sqlx::Error> {
    let lock =
        sqlx::query_scalar("SELECT pg_try_advisory_lock(19819, 12)").fetch_one(&mut *connection);
    let is_alone: bool = connect::with_timeout(limit, lock).await?;
    if !is_alone {
        return Ok(None);
    }
    let made = match add_constraint(connection, limit).await? {
        Some(part) => {
            validate_and_attach(connection, &part, limit).await?;
            Some(part.name)
        }
        None => None,
    };
    sqlx::raw_sql("SELECT pg_advisory_unlock(19819, 12)")
        .execute(connection)
        .await?;
    Ok(made)
}

struct Partition {
    name: String,
    first: i64,
    upper_bound: i64,
}

/// Step 1: adds the constraint without validating it.
async fn add_constraint(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<Option<Partition>, sqlx::Error> {
    drop_constraint(connection, limit).await?;
    let rest = sqlx::query_as(REST).fetch_optional(&mut *connection);
    let rest: Option<(i64, i64, String)> = connect::with_timeout(limit, rest).await?;
    let Some((first, behind, name)) = rest else {
        return Ok(None);
    };
    for table in TABLES {
        let promise = format!(
            "ALTER TABLE {table}_rest ADD CONSTRAINT meerkat_ends CHECK (id >= '{first}'::bigint AND id < \
             '{behind}'::bigint) NOT VALID"
        );
        run_with_lock_timeout(connection, &promise, limit).await?;
    }
    Ok(Some(Partition {
        name,
        first,
        upper_bound: behind,
    }))
}

/// Steps 2 and 3: validates the constraint and attaches the partition.
async fn validate_and_attach(
    connection: &mut PgConnection,
    part: &Partition,
    limit: Duration,
) -> Result<(), sqlx::Error> {
    let Partition {
        name,
        first,
        upper_bound: behind,
    } = part;
    for table in TABLES {
        let mut reading = connection.begin().await?;
        let unhurried = format!(
            "SET LOCAL statement_timeout = {}",
            VALIDATION_TIMEOUT.as_millis()
        );
        sqlx::raw_sql(AssertSqlSafe(unhurried))
            .execute(&mut *reading)
            .await?;
        let read = format!("ALTER TABLE {table}_rest VALIDATE CONSTRAINT meerkat_ends");
        connect::with_timeout(
            VALIDATION_TIMEOUT,
            sqlx::raw_sql(AssertSqlSafe(read)).execute(&mut *reading),
        )
        .await?;
        reading.commit().await?;
    }
    let change = |table: &str| {
        format!(
            "ALTER TABLE {table} DETACH PARTITION {table}_rest;
             ALTER TABLE {table}_rest RENAME TO {table}_{name};
             ALTER TABLE {table} ATTACH PARTITION {table}_{name} FOR VALUES FROM ({first}) TO ({behind});
             ALTER TABLE {table}_{name} DROP CONSTRAINT meerkat_ends;\n"
        )
    };
    // A node of an earlier release creates partitions differently, and may have done this already.
    let changes = format!(
        "DO $$ BEGIN
             PERFORM pg_advisory_xact_lock(19819, 3);
             LOCK TABLE ONLY message, ONLY archive, ONLY message_text IN ACCESS EXCLUSIVE MODE;
             UPDATE part SET name = '{name}', behind = {behind} WHERE name = 'rest' AND first = {first};
             IF FOUND THEN
                 {}
                 PERFORM meerkat_make_part('rest', {behind}, 9223372036854775807);
             END IF;
         END $$",
        TABLES.map(change).concat()
    );
    run_with_lock_timeout(connection, &changes, limit).await
}

/// Drops the constraints of step 1, if they still exist.
async fn drop_constraint(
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

/// Runs a statement that needs an exclusive lock. It times out quickly and retries, so that it does
/// not block others for long.
async fn run_with_lock_timeout(
    connection: &mut PgConnection,
    sql: &str,
    limit: Duration,
) -> Result<(), sqlx::Error> {
    let mut attempt = 1;
    loop {
        let mut transaction = connection.begin().await?;
        sqlx::raw_sql("SET LOCAL lock_timeout = '500ms'")
            .execute(&mut *transaction)
            .await?;
        let error = match connect::with_timeout(
            limit,
            sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut *transaction),
        )
        .await
        {
            Ok(_) => return transaction.commit().await,
            Err(error) => error,
        };
        if attempt == ATTEMPTS || postgres(&error).is_none() {
            return Err(error);
        }
        transaction.rollback().await?;
        tokio::time::sleep(PAUSE).await;
        attempt += 1;
    }
}
