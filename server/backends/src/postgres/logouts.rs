//! Batched writes of the accounts' last logout times.
//!
//! Clients disconnect by the thousand, and a transaction for each would take four statements, a
//! commit and one of the pool's connections.

use std::collections::HashSet;
use std::sync::Arc;

use meerkat_base::task::{Task, job};
use meerkat_storage::{StoreError, WriteResult};
use sqlx::postgres::PgConnection;
use tokio::sync::{mpsc, oneshot};

use super::apply::Changes;
use super::failure::ErrorContext;
use super::pool::Pool;
use crate::sql::logouts::{BATCH_SIZE, INTERVAL, Logout, latest};

/// Locks the accounts in the order of their numbers, as all writes do, and updates them.
const SET: &str = "UPDATE account
    SET last_logout = 'epoch'::timestamptz + millis * interval '1 millisecond', last_status = status
    FROM unnest($1::bigint[], $2::bigint[], $3::text[]) AS logout (owner, millis, status)
    WHERE number = owner AND number = ANY (ARRAY(
        SELECT number FROM account WHERE number = ANY ($1) ORDER BY number FOR NO KEY UPDATE
    ))";
const EXISTING: &str = "SELECT number FROM account WHERE number = ANY ($1)";

type Reply = oneshot::Sender<Result<WriteResult, StoreError>>;

/// The queue of the task that writes logouts. The task exits when this is dropped.
pub struct Logouts(mpsc::Sender<(Logout, Reply)>);

impl Logouts {
    pub fn start(changes: Changes, pool: Arc<Pool>) -> Logouts {
        let (sender, queue) = mpsc::channel(pool.options.max_queued_writes.max(1));
        Task::job("logout writer").spawn(run(queue, changes, pool));
        Logouts(sender)
    }

    /// Queues a logout, and waits until its batch is committed.
    pub async fn write(
        &self,
        logout: Logout,
        context: &ErrorContext,
    ) -> Result<WriteResult, StoreError> {
        let (reply, written) = oneshot::channel();
        context.enqueue(&self.0, (logout, reply))?;
        written.await.map_err(|_| StoreError::closed())?
    }

    /// Returns the number of logouts that wait for a batch.
    pub fn waiting(&self) -> usize {
        self.0.max_capacity() - self.0.capacity()
    }
}

async fn run(mut queue: mpsc::Receiver<(Logout, Reply)>, changes: Changes, pool: Arc<Pool>) {
    let mut batch = Vec::new();
    while queue.recv_many(&mut batch, BATCH_SIZE).await > 0 {
        let (logouts, replies): (Vec<Logout>, Vec<Reply>) = batch.drain(..).unzip();
        let logouts: Arc<[Logout]> = logouts.into();
        match write_batch(&logouts, &changes, &pool).await {
            Ok(existing) => {
                for (logout, reply) in logouts.iter().zip(replies) {
                    let exists = existing.contains(&(logout.owner.0 as i64));
                    let done = exists.then_some(WriteResult::Done);
                    let _ = reply.send(done.ok_or_else(|| StoreError::no_owner(logout.owner)));
                }
            }
            // The queued logouts fail too. Each holds up the cleanup of a session, and would
            // otherwise wait for the timeouts of all batches before it.
            Err(error) => {
                job::record_error(&error);
                let reason = StoreError::Unavailable(error.reason());
                for reply in replies {
                    let _ = reply.send(Err(error.clone()));
                }
                while let Ok((_, reply)) = queue.try_recv() {
                    let _ = reply.send(Err(reason.clone()));
                }
            }
        }
        if queue.len() < BATCH_SIZE {
            tokio::time::sleep(INTERVAL).await;
        }
    }
}

/// Commits a batch, and returns those of its accounts that exist.
async fn write_batch(
    logouts: &Arc<[Logout]>,
    changes: &Changes,
    pool: &Pool,
) -> Result<HashSet<i64>, StoreError> {
    let owners: Vec<i64> = logouts.iter().map(|logout| logout.owner.0 as i64).collect();
    if changes.write_logouts(logouts.clone()).await? == WriteResult::Done {
        return Ok(owners.into_iter().collect());
    }
    let existing: Vec<(i64,)> = pool.all(&|| sqlx::query_as(EXISTING).bind(&owners)).await?;
    Ok(existing.into_iter().map(|(number,)| number).collect())
}

/// Updates the accounts. The result is `Done`, or `Dropped` with the number of missing accounts.
pub async fn set(
    connection: &mut PgConnection,
    logouts: &[Logout],
) -> Result<WriteResult, sqlx::Error> {
    let latest = latest(logouts);
    let owners: Vec<i64> = latest.iter().map(|logout| logout.owner.0 as i64).collect();
    let times: Vec<i64> = latest.iter().map(|logout| logout.time as i64).collect();
    let statuses: Vec<&str> = latest.iter().map(|logout| &*logout.status).collect();
    let set = sqlx::query(SET).bind(owners).bind(times).bind(statuses);
    let updated = set.execute(connection).await?.rows_affected();
    Ok(match latest.len() as u64 - updated {
        0 => WriteResult::Done,
        missing => WriteResult::Dropped(missing),
    })
}
