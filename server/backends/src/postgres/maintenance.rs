//! Background work of a store: writing acknowledgements, deleting the messages of removed accounts, and indexing words.
//! Each has a task of its own, so that none can starve another (delivery: no-stall).

use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::StoreError;
use tokio::sync::{Notify, watch};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::pool::Pool;
use super::text;
use super::write_state::{Pair, WriteState};

/// How many acknowledgements go into one statement.
const ACKS: usize = 2048;
/// How long an acknowledgement waits for others; and how long all wait after an error.
const ACKS_WAIT: Duration = Duration::from_millis(100);
const AFTER_ERROR: Duration = Duration::from_millis(500);
/// How often removed accounts are swept.
const SWEEP_EVERY: Duration = Duration::from_secs(10);
/// How often words are indexed. A search in between indexes what is missing.
const TEXT_EVERY: Duration = Duration::from_secs(2);
/// The pause between two batches of a long job, in which others get its locks.
const BETWEEN_BATCHES: Duration = Duration::from_millis(10);
/// Entries deleted in one transaction.
const SWEPT: i32 = 512;
/// How long closing may take to write the remaining acknowledgements. Their messages come again, as after a crash.
const LAST_WRITES: Duration = Duration::from_secs(5);

pub struct Maintenance {
    pool: Arc<Pool>,
    tasks: JoinSet<()>,
    closing: watch::Sender<bool>,
}

impl Maintenance {
    /// `due` is notified when there are acknowledgements to write.
    pub fn start(pool: Arc<Pool>, write_state: Arc<WriteState>, due: Arc<Notify>) -> Maintenance {
        let (mut tasks, closing) = (JoinSet::new(), watch::Sender::new(false));
        tasks.spawn(write_acks(
            pool.clone(),
            write_state,
            due,
            closing.subscribe(),
        ));
        tasks.spawn(until_closed(closing.subscribe(), sweep(pool.clone())));
        if pool.options.full_text {
            tasks.spawn(until_closed(closing.subscribe(), index_words(pool.clone())));
        }
        Maintenance {
            pool,
            tasks,
            closing,
        }
    }

    /// Writes the remaining acknowledgements, and closes the pool.
    pub async fn close(self) {
        self.closing.send_replace(true);
        let _ = timeout(LAST_WRITES, self.tasks.join_all()).await;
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
            due.notified().await;
            sleep(ACKS_WAIT).await;
        };
        until_closed(closing.clone(), gathered).await;
        let is_last_round = *closing.borrow();
        while write_state.has_acks() {
            if let Err(error) = write_batch_of_acks(&pool, &write_state).await {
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

async fn write_batch_of_acks(pool: &Pool, write_state: &WriteState) -> Result<(), StoreError> {
    let pairs: Vec<Pair> = write_state.acks(ACKS);
    let owners: Vec<i64> = pairs.iter().map(|(owner, _)| owner.0 as i64).collect();
    let ids: Vec<i64> = pairs.iter().map(|(_, id)| id.0 as i64).collect();
    // The statement is idempotent, so that a lost reply does no harm.
    let take = "SELECT 1 FROM meerkat_take($1, $2)";
    pool.all(|| sqlx::query_as::<_, (i32,)>(take).bind(&owners).bind(&ids))
        .await?;
    write_state.deleted(&pairs);
    Ok(())
}

async fn index_words(pool: Arc<Pool>) {
    loop {
        let has_more = text::fill(&pool).await.unwrap_or_else(|error| {
            tracing::debug!(%error, "failed to update the full-text index");
            false
        });
        sleep(if has_more {
            BETWEEN_BATCHES
        } else {
            TEXT_EVERY
        })
        .await;
    }
}

/// One node at a time deletes the messages of one removed account, once no save can be under way that saw the account.
async fn sweep(pool: Arc<Pool>) {
    const FORGET: &str = "SELECT meerkat_forget(number, $1) FROM (
            SELECT number FROM account_removed WHERE removed < now() - interval '1 minute'
            ORDER BY number LIMIT 1 FOR UPDATE SKIP LOCKED
        ) AS gone";
    if let Err(error) = forget_commits(&pool).await {
        tracing::debug!(%error, "failed to delete old commit records");
    }
    let mut has_more = false;
    loop {
        sleep(if has_more {
            BETWEEN_BATCHES
        } else {
            SWEEP_EVERY
        })
        .await;
        has_more = match pool
            .one(|| sqlx::query_as::<_, (bool,)>(FORGET).bind(SWEPT))
            .await
        {
            Ok(swept) => swept.is_some(),
            Err(error) => {
                tracing::debug!(%error, "failed to delete the messages of a removed account");
                false
            }
        };
    }
}

/// Deletes the commit records of nodes that are long gone.
async fn forget_commits(pool: &Pool) -> Result<(), StoreError> {
    let forget = "DELETE FROM committed WHERE time < now() - interval '7 days' RETURNING number";
    pool.all(|| sqlx::query_as::<_, (i64,)>(forget))
        .await
        .map(|_| ())
}
