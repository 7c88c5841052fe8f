//! The write of a shared item, with eviction. `sql/items.rs` has the other writes to items.

use meerkat_storage::WriteResult;
use meerkat_storage::refusal::check_key;
use sqlx::postgres::PgConnection;

use crate::postgres::failure::WriteFailure;

pub async fn set_shared(
    connection: &mut PgConnection,
    collection: &str,
    key: &str,
    value: &[u8],
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    check_key(key)?;
    // Shared items have no account row to lock.
    let hold = sqlx::query("SELECT pg_advisory_xact_lock(19820, hashtext($1))").bind(collection);
    hold.execute(&mut *connection).await?;
    // A replaced value counts as the newest for eviction.
    let set = sqlx::query(
        "INSERT INTO shared_item (collection, key, value) VALUES ($1, $2, $3)
         ON CONFLICT (collection, key) DO UPDATE SET value = $3, place = excluded.place",
    );
    set.bind(collection)
        .bind(key)
        .bind(value)
        .execute(&mut *connection)
        .await?;
    sqlx::query(
        "DELETE FROM shared_item WHERE collection = $1 AND place <=
             (SELECT place FROM shared_item WHERE collection = $1 ORDER BY place DESC LIMIT 1 OFFSET $2)",
    )
    .bind(collection)
    .bind(i64::from(limit))
    .execute(connection)
    .await?;
    Ok(WriteResult::Done)
}
