//! Months that were not made in time. What came without one is in `rest`, and `rest` is to become a part that ends
//! somewhere. PostgreSQL reads the whole table for that, while nobody can save, unless a CHECK constraint says already what
//! it looks for (its manual, "Table Partitioning", on ATTACH PARTITION). So it is read before, while others go on:
//!
//! ```text
//!   [ 2026_10 | rest ...................     1. nothing may come into `rest` from the month after next on
//!   [ 2026_10 | rest ............. )         2. nothing of that is in it: it is read through, however long it takes
//!   [ 2026_10 | 2026_12 .......... | rest    3. the part takes its place, in a moment
//! ```
//!
//! While 1 stands, nothing can be saved from the month after next on. So it is taken back where 2 or 3 fails, and whoever
//! comes later begins with taking it back.

use std::time::Duration;

use meerkat_storage::StoreError;
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};

use super::connect;
use super::failure::postgres;
use super::partitions::{ATTEMPTS, PAUSE};
use super::pool::Pool;

const TABLES: [&str; 3] = ["message", "archive", "message_text"];
/// Where `rest` begins, if something is in it, where its part is to end, and its name.
const REST: &str =
    "SELECT first, (meerkat_month(meerkat_now(), 2)).first, (meerkat_month(meerkat_now(), 0)).name
    FROM part WHERE name = 'rest' AND EXISTS (SELECT FROM message_rest)";
/// How long `rest` may be read. (What is left then is read once more a little later.)
const READING: Duration = Duration::from_secs(60 * 60);

/// Makes a part of what came without a month; its name, where there was something and nobody else is about it.
pub async fn make_part(pool: &Pool) -> Result<Option<String>, StoreError> {
    let (limit, named) = (pool.options.statement_limit, pool.named());
    let mut taken = pool.take().await?;
    let making = alone(&mut taken.connection, limit);
    let error = match pool
        .primary
        .supervise(taken.backend, READING * (TABLES.len() as u32 + 1), making)
        .await
    {
        Ok(made) => {
            pool.give_back(taken);
            return Ok(made);
        }
        Err(error) => named.error(&error),
    };
    // With the connection goes whatever it was about.
    drop(taken);
    let mut taken = pool.take().await?;
    take_back(&mut taken.connection, limit)
        .await
        .map_err(|error| named.error(&error))?;
    pool.give_back(taken);
    Err(error)
}

/// A lease may be over before `rest` is read: the lock is held as long as the connection.
async fn alone(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<Option<String>, sqlx::Error> {
    let lock =
        sqlx::query_scalar("SELECT pg_try_advisory_lock(19819, 12)").fetch_one(&mut *connection);
    let is_alone: bool = connect::within(limit, lock).await?;
    if !is_alone {
        return Ok(None);
    }
    let made = match begin(connection, limit).await? {
        Some(part) => {
            end(connection, &part, limit).await?;
            Some(part.name)
        }
        None => None,
    };
    sqlx::raw_sql("SELECT pg_advisory_unlock(19819, 12)")
        .execute(connection)
        .await?;
    Ok(made)
}

struct Part {
    name: String,
    first: i64,
    behind: i64,
}

/// The first step.
async fn begin(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<Option<Part>, sqlx::Error> {
    take_back(connection, limit).await?;
    let rest = sqlx::query_as(REST).fetch_optional(&mut *connection);
    let rest: Option<(i64, i64, String)> = connect::within(limit, rest).await?;
    let Some((first, behind, name)) = rest else {
        return Ok(None);
    };
    for table in TABLES {
        let promise = format!(
            "ALTER TABLE {table}_rest ADD CONSTRAINT meerkat_ends CHECK (id >= '{first}'::bigint AND id < \
             '{behind}'::bigint) NOT VALID"
        );
        in_a_moment(connection, &promise, limit).await?;
    }
    Ok(Some(Part {
        name,
        first,
        behind,
    }))
}

/// The second and the third.
async fn end(
    connection: &mut PgConnection,
    part: &Part,
    limit: Duration,
) -> Result<(), sqlx::Error> {
    let Part {
        name,
        first,
        behind,
    } = part;
    for table in TABLES {
        let mut reading = connection.begin().await?;
        let unhurried = format!("SET LOCAL statement_timeout = {}", READING.as_millis());
        sqlx::raw_sql(AssertSqlSafe(unhurried))
            .execute(&mut *reading)
            .await?;
        let read = format!("ALTER TABLE {table}_rest VALIDATE CONSTRAINT meerkat_ends");
        connect::within(
            READING,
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
    // A server of before makes months in a way of its own: then this was done already.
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
    in_a_moment(connection, &changes, limit).await
}

/// Takes back what the first step did, where that is still there.
async fn take_back(connection: &mut PgConnection, limit: Duration) -> Result<(), sqlx::Error> {
    let left = "SELECT conrelid::regclass::text FROM pg_constraint WHERE conname = 'meerkat_ends'
         AND connamespace = current_schema()::regnamespace";
    let left: Vec<String> =
        connect::within(limit, sqlx::query_scalar(left).fetch_all(&mut *connection)).await?;
    for table in left {
        let drop = format!("ALTER TABLE {table} DROP CONSTRAINT IF EXISTS meerkat_ends");
        in_a_moment(connection, &drop, limit).await?;
    }
    Ok(())
}

/// What needs a table to itself gives up rather than let others wait for long, and is tried again.
async fn in_a_moment(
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
        let error = match connect::within(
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
