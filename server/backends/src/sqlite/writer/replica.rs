//! The writer's jobs for a replica: applying log entries, and syncing the file.

use meerkat_base::time::{DAY, Millis};
use meerkat_storage::{AccountNumber, BackendKind, MessageId, Operation, StoreError, WriteResult};
use sqlx::{Connection, SqliteConnection};
use tokio::time::Instant;
use xmpp_core::date::format_utc;

use super::{Writer, send_reply, time};
use crate::sqlite::append::{Batch, append_events};
use crate::sqlite::delete::{secure_delete_fast, secure_delete_on};
use crate::sqlite::failure::{ErrorContext, is_caused_by_data, is_damage};
use crate::sqlite::open::Options;
use crate::sqlite::outbox::Events;
use crate::sqlite::packed::Owners;
use crate::sqlite::replica::changes::{ChangeApplier, DamagedChanges, is_current};
use crate::sqlite::replica::entry::{ChangeOutcome, EntryOutcome, LogEntry, WriteBatch};
use crate::sqlite::replica::{ReplicaJob, ReplicaState, Rewrite, priority, state};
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
    /// The messages that have ids but are not appended yet.
    messages: Batch,
}

impl Writer {
    pub(super) async fn run_replica_job(&mut self, job: ReplicaJob) {
        match job {
            ReplicaJob::Apply(entries, reply) => {
                let begun = Instant::now();
                let applied = self.apply_entries(&entries).await;
                let watch = &self.options.watch;
                watch.operation_finished(Operation::SqliteCommit, begun.elapsed(), applied.is_ok());
                send_reply(reply, self.recorded(applied));
            }
            ReplicaJob::Rewrite(rewrite, reply) => {
                let rewritten = self.rewrite(&rewrite).await;
                send_reply(reply, self.recorded(rewritten));
            }
            ReplicaJob::LowerPriority(reply) => {
                let lowered = async { priority::lower(self.connection().await?).await }.await;
                send_reply(reply, self.recorded(lowered));
            }
        }
    }

    fn recorded<T>(&mut self, result: Result<T, sqlx::Error>) -> Result<T, StoreError> {
        let value = result.map_err(|error| self.record_failure(&error))?;
        self.record_success();
        Ok(value)
    }

    async fn rewrite(&mut self, rewrite: &Rewrite) -> Result<bool, sqlx::Error> {
        let next_message = self.next;
        let connection = self.connection().await?;
        // After an error, the connection is discarded along with this setting.
        let durable = sqlx::query("PRAGMA synchronous = FULL");
        durable.execute(&mut *connection).await?;
        let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await?;
        let is_done = rewrite.apply(&mut transaction, time()).await?;
        let mut rewritten = state::read(&mut transaction).await?;
        if let (Rewrite::CreateCluster(_), Some(created)) = (rewrite, &mut rewritten) {
            created.next_message = next_message;
            created.save(&mut transaction).await?;
        }
        transaction.commit().await?;
        let usual = sqlx::query("PRAGMA synchronous = NORMAL");
        usual.execute(connection).await?;
        *self.replica.lock() = rewritten;
        Ok(is_done)
    }

    async fn apply_entries(
        &mut self,
        entries: &[LogEntry],
    ) -> Result<Vec<EntryOutcome>, sqlx::Error> {
        let begun = Instant::now();
        let damaged = match entries.first() {
            Some(first) => self.index_for(first).await?,
            None => DamagedChanges::new(),
        };
        if let Some(LogEntry { batch, .. }) = entries.iter().find(|entry| only_acknowledges(entry))
        {
            self.index_if_stale(batch.time).await?;
        }
        let (progress, applied) = if damaged.is_empty() {
            match self.commit_entries(entries, None).await {
                Err(error) if is_caused_by_data(&error) || is_damage(&error) => {
                    self.commit_isolated(entries, damaged).await
                }
                committed => committed,
            }?
        } else {
            self.commit_isolated(entries, damaged).await?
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
    async fn commit_isolated<'a>(
        &mut self,
        entries: &'a [LogEntry],
        mut damaged: DamagedChanges,
    ) -> Result<(ReplicaState, Vec<AppliedEntry<'a>>), sqlx::Error> {
        loop {
            let known = damaged.len();
            let committed = self.commit_entries(entries, Some(&mut damaged)).await;
            if damaged.len() == known || !self.is_only_copy().await? {
                return committed;
            }
        }
    }

    async fn is_only_copy(&mut self) -> Result<bool, sqlx::Error> {
        let sql = "SELECT count(*) <= 1 FROM replica_node WHERE state <> 'removed'";
        let connection = self.connection().await?;
        sqlx::query_scalar(sql).fetch_one(connection).await
    }

    /// Indexes the messages that the entry's changes read. Returns those changes if damaged pages of
    /// the only copy prevent that.
    async fn index_for(&mut self, entry: &LogEntry) -> Result<DamagedChanges, sqlx::Error> {
        let Some(before) = entry.indexed_before() else {
            return Ok(DamagedChanges::new());
        };
        match self.index_if_any_older(before).await {
            Err(error) if is_damage(&error) && self.is_only_copy().await? => {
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
    async fn index_if_any_older(&mut self, before: Millis) -> Result<(), sqlx::Error> {
        let write_state = self.state.clone();
        let indexed = write_state.lock().tail().indexed();
        self.connection().await?;
        let Some(connection) = &mut self.connection else {
            return Ok(());
        };
        let has_older = before == Millis::MAX || {
            let query = sqlx::query_scalar(HAS_OLDER).bind(indexed.0 as i64);
            let query = query.bind(format_utc(before));
            query.fetch_one(&mut *connection).await?
        };
        if has_older {
            self.maintenance.index_all(connection, &write_state).await?;
        }
        Ok(())
    }

    /// Indexes a tail that starts more than a day ago, which is the shortest retention. Expiry
    /// acknowledges messages, but their rows stay in a tail, and the job indexes only its own node's.
    async fn index_if_stale(&mut self, now: Millis) -> Result<(), sqlx::Error> {
        let indexed = self.state.lock().tail().indexed();
        let query = sqlx::query_scalar(FIRST_IS_OLDER).bind(format_utc(now.saturating_sub(DAY)));
        let query = query.bind(indexed.0 as i64);
        // No result depends on this, so an error must not fail the entry.
        if let Ok(Some(true)) = query.fetch_optional(self.connection().await?).await {
            self.maintenance.index_soon(self.state.lock().tail());
        }
        Ok(())
    }

    async fn commit_entries<'a>(
        &mut self,
        entries: &'a [LogEntry],
        isolation: Option<&mut DamagedChanges>,
    ) -> Result<(ReplicaState, Vec<AppliedEntry<'a>>), sqlx::Error> {
        let progress = self.replica.lock().clone();
        let mut progress = progress.ok_or(sqlx::Error::RowNotFound)?;
        self.connection().await?;
        let Some(connection) = &mut self.connection else {
            return Err(sqlx::Error::PoolClosed);
        };
        let erases = entries.iter().any(LogEntry::erases);
        if erases {
            secure_delete_on(connection).await?;
        }
        let mut applying = EntryTransaction {
            options: &self.options,
            named: &self.context,
            isolation,
            messages: Batch::with_capacity(progress.next_message.max(self.next), 0, 0),
        };
        let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await?;
        let mut applied = Vec::with_capacity(entries.len());
        for LogEntry { mark, batch } in entries {
            let is_new = progress.admit(batch.id, !batch.changes.is_empty());
            applied.push(applying.apply(&mut transaction, batch, is_new).await?);
            progress.advance(*mark, batch.time);
        }
        progress.next_message = applying.messages.end();
        applying.messages.append(&mut transaction).await?;
        progress.save(&mut transaction).await?;
        transaction.commit().await?;
        // The entries are committed, so this must not fail them.
        if erases && secure_delete_fast(connection).await.is_err() {
            self.connection = None;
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
        self.log.wrote(entry.rows.iter().map(|row| row.bytes).sum());
        self.record_committed(entry.rows, &entry.removed);
        let mut write_state = self.state.lock();
        for (owner, id) in &entry.batch.acknowledged {
            write_state.take_noted(*owner, *id);
        }
        entry.outcome
    }
}

/// Such entries are rare under load, when the tail is indexed often anyway.
fn only_acknowledges(entry: &LogEntry) -> bool {
    entry.batch.saves.is_empty() && !entry.batch.acknowledged.is_empty()
}

impl EntryTransaction<'_> {
    async fn apply<'a>(
        &mut self,
        connection: &mut SqliteConnection,
        batch: &'a WriteBatch,
        is_new: bool,
    ) -> Result<AppliedEntry<'a>, sqlx::Error> {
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
        let first = self.messages.end();
        let changes = self.apply_changes(connection, &mut entry).await?;
        let mut saves = Vec::with_capacity(batch.saves.len());
        for save in &batch.saves {
            if let Some(fence) = save.fence
                && !is_current(connection, fence).await?
            {
                saves.push(Err(StoreError::stale_fence()));
                continue;
            }
            let mut ids: Vec<MessageId> = Vec::with_capacity(save.drafts.len());
            for draft in &save.drafts {
                let id = self.messages.push(draft);
                entry.events.message(id.0 - first.0, draft);
                let (bytes, owners) = (draft.stanza.len(), draft.owners.clone());
                entry.rows.push(Row { id, bytes, owners });
                ids.push(id);
            }
            saves.push(Ok(ids));
        }
        if !batch.acknowledged.is_empty() {
            entry.rows.push(Row {
                id: self.messages.push_note(batch.time, &batch.acknowledged),
                bytes: batch.acknowledged.len(),
                owners: Owners::new(),
            });
        }
        append_events(connection, first, entry.events.finish(), batch.time).await?;
        entry.outcome = EntryOutcome::Applied { changes, saves };
        Ok(entry)
    }

    async fn apply_changes(
        &mut self,
        connection: &mut SqliteConnection,
        entry: &mut AppliedEntry<'_>,
    ) -> Result<Vec<Result<ChangeOutcome, StoreError>>, sqlx::Error> {
        let changes = &entry.batch.changes;
        if changes.is_empty() {
            return Ok(Vec::new());
        }
        // A change may refer to a message of an earlier entry.
        let empty = Batch::with_capacity(self.messages.end(), 0, 0);
        let earlier = std::mem::replace(&mut self.messages, empty);
        earlier.append(connection).await?;
        let mut applier = ChangeApplier {
            named: self.named,
            now: entry.batch.time,
            events: &mut entry.events,
            removed: &mut entry.removed,
        };
        match &mut self.isolation {
            Some(damaged) => {
                applier
                    .apply_isolated(connection, entry.batch, damaged)
                    .await
            }
            None => applier.apply_all(connection, changes).await,
        }
    }
}
