//! Background tasks of the store: writing acknowledgements, deleting the messages of removed
//! accounts, and updating the full-text index. Each is a separate task, so that none can starve
//! another (delivery: no-stall).

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobRunner, NextStep, StepResult, Task, Worker, job};
use meerkat_storage::StoreError;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until, timeout};

use super::pool::Pool;
use super::text;
use super::write_state::{Pair, WriteState};

/// The maximum number of acknowledgements per statement.
const ACK_BATCH_SIZE: usize = 2048;
/// The delay for batching acknowledgements if no save includes them.
const ACKS_WAIT: Duration = Duration::from_millis(100);
/// The retry delay after a failure to write acknowledgements.
const AFTER_ERROR: Duration = Duration::from_millis(500);
/// The interval between sweeps of removed accounts.
const SWEEP_EVERY: Duration = Duration::from_secs(10);
/// The interval between full-text index updates. A search in between first indexes the missing
/// messages.
const TEXT_EVERY: Duration = Duration::from_secs(2);
/// The pause between two batches of a long job, during which others can take its locks.
const BETWEEN_BATCHES: Duration = Duration::from_millis(10);
/// Entries deleted in one transaction.
const SWEEP_BATCH_SIZE: i32 = 512;
/// The time limit for flushing acknowledgements on close. Messages whose acknowledgement is lost
/// are redelivered, as after a crash.
const CLOSE_FLUSH_TIMEOUT: Duration = Duration::from_secs(5);

pub struct Maintenance {
    pool: Arc<Pool>,
    tasks: JoinSet<()>,
    jobs: JobRunner,
    closing: watch::Sender<bool>,
}

impl Maintenance {
    /// Starts the tasks. `due` is notified when there are acknowledgements to write.
    pub fn start(pool: Arc<Pool>, write_state: Arc<WriteState>, due: Arc<Notify>) -> Maintenance {
        let mut tasks = JoinSet::new();
        let closing = watch::Sender::new(false);
        Task::job("acknowledgement writer").spawn_in(
            &mut tasks,
            write_acks(pool.clone(), write_state, due, closing.subscribe()),
        );
        Task::essential("database pool").spawn_in(
            &mut tasks,
            until_closed(closing.subscribe(), pool.clone().shrink_regularly()),
        );
        let jobs = JobRunner::default();
        let cleanup = jobs.job("database cleanup").every(SWEEP_EVERY).at_start();
        cleanup.spawn_worker(&pool, Cleanup { has_run: false });
        if pool.options.full_text {
            let index = jobs.job("full-text index").every(TEXT_EVERY).at_start();
            index.spawn(&pool, index_words);
        }
        Maintenance {
            pool,
            tasks,
            jobs,
            closing,
        }
    }

    /// Writes the remaining acknowledgements, and closes the pool.
    pub async fn close(mut self) {
        self.closing.send_replace(true);
        self.jobs.shut_down().await;
        // `join_all` would panic for a task that the runtime cancels as it shuts down.
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        let _ = timeout(CLOSE_FLUSH_TIMEOUT, ended).await;
        self.pool.close();
    }
}

async fn until_closed(mut closing: watch::Receiver<bool>, job: impl Future<Output = ()>) {
    tokio::select! {
        _ = closing.wait_for(|is_closing| *is_closing) => {}
        () = job => {}
    }
}

async fn write_acks(
    pool: Arc<Pool>,
    write_state: Arc<WriteState>,
    due: Arc<Notify>,
    closing: watch::Receiver<bool>,
) {
    loop {
        let gathered = async {
            // A save may take the acknowledgements with it meanwhile.
            loop {
                match write_state.acks_since() {
                    Some(since) if since.elapsed() >= ACKS_WAIT => return,
                    Some(since) => sleep_until(since + ACKS_WAIT).await,
                    None => due.notified().await,
                }
            }
        };
        until_closed(closing.clone(), gathered).await;
        let is_last_round = *closing.borrow();
        while write_state.has_acks() {
            if let Err(error) = write_batch_of_acks(&pool, &write_state).await {
                job::record_error(&error);
                tracing::debug!(%error, "failed to write acknowledgements");
                if *closing.borrow() {
                    return;
                }
                sleep(AFTER_ERROR).await;
            }
        }
        if is_last_round {
            return;
        }
    }
}

/// Writes the pending acknowledgements. The number of statements is limited, because new ones keep
/// arriving.
pub async fn flush_acks(pool: &Pool, write_state: &WriteState) -> Result<(), StoreError> {
    for _ in 0..write_state.count_acks().div_ceil(ACK_BATCH_SIZE) {
        write_batch_of_acks(pool, write_state).await?;
    }
    Ok(())
}

async fn write_batch_of_acks(pool: &Pool, write_state: &WriteState) -> Result<(), StoreError> {
    let pairs: Vec<Pair> = write_state.acks(ACK_BATCH_SIZE);
    let owners: Vec<i64> = pairs.iter().map(|(owner, _)| owner.0 as i64).collect();
    let ids: Vec<i64> = pairs.iter().map(|(_, id)| id.0 as i64).collect();
    // The statement is idempotent, so a lost reply is harmless.
    let take = "SELECT 1 FROM meerkat_take($1, $2)";
    pool.all(&|| sqlx::query_as::<_, (i32,)>(take).bind(&owners).bind(&ids))
        .await?;
    write_state.deleted(&pairs);
    Ok(())
}

async fn index_words(pool: Arc<Pool>) -> StepResult {
    let has_more = text::fill(&pool)
        .await
        .inspect_err(|error| tracing::debug!(%error, "failed to update the full-text index"))?;
    Ok(after_batch(has_more))
}

fn after_batch(has_more: bool) -> NextStep {
    if has_more {
        NextStep::After(BETWEEN_BATCHES)
    } else {
        NextStep::Regular
    }
}

/// Deletes old commit records in its first step, and then the messages of removed accounts.
struct Cleanup {
    has_run: bool,
}

impl Worker<Pool> for Cleanup {
    async fn step(&mut self, pool: &Arc<Pool>) -> StepResult {
        if std::mem::replace(&mut self.has_run, true) {
            return sweep(pool).await;
        }
        delete_old_commit_records(pool)
            .await
            .inspect_err(|error| tracing::debug!(%error, "failed to delete old commit records"))?;
        Ok(NextStep::Regular)
    }
}

/// Deletes the messages of removed accounts. Only one node works on an account at a time, and only
/// after every save that saw the account has ended.
async fn sweep(pool: &Pool) -> StepResult {
    const FORGET: &str = "SELECT meerkat_forget(number, $1) FROM (
            SELECT number FROM account_removed WHERE removed < now() - interval '1 minute'
            ORDER BY number LIMIT 1 FOR UPDATE SKIP LOCKED
        ) AS gone";
    let swept = pool
        .one(&|| sqlx::query_as::<_, (bool,)>(FORGET).bind(SWEEP_BATCH_SIZE))
        .await
        .inspect_err(|error| {
            tracing::debug!(%error, "failed to delete the messages of a removed account");
        })?;
    Ok(after_batch(swept.is_some()))
}

/// Deletes commit records that are older than seven days.
async fn delete_old_commit_records(pool: &Pool) -> Result<(), StoreError> {
    let forget = "DELETE FROM committed WHERE time < now() - interval '7 days' RETURNING number";
    pool.all(&|| sqlx::query_as::<_, (i64,)>(forget))
        .await
        .map(|_| ())
}
