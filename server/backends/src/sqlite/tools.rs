//! Operator commands for SQLite. The read-only ones also work while a server is running.

use bytes::Bytes;
use meerkat_base::path_status::may_exist;
use meerkat_storage::{Finish, NodeRow, NodeState, SchemaStatus, StoreError};
use xmpp_core::BareJid;

use super::connection::Connection;
use super::counts::{self, Counts};
use super::failure::{ErrorContext, SqliteError};
use super::open::{self, Options};
use super::replica::nodes::{NODES, node_rows};
use super::threads::Threads;
use super::{schema, wal};
use crate::maintenance::status::DatabaseStatus;
use crate::sql::items::ITEMS_BY_JID;

pub async fn status(options: &Options) -> Result<DatabaseStatus, StoreError> {
    on_thread(options, read_status).await
}

/// Returns the size of the database file and its write-ahead log.
pub fn size_bytes(options: &Options) -> u64 {
    let files = ["", "-wal"].map(|suffix| open::suffixed(&options.path, suffix).metadata());
    files.into_iter().flatten().map(|file| file.len()).sum()
}

fn read_status(options: &Options, named: &ErrorContext) -> Result<DatabaseStatus, StoreError> {
    let mut connection = read(options, named)?;
    let error = |error: SqliteError| named.error(&error);
    let schema = schema::read_status(&connection).map_err(error)?;
    let software: String = connection
        .one("SELECT 'SQLite ' || sqlite_version()", &[])
        .map_err(error)?;
    let mut new_since = None;
    if schema.prepared >= schema.newest && !schema.is_finished() {
        new_since = schema::new_since(&connection).map_err(error)?;
    }
    let counts = match schema.version {
        0 => Counts::default(),
        _ => counts::read(&mut connection, named)?,
    };
    let wal = open::suffixed(&options.path, "-wal").metadata();
    let is_searched = "SELECT count(*) FROM sqlite_schema WHERE name = 'text_progress'";
    let is_searched: i64 = connection.one(is_searched, &[]).map_err(error)?;
    let unindexed = "SELECT count(*) FROM message, text_progress WHERE id > text_progress.indexed AND owners <> x''";
    let unindexed: Option<i64> = match is_searched {
        0 => None,
        _ => Some(connection.one(unindexed, &[]).map_err(error)?),
    };
    Ok(DatabaseStatus {
        store: "sqlite",
        place: options.place(),
        software,
        schema: schema.version.into(),
        newest_schema: schema.newest.into(),
        prepared_schema: schema.prepared.into(),
        new_since,
        finishes: None,
        servers: Vec::new(),
        bytes: options.path.metadata().map_or(0, |file| file.len()),
        wal_bytes: Some(wal.map_or(0, |file| file.len())),
        // This fails if the user may not write to the log.
        wal_backlog_bytes: wal::backlog_bytes(&connection).ok(),
        accounts: counts.accounts,
        messages: counts.messages,
        waiting: counts.waiting,
        unindexed: unindexed.map(|count| count as u64),
        leases: Vec::new(),
    })
}

/// Fails if a server would refuse the database: it is another program's, or an import is unfinished.
pub async fn check_servable(options: &Options) -> Result<(), StoreError> {
    on_thread(options, |options, named| {
        let mut connection = read(options, named)?;
        if super::open::is_foreign(&connection).map_err(|error| named.error(&error))? {
            return Err(super::open::foreign_database(&options.path));
        }
        super::importer::refuse_unfinished(&mut connection, options, named)
    })
    .await
}

/// Returns whether the database has user data. The secrets and clock that a server writes at its
/// first start do not count. Sequences outlive their rows, so the result does not change when the
/// last account is deleted.
pub fn has_data(options: &Options) -> Result<bool, SqliteError> {
    let connection = options.connect_to_read()?;
    let tables: i64 = connection.one("SELECT count(*) FROM sqlite_schema", &[])?;
    let sql =
        "SELECT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name <> 'shared_item' AND seq > 0)
            OR EXISTS (SELECT 1 FROM message)
            OR EXISTS (SELECT 1 FROM shared_item WHERE collection IN ('domain', 'invite'))";
    let has_data = tables > 0 && connection.one::<bool>(sql, &[])?;
    connection.close()?;
    Ok(has_data)
}

pub async fn migrate(options: &Options) -> Result<(), StoreError> {
    on_thread(options, |options, named| {
        let _lock = open::lock_for_tool(&options.path)?;
        open::open(options, named).map(|_| ())
    })
    .await
}

/// Finishes the schema upgrade. Fails if a server is using the file.
pub async fn finish(options: &Options) -> Result<(), StoreError> {
    on_thread(options, |options, named| {
        let _lock = open::lock_for_tool(&options.path)?;
        let mut connection = open::open(options, named)?;
        schema::finish(&mut connection, Finish::Now).map_err(|error| named.error(&error))
    })
    .await
}

pub async fn schema_status(options: &Options) -> Result<SchemaStatus, StoreError> {
    on_thread(options, |options, named| {
        let connection = read(options, named)?;
        schema::read_status(&connection).map_err(|error| named.error(&error))
    })
    .await
}

/// Returns a description of each inconsistency.
pub async fn check(options: &Options) -> Result<Vec<String>, StoreError> {
    on_thread(options, |options, named| {
        let mut connection = read(options, named)?;
        let error = |error: SqliteError| named.error(&error);
        let mut findings: Vec<String> = connection
            .all("PRAGMA integrity_check(20)", &[])
            .map_err(error)?;
        findings.retain(|finding| finding != "ok");
        let schema = schema::read_status(&connection).map_err(error)?;
        if schema.prepared < schema.newest || schema.is_too_new() {
            findings.push(format!(
                "the schema is {}, and {} is the newest",
                schema.version, schema.newest
            ));
            return Ok(findings);
        }
        for (what, sql) in CONSISTENCY_CHECKS {
            let count: i64 = connection.one(sql, &[]).map_err(error)?;
            if count > 0 {
                findings.push(format!("{count} {what}"));
            }
        }
        // The messages of an interrupted import count as missing while they are staged.
        if !findings.is_empty() {
            let checked = super::importer::refuse_unfinished(&mut connection, options, named);
            findings.extend(checked.err().map(|error| error.reason()));
        }
        Ok(findings)
    })
    .await
}

/// Returns the nodes of the file's cluster, if it belongs to one.
pub async fn replica_nodes(options: &Options) -> Result<Vec<NodeRow>, StoreError> {
    on_thread(options, |options, named| {
        let connection = read(options, named)?;
        let error = |error: SqliteError| named.error(&error);
        let state = super::replica::state::read(&connection);
        if state.map_err(error)?.is_none() {
            return Ok(Vec::new());
        }
        let mut nodes = node_rows(connection.all(NODES, &[]).map_err(error)?)?;
        nodes.retain(|node| node.state != NodeState::Removed);
        Ok(nodes)
    })
    .await
}

/// Reads the items of a collection. A database that does not exist yet has none.
pub async fn read_items(
    options: &Options,
    owner: &BareJid,
    collection: &str,
) -> Result<Vec<(String, Bytes)>, StoreError> {
    if !may_exist(&options.path) {
        return Ok(Vec::new());
    }
    let (owner, collection) = (owner.to_string(), collection.to_owned());
    on_thread(options, move |options, named| {
        let rows = read(options, named)?.all(ITEMS_BY_JID, &[&owner, &collection]);
        let rows: Vec<(String, Vec<u8>)> = rows.map_err(|error| named.error(&error))?;
        Ok(Vec::from_iter(
            rows.into_iter().map(|(key, value)| (key, value.into())),
        ))
    })
    .await
}

/// Runs blocking work on the file on a thread of its own.
pub async fn on_thread<T: Send + 'static>(
    options: &Options,
    work: impl FnOnce(&Options, &ErrorContext) -> Result<T, StoreError> + Send + 'static,
) -> Result<T, StoreError> {
    let options = options.clone();
    let named = ErrorContext::new(&options.path, options.watch.clone());
    let thread = Threads::start("sqlite-tool", 1)?;
    thread.call(move || work(&options, &named)).await
}

pub(super) fn read(options: &Options, named: &ErrorContext) -> Result<Connection, StoreError> {
    if !may_exist(&options.path) {
        return Err(StoreError::Unavailable(format!(
            "{} does not exist: start the server or run `meerkatctl db migrate` to create it",
            options.path.display()
        )));
    }
    options
        .connect_to_read()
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
