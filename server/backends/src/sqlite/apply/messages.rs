//! Updates of saved messages.

use crate::sqlite::connection::Connection;
use crate::sqlite::failure::SqliteError;
use meerkat_storage::MessageId;
use rusqlite::params;

/// Replaces the stanza of a message, and drops its words from the search index.
pub fn replace(connection: &Connection, id: MessageId, stanza: &[u8]) -> Result<(), SqliteError> {
    // Delete and re-insert the row, because the delete trigger removes its words. A row without
    // owners is a note of acknowledgements, which the next start reads.
    let sql = "DELETE FROM message WHERE id = ? AND length(owners) > 0 RETURNING time, owners";
    let deleted: Vec<(String, Vec<u8>)> = connection.all(sql, params![id.0 as i64])?;
    for (time, owners) in deleted {
        connection.execute(
            "INSERT INTO message (id, time, owners, stanza) VALUES (?, ?, ?, ?)",
            params![id.0 as i64, time, owners, stanza],
        )?;
    }
    Ok(())
}
