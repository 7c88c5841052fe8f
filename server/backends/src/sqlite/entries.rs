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
use sqlx::SqliteConnection;

use super::maintenance::SLICE_ROWS;
use super::unindexed_tail::Entry;

pub static INTO_WAITING: LazyLock<Inserts<Entry, 3>> = LazyLock::new(|| Inserts {
    columns: |entry| [entry.owner.0 as i64, entry.id.0 as i64, entry.flag.into()],
    by_rows: statements(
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
    by_rows: statements(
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
    by_rows: statements(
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

/// One insert statement per batch size. SQLite processes parameters in half the time of JSON array
/// elements.
pub struct Inserts<Row: 'static, const COLUMNS: usize> {
    columns: fn(&Row) -> [i64; COLUMNS],
    by_rows: Vec<(usize, String)>,
}

impl<Row: Copy, const COLUMNS: usize> Inserts<Row, COLUMNS> {
    /// Inserts all rows, in batches of the largest size.
    pub async fn insert_all(
        &'static self,
        connection: &mut SqliteConnection,
        rows: &[Row],
    ) -> Result<(), sqlx::Error> {
        for rows in rows.chunks(*SLICE_ROWS.end()) {
            self.insert_batch(connection, rows, &mut 0, rows.len())
                .await?;
        }
        Ok(())
    }

    /// Inserts up to `at_most` rows after the first `made`, and advances `made`. Returns false if
    /// no rows were left.
    pub async fn insert_batch(
        &'static self,
        connection: &mut SqliteConnection,
        rows: &[Row],
        made: &mut usize,
        at_most: usize,
    ) -> Result<bool, sqlx::Error> {
        let left = rows.get(*made..).unwrap_or_default();
        let fitting = self
            .by_rows
            .iter()
            .find(|(size, _)| *size >= left.len().min(at_most));
        let Some((size, sql)) = fitting.or(self.by_rows.last()) else {
            return Ok(false);
        };
        let slice = left.get(..at_most.min(*size)).unwrap_or(left);
        let Some(last) = slice.last() else {
            return Ok(false);
        };
        let mut insert = sqlx::query(sql.as_str());
        // If the statement is larger than the batch, pad it with the last row, which has no further
        // effect.
        for row in slice.iter().chain(std::iter::repeat(last)).take(*size) {
            insert = (self.columns)(row)
                .into_iter()
                .fold(insert, |insert, column| insert.bind(column));
        }
        insert.execute(connection).await?;
        *made += slice.len();
        Ok(true)
    }
}

fn statements(into: &str, row: &str, on_conflict: &str) -> Vec<(usize, String)> {
    let sizes = std::iter::successors(Some(*SLICE_ROWS.start()), |rows| Some(rows * 2));
    let sizes = sizes.take_while(|rows| rows <= SLICE_ROWS.end());
    sizes
        .map(|rows| {
            (
                rows,
                format!("{into} {}{on_conflict}", vec![row; rows].join(",")),
            )
        })
        .collect()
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
