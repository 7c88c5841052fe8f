//! The task that saves all of this node's messages.
//!
//! It awaits one save, drains the queue, and commits the batch in one statement while the next
//! saves accumulate. A commit without a reply is looked up before anything else is committed, and
//! is never undone (delivery: unanswered-commit). The first attempt uses a cheaper function, which
//! declines if it would have to wait.
//!
//! ```text
//!             +-> committed: ids                      +-> committed: ids
//!   commit ---+-> aborted: retry, or an error         |
//!             +-> no reply -------------> look up ----+-> aborted: retry
//!                                                     +-> timeout: in doubt until the database
//!                                                         is back; other saves fail until then
//! ```

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use meerkat_base::task::job;
use meerkat_base::time::Millis;
use meerkat_storage::idempotency::{KeyHash, NewKey};
use meerkat_storage::in_doubt::Outcome;
use meerkat_storage::{
    AccountNumber, BackendKind, Fence, InDoubtCommit, MessageId, NewMessage, Operation, QueueFull,
    StoreError,
};
use sqlx::postgres::PgConnection;
use tokio::sync::{OwnedSemaphorePermit, mpsc, oneshot};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::batch::{Batch, Guard, SavedBatch};
use super::connect::{self, OpenError};
use super::failure::{ErrorClass, classify, fenced_rooms, used_keys};
use super::in_doubt_commit::{self, Settled};
use super::maintenance::Maintenance;
use super::primary::history::Commit;
use super::primary::{Backend, Monitors, Primary};
use super::riders::{Rider, Riders};
use super::write_state::WriteState;
use crate::batching::let_senders_run;

/// The limits on saves, messages and stanza bytes per commit. The last save may exceed them.
const COMMIT_JOBS: usize = 512;
pub const COMMIT_ROWS: usize = 512;
const COMMIT_BYTES: usize = 1 << 20;
/// The maximum number of attempts for a commit. Commits are retried after a deadlock or a lost
/// connection.
const ATTEMPTS: u32 = 8;
/// The database rejects a request that takes longer than this to arrive. This expires before a
/// commit is reported as in doubt.
pub const ARRIVAL_MILLIS: i64 = 3_000;
/// The node is not ready while a commit takes longer than this.
const OVERDUE: Duration = Duration::from_secs(2);
/// The time for which probes fail after a save found the disk full. A probe is small enough to
/// succeed where messages do not fit.
const FULL_FOR: Duration = Duration::from_secs(5);
/// Succeeds if no save for the owner `$1` is in progress. With a synchronous standby, a barrier must
/// commit, which makes durable what it reads afterwards.
const TRY_BARRIER: &str = "SELECT current_setting('synchronous_standby_names') = ''
    AND pg_try_advisory_xact_lock(19819, 6) AND pg_try_advisory_xact_lock_shared(19819, 1)
    AND pg_try_advisory_xact_lock($1)";

pub enum Job {
    Save(SaveRequest),
    Ride(Box<Rider>),
    Close { done: oneshot::Sender<()> },
}

pub struct SaveRequest {
    /// Empty for a probe, which commits like any other save.
    pub drafts: Vec<NewMessage>,
    pub conditions: SaveConditions,
    pub reply: oneshot::Sender<Result<Option<Vec<MessageId>>, StoreError>>,
    /// Permits for the bytes of the drafts, released when they are committed.
    pub byte_permits: OwnedSemaphorePermit,
}

/// The preconditions for committing a save.
#[derive(Default)]
pub struct SaveConditions {
    /// The room still has this epoch.
    pub fence: Option<Fence>,
    /// No attempt starts after this time. The result is then `None`.
    pub deadline: Option<Instant>,
    /// The saves that are in progress for this account, on any node, have ended.
    pub barrier: Option<AccountNumber>,
    /// These idempotency keys are unused. The commit stores them.
    pub keys: Vec<NewKey>,
}

pub struct Writer {
    primary: Arc<Primary>,
    /// The latest attempt.
    commit: Commit,
    /// The highest message id that a commit returned.
    last_id: i64,
    /// `None` after an error, until it is reopened.
    connection: Option<(PgConnection, Backend)>,
    jobs: mpsc::Receiver<Job>,
    write_state: Arc<WriteState>,
    /// The error and time of the latest commit, if it failed.
    failed: Option<(StoreError, Instant)>,
    /// Notified when the store is closed.
    closer: Option<oneshot::Sender<()>>,
}

/// The result of one attempt.
enum Attempt {
    Saved(SavedBatch),
    /// Nothing was written, and the general function must decide.
    Declined,
    /// Other nodes have claimed these rooms.
    Fenced(Vec<AccountNumber>),
    KeysUsed(Vec<KeyHash>),
    /// Nothing was committed, and another attempt may succeed.
    Retry(StoreError),
    Failed(StoreError),
    InDoubt(StoreError),
}

impl Writer {
    pub fn new(
        primary: Arc<Primary>,
        boot: i64,
        connection: PgConnection,
        backend: Backend,
        jobs: mpsc::Receiver<Job>,
        write_state: Arc<WriteState>,
    ) -> Writer {
        let commit = Commit {
            boot,
            slot: 0,
            number: 0,
        };
        let connection = Some((connection, backend));
        Writer {
            primary,
            commit,
            last_id: 0,
            connection,
            jobs,
            write_state,
            failed: None,
            closer: None,
        }
    }

    /// Runs until the store is closed or dropped, and then shuts its other tasks down.
    pub async fn run(mut self, maintenance: Maintenance, mut monitors: Monitors) {
        let primary = self.primary.clone();
        while let Some(job) = self.next().await {
            let_senders_run(&self.jobs, matches!(job, Job::Save(_))).await;
            let (savings, riders) = self.gather(job);
            // A commit that waits at a barrier holds no lock, so another node's barrier would miss
            // its messages (delivery: client-retry).
            let (barriers, savings): (Vec<_>, Vec<_>) = savings
                .into_iter()
                .partition(|saving| saving.conditions.barrier.is_some());
            let commits = async {
                self.commit(savings, riders).await;
                if !barriers.is_empty() {
                    Box::pin(self.pass_barriers(barriers)).await;
                }
            };
            let flag_overdue = async {
                sleep(OVERDUE).await;
                primary.set_commit_overdue(true);
                std::future::pending().await
            };
            tokio::select! {
                biased;
                () = commits => primary.set_commit_overdue(false),
                () = flag_overdue => {}
            }
        }
        self.connection = None;
        maintenance.close().await;
        monitors.shutdown().await;
        let _ = primary.save_state().await;
        let _ = self.closer.map(|closer| closer.send(()));
    }

    async fn next(&mut self) -> Option<Job> {
        loop {
            match timeout(self.primary.options.ping_after_idle, self.jobs.recv()).await {
                Ok(job) => return job,
                Err(_) => self.keep_alive().await,
            }
        }
    }

    /// Pings the idle connection. Otherwise the next message, and all after it, could wait on a
    /// connection that a firewall has dropped.
    async fn keep_alive(&mut self) {
        if let Some((connection, _)) = &mut self.connection
            && !connect::responds_to_ping(connection).await
        {
            self.connection = self.primary.connect().await.ok();
        }
    }

    fn gather(&mut self, first: Job) -> (Vec<SaveRequest>, Riders) {
        let (mut savings, mut riders) = (Vec::new(), Riders::default());
        let mut rows = 0;
        let mut bytes = 0;
        let mut next = Some(first);
        while let Some(job) = next {
            match job {
                Job::Save(saving) => {
                    rows += saving.drafts.len();
                    bytes += saving.byte_permits.num_permits();
                    savings.push(saving);
                }
                Job::Ride(rider) => riders.push(*rider),
                Job::Close { done } => self.begin_closing(done),
            }
            let more = savings.len() < COMMIT_JOBS && rows < COMMIT_ROWS && bytes < COMMIT_BYTES;
            next = if more {
                self.jobs.try_recv().ok()
            } else {
                None
            };
        }
        (savings, riders)
    }

    /// Stops accepting jobs. Saves that are already queued are still committed.
    fn begin_closing(&mut self, done: oneshot::Sender<()>) {
        self.jobs.close();
        self.closer.get_or_insert(done);
    }

    /// Answers barriers. A single one usually finds no save in progress, and then needs no commit.
    async fn pass_barriers(&mut self, mut barriers: Vec<SaveRequest>) {
        if let [only] = &barriers[..]
            && let Some(owner) = only.conditions.barrier
            && self.failed.is_none()
            && self.connection.is_some()
            && let Ok((mut connection, backend)) = self.take_connection().await
        {
            let trying = sqlx::query_scalar(TRY_BARRIER)
                .bind(owner.0 as i64)
                .fetch_one(&mut connection);
            let limit = self.primary.options.statement_timeout;
            if let Ok(has_passed) = self.primary.supervise(backend, limit, trying).await {
                self.connection = Some((connection, backend));
                if has_passed {
                    return barriers.remove(0).finish(Ok(Some(Vec::new())));
                }
            }
        }
        self.commit(barriers, Riders::default()).await;
    }

    /// Commits the saves atomically and sends each caller its result. The riders take part only in
    /// the first attempt.
    async fn commit(&mut self, mut savings: Vec<SaveRequest>, riders: Riders) {
        self.refuse_unadmitted(&mut savings);
        let begun = Instant::now();
        let mut attempts = 0;
        // A probe alone must take the same locks as a save.
        let has_writes = !riders.is_empty() || !savings.iter().all(SaveRequest::is_probe);
        // The first commit creates this process's row in `committed`.
        let mut riders = (has_writes && self.last_id > 0).then_some(riders);
        let error = loop {
            let has_riders = riders.as_ref().is_some_and(|riders| !riders.is_empty());
            if savings.is_empty() && !has_riders {
                return;
            }
            let (connection, backend) = match self.take_connection().await {
                Ok(connection) => connection,
                Err(error) => break error,
            };
            let now = Instant::now();
            let expired = savings.extract_if(.., |saving| {
                saving
                    .conditions
                    .deadline
                    .is_some_and(|deadline| deadline < now)
            });
            expired.for_each(|saving| saving.finish(Ok(None)));
            let batch = self.batch(&savings);
            let riders = riders.take().filter(|_| batch.is_simple());
            if savings.is_empty() && !has_riders {
                self.connection = Some((connection, backend));
                return;
            }
            match self.attempt(&batch, riders, connection, backend).await {
                Attempt::Declined => {}
                Attempt::Saved(saved) => {
                    let mut ids = self.record(&batch, &saved, begun);
                    for saving in savings {
                        let own = ids
                            .by_ref()
                            .take(saving.drafts.len())
                            .map(MessageId)
                            .collect();
                        saving.finish(Ok(Some(own)));
                    }
                    return;
                }
                Attempt::Fenced(rooms) => {
                    let is_fenced = |saving: &mut SaveRequest| {
                        saving
                            .conditions
                            .fence
                            .is_some_and(|f| rooms.contains(&f.room))
                    };
                    let fenced = savings.extract_if(.., is_fenced);
                    fenced.for_each(|saving| saving.finish(Err(StoreError::stale_fence())));
                }
                Attempt::KeysUsed(used) => {
                    let is_retry = |saving: &mut SaveRequest| {
                        let mut keys = saving.conditions.keys.iter();
                        keys.any(|key| used.contains(&key.hash))
                    };
                    for saving in savings.extract_if(.., is_retry) {
                        saving.finish(Err(StoreError::KeysUsed(used.clone())));
                    }
                }
                Attempt::Retry(error) if attempts + 1 == ATTEMPTS => break error,
                Attempt::Retry(_) => {
                    attempts += 1;
                    sleep(Duration::from_millis(10) * attempts).await;
                }
                Attempt::Failed(error) => break error,
                Attempt::InDoubt(error) => {
                    return Box::pin(self.resolve(savings, batch, error, begun)).await;
                }
            }
        };
        self.fail(&error, begun);
        savings
            .into_iter()
            .for_each(|saving| saving.finish(Err(error.clone())));
    }

    /// Rejects saves while the outbox is full, and probes while the disk is full.
    fn refuse_unadmitted(&self, savings: &mut Vec<SaveRequest>) {
        let options = &self.primary.options;
        if let Some((error @ StoreError::OutOfSpace(_), since)) = &self.failed
            && since.elapsed() < FULL_FOR
        {
            let probes = savings.extract_if(.., |saving| saving.is_probe());
            probes.for_each(|probe| probe.finish(Err(error.clone())));
        }
        if !savings.iter().all(SaveRequest::is_probe)
            && let Some(error) = options.outbox.as_ref().and_then(|gate| gate.admit().err())
        {
            options.context.watch.queue_full(QueueFull::Outbox);
            let error = options.context.counted(error);
            let messages = savings.extract_if(.., |saving| !saving.is_probe());
            messages.for_each(|saving| saving.finish(Err(error.clone())));
        }
    }

    async fn take_connection(&mut self) -> Result<(PgConnection, Backend), StoreError> {
        self.primary.check_writable().await?;
        match self
            .connection
            .take()
            .filter(|(_, backend)| self.primary.is_current(*backend))
        {
            Some(connection) => Ok(connection),
            None => self.primary.connect().await.map_err(OpenError::error),
        }
    }

    fn batch(&self, savings: &[SaveRequest]) -> Batch {
        let drafts = savings.iter().flat_map(|saving| &saving.drafts);
        let mut batch = match &self.primary.options.outbox {
            Some(gate) if gate.records_messages() => Batch::with_events(drafts),
            _ => Batch::new(drafts),
        };
        for SaveRequest { conditions, .. } in savings {
            batch.fences.extend(conditions.fence);
            batch.keys.extend_from_slice(&conditions.keys);
            batch.barriers.extend(conditions.barrier);
        }
        batch
    }

    async fn attempt(
        &mut self,
        batch: &Batch,
        mut riders: Option<Riders>,
        mut connection: PgConnection,
        backend: Backend,
    ) -> Attempt {
        self.commit.number += 1;
        let primary = &*self.primary;
        let commit = self.commit;
        let sent = Instant::now();
        let options = &primary.options;
        let guard = Guard {
            deadline: primary.database_time() + ARRIVAL_MILLIS,
            last_id: self.last_id,
        };
        if let Some(riders) = &mut riders {
            riders.add_acks(&self.write_state);
        }
        let has_riders = riders.as_ref().is_some_and(|riders| !riders.is_empty());
        let is_probe = batch.is_empty() && !has_riders;
        let saving = async {
            match &riders {
                Some(riders) => batch.try_save(&mut connection, commit, guard, riders).await,
                None => (batch
                    .save(&mut connection, commit, &options.node, guard)
                    .await)
                    .map(|saved| Some((saved, Default::default()))),
            }
        };
        let saved = primary
            .supervise(backend, options.statement_timeout, saving)
            .await;
        // A probe acknowledges nothing, so losing it is not a rollback.
        let record = || {
            if is_probe {
                primary.record_probe(commit);
                return Ok(());
            }
            primary.record_commit(backend, commit)
        };
        let recorded = |saved| record().map(|()| saved);
        let error = match saved.and_then(|saved| saved.map(recorded).transpose()) {
            Ok(saved) => {
                self.connection = Some((connection, backend));
                let Some((saved, results)) = saved else {
                    return Attempt::Declined;
                };
                let written = riders.map_or(0, |riders| riders.finish(results, &self.write_state));
                if written > 0 && batch.is_empty() {
                    let (watch, took) = (&options.context.watch, sent.elapsed());
                    watch.committed(written, took);
                    watch.operation_finished(Operation::PostgresWrite, took, true);
                }
                return Attempt::Saved(saved);
            }
            Err(error) => error,
        };
        let meaning = classify(&error);
        // Otherwise they take their ordinary path at once.
        let lost = riders.filter(|_| meaning == ErrorClass::ConnectionLost);
        let described = options.context.error(&error);
        self.connection = meaning.keeps_connection().then_some((connection, backend));
        if let Some(rooms) = fenced_rooms(&error) {
            return Attempt::Fenced(rooms);
        }
        if let Some(keys) = used_keys(&error) {
            return Attempt::KeysUsed(keys);
        }
        if meaning != ErrorClass::Permanent {
            primary.report_lost_connection();
        }
        match meaning {
            // A rider may be the cause.
            ErrorClass::Permanent if has_riders => Attempt::Declined,
            ErrorClass::Permanent => Attempt::Failed(described),
            ErrorClass::Retry | ErrorClass::Reconnect => Attempt::Retry(described),
            // It does not matter whether a probe was committed.
            ErrorClass::ConnectionLost if is_probe => Attempt::Retry(described),
            ErrorClass::ConnectionLost => {
                tracing::warn!(%error, "lost the reply to a commit: looking up its outcome");
                let lookup = in_doubt_commit::settle(primary, commit);
                let settled = timeout_at(in_doubt_commit::deadline(sent), lookup).await;
                if let Some(riders) = lost
                    && !settled.as_ref().is_ok_and(|it| it.first_id.is_none())
                {
                    riders.lose();
                }
                match settled {
                    Ok(settled) => self
                        .settled(settled)
                        .map_or(Attempt::Retry(described), Attempt::Saved),
                    Err(_) => Attempt::InDoubt(described),
                }
            }
        }
    }

    fn settled(&mut self, settled: Settled) -> Option<SavedBatch> {
        self.connection = Some((settled.connection, settled.backend));
        settled.first_id.map(|first| SavedBatch {
            first,
            complete: false,
        })
    }

    /// Reports the commit as in doubt, and looks it up for as long as that takes. No other commit
    /// may start meanwhile, since it would overwrite the record of this one.
    async fn resolve(
        &mut self,
        savings: Vec<SaveRequest>,
        batch: Batch,
        error: StoreError,
        begun: Instant,
    ) {
        self.fail(&error, begun);
        let primary = self.primary.clone();
        let mut resolvers = Vec::new();
        primary.options.context.watch.in_doubt();
        tracing::error!(messages = batch.len(), %error, "the outcome of a commit is unknown");
        for saving in savings {
            let (doubt, resolver) = InDoubtCommit::new(error.reason(), None);
            resolvers.push((resolver, saving.drafts.len()));
            saving.finish(Err(StoreError::InDoubt(doubt)));
        }
        let mut lookup = std::pin::pin!(timeout(
            in_doubt_commit::LOOKUP_LIMIT,
            in_doubt_commit::settle(&primary, self.commit)
        ));
        let settled = loop {
            tokio::select! {
                settled = &mut lookup => break settled,
                job = self.jobs.recv() => match job {
                    Some(Job::Save(saving)) => saving.finish(Err(primary.options.context.counted(error.clone()))),
                    Some(Job::Ride(_)) => {}
                    Some(Job::Close { done }) => self.begin_closing(done),
                    None => return,
                },
            }
        };
        let Ok(settled) = settled else { return };
        let mut ids = self
            .settled(settled)
            .map(|saved| self.record(&batch, &saved, Instant::now()));
        tracing::info!(
            messages = batch.len(),
            committed = ids.is_some(),
            "resolved an in-doubt commit"
        );
        for (resolver, count) in resolvers {
            let own = ids
                .as_mut()
                .map(|ids| ids.take(count).map(MessageId).collect());
            resolver.resolve(own.map_or(Outcome::Aborted, Outcome::Committed));
        }
    }

    /// Accounts for a committed batch, and returns its ids.
    fn record(&mut self, batch: &Batch, saved: &SavedBatch, begun: Instant) -> Range<u64> {
        let options = &self.primary.options;
        let ids = saved.first as u64..saved.first as u64 + batch.len() as u64;
        if !batch.is_empty() {
            let watch = &options.context.watch;
            let took = begun.elapsed();
            watch.committed(batch.len(), took);
            watch.operation_finished(Operation::PostgresSave, took, true);
            watch.batched(BackendKind::Postgres, batch.len());
            let (rows, bytes) = batch.outbox_usage();
            options
                .outbox
                .iter()
                .for_each(|gate| gate.record_added(rows, bytes));
            batch
                .waiting()
                .for_each(|owner| self.write_state.saved(owner, saved.complete));
        }
        self.last_id = ids.end as i64 - 1;
        if self.failed.take().is_some() {
            self.primary.set_commit_failed(false);
            tracing::info!("the store is writable again");
        }
        ids
    }

    fn fail(&mut self, error: &StoreError, begun: Instant) {
        let watch = &self.primary.options.context.watch;
        watch.operation_finished(Operation::PostgresSave, begun.elapsed(), false);
        watch.failed(error);
        job::record_error(error);
        if self.failed.as_ref().is_none_or(|(last, _)| last != error) {
            tracing::error!(%error, "failed to write to the store");
        }
        self.failed = Some((error.clone(), Instant::now()));
        self.primary.set_commit_failed(true);
    }
}

impl SaveRequest {
    fn is_probe(&self) -> bool {
        self.drafts.is_empty()
    }

    fn finish(self, outcome: Result<Option<Vec<MessageId>>, StoreError>) {
        // The caller may be gone.
        let _ = self.reply.send(outcome);
    }
}

/// Returns the current time, for records without a timestamp of their own.
pub fn now() -> Millis {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |time| time.as_millis() as u64)
}
