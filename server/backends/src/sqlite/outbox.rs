//! The event outbox table. Rows are written with the messages, and read by the relay to the event
//! stream.

use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_storage::outbox::{OutboxGate, PackedRow, Packer, WriteEvents};
use meerkat_storage::*;
use rusqlite::params;
use xmpp_core::date::format_utc;

use super::Sqlite;
use super::connection::Connection;
use super::delete::parsed;
use super::failure::{SqliteError, WriteFailure};
use super::open::Options;
use super::read::millis;

/// Selects the sizes of the oldest rows after a position: ?1 position, ?2 limit.
pub const SIZES: &str = "SELECT json_group_array(json_array(place, size))
    FROM (SELECT place, length(content) AS size FROM outbox WHERE place > ?1 ORDER BY place LIMIT ?2)";
/// Selects the rows after ?1, up to ?2.
pub const ROWS: &str =
    "SELECT place, first, content FROM outbox WHERE place > ?1 AND place <= ?2 ORDER BY place";

const SIZE: &str = "SELECT count(*), coalesce(sum(length(content)), 0), min(written) FROM outbox";

/// Measures the rows after a position.
pub const SIZE_AFTER: &str =
    "SELECT count(*), coalesce(sum(length(content)), 0), min(written) FROM outbox WHERE place > ?";
/// Selects the lowest ?2 positions up to ?1.
pub const POSITIONS: &str = "SELECT place FROM outbox WHERE place <= ?1 ORDER BY place LIMIT ?2";
const END: &str = "SELECT place FROM outbox ORDER BY place DESC LIMIT 1";

/// Counts the existing rows, events and bytes for a JSON array of positions.
pub const FOUND: &str =
    "SELECT count(*), coalesce(sum(events), 0), coalesce(sum(length(content)), 0)
    FROM outbox WHERE place IN (SELECT value FROM json_each(?))";
pub const DELETE: &str = "DELETE FROM outbox WHERE place IN (SELECT value FROM json_each(?))";

/// Selects, among the oldest ?3 rows, those that add up to ?1 bytes and those written before ?2.
const TO_DISCARD: &str = "SELECT json_group_array(place) FROM (
        SELECT place, written, sum(size) OVER (ORDER BY place) - size AS older
        FROM (SELECT place, written, length(content) AS size FROM outbox ORDER BY place LIMIT ?3)
    ) WHERE older < ?1 OR written < ?2";

const OLDEST: &str = "SELECT written FROM outbox ORDER BY place LIMIT 1";

/// The events of one commit, if an event stream is configured.
pub struct Events {
    gate: Option<Arc<OutboxGate>>,
    is_enabled: bool,
    has_messages: bool,
    /// The time of a replicated entry. Other commits read the clock.
    time: Option<Millis>,
    packer: Packer,
    rows: u64,
    bytes: u64,
}

impl Events {
    pub fn of(options: &Options) -> Events {
        Events {
            gate: options.outbox.clone(),
            is_enabled: options.outbox.is_some(),
            has_messages: options
                .outbox
                .as_deref()
                .is_some_and(OutboxGate::records_messages),
            time: None,
            packer: Packer::default(),
            rows: 0,
            bytes: 0,
        }
    }

    /// Returns the events of a log entry, which depend on its proposer and not on this node.
    pub fn replicated(options: &Options, is_enabled: bool, time: Millis) -> Events {
        Events {
            is_enabled,
            has_messages: is_enabled,
            time: Some(time),
            ..Events::of(options)
        }
    }

    pub fn time(&self) -> Millis {
        self.time.unwrap_or_else(super::writer::time)
    }

    pub fn message(&mut self, offset: u64, draft: &NewMessage) {
        if self.has_messages {
            self.packer.message(offset, draft);
        }
    }

    pub fn write(&mut self, events: Option<WriteEvents>) {
        if let (true, Some(events)) = (self.is_enabled, events) {
            self.packer.write(&events);
        }
    }

    /// Returns the rows to write with the commit.
    pub fn finish(&mut self) -> Vec<PackedRow> {
        let rows = std::mem::take(&mut self.packer).finish();
        self.rows = rows.len() as u64;
        self.bytes = rows.iter().map(|row| row.content.len() as u64).sum();
        rows
    }

    /// Updates the outbox gate after the commit: adds the new rows, and subtracts those that
    /// `outcomes` report as deleted.
    pub fn committed(self, outcomes: &[Result<WriteResult, StoreError>]) {
        self.committed_with(outcomes.iter().filter_map(|outcome| match outcome {
            Ok(WriteResult::Deleted(deleted)) => Some(deleted),
            _ => None,
        }));
    }

    /// Like `committed`, given only the deletions.
    pub fn committed_with<'a>(self, deletions: impl Iterator<Item = &'a OutboxDeletion>) {
        let Some(gate) = self.gate else { return };
        gate.record_added(self.rows, self.bytes);
        deletions.for_each(|deleted| gate.record_deleted(deleted.rows, deleted.bytes));
    }
}

/// Initialises the outbox gate at startup from the rows that remain.
pub fn init_gate(connection: &Connection, options: &Options) -> Result<(), SqliteError> {
    let Some(gate) = &options.outbox else {
        return Ok(());
    };
    let (rows, bytes, _): (i64, i64, Option<String>) = connection.one(SIZE, &[])?;
    gate.set(&OutboxSize {
        rows: rows as u64,
        bytes: bytes as u64,
        oldest: None,
    });
    Ok(())
}

/// Deletes delivered rows. Must be called inside a transaction.
pub fn confirm(
    connection: &Connection,
    places: &[OutboxPosition],
) -> Result<WriteResult, WriteFailure> {
    let places: Vec<u64> = places.iter().map(|place| place.0).collect();
    delete(connection, &serde_json::json!(places).to_string())
}

/// Deletes the oldest rows by size or age. Must be called inside a transaction.
pub fn discard(
    connection: &Connection,
    bytes: u64,
    before: Millis,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    let bytes = i64::try_from(bytes).unwrap_or(i64::MAX);
    let places: String = connection.one(TO_DISCARD, params![bytes, format_utc(before), limit])?;
    delete(connection, &places)
}

fn delete(connection: &Connection, places: &str) -> Result<WriteResult, WriteFailure> {
    let (rows, events, bytes): (i64, i64, i64) = connection.one(FOUND, params![places])?;
    connection.execute(DELETE, params![places])?;
    let deleted = OutboxDeletion {
        rows: rows as u64,
        events: events as u64,
        bytes: bytes as u64,
    };
    Ok(WriteResult::Deleted(deleted))
}

impl Outbox for Sqlite {
    fn outbox<'a>(
        &'a self,
        after: OutboxPosition,
        bytes: u64,
        rows: u32,
    ) -> StoreFut<'a, Vec<OutboxRow>> {
        Box::pin(async move {
            let sizes: Option<(String,)> = self
                .readers
                .read(move |connection| connection.optional(SIZES, params![after.0 as i64, rows]))
                .await?;
            let sizes = sizes.map_or_else(
                || Ok(Vec::new()),
                |(json,)| parsed::<Vec<(u64, u64)>>(&json),
            );
            let sizes = sizes.map_err(|error| self.context.error(&error))?;
            let mut together = 0;
            let fitting = sizes.into_iter().take_while(|(_, size)| {
                let fits = together < bytes;
                together += size;
                fits
            });
            let Some((last, _)) = fitting.last() else {
                return Ok(Vec::new());
            };
            let rows: Vec<(i64, i64, Vec<u8>)> = self
                .readers
                .read(move |connection| connection.all(ROWS, params![after.0 as i64, last as i64]))
                .await?;
            let row = |(place, first, content): (i64, i64, Vec<u8>)| OutboxRow {
                position: OutboxPosition(place as u64),
                first: MessageId(first as u64),
                content: content.into(),
            };
            Ok(rows.into_iter().map(row).collect())
        })
    }

    fn outbox_size<'a>(&'a self) -> StoreFut<'a, OutboxSize> {
        Box::pin(async move {
            let Some(gate) = &self.gate else {
                return self.outbox_size_after(OutboxPosition(0)).await;
            };
            // This process applies every write, so the gate's counts are exact and no table scan is
            // needed.
            let oldest: Option<(String,)> = self
                .readers
                .read(|connection| connection.optional(OLDEST, &[]))
                .await?;
            let oldest = oldest
                .map(|(time,)| millis(&time, &self.context))
                .transpose()?;
            let (rows, bytes) = gate.estimated_size();
            Ok(OutboxSize {
                rows,
                bytes,
                oldest,
            })
        })
    }

    fn outbox_size_after<'a>(&'a self, after: OutboxPosition) -> StoreFut<'a, OutboxSize> {
        Box::pin(async move {
            let row: Option<(i64, i64, Option<String>)> = self
                .readers
                .read(move |connection| connection.optional(SIZE_AFTER, params![after.0 as i64]))
                .await?;
            let (rows, bytes, oldest) = row.unwrap_or_default();
            let oldest = oldest.map(|time| millis(&time, &self.context));
            Ok(OutboxSize {
                rows: rows as u64,
                bytes: bytes as u64,
                oldest: oldest.transpose()?,
            })
        })
    }

    fn outbox_positions<'a>(
        &'a self,
        up_to: OutboxPosition,
        limit: u32,
    ) -> StoreFut<'a, Vec<OutboxPosition>> {
        Box::pin(async move {
            let rows: Vec<(i64,)> = self
                .readers
                .read(move |connection| connection.all(POSITIONS, params![up_to.0 as i64, limit]))
                .await?;
            let position = |(place,): (i64,)| OutboxPosition(place as u64);
            Ok(rows.into_iter().map(position).collect())
        })
    }

    fn outbox_end<'a>(&'a self) -> StoreFut<'a, OutboxPosition> {
        Box::pin(async move {
            let row: Option<(i64,)> = self
                .readers
                .read(|connection| connection.optional(END, &[]))
                .await?;
            Ok(OutboxPosition(row.map_or(0, |(place,)| place as u64)))
        })
    }
}
