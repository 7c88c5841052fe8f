//! Optional full-text search of archives (XEP-0431): an FTS5 table with the bodies of archived
//! messages, filled asynchronously. Enabling the feature creates the table and fills it, oldest
//! message first. Disabling it drops the table, since nothing would keep it up to date.
//!
//! The account numbers of a message's owners are indexed as words too, so that the index restricts
//! a search to the requesting account.

use meerkat_storage::archive::search_terms;
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use rusqlite::params;
use xmpp_core::{Stanza, ns};

use super::connection::Connection;
use super::delete::{secure_delete_fast, secure_delete_on};
use super::failure::{ErrorContext, SqliteError};
use super::packed::{Owners, unpack_owners};

/// Creates the index. `secure-delete` ensures that a deleted message's words leave no trace in it.
const ON: &str = "CREATE VIRTUAL TABLE IF NOT EXISTS message_text
        USING fts5(owned, body, tokenize = 'unicode61 remove_diacritics 2');
    INSERT INTO message_text (message_text, rank) VALUES ('secure-delete', 1);
    CREATE TABLE IF NOT EXISTS text_progress (
        one INTEGER PRIMARY KEY CHECK (one = 1),
        -- Messages up to this id are in `message_text`.
        indexed INTEGER NOT NULL
    ) STRICT;
    INSERT OR IGNORE INTO text_progress (one, indexed) VALUES (1, 0);
    CREATE TRIGGER IF NOT EXISTS message_text_goes AFTER DELETE ON message
    BEGIN DELETE FROM message_text WHERE rowid = old.id; END";
const OFF: &str = "DROP TRIGGER IF EXISTS message_text_goes; DROP TABLE IF EXISTS text_progress;
    DROP TABLE IF EXISTS message_text";
pub const READ: &str =
    "SELECT id, owners, stanza FROM message WHERE id > ? AND id <= ? ORDER BY id LIMIT ?";
const PUT: &str = "INSERT INTO message_text (rowid, owned, body)
    SELECT value ->> 0, value ->> 1, value ->> 2 FROM json_each(?)";

/// Creates or drops the index. Returns the last indexed id if the feature is enabled.
pub fn set_up(
    connection: &mut Connection,
    on: bool,
    named: &ErrorContext,
) -> Result<Option<MessageId>, StoreError> {
    let error = |error: SqliteError| named.error(&error);
    if !on {
        // The freed pages of a dropped table would keep its words, and deleting a message later
        // would not remove them.
        secure_delete_on(connection).map_err(error)?;
    }
    let transaction = connection.begin().map_err(error)?;
    transaction
        .script(if on { ON } else { OFF })
        .map_err(error)?;
    let mut indexed = None;
    if on {
        let id: i64 = transaction
            .one("SELECT indexed FROM text_progress WHERE one = 1", &[])
            .map_err(error)?;
        indexed = Some(MessageId(id as u64));
    }
    transaction.commit().map_err(error)?;
    secure_delete_fast(connection).map_err(error)?;
    Ok(indexed)
}

/// Indexes up to `rows` messages after `after`, up to `newest`. Returns the last id indexed, or
/// `newest` if no more are pending.
pub fn fill(
    connection: &mut Connection,
    after: MessageId,
    newest: MessageId,
    rows: usize,
) -> Result<MessageId, SqliteError> {
    let messages: Vec<(i64, Vec<u8>, Vec<u8>)> =
        connection.all(READ, params![after.0 as i64, newest.0 as i64, rows as i64])?;
    let last = if messages.len() < rows {
        None
    } else {
        messages.last().map(|row| MessageId(row.0 as u64))
    };
    let last = last.unwrap_or(newest);
    let texts: Vec<(i64, String, String)> = messages
        .into_iter()
        .filter_map(|(id, owners, stanza)| {
            Some((id, owned(&unpack_owners(&owners)?)?, body(&stanza)?))
        })
        .collect();
    let transaction = connection.begin()?;
    transaction.execute(PUT, params![serde_json::json!(texts).to_string()])?;
    transaction.execute(
        "UPDATE text_progress SET indexed = ?",
        params![last.0 as i64],
    )?;
    transaction.commit()?;
    Ok(last)
}

/// Returns the match expression for all of the words and this owner, or `None` if the text has no
/// words.
pub fn matching(owner: AccountNumber, text: &str) -> Option<String> {
    // Words consist of letters and digits, so they cannot contain a quotation mark.
    let words: Vec<String> = search_terms(text)
        .map(|word| format!("\"{word}\""))
        .collect();
    (!words.is_empty()).then(|| {
        format!(
            "owned : \"o{}\" AND body : ({})",
            owner.0,
            words.join(" AND ")
        )
    })
}

/// Returns the index words for the owners that archive the message.
fn owned(owners: &Owners) -> Option<String> {
    let archived = owners.iter().filter(|owner| owner.role.archived);
    let words: Vec<String> = archived
        .map(|owner| format!("o{}", owner.account.0))
        .collect();
    (!words.is_empty()).then(|| words.join(" "))
}

/// Returns the text of all bodies (one per language).
fn body(stanza: &[u8]) -> Option<String> {
    let stanza = Stanza::read_trusted(stanza).ok()?;
    let bodies = stanza
        .payload
        .children()
        .filter(|child| child.name == "body" && child.ns == ns::CLIENT);
    let bodies: Vec<String> = bodies.map(|child| child.element().content()).collect();
    (!bodies.is_empty()).then(|| bodies.join("\n"))
}
