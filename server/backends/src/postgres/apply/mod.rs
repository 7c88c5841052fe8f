//! Writes other than message saves. Each is a separate transaction, and many run concurrently on
//! this node and on others.
//!
//! A transaction that changes an account's data first locks the account's row, so the functions
//! below can read and then write without races. Accounts are locked in the order of their numbers.

mod autocommit;
mod engine;
mod messages;
mod publish;
mod roster_batch;

use std::sync::Arc;
use std::sync::atomic::{AtomicI32, Ordering};
use std::time::Duration;

use meerkat_base::task::Task;
use meerkat_storage::roster_batch::{RosterBatch, RosterBatchWriter};
use meerkat_storage::subscription::Effect;
use meerkat_storage::{
    InDoubtCommit, Operation, QueueFull, StoreError, StoreFut, Write, WriteResult,
};
use parking_lot::Mutex;
use sqlx::postgres::PgConnection;
use sqlx::{Connection, Postgres, Transaction};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout_at};

use super::connect::OpenError;
use super::failure::{ErrorClass, WriteFailure, classify};
use super::pool::{Pool, PooledConnection};
use super::primary::history::Commit;
use super::{Options, in_doubt_commit, leases, logouts, outbox};
use crate::sql;
use crate::sql::logouts::Logout;
use autocommit::Autocommit;
pub use autocommit::Ticket;
use engine::PostgresEngine;
pub use publish::Publish;

/// The maximum number of attempts for a write. Writes are retried after a deadlock or a lost
/// connection.
const ATTEMPTS: u32 = 5;
/// The time limit of one write, as a multiple of the statement timeout. Some writes need many
/// statements.
const STATEMENT_TIMEOUTS_PER_WRITE: u32 = 6;
/// Writes are rejected while this many are in doubt. Each occupies PostgreSQL backends outside the
/// pool, because a backend that waits for a synchronous standby outlives its connection.
const MAX_IN_DOUBT: usize = 4;

#[derive(Clone)]
pub struct Changes(Arc<Inner>);

/// The content of one transaction.
enum Change {
    Write(Box<Write>),
    Logouts(Arc<[Logout]>),
    Roster(RosterBatch),
}

struct Inner {
    pool: Arc<Pool>,
    options: Arc<Options>,
    /// The last commit of each slot in the table `committed`. There is one slot per concurrent
    /// write.
    slots: Mutex<Vec<Commit>>,
    next_slot: AtomicI32,
    waiting: Arc<Semaphore>,
    /// One task for each in-doubt write. The tasks stop when the store is dropped.
    lookups: Mutex<JoinSet<()>>,
}

impl Changes {
    pub fn new(pool: Arc<Pool>, boot: i64, options: Arc<Options>) -> Changes {
        // Slot 0 is reserved for message saves.
        let slots = (1..=options.connections.max(1) as i32).map(|slot| Commit {
            boot,
            slot,
            number: 0,
        });
        let next_slot = AtomicI32::new(options.connections.max(1) as i32 + 1);
        let waiting = Arc::new(Semaphore::new(
            options.max_queued_writes.clamp(1, Semaphore::MAX_PERMITS),
        ));
        let slots = Mutex::new(slots.collect());
        let lookups = Mutex::default();
        Changes(Arc::new(Inner {
            pool,
            slots,
            next_slot,
            waiting,
            lookups,
            options,
        }))
    }

    /// Runs a write. It runs to completion even if the caller is cancelled.
    pub async fn write(&self, write: Write) -> Result<WriteResult, StoreError> {
        self.run(Change::Write(Box::new(write))).await
    }

    /// Writes a batch of logouts in one statement. See [`logouts::result`] for the result.
    pub async fn write_logouts(&self, logouts: Arc<[Logout]>) -> Result<WriteResult, StoreError> {
        self.run(Change::Logouts(logouts)).await
    }

    async fn run(&self, change: Change) -> Result<WriteResult, StoreError> {
        let place = self.0.reserve_queue_slot()?;
        let inner = self.0.clone();
        let written = Task::essential("PostgreSQL write").spawn(async move {
            let _place = place;
            inner.write(change).await
        });
        written.await.map_err(|_| StoreError::closed())?
    }

    /// Returns the number of writes that are running or waiting for a connection.
    pub fn waiting(&self) -> usize {
        self.0
            .options
            .max_queued_writes
            .saturating_sub(self.0.waiting.available_permits())
    }
}

impl RosterBatchWriter for Changes {
    fn write_batch(&self, batch: RosterBatch) -> StoreFut<'_, Vec<Effect>> {
        Box::pin(async move {
            match self.run(Change::Roster(batch)).await? {
                WriteResult::Effects(pushes, _) => Ok(pushes),
                _ => unreachable!("a roster batch returns its pushes"),
            }
        })
    }
}

impl Inner {
    fn reserve_queue_slot(&self) -> Result<OwnedSemaphorePermit, StoreError> {
        self.waiting
            .clone()
            .try_acquire_owned()
            .map_err(|_| self.options.context.queue_full(QueueFull::Writes))
    }

    async fn write(&self, change: Change) -> Result<WriteResult, StoreError> {
        let begun = Instant::now();
        let (event_rows, writes) = match &change {
            Change::Write(write) => (outbox::rows(write), 1),
            Change::Logouts(logouts) => (Vec::new(), logouts.len()),
            Change::Roster(_) => (Vec::new(), 1),
        };
        let outcome = self.try_write(change).await;
        let watch = &self.options.context.watch;
        let took = begun.elapsed();
        // A write that conflicts with the data is not a database failure.
        let well = matches!(
            outcome,
            Ok(_) | Err(StoreError::Conflict(_) | StoreError::Full(_))
        );
        watch.operation_finished(Operation::PostgresWrite, took, well);
        if outcome.is_ok() {
            watch.committed(writes, took);
        }
        outbox::committed(&self.options, &event_rows, &outcome);
        outcome
    }

    async fn try_write(&self, change: Change) -> Result<WriteResult, StoreError> {
        let named = &self.options.context;
        let primary = &self.pool.primary;
        primary
            .check_writable()
            .await
            .map_err(|error| named.counted(error))?;
        let mut taken = self
            .pool
            .acquire()
            .await
            .map_err(|error| named.counted(error))?;
        if self.writes_in_doubt() >= MAX_IN_DOUBT {
            self.pool.release(taken);
            let place = &named.place;
            let why = format!(
                "{place} has not completed earlier commits: check its synchronous standbys"
            );
            return Err(named.counted(StoreError::Unavailable(why)));
        }
        // There are as many slots as connections, and a write that has a slot has a connection.
        let slot = self.slots.lock().pop();
        let Some(mut commit) = slot else {
            return Err(StoreError::closed());
        };
        let mut attempt = 1;
        let (outcome, is_connection_good) = loop {
            commit.number += 1;
            let failed = match self.attempt(&mut taken, commit, &change).await {
                Ok(outcome) => break (outcome, true),
                Err(failed) => failed,
            };
            if attempt == ATTEMPTS || !failed.retryable {
                break (Err(named.counted(failed.error)), !failed.connection_lost);
            }
            if failed.connection_lost {
                self.pool.close_idle();
                let reconnected = async {
                    primary.check_writable().await?;
                    primary.connect().await.map_err(OpenError::error)
                };
                match reconnected.await {
                    Ok(connection) => (taken.connection, taken.backend) = connection,
                    Err(error) => break (Err(named.counted(error)), false),
                }
            }
            tokio::time::sleep(Duration::from_millis(10) * attempt).await;
            attempt += 1;
        };
        if let Err(StoreError::InDoubt(_)) = outcome {
            // The next commit in its slot would overwrite the record that is still being looked up.
            commit = Commit {
                slot: self.next_slot.fetch_add(1, Ordering::Relaxed),
                number: 0,
                ..commit
            };
        }
        self.slots.lock().push(commit);
        if is_connection_good {
            self.pool.release(taken);
        }
        outcome
    }

    fn writes_in_doubt(&self) -> usize {
        let mut lookups = self.lookups.lock();
        while lookups.try_join_next().is_some() {}
        lookups.len()
    }

    /// Makes one attempt. The inner result is the outcome or rejection of the write; the outer
    /// error means that the attempt failed.
    async fn attempt(
        &self,
        taken: &mut PooledConnection,
        commit: Commit,
        change: &Change,
    ) -> Result<Result<WriteResult, StoreError>, FailedAttempt> {
        if let Some(statement) = Autocommit::of(change)
            && let Some(written) = self.autocommit(taken, commit, &statement).await?
        {
            return Ok(Ok(written));
        }
        let primary = &self.pool.primary;
        let backend = taken.backend;
        let limit = self.options.statement_timeout;
        let preparing = self.prepare(&mut taken.connection, commit, change);
        let (written, transaction) = match primary
            .supervise(backend, limit * STATEMENT_TIMEOUTS_PER_WRITE, preparing)
            .await
        {
            Ok(Ok(prepared)) => prepared,
            Ok(Err(refused)) => return Ok(Err(refused)),
            // Nothing was committed: the server rolls back.
            Err(error) => return Err(self.failed(&error)),
        };
        let sent = Instant::now();
        let committed = primary
            .supervise(backend, limit, transaction.commit())
            .await;
        if let Err(error) = committed.and_then(|()| primary.record_commit(backend, commit)) {
            Box::pin(self.look_up(taken, commit, sent, error, Some(&written))).await?;
        }
        Ok(Ok(written))
    }

    /// Makes one attempt with a single statement. Returns `None` if the write needs a transaction.
    async fn autocommit(
        &self,
        taken: &mut PooledConnection,
        commit: Commit,
        statement: &Autocommit<'_>,
    ) -> Result<Option<WriteResult>, FailedAttempt> {
        let primary = &*self.pool.primary;
        let limit = self.options.statement_timeout;
        let sent = Instant::now();
        let running = statement.run(&mut taken.connection, Ticket { primary, commit });
        let error = match primary.supervise(taken.backend, limit, running).await {
            Ok(None) => return Ok(None),
            Ok(written) => match primary.record_commit(taken.backend, commit) {
                Ok(()) => return Ok(written),
                Err(error) => error,
            },
            Err(error) => error,
        };
        let recorded = Box::pin(self.look_up(taken, commit, sent, error, None)).await?;
        let recovering = statement.recover(&mut taken.connection, recorded);
        let recovered = primary.supervise(taken.backend, limit, recovering).await;
        // Any other error would promise that the write had no effect.
        recovered
            .map(Some)
            .map_err(|error| self.report_in_doubt(commit, &error, None))
    }

    /// Handles the error of a commit. If only its reply was lost (delivery: unanswered-commit),
    /// replaces the connection, and returns the number that the commit recorded.
    async fn look_up(
        &self,
        taken: &mut PooledConnection,
        commit: Commit,
        sent: Instant,
        error: sqlx::Error,
        written: Option<&WriteResult>,
    ) -> Result<i64, FailedAttempt> {
        if classify(&error) != ErrorClass::ConnectionLost {
            return Err(self.failed(&error));
        }
        self.pool.close_idle();
        let lookup = in_doubt_commit::settle(&self.pool.primary, commit);
        let Ok(settled) = timeout_at(in_doubt_commit::deadline(sent), lookup).await else {
            return Err(self.report_in_doubt(commit, &error, written.cloned()));
        };
        (taken.connection, taken.backend) = (settled.connection, settled.backend);
        settled.first_id.ok_or_else(|| FailedAttempt {
            connection_lost: false,
            ..self.failed(&error)
        })
    }

    /// Continues the lookup of a commit in the background.
    fn report_in_doubt(
        &self,
        commit: Commit,
        error: &sqlx::Error,
        written: Option<WriteResult>,
    ) -> FailedAttempt {
        let context = &self.options.context;
        context.watch.in_doubt();
        tracing::error!(%error, "the outcome of a commit is unknown");
        let (doubt, resolver) = InDoubtCommit::new(context.error(error).reason(), written);
        Task::essential("commit lookup").spawn_in(
            &mut self.lookups.lock(),
            in_doubt_commit::resolve(self.pool.primary.clone(), commit, resolver),
        );
        FailedAttempt {
            connection_lost: true,
            retryable: false,
            error: StoreError::InDoubt(doubt),
        }
    }

    fn failed(&self, error: &sqlx::Error) -> FailedAttempt {
        FailedAttempt {
            connection_lost: !classify(error).keeps_connection(),
            retryable: classify(error) != ErrorClass::Permanent,
            error: self.options.context.error(error),
        }
    }

    async fn prepare<'c>(
        &self,
        connection: &'c mut PgConnection,
        commit: Commit,
        change: &Change,
    ) -> Result<Result<(WriteResult, Transaction<'c, Postgres>), StoreError>, sqlx::Error> {
        let mut transaction = connection.begin().await?;
        let failure = match self.fill(&mut transaction, commit, change).await {
            Ok(written) => return Ok(Ok((written, transaction))),
            Err(failure) => failure,
        };
        // Roll back immediately rather than with the connection's next statement, because others
        // wait for its locks. If the connection is dead, the server rolls back.
        let ended = transaction.rollback().await;
        match failure {
            WriteFailure::Refused(error) => ended.map(|()| Err(error)),
            WriteFailure::Damaged(error) => {
                ended.map(|()| Err(self.options.context.damaged(error)))
            }
            WriteFailure::Driver(error) => Err(error),
        }
    }

    async fn fill(
        &self,
        connection: &mut PgConnection,
        commit: Commit,
        change: &Change,
    ) -> Result<WriteResult, WriteFailure> {
        sqlx::query("SELECT meerkat_note($1, $2, $3, $4, NULL)")
            .bind(commit.boot)
            .bind(commit.slot)
            .bind(&self.options.node)
            .bind(commit.number)
            .execute(&mut *connection)
            .await?;
        let mut write = match change {
            Change::Write(write) => Write::clone(write),
            Change::Roster(batch) => {
                let pushes = Box::pin(roster_batch::write(connection, batch)).await?;
                return Ok(WriteResult::Effects(pushes, Vec::new()));
            }
            Change::Logouts(_) => unreachable!("logouts always take one statement"),
        };
        while let Write::WithLease {
            lease,
            write: inner,
        } = write
        {
            leases::check(connection, &lease).await?;
            write = *inner;
        }
        let event_rows = self.options.outbox.as_ref().map(|_| outbox::rows(&write));
        let written = apply(connection, write).await?;
        for row in event_rows.iter().flatten() {
            outbox::put(connection, row).await?;
        }
        Ok(written)
    }
}

/// A failed attempt.
struct FailedAttempt {
    /// The connection is unusable.
    connection_lost: bool,
    /// Another attempt may succeed.
    retryable: bool,
    error: StoreError,
}

/// Applies a write. The caller has already checked and unwrapped any lease.
async fn apply(connection: &mut PgConnection, write: Write) -> Result<WriteResult, WriteFailure> {
    match write {
        Write::SetLastLogout {
            owner,
            time,
            status,
        } => {
            let logout = Logout {
                owner,
                time,
                status,
            };
            logouts::set(connection, logout).await
        }
        Write::PurgeArchive {
            owner,
            before,
            limit,
        } => messages::purge(connection, owner, before, limit).await,
        Write::ConfirmEvents { places } => outbox::confirm(connection, &places).await,
        Write::DiscardEvents {
            bytes,
            before,
            limit,
        } => outbox::discard(connection, bytes, before, limit).await,
        write => {
            let mut engine = PostgresEngine(connection);
            Ok(sql::apply(&mut engine, write).await?)
        }
    }
}
