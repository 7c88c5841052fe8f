//! The task that performs all writes. `writer/work.rs` contains its work between commits.
//!
//! It awaits one job, drains the queue, and commits the batch. It then runs one maintenance slice
//! while the next jobs accumulate. After an error it replaces its connection, so it recovers as
//! soon as the cause is removed.

mod replica;
mod work;

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_base::task::job;
use meerkat_base::time::Millis;
use meerkat_storage::{
    AccountNumber, BackendKind, MessageId, NewMessage, Operation, QueueFull, StoreError,
    WriteResult,
};
use parking_lot::Mutex;
use sqlx::{Connection, SqliteConnection};
use tokio::sync::{Notify, OwnedSemaphorePermit, mpsc, oneshot};
use tokio::time::{Instant, Sleep, sleep_until};
use xmpp_core::date::format_utc;

use super::append::{Batch, append_events};
use super::apply::{Change, apply};
use super::delete::{secure_delete_fast, secure_delete_on};
use super::failure::ErrorContext;
use super::logouts::{Logout, Logouts};
use super::maintenance::Maintenance;
use super::open::{Lock, Options};
use super::outbox::Events;
use super::packed::{Owners, Pair};
use super::readers::Readers;
use super::replica::{ReplicaJob, ReplicaState};
use super::unindexed_tail::Row;
use super::wal::Wal;
use super::write_state::WriteState;

/// The limits on jobs, messages and stanza bytes per commit. The last job may exceed them.
const COMMIT_JOBS: usize = 512;
const COMMIT_ROWS: usize = 512;
const COMMIT_BYTES: usize = 1 << 20;
/// The maximum number of acknowledgements in one note, or deleted in one transaction.
const ACK_BATCH_SIZE: usize = 512;
/// A commit with at least this many messages always includes a note of pending acknowledgements.
const NOTE_ROWS: usize = 16;
/// The delay for batching acknowledgements if no commit includes them.
const ACKS_WAIT: Duration = Duration::from_millis(100);
/// The pause in maintenance after an error.
const AFTER_ERROR: Duration = Duration::from_millis(500);

pub const OLDEST_OF_TAIL: &str =
    "SELECT time FROM message WHERE id > ? AND length(owners) > 0 ORDER BY id LIMIT 1";

pub type Reply<T> = oneshot::Sender<Result<T, StoreError>>;

pub enum Job {
    Save(SaveRequest),
    Change {
        change: Change,
        answer: Reply<WriteResult>,
    },
    Logout {
        logout: Logout,
        answer: Reply<WriteResult>,
    },
    /// Writes the logouts and acknowledgements that are pending in memory.
    Flush {
        answer: Reply<()>,
    },
    Replica(ReplicaJob),
    Close {
        answer: Reply<()>,
    },
}

pub struct SaveRequest {
    pub drafts: Vec<NewMessage>,
    pub answer: Reply<Vec<MessageId>>,
    /// Permits for the bytes of the drafts, released when they are committed.
    pub byte_permits: OwnedSemaphorePermit,
}

impl SaveRequest {
    fn bytes(&self) -> usize {
        self.byte_permits.num_permits()
    }
}

pub struct Writer {
    pub options: Options,
    pub context: ErrorContext,
    /// `None` after an error, until it is reopened.
    pub connection: Option<SqliteConnection>,
    pub readers: Arc<Readers>,
    pub jobs: mpsc::Receiver<Job>,
    pub state: Arc<Mutex<WriteState>>,
    pub replica: Arc<Mutex<Option<ReplicaState>>>,
    pub due: Arc<Notify>,
    /// The id of the next message. It never decreases, even after an error or a deletion: rows
    /// after the indexed id are never deleted, and a restart continues after both.
    pub next: MessageId,
    pub maintenance: Maintenance,
    pub log: Wal,
    pub logouts: Logouts,
    pub acks_at: Option<Instant>,
    /// The error of the latest commit, if it failed.
    pub failed: Option<StoreError>,
    /// The time until which maintenance is paused after a failure.
    pub pause: Option<Instant>,
    /// Held until the file is closed.
    pub lock: Option<Lock>,
}

/// The jobs of one commit.
#[derive(Default)]
struct CommitJobs {
    savings: Vec<SaveRequest>,
    changes: Vec<Change>,
    answers: Vec<Reply<WriteResult>>,
    flushes: Vec<Reply<()>>,
    replica: Option<ReplicaJob>,
    close: Option<Reply<()>>,
}

/// The writer's next step.
enum Next {
    Job(Job),
    /// Work between commits is due.
    Maintenance,
    /// The store was dropped.
    Closed,
}

impl Writer {
    pub async fn run(mut self) {
        let mut close = None;
        // Reuse one timer, because each new timer that is due before all others wakes the runtime.
        let mut timer = pin!(sleep_until(Instant::now()));
        while close.is_none() {
            match self.next(timer.as_mut()).await {
                Next::Job(job) => {
                    let mut gathered = self.gather(job);
                    close = gathered.close.take();
                    let flushes = std::mem::take(&mut gathered.flushes);
                    let replica = gathered.replica.take();
                    self.commit(gathered).await;
                    if let Some(job) = replica {
                        self.run_replica_job(job).await;
                    }
                    if !flushes.is_empty() {
                        let flushed = self.flush_pending().await;
                        flushes
                            .into_iter()
                            .for_each(|answer| send_reply(answer, flushed.clone()));
                    }
                }
                Next::Maintenance => {}
                Next::Closed => break,
            }
            if self.logouts.due().is_some_and(|due| due <= Instant::now()) {
                self.write_logouts().await;
            }
            if let Err(error) = self.work().await {
                job::record_error(&error);
                tracing::debug!(%error, "store maintenance failed and will be retried");
                self.log.failed(&error);
                self.connection = None;
                self.pause = Some(Instant::now() + AFTER_ERROR);
            }
        }
        self.finish().await;
        if let Some(close) = close {
            let _ = close.send(Ok(()));
        }
    }

    async fn next(&mut self, mut timer: Pin<&mut Sleep>) -> Next {
        let maintenance = self.maintenance.is_due(self.state.lock().tail());
        if maintenance && self.pause.is_none() {
            return match self.jobs.try_recv() {
                Ok(job) => Next::Job(job),
                Err(mpsc::error::TryRecvError::Empty) => Next::Maintenance,
                Err(mpsc::error::TryRecvError::Disconnected) => Next::Closed,
            };
        }
        let wake = match (self.acks_at, self.pause) {
            (Some(acks), Some(pause)) => Some(acks.max(pause)),
            (None, Some(pause)) if maintenance => Some(pause),
            (acks, _) => acks,
        };
        let wake = wake.into_iter().chain(self.logouts.due()).min();
        // The timer may fire early, when nothing is due yet.
        if let Some(wake) = wake
            && (timer.is_elapsed() || wake < timer.deadline())
        {
            timer.as_mut().reset(wake);
        }
        tokio::select! {
            biased;
            job = self.jobs.recv() => job.map_or(Next::Closed, Next::Job),
            () = self.due.notified(), if self.acks_at.is_none() => Next::Maintenance,
            () = timer, if wake.is_some() => Next::Maintenance,
        }
    }

    fn gather(&mut self, first: Job) -> CommitJobs {
        let mut gathered = CommitJobs::default();
        let mut jobs = 0;
        let mut rows = 0;
        let mut bytes = 0;
        let mut next = Some(first);
        while let Some(job) = next {
            match job {
                Job::Save(saving) => {
                    rows += saving.drafts.len();
                    bytes += saving.bytes();
                    gathered.savings.push(saving);
                }
                Job::Change { change, answer } => {
                    gathered.changes.push(change);
                    gathered.answers.push(answer);
                }
                Job::Logout { logout, answer } => self.logouts.push(logout, answer),
                Job::Flush { answer } => gathered.flushes.push(answer),
                Job::Replica(job) => {
                    gathered.replica = Some(job);
                    break;
                }
                Job::Close { answer } => {
                    gathered.close = Some(answer);
                    break;
                }
            }
            jobs += 1;
            let more = jobs < COMMIT_JOBS && rows < COMMIT_ROWS && bytes < COMMIT_BYTES;
            next = if more {
                self.jobs.try_recv().ok()
            } else {
                None
            };
        }
        gathered
    }

    /// Commits the jobs atomically and sends each caller its result.
    async fn commit(&mut self, gathered: CommitJobs) {
        let CommitJobs {
            savings,
            changes,
            answers,
            ..
        } = gathered;
        let savings = self.admitted(savings);
        let messages = savings.iter().map(|saving| saving.drafts.len()).sum();
        let bytes = savings.iter().map(SaveRequest::bytes).sum();
        let mut batch = Batch::with_capacity(self.next, messages, bytes);
        let mut events = Events::of(&self.options);
        let mut rows: Vec<Row> = Vec::with_capacity(messages + 1);
        for draft in savings.iter().flat_map(|saving| &saving.drafts) {
            let id = batch.push(draft);
            let bytes = draft.stanza.len();
            let owners = draft.owners.clone();
            events.message(id.0 - self.next.0, draft);
            rows.push(Row { id, bytes, owners });
        }
        let notes = self.add_note(&mut batch, &mut rows);
        // The ids are never reused, even if the commit fails.
        self.next = batch.end();
        if rows.is_empty() && changes.is_empty() {
            return savings
                .into_iter()
                .for_each(|saving| send_reply(saving.answer, Ok(Vec::new())));
        }
        // Health probes arrive every few seconds, and do not count as writes.
        let asked = changes
            .iter()
            .filter(|change| change.is_pre_commit_only())
            .count();
        let writes = rows.len() + changes.len() - asked;
        let begun = Instant::now();
        let mut removed = Vec::new();
        let outcomes = match self.put(batch, changes, &mut removed, &mut events).await {
            Ok(outcomes) => outcomes,
            Err(error) => {
                self.options.watch.operation_finished(
                    Operation::SqliteCommit,
                    begun.elapsed(),
                    false,
                );
                self.state.lock().requeue_notes(notes);
                let error = self.record_failure(&error);
                savings
                    .into_iter()
                    .for_each(|saving| send_reply(saving.answer, Err(error.clone())));
                answers
                    .into_iter()
                    .for_each(|answer| send_reply(answer, Err(error.clone())));
                return;
            }
        };
        if writes > 0 {
            let took = begun.elapsed();
            self.options.watch.committed(writes, took);
            self.options
                .watch
                .operation_finished(Operation::SqliteCommit, took, true);
            self.options.watch.batched(BackendKind::Sqlite, writes);
        }
        self.record_success();
        self.log.wrote(rows.iter().map(|row| row.bytes).sum());
        events.committed(&outcomes);
        let mut ids = rows
            .iter()
            .map(|row| row.id)
            .collect::<Vec<_>>()
            .into_iter();
        self.record_committed(rows, &removed);
        for saving in savings {
            let saved = ids.by_ref().take(saving.drafts.len()).collect();
            send_reply(saving.answer, Ok(saved));
        }
        answers
            .into_iter()
            .zip(outcomes)
            .for_each(|(answer, outcome)| send_reply(answer, outcome));
    }

    /// Returns the saves, or rejects them all if the outbox is full.
    fn admitted(&self, savings: Vec<SaveRequest>) -> Vec<SaveRequest> {
        let refused = self
            .options
            .outbox
            .as_ref()
            .and_then(|gate| gate.admit().err());
        let Some(error) = refused.filter(|_| !savings.is_empty()) else {
            return savings;
        };
        self.options.watch.queue_full(QueueFull::Outbox);
        let error = self.context.counted(error);
        savings
            .into_iter()
            .for_each(|saving| send_reply(saving.answer, Err(error.clone())));
        Vec::new()
    }

    /// Adds a note of the tail's acknowledgements to the batch. The note is a row that is deleted
    /// when its part of the tail is indexed. When messages arrive one at a time, not every commit
    /// gets a note, or half of the rows would be notes.
    fn add_note(&mut self, batch: &mut Batch, rows: &mut Vec<Row>) -> Vec<Pair> {
        let soon = Instant::now() + ACKS_WAIT / 2;
        let goes_along = rows.len() >= NOTE_ROWS || self.acks_at.is_some_and(|at| at <= soon);
        if !(self.acks_are_due() || goes_along && !rows.is_empty()) {
            return Vec::new();
        }
        let mut write_state = self.state.lock();
        let notes = write_state.notes(ACK_BATCH_SIZE);
        // Otherwise later acknowledgements would inherit the deadline, and need their own commit.
        if !write_state.has_acks_or_notes() {
            self.acks_at = None;
        }
        if !notes.is_empty() {
            let id = batch.push_note(time(), &notes);
            let bytes = notes.len();
            rows.push(Row {
                id,
                bytes,
                owners: Owners::new(),
            });
        }
        notes
    }

    async fn put(
        &mut self,
        batch: Batch,
        changes: Vec<Change>,
        removed: &mut Vec<AccountNumber>,
        events: &mut Events,
    ) -> Result<Vec<Result<WriteResult, StoreError>>, sqlx::Error> {
        let named = self.context.clone();
        let purge = changes.iter().filter_map(Change::purges_before).max();
        let removes = changes.iter().any(Change::removes_account);
        if let Some(before) = changes.iter().filter_map(Change::needs_index_before).max() {
            self.index_older_than(before).await?;
        }
        if changes
            .iter()
            .any(|change| matches!(change, Change::UpdateTextIndex))
        {
            let write_state = self.state.clone();
            self.connection().await?;
            let Some(connection) = &mut self.connection else {
                return Ok(Vec::new());
            };
            self.maintenance
                .catch_up_text(connection, &write_state)
                .await?;
        }
        let connection = self.connection().await?;
        if removes || purge.is_some() {
            secure_delete_on(connection).await?;
        }
        if changes.is_empty() {
            batch
                .append_with_events(connection, events.finish())
                .await?;
            return Ok(Vec::new());
        }
        let mut transaction = connection.begin_with("BEGIN IMMEDIATE").await?;
        let outcomes = apply(&mut transaction, &named, changes, removed, events).await?;
        let first = batch.first();
        batch.append(&mut transaction).await?;
        append_events(&mut transaction, first, events.finish(), time()).await?;
        transaction.commit().await?;
        if purge.is_some() {
            secure_delete_fast(connection).await?;
        }
        Ok(outcomes)
    }

    /// Indexes the tail if it has messages older than `before`. A purge sees only entries, and on a
    /// quiet server old messages may still be in the tail.
    async fn index_older_than(&mut self, before: Millis) -> Result<(), sqlx::Error> {
        let indexed = self.state.lock().tail().indexed();
        let write_state = self.state.clone();
        self.connection().await?;
        let Some(connection) = &mut self.connection else {
            return Ok(());
        };
        let oldest: Option<String> = sqlx::query_scalar(OLDEST_OF_TAIL)
            .bind(indexed.0 as i64)
            .fetch_optional(&mut *connection)
            .await?;
        if oldest.is_some_and(|oldest| oldest < format_utc(before)) {
            self.maintenance.index_all(connection, &write_state).await?;
        }
        Ok(())
    }

    /// Updates the in-memory state with the committed rows and the removed accounts.
    fn record_committed(&mut self, rows: Vec<Row>, removed: &[AccountNumber]) {
        let mut write_state = self.state.lock();
        for owner in removed {
            write_state.remove_owner(*owner);
            self.maintenance.removed(*owner, write_state.tail());
        }
        rows.into_iter().for_each(|row| write_state.saved(row));
    }

    async fn connection(&mut self) -> Result<&mut SqliteConnection, sqlx::Error> {
        if self.log.check_for_failure().await {
            self.connection = None;
        }
        let connection = match self.connection.take() {
            Some(connection) => connection,
            None => {
                let mut connection = self.options.connect().await?;
                self.log.prepare_connection(&mut connection).await?;
                connection
            }
        };
        Ok(self.connection.insert(connection))
    }

    /// Records a failed commit and discards the connection.
    fn record_failure(&mut self, error: &sqlx::Error) -> StoreError {
        self.log.failed(error);
        let error = self.context.error(error);
        job::record_error(&error);
        if self.failed.as_ref() != Some(&error) {
            tracing::error!(%error, "failed to write to the store");
        }
        self.maintenance.is_disk_full = matches!(error, StoreError::OutOfSpace(_));
        self.failed = Some(error.clone());
        self.connection = None;
        error
    }

    fn record_success(&mut self) {
        if self.failed.take().is_some() {
            tracing::info!("the store is writable again");
        }
        self.maintenance.is_disk_full = false;
    }

    /// Commits the queued jobs, writes the acknowledgements, and checkpoints the WAL.
    async fn finish(&mut self) {
        self.jobs.close();
        while let Ok(job) = self.jobs.try_recv() {
            let gathered = self.gather(job);
            self.commit(gathered).await;
        }
        // Messages whose acknowledgements cannot be written are redelivered, as after a crash.
        let _ = self.flush_pending().await;
        self.readers.close().await;
        self.log.close().await;
        if let Some(mut connection) = self.connection.take() {
            // Both calls are only for tidiness; the next start would do the same.
            let _ = sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)")
                .execute(&mut connection)
                .await;
            let _ = connection.close().await;
        }
        self.lock = None;
    }
}

/// Sends a result. The caller may have been cancelled.
fn send_reply<T>(answer: Reply<T>, outcome: Result<T, StoreError>) {
    let _ = answer.send(outcome);
}

pub fn time() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_millis() as u64)
}
