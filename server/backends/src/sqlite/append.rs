//! Appends messages with their events and idempotency keys, inside a transaction.
//!
//! Each row has its own statement. SQLite would keep a statement journal for one that inserts
//! several, and copy every page that it changes.

use meerkat_base::time::Millis;
use meerkat_storage::idempotency::NewKey;
use meerkat_storage::outbox::PackedRow;
use meerkat_storage::{MessageId, NewMessage, Owner, StoreError};
use rusqlite::{CachedStatement, params};
use xmpp_core::date::format_utc;

use super::connection::Connection;
use super::failure::SqliteError;
use super::packed::{Owners, Pair, attach_note, pack_owners, pack_pairs};
use super::unindexed_tail::Row;
use crate::sql::small_tables::{DELETE_KEY, INSERT_KEY};

const APPEND: &str = "INSERT INTO message (id, time, owners, stanza) VALUES (?, ?, ?, ?)";
const APPEND_EVENTS: &str =
    "INSERT INTO outbox (first, written, events, content) VALUES (?, ?, ?, ?)";

/// Inserts messages with consecutive ids, and returns their rows for the tail.
pub struct Appender<'a> {
    insert: CachedStatement<'a>,
    next: &'a mut MessageId,
    /// The acknowledgements to store in the next message's row. A row of their own would have to be
    /// deleted, which writes its page again.
    pub attached_note: &'a [Pair],
    packed_owners: Vec<u8>,
    /// The last message's time and its formatted text. Most messages of a batch arrive within the
    /// same few milliseconds.
    stamp: Option<(Millis, String)>,
}

impl<'a> Appender<'a> {
    /// `next` advances with each row, even if its insertion fails.
    pub fn new(
        connection: &'a Connection,
        next: &'a mut MessageId,
    ) -> Result<Appender<'a>, SqliteError> {
        Ok(Appender {
            insert: connection.prepare(APPEND)?,
            next,
            attached_note: &[],
            packed_owners: Vec::new(),
            stamp: None,
        })
    }

    pub fn message(&mut self, draft: &NewMessage) -> Result<Row, SqliteError> {
        Ok(Row {
            id: self.add(draft.time, &draft.owners, &draft.stanza)?,
            bytes: draft.stanza.len(),
            owners: draft.owners.clone(),
        })
    }

    /// Adds a row that records acknowledgements. It has no owners, and is deleted when its part of
    /// the tail is indexed.
    pub fn note(&mut self, time: Millis, taken: &[Pair]) -> Result<Row, SqliteError> {
        Ok(Row {
            id: self.add(time, &[], &pack_pairs(taken))?,
            bytes: taken.len(),
            owners: Owners::new(),
        })
    }

    fn add(
        &mut self,
        time: Millis,
        owners: &[Owner],
        stanza: &[u8],
    ) -> Result<MessageId, SqliteError> {
        let id = *self.next;
        self.next.0 += 1;
        self.stamp.take_if(|(last, _)| *last != time);
        let (_, stamp) = self.stamp.get_or_insert_with(|| (time, format_utc(time)));
        self.packed_owners.clear();
        pack_owners(owners, &mut self.packed_owners);
        attach_note(
            std::mem::take(&mut self.attached_note),
            &mut self.packed_owners,
        );
        self.insert
            .execute((id.0 as i64, stamp.as_str(), &self.packed_owners, stanza))?;
        Ok(id)
    }
}

/// Stores all keys of a save. If any is in use, stores none, and returns the save's error.
pub fn append_keys(
    connection: &Connection,
    keys: &[NewKey],
) -> Result<Option<StoreError>, SqliteError> {
    if keys.is_empty() {
        return Ok(None);
    }
    let mut insert = connection.prepare(INSERT_KEY)?;
    let (mut stored, mut used) = (Vec::with_capacity(keys.len()), Vec::new());
    for key in keys {
        let row = (key.hash.0 as i64, &key.value[..], key.expires as i64);
        match insert.execute(row)? {
            0 => used.push(key.hash),
            _ => stored.push(key),
        }
    }
    if used.is_empty() {
        return Ok(None);
    }
    for key in stored {
        connection.execute(DELETE_KEY, params![key.hash.0 as i64, &key.value[..]])?;
    }
    Ok(Some(StoreError::KeysUsed(used)))
}

/// Appends the outbox rows of a commit whose first message is `first`.
pub fn append_events(
    connection: &Connection,
    first: MessageId,
    rows: Vec<PackedRow>,
    now: Millis,
) -> Result<(), SqliteError> {
    for row in rows {
        let values = params![first.0 as i64, format_utc(now), row.events, row.content];
        connection.execute(APPEND_EVENTS, values)?;
    }
    Ok(())
}
