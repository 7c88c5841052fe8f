//! The *origin* of a file: the digest at which it was found equal to the other copies.
//!
//! The running hash covers only the entries since cluster version 6, and the origin vouches for the
//! earlier ones (delivery: one-history). A file without one is *unverified*. The column is added
//! with its value, so the file of an older cluster is unchanged until that version.

use meerkat_storage::StoreError;
use sqlx::SqliteConnection;

use crate::sqlite::Sqlite;

/// The origin of a cluster's first copy, from which all others descend.
pub const FIRST_COPY: &str = "first copy";

impl Sqlite {
    /// Returns whether the file has an origin.
    pub(crate) async fn is_verified(&self) -> Result<bool, StoreError> {
        let error = |error: sqlx::Error| self.context.error(&error);
        let mut reader = self.readers.get().await.map_err(error)?;
        Ok(read(&mut reader).await.map_err(error)?.is_some())
    }
}

pub async fn read(connection: &mut SqliteConnection) -> Result<Option<String>, sqlx::Error> {
    if !has_column(connection).await? {
        return Ok(None);
    }
    let origin = sqlx::query_scalar("SELECT origin FROM replica");
    origin.fetch_one(connection).await
}

/// Must be called inside a transaction.
pub async fn write(connection: &mut SqliteConnection, origin: &str) -> Result<(), sqlx::Error> {
    if !has_column(connection).await? {
        let add = sqlx::query("ALTER TABLE replica ADD COLUMN origin TEXT");
        add.execute(&mut *connection).await?;
    }
    let update = sqlx::query("UPDATE replica SET origin = ?").bind(origin);
    update.execute(connection).await.map(drop)
}

async fn has_column(connection: &mut SqliteConnection) -> Result<bool, sqlx::Error> {
    let sql = "SELECT EXISTS (SELECT 1 FROM pragma_table_info('replica') WHERE name = 'origin')";
    sqlx::query_scalar(sql).fetch_one(connection).await
}
