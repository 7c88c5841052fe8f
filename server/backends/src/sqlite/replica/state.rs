//! The row that describes a replica, and the creation and removal of a replica's tables.

use std::path::Path;

use cluster::LogMark;
use meerkat_base::time::Millis;
use meerkat_storage::{MessageId, StoreError};
use serde::{Deserialize, Serialize};
use sqlx::{Row, SqliteConnection};

use super::changes::MAX_CLOCK_SKEW;
use super::entry::BatchId;
use crate::sqlite::delete::parsed;
use crate::sqlite::failure::ErrorContext;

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
/// Columns of `replica` that a file of an earlier release lacks, and that such a release ignores.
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
    pub async fn save(&self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
        let sql = "UPDATE replica SET position = ?, log_epoch = ?, log_hash = ?, written = ?, next_message = ?,
            writers = ?, is_final = 0";
        sqlx::query(sql)
            .bind(self.applied.index as i64)
            .bind(self.applied.epoch as i64)
            .bind(self.applied.hash as i64)
            .bind(self.written as i64)
            .bind(self.next_message.0 as i64)
            .bind(serde_json::json!(self.writers).to_string())
            .execute(connection)
            .await
            .map(drop)
    }
}

/// Returns `None` if the file belongs to no cluster.
pub async fn read(connection: &mut SqliteConnection) -> Result<Option<ReplicaState>, sqlx::Error> {
    let exists = "SELECT EXISTS (SELECT 1 FROM sqlite_schema WHERE name = 'replica')";
    let exists: bool = sqlx::query_scalar(exists)
        .fetch_one(&mut *connection)
        .await?;
    if !exists {
        return Ok(None);
    }
    // A cached statement would keep the columns that the table had at first.
    let query = sqlx::query("SELECT * FROM replica").persistent(false);
    let row = query.fetch_one(connection).await?;
    let number = |column: &str| match row.try_get::<i64, _>(column) {
        Err(sqlx::Error::ColumnNotFound(_)) if ADDED_COLUMNS.contains(&column) => Ok(0),
        value => value.map(|value| value as u64),
    };
    if number("format")? > FORMAT as u64 {
        let reason = "a newer Meerkat has used it in a cluster: start that release again";
        return Err(sqlx::Error::Protocol(reason.to_owned()));
    }
    Ok(Some(ReplicaState {
        identity: row.try_get("identity")?,
        recreated: number("recreated")?,
        applied: LogMark {
            index: number("position")?,
            epoch: number("log_epoch")?,
            hash: number("log_hash")?,
        },
        written: number("written")?,
        next_message: MessageId(number("next_message")?),
        writers: parsed(row.try_get("writers")?)?,
    }))
}

/// Adds the columns that the table `replica` lacks, if it exists.
pub async fn add_columns(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let names = sqlx::query_scalar("SELECT name FROM pragma_table_info('replica')");
    let existing: Vec<String> = names.fetch_all(&mut *connection).await?;
    for column in ADDED_COLUMNS {
        if !existing.is_empty() && !existing.iter().any(|name| name == column) {
            let sql = format!("ALTER TABLE replica ADD COLUMN {column} INTEGER NOT NULL DEFAULT 0");
            sqlx::raw_sql(sqlx::AssertSqlSafe(sql))
                .execute(&mut *connection)
                .await?;
        }
    }
    Ok(())
}

/// Creates the tables, replacing any earlier ones. Must be called inside a transaction.
pub async fn create_tables(
    connection: &mut SqliteConnection,
    identity: &str,
    begun: u64,
) -> Result<(), sqlx::Error> {
    drop_tables(connection).await?;
    sqlx::raw_sql(CREATE).execute(&mut *connection).await?;
    add_columns(connection).await?;
    let sql = "INSERT INTO replica (one, format, identity, begun_by, begun, last_node) VALUES (1, ?, ?, 1, ?, 0)";
    let insert = sqlx::query(sql).bind(FORMAT).bind(identity);
    insert
        .bind(begun as i64)
        .execute(connection)
        .await
        .map(drop)
}

/// Makes the file belong to no cluster.
pub async fn drop_tables(connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    sqlx::raw_sql(DROP).execute(connection).await.map(drop)
}

/// Fails if the file is a replica that may lack writes which only its Raft log has.
#[cfg(feature = "postgres")]
pub async fn check_complete(
    connection: &mut SqliteConnection,
    path: &Path,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let error = |error: sqlx::Error| named.error(&error);
    if read(connection).await.map_err(error)?.is_none() {
        return Ok(());
    }
    let is_final = sqlx::query_scalar::<_, bool>("SELECT is_final FROM replica");
    if is_final.fetch_one(connection).await.map_err(error)? {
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
pub async fn leave_cluster(
    connection: &mut SqliteConnection,
    path: &Path,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let error = |error: sqlx::Error| named.error(&error);
    if read(connection).await.map_err(error)?.is_none() {
        return Ok(());
    }
    let sql = "SELECT is_final AND (SELECT count(*) FROM replica_node WHERE state = 'member') <= 1 FROM replica";
    let may_leave = sqlx::query_scalar::<_, bool>(sql).fetch_one(&mut *connection);
    if !may_leave.await.map_err(error)? {
        return Err(StoreError::Unavailable(format!(
            "{} belongs to a cluster, but this server has no cluster settings: start it with the settings that it \
             had; to run it alone, remove the other nodes and stop it with `meerkatctl stop`, or restore a backup",
            path.display()
        )));
    }
    let mut transaction = sqlx::Connection::begin(connection).await.map_err(error)?;
    drop_tables(&mut transaction).await.map_err(error)?;
    transaction.commit().await.map_err(error)
}
