//! The numbers of `db status`. Rows alone do not give them: the tail has no entries, and its
//! acknowledgements are in notes.

use meerkat_storage::StoreError;
use rusqlite::params;

use super::connection::Connection;
use super::failure::{ErrorContext, SqliteError};
use super::load::StoredTail;
use super::packed::unpack_ranges;

const ACCOUNTS: &str = "SELECT count(*) FROM account WHERE domain <> 'meerkat.invalid'
    AND NOT EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'room')";
const MESSAGES: &str = "SELECT count(*) FROM message WHERE id BETWEEN ? AND ? AND owners <> x''";
/// Entries after the indexed id belong to an unfinished bulk, and count as part of the tail.
const ENTRIES: &str = "SELECT count(*) FROM waiting
    WHERE id <= ? AND owner NOT IN (SELECT number FROM account_removed)";
const ENTRY: &str = "SELECT count(*) FROM waiting
    WHERE owner = ? AND id = ? AND owner NOT IN (SELECT number FROM account_removed)";

#[derive(Default)]
pub struct Counts {
    pub accounts: u64,
    pub messages: u64,
    pub waiting: u64,
}

/// Counts what a server would find if it started on the file now.
pub fn read(connection: &mut Connection, named: &ErrorContext) -> Result<Counts, StoreError> {
    let error = |error: SqliteError| named.error(&error);
    let snapshot = connection.begin_read().map_err(error)?;
    let count = |sql, parameters: &[&dyn rusqlite::ToSql]| {
        snapshot.one::<i64>(sql, parameters).map_err(error)
    };
    let (indexed, dead): (i64, Vec<u8>) = snapshot
        .one("SELECT indexed, dead FROM progress", &[])
        .map_err(error)?;
    let (tail, mut acknowledged) = StoredTail::read(&snapshot, indexed, named)?.replay();

    let mut messages = count(MESSAGES, params![0, indexed])?;
    let corrupt = || named.damaged("the table progress is corrupt");
    for (first, last) in unpack_ranges(&dead).ok_or_else(corrupt)? {
        messages -= count(MESSAGES, params![first as i64, indexed.min(last as i64)])?;
    }
    let mut waiting = count(ENTRIES, params![indexed])?;
    acknowledged.sort_unstable();
    acknowledged.dedup();
    for (owner, id) in acknowledged {
        waiting -= count(ENTRY, params![owner.0 as i64, id.0 as i64])?;
    }
    Ok(Counts {
        accounts: count(ACCOUNTS, &[])? as u64,
        messages: messages as u64 + tail.count_owned() as u64,
        waiting: waiting as u64 + tail.count_all_waiting() as u64,
    })
}
