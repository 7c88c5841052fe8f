//! Whether the database's table of locks is large enough for all parts of messages. What pages open is bounded (`spans.rs`);
//! what deletes messages opens all parts.

use sqlx::postgres::PgConnection;

/// A part is three tables with five indexes, each of which is locked.
const OF_A_PART: u64 = 8;
/// So many connections may open all parts at the same time: those that delete what was taken, purged or left behind.
const AT_ONCE: u64 = 4;
/// What an operator sets is a multiple of this, PostgreSQL's own value.
const USUAL: u64 = 64;

/// Of what the table has room for, half is others'.
pub struct Locks {
    parts: u64,
    of_a_connection: u64,
    connections: u64,
}

impl Locks {
    pub async fn look(connection: &mut PgConnection) -> Result<Locks, sqlx::Error> {
        let (parts, of_a_connection, connections): (i64, i64, i64) = sqlx::query_as(
            "SELECT (SELECT count(*) FROM part), current_setting('max_locks_per_transaction')::bigint,
                 current_setting('max_connections')::bigint + current_setting('max_prepared_transactions')::bigint",
        )
        .fetch_one(connection)
        .await?;
        let [parts, of_a_connection, connections] =
            [parts, of_a_connection, connections].map(|number| number.max(0) as u64);
        Ok(Locks {
            parts,
            of_a_connection,
            connections,
        })
    }

    /// What is wrong, and what to do about it; nothing where there is room enough.
    pub fn too_few(&self) -> Option<(String, String)> {
        let (room, wanted) = (
            self.of_a_connection * self.connections,
            self.parts * OF_A_PART * AT_ONCE,
        );
        if wanted * 2 <= room {
            return None;
        }
        let enough = (wanted * 2)
            .div_ceil(self.connections.max(1))
            .div_ceil(USUAL)
            * USUAL;
        Some((
            format!(
                "max_locks_per_transaction is {}: with {} connections that is room for {room} locks, and {} months of \
                 messages take up to {wanted}",
                self.of_a_connection, self.connections, self.parts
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
    fn years_of_months_want_more_locks_than_there_are_by_default() {
        let after = |years: u64| Locks {
            parts: 12 * years + 3,
            of_a_connection: 64,
            connections: 100,
        };
        assert!(after(5).too_few().is_none());
        let (seen, advice) = after(20).too_few().expect("too few");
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
