//! Deletes entries, and their messages unless other entries refer to them.
//!
//! The rows to delete are first read as one JSON value, which the following statements take as
//! their parameter.

use std::collections::HashSet;

use meerkat_base::time::Millis;
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, WriteResult};
use rusqlite::params;
use xmpp_core::date::format_utc;

use super::connection::Connection;
use super::failure::SqliteError;
use super::maintenance::json;
use super::packed::{Owners, Pair, unpack_owners};
use super::unindexed_tail::Entry;

/// Deletes the offline entries of acknowledged messages. Returns the pairs that existed.
pub fn delete_acknowledged(
    connection: &mut Connection,
    pairs: &[Pair],
) -> Result<Vec<Pair>, SqliteError> {
    let entries = json(pairs.iter().map(|(owner, id)| Entry {
        owner: *owner,
        id: *id,
        flag: false,
        peer: RemoteJidHash::default(),
    }));
    let transaction = connection.begin()?;
    let found: String = transaction.one(
        "SELECT json_group_array(json_array(owner, id, alone)) FROM waiting
         WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))",
        params![entries],
    )?;
    let found = delete(&transaction, FROM_WAITING, found)?;
    transaction.commit()?;
    Ok(found
        .into_iter()
        .map(|(owner, id, _)| (AccountNumber(owner), MessageId(id)))
        .collect())
}

/// Deletes one batch of a removed account's entries. Returns true if none were left.
pub fn delete_some_of(
    connection: &mut Connection,
    owner: AccountNumber,
    rows: usize,
) -> Result<bool, SqliteError> {
    let transaction = connection.begin()?;
    let mut done = true;
    for (read, from) in [(SOME_WAITING, FROM_WAITING), (SOME_ARCHIVED, FROM_ARCHIVE)] {
        let found: String = transaction.one(read, params![owner.0 as i64, rows as i64])?;
        done &= delete(&transaction, from, found)?.is_empty();
    }
    done &= transaction.execute(SOME_RUNS, params![owner.0 as i64, rows as i64])? == 0;
    if done {
        transaction.execute(
            "DELETE FROM account_removed WHERE number = ?",
            params![owner.0 as i64],
        )?;
    }
    transaction.commit()?;
    Ok(done)
}

/// Deletes the oldest entries of an account's archive, up to the first that is not older than
/// `before`. Returns their number. Must be called inside a transaction.
pub fn purge(
    connection: &Connection,
    owner: AccountNumber,
    before: Millis,
    limit: u32,
) -> Result<u64, SqliteError> {
    let found: String = connection.one(
        OLDEST,
        params![owner.0 as i64, i64::from(limit), format_utc(before)],
    )?;
    connection.execute(FROM_FORMER_ID, params![found])?;
    delete_oldest(connection, found)
}

/// Deletes the archive entries of up to `limit` messages in an id range, and reports the last id
/// examined. Must be called inside a transaction.
pub fn clear_cold(
    connection: &Connection,
    after: MessageId,
    up_to: MessageId,
    limit: u32,
) -> Result<WriteResult, SqliteError> {
    let messages: String =
        connection.one(ARCHIVED_OF, params![after.0 as i64, up_to.0 as i64, limit])?;
    let messages: Vec<(u64, String)> = parsed(&messages)?;
    let last = messages.last().map(|message| MessageId(message.0));
    let mut pairs = Vec::new();
    for (id, hex) in messages {
        let owners = owners_in(&hex);
        let archived = owners.iter().filter(|owner| owner.role.archived);
        pairs.extend(archived.map(|owner| (owner.account.0, id)));
    }
    let found: String =
        connection.one(IN_ARCHIVES, params![serde_json::json!(pairs).to_string()])?;
    let entries = delete_oldest(connection, found)?;
    Ok(WriteResult::Cleared { last, entries })
}

/// Deletes entries that are the oldest of their archives, and the runs that end with them. Returns
/// the number of entries.
fn delete_oldest(connection: &Connection, entries: String) -> Result<u64, SqliteError> {
    let pairs: String = connection.one(PAIRS_OF, params![entries])?;
    let found = delete(connection, FROM_ARCHIVE, entries)?;
    if let Some(last) = found.iter().map(|entry| entry.1).max() {
        connection.execute(RUNS_OF_PAIRS, params![pairs, last as i64])?;
    }
    Ok(found.len() as u64)
}

/// Makes subsequent deletions overwrite their content, including freed pages.
pub fn secure_delete_on(connection: &Connection) -> Result<(), SqliteError> {
    connection.script("PRAGMA secure_delete = ON")
}

/// Makes subsequent deletions overwrite their content only if that needs no extra write.
pub fn secure_delete_fast(connection: &Connection) -> Result<(), SqliteError> {
    connection.script("PRAGMA secure_delete = FAST")
}

/// ?1 owner, ?2 limit, ?3 cutoff time. Also selects entries whose message is missing.
pub const OLDEST: &str = "WITH oldest AS MATERIALIZED (
        SELECT archive.id, coalesce(time, '') AS time FROM archive LEFT JOIN message ON message.id = archive.id
        WHERE owner = ?1 ORDER BY archive.id LIMIT ?2
    )
    SELECT json_group_array(json_array(?1, id, 0)) FROM oldest
    WHERE id < coalesce((SELECT min(id) FROM oldest WHERE time >= ?3), 9223372036854775807)";

/// ?1 exclusive lower id bound, ?2 inclusive upper id bound, ?3 limit.
pub const ARCHIVED_OF: &str = "SELECT json_group_array(json_array(id, hex(owners))) FROM (
    SELECT id, owners FROM message WHERE id > ?1 AND id <= ?2 ORDER BY id LIMIT ?3)";
/// Selects the owners and peers of entries. `RUNS_OF_PAIRS` deletes their runs up to an id.
pub const PAIRS_OF: &str = "SELECT json_group_array(DISTINCT json_array(owner, peer)) FROM archive
    WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))";
pub const RUNS_OF_PAIRS: &str = "DELETE FROM run
    WHERE (owner, peer) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?1)) AND first <= ?2 AND last <= ?2";
pub const IN_ARCHIVES: &str = "SELECT json_group_array(json_array(owner, id, 0)) FROM archive
    WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))";

pub const SOME_WAITING: &str = "SELECT json_group_array(json_array(owner, id, alone))
    FROM (SELECT owner, id, alone FROM waiting WHERE owner = ? LIMIT ?)";
pub const SOME_ARCHIVED: &str = "SELECT json_group_array(json_array(owner, id, 0))
    FROM (SELECT owner, id FROM archive WHERE owner = ? LIMIT ?)";
pub const SOME_RUNS: &str = "DELETE FROM run
    WHERE (owner, peer, first) IN (SELECT owner, peer, first FROM run WHERE owner = ? LIMIT ?)";
pub const FROM_WAITING: &str =
    "DELETE FROM waiting WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))";
pub const FROM_ARCHIVE: &str =
    "DELETE FROM archive WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))";
const FROM_FORMER_ID: &str = "DELETE FROM former_id WHERE (owner, id) IN (SELECT value ->> 0, value ->> 1 FROM json_each(?))";
pub const FROM_MESSAGE: &str = "DELETE FROM message WHERE id IN (SELECT value FROM json_each(?))";
pub const OWNERS_OF: &str = "SELECT json_group_array(json_array(id, hex(owners)))
    FROM message WHERE id IN (SELECT value FROM json_each(?))";
/// Selects the messages for which one of the given (owner, message) pairs has an entry.
pub const NEEDED: &str = "SELECT json_group_array(DISTINCT value ->> 1) FROM json_each(?) AS pair
    WHERE EXISTS (SELECT 1 FROM waiting WHERE owner = value ->> 0 AND id = value ->> 1)
       OR EXISTS (SELECT 1 FROM archive WHERE owner = value ->> 0 AND id = value ->> 1)";

/// Owner, message, and whether it has no other entry.
type Found = (u64, u64, u8);

/// Deletes entries and their unreferenced messages. Must be called inside a transaction, so that
/// both are deleted together.
fn delete(
    connection: &Connection,
    from: &'static str,
    entries: String,
) -> Result<Vec<Found>, SqliteError> {
    let found: Vec<Found> = parsed(&entries)?;
    if found.is_empty() {
        return Ok(found);
    }
    connection.execute(from, params![entries])?;
    let others: Vec<u64> = found
        .iter()
        .filter(|entry| entry.2 == 0)
        .map(|entry| entry.1)
        .collect();
    let needed = needed(connection, &others)?;
    let ids: Vec<u64> = found
        .iter()
        .map(|entry| entry.1)
        .filter(|id| !needed.contains(id))
        .collect();
    connection.execute(FROM_MESSAGE, params![serde_json::json!(ids).to_string()])?;
    Ok(found)
}

/// Returns the messages for which some owner still has an entry.
fn needed(connection: &Connection, ids: &[u64]) -> Result<HashSet<u64>, SqliteError> {
    if ids.is_empty() {
        return Ok(HashSet::new());
    }
    let owners: String = connection.one(OWNERS_OF, params![serde_json::json!(ids).to_string()])?;
    let owners: Vec<(u64, String)> = parsed(&owners)?;
    let mut pairs: Vec<(u64, u64)> = Vec::with_capacity(owners.len() * 2);
    for (id, hex) in owners {
        let owners = owners_in(&hex);
        pairs.extend(owners.iter().map(|owner| (owner.account.0, id)));
    }
    let needed: String = connection.one(NEEDED, params![serde_json::json!(pairs).to_string()])?;
    parsed(&needed)
}

/// Decodes a list of owners. A corrupt list counts as empty; `verify` reports it.
fn owners_in(hex: &str) -> Owners {
    hex::decode(hex)
        .ok()
        .and_then(|bytes| unpack_owners(&bytes))
        .unwrap_or_default()
}

/// Parses JSON that SQLite built from numeric and binary columns.
pub fn parsed<T: serde::de::DeserializeOwned>(json: &str) -> Result<T, SqliteError> {
    serde_json::from_str(json).map_err(|error| SqliteError::Decode(error.into()))
}
