//! Appends any number of messages with one statement. The variable data is packed into two
//! parameters, so the statement is prepared once and each commit costs one driver call.
//!
//! ```text
//! data     for each message   time (24 bytes of ISO 8601), owners, stanza
//! places   a JSON array with a number for each message:
//!          start in data, from 1 (31 bits) | length of owners (10 bits) | length of stanza (22 bits)
//! ```
//!
//! The limits on a draft keep its lengths within these bit widths. An owner takes at most 18 bytes.

use futures_util::TryStreamExt;
use meerkat_base::time::Millis;
use meerkat_storage::outbox::PackedRow;
use meerkat_storage::{MessageId, NewMessage, Owner};
use sqlx::{Connection, Executor, SqliteConnection};
use xmpp_core::date::format_utc;

use super::packed::{Pair, pack_owners, pack_pairs};

const TIME_BYTES: usize = "2026-11-21T11:50:00.123Z".len();
/// The packed size of a sender and a recipient.
const USUAL_OWNERS_BYTES: usize = 2 * 18;
/// The usual length of a number in `places`, with its comma.
const PLACE_BYTES: usize = 17;

/// `OFFSET` prevents SQLite from flattening the subquery, which would parse each number again for
/// each of its six uses.
macro_rules! append {
    () => {
        "INSERT INTO message (id, time, owners, stanza) SELECT
        ?1 + key,
        CAST(substr(?2, value >> 32, 24) AS TEXT),
        substr(?2, (value >> 32) + 24, (value >> 22) & 1023),
        substr(?2, (value >> 32) + 24 + ((value >> 22) & 1023), value & 4194303)
        FROM (SELECT key, value FROM json_each(?3) LIMIT -1 OFFSET 0)"
    };
}

const APPEND: &str = append!();

/// Appends messages and one outbox row atomically, still in one call. After an error in the middle,
/// the writer discards its connection, which aborts the transaction.
const APPEND_WITH_EVENTS: &str = concat!(
    "BEGIN IMMEDIATE; ",
    append!(),
    "; INSERT INTO outbox (first, written, events, content) VALUES (?1, ?4, ?5, ?6); COMMIT"
);

const APPEND_EVENTS: &str =
    "INSERT INTO outbox (first, written, events, content) VALUES (?, ?, ?, ?)";

/// The messages of one commit.
pub struct Batch {
    first: MessageId,
    count: u64,
    data: Vec<u8>,
    places: String,
    /// The last message's time and its formatted text. Most messages of a batch arrive within the
    /// same few milliseconds.
    stamp: Option<(Millis, String)>,
}

impl Batch {
    /// Creates a batch with room for this many messages, whose stanzas total `bytes`.
    pub fn with_capacity(first: MessageId, messages: usize, bytes: usize) -> Batch {
        let mut places = String::with_capacity((messages + 1) * PLACE_BYTES);
        places.push('[');
        Batch {
            first,
            count: 0,
            data: Vec::with_capacity(bytes + messages * (TIME_BYTES + USUAL_OWNERS_BYTES)),
            places,
            stamp: None,
        }
    }

    pub fn push(&mut self, draft: &NewMessage) -> MessageId {
        self.add(draft.time, &draft.owners, &draft.stanza)
    }

    /// Adds a row that records acknowledgements. It has no owners, and is deleted when its part of
    /// the tail is indexed.
    pub fn push_note(&mut self, time: Millis, taken: &[Pair]) -> MessageId {
        self.add(time, &[], &pack_pairs(taken))
    }

    fn add(&mut self, time: Millis, owners: &[Owner], stanza: &[u8]) -> MessageId {
        let start = self.data.len();
        self.stamp.take_if(|(last, _)| *last != time);
        let (_, stamp) = self.stamp.get_or_insert_with(|| (time, format_utc(time)));
        self.data.extend_from_slice(stamp.as_bytes());
        debug_assert_eq!(self.data.len() - start, TIME_BYTES);
        pack_owners(owners, &mut self.data);
        let owners_len = self.data.len() - start - TIME_BYTES;
        self.data.extend_from_slice(stanza);
        let place = (start as u64 + 1) << 32 | (owners_len as u64) << 22 | stanza.len() as u64;
        if self.count > 0 {
            self.places.push(',');
        }
        self.places.push_str(itoa::Buffer::new().format(place));
        let id = MessageId(self.first.0 + self.count);
        self.count += 1;
        id
    }

    /// Returns the first id after this batch.
    pub fn end(&self) -> MessageId {
        MessageId(self.first.0 + self.count)
    }

    /// Appends the batch. It is durable when this returns, unless it is part of a transaction.
    pub async fn append(mut self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
        if self.count == 0 {
            return Ok(());
        }
        self.places.push(']');
        let append = sqlx::query(APPEND)
            .bind(self.first.0 as i64)
            .bind(self.data)
            .bind(self.places);
        // A single statement is complete once its result arrives. `execute` would also wait for the
        // end of the results, which costs another wake-up from the driver's thread.
        connection.fetch_many(append).try_next().await.map(drop)
    }

    /// Appends the batch and its outbox rows atomically. Must not be called inside a transaction.
    pub async fn append_with_events(
        mut self,
        connection: &mut SqliteConnection,
        mut rows: Vec<PackedRow>,
    ) -> Result<(), sqlx::Error> {
        let now = format_utc(super::writer::time());
        match rows.pop() {
            None => self.append(connection).await,
            Some(row) if rows.is_empty() && self.count > 0 => {
                self.places.push(']');
                let append = sqlx::query(APPEND_WITH_EVENTS)
                    .bind(self.first.0 as i64)
                    .bind(self.data);
                let append = append
                    .bind(self.places)
                    .bind(now)
                    .bind(row.events)
                    .bind(row.content);
                append.execute(connection).await.map(|_| ())
            }
            Some(row) => {
                rows.push(row);
                let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await?;
                let first = self.first;
                self.append(&mut transaction).await?;
                append_events(&mut transaction, first, rows, super::writer::time()).await?;
                transaction.commit().await
            }
        }
    }

    pub fn first(&self) -> MessageId {
        self.first
    }
}

/// Appends outbox rows. Must be called inside a transaction.
pub async fn append_events(
    connection: &mut SqliteConnection,
    first: MessageId,
    rows: Vec<PackedRow>,
    now: Millis,
) -> Result<(), sqlx::Error> {
    for row in rows {
        let now = format_utc(now);
        let append = sqlx::query(APPEND_EVENTS).bind(first.0 as i64).bind(now);
        append
            .bind(row.events)
            .bind(row.content)
            .execute(&mut *connection)
            .await?;
    }
    Ok(())
}
