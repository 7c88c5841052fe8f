//! Maps SQLite errors to store errors.

use std::error::Error;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libsqlite3_sys::{
    SQLITE_BUSY, SQLITE_CANTOPEN, SQLITE_CONSTRAINT, SQLITE_CORRUPT, SQLITE_ERROR, SQLITE_FULL,
    SQLITE_LOCKED, SQLITE_MISMATCH, SQLITE_NOTADB, SQLITE_PERM, SQLITE_READONLY, SQLITE_TOOBIG,
};
use meerkat_storage::{Operation, QueueFull, StoreError, StoreObserver, observe};

use crate::sql::executor::Failure;

/// The reason why an operation on the file failed.
#[derive(Debug, thiserror::Error)]
pub enum SqliteError {
    #[error("{0}{code}", code = code_suffix(.0))]
    Driver(#[from] rusqlite::Error),
    /// A stored value is invalid.
    #[error("{0}")]
    Decode(Box<dyn Error + Send + Sync>),
    #[error("a statement returned no row")]
    NoRow,
    #[error("the store is closed")]
    Closed,
    #[error("all readers are busy")]
    ReadersBusy,
    #[error("the WAL must be checkpointed after a disk I/O error, but a reader is still using it")]
    WalInUse,
    #[error("a newer Meerkat has used it in a cluster: start that release again")]
    NewerReplica,
}

impl SqliteError {
    pub fn decode(error: impl Into<Box<dyn Error + Send + Sync>>) -> SqliteError {
        SqliteError::Decode(error.into())
    }

    /// Returns the primary result code, which is the lowest byte of the extended one.
    pub fn code(&self) -> Option<i32> {
        match self {
            SqliteError::Driver(error) => Some(error.sqlite_error()?.extended_code & 0xff),
            _ => None,
        }
    }
}

fn code_suffix(error: &rusqlite::Error) -> String {
    error.sqlite_error().map_or_else(String::new, |error| {
        format!(", code {}", error.extended_code)
    })
}

/// The reason why a write in a commit failed. An error of the driver fails the whole commit, and
/// the connection is discarded. The other failures leave the other writes unaffected.
pub type WriteFailure = Failure<SqliteError>;

impl From<Failure> for WriteFailure {
    fn from(failure: Failure) -> WriteFailure {
        failure.downcast(SqliteError::Decode)
    }
}

impl From<SqliteError> for WriteFailure {
    fn from(error: SqliteError) -> WriteFailure {
        WriteFailure::Driver(error)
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

    pub fn error(&self, error: &SqliteError) -> StoreError {
        self.counted(self.classify(error))
    }

    pub fn failure(&self, failure: impl Into<WriteFailure>) -> StoreError {
        match failure.into() {
            WriteFailure::Refused(error) => error,
            WriteFailure::Damaged(row) => self.damaged(row),
            WriteFailure::Driver(error) => self.error(&error),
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
        read: impl Future<Output = Result<T, SqliteError>>,
    ) -> Result<T, SqliteError> {
        observe(&self.watch, Operation::SqliteRead, read).await
    }

    pub fn counted(&self, error: StoreError) -> StoreError {
        self.watch.failed(&error);
        error
    }

    fn classify(&self, error: &SqliteError) -> StoreError {
        let file = self.path.display();
        match error {
            SqliteError::Decode(_) => return self.damage(error),
            SqliteError::Closed => return StoreError::closed(),
            SqliteError::ReadersBusy => {
                return StoreError::Unavailable(format!("all readers of {file} are busy"));
            }
            _ => {}
        }
        match error.code() {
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
pub fn is_damage(error: &SqliteError) -> bool {
    matches!(error.code(), Some(SQLITE_CORRUPT | SQLITE_NOTADB))
}

/// Returns whether the same statement fails on every copy of the database, unlike an error of the
/// machine.
pub fn is_caused_by_data(error: &SqliteError) -> bool {
    matches!(
        error.code(),
        Some(SQLITE_ERROR | SQLITE_TOOBIG | SQLITE_CONSTRAINT | SQLITE_MISMATCH)
    )
}
