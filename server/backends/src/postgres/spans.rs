//! Limits the partitions that a statement opens.
//!
//! Before it reads anything, PostgreSQL locks every partition that a statement may read, and its
//! indexes. All connections share one lock table (`max_locks_per_transaction`), so after years of
//! monthly partitions a few dozen readers would fill it. Reads in id order therefore proceed in
//! spans of a few partitions, only as far as needed. The span is a literal in the statement's text,
//! so that it applies at planning time.

use std::sync::Arc;
use std::time::Duration;

use meerkat_storage::archive::PageEnd;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::pool::Pool;

/// The number of partitions per span. The newest span covers three future partitions and a few past
/// months, which satisfies most queries. With daily partitions, it covers seven and the current one.
const PARTITIONS_PER_SPAN: usize = 8;
/// The lifetime of the cached partition bounds. Other nodes create and drop partitions, but stale
/// bounds affect only how many are opened, never the results.
const CACHE_LIFETIME: Duration = Duration::from_hours(1);

#[derive(Default)]
pub struct Spans(Mutex<Option<CachedBounds>>);

#[derive(Clone)]
struct CachedBounds {
    /// The first id of each partition, in order.
    firsts: Arc<[i64]>,
    since: Instant,
}

/// A range of ids that is aligned with partition bounds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Span {
    pub first: i64,
    /// The exclusive upper bound.
    pub upper_bound: i64,
}

impl Spans {
    /// Returns the spans that contain ids between `after` and `before` (both exclusive), in reading
    /// order.
    pub async fn between(&self, pool: &Pool, after: i64, before: i64, end: PageEnd) -> Vec<Span> {
        cut(&self.firsts(pool).await, after, before, end)
    }

    /// Returns the span of the newest messages.
    pub async fn newest(&self, pool: &Pool) -> Span {
        let spans = self.between(pool, -1, i64::MAX, PageEnd::Newest).await;
        spans.first().copied().unwrap_or(Span::ALL)
    }

    async fn firsts(&self, pool: &Pool) -> Arc<[i64]> {
        let known = self.0.lock().clone();
        match known {
            Some(known) if known.since.elapsed() < CACHE_LIFETIME => known.firsts,
            known => self
                .read(pool)
                .await
                .or(known.map(|known| known.firsts))
                .unwrap_or_default(),
        }
    }

    /// Reloads the partition bounds. Errors are ignored, because the message query that follows
    /// reports an unavailable database.
    pub async fn read(&self, pool: &Pool) -> Option<Arc<[i64]>> {
        let read = || sqlx::query_as("SELECT first FROM part ORDER BY first");
        let rows: Vec<(i64,)> = pool.all(&read).await.ok()?;
        let firsts: Arc<[i64]> = rows.into_iter().map(|row| row.0).collect();
        *self.0.lock() = Some(CachedBounds {
            firsts: firsts.clone(),
            since: Instant::now(),
        });
        Some(firsts)
    }
}

/// Splits a range into spans. Span bounds do not depend on the range, so few distinct statements
/// need preparing.
fn cut(firsts: &[i64], after: i64, before: i64, end: PageEnd) -> Vec<Span> {
    // Ids start at 0. Every id is in a span, even if the partition bounds are unknown.
    let starts: Vec<i64> = std::iter::once(0)
        .chain(firsts.iter().copied().filter(|first| *first > 0))
        .collect();
    let mut behind = i64::MAX;
    let mut spans: Vec<Span> = Vec::new();
    for first in starts
        .rchunks(PARTITIONS_PER_SPAN)
        .filter_map(|parts| parts.first().copied())
    {
        if behind > after.saturating_add(1) && first < before && after < before {
            spans.push(Span {
                first,
                upper_bound: behind,
            });
        }
        behind = first;
    }
    if end == PageEnd::Oldest {
        spans.reverse();
    }
    spans
}

impl Span {
    pub const ALL: Span = Span {
        first: 0,
        upper_bound: i64::MAX,
    };

    /// Returns the SQL condition that `id` is in this span. The newest span has no upper bound.
    pub fn condition(&self, id: &str) -> String {
        match self.upper_bound {
            i64::MAX => format!("{id} >= {}", self.first),
            behind => format!("{id} >= {} AND {id} < {behind}", self.first),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn spans(count: i64, after: i64, before: i64, end: PageEnd) -> Vec<(i64, i64)> {
        let firsts: Vec<i64> = (0..count).map(|part| part * 10).collect();
        cut(&firsts, after, before, end)
            .into_iter()
            .map(|span| (span.first, span.upper_bound))
            .collect()
    }

    #[test]
    fn spans_group_partitions_without_gaps() {
        assert_eq!(
            spans(20, -1, i64::MAX, PageEnd::Newest),
            [(120, i64::MAX), (40, 120), (0, 40)]
        );
        assert_eq!(
            spans(20, -1, i64::MAX, PageEnd::Oldest),
            [(0, 40), (40, 120), (120, i64::MAX)]
        );
        assert_eq!(
            spans(0, -1, i64::MAX, PageEnd::Newest),
            [(0, i64::MAX)],
            "the partition bounds are unknown"
        );
        assert_eq!(spans(3, -1, i64::MAX, PageEnd::Newest), [(0, i64::MAX)]);
    }

    #[test]
    fn spans_outside_the_range_are_skipped() {
        assert_eq!(spans(20, 50, 60, PageEnd::Oldest), [(40, 120)]);
        assert_eq!(spans(20, 39, 41, PageEnd::Newest), [(40, 120)]);
        assert_eq!(spans(20, 38, 41, PageEnd::Newest), [(40, 120), (0, 40)]);
        assert_eq!(spans(20, 40, 120, PageEnd::Newest), [(40, 120)]);
        assert_eq!(spans(20, i64::MAX, i64::MAX, PageEnd::Newest), []);
        assert_eq!(spans(20, 500, i64::MAX, PageEnd::Oldest), [(120, i64::MAX)]);
    }
}
