//! Batched writes of the accounts' last logout times.
//!
//! Clients disconnect by the thousand, and a write for each would take a commit and one of the pool's
//! connections. The logouts that arrive during one commit share the next.

use std::collections::HashSet;
use std::sync::Arc;

use meerkat_base::task::{Task, job};
use meerkat_storage::{StoreError, WriteResult};
use sqlx::postgres::PgConnection;
use tokio::sync::{mpsc, oneshot};

use super::apply::{Changes, Ticket};
use super::failure::{ErrorContext, WriteFailure};
use super::pool::Pool;
use crate::sql::logouts::{BATCH_SIZE, Logout, latest};

/// Locks the accounts in the order of their numbers, as all writes do, and updates them. Returns the
/// number of accounts that do not exist.
const SET_BATCH: &str = "WITH updated AS (
        UPDATE account
        SET last_logout = 'epoch'::timestamptz + millis * interval '1 millisecond', last_status = status
        FROM unnest($6::bigint[], $7::bigint[], $8::text[]) AS logout (owner, millis, status)
        WHERE number = owner AND number = ANY (ARRAY(
            SELECT number FROM account WHERE number = ANY ($6) AND (SELECT meerkat_admit(0, $5, 0) = 0)
            ORDER BY number FOR NO KEY UPDATE
        ))
        RETURNING number
    )
    SELECT missing FROM (SELECT cardinality($6) - count(*) AS missing FROM updated) AS counted,
        meerkat_note($1, $2, $3, $4, missing)";
const SET: &str = "UPDATE account
    SET last_logout = 'epoch'::timestamptz + $2 * interval '1 millisecond', last_status = $3 WHERE number = $1";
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

/// Commits a batch, and records the number of missing accounts with the commit.
pub async fn commit(
    connection: &mut PgConnection,
    logouts: &[Logout],
    ticket: Ticket<'_>,
) -> Result<WriteResult, sqlx::Error> {
    let latest = latest(logouts);
    let owners: Vec<i64> = latest.iter().map(|logout| logout.owner.0 as i64).collect();
    let times: Vec<i64> = latest.iter().map(|logout| logout.time as i64).collect();
    let statuses: Vec<&str> = latest.iter().map(|logout| &*logout.status).collect();
    let set = ticket
        .query(SET_BATCH)
        .bind(owners)
        .bind(times)
        .bind(statuses);
    let (missing,): (i64,) = set.fetch_one(connection).await?;
    Ok(result(missing as u64))
}

/// Returns the result of a batch: `Done`, or `Dropped` with the number of missing accounts.
pub fn result(missing: u64) -> WriteResult {
    match missing {
        0 => WriteResult::Done,
        missing => WriteResult::Dropped(missing),
    }
}

/// Writes one logout inside a transaction, as a write under a lease requires.
pub async fn set(
    connection: &mut PgConnection,
    logout: Logout,
) -> Result<WriteResult, WriteFailure> {
    let set = sqlx::query(SET)
        .bind(logout.owner.0 as i64)
        .bind(logout.time as i64)
        .bind(logout.status);
    match set.execute(connection).await?.rows_affected() {
        0 => Err(StoreError::no_owner(logout.owner).into()),
        _ => Ok(WriteResult::Done),
    }
}
