//! The writes to the cold archive's catalogue that `sql/cold.rs` does not share.

use meerkat_storage::{AccountNumber, ColdFile, ColdPart, StoreError, WriteResult};
use serde_json::json;
use sqlx::SqliteConnection;

use crate::sql::cold::insert_file;
use crate::sqlite::failure::WriteFailure;

/// Removes a deleted account from the catalogue, and marks its files as stale so that they are
/// rewritten.
pub async fn forget(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
) -> Result<(), sqlx::Error> {
    let forget = sqlx::query(
        "UPDATE cold_file SET stale = stale + 1
         WHERE number IN (SELECT file FROM cold_part WHERE owner = ?1)",
    );
    forget
        .bind(owner.0 as i64)
        .execute(&mut *connection)
        .await?;
    let forget = sqlx::query("DELETE FROM cold_part WHERE owner = ?1");
    forget
        .bind(owner.0 as i64)
        .execute(connection)
        .await
        .map(drop)
}

/// Adds a file with its parts, unless the archives have changed since it was written.
pub async fn add(
    connection: &mut SqliteConnection,
    file: ColdFile,
    parts: &[ColdPart],
) -> Result<WriteResult, WriteFailure> {
    let rows = parts
        .iter()
        .map(|part| json!([part.owner.0, part.first.0, part.last.0, part.entries]));
    let rows = json!(rows.collect::<Vec<_>>()).to_string();
    // Checking each owner's first entry is enough, because the oldest entries are deleted first.
    let stands: bool = sqlx::query_scalar(
        "SELECT ?2 > coalesce((SELECT max(last) FROM cold_file), -1) AND NOT EXISTS (
             SELECT 1 FROM json_each(?1) AS part
             WHERE NOT EXISTS (SELECT 1 FROM archive WHERE owner = part.value ->> 0 AND id = part.value ->> 1)
                 OR NOT EXISTS (SELECT 1 FROM account WHERE number = part.value ->> 0))",
    )
    .bind(&rows)
    .bind(file.first.0 as i64)
    .fetch_one(&mut *connection)
    .await?;
    if !stands {
        return Err(StoreError::cold_changed().into());
    }
    let number = insert_file(connection, &file).await?;
    sqlx::query(
        "INSERT INTO cold_part (owner, file, first, last, entries)
         SELECT value ->> 0, ?2, value ->> 1, value ->> 2, value ->> 3 FROM json_each(?1)",
    )
    .bind(&rows)
    .bind(number as i64)
    .execute(&mut *connection)
    .await?;
    Ok(WriteResult::Done)
}
