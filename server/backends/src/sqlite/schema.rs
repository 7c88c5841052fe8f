//! Schema migrations: embedded, numbered and append-only (see `sql/migrations.rs`). Only one server
//! uses the file at a time, but its release may change with every start.

use std::path::Path;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::schema::DatabaseClient;
use meerkat_storage::{Finish, SchemaStatus, StoreError, StoreFut, Upgrade};
use xmpp_core::date::parse_utc;

use super::Sqlite;
use super::apply::Change;
use super::connection::Connection;
use super::failure::{ErrorContext, SqliteError};
use crate::sql::migrations::{Migration, Migrations, refuse_newer};

/// The migrations. A released migration is never changed.
pub static STEPS: Migrations =
    Migrations(&include!(concat!(env!("OUT_DIR"), "/sqlite_migrations.rs")));

/// "MkDB", which identifies a Meerkat database.
pub const APPLICATION_ID: i64 = 0x4d6b_4442;

/// Returns the contents of `priv/sqlite.sql`: the newest schema, for `sqlite3`. Meerkat accepts a
/// file created with it.
pub fn schema() -> String {
    let mut sql = String::from(
        "-- Meerkat's schema for SQLite: sqlite3 meerkat.db <sqlite.sql\n\
         -- The server creates and migrates its tables automatically. Use this file only to create them manually.\n\
         -- Generated from server/backends/src/sqlite/migrations. Do not edit.\n\nBEGIN;\n\n",
    );
    STEPS.all_sql().for_each(|part| sql.push_str(part));
    sql.push_str(&format!("\n{}\nCOMMIT;\n", first_version()));
    sql
}

/// Returns the statements that record the version of a new file, whose schema starts out finished.
fn first_version() -> String {
    let newest = STEPS.newest();
    format!(
        "UPDATE meerkat_schema SET prepared = {newest}, knows = {newest};\n{};",
        marks(newest)
    )
}

fn marks(version: u32) -> String {
    format!("PRAGMA application_id = {APPLICATION_ID}; PRAGMA user_version = {version}")
}

/// Reads the schema versions without changing anything.
pub fn read_status(connection: &Connection) -> Result<SchemaStatus, SqliteError> {
    let (version, has_steps): (i64, bool) = connection.one(
        "SELECT user_version, EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'meerkat_schema')
         FROM pragma_user_version",
        &[],
    )?;
    let mut prepared = version;
    if has_steps {
        prepared = connection.one("SELECT prepared FROM meerkat_schema", &[])?;
    }
    Ok(STEPS.status(version, prepared))
}

/// Creates the tables of a new file, or applies the additive part of each pending migration.
/// Rejects a schema that a newer Meerkat has finished.
pub fn migrate(
    connection: &mut Connection,
    path: &Path,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let error = |error: SqliteError| named.error(&error);
    let found = read_status(connection).map_err(error)?;
    refuse_newer(found, &path.display().to_string())?;
    let SchemaStatus {
        version, newest, ..
    } = found;
    if version == 0 {
        let whole: Vec<&str> = STEPS.all_sql().collect();
        change(connection, &whole, first_version()).map_err(error)?;
        tracing::info!(path = %path.display(), version = newest, "initialised the database schema");
    }
    for (version, sql) in STEPS.released_after(version).filter(|_| version > 0) {
        change(connection, &[sql], marks(version)).map_err(error)?;
        tracing::info!(path = %path.display(), version, "migrated the database schema");
    }
    let prepared = read_status(connection).map_err(error)?.prepared;
    for version in prepared + 1..=newest {
        let Some(step) = STEPS.get(version) else {
            continue;
        };
        let note = format!("UPDATE meerkat_schema SET prepared = {version}, since = {NOW}");
        change(connection, &[step.adds], note).map_err(error)?;
        tracing::info!(path = %path.display(), version, "the database is prepared for this version's schema");
    }
    register(connection).map_err(error)
}

/// SQL for the current time, in the database's timestamp format.
const NOW: &str = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now')";
const HOUR_AGO: &str = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now', '-1 hour')";

/// Runs `parts` and then `note` in one transaction.
fn change(connection: &mut Connection, parts: &[&str], note: String) -> Result<(), SqliteError> {
    let transaction = connection.begin()?;
    for sql in parts.iter().map(|sql| (*sql).to_owned()).chain([note]) {
        transaction.script(&sql)?;
    }
    transaction.commit()
}

/// Records the newest schema that this release supports. Restarts the waiting period before the
/// schema may be finished if an older release has used the file meanwhile, or no server has used it
/// for an hour.
fn register(connection: &Connection) -> Result<(), SqliteError> {
    let sql = format!(
        "UPDATE meerkat_schema SET knows = {newest}, probed = (SELECT probed FROM progress),
             since = iif(knows >= {newest} AND probed IS (SELECT probed FROM progress)
                 AND coalesce(probed, since) > {HOUR_AGO}, since, {NOW})",
        newest = STEPS.newest()
    );
    connection.execute(&sql, &[]).map(drop)
}

/// Records a write probe, and that it came from a release that supports two-phase migrations.
pub fn probe(connection: &Connection) -> Result<(), SqliteError> {
    let sql = format!(
        "UPDATE progress SET probed = {NOW};
         UPDATE meerkat_schema SET probed = (SELECT probed FROM progress)"
    );
    connection.execute(&sql, &[]).map(drop)
}

/// Finishes the prepared migrations if they are due. Runs inside the writer's transaction or on its
/// own.
pub fn finish(connection: &mut Connection, when: Finish) -> Result<(), SqliteError> {
    if when == Finish::Later {
        let restart = format!("UPDATE meerkat_schema SET since = {NOW}");
        return connection.execute(&restart, &[]).map(drop);
    }
    let schema = read_status(connection)?;
    if let Finish::After(time) = when
        && !is_new_for(connection, time)?
    {
        return Ok(());
    }
    for version in schema.version + 1..=schema.newest.min(schema.prepared) {
        let Some(step) = STEPS.get(version) else {
            continue;
        };
        let transaction = connection.savepoint()?;
        let finished = transaction.script(step.finish);
        if let Err(error) = finished.and_then(|()| transaction.script(&marks(version))) {
            transaction.rollback()?;
            return Err(error);
        }
        transaction.commit()?;
        tracing::info!(
            version,
            "the schema is finished: older releases can no longer use the database"
        );
    }
    Ok(())
}

fn is_new_for(connection: &Connection, time: Duration) -> Result<bool, SqliteError> {
    let now = super::writer::time();
    let since = new_since(connection)?;
    Ok(since.is_some_and(|since| u128::from(now.saturating_sub(since)) >= time.as_millis()))
}

/// Returns the time since which every server to open the file has supported the prepared schema.
pub fn new_since(connection: &Connection) -> Result<Option<Millis>, SqliteError> {
    let since: String = connection.one("SELECT since FROM meerkat_schema", &[])?;
    Ok(parse_utc(&since))
}

impl Upgrade for Sqlite {
    fn servers<'a>(&'a self) -> StoreFut<'a, Vec<DatabaseClient>> {
        Box::pin(async { Ok(Vec::new()) })
    }

    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async {
            let sql = "SELECT user_version, prepared FROM pragma_user_version, meerkat_schema";
            let row: Option<(i64, i64)> = self
                .readers
                .read(move |connection| connection.optional(sql, &[]))
                .await?;
            let (version, prepared) =
                row.ok_or_else(|| self.context.damaged("no schema version is recorded"))?;
            Ok(STEPS.status(version, prepared))
        })
    }

    #[expect(clippy::disallowed_methods, reason = "returns the status")]
    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async move {
            let schema = self.schema().await?;
            if schema.is_finished() {
                return Ok(schema);
            }
            self.change(Change::FinishSchema(when)).await?;
            self.schema().await
        })
    }
}
