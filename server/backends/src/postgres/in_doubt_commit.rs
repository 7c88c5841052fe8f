//! Determines the outcome of a commit whose reply was lost (delivery: unanswered-commit).
//!
//! A write that takes one statement loses its result with the reply, and therefore records what
//! cannot be read again: the first id of a save, the sequence of a publish, or the number of
//! missing accounts among logouts.

use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::StoreError;
use meerkat_storage::in_doubt::{Outcome, Resolver};
use sqlx::postgres::PgConnection;
use tokio::time::{Instant, sleep, timeout};

use super::connect::OpenError;
use super::primary::history::Commit;
use super::primary::{Backend, Primary};

/// The time after sending a commit at which it is reported as in doubt. The lookup always gets at
/// least `SHORTEST_LOOKUP`, even after a commit that timed out.
const DOUBT: Duration = Duration::from_secs(5);
const SHORTEST_LOOKUP: Duration = Duration::from_secs(2);
/// An in-doubt commit is looked up for at most this long.
pub const LOOKUP_LIMIT: Duration = Duration::from_hours(24);
const RETRY_EVERY: Duration = Duration::from_millis(100);

pub struct Settled {
    /// The commit's first message id, the number that a single statement recorded
    /// (`apply/autocommit.rs`), or 0. `None` if it was not committed and never will be.
    pub first_id: Option<i64>,
    pub connection: PgConnection,
    pub backend: Backend,
}

/// Returns the time at which to report a commit sent at `sent` as in doubt.
pub fn deadline(sent: Instant) -> Instant {
    (sent + DOUBT).max(Instant::now() + SHORTEST_LOOKUP)
}

/// Retries the lookup until the database responds. The caller sets the time limit.
pub async fn settle(primary: &Primary, commit: Commit) -> Settled {
    loop {
        match try_to_settle(primary, commit).await {
            Ok(settled) => return settled,
            Err(error) => tracing::debug!(%error, "failed to look up the outcome of a commit"),
        }
        sleep(RETRY_EVERY).await;
    }
}

/// Resolves an in-doubt write other than a message save.
pub async fn resolve(primary: Arc<Primary>, commit: Commit, resolver: Resolver) {
    if let Ok(settled) = timeout(LOOKUP_LIMIT, settle(&primary, commit)).await {
        tracing::info!(
            committed = settled.first_id.is_some(),
            "resolved an in-doubt commit"
        );
        resolver.resolve(
            settled
                .first_id
                .map_or(Outcome::Aborted, |_| Outcome::Committed(Vec::new())),
        );
    }
}

/// Looks up the outcome once. The lookup is itself a write, so a commit that it finds has also
/// reached the synchronous standbys.
async fn try_to_settle(primary: &Primary, commit: Commit) -> Result<Settled, StoreError> {
    let options = &primary.options;
    primary.check_writable().await?;
    let (mut connection, backend) = primary.connect().await.map_err(OpenError::error)?;
    let lookup = sqlx::query_as("SELECT done, first FROM meerkat_settle($1, $2, $3, $4)")
        .bind(commit.boot)
        .bind(commit.slot)
        .bind(&options.node)
        .bind(commit.number)
        .fetch_one(&mut connection);
    let found: Result<(bool, Option<i64>), _> = primary
        .supervise(backend, options.statement_timeout, lookup)
        .await;
    let recorded = found.and_then(|found| primary.record_commit(backend, commit).map(|()| found));
    let (is_committed, first_id) = recorded.map_err(|error| options.context.error(&error))?;
    Ok(Settled {
        first_id: is_committed.then(|| first_id.unwrap_or(0)),
        connection,
        backend,
    })
}
