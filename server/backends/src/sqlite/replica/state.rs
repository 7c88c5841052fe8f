//! The row that describes a replica, and the creation and removal of a replica's tables.

use std::path::Path;

use cluster::LogMark;
use meerkat_base::time::Millis;
use meerkat_storage::{MessageId, StoreError};
use rusqlite::{Row, params};
use serde::{Deserialize, Serialize};

use super::changes::MAX_CLOCK_SKEW;
use super::entry::BatchId;
use crate::sqlite::connection::Connection;
use crate::sqlite::delete::parsed;
use crate::sqlite::failure::{ErrorContext, SqliteError};
use crate::sqlite::rows::{FromRow, column};

/// The format of the tables below.
const FORMAT: i64 = 1;
/// The number of processes whose last batch is remembered. A running node writes every minute.
const MAX_WRITERS: usize = 64;

const CREATE: &str = "
    CREATE TABLE replica (
        one INTEGER PRIMARY KEY CHECK (one = 1),
        format INTEGER NOT NULL,
        identity TEXT NOT NULL,
        begun_by INTEGER NOT NULL,
        begun INTEGER NOT NULL,
        last_node INTEGER NOT NULL,
        position INTEGER NOT NULL DEFAULT 0,
        next_message INTEGER NOT NULL DEFAULT 0,
        writers TEXT NOT NULL DEFAULT '[]',
        -- Makes every sync change a page.
        syncs INTEGER NOT NULL DEFAULT 0,
        is_final INTEGER NOT NULL DEFAULT 0
    ) STRICT;
    CREATE TABLE replica_node (
        id INTEGER PRIMARY KEY,
        name TEXT NOT NULL,
        address TEXT NOT NULL,
        state TEXT NOT NULL,
        changed INTEGER NOT NULL
    ) STRICT;
    CREATE TABLE replica_lease (
        job TEXT PRIMARY KEY,
        holder TEXT NOT NULL,
        epoch INTEGER NOT NULL,
        renewed INTEGER NOT NULL,
        until INTEGER NOT NULL
    ) STRICT;
    CREATE TABLE replica_room (
        room INTEGER PRIMARY KEY REFERENCES account (number) ON DELETE CASCADE,
        epoch INTEGER NOT NULL
    ) STRICT";
/// Columns of `replica` that a file of an earlier release lacks.
const ADDED_COLUMNS: [&str; 4] = ["log_epoch", "log_hash", "written", "recreated"];
const DROP: &str = "DROP TABLE IF EXISTS replica_room; DROP TABLE IF EXISTS replica_lease;
    DROP TABLE IF EXISTS replica_node; DROP TABLE IF EXISTS replica";

/// The progress of a replica, as of its last transaction.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReplicaState {
    /// The identity of the cluster.
    pub identity: String,
    /// When an operator last re-created the cluster, or 0.
    pub recreated: Millis,
    /// The last applied log entry.
    pub applied: LogMark,
    /// The latest time of any applied batch.
    pub written: Millis,
    pub next_message: MessageId,
    /// The processes that have written, most recent first.
    pub writers: Vec<BatchWriter>,
}

/// A process that has written to the store.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct BatchWriter {
    pub last: BatchId,
    /// The number of its batches that had changes.
    pub writes: u64,
}

impl ReplicaState {
    /// Returns the id of the node's last applied batch.
    pub fn last_of(&self, node: u32) -> Option<BatchId> {
        let mut batches = self.writers.iter().map(|writer| writer.last);
        batches.find(|last| last.node == node)
    }

    /// Records a batch. Returns false, and changes nothing, if it must be skipped.
    pub fn admit(&mut self, id: BatchId, has_changes: bool) -> bool {
        if self.last_of(id.node).is_some_and(|last| last >= id) {
            return false;
        }
        let is_same =
            |writer: &BatchWriter| (writer.last.node, writer.last.start) == (id.node, id.start);
        let known = self.writers.iter().position(is_same);
        let writes = known.map_or(0, |at| self.writers.remove(at).writes);
        let writer = BatchWriter {
            last: id,
            writes: writes + u64::from(has_changes),
        };
        self.writers.insert(0, writer);
        self.writers.truncate(MAX_WRITERS);
        true
    }

    /// Records the entry of a batch that was proposed at `time`.
    pub fn advance(&mut self, mark: LogMark, time: Millis) {
        self.applied = mark;
        // One node's wrong clock must not make this copy look the newest for good.
        if time > self.written || self.written - time > MAX_CLOCK_SKEW {
            self.written = time;
        }
    }

    /// Writes the fields that applying changes.
    pub fn save(&self, connection: &Connection) -> Result<(), SqliteError> {
        let sql = "UPDATE replica SET position = ?, log_epoch = ?, log_hash = ?, written = ?, next_message = ?,
            writers = ?, is_final = 0";
        connection
            .execute(
                sql,
                params![
                    self.applied.index as i64,
                    self.applied.epoch as i64,
                    self.applied.hash as i64,
                    self.written as i64,
                    self.next_message.0 as i64,
                    serde_json::json!(self.writers).to_string()
                ],
            )
            .map(drop)
    }
}

/// Returns `None` if the file belongs to no cluster.
pub fn read(connection: &Connection) -> Result<Option<ReplicaState>, SqliteError> {
    let exists = "SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'replica')";
    let exists: bool = connection.one(exists, &[])?;
    if !exists {
        return Ok(None);
    }
    connection.one("SELECT * FROM replica", &[]).map(Some)
}

impl FromRow for ReplicaState {
    fn from_row(row: &Row<'_>) -> Result<ReplicaState, SqliteError> {
        let text = |name| column::<String>(row, row.as_ref().column_index(name)?);
        let number = |name| match row.as_ref().column_index(name) {
            Err(_) if ADDED_COLUMNS.contains(&name) => Ok(0),
            index => column::<i64>(row, index?).map(|value| value as u64),
        };
        if number("format")? > FORMAT as u64 {
            return Err(SqliteError::NewerReplica);
        }
        Ok(ReplicaState {
            identity: text("identity")?,
            recreated: number("recreated")?,
            applied: LogMark {
                index: number("position")?,
                epoch: number("log_epoch")?,
                hash: number("log_hash")?,
            },
            written: number("written")?,
            next_message: MessageId(number("next_message")?),
            writers: parsed(&text("writers")?)?,
        })
    }
}

/// Adds the columns that the table `replica` lacks, if it exists.
pub fn add_columns(connection: &Connection) -> Result<(), SqliteError> {
    let existing: Vec<String> =
        connection.all("SELECT name FROM pragma_table_info('replica')", &[])?;
    for column in ADDED_COLUMNS {
        if !existing.is_empty() && !existing.iter().any(|name| name == column) {
            let sql = format!("ALTER TABLE replica ADD COLUMN {column} INTEGER NOT NULL DEFAULT 0");
            connection.script(&sql)?;
        }
    }
    Ok(())
}

/// Creates the tables, replacing any earlier ones. Must be called inside a transaction.
pub fn create_tables(
    connection: &Connection,
    identity: &str,
    begun: u64,
) -> Result<(), SqliteError> {
    drop_tables(connection)?;
    connection.script(CREATE)?;
    add_columns(connection)?;
    let sql = "INSERT INTO replica (one, format, identity, begun_by, begun, last_node) VALUES (1, ?, ?, 1, ?, 0)";
    connection
        .execute(sql, params![FORMAT, identity, begun as i64])
        .map(drop)
}

/// Makes the file belong to no cluster.
pub fn drop_tables(connection: &Connection) -> Result<(), SqliteError> {
    connection.script(DROP)
}

/// Fails if the file is a replica that may lack writes which only its Raft log has.
#[cfg(feature = "postgres")]
pub fn check_complete(
    connection: &Connection,
    path: &Path,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let error = |error: SqliteError| named.error(&error);
    if read(connection).map_err(error)?.is_none() {
        return Ok(());
    }
    if connection
        .one::<bool>("SELECT is_final FROM replica", &[])
        .map_err(error)?
    {
        return Ok(());
    }
    Err(StoreError::Unavailable(format!(
        "{} may lack writes of its cluster, because this node did not stop in order: start it, wait until it is \
         ready, and stop it again",
        path.display()
    )))
}

/// Prepares a file for a standalone server. Fails if that would fork a cluster's database, or lose
/// writes that only the Raft log has.
pub fn leave_cluster(
    connection: &mut Connection,
    path: &Path,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let error = |error: SqliteError| named.error(&error);
    if read(connection).map_err(error)?.is_none() {
        return Ok(());
    }
    let sql = "SELECT is_final AND (SELECT count(*) FROM replica_node WHERE state = 'member') <= 1 FROM replica";
    let may_leave = connection.one::<bool>(sql, &[]);
    if !may_leave.map_err(error)? {
        return Err(StoreError::Unavailable(format!(
            "{} belongs to a cluster, but this server has no cluster settings: start it with the settings that it \
             had; to run it alone, remove the other nodes and stop it with `meerkatctl stop`, or restore a backup",
            path.display()
        )));
    }
    let transaction = connection.savepoint().map_err(error)?;
    drop_tables(&transaction).map_err(error)?;
    transaction.commit().map_err(error)
}
