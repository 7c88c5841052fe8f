//! The *origin* of a file: the digest at which it was found equal to the other copies.
//!
//! The running hash covers only the entries since cluster version 6, and the origin vouches for the
//! earlier ones (delivery: one-history). A file without one is *unverified*. The column is added
//! with its value, so the file of an older cluster is unchanged until that version.

use meerkat_storage::StoreError;
use rusqlite::params;

use crate::sqlite::Sqlite;
use crate::sqlite::connection::Connection;
use crate::sqlite::failure::SqliteError;

/// The origin of a cluster's first copy, from which all others descend.
pub const FIRST_COPY: &str = "first copy";

impl Sqlite {
    /// Returns whether the file has an origin.
    pub(crate) async fn is_verified(&self) -> Result<bool, StoreError> {
        let origin = self.readers.read(|connection| read(connection)).await?;
        Ok(origin.is_some())
    }
}

pub fn read(connection: &Connection) -> Result<Option<String>, SqliteError> {
    if !has_column(connection)? {
        return Ok(None);
    }
    connection.one("SELECT origin FROM replica", &[])
}

/// Must be called inside a transaction.
pub fn write(connection: &Connection, origin: &str) -> Result<(), SqliteError> {
    if !has_column(connection)? {
        connection.execute("ALTER TABLE replica ADD COLUMN origin TEXT", &[])?;
    }
    connection
        .execute("UPDATE replica SET origin = ?", params![origin])
        .map(drop)
}

fn has_column(connection: &Connection) -> Result<bool, SqliteError> {
    let sql = "SELECT EXISTS (SELECT 1 FROM pragma_table_info('replica') WHERE name = 'origin')";
    connection.one(sql, &[])
}
