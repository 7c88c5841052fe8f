//! Background maintenance: indexing the tail, deleting unreferenced rows and the data of removed
//! accounts, and updating the full-text index. It runs between commits in *slices*, each a
//! transaction of about a millisecond.

use std::collections::VecDeque;
use std::fmt::Write;
use std::time::{Duration, Instant};

use meerkat_storage::{AccountNumber, MessageId};
use sqlx::SqliteConnection;

use super::delete::{delete_acknowledged, delete_some_of, secure_delete_fast, secure_delete_on};
use super::entries::{INTO_ARCHIVE, INTO_RUNS, INTO_WAITING, Run, runs_of};
use super::packed::{Range, pack_ranges};
use super::text;
use super::unindexed_tail::{Bulk, Entry, UnindexedTail};
use super::write_state::WriteState;

/// The stanza bytes in the tail that make a bulk due regardless of its row count, because startup
/// has to scan the tail.
const BULK_BYTES: usize = 16 << 20;
/// The tail length, in bulks, at which backpressure applies: senders then wait for several slices.
const LONG_TAIL: usize = 4;
/// The maximum number of full-text slices that a search waits for.
const TEXT_SLICES: usize = 16;
/// The duration of a slice, which delays the next commit.
const SLICE_TIME: Duration = Duration::from_millis(1);
/// The duration of a slice while the tail is lagging. Longer slices cost less per row.
const LAGGING_SLICE_TIME: Duration = Duration::from_millis(4);
/// The range of rows per slice. The size is halved or doubled to match `SLICE_TIME`. With fewer
/// rows, disk latency would dominate.
pub const SLICE_ROWS: std::ops::RangeInclusive<usize> = 128..=1024;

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
    pub async fn index_all(
        &mut self,
        connection: &mut SqliteConnection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), sqlx::Error> {
        self.index_soon(write_state.lock().tail());
        while self.filling.is_some() || self.bulk_is_due(write_state.lock().tail()) {
            self.fill(connection, write_state).await?;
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
    pub async fn catch_up_text(
        &mut self,
        connection: &mut SqliteConnection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), sqlx::Error> {
        for _ in 0..TEXT_SLICES {
            if !self.text_is_due(write_state.lock().tail()) {
                break;
            }
            self.fill_text(connection, write_state).await?;
        }
        Ok(())
    }

    async fn fill_text(
        &mut self,
        connection: &mut SqliteConnection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), sqlx::Error> {
        let Some(indexed) = self.text else {
            return Ok(());
        };
        let newest = write_state.lock().tail().newest();
        self.text = Some(text::fill(connection, indexed, newest, self.slice_rows).await?);
        Ok(())
    }

    fn bulk_is_due(&self, tail: &UnindexedTail) -> bool {
        tail.len() >= self.bulk_rows
            || tail.bytes() >= BULK_BYTES
            || (self.is_disk_full && tail.len() > 0)
            || (tail.indexed() < self.index_up_to && tail.len() > 0)
    }

    pub fn is_lagging(&self, tail: &UnindexedTail) -> bool {
        tail.len() >= LONG_TAIL * self.bulk_rows || tail.bytes() >= LONG_TAIL * BULK_BYTES
    }

    /// Runs one slice. Every step is idempotent, so it can be retried after an error.
    pub async fn slice(
        &mut self,
        connection: &mut SqliteConnection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), sqlx::Error> {
        let start = Instant::now();
        if !self.removals.is_empty() {
            secure_delete_on(connection).await?;
        }
        if !self.dead.is_empty() {
            self.sweep(connection).await?;
        } else if self.filling.is_some() || self.bulk_is_due(write_state.lock().tail()) {
            self.fill(connection, write_state).await?;
        } else if let Some(owner) = self.removals.front().copied() {
            // After the bulk, which may have created entries for the owner.
            if delete_some_of(connection, owner, self.slice_rows).await? {
                self.removals.pop_front();
                secure_delete_fast(connection).await?;
            }
        } else if self.text_is_due(write_state.lock().tail()) {
            self.fill_text(connection, write_state).await?;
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

    async fn sweep(&mut self, connection: &mut SqliteConnection) -> Result<(), sqlx::Error> {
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
            let delete = sqlx::query("DELETE FROM message WHERE id BETWEEN ? AND ?");
            delete
                .bind(first as i64)
                .bind(last as i64)
                .execute(&mut *connection)
                .await?;
        } else {
            let ids: Vec<String> = slice
                .iter()
                .flat_map(|range| range.0..=range.1)
                .map(|id| id.to_string())
                .collect();
            let delete =
                sqlx::query("DELETE FROM message WHERE id IN (SELECT value FROM json_each(?))");
            delete
                .bind(format!("[{}]", ids.join(",")))
                .execute(&mut *connection)
                .await?;
        }
        if rest.is_empty() {
            sqlx::query("UPDATE progress SET dead = x''")
                .execute(connection)
                .await?;
        }
        self.dead = rest;
        Ok(())
    }

    async fn fill(
        &mut self,
        connection: &mut SqliteConnection,
        write_state: &parking_lot::Mutex<WriteState>,
    ) -> Result<(), sqlx::Error> {
        let filling = self.filling.get_or_insert_with(|| {
            let bulk = write_state.lock().tail().read_bulk(self.bulk_rows);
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
        let made = INTO_WAITING
            .insert_batch(connection, &bulk.waiting, &mut made.waiting, rows)
            .await?
            || INTO_ARCHIVE
                .insert_batch(connection, &bulk.archive, &mut made.archive, rows)
                .await?
            || INTO_RUNS
                .insert_batch(connection, runs, &mut made.runs, rows)
                .await?;
        if made {
            return Ok(());
        }
        if self.keeps_all_acks {
            delete_all_acknowledged(connection, write_state).await?;
        }
        // The previous bulk's remaining ranges still have to be deleted.
        let dead: Vec<Range> = self.dead.iter().chain(&bulk.dead).copied().collect();
        sqlx::query("UPDATE progress SET indexed = ?, dead = ?")
            .bind(bulk.end.0 as i64)
            .bind(pack_ranges(&dead))
            .execute(connection)
            .await?;
        write_state.lock().indexed(bulk);
        self.dead = dead.into();
        self.filling = None;
        Ok(())
    }
}

async fn delete_all_acknowledged(
    connection: &mut SqliteConnection,
    write_state: &parking_lot::Mutex<WriteState>,
) -> Result<(), sqlx::Error> {
    loop {
        let pairs = write_state.lock().acks(*SLICE_ROWS.end());
        if pairs.is_empty() {
            return Ok(());
        }
        let deleted = delete_acknowledged(connection, &pairs).await;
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
