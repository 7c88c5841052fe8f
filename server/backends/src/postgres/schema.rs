//! The schema: embedded, numbered, and only ever added to (`backends/sql/migrations.rs` says how). One of many nodes that start at
//! once changes it, under a lock, a transaction for each step; the others find it done.

use std::fmt::Write;
use std::time::Duration;

use meerkat_storage::{SchemaStatus, StoreError};
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection, Postgres, Transaction};

use super::connect::Opening;
use super::failure::{Named, postgres};
use crate::sql::migrations::{RELEASED, Step, Steps, refuse_newer};

/// The schema. What was released is never changed.
pub static STEPS: Steps = Steps {
    released: [
        include_str!("migrations/0001.sql"),
        include_str!("migrations/0002.sql"),
        include_str!("migrations/0003.sql"),
        include_str!("migrations/0004.sql"),
        include_str!("migrations/0005.sql"),
        include_str!("migrations/0006.sql"),
        include_str!("migrations/0007.sql"),
        include_str!("migrations/0008.sql"),
        include_str!("migrations/0009.sql"),
    ],
    later: &[
        Step {
            adds: include_str!("migrations/0010.sql"),
            finish: "",
        },
        Step {
            adds: include_str!("migrations/0011.sql"),
            finish: "",
        },
        Step {
            adds: include_str!("migrations/0012.sql"),
            finish: "",
        },
        Step {
            adds: include_str!("migrations/0013.sql"),
            finish: "",
        },
        Step {
            adds: include_str!("migrations/0014.sql"),
            finish: "",
        },
        Step {
            adds: include_str!("migrations/0015.sql"),
            finish: "",
        },
    ],
};

/// The schema from which on messages lie in parts.
pub const PARTS: u32 = 4;

/// Which version a database has. One row; step 10 adds to it.
const VERSION_TABLE: &str = "\
CREATE TABLE meerkat_schema (
    one boolean PRIMARY KEY CHECK (one),
    version integer NOT NULL,
    changed timestamptz NOT NULL
);
";

/// Servers that work wait behind whoever waits for a table: rather than keep them waiting, a step lets them pass, and
/// tries again.
const LOCK_WAIT: &str = "SET LOCAL lock_timeout = '500ms'";
const LOCK_ATTEMPTS: u32 = 20;
const LOCK_PAUSE: Duration = Duration::from_millis(500);

/// `priv/pgsql.sql`: the newest schema, for `psql`. A database made with it is one of ours.
pub fn pgsql() -> String {
    let mut sql = String::from(
        "-- Meerkat's schema for PostgreSQL 13 and newer: psql -v ON_ERROR_STOP=1 -f pgsql.sql DATABASE\n\
         -- The server makes and updates its tables by itself; this is for whoever would rather do it by hand.\n\
         -- Generated from server/backends/src/postgres/migrations: do not change it here.\n\nBEGIN;\n\n",
    );
    sql.push_str(VERSION_TABLE);
    for part in STEPS.whole() {
        sql.push('\n');
        sql.push_str(part);
    }
    // Writing to a string cannot fail.
    let _ = write!(sql, "\n{}\nCOMMIT;\n", first_version());
    sql
}

/// Of a new database, which begins finished.
fn first_version() -> String {
    let newest = STEPS.newest();
    format!(
        "INSERT INTO meerkat_schema (one, version, prepared, changed) VALUES (true, {newest}, {newest}, now());"
    )
}

/// How far a database's schema is. It is left as it is.
pub async fn look(connection: &mut PgConnection) -> Result<SchemaStatus, sqlx::Error> {
    // Not `to_regclass`: it may answer from what the session looked up before it waited for the lock.
    let there: bool = sqlx::query_scalar(
        "SELECT EXISTS (SELECT FROM pg_class WHERE relname = 'meerkat_schema' AND pg_table_is_visible(oid))",
    )
    .fetch_one(&mut *connection)
    .await?;
    if !there {
        return Ok(STEPS.status(0, 0));
    }
    // As JSON, since before step 10 there is no such column.
    let sql =
        "SELECT version, (to_jsonb(meerkat_schema) ->> 'prepared')::integer FROM meerkat_schema";
    let row: Option<(i32, Option<i32>)> = sqlx::query_as(sql).fetch_optional(connection).await?;
    let (version, prepared) = row.unwrap_or_default();
    Ok(STEPS.status(version.into(), prepared.unwrap_or(version).into()))
}

/// Makes the tables of a new database, and the additive part of each step that an older one has not. Refuses one that a
/// newer Meerkat finished.
pub async fn migrate(mut connection: PgConnection, named: &Named) -> Result<PgConnection, Opening> {
    let error = |error: sqlx::Error| Opening::of(error, named);
    let mut schema = look(&mut connection).await.map_err(error)?;
    if schema.version < RELEASED {
        schema = make(&mut connection)
            .await
            .map_err(|error| refused(error, named))?;
    }
    while schema.prepared < schema.newest && !schema.is_of_newer() {
        schema = change(&mut connection, Part::Adds)
            .await
            .map_err(|error| refused(error, named))?;
    }
    refuse_newer(schema, &named.place).map_err(Opening::Never)?;
    Ok(connection)
}

/// A transaction in which nobody else changes the schema, and how far that is.
async fn alone(
    connection: &mut PgConnection,
) -> Result<(Transaction<'_, Postgres>, SchemaStatus), sqlx::Error> {
    let mut transaction = connection.begin().await?;
    // A migration, and waiting for another node's, may take longer than any other statement.
    sqlx::raw_sql(
        "SET LOCAL statement_timeout = 0; SET LOCAL idle_in_transaction_session_timeout = 0",
    )
    .execute(&mut *transaction)
    .await?;
    sqlx::raw_sql("SELECT pg_advisory_xact_lock(19819, 2)")
        .execute(&mut *transaction)
        .await?;
    let schema = look(&mut transaction).await?;
    Ok((transaction, schema))
}

/// Makes a new database whole; brings one of before the first release to that. Another node may have done so meanwhile.
async fn make(connection: &mut PgConnection) -> Result<SchemaStatus, sqlx::Error> {
    let (mut transaction, found) = alone(connection).await?;
    if found.version >= RELEASED {
        // Not by dropping it: the others wait for the lock.
        transaction.rollback().await?;
        return Ok(found);
    }
    if found.version == 0 {
        for sql in std::iter::once(VERSION_TABLE).chain(STEPS.whole()) {
            sqlx::raw_sql(sql).execute(&mut *transaction).await?;
        }
        sqlx::raw_sql(AssertSqlSafe(first_version()))
            .execute(&mut *transaction)
            .await?;
    }
    for (version, sql) in STEPS
        .released_after(found.version)
        .filter(|_| found.version > 0)
    {
        sqlx::raw_sql(sql).execute(&mut *transaction).await?;
        let note = sqlx::query("UPDATE meerkat_schema SET version = $1, changed = now()")
            .bind(version as i32);
        note.execute(&mut *transaction).await?;
    }
    let schema = look(&mut transaction).await?;
    transaction.commit().await?;
    tracing::info!(version = schema.version, "The database has its new schema");
    Ok(schema)
}

/// The two parts of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Part {
    Adds,
    Finish,
}

/// This part of the next step that lacks it, unless another server was quicker. Gives how far the schema is then.
pub async fn change(
    connection: &mut PgConnection,
    part: Part,
) -> Result<SchemaStatus, sqlx::Error> {
    for _ in 1..LOCK_ATTEMPTS {
        match try_to_change(connection, part).await {
            Err(error) if is_in_the_way(&error) => tokio::time::sleep(LOCK_PAUSE).await,
            outcome => return outcome,
        }
    }
    try_to_change(connection, part).await
}

async fn try_to_change(
    connection: &mut PgConnection,
    part: Part,
) -> Result<SchemaStatus, sqlx::Error> {
    let (mut transaction, found) = alone(connection).await?;
    let version = 1 + match part {
        Part::Adds => found.prepared,
        Part::Finish => found.version,
    };
    let step = STEPS
        .get(version)
        .filter(|_| part == Part::Adds || version <= found.prepared);
    let Some(step) = step else {
        transaction.rollback().await?;
        return Ok(found);
    };
    // Now, and not with the connection's next statement: others wait for what it holds.
    if let Err(error) = apply(&mut transaction, part, version, step).await {
        transaction.rollback().await?;
        return Err(error);
    }
    let schema = look(&mut transaction).await?;
    transaction.commit().await?;
    match part {
        Part::Adds => tracing::info!(
            version,
            "the database is prepared for this version's schema"
        ),
        Part::Finish => {
            tracing::info!(version, "the schema is finished: older servers are refused")
        }
    }
    Ok(schema)
}

async fn apply(
    connection: &mut PgConnection,
    part: Part,
    version: u32,
    step: &'static Step,
) -> Result<(), sqlx::Error> {
    sqlx::raw_sql(LOCK_WAIT).execute(&mut *connection).await?;
    let (sql, note) = match part {
        Part::Adds => (
            step.adds,
            "UPDATE meerkat_schema SET prepared = $1, since = clock_timestamp()",
        ),
        Part::Finish => (
            step.finish,
            "UPDATE meerkat_schema SET version = $1, changed = clock_timestamp()",
        ),
    };
    if !sql.is_empty() {
        sqlx::raw_sql(sql).execute(&mut *connection).await?;
    }
    sqlx::query(note)
        .bind(version as i32)
        .execute(connection)
        .await?;
    Ok(())
}

/// Whether it failed only because others use the tables now.
fn is_in_the_way(error: &sqlx::Error) -> bool {
    postgres(error).is_some_and(|error| matches!(error.code(), LOCK_TIMEOUT | DEADLOCK_DETECTED))
}

// https://www.postgresql.org/docs/15/errcodes-appendix.html
const LOCK_TIMEOUT: &str = "55P03";
const DEADLOCK_DETECTED: &str = "40P01";

/// Is a copy into the database under way, or was it cut off?
pub async fn is_copy_unfinished(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    sqlx::query_scalar(
        "SELECT EXISTS (SELECT FROM pg_class WHERE relname = 'meerkat_copy' AND pg_table_is_visible(oid))",
    )
    .fetch_one(connection)
    .await
}

/// A server that served half a copy would make accounts with numbers that are still to come.
pub async fn refuse_unfinished_copy(
    connection: &mut PgConnection,
    named: &Named,
) -> Result<(), Opening> {
    let unfinished = is_copy_unfinished(connection)
        .await
        .map_err(|error| Opening::of(error, named))?;
    if !unfinished {
        return Ok(());
    }
    Err(Opening::Never(StoreError::Unavailable(format!(
        "{} has an unfinished copy of another store: run `meerkatctl db copy` again, which goes on with it, or \
         begin anew with an empty database",
        named.place
    ))))
}

fn refused(error: sqlx::Error, named: &Named) -> Opening {
    let code = postgres(&error)
        .map(|error| error.code().to_owned())
        .unwrap_or_default();
    let said = postgres(&error)
        .map(|error| error.message().to_owned())
        .unwrap_or_default();
    match &*code {
        // Such a table, or such a function, is there already.
        "42P07" | "42723" | "42710" => Opening::Never(StoreError::Unavailable(format!(
            "{} holds tables of another program ({said}): give storage.postgres.url a database of its own",
            named.place
        ))),
        "42501" => Opening::Never(StoreError::Unavailable(format!(
            "in {} this user may not make tables ({said}): GRANT CREATE ON SCHEMA public, or make it the owner",
            named.place
        ))),
        // A starting server tries again.
        LOCK_TIMEOUT | DEADLOCK_DETECTED => Opening::Late(StoreError::Unavailable(format!(
            "the schema of {} has to wait for somebody who uses its tables for long, as a backup does ({said})",
            named.place
        ))),
        _ => Opening::of(error, named),
    }
}
