//! Updates of saved messages.

use meerkat_storage::{MessageId, WriteResult};
use sqlx::postgres::PgConnection;

use crate::postgres::failure::WriteFailure;

/// Replaces the stanza of a message, and drops its words from the search index.
pub async fn replace(
    connection: &mut PgConnection,
    id: MessageId,
    stanza: &[u8],
) -> Result<WriteResult, WriteFailure> {
    let replace = sqlx::query("UPDATE message SET stanza = $2 WHERE id = $1")
        .bind(id.0 as i64)
        .bind(stanza);
    replace.execute(&mut *connection).await?;
    sqlx::query("DELETE FROM message_text WHERE id = $1")
        .bind(id.0 as i64)
        .execute(connection)
        .await?;
    Ok(WriteResult::Done)
}
