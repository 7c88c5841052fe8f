//! Which parts a statement opens. PostgreSQL locks every part that a statement may read, and its indexes, before it reads
//! anything, and the table of these locks is one for all connections (`max_locks_per_transaction`): after years of months a
//! few dozen readers would fill it. So what is read in the order of ids is read in spans of a few parts, as far as it is
//! wanted, and the span stands in the statement's text, where it counts when the statement is planned.

use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::archive::End;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::pool::Pool;

/// So many parts are opened at a time. The newest ones are three months to come and a few that are over: most of what is
/// asked for.
const PARTS: usize = 8;
/// Other servers make and drop parts. What is known of them decides how much is opened, and not what is found.
const KNOWN_FOR: Duration = Duration::from_secs(60 * 60);

#[derive(Default)]
pub struct Spans(Mutex<Option<Known>>);

#[derive(Clone)]
struct Known {
    /// The first id of each part, in order.
    firsts: Arc<[i64]>,
    since: Instant,
}

/// A range of ids, where parts begin.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub first: i64,
    /// The first id behind it.
    pub behind: i64,
}

impl Spans {
    /// The spans with ids behind `after` and before `before`, in the order in which they are to be read.
    pub async fn between(&self, pool: &Pool, (after, before): (i64, i64), end: End) -> Vec<Span> {
        cut(&self.firsts(pool).await, (after, before), end)
    }

    async fn firsts(&self, pool: &Pool) -> Arc<[i64]> {
        let known = self.0.lock().clone();
        match known {
            Some(known) if known.since.elapsed() < KNOWN_FOR => known.firsts,
            known => self
                .read(pool)
                .await
                .or(known.map(|known| known.firsts))
                .unwrap_or_default(),
        }
    }

    /// Whoever asks for messages is told that the database is away, if it is.
    pub async fn read(&self, pool: &Pool) -> Option<Arc<[i64]>> {
        let read = || sqlx::query_as("SELECT first FROM part ORDER BY first");
        let rows: Vec<(i64,)> = pool.all(read).await.ok()?;
        let firsts: Arc<[i64]> = rows.into_iter().map(|row| row.0).collect();
        *self.0.lock() = Some(Known {
            firsts: firsts.clone(),
            since: Instant::now(),
        });
        Some(firsts)
    }
}

/// Spans begin at the same parts whatever is asked for, so that there are few statements to be prepared.
fn cut(firsts: &[i64], (after, before): (i64, i64), end: End) -> Vec<Span> {
    // Ids begin with 0, and whatever is not known of parts, every id is in a span.
    let starts: Vec<i64> = std::iter::once(0)
        .chain(firsts.iter().copied().filter(|first| *first > 0))
        .collect();
    let mut behind = i64::MAX;
    let mut spans: Vec<Span> = Vec::new();
    for first in starts
        .rchunks(PARTS)
        .filter_map(|parts| parts.first().copied())
    {
        if behind > after.saturating_add(1) && first < before && after < before {
            spans.push(Span { first, behind });
        }
        behind = first;
    }
    if end == End::Oldest {
        spans.reverse();
    }
    spans
}

impl Span {
    pub const ALL: Span = Span {
        first: 0,
        behind: i64::MAX,
    };

    /// The condition that an id is in it. The newest one has no end.
    pub fn has(&self, id: &str) -> String {
        match self.behind {
            i64::MAX => format!("{id} >= {}", self.first),
            behind => format!("{id} >= {} AND {id} < {behind}", self.first),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spans(count: i64, range: (i64, i64), end: End) -> Vec<(i64, i64)> {
        let firsts: Vec<i64> = (0..count).map(|part| part * 10).collect();
        cut(&firsts, range, end)
            .into_iter()
            .map(|span| (span.first, span.behind))
            .collect()
    }

    #[test]
    fn spans_have_a_few_parts_each_and_leave_no_gap() {
        let all = (-1, i64::MAX);
        assert_eq!(
            spans(20, all, End::Newest),
            [(120, i64::MAX), (40, 120), (0, 40)]
        );
        assert_eq!(
            spans(20, all, End::Oldest),
            [(0, 40), (40, 120), (120, i64::MAX)]
        );
        assert_eq!(
            spans(0, all, End::Newest),
            [(0, i64::MAX)],
            "nothing is known of parts"
        );
        assert_eq!(spans(3, all, End::Newest), [(0, i64::MAX)]);
    }

    #[test]
    fn spans_that_have_nothing_of_the_range_are_not_read() {
        assert_eq!(spans(20, (50, 60), End::Oldest), [(40, 120)]);
        assert_eq!(spans(20, (39, 41), End::Newest), [(40, 120)]);
        assert_eq!(spans(20, (38, 41), End::Newest), [(40, 120), (0, 40)]);
        assert_eq!(spans(20, (40, 120), End::Newest), [(40, 120)]);
        assert_eq!(spans(20, (i64::MAX, i64::MAX), End::Newest), []);
        assert_eq!(spans(20, (500, i64::MAX), End::Oldest), [(120, i64::MAX)]);
    }
}
