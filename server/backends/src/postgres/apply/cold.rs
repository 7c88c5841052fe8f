//! The writes to the cold archive's catalogue that `sql/cold.rs` does not share.

use meerkat_storage::{AccountNumber, ColdFile, ColdPart, StoreError, WriteResult};
use sqlx::postgres::PgConnection;

use crate::postgres::failure::WriteFailure;
use crate::sql::cold::insert_file;

/// Removes a deleted account from the catalogue, and marks its files as stale so that they are
/// rewritten.
pub async fn forget(
    connection: &mut PgConnection,
    owner: AccountNumber,
) -> Result<(), sqlx::Error> {
    let forget = sqlx::query(
        "WITH gone AS (DELETE FROM cold_part WHERE owner = $1 RETURNING file)
         UPDATE cold_file SET stale = stale + 1 WHERE number IN (SELECT file FROM gone)",
    );
    forget
        .bind(owner.0 as i64)
        .execute(connection)
        .await
        .map(drop)
}

/// Adds a file with its parts, unless the archives have changed since it was written.
pub async fn add(
    connection: &mut PgConnection,
    file: ColdFile,
    parts: &[ColdPart],
) -> Result<WriteResult, WriteFailure> {
    let column = |of: fn(&ColdPart) -> u64| {
        parts
            .iter()
            .map(|part| of(part) as i64)
            .collect::<Vec<i64>>()
    };
    let owners = column(|part| part.owner.0);
    let firsts = column(|part| part.first.0);
    // Purges and account removals lock the account. Either one ran before this, and the owner's
    // first entry is missing because the oldest are deleted first, or it runs afterwards and sees
    // the new part.
    let held = sqlx::query(
        "SELECT FROM account WHERE number = ANY ($1) ORDER BY number FOR NO KEY UPDATE",
    );
    held.bind(&owners).execute(&mut *connection).await?;
    let stands: bool = sqlx::query_scalar(
        "SELECT $3 > coalesce((SELECT max(last) FROM cold_file), -1) AND NOT EXISTS (
             SELECT FROM unnest($1::bigint[], $2::bigint[]) AS part (owner, first)
             WHERE NOT EXISTS (SELECT FROM archive WHERE archive.owner = part.owner AND id = first)
                 OR NOT EXISTS (SELECT FROM account WHERE number = part.owner))",
    )
    .bind(&owners)
    .bind(&firsts)
    .bind(file.first.0 as i64)
    .fetch_one(&mut *connection)
    .await?;
    if !stands {
        return Err(StoreError::cold_changed().into());
    }
    let number = insert_file(connection, &file).await?;
    sqlx::query(
        "INSERT INTO cold_part (owner, file, first, last, entries)
         SELECT owner, $5, first, last, entries
         FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::bigint[]) AS part (owner, first, last, entries)",
    )
    .bind(&owners)
    .bind(&firsts)
    .bind(column(|part| part.last.0))
    .bind(column(|part| part.entries))
    .bind(number as i64)
    .execute(&mut *connection)
    .await?;
    Ok(WriteResult::Done)
}
