//! Updates of saved messages.

use meerkat_storage::MessageId;
use sqlx::SqliteConnection;

/// Replaces the stanza of a message, and drops its words from the search index.
pub async fn replace(
    connection: &mut SqliteConnection,
    id: MessageId,
    stanza: &[u8],
) -> Result<(), sqlx::Error> {
    // Delete and re-insert the row, because the delete trigger removes its words. A row without
    // owners is a note of acknowledgements, which the next start reads.
    let sql = "DELETE FROM message WHERE id = ? AND length(owners) > 0 RETURNING time, owners";
    let delete = sqlx::query_as(sql).bind(id.0 as i64);
    let deleted: Vec<(String, Vec<u8>)> = delete.fetch_all(&mut *connection).await?;
    for (time, owners) in deleted {
        let insert =
            sqlx::query("INSERT INTO message (id, time, owners, stanza) VALUES (?, ?, ?, ?)");
        insert
            .bind(id.0 as i64)
            .bind(time)
            .bind(owners)
            .bind(stanza)
            .execute(&mut *connection)
            .await?;
    }
    Ok(())
}
