//! Updates and purges of saved messages.

use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId, WriteResult};
use sqlx::postgres::PgConnection;

use crate::postgres::failure::WriteFailure;

/// Replaces the stanza of a message, and drops its words from the search index.
pub async fn replace(
    connection: &mut PgConnection,
    id: MessageId,
    stanza: &[u8],
) -> Result<(), sqlx::Error> {
    let replace = sqlx::query("UPDATE message SET stanza = $2 WHERE id = $1")
        .bind(id.0 as i64)
        .bind(stanza);
    replace.execute(&mut *connection).await?;
    sqlx::query("DELETE FROM message_text WHERE id = $1")
        .bind(id.0 as i64)
        .execute(connection)
        .await?;
    Ok(())
}

/// Selects an account's oldest entries, up to the first that is not older than $3 (milliseconds
/// since the Unix epoch).
const OLDEST: &str = "WITH oldest AS MATERIALIZED (
        SELECT archive.id, time FROM archive
        CROSS JOIN LATERAL (SELECT time FROM message WHERE id = archive.id OFFSET 0) AS message
        WHERE owner = $1 ORDER BY archive.id LIMIT $2
    )
    SELECT id FROM oldest WHERE id < coalesce(
        (SELECT min(id) FROM oldest WHERE time >= 'epoch'::timestamptz + $3::bigint * interval '1 millisecond'),
        9223372036854775807
    )";

/// Deletes the oldest entries of an archive, and their messages unless other entries refer to them.
pub async fn purge(
    connection: &mut PgConnection,
    owner: AccountNumber,
    before: Millis,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    // Clamp to the latest supported time (9999-12-31).
    let before = i64::try_from(before)
        .unwrap_or(i64::MAX)
        .min(253_402_300_799_999);
    let owner = owner.0 as i64;
    let ids: Vec<i64> = sqlx::query_scalar(OLDEST)
        .bind(owner)
        .bind(i64::from(limit))
        .bind(before)
        .fetch_all(&mut *connection)
        .await?;
    // Lock the messages, so that two concurrent deletions of a message's last two entries do not
    // both keep the message. An offline queue entry becomes responsible for its message once the
    // archive entry is deleted.
    for sql in [
        "SELECT FROM message WHERE id = ANY ($2) AND $1 IS NOT NULL ORDER BY id FOR UPDATE",
        "UPDATE waiting SET bond = 1 WHERE owner = $1 AND id = ANY ($2) AND bond = 2",
        "DELETE FROM archive WHERE owner = $1 AND id = ANY ($2)",
        "DELETE FROM former_id WHERE owner = $1 AND id = ANY ($2)",
        "SELECT meerkat_sweep($2) WHERE $1 IS NOT NULL",
    ] {
        sqlx::query(sql)
            .bind(owner)
            .bind(&ids)
            .execute(&mut *connection)
            .await?;
    }
    Ok(WriteResult::Dropped(ids.len() as u64))
}
