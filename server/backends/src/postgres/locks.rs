//! Checks that PostgreSQL's lock table is large enough for all message partitions. Page queries
//! open a bounded number of partitions (`spans.rs`), but deletions open all of them.

use sqlx::postgres::PgConnection;

/// The locks per partition: three tables and five indexes.
const LOCKS_PER_PARTITION: u64 = 8;
/// The number of connections that may open all partitions at once: those that delete acknowledged,
/// purged or orphaned messages.
const CONCURRENT_DELETERS: u64 = 4;
/// PostgreSQL's default for `max_locks_per_transaction`. The recommended value is a multiple of it.
const DEFAULT_LOCKS_PER_TRANSACTION: u64 = 64;

/// The inputs for sizing the lock table. Half of the table is reserved for other uses.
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

    /// Returns the problem and advice, or `None` if the lock table is large enough.
    pub fn shortage(&self) -> Option<(String, String)> {
        let room = self.locks_per_connection * self.connections;
        let wanted = self.partitions * LOCKS_PER_PARTITION * CONCURRENT_DELETERS;
        if wanted * 2 <= room {
            return None;
        }
        let enough = (wanted * 2)
            .div_ceil(self.connections.max(1))
            .div_ceil(DEFAULT_LOCKS_PER_TRANSACTION)
            * DEFAULT_LOCKS_PER_TRANSACTION;
        Some((
            format!(
                "max_locks_per_transaction is {}: with {} connections that is room for {room} locks, and {} months of \
                 messages take up to {wanted}",
                self.locks_per_connection, self.connections, self.partitions
            ),
            format!(
                "set max_locks_per_transaction = {enough} in the database server's configuration, and restart it"
            ),
        ))
    }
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
            seen.contains("room for 6400 locks, and 243 months"),
            "{seen}"
        );
        assert!(
            advice.contains("max_locks_per_transaction = 192"),
            "{advice}"
        );
    }
}
