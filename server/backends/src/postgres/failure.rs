//! Maps PostgreSQL errors to store errors, retry decisions and advice for the operator.

use std::sync::Arc;

use meerkat_storage::idempotency::KeyHash;
use meerkat_storage::{AccountNumber, QueueFull, StoreError, StoreObserver};
use sqlx::postgres::{PgDatabaseError, PgSeverity};
use tokio::sync::mpsc::Sender;
use tokio::sync::mpsc::error::TrySendError;

use crate::sql::executor::Failure;

/// The reason why a write failed.
pub type WriteFailure = Failure<sqlx::Error>;

impl From<Failure> for WriteFailure {
    fn from(failure: Failure) -> WriteFailure {
        failure.downcast(sqlx::Error::Decode)
    }
}

impl From<sqlx::Error> for WriteFailure {
    fn from(error: sqlx::Error) -> WriteFailure {
        WriteFailure::Driver(error)
    }
}

/// The consequence of an error for the statement that caused it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ErrorClass {
    /// The statement had no effect, and a retry may succeed, as after a deadlock or a serialisation
    /// failure.
    Retry,
    /// The statement had no effect, and a retry will not help.
    Permanent,
    /// The statement had no effect, and may succeed on a new connection.
    Reconnect,
    /// The connection is lost or unusable. If the statement was a commit, its outcome is unknown.
    ConnectionLost,
}

impl ErrorClass {
    pub fn keeps_connection(self) -> bool {
        matches!(self, ErrorClass::Retry | ErrorClass::Permanent)
    }
}

pub fn classify(error: &sqlx::Error) -> ErrorClass {
    let Some(error) = postgres(error) else {
        return match error {
            sqlx::Error::ColumnDecode { .. } | sqlx::Error::Decode(_) => ErrorClass::Permanent,
            sqlx::Error::RowNotFound | sqlx::Error::ColumnNotFound(_) => ErrorClass::Permanent,
            sqlx::Error::Encode(_) | sqlx::Error::TypeNotFound { .. } => ErrorClass::Permanent,
            _ => ErrorClass::ConnectionLost,
        };
    };
    if matches!(error.severity(), PgSeverity::Fatal | PgSeverity::Panic) {
        return ErrorClass::ConnectionLost;
    }
    match error.code() {
        SERIALIZATION_FAILURE | DEADLOCK_DETECTED | ARRIVED_LATE => ErrorClass::Retry,
        // The session may have been opened while the database was read-only.
        READ_ONLY => ErrorClass::Reconnect,
        // The cached plan predates a schema change. A new connection plans again.
        "0A000" if error.message().contains("cached plan") => ErrorClass::Reconnect,
        _ => ErrorClass::Permanent,
    }
}

/// Returns whether the other side ended an established connection. Unlike a refusal or a timeout,
/// that does not show that the host is down.
pub fn is_interruption(error: &sqlx::Error) -> bool {
    use std::io::ErrorKind::{BrokenPipe, ConnectionReset, UnexpectedEof};
    match error {
        sqlx::Error::Io(error) => {
            matches!(error.kind(), BrokenPipe | ConnectionReset | UnexpectedEof)
        }
        _ => postgres(error).is_some_and(|error| error.code() == ADMIN_SHUTDOWN),
    }
}

pub fn postgres(error: &sqlx::Error) -> Option<&PgDatabaseError> {
    match error {
        sqlx::Error::Database(error) => error.try_downcast_ref::<PgDatabaseError>(),
        _ => None,
    }
}

/// The context for errors: the database's location, without its password, and the observer that
/// counts them.
#[derive(Debug, Clone)]
pub struct ErrorContext {
    pub place: String,
    pub watch: Arc<dyn StoreObserver>,
}

impl ErrorContext {
    pub fn error(&self, error: &sqlx::Error) -> StoreError {
        let place = &self.place;
        let Some(said) = postgres(error) else {
            return match error {
                sqlx::Error::ColumnDecode { .. } | sqlx::Error::Decode(_) => self.damaged(error),
                sqlx::Error::PoolClosed => StoreError::closed(),
                sqlx::Error::Configuration(cause) => {
                    StoreError::Unavailable(format!("{place} cannot be used: {cause}"))
                }
                _ => {
                    StoreError::Unavailable(format!("{place} cannot be reached: {}", cause(error)))
                }
            };
        };
        let message = said.message();
        match said.code() {
            READ_ONLY => {
                StoreError::Unavailable(format!("{place} is read-only, as a replica is: {message}"))
            }
            DISK_FULL => {
                StoreError::no_space(format!("no disk space is left for {place}: {message}"))
            }
            STATEMENT_TIMEOUT | LOCK_TIMEOUT | ARRIVED_LATE => {
                StoreError::Unavailable(format!("{place} was too slow: {message}"))
            }
            // Index or data corrupted.
            code if code.starts_with("XX") && code != "XX000" => self.damaged(message),
            LEASE_LOST => lease_lost(message),
            // The value is invalid, is too long for an index (54000), or violates a constraint.
            code if code.starts_with("22") || code.starts_with("23") || code == "54000" => {
                StoreError::Conflict(format!("{place} rejected the write: {message}"))
            }
            code => {
                let hint = hint(code, message);
                StoreError::Unavailable(format!("{place} cannot be used: {message} ({code}){hint}"))
            }
        }
    }

    /// Counts and returns the error for a write queue that has reached its count or byte limit.
    pub fn queue_full(&self, queue: QueueFull) -> StoreError {
        self.watch.queue_full(queue);
        self.counted(StoreError::Unavailable(
            "database write queue is full".to_owned(),
        ))
    }

    /// Adds a write to a queue. Fails if the queue is full, so that a slow database cannot exhaust
    /// memory.
    pub fn enqueue<T>(&self, queue: &Sender<T>, write: T) -> Result<(), StoreError> {
        queue.try_send(write).map_err(|error| match error {
            TrySendError::Full(_) => self.queue_full(QueueFull::Writes),
            TrySendError::Closed(_) => StoreError::closed(),
        })
    }

    /// Counts an error that is about to be returned to the caller.
    pub fn counted(&self, error: StoreError) -> StoreError {
        self.watch.failed(&error);
        error
    }

    pub fn damaged(&self, why: impl std::fmt::Display) -> StoreError {
        let place = &self.place;
        StoreError::Corrupt(format!(
            "{place}: {why}; run `meerkatctl db check` to find further damage"
        ))
    }
}

/// Translates the exception of migration 3 into the error that the other stores return.
fn lease_lost(exception: &str) -> StoreError {
    let job = exception
        .strip_prefix("the lease of ")
        .and_then(|rest| rest.split_once(" is not held"));
    StoreError::lease_lost(job.map_or("the job", |(job, _)| job))
}

/// Returns the underlying cause of a driver error, with advice.
fn cause(error: &sqlx::Error) -> String {
    match error {
        sqlx::Error::Io(error) if error.kind() == std::io::ErrorKind::InvalidData => {
            format!("TLS: {error}: see sslmode and sslrootcert of the URL")
        }
        sqlx::Error::Io(error) if error.kind() == std::io::ErrorKind::ConnectionRefused => {
            format!("{error}: is PostgreSQL running, and is that its port?")
        }
        sqlx::Error::Io(error) if error.to_string().contains("failed to lookup address") => {
            format!("{error}: check the host name and this machine's DNS resolver")
        }
        sqlx::Error::Io(error) => error.to_string(),
        sqlx::Error::Tls(error) => format!("TLS: {error}: see sslmode and sslrootcert of the URL"),
        other => other.to_string(),
    }
}

/// Returns the rooms whose fencing caused a save to be rejected.
pub fn fenced_rooms(error: &sqlx::Error) -> Option<Vec<AccountNumber>> {
    listed_numbers(error, FENCE_PASSED, AccountNumber)
}

/// Returns the idempotency keys that were already stored, if that is why a save failed.
pub fn used_keys(error: &sqlx::Error) -> Option<Vec<KeyHash>> {
    listed_numbers(error, KEYS_USED, KeyHash)
}

fn listed_numbers<T>(error: &sqlx::Error, code: &str, wrap: fn(u64) -> T) -> Option<Vec<T>> {
    let numbers = postgres(error)
        .filter(|error| error.code() == code)?
        .detail()?;
    numbers
        .split(',')
        .map(|number| number.parse().ok().map(wrap))
        .collect()
}

/// Returns whether the lock table is full, as opposed to the machine's memory.
pub fn is_out_of_locks(error: &sqlx::Error) -> bool {
    postgres(error).is_some_and(|error| {
        error.code() == OUT_OF_MEMORY && error.message().contains("shared memory")
    })
}

/// Returns advice for the operator, if the error code allows any.
fn hint(code: &str, message: &str) -> &'static str {
    const USE_SESSION_MODE: &str =
        ": a connection pooler must use session mode, not transaction mode";
    match code {
        "28P01" => ": check the URL's user and password",
        // pg_hba.conf requires TLS, or has no entry for this host.
        "28000" if message.contains("no encryption") => {
            ": it may accept only TLS connections: append ?sslmode=require, or better verify-full, to the URL"
        }
        "28000" => ": check the URL's user and the database server's pg_hba.conf",
        "3D000" => ": create it with CREATE DATABASE, or correct the URL",
        "53300" if message.contains("for role") || message.contains("for database") => {
            ": lower storage.postgres.connections, or raise that CONNECTION LIMIT"
        }
        "53300" => {
            ": lower storage.postgres.connections, or raise the database server's max_connections"
        }
        OUT_OF_MEMORY if message.contains("shared memory") => {
            ": raise the database server's max_locks_per_transaction; run `meerkatctl doctor` for details"
        }
        // A prepared statement exists already, or does not exist.
        "42P05" | "26000" => USE_SESSION_MODE,
        // Another connection has prepared a statement of that name, with other parameters.
        "08P01" if message.contains("prepared statement") => USE_SESSION_MODE,
        "42501" => ": make the URL's user the owner of the tables",
        _ => "",
    }
}

/// Raised by meerkat_check_lease.
const LEASE_LOST: &str = "MK002";
/// Raised by meerkat_fence.
const FENCE_PASSED: &str = "MK003";
/// Raised by meerkat_admit.
const ARRIVED_LATE: &str = "MK004";
/// Raised by `meerkat_store_keys`.
const KEYS_USED: &str = "MK006";
// https://www.postgresql.org/docs/15/errcodes-appendix.html
const SERIALIZATION_FAILURE: &str = "40001";
const DEADLOCK_DETECTED: &str = "40P01";
const READ_ONLY: &str = "25006";
const DISK_FULL: &str = "53100";
const OUT_OF_MEMORY: &str = "53200";
const STATEMENT_TIMEOUT: &str = "57014";
const ADMIN_SHUTDOWN: &str = "57P01";
const LOCK_TIMEOUT: &str = "55P03";
