//! The part of the writer that runs on its thread: the connection and its transactions.

use std::collections::HashSet;
use std::sync::Arc;

use meerkat_storage::{AccountNumber, MessageId, StoreError, WriteResult};
use parking_lot::Mutex;
use rusqlite::params;
use xmpp_core::date::format_utc;

use super::{ACK_BATCH_SIZE, SaveRequest, time};
use crate::sqlite::append::{Appender, append_events, append_keys};
use crate::sqlite::apply::{Change, apply};
use crate::sqlite::connection::Connection;
use crate::sqlite::delete::{delete_acknowledged, secure_delete_fast, secure_delete_on};
use crate::sqlite::failure::{ErrorContext, SqliteError};
use crate::sqlite::load::load;
use crate::sqlite::logouts::{self, Logout};
use crate::sqlite::maintenance::Maintenance;
use crate::sqlite::open::Options;
use crate::sqlite::outbox::{self, Events};
use crate::sqlite::packed::Pair;
use crate::sqlite::replica::{self, ReplicaState};
use crate::sqlite::text;
use crate::sqlite::unindexed_tail::Row;
use crate::sqlite::wal::Wal;
use crate::sqlite::write_state::WriteState;

/// The estimated WAL growth per maintenance slice. Entries go to pages all over the file.
const SLICE_BYTES: usize = 512 << 10;
/// The estimated WAL growth per logout. A page holds many accounts, but those that log out together
/// are scattered.
const LOGOUT_BYTES: usize = 2 << 10;
/// The cache is small (in KiB), because a commit that has rebalanced a b-tree scans all of it. The
/// limits of commits and slices also limit the statement journals and temporary tables.
const SETTINGS: &str = "PRAGMA cache_size = -4000; PRAGMA temp_store = MEMORY";

/// The most acknowledgements that are attached to a message, and so take space as long as it does.
const MAX_ATTACHED_ACKS: usize = 32;

pub const OLDEST_OF_TAIL: &str =
    "SELECT time FROM message WHERE id > ? AND length(owners) > 0 ORDER BY id LIMIT 1";

pub struct Committer {
    pub(super) options: Options,
    pub(super) context: ErrorContext,
    /// `None` while it is in use, and after an error.
    connection: Option<Connection>,
    pub state: Arc<Mutex<WriteState>>,
    pub replica: Arc<Mutex<Option<ReplicaState>>>,
    /// The id of the next message. It never decreases, even after an error or a deletion: rows
    /// after the indexed id are never deleted, and a restart continues after both.
    pub(super) next: MessageId,
    pub(super) maintenance: Maintenance,
    pub(super) log: Wal,
}

/// The time at which a transaction becomes durable.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Durability {
    /// Before it returns. A replica relies on the Raft log instead.
    Immediate,
    /// With the next immediate one, because the WAL preserves order. This suits work that is redone
    /// after a crash.
    Deferred,
}

/// The result of a commit.
pub(super) struct Committed {
    /// The id of the first message. The others follow without gaps.
    pub first: MessageId,
    pub outcomes: Vec<Result<WriteResult, StoreError>>,
    /// The accounts of the logouts that no longer exist.
    pub gone: HashSet<AccountNumber>,
}

impl Committer {
    /// Loads the state of an open file.
    pub fn load(
        options: Options,
        context: ErrorContext,
        mut connection: Connection,
    ) -> Result<Committer, StoreError> {
        let error = |error: SqliteError| context.error(&error);
        replica::state::add_columns(&connection).map_err(error)?;
        let replica = replica::state::read(&connection).map_err(error)?;
        let start = load(&mut connection, &context)?;
        outbox::init_gate(&connection, &options).map_err(error)?;
        let text = text::set_up(&mut connection, options.full_text, &context)?;
        let mut maintenance = Maintenance::new(start.dead, start.removals, text, options.bulk_rows);
        maintenance.keeps_all_acks = options.is_replica;
        let mut log = Wal::start(connection.page_bytes().map_err(error)?)?;
        Ok(Committer {
            connection: Some(prepared(connection, &options, &mut log).map_err(error)?),
            options,
            context,
            state: Arc::new(Mutex::new(WriteState::new(start.tail))),
            replica: Arc::new(Mutex::new(replica)),
            next: start.next,
            maintenance,
            log,
        })
    }

    /// Runs `work` on the connection. An error discards the connection along with its settings, so
    /// the writer recovers as soon as the cause is removed.
    pub fn with_connection<T>(
        &mut self,
        durability: Durability,
        work: impl FnOnce(&mut Committer, &mut Connection) -> Result<T, SqliteError>,
    ) -> Result<T, SqliteError> {
        let result = self.take_connection(durability).and_then(|mut connection| {
            let value = work(self, &mut connection)?;
            self.connection = Some(connection);
            Ok(value)
        });
        result.inspect_err(|error| self.log.failed(error))
    }

    /// Returns whether a short note needs no row of its own.
    pub(super) fn attaches_notes(&self) -> bool {
        self.connection
            .as_ref()
            .is_some_and(|connection| connection.writes_compact_rows)
    }

    /// Commits messages, changes, logouts and a note of acknowledgements atomically.
    pub(super) fn commit(
        &mut self,
        connection: &mut Connection,
        savings: &mut [SaveRequest],
        changes: Vec<Change>,
        mut notes: &[Pair],
        logouts: &[Logout],
    ) -> Result<Committed, SqliteError> {
        self.update_indexes(connection, &changes)?;
        let purges = changes
            .iter()
            .any(|change| change.purges_before().is_some());
        if purges || changes.iter().any(Change::removes_account) {
            secure_delete_on(connection)?;
        }
        let (first, now) = (self.next, time());
        let mut transaction = connection.begin()?;
        for saving in &mut *savings {
            self.log.wrote_keys(saving.keys.len());
            saving.refusal = append_keys(&transaction, &saving.keys)?;
            if saving.refusal.is_some() {
                saving.drafts.clear();
            }
        }
        let drafts = || savings.iter().flat_map(|saving| &saving.drafts);
        let mut events = Events::of(&self.options);
        for (offset, draft) in drafts().enumerate() {
            events.message(offset as u64, draft);
        }
        let mut removed = Vec::new();
        let mut rows = Vec::with_capacity(drafts().count() + 1);

        let outcomes = apply(
            &mut transaction,
            &self.context,
            changes,
            &mut removed,
            &mut events,
        )?;
        let mut appender = Appender::new(&transaction, &mut self.next)?;
        for draft in drafts() {
            if transaction.writes_compact_rows && notes.len() <= MAX_ATTACHED_ACKS {
                appender.attached_note = std::mem::take(&mut notes);
            }
            rows.push(appender.message(draft)?);
        }
        if !notes.is_empty() {
            rows.push(appender.note(now, notes)?);
        }
        drop(appender);
        let gone = match logouts {
            [] => HashSet::new(),
            _ => self.write_logouts(&transaction, logouts)?,
        };
        append_events(&transaction, first, events.finish(), now)?;
        transaction.commit()?;

        if purges {
            // The writes are committed, so this must not fail them.
            let _ = secure_delete_fast(connection);
        }
        events.committed(&outcomes);
        self.record_committed(rows, &removed);
        Ok(Committed {
            first,
            outcomes,
            gone,
        })
    }

    /// Updates the in-memory state with the committed rows and the removed accounts.
    pub(super) fn record_committed(&mut self, rows: Vec<Row>, removed: &[AccountNumber]) {
        self.log.wrote(rows.iter().map(|row| row.bytes).sum());
        let mut write_state = self.state.lock();
        for owner in removed {
            write_state.remove_owner(*owner);
            self.maintenance.removed(*owner, write_state.tail());
        }
        rows.into_iter().for_each(|row| write_state.saved(row));
    }

    /// Returns the accounts that no longer exist.
    pub(super) fn write_logouts(
        &mut self,
        connection: &Connection,
        logouts: &[Logout],
    ) -> Result<HashSet<AccountNumber>, SqliteError> {
        self.log.wrote(logouts.len() * LOGOUT_BYTES);
        logouts::write(connection, logouts)
    }

    /// Deletes a batch of acknowledged entries.
    pub(super) fn delete_acks(&mut self, connection: &mut Connection) -> Result<(), SqliteError> {
        let pairs = self.state.lock().acks(ACK_BATCH_SIZE);
        let deleted = delete_acknowledged(connection, &pairs);
        let written = if deleted.is_ok() { &pairs[..] } else { &[] };
        let existed = deleted.as_deref().unwrap_or_default();
        self.state.lock().deleted(written, existed);
        deleted.map(drop)
    }

    /// Runs a maintenance slice. Returns whether the tail is lagging.
    pub(super) fn maintain(&mut self, connection: &mut Connection) -> Result<bool, SqliteError> {
        self.maintenance.slice(connection, &self.state)?;
        self.log.wrote(SLICE_BYTES);
        Ok(self.maintenance.is_lagging(self.state.lock().tail()))
    }

    pub(super) fn checkpoint_if_long(
        &mut self,
        connection: &mut Connection,
    ) -> Result<(), SqliteError> {
        self.log.checkpoint_if_long(&self.options, connection)
    }

    pub(super) fn close(&mut self) {
        self.log.close();
        if let Some(connection) = self.connection.take() {
            // This is only for tidiness; the next start would do the same.
            let _ = connection.script("PRAGMA wal_checkpoint(TRUNCATE)");
        }
    }

    /// Indexes the messages that the changes must see. A purge, for example, sees only entries, and
    /// on a quiet server old messages may still be in the tail.
    fn update_indexes(
        &mut self,
        connection: &mut Connection,
        changes: &[Change],
    ) -> Result<(), SqliteError> {
        if let Some(before) = changes.iter().filter_map(Change::needs_index_before).max() {
            let indexed = self.state.lock().tail().indexed();
            let oldest: Option<String> =
                connection.optional(OLDEST_OF_TAIL, params![indexed.0 as i64])?;
            if oldest.is_some_and(|oldest| oldest < format_utc(before)) {
                self.maintenance.index_all(connection, &self.state)?;
            }
        }
        if changes
            .iter()
            .any(|change| matches!(change, Change::UpdateTextIndex))
        {
            self.maintenance.catch_up_text(connection, &self.state)?;
        }
        Ok(())
    }

    fn take_connection(&mut self, durability: Durability) -> Result<Connection, SqliteError> {
        if self.log.check_for_failure() {
            self.connection = None;
        }
        let mut connection = match self.connection.take() {
            Some(connection) => connection,
            None => prepared(self.options.connect()?, &self.options, &mut self.log)?,
        };
        connection.set_durable(durability == Durability::Immediate && !self.options.is_replica)?;
        Ok(connection)
    }
}

fn prepared(
    mut connection: Connection,
    options: &Options,
    log: &mut Wal,
) -> Result<Connection, SqliteError> {
    connection.script(SETTINGS)?;
    log.prepare_connection(&connection)?;
    // A replica follows the flag of each batch, so that old records have the same effect everywhere.
    connection.writes_compact_rows = !options.is_replica;
    Ok(connection)
}
