//! Schema migrations: embedded, numbered and append-only (see `sql/migrations.rs`). Only one server
//! uses the file at a time, but its release may change with every start.

use std::path::Path;
use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::schema::{DatabaseClient, OLDEST};
use meerkat_storage::{Finish, SchemaStatus, StoreError, StoreFut, Upgrade};
use xmpp_core::date::parse_utc;

use super::Sqlite;
use super::apply::Change;
use super::connection::Connection;
use super::failure::{ErrorContext, SqliteError};
use crate::sql::migrations::{Migration, Migrations, Pending, refuse_newer};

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
    let newest = STEPS.newest();
    sql.push_str(&format!(
        "\nUPDATE meerkat_schema SET prepared = {newest}, knows = {newest};\n{};\nCOMMIT;\n",
        marks(newest)
    ));
    sql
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

/// Creates the tables of a new file, or prepares all migrations and finishes those up to [`OLDEST`].
/// Rejects a schema that a newer Meerkat has finished.
pub fn migrate(
    connection: &mut Connection,
    path: &Path,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let error = |error: SqliteError| named.error(&error);
    let found = read_status(connection).map_err(error)?;
    refuse_newer(found, &path.display().to_string())?;
    if let Some(pending) = STEPS.pending(found, OLDEST) {
        let transaction = connection.begin().map_err(error)?;
        apply(&transaction, &pending).map_err(error)?;
        transaction.commit().map_err(error)?;
        pending.log(found);
    }
    register(connection).map_err(error)
}

/// SQL for the current time, in the database's timestamp format.
const NOW: &str = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now')";
const HOUR_AGO: &str = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now', '-1 hour')";

fn apply(connection: &Connection, pending: &Pending) -> Result<(), SqliteError> {
    for script in &pending.scripts {
        connection.script(script)?;
    }
    let (prepared, marks) = (pending.prepared, marks(pending.version));
    connection.script(&format!(
        "UPDATE meerkat_schema SET since = iif(prepared < {prepared}, {NOW}, since), prepared = {prepared}; {marks}"
    ))
}

/// Records the newest schema that this release supports. Restarts the waiting period before the
/// schema may be finished if an older release has used the file meanwhile, or no server has used it
/// for an hour.
fn register(connection: &Connection) -> Result<(), SqliteError> {
    let sql = format!(
        "UPDATE meerkat_schema SET knows = {newest}, since = iif(knows >= {newest}
             AND coalesce((SELECT probed FROM progress), since) > {HOUR_AGO}, since, {NOW})",
        newest = STEPS.newest()
    );
    connection.execute(&sql, &[]).map(drop)
}

/// Records a write probe.
pub fn probe(connection: &Connection) -> Result<(), SqliteError> {
    let sql = format!("UPDATE progress SET probed = {NOW}");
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
    let Some(pending) = STEPS.pending(schema, schema.newest) else {
        return Ok(());
    };
    let transaction = connection.savepoint()?;
    if let Err(error) = apply(&transaction, &pending) {
        transaction.rollback()?;
        return Err(error);
    }
    transaction.commit()?;
    pending.log(schema);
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
