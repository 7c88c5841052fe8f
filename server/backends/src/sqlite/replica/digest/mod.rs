//! A digest of each table that is equal on all nodes at one log position, whatever their progress of
//! maintenance.
//!
//! A table's digest is the sum of its rows' hashes. It thus needs no sorting, and does not depend on
//! row ids, which `VACUUM INTO` changes. It detects accidents, and is no defence against forgery.

mod coverage;
mod messages;
mod pace;

use std::collections::BTreeMap;

use futures_util::TryStreamExt;
use meerkat_storage::StoreError;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use sqlx::sqlite::SqliteRow;
use sqlx::{AssertSqlSafe, Connection, Row, SqliteConnection};

use super::{origin, priority};
use crate::sqlite::Options;
use crate::sqlite::failure::{ErrorContext, is_caused_by_data};
use crate::sqlite::schema::STEPS;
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
    connection: SqliteConnection,
    options: Options,
    origin: Option<String>,
}

/// The reason why a scan has no result.
#[derive(Debug, thiserror::Error)]
enum ScanError {
    #[error(transparent)]
    Sql(#[from] sqlx::Error),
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
        let error = |error: sqlx::Error| ScanError::Sql(error).into_store_error(options);
        let mut connection = options.connect_to_read().await.map_err(error)?;
        // A transaction gets its snapshot with its first read.
        let begin = sqlx::query("BEGIN; SELECT position FROM replica");
        begin.execute(&mut connection).await.map_err(error)?;
        Ok(Snapshot {
            origin: origin::read(&mut connection).await.map_err(error)?,
            connection,
            options: options.clone(),
        })
    }

    /// Reads all tables, at the speed that `demand` has at each moment.
    pub async fn digest(mut self, demand: Demand) -> Result<ContentDigest, StoreError> {
        let mut pace = Pace::new(&self.options.path, demand);
        let tables = Box::pin(scan(&mut self.connection, &mut pace)).await;
        // An error cannot affect the file, because this connection wrote nothing.
        let _ = self.connection.close().await;
        let options = self.options;
        if pace.is_wal_long() {
            // The writer repeats a checkpoint that fails, and reports its error.
            let _ = Box::pin(checkpoint(&options)).await;
        }
        Ok(ContentDigest {
            format: (ALGORITHM, STEPS.newest()),
            origin: self.origin,
            tables: tables.map_err(|error| error.into_store_error(&options))?,
        })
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

async fn scan(
    connection: &mut SqliteConnection,
    pace: &mut Pace,
) -> Result<BTreeMap<String, String>, ScanError> {
    priority::lower(connection).await?;
    let mut sums = messages::scan(connection, pace).await?;
    for (table, sql) in coverage::queries() {
        let mut sum = RowSum::default();
        let mut rows = sqlx::query(AssertSqlSafe(sql)).fetch(&mut *connection);
        while let Some(row) = rows.try_next().await? {
            let (hash, bytes) = hash_row(&row)?;
            sum.add(hash);
            pace.after_row(bytes).await?;
        }
        sums.push((table, sum));
    }
    let sums = sums.into_iter();
    Ok(sums
        .map(|(table, sum)| (table.to_owned(), format!("{:032x}", sum.0)))
        .collect())
}

/// Copies the pages that a scan has held back. The writer would do that between two commits.
async fn checkpoint(options: &Options) -> Result<(), sqlx::Error> {
    let mut connection = options.connect().await?;
    let checkpoint = sqlx::query("PRAGMA wal_checkpoint(PASSIVE)");
    checkpoint.execute(&mut connection).await?;
    connection.close().await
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
fn hash_row(row: &SqliteRow) -> Result<(u128, usize), sqlx::Error> {
    let (mut hash, mut bytes) = (Sha256::new(), 0);
    for column in 0..row.len() {
        let value: Option<&[u8]> = row.try_get_unchecked(column)?;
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
