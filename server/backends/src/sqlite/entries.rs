//! Inserts the entries of a bulk, in batches.
//!
//! An archive is read by owner, or by owner and peer. The latter has no index, because a second
//! tree of all entries would take as long to fill as the archive itself. Instead, a *run* records
//! the id range that contains an owner's entries with one peer, and a query scans that range. Each
//! bulk adds one run per owner and peer, so the runs of an owner and peer never overlap. A run that
//! outlives its entries is harmless.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash};
use rusqlite::params_from_iter;

use super::connection::Connection;
use super::failure::SqliteError;
use super::unindexed_tail::Entry;

/// The rows of one statement. Entries are so small that starting a statement for each would add
/// considerably to their cost.
const GROUP_ROWS: usize = 32;

pub static INTO_WAITING: LazyLock<Inserts<Entry, 3>> = LazyLock::new(|| Inserts {
    columns: |entry| [entry.owner.0 as i64, entry.id.0 as i64, entry.flag.into()],
    statements: statements(
        "INSERT OR IGNORE INTO waiting (owner, id, alone) VALUES",
        "(?,?,?)",
        "",
    ),
});

pub static INTO_ARCHIVE: LazyLock<Inserts<Entry, 4>> = LazyLock::new(|| Inserts {
    columns: |entry| {
        [
            entry.owner.0 as i64,
            entry.id.0 as i64,
            entry.flag.into(),
            entry.peer.0 as i64,
        ]
    },
    statements: statements(
        "INSERT OR IGNORE INTO archive (owner, id, sent, peer) VALUES",
        "(?,?,?,?)",
        "",
    ),
});

/// Upserts runs. A bulk interrupted by a crash may be redone shorter; its runs then have the same
/// start and an earlier end.
pub static INTO_RUNS: LazyLock<Inserts<Run, 4>> = LazyLock::new(|| Inserts {
    columns: |run| {
        [
            run.owner.0 as i64,
            run.peer.0 as i64,
            run.first.0 as i64,
            run.last.0 as i64,
        ]
    },
    statements: statements(
        "INSERT INTO run (owner, peer, first, last) VALUES",
        "(?,?,?,?)",
        " ON CONFLICT (owner, peer, first) DO UPDATE SET last = excluded.last",
    ),
});

/// The first and last entry of an owner with one peer within a bulk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Run {
    pub owner: AccountNumber,
    pub peer: RemoteJidHash,
    pub first: MessageId,
    pub last: MessageId,
}

/// Returns the runs of entries that are sorted by owner and id.
pub fn runs_of(entries: &[Entry]) -> Vec<Run> {
    let mut runs: BTreeMap<(u64, u64), Run> = BTreeMap::new();
    for Entry {
        owner, id, peer, ..
    } in entries.iter().copied()
    {
        let run = Run {
            owner,
            peer,
            first: id,
            last: id,
        };
        runs.entry((owner.0, peer.0))
            .and_modify(|run| run.last = id)
            .or_insert(run);
    }
    runs.into_values().collect()
}

/// The statements that insert into one table.
pub struct Inserts<Row, const COLUMNS: usize> {
    columns: fn(&Row) -> [i64; COLUMNS],
    /// For `GROUP_ROWS` rows and for one row, each with that number.
    statements: [(usize, String); 2],
}

impl<Row, const COLUMNS: usize> Inserts<Row, COLUMNS> {
    /// Inserts all rows. Must be called inside a transaction.
    pub fn insert_all(&self, connection: &Connection, mut rows: &[Row]) -> Result<(), SqliteError> {
        for (size, sql) in &self.statements {
            let mut insert = connection.prepare(sql)?;
            let groups = rows.chunks_exact(*size);
            rows = groups.remainder();
            for group in groups {
                insert.execute(params_from_iter(group.iter().flat_map(self.columns)))?;
            }
        }
        Ok(())
    }

    /// Commits up to `at_most` rows after the first `made`, and advances `made`. Returns false if
    /// no rows were left.
    pub fn insert_batch(
        &self,
        connection: &mut Connection,
        rows: &[Row],
        made: &mut usize,
        at_most: usize,
    ) -> Result<bool, SqliteError> {
        let Some(slice) = rows[*made..].chunks(at_most).next() else {
            return Ok(false);
        };
        let transaction = connection.begin()?;
        self.insert_all(&transaction, slice)?;
        transaction.commit()?;
        *made += slice.len();
        Ok(true)
    }
}

fn statements(into: &str, row: &str, on_conflict: &str) -> [(usize, String); 2] {
    [GROUP_ROWS, 1].map(|rows| {
        let values = vec![row; rows].join(",");
        (rows, format!("{into} {values}{on_conflict}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn run_spans_the_first_to_the_last_entry_with_a_peer() {
        let entry = |owner, id, peer| Entry {
            owner: AccountNumber(owner),
            id: MessageId(id),
            flag: false,
            peer: RemoteJidHash(peer),
        };
        let entries = [
            entry(1, 3, 7),
            entry(1, 4, 8),
            entry(1, 9, 7),
            entry(2, 3, 7),
        ];
        let run = |owner, peer, first, last| Run {
            owner: AccountNumber(owner),
            peer: RemoteJidHash(peer),
            first: MessageId(first),
            last: MessageId(last),
        };
        assert_eq!(
            runs_of(&entries),
            [run(1, 7, 3, 9), run(1, 8, 4, 4), run(2, 7, 3, 3)]
        );
    }
}
