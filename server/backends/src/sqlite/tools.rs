//! Operator commands for SQLite. The read-only ones also work while a server is running.

use meerkat_storage::{Finish, SchemaStatus, StoreError};
use sqlx::{Connection, SqliteConnection};

use super::failure::ErrorContext;
use super::open::{self, Options};
use super::schema;
use crate::maintenance::status::DatabaseStatus;

pub async fn status(options: &Options) -> Result<DatabaseStatus, StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let mut connection = read(options, &named).await?;
    let error = |error: sqlx::Error| named.error(&error);
    let schema = schema::read_status(&mut connection).await.map_err(error)?;
    let software: String = sqlx::query_scalar("SELECT 'SQLite ' || sqlite_version()")
        .fetch_one(&mut connection)
        .await
        .map_err(error)?;
    let mut new_since = None;
    if schema.prepared >= schema.newest && !schema.is_finished() {
        new_since = schema::new_since(&mut connection).await.map_err(error)?;
    }
    let mut counts = (0, 0, 0);
    if schema.version > 0 {
        // Messages in the tail have no entries yet, so they are counted by row. Recently
        // acknowledged ones may still be included.
        counts = sqlx::query_as::<_, (i64, i64, i64)>(
            "SELECT (SELECT count(*) FROM account WHERE domain <> 'meerkat.invalid'
                AND NOT EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'room')),
                    (SELECT count(*) FROM message WHERE owners <> x''),
                 (SELECT count(*) FROM waiting) + (SELECT count(*) FROM message, progress
                     WHERE id > indexed AND owners <> x'')",
        )
        .fetch_one(&mut connection)
        .await
        .map_err(error)?;
    }
    let is_searched = "SELECT count(*) FROM sqlite_schema WHERE name = 'text_progress'";
    let is_searched: i64 = sqlx::query_scalar(is_searched)
        .fetch_one(&mut connection)
        .await
        .map_err(error)?;
    let unindexed = "SELECT count(*) FROM message, text_progress WHERE id > text_progress.indexed AND owners <> x''";
    let unindexed: Option<i64> = match is_searched {
        0 => None,
        _ => Some(
            sqlx::query_scalar(unindexed)
                .fetch_one(&mut connection)
                .await
                .map_err(error)?,
        ),
    };
    Ok(DatabaseStatus {
        store: "sqlite",
        place: options.path.display().to_string(),
        software,
        schema: schema.version.into(),
        newest_schema: schema.newest.into(),
        prepared_schema: schema.prepared.into(),
        new_since,
        finishes: None,
        servers: Vec::new(),
        bytes: options.path.metadata().map_or(0, |file| file.len()),
        accounts: counts.0 as u64,
        messages: counts.1 as u64,
        waiting: counts.2 as u64,
        unindexed: unindexed.map(|count| count as u64),
        leases: Vec::new(),
    })
}

/// Returns whether the database has user data. The secrets and clock that a server writes at its
/// first start do not count. Sequences outlive their rows, so the result does not change when the
/// last account is deleted.
pub async fn has_data(options: &Options) -> Result<bool, sqlx::Error> {
    let mut connection = options.connect_to_read().await?;
    let tables: i64 = sqlx::query_scalar("SELECT count(*) FROM sqlite_schema")
        .fetch_one(&mut connection)
        .await?;
    let sql =
        "SELECT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name <> 'shared_item' AND seq > 0)
            OR EXISTS (SELECT 1 FROM message)
            OR EXISTS (SELECT 1 FROM shared_item WHERE collection IN ('domain', 'invite'))";
    let has_data = tables > 0
        && sqlx::query_scalar::<_, bool>(sql)
            .fetch_one(&mut connection)
            .await?;
    connection.close().await?;
    Ok(has_data)
}

pub async fn migrate(options: &Options) -> Result<(), StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let _lock = open::lock_for_tool(&options.path)?;
    open::open(options, &named).await.map(|_| ())
}

/// Finishes the schema upgrade. Fails if a server is using the file.
pub async fn finish(options: &Options) -> Result<(), StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let _lock = open::lock_for_tool(&options.path)?;
    let mut connection = open::open(options, &named).await?;
    schema::finish(&mut connection, Finish::Now)
        .await
        .map_err(|error| named.error(&error))
}

pub async fn schema_status(options: &Options) -> Result<SchemaStatus, StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let mut connection = read(options, &named).await?;
    schema::read_status(&mut connection)
        .await
        .map_err(|error| named.error(&error))
}

/// Returns a description of each inconsistency.
pub async fn check(options: &Options) -> Result<Vec<String>, StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let mut connection = read(options, &named).await?;
    let error = |error: sqlx::Error| named.error(&error);
    let mut findings: Vec<String> = sqlx::query_scalar("PRAGMA integrity_check(20)")
        .fetch_all(&mut connection)
        .await
        .map_err(error)?;
    findings.retain(|finding| finding != "ok");
    let schema = schema::read_status(&mut connection).await.map_err(error)?;
    if schema.prepared < schema.newest || schema.is_too_new() {
        findings.push(format!(
            "the schema is {}, and {} is the newest",
            schema.version, schema.newest
        ));
        return Ok(findings);
    }
    for (what, sql) in CONSISTENCY_CHECKS {
        let count: i64 = sqlx::query_scalar(sql)
            .fetch_one(&mut connection)
            .await
            .map_err(error)?;
        if count > 0 {
            findings.push(format!("{count} {what}"));
        }
    }
    // The messages of an interrupted import count as missing while they are staged.
    if !findings.is_empty() {
        let checked = super::importer::refuse_unfinished(&mut connection, options, &named).await;
        findings.extend(checked.err().map(|error| error.reason()));
    }
    Ok(findings)
}

/// Returns the names of the nodes of the file's cluster, if it belongs to one.
pub async fn replica_names(options: &Options) -> Result<Vec<String>, StoreError> {
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let mut connection = read(options, &named).await?;
    let error = |error: sqlx::Error| named.error(&error);
    let state = super::replica::state::read(&mut connection).await;
    if state.map_err(error)?.is_none() {
        return Ok(Vec::new());
    }
    sqlx::query_scalar("SELECT name FROM replica_node WHERE state <> 'removed' ORDER BY id")
        .fetch_all(&mut connection)
        .await
        .map_err(error)
}

pub(super) async fn read(
    options: &Options,
    named: &ErrorContext,
) -> Result<SqliteConnection, StoreError> {
    if !options.path.exists() {
        return Err(StoreError::Unavailable(format!(
            "{} does not exist: start the server or run `meerkatctl db migrate` to create it",
            options.path.display()
        )));
    }
    options
        .connect_to_read()
        .await
        .map_err(|error| named.error(&error))
}

/// The consistency checks: a description, and a query that counts the offending rows.
const CONSISTENCY_CHECKS: [(&str, &str); 3] = [
    ("rows that violate a foreign key", "SELECT count(*) FROM pragma_foreign_key_check"),
    (
        "entries whose message is missing",
        "SELECT count(*) FROM (SELECT id FROM waiting UNION ALL SELECT id FROM archive)
         WHERE id NOT IN (SELECT id FROM message)",
    ),
    (
        "entries of removed accounts that are not scheduled for deletion",
        "SELECT count(*) FROM (SELECT owner FROM waiting UNION ALL SELECT owner FROM archive)
         WHERE owner NOT IN (SELECT number FROM account) AND owner NOT IN (SELECT number FROM account_removed)",
    ),
];
