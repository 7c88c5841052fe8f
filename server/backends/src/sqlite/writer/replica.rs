//! The writer's jobs for a replica: applying log entries, and syncing the file.

use std::time::Instant;

use meerkat_base::time::{DAY, Millis};
use meerkat_storage::{AccountNumber, BackendKind, MessageId, StoreError, WriteResult};
use rusqlite::params;
use xmpp_core::date::format_utc;

use super::{Committer, time};
use crate::sqlite::append::{Appender, append_events, append_keys};
use crate::sqlite::connection::Connection;
use crate::sqlite::delete::{secure_delete_fast, secure_delete_on};
use crate::sqlite::failure::{ErrorContext, SqliteError, is_caused_by_data, is_damage};
use crate::sqlite::open::Options;
use crate::sqlite::outbox::Events;
use crate::sqlite::replica::changes::{ChangeApplier, DamagedChanges, is_current};
use crate::sqlite::replica::entry::{ChangeOutcome, EntryOutcome, LogEntry, WriteBatch};
use crate::sqlite::replica::{ReplicaState, Rewrite, state};
use crate::sqlite::unindexed_tail::Row;

const HAS_OLDER: &str =
    "SELECT EXISTS (SELECT 1 FROM message WHERE id > ? AND length(owners) > 0 AND time < ?)";
const FIRST_IS_OLDER: &str =
    "SELECT time < ? FROM message WHERE id > ? AND length(owners) > 0 ORDER BY id LIMIT 1";

/// An applied entry, with its effects on memory. They take place once it is committed.
struct AppliedEntry<'a> {
    batch: &'a WriteBatch,
    outcome: EntryOutcome,
    removed: Vec<AccountNumber>,
    rows: Vec<Row>,
    events: Events,
}

/// One transaction of log entries.
struct EntryTransaction<'a> {
    options: &'a Options,
    named: &'a ErrorContext,
    /// If set, each change gets a savepoint.
    isolation: Option<&'a mut DamagedChanges>,
    /// The id of the next message.
    next: MessageId,
}

impl Committer {
    pub(super) fn rewrite(
        &mut self,
        connection: &mut Connection,
        rewrite: &Rewrite,
    ) -> Result<bool, SqliteError> {
        // The log does not have this change.
        connection.set_durable(true)?;
        let transaction = connection.begin()?;
        let is_done = rewrite.apply(&transaction, time())?;
        let mut rewritten = state::read(&transaction)?;
        if let (Rewrite::CreateCluster(_), Some(created)) = (rewrite, &mut rewritten) {
            created.next_message = self.next;
            created.save(&transaction)?;
        }
        transaction.commit()?;
        *self.replica.lock() = rewritten;
        Ok(is_done)
    }

    pub(super) fn apply_entries(
        &mut self,
        connection: &mut Connection,
        entries: &[LogEntry],
    ) -> Result<Vec<EntryOutcome>, SqliteError> {
        let begun = Instant::now();
        let damaged = match entries.first() {
            Some(first) => self.index_for(connection, first)?,
            None => DamagedChanges::new(),
        };
        if let Some(LogEntry { batch, .. }) = entries.iter().find(|entry| only_acknowledges(entry))
        {
            self.index_if_stale(connection, batch.time);
        }
        let (progress, applied) = if damaged.is_empty() {
            match self.commit_entries(connection, entries, None) {
                Err(error) if is_caused_by_data(&error) || is_damage(&error) => {
                    self.commit_isolated(connection, entries, damaged)
                }
                committed => committed,
            }?
        } else {
            self.commit_isolated(connection, entries, damaged)?
        };
        self.next = progress.next_message;
        *self.replica.lock() = Some(progress);
        let writes = |entry: &AppliedEntry| entry.rows.len() + entry.batch.changes.len();
        let writes = applied.iter().map(writes).sum();
        if writes > 0 {
            self.options.watch.committed(writes, begun.elapsed());
            self.options.watch.batched(BackendKind::Sqlite, writes);
        }
        let outcomes = applied.into_iter().map(|entry| self.record_applied(entry));
        Ok(outcomes.collect())
    }

    /// Commits the entries without the changes that fail. Damaged pages reject a change only if no
    /// other copy can differ from this one, or replace it.
    fn commit_isolated<'a>(
        &mut self,
        connection: &mut Connection,
        entries: &'a [LogEntry],
        mut damaged: DamagedChanges,
    ) -> Result<(ReplicaState, Vec<AppliedEntry<'a>>), SqliteError> {
        loop {
            let known = damaged.len();
            let committed = self.commit_entries(connection, entries, Some(&mut damaged));
            if damaged.len() == known || !is_only_copy(connection)? {
                return committed;
            }
        }
    }

    /// Indexes the messages that the entry's changes read. Returns those changes if damaged pages of
    /// the only copy prevent that.
    fn index_for(
        &mut self,
        connection: &mut Connection,
        entry: &LogEntry,
    ) -> Result<DamagedChanges, SqliteError> {
        let Some(before) = entry.indexed_before() else {
            return Ok(DamagedChanges::new());
        };
        match self.index_if_any_older(connection, before) {
            Err(error) if is_damage(&error) && is_only_copy(connection)? => {
                let changes = entry.batch.changes.iter().enumerate();
                Ok(changes
                    .filter(|(_, change)| change.indexed_before().is_some())
                    .map(|(position, _)| ((entry.batch.id, position), self.context.error(&error)))
                    .collect())
            }
            indexed => indexed.map(|()| DamagedChanges::new()),
        }
    }

    /// Indexes the whole tail if any of its messages is older than `before`. A change then sees the
    /// same old entries on every node, however long their tails are.
    fn index_if_any_older(
        &mut self,
        connection: &mut Connection,
        before: Millis,
    ) -> Result<(), SqliteError> {
        let indexed = self.state.lock().tail().indexed();
        let has_older = before == Millis::MAX || {
            connection.one(HAS_OLDER, params![indexed.0 as i64, format_utc(before)])?
        };
        if has_older {
            self.maintenance.index_all(connection, &self.state)?;
        }
        Ok(())
    }

    /// Indexes a tail that starts more than a day ago, which is the shortest retention. Expiry
    /// acknowledges messages, but their rows stay in a tail, and the job indexes only its own node's.
    fn index_if_stale(&mut self, connection: &Connection, now: Millis) {
        let indexed = self.state.lock().tail().indexed();
        // No result depends on this, so an error must not fail the entry.
        if let Ok(Some(true)) = connection.optional(
            FIRST_IS_OLDER,
            params![format_utc(now.saturating_sub(DAY)), indexed.0 as i64],
        ) {
            self.maintenance.index_soon(self.state.lock().tail());
        }
    }

    fn commit_entries<'a>(
        &mut self,
        connection: &mut Connection,
        entries: &'a [LogEntry],
        isolation: Option<&mut DamagedChanges>,
    ) -> Result<(ReplicaState, Vec<AppliedEntry<'a>>), SqliteError> {
        let progress = self.replica.lock().clone();
        let mut progress = progress.ok_or(SqliteError::NoRow)?;
        let erases = entries.iter().any(LogEntry::erases);
        if erases {
            secure_delete_on(connection)?;
        }
        let mut applying = EntryTransaction {
            options: &self.options,
            named: &self.context,
            isolation,
            next: progress.next_message.max(self.next),
        };
        let mut transaction = connection.begin()?;
        let mut applied = Vec::with_capacity(entries.len());
        for LogEntry { mark, batch } in entries {
            let is_new = progress.admit(batch.id, !batch.changes.is_empty());
            applied.push(applying.apply(&mut transaction, batch, is_new)?);
            progress.advance(*mark, batch.time);
        }
        progress.next_message = applying.next;
        progress.save(&transaction)?;
        transaction.commit()?;
        // The entries are committed, so this must not fail them.
        if erases {
            let _ = secure_delete_fast(connection);
        }
        Ok((progress, applied))
    }

    fn record_applied(&mut self, entry: AppliedEntry<'_>) -> EntryOutcome {
        let EntryOutcome::Applied { changes, .. } = &entry.outcome else {
            return entry.outcome;
        };
        let deletions = changes.iter().filter_map(|outcome| match outcome {
            Ok(ChangeOutcome::Written(WriteResult::Deleted(deleted))) => Some(deleted),
            _ => None,
        });
        entry.events.committed_with(deletions);
        let keys = entry.batch.saves.iter().map(|save| save.keys.len());
        self.log.wrote_keys(keys.sum());
        self.record_committed(entry.rows, &entry.removed);
        let mut write_state = self.state.lock();
        for (owner, id) in &entry.batch.acknowledged {
            write_state.take_noted(*owner, *id);
        }
        entry.outcome
    }
}

fn is_only_copy(connection: &Connection) -> Result<bool, SqliteError> {
    let sql = "SELECT count(*) <= 1 FROM replica_node WHERE state <> 'removed'";
    connection.one(sql, &[])
}

/// Such entries are rare under load, when the tail is indexed often anyway.
fn only_acknowledges(entry: &LogEntry) -> bool {
    entry.batch.saves.is_empty() && !entry.batch.acknowledged.is_empty()
}

impl EntryTransaction<'_> {
    fn apply<'a>(
        &mut self,
        connection: &mut Connection,
        batch: &'a WriteBatch,
        is_new: bool,
    ) -> Result<AppliedEntry<'a>, SqliteError> {
        let mut entry = AppliedEntry {
            batch,
            outcome: EntryOutcome::Skipped,
            removed: Vec::new(),
            rows: Vec::new(),
            events: Events::replicated(self.options, batch.has_events, batch.time),
        };
        if !is_new {
            return Ok(entry);
        }
        let first = self.next;
        let changes = self.apply_changes(connection, &mut entry)?;
        let mut appender = Appender::new(connection, &mut self.next)?;
        let mut saves = Vec::with_capacity(batch.saves.len());
        for save in &batch.saves {
            if let Some(fence) = save.fence
                && !is_current(connection, fence)?
            {
                saves.push(Err(StoreError::stale_fence()));
                continue;
            }
            if let Some(error) = append_keys(connection, &save.keys)? {
                saves.push(Err(error));
                continue;
            }
            let mut ids: Vec<MessageId> = Vec::with_capacity(save.drafts.len());
            for draft in &save.drafts {
                let row = appender.message(draft)?;
                entry.events.message(row.id.0 - first.0, draft);
                ids.push(row.id);
                entry.rows.push(row);
            }
            saves.push(Ok(ids));
        }
        if !batch.acknowledged.is_empty() {
            entry
                .rows
                .push(appender.note(batch.time, &batch.acknowledged)?);
        }
        append_events(connection, first, entry.events.finish(), batch.time)?;
        entry.outcome = EntryOutcome::Applied { changes, saves };
        Ok(entry)
    }

    fn apply_changes(
        &mut self,
        connection: &mut Connection,
        entry: &mut AppliedEntry<'_>,
    ) -> Result<Vec<Result<ChangeOutcome, StoreError>>, SqliteError> {
        let changes = &entry.batch.changes;
        if changes.is_empty() {
            return Ok(Vec::new());
        }
        let mut applier = ChangeApplier {
            named: self.named,
            now: entry.batch.time,
            events: &mut entry.events,
            removed: &mut entry.removed,
        };
        connection.writes_compact_rows = entry.batch.has_compact_rows;
        let outcomes = match &mut self.isolation {
            Some(damaged) => applier.apply_isolated(connection, entry.batch, damaged),
            None => applier.apply_all(connection, changes),
        };
        connection.writes_compact_rows = false;
        outcomes
    }
}
