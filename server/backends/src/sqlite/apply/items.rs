//! The write of a shared item, with eviction. `sql/items.rs` has the other writes to items.

use meerkat_storage::WriteResult;
use meerkat_storage::refusal::check_key;
use sqlx::SqliteConnection;

use crate::sqlite::failure::WriteFailure;

pub async fn set_shared(
    connection: &mut SqliteConnection,
    collection: &str,
    key: &str,
    value: &[u8],
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    check_key(key)?;
    // A replaced value counts as the newest for eviction.
    let set =
        sqlx::query("INSERT OR REPLACE INTO shared_item (collection, key, value) VALUES (?, ?, ?)");
    set.bind(collection)
        .bind(key)
        .bind(value)
        .execute(&mut *connection)
        .await?;
    sqlx::query(
        "DELETE FROM shared_item WHERE collection = ?1 AND place <=
             (SELECT place FROM shared_item WHERE collection = ?1 ORDER BY place DESC LIMIT 1 OFFSET ?2)",
    )
    .bind(collection)
    .bind(i64::from(limit))
    .execute(connection)
    .await?;
    Ok(WriteResult::Done)
}
