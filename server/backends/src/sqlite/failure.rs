//! Maps SQLite errors to store errors.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use meerkat_storage::{Operation, QueueFull, StoreError, StoreObserver, observe};

use crate::sql::executor::Failure;
use crate::sql::value::InvalidRow;

/// The reason why a write in a commit failed.
pub enum WriteFailure {
    /// This write was rejected and had no effect. The other writes of the commit are unaffected.
    Refused(StoreError),
    /// The write was rejected because it read an invalid row.
    Damaged(InvalidRow),
    /// The whole commit failed, and the connection is discarded.
    Broken(sqlx::Error),
}

impl From<StoreError> for WriteFailure {
    fn from(error: StoreError) -> WriteFailure {
        WriteFailure::Refused(error)
    }
}

impl From<Failure> for WriteFailure {
    fn from(failure: Failure) -> WriteFailure {
        match failure {
            Failure::Refused(error) => WriteFailure::Refused(error),
            Failure::Damaged(row) => WriteFailure::Damaged(row),
            Failure::Driver(error) => WriteFailure::Broken(
                error
                    .downcast()
                    .map_or_else(sqlx::Error::Decode, |error| *error),
            ),
        }
    }
}

impl From<sqlx::Error> for WriteFailure {
    fn from(error: sqlx::Error) -> WriteFailure {
        WriteFailure::Broken(error)
    }
}

/// The context for errors: the database's path, and the observer that counts them.
#[derive(Debug, Clone)]
pub struct ErrorContext {
    path: PathBuf,
    watch: Arc<dyn StoreObserver>,
}

impl ErrorContext {
    pub fn new(path: &Path, watch: Arc<dyn StoreObserver>) -> ErrorContext {
        ErrorContext {
            path: path.to_owned(),
            watch,
        }
    }

    pub fn error(&self, error: &sqlx::Error) -> StoreError {
        self.counted(self.classify(error))
    }

    pub fn failure(&self, failure: impl Into<WriteFailure>) -> StoreError {
        match failure.into() {
            WriteFailure::Refused(error) => error,
            WriteFailure::Damaged(row) => self.damaged(row),
            WriteFailure::Broken(error) => self.error(&error),
        }
    }

    pub fn damaged(&self, why: impl std::fmt::Display) -> StoreError {
        self.counted(self.damage(why))
    }

    /// Counts and returns the error for a write queue that has reached its count or byte limit.
    pub fn crowded(&self, queue: QueueFull) -> StoreError {
        self.watch.queue_full(queue);
        self.counted(StoreError::Unavailable(
            "database write queue is full".to_owned(),
        ))
    }

    /// Runs a read, and records it in the metrics.
    pub async fn observe_read<T>(
        &self,
        read: impl Future<Output = Result<T, sqlx::Error>>,
    ) -> Result<T, sqlx::Error> {
        observe(&self.watch, Operation::SqliteRead, read).await
    }

    pub fn counted(&self, error: StoreError) -> StoreError {
        self.watch.failed(&error);
        error
    }

    fn classify(&self, error: &sqlx::Error) -> StoreError {
        let file = self.path.display();
        let code = match error {
            sqlx::Error::Database(error) => error.code().and_then(|code| code.parse::<u32>().ok()),
            sqlx::Error::ColumnDecode { .. } | sqlx::Error::Decode(_) => return self.damage(error),
            sqlx::Error::PoolClosed => return StoreError::closed(),
            sqlx::Error::PoolTimedOut => {
                return StoreError::Unavailable(format!("all readers of {file} are busy"));
            }
            _ => None,
        };
        // The lowest byte of an extended result code is the primary code.
        match code.map(|code| code & 0xff) {
            Some(SQLITE_FULL) => StoreError::no_space(format!(
                "no disk space is left for {file}: free space on its disk, or raise its limit ({error})"
            )),
            Some(SQLITE_CORRUPT | SQLITE_NOTADB) => self.damage(error),
            Some(SQLITE_BUSY | SQLITE_LOCKED) => {
                StoreError::Unavailable(format!("another process has {file} locked ({error})"))
            }
            Some(SQLITE_READONLY | SQLITE_PERM) => StoreError::Unavailable(format!(
                "{file} cannot be written: it is read-only ({error})"
            )),
            Some(SQLITE_CANTOPEN) => {
                StoreError::Unavailable(format!("{file} cannot be opened ({error})"))
            }
            Some(SQLITE_TOOBIG) => {
                StoreError::no_space(format!("a value is too large for {file} ({error})"))
            }
            Some(SQLITE_CONSTRAINT) => {
                StoreError::Conflict(format!("{file} rejected the write ({error})"))
            }
            Some(_) | None => StoreError::Unavailable(format!("{file} cannot be used ({error})")),
        }
    }

    fn damage(&self, why: impl std::fmt::Display) -> StoreError {
        let file = self.path.display();
        StoreError::Corrupt(format!(
            "{file}: {why}; stop the server, then restore a backup or salvage what can be read \
             with: sqlite3 {file} .recover"
        ))
    }
}

/// Returns whether the file is corrupt or not a database.
pub fn is_damage(error: &sqlx::Error) -> bool {
    let code = error
        .as_database_error()
        .and_then(|error| error.code()?.parse::<u32>().ok());
    matches!(
        code.map(|code| code & 0xff),
        Some(SQLITE_CORRUPT | SQLITE_NOTADB)
    )
}

/// Returns whether the same statement fails on every copy of the database, unlike an error of the
/// machine.
pub fn is_caused_by_data(error: &sqlx::Error) -> bool {
    let code = error
        .as_database_error()
        .and_then(|error| error.code()?.parse::<u32>().ok());
    matches!(error, sqlx::Error::Encode(_))
        || matches!(
            code.map(|code| code & 0xff),
            Some(SQLITE_ERROR | SQLITE_TOOBIG | SQLITE_CONSTRAINT | SQLITE_MISMATCH)
        )
}

// https://www.sqlite.org/rescode.html
const SQLITE_ERROR: u32 = 1;
const SQLITE_PERM: u32 = 3;
const SQLITE_BUSY: u32 = 5;
const SQLITE_LOCKED: u32 = 6;
const SQLITE_READONLY: u32 = 8;
const SQLITE_CORRUPT: u32 = 11;
const SQLITE_FULL: u32 = 13;
const SQLITE_CANTOPEN: u32 = 14;
const SQLITE_TOOBIG: u32 = 18;
const SQLITE_CONSTRAINT: u32 = 19;
const SQLITE_MISMATCH: u32 = 20;
const SQLITE_NOTADB: u32 = 26;
