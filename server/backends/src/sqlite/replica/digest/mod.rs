//! A digest of each table that is equal on all nodes at one log position, whatever their progress of
//! maintenance.
//!
//! A table's digest is the sum of its rows' hashes. It thus needs no sorting, and does not depend on
//! row ids, which `VACUUM INTO` changes. It detects accidents, and is no defence against forgery.
//!
//! Messages and entries are hashed as they will be after all maintenance. The full-text index and
//! the hint `waiting.alone` are not compared.

mod coverage;
mod messages;
mod pace;

use std::collections::BTreeMap;
use std::sync::Arc;

use meerkat_storage::StoreError;
use rusqlite::Row;
use rusqlite::types::ValueRef;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::{origin, priority};
use crate::sqlite::Options;
use crate::sqlite::connection::Connection;
use crate::sqlite::failure::{ErrorContext, SqliteError, is_caused_by_data};
use crate::sqlite::schema::STEPS;
use crate::sqlite::threads::ConnectionThread;
pub use pace::Demand;
use pace::Pace;

/// Increase this whenever equal data gets another digest, unless a migration is the cause.
const ALGORITHM: u32 = 1;

/// The digests of one copy. They are sent between nodes as JSON.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ContentDigest {
    /// The algorithm, and the schema whose columns it has read.
    pub format: (u32, u32),
    /// `None` if the copy is unverified.
    pub origin: Option<String>,
    /// The digest of each table, in hex.
    pub tables: BTreeMap<String, String>,
}

impl ContentDigest {
    /// Returns whether this release would compute the same from the same data.
    pub fn is_comparable(&self) -> bool {
        self.format == (ALGORITHM, STEPS.newest())
    }

    /// Returns one digest for all tables, in hex.
    pub fn total(&self) -> String {
        let all: String = self.tables.values().map(String::as_str).collect();
        hex::encode(<[u8; 32]>::from(Sha256::digest(all.as_bytes())))
    }
}

/// A read transaction on its own connection. The WAL cannot restart while it exists.
pub struct Snapshot {
    connection: ConnectionThread<Connection>,
    options: Options,
}

/// The reason why a scan has no result.
#[derive(Debug, thiserror::Error)]
enum ScanError {
    #[error(transparent)]
    Sql(#[from] SqliteError),
    #[error(
        "its write-ahead log grew too large during the scan: check its free disk space, and try again under less load"
    )]
    WalTooLarge,
    #[error("its scan was cancelled, because no node requested the result: try again")]
    Abandoned,
}

impl Snapshot {
    /// Pins the file's current contents.
    pub async fn take(options: &Options) -> Result<Snapshot, StoreError> {
        let settings = options.clone();
        let open = move || {
            let begun = settings.connect_to_read().and_then(|connection| {
                // A transaction gets its snapshot with its first read.
                connection.execute("BEGIN; SELECT position FROM replica", &[])?;
                Ok(connection)
            });
            begun.map_err(|error| ScanError::Sql(error).into_store_error(&settings))
        };
        Ok(Snapshot {
            connection: ConnectionThread::open("sqlite-digest", open).await?,
            options: options.clone(),
        })
    }

    /// Reads all tables, at the speed that `demand` has at each moment.
    pub async fn digest(mut self, demand: Demand) -> Result<ContentDigest, StoreError> {
        let options = self.options;
        let caller = Arc::new(());
        let mut pace = Pace::new(&options.path, demand, Arc::downgrade(&caller));
        let scanning = self.connection.call(move |connection| {
            let digest = scan(connection, &mut pace);
            // An error cannot affect the file, because this connection wrote nothing.
            let _ = connection.script("ROLLBACK");
            // Without a caller, the store may be closed, and its file replaced.
            if pace.is_wal_long() && pace.has_caller() {
                // The writer repeats a checkpoint that fails, and reports its error.
                let _ = checkpoint(&options);
            }
            digest.map_err(|error| error.into_store_error(&options))
        });
        let digest = scanning.await;
        self.connection.close().await;
        digest
    }
}

impl From<rusqlite::Error> for ScanError {
    fn from(error: rusqlite::Error) -> ScanError {
        ScanError::Sql(error.into())
    }
}

impl ScanError {
    fn into_store_error(self, options: &Options) -> StoreError {
        let context = ErrorContext::new(&options.path, options.watch.clone());
        match self {
            // A table or a column is missing.
            ScanError::Sql(error) if is_caused_by_data(&error) => context.damaged(error),
            ScanError::Sql(error) => context.error(&error),
            other => StoreError::Unavailable(other.to_string()),
        }
    }
}

fn scan(connection: &Connection, pace: &mut Pace) -> Result<ContentDigest, ScanError> {
    priority::lower();
    let mut sums = messages::scan(connection, pace)?;
    for (table, sql) in coverage::queries() {
        let mut sum = RowSum::default();
        connection.for_each(&sql, &[], &mut |row| {
            let (hash, bytes) = hash_row(row)?;
            sum.add(hash);
            pace.after_row(bytes)
        })?;
        sums.push((table, sum));
    }
    let sums = sums.into_iter();
    Ok(ContentDigest {
        format: (ALGORITHM, STEPS.newest()),
        origin: origin::read(connection)?,
        tables: sums
            .map(|(table, sum)| (table.to_owned(), format!("{:032x}", sum.0)))
            .collect(),
    })
}

/// Copies the pages that a scan has held back. The writer would do that between two commits.
fn checkpoint(options: &Options) -> Result<(), SqliteError> {
    options.connect()?.script("PRAGMA wal_checkpoint(PASSIVE)")
}

/// The digest of a set of rows.
#[derive(Default)]
struct RowSum(u128);

impl RowSum {
    fn add(&mut self, hash: u128) {
        self.0 = self.0.wrapping_add(hash);
    }

    fn add_numbers(&mut self, row: [i64; 4]) {
        let mut hash = Sha256::new();
        for number in row {
            hash.update(number.to_be_bytes());
        }
        self.add(truncated(hash));
    }
}

/// Returns the hash and the size of a row. Integers are read as text, which is unambiguous because
/// the tables are `STRICT`.
fn hash_row(row: &Row<'_>) -> Result<(u128, usize), SqliteError> {
    let (mut hash, mut bytes) = (Sha256::new(), 0);
    let mut digits = core::fmt::NumBuffer::new();
    for column in 0..row.as_ref().column_count() {
        let value = match row.get_ref(column)? {
            ValueRef::Integer(number) => Some(number.format_into(&mut digits).as_bytes()),
            other => other.as_bytes_or_null().map_err(SqliteError::decode)?,
        };
        let length = value.map_or(u64::MAX, |value| value.len() as u64);
        let value = value.unwrap_or_default();
        hash.update(length.to_be_bytes());
        hash.update(value);
        bytes += value.len();
    }
    Ok((truncated(hash), bytes))
}

fn truncated(hash: Sha256) -> u128 {
    let bytes: [u8; 32] = hash.finalize().into();
    u128::from_be_bytes(std::array::from_fn(|at| bytes[at]))
}
