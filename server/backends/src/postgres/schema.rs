//! Schema migrations: embedded, numbered and append-only (see `sql/migrations.rs`). If several
//! nodes start at once, one migrates under a lock and in one transaction, and the others find
//! the work done.

use std::fmt::Write;
use std::time::Duration;

use meerkat_storage::schema::OLDEST;
use meerkat_storage::{SchemaStatus, StoreError};
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection, Postgres, Transaction};

use super::connect::OpenError;
use super::failure::{ErrorContext, postgres};
use super::upgrade;
use crate::sql::migrations::{Migration, Migrations, Pending, refuse_newer};

/// The migrations. A released migration is never changed.
pub static STEPS: Migrations = Migrations(&include!(concat!(
    env!("OUT_DIR"),
    "/postgres_migrations.rs"
)));

/// The single-row table that holds the schema version. Migration 10 adds columns to it.
const VERSION_TABLE: &str = "\
CREATE TABLE meerkat_schema (
    one boolean PRIMARY KEY CHECK (one),
    version integer NOT NULL,
    changed timestamptz NOT NULL
);
";

/// The lock timeout for migrations. Running nodes queue behind a migration that waits for a table
/// lock, so the migration times out quickly and retries.
const LOCK_WAIT: &str = "SET LOCAL lock_timeout = '500ms'";
const LOCK_ATTEMPTS: u32 = 20;
const LOCK_PAUSE: Duration = Duration::from_millis(500);

/// Returns the contents of `priv/pgsql.sql`: the newest schema, for `psql`. Meerkat accepts a
/// database created with it.
pub fn pgsql() -> String {
    let mut sql = String::from(
        "-- Meerkat's schema for PostgreSQL 13 and newer: psql -v ON_ERROR_STOP=1 -f pgsql.sql DATABASE\n\
         -- The server creates and migrates its tables automatically. Use this file only to create them manually.\n\
         -- Generated from server/backends/src/postgres/migrations. Do not edit.\n\nBEGIN;\n\n",
    );
    sql.push_str(VERSION_TABLE);
    for part in STEPS.all_sql() {
        sql.push('\n');
        sql.push_str(part);
    }
    // Writing to a string cannot fail.
    let _ = write!(sql, "\n{}\nCOMMIT;\n", first_version());
    sql
}

/// Returns the statement that records the version of a new database, whose schema starts out
/// finished.
fn first_version() -> String {
    let newest = STEPS.newest();
    format!(
        "INSERT INTO meerkat_schema (one, version, prepared, changed) VALUES (true, {newest}, {newest}, now());"
    )
}

/// Reads the schema versions without changing anything.
pub async fn read_status(connection: &mut PgConnection) -> Result<SchemaStatus, sqlx::Error> {
    // `to_regclass` could return a result that the session cached before it waited for the lock.
    let there: bool = sqlx::query_scalar(
        "SELECT EXISTS (SELECT FROM pg_class WHERE relname = 'meerkat_schema' AND pg_table_is_visible(oid))",
    )
    .fetch_one(&mut *connection)
    .await?;
    if !there {
        return Ok(STEPS.status(0, 0));
    }
    // Read through JSON, because the column does not exist before migration 10.
    let sql =
        "SELECT version, (to_jsonb(meerkat_schema) ->> 'prepared')::integer FROM meerkat_schema";
    let row: Option<(i32, Option<i32>)> = sqlx::query_as(sql).fetch_optional(connection).await?;
    let (version, prepared) = row.unwrap_or_default();
    Ok(STEPS.status(version.into(), prepared.unwrap_or(version).into()))
}

/// Creates the tables of a new database, or prepares all migrations and finishes those up to
/// [`OLDEST`]. Rejects a schema that a newer Meerkat has finished, and an outdated one that is in use.
pub async fn migrate(
    mut connection: PgConnection,
    named: &ErrorContext,
) -> Result<PgConnection, OpenError> {
    let error = |error: sqlx::Error| OpenError::of(error, named);
    let mut schema = read_status(&mut connection).await.map_err(error)?;
    if schema.version == 0 {
        refuse_other_server(&mut connection, named).await?;
    }
    if schema.is_outdated() {
        let running = upgrade::find_older_node(&mut connection, u32::MAX);
        let running = running.await.map_err(error)?;
        // A node of this release writes only after it has migrated the database.
        schema = read_status(&mut connection).await.map_err(error)?;
        if let Some(node) = running.filter(|_| schema.is_outdated()) {
            return Err(OpenError::Permanent(upgrade::in_use_by(&node, named)));
        }
    }
    if STEPS.pending(schema, OLDEST).is_some() {
        schema = change(&mut connection, OLDEST, named).await?;
    }
    refuse_newer(schema, &named.place).map_err(OpenError::Permanent)?;
    Ok(connection)
}

/// Rejects the database of MongooseIM, ejabberd or Prosody, which an import must leave unchanged.
pub async fn refuse_other_server(
    connection: &mut PgConnection,
    named: &ErrorContext,
) -> Result<(), OpenError> {
    let find = "SELECT relname::text FROM pg_class
        WHERE relname IN ('rosterusers', 'prosody') AND pg_table_is_visible(oid)";
    let table = sqlx::query_scalar::<_, String>(find).fetch_optional(connection);
    let Some(table) = table.await.map_err(|error| OpenError::of(error, named))? else {
        return Ok(());
    };
    Err(OpenError::Permanent(StoreError::Unavailable(format!(
        "{} belongs to another XMPP server (it has the table {table}): set storage.postgres.url to an empty \
         database, and move the data there with `meerkatctl import`",
        named.place
    ))))
}

/// Starts a transaction that holds the schema lock, and reads the schema versions.
async fn lock_schema(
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
    let schema = read_status(&mut transaction).await?;
    Ok((transaction, schema))
}

/// Prepares all migrations and finishes those up to `finish`, unless another node already has.
/// Returns the resulting schema versions.
pub async fn change(
    connection: &mut PgConnection,
    finish: u32,
    named: &ErrorContext,
) -> Result<SchemaStatus, OpenError> {
    let mut outcome = try_to_change(connection, finish).await;
    for _ in 1..LOCK_ATTEMPTS {
        if !outcome.as_ref().is_err_and(is_lock_conflict) {
            break;
        }
        tokio::time::sleep(LOCK_PAUSE).await;
        outcome = try_to_change(connection, finish).await;
    }
    outcome.map_err(|error| refused(error, named))
}

async fn try_to_change(
    connection: &mut PgConnection,
    finish: u32,
) -> Result<SchemaStatus, sqlx::Error> {
    // Roll back explicitly rather than with the connection's next statement, because others wait for
    // the transaction's locks.
    let (mut transaction, found) = lock_schema(connection).await?;
    let Some(pending) = STEPS.pending(found, finish) else {
        transaction.rollback().await?;
        return Ok(found);
    };
    if let Err(error) = apply(&mut transaction, found, &pending).await {
        transaction.rollback().await?;
        return Err(error);
    }
    transaction.commit().await?;
    pending.log(found);
    Ok(STEPS.status(pending.version.into(), pending.prepared.into()))
}

async fn apply(
    connection: &mut PgConnection,
    found: SchemaStatus,
    pending: &Pending,
) -> Result<(), sqlx::Error> {
    let (version, prepared) = (pending.version, pending.prepared);
    let (first, record) = match found.version {
        0 => (VERSION_TABLE, first_version()),
        _ => (
            LOCK_WAIT,
            format!(
                "UPDATE meerkat_schema SET version = {version}, prepared = {prepared}, changed = clock_timestamp(),
                     since = CASE WHEN prepared < {prepared} THEN clock_timestamp() ELSE since END"
            ),
        ),
    };
    sqlx::raw_sql(first).execute(&mut *connection).await?;
    for &script in &pending.scripts {
        sqlx::raw_sql(script).execute(&mut *connection).await?;
    }
    let record = sqlx::raw_sql(AssertSqlSafe(record));
    record.execute(connection).await.map(drop)
}

/// Returns whether a statement failed only because other sessions are using the tables.
pub fn is_lock_conflict(error: &sqlx::Error) -> bool {
    postgres(error).is_some_and(|error| matches!(error.code(), LOCK_TIMEOUT | DEADLOCK_DETECTED))
}

// https://www.postgresql.org/docs/15/errcodes-appendix.html
const LOCK_TIMEOUT: &str = "55P03";
const DEADLOCK_DETECTED: &str = "40P01";

/// Returns whether a copy into the database is running or was interrupted.
pub async fn is_copy_unfinished(connection: &mut PgConnection) -> Result<bool, sqlx::Error> {
    sqlx::query_scalar(
        "SELECT EXISTS (SELECT FROM pg_class WHERE relname = 'meerkat_copy' AND pg_table_is_visible(oid))",
    )
    .fetch_one(connection)
    .await
}

/// Rejects a database with an unfinished copy. A node that used it would assign account numbers
/// that are still to be copied.
pub async fn refuse_unfinished_copy(
    connection: &mut PgConnection,
    named: &ErrorContext,
) -> Result<(), OpenError> {
    let unfinished = is_copy_unfinished(connection)
        .await
        .map_err(|error| OpenError::of(error, named))?;
    if !unfinished {
        return Ok(());
    }
    Err(OpenError::Permanent(StoreError::Unavailable(format!(
        "{} has an unfinished copy of another store: run `meerkatctl db copy` again to resume it, or \
         start over with an empty database",
        named.place
    ))))
}

fn refused(error: sqlx::Error, named: &ErrorContext) -> OpenError {
    let code = postgres(&error)
        .map(|error| error.code().to_owned())
        .unwrap_or_default();
    let said = postgres(&error)
        .map(|error| error.message().to_owned())
        .unwrap_or_default();
    match &*code {
        // The table, function or object already exists.
        "42P07" | "42723" | "42710" => OpenError::Permanent(StoreError::Unavailable(format!(
            "{} holds tables of another program ({said}): set storage.postgres.url to a dedicated database",
            named.place
        ))),
        "42501" => OpenError::Permanent(StoreError::Unavailable(format!(
            "permission to create tables in {} is denied ({said}): GRANT CREATE ON SCHEMA public, or make the user its owner, \
             or run `meerkatctl db migrate` as the owner",
            named.place
        ))),
        // A starting node retries.
        LOCK_TIMEOUT | DEADLOCK_DETECTED => {
            OpenError::Unavailable(StoreError::Unavailable(format!(
                "the schema migration of {} is blocked by a long-running session that uses its tables, such as a backup ({said})",
                named.place
            )))
        }
        _ => OpenError::of(error, named),
    }
}
