//! Background maintenance: indexing the tail, deleting unreferenced rows and the data of removed
//! accounts, and updating the full-text index. It runs between commits in *slices*, each a
//! transaction of about a millisecond.
//!
//! A bulk of entries is not synced. The next commit of a message makes it durable, and after a
//! crash the missing entries are rebuilt from `progress.indexed` onward.

use std::collections::VecDeque;
use std::fmt::Write;
use std::time::{Duration, Instant};

use meerkat_storage::{AccountNumber, MessageId};
use rusqlite::params;

use super::connection::Connection;
use super::delete::{delete_acknowledged, delete_some_of, secure_delete_fast, secure_delete_on};
use super::entries::{INTO_ARCHIVE, INTO_RUNS, INTO_WAITING, Run, runs_of};
use super::failure::SqliteError;
use super::packed::{Range, pack_ranges};
use super::text;
use super::unindexed_tail::{Bulk, Entry, UnindexedTail};
use super::write_state::WriteState;

/// The stanza bytes in the tail that make a bulk due regardless of its row count, because startup
/// has to scan the tail.
const BULK_BYTES: usize = 16 << 20;
/// A bulk rewrites about two pages for each archive, however few entries it adds there. It
/// therefore grows by its basic size each time that this number of archives doubles, up to
/// `MAX_BULK_SCALE` times that size.
const ARCHIVES_PER_BULK: usize = 64;
const MAX_BULK_SCALE: usize = 8;
/// The excess of the tail over a bulk, in basic sizes, at which backpressure applies: senders then
/// wait for several slices.
const MAX_BACKLOG: usize = 3;
/// The maximum number of full-text slices that a search waits for.
const TEXT_SLICES: usize = 16;
/// The duration of a slice, which delays the next commit.
const SLICE_TIME: Duration = Duration::from_millis(1);
/// The duration of a slice while the tail is lagging. Longer slices cost less per row.
const LAGGING_SLICE_TIME: Duration = Duration::from_millis(4);
/// The range of rows per slice. The size is halved or doubled to match `SLICE_TIME`. With fewer
/// rows, disk latency would dominate.
const SLICE_ROWS: std::ops::RangeInclusive<usize> = 128..=1024;

pub struct Maintenance {
    filling: Option<BulkInProgress>,
    /// The id ranges still to be deleted. They stay in `progress.dead` until the last is done.
    dead: VecDeque<Range>,
    removals: VecDeque<AccountNumber>,
    slice_rows: usize,
    bulk_rows: usize,
    /// The disk is full, so dead rows in the tail must be deleted however few they are.
    pub is_disk_full: bool,
    /// Whether acknowledged entries are deleted before their notes leave the tail, so that no crash
    /// loses an acknowledgement.
    pub keeps_all_acks: bool,
    /// The tail must be indexed up to this id, however short it is.
    index_up_to: MessageId,
    /// The last id in the full-text index, or `None` if full-text search is disabled.
    text: Option<MessageId>,
}

/// A bulk, and the progress of inserting it.
struct BulkInProgress {
    bulk: Bulk,
    runs: Vec<Run>,
    inserted: InsertedRows,
}

#[derive(Default)]
struct InsertedRows {
    waiting: usize,
    archive: usize,
    runs: usize,
}

impl Maintenance {
    pub fn new(
        dead: Vec<Range>,
        removals: Vec<AccountNumber>,
        text: Option<MessageId>,
        bulk_rows: usize,
    ) -> Maintenance {
        Maintenance {
            filling: None,
            dead: dead.into(),
            removals: removals.into(),
            slice_rows: 256,
            bulk_rows: bulk_rows.max(1),
            is_disk_full: false,
            keeps_all_acks: false,
            index_up_to: MessageId(0),
            text,
        }
    }

    /// Schedules the deletion of a removed account's data, including its rows in the tail, however
    /// short that is.
    pub fn removed(&mut self, owner: AccountNumber, tail: &UnindexedTail) {
        self.removals.push_back(owner);
        self.index_soon(tail);
    }

    /// Schedules the indexing of the tail, however short it is.
    pub fn index_soon(&mut self, tail: &UnindexedTail) {
        self.index_up_to = tail.newest();
    }

    /// Indexes the whole tail at once, for rare operations that read only entries.
    pub fn index_all(
        &mut self,
        connection: &mut Connection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), SqliteError> {
        self.index_soon(write_state.lock().tail());
        while self.filling.is_some() || self.bulk_is_due(write_state.lock().tail()) {
            self.fill(connection, write_state)?;
        }
        Ok(())
    }

    /// Returns whether a slice is due.
    pub fn is_due(&self, tail: &UnindexedTail) -> bool {
        self.filling.is_some()
            || !self.dead.is_empty()
            || !self.removals.is_empty()
            || self.bulk_is_due(tail)
            || self.text_is_due(tail)
    }

    fn text_is_due(&self, tail: &UnindexedTail) -> bool {
        self.text.is_some_and(|indexed| indexed < tail.newest())
    }

    /// Indexes recently saved messages before a search, up to `TEXT_SLICES` slices. A larger
    /// backlog, as just after enabling the feature, becomes searchable later.
    pub fn catch_up_text(
        &mut self,
        connection: &mut Connection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), SqliteError> {
        for _ in 0..TEXT_SLICES {
            if !self.text_is_due(write_state.lock().tail()) {
                break;
            }
            self.fill_text(connection, write_state)?;
        }
        Ok(())
    }

    fn fill_text(
        &mut self,
        connection: &mut Connection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), SqliteError> {
        let Some(indexed) = self.text else {
            return Ok(());
        };
        let newest = write_state.lock().tail().newest();
        self.text = Some(text::fill(connection, indexed, newest, self.slice_rows)?);
        Ok(())
    }

    fn bulk_is_due(&self, tail: &UnindexedTail) -> bool {
        self.basic_bulks(tail) >= bulk_scale(tail)
            || (self.is_disk_full && tail.len() > 0)
            || (tail.indexed() < self.index_up_to && tail.len() > 0)
    }

    pub fn is_lagging(&self, tail: &UnindexedTail) -> bool {
        self.basic_bulks(tail) >= bulk_scale(tail) + MAX_BACKLOG
    }

    /// Returns the length of the tail, in bulks of the basic size.
    fn basic_bulks(&self, tail: &UnindexedTail) -> usize {
        (tail.len() / self.bulk_rows).max(tail.bytes() / BULK_BYTES)
    }

    /// Runs one slice. Every step is idempotent, so it can be retried after an error.
    pub fn slice(
        &mut self,
        connection: &mut Connection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), SqliteError> {
        let start = Instant::now();
        if !self.removals.is_empty() {
            secure_delete_on(connection)?;
        }
        if !self.dead.is_empty() {
            self.sweep(connection)?;
        } else if self.filling.is_some() || self.bulk_is_due(write_state.lock().tail()) {
            self.fill(connection, write_state)?;
        } else if let Some(owner) = self.removals.front().copied() {
            // After the bulk, which may have created entries for the owner.
            if delete_some_of(connection, owner, self.slice_rows)? {
                self.removals.pop_front();
                secure_delete_fast(connection)?;
            }
        } else if self.text_is_due(write_state.lock().tail()) {
            self.fill_text(connection, write_state)?;
        }
        let time = start.elapsed();
        let rows = self.slice_rows;
        let limit = if self.is_lagging(write_state.lock().tail()) {
            LAGGING_SLICE_TIME
        } else {
            SLICE_TIME
        };
        let rows = if time > limit {
            rows / 2
        } else if time < limit / 2 {
            rows * 2
        } else {
            rows
        };
        self.slice_rows = rows.clamp(*SLICE_ROWS.start(), *SLICE_ROWS.end());
        Ok(())
    }

    fn sweep(&mut self, connection: &Connection) -> Result<(), SqliteError> {
        let mut slice: Vec<Range> = Vec::new();
        let mut room = self.slice_rows as u64;
        let mut rest = self.dead.clone();
        while let Some((first, last)) = rest.pop_front() {
            let end = last.min(first.saturating_add(room - 1));
            slice.push((first, end));
            room -= end - first + 1;
            if end < last {
                rest.push_front((end + 1, last));
            }
            if room == 0 {
                break;
            }
        }
        if let [(first, last)] = slice[..] {
            connection.execute(
                "DELETE FROM message WHERE id BETWEEN ? AND ?",
                params![first as i64, last as i64],
            )?;
        } else {
            let ids: Vec<String> = slice
                .iter()
                .flat_map(|range| range.0..=range.1)
                .map(|id| id.to_string())
                .collect();
            connection.execute(
                "DELETE FROM message WHERE id IN (SELECT value FROM json_each(?))",
                params![format!("[{}]", ids.join(","))],
            )?;
        }
        if rest.is_empty() {
            connection.execute("UPDATE progress SET dead = x''", &[])?;
        }
        self.dead = rest;
        Ok(())
    }

    fn fill(
        &mut self,
        connection: &mut Connection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), SqliteError> {
        let filling = self.filling.get_or_insert_with(|| {
            let rows = self
                .bulk_rows
                .saturating_mul(bulk_scale(write_state.lock().tail()));
            let bulk = write_state.lock().tail().read_bulk(rows);
            BulkInProgress {
                runs: runs_of(&bulk.archive),
                bulk,
                inserted: InsertedRows::default(),
            }
        });
        let BulkInProgress {
            bulk,
            runs,
            inserted: made,
        } = filling;
        let rows = self.slice_rows;
        let made = INTO_WAITING.insert_batch(connection, &bulk.waiting, &mut made.waiting, rows)?
            || INTO_ARCHIVE.insert_batch(connection, &bulk.archive, &mut made.archive, rows)?
            || INTO_RUNS.insert_batch(connection, runs, &mut made.runs, rows)?;
        if made {
            return Ok(());
        }
        if self.keeps_all_acks {
            delete_all_acknowledged(connection, write_state)?;
        }
        // The previous bulk's remaining ranges still have to be deleted.
        let dead: Vec<Range> = self.dead.iter().chain(&bulk.dead).copied().collect();
        connection.execute(
            "UPDATE progress SET indexed = ?, dead = ?",
            params![bulk.end.0 as i64, pack_ranges(&dead)],
        )?;
        write_state.lock().indexed(bulk);
        self.dead = dead.into();
        self.filling = None;
        Ok(())
    }
}

fn bulk_scale(tail: &UnindexedTail) -> usize {
    let doublings = (tail.archives() / ARCHIVES_PER_BULK).max(1).ilog2();
    MAX_BULK_SCALE.min(1 + doublings as usize)
}

fn delete_all_acknowledged(
    connection: &mut Connection,
    write_state: &parking_lot::Mutex<WriteState>,
) -> Result<(), SqliteError> {
    loop {
        let pairs = write_state.lock().acks(*SLICE_ROWS.end());
        if pairs.is_empty() {
            return Ok(());
        }
        let deleted = delete_acknowledged(connection, &pairs);
        let written = if deleted.is_ok() { &pairs[..] } else { &[] };
        let existed = deleted.as_deref().unwrap_or_default();
        write_state.lock().deleted(written, existed);
        deleted?;
    }
}

/// Encodes entries as `[[owner,id,flag,peer],...]`.
pub fn json(entries: impl Iterator<Item = Entry>) -> String {
    let mut text = String::from("[");
    for entry in entries {
        let comma = if text.len() == 1 { "" } else { "," };
        let flag = u8::from(entry.flag);
        // Writing to a string cannot fail.
        let _ = write!(
            text,
            "{comma}[{},{},{flag},{}]",
            entry.owner.0, entry.id.0, entry.peer.0 as i64
        );
    }
    text.push(']');
    text
}

#[cfg(test)]
mod tests {
    use meerkat_storage::Owner;

    use super::*;
    use crate::sqlite::unindexed_tail::Row;

    fn rows_until_due(archives: u64) -> usize {
        let maintenance = Maintenance::new(Vec::new(), Vec::new(), None, 8192);
        let mut tail = UnindexedTail::default();
        while !maintenance.is_due(&tail) {
            let id = MessageId(tail.newest().0 + 1);
            let mut owner = Owner::queued(AccountNumber(id.0 % archives));
            owner.role.archived = true;
            tail.push(Row {
                id,
                bytes: 100,
                owners: [owner].into_iter().collect(),
            });
        }
        assert!(!maintenance.is_lagging(&tail));
        tail.len()
    }

    #[test]
    fn bulks_grow_with_the_number_of_archives_up_to_a_limit() {
        assert_eq!(
            [60, 200, 50_000].map(rows_until_due),
            [8192, 16_384, 65_536]
        );
    }
}
