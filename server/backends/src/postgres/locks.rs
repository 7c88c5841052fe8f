//! The locks that order saves (migration 16), and checks of the size of PostgreSQL's lock table.
//!
//! Half of the table is for the owners that saves lock, and half for message partitions. Page
//! queries open a bounded number of partitions (`spans.rs`), but deletions open all of them.

use meerkat_storage::StoreError;
use sqlx::postgres::PgConnection;

use super::pool::Pool;
use super::writer::COMMIT_ROWS;

/// The owners of a full batch, each of whose messages has a sender and a recipient.
const OWNERS_PER_COMMIT: u64 = 2 * COMMIT_ROWS as u64;
/// The locks per partition: three tables and five indexes.
const LOCKS_PER_PARTITION: u64 = 8;
/// The number of connections that may open all partitions at once: those that delete acknowledged,
/// purged or orphaned messages.
const CONCURRENT_DELETERS: u64 = 4;
/// PostgreSQL's default for `max_locks_per_transaction`. The recommended value is a multiple of it.
const DEFAULT_LOCKS_PER_TRANSACTION: u64 = 64;

/// Waits for the saves in progress on all nodes, and returns an id up to which no further message
/// can appear. A reader of several owners needs it, because only each owner's ids are in commit
/// order. New saves are delayed meanwhile, for about the time of one commit.
pub async fn await_saves(pool: &Pool) -> Result<i64, StoreError> {
    let query = || sqlx::query_as("SELECT meerkat_await_saves()");
    let row: Option<(i64,)> = pool.one(&query).await?;
    Ok(row.map_or(-1, |row| row.0))
}

/// The inputs for sizing the lock table.
pub struct LockTable {
    partitions: u64,
    locks_per_connection: u64,
    connections: u64,
}

impl LockTable {
    pub async fn query(connection: &mut PgConnection) -> Result<LockTable, sqlx::Error> {
        let (parts, of_a_connection, connections): (i64, i64, i64) = sqlx::query_as(
            "SELECT (SELECT count(*) FROM part), current_setting('max_locks_per_transaction')::bigint,
                 current_setting('max_connections')::bigint + current_setting('max_prepared_transactions')::bigint",
        )
        .fetch_one(connection)
        .await?;
        let [parts, of_a_connection, connections] =
            [parts, of_a_connection, connections].map(|number| number.max(0) as u64);
        Ok(LockTable {
            partitions: parts,
            locks_per_connection: of_a_connection,
            connections,
        })
    }

    /// Returns the problem and advice if the running nodes cannot each lock the owners of a full
    /// batch.
    pub async fn shortage_for_saves(
        &self,
        connection: &mut PgConnection,
    ) -> Result<Option<(String, String)>, sqlx::Error> {
        let limit: i64 = sqlx::query_scalar("SELECT meerkat_owner_lock_limit()")
            .fetch_one(connection)
            .await?;
        let limit = limit.max(1) as u64;
        Ok((limit < OWNERS_PER_COMMIT).then(|| {
            let seen = format!(
                "max_locks_per_transaction is {}: each running node can lock {limit} accounts, and a commit for more \
                 accounts (up to {OWNERS_PER_COMMIT}) blocks the saves of all other nodes",
                self.locks_per_connection
            );
            let enough = (self.locks_per_connection * OWNERS_PER_COMMIT).div_ceil(limit);
            (seen, advice(enough))
        }))
    }

    /// Returns the problem and advice, or `None` if the lock table holds all partitions.
    pub fn shortage(&self) -> Option<(String, String)> {
        let room = self.locks_per_connection * self.connections;
        let wanted = self.partitions * LOCKS_PER_PARTITION * CONCURRENT_DELETERS;
        if wanted * 2 <= room {
            return None;
        }
        Some((
            format!(
                "max_locks_per_transaction is {}: with {} connections that is room for {room} locks, and {} partitions \
                 of messages take up to {wanted}",
                self.locks_per_connection, self.connections, self.partitions
            ),
            advice((wanted * 2).div_ceil(self.connections.max(1))),
        ))
    }
}

fn advice(locks_per_connection: u64) -> String {
    let enough = locks_per_connection.next_multiple_of(DEFAULT_LOCKS_PER_TRANSACTION);
    format!(
        "set max_locks_per_transaction = {enough} in the database server's configuration, and restart it"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn twenty_years_of_partitions_exceed_the_default_lock_table() {
        let after = |years: u64| LockTable {
            partitions: 12 * years + 3,
            locks_per_connection: 64,
            connections: 100,
        };
        assert!(after(5).shortage().is_none());
        let (seen, advice) = after(20).shortage().expect("too few");
        assert!(
            seen.contains("room for 6400 locks, and 243 partitions"),
            "{seen}"
        );
        assert!(
            advice.contains("max_locks_per_transaction = 192"),
            "{advice}"
        );
    }
}
