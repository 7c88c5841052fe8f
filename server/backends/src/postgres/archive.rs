//! MAM archive queries: entries by owner, or by owner and peer.
//!
//! A page is an index seek plus its rows, at any depth: nothing is counted or skipped. Times are
//! not indexed. Ids increase with time, so a few probes find an id near a given time, and rows from
//! there on are compared exactly.
//!
//! The tables are partitioned into contiguous id ranges, so the database reads one partition after
//! another in id order and stops when the page is full. The plan does not depend on statistics:
//! `OFFSET 0` forces a seek by id for each message row, where the planner might otherwise
//! merge-join all messages with an owner's entries. No statement opens more than a few partitions
//! (`spans.rs`). A page starts at its own end of the archive, and is usually full within those.

use meerkat_base::time::Millis;
use meerkat_storage::archive::{
    ArchiveEnds, ArchiveFilter, MAX_TIME_SKEW, MaintenanceReport, NewestPage, PageEnd,
    RetentionPolicy,
};
use meerkat_storage::*;
use sqlx::AssertSqlSafe;

use super::pool::Query;
use super::rows::{SavedRow, saved};
use super::spans::Span;
use super::text::lexemes;
use super::{Postgres, partitions};

/// Builds the query that brackets the time $1 between two ids.
///
/// Ids below the first are earlier than the time, and ids from the second on are at it or later. At
/// most two minutes of messages lie between them. Two more columns return whether the messages
/// start before the time, and whether they end at it or later.
///
/// The search cycles through four probes. The first two interpolate, half a minute to either side,
/// because ids increase evenly with time on a busy server. The third bisects, which works for any
/// distribution. The fourth takes the very next message, which may be followed by a long gap.
fn time_bounds_sql(span: Span) -> String {
    let within = span.condition("id");
    format!(
        "WITH RECURSIVE search (low, high, low_at, high_at, step) AS (
        SELECT oldest.id, newest.id + 1, oldest.at, newest.at, 0
        FROM (SELECT id, (extract(epoch FROM time) * 1000)::bigint AS at FROM message
                WHERE {within} ORDER BY id LIMIT 1) AS oldest,
            (SELECT id, (extract(epoch FROM time) * 1000)::bigint AS at FROM message
                WHERE {within} ORDER BY id DESC LIMIT 1) AS newest
        UNION ALL
        SELECT
            CASE WHEN next.id < high AND next.at < $1 THEN next.id + 1 ELSE low END,
            CASE WHEN next.id < high AND next.at < $1 THEN high ELSE guess END,
            CASE WHEN next.id < high AND next.at < $1 THEN next.at ELSE low_at END,
            CASE WHEN next.id < high AND next.at >= $1 THEN next.at ELSE high_at END,
            step + 1
        FROM search, LATERAL (
            SELECT CASE step % 4
                WHEN 2 THEN low + (high - low) / 2
                WHEN 3 THEN low
                ELSE least(high - 1, low + (greatest(0, least(1,
                    ($1::bigint - low_at + (step % 4 * 2 - 1) * 30000)::float8 / (high_at - low_at))) * (high - 1 - low))::bigint)
            END AS guess
        ) AS guessed, LATERAL (
            SELECT id, (extract(epoch FROM time) * 1000)::bigint AS at FROM message
            WHERE id >= guess AND {within} ORDER BY id LIMIT 1
        ) AS next
        WHERE low < high AND high_at - low_at > 120000
    )
    SELECT low, high, first_value(low_at) OVER steps < $1, first_value(high_at) OVER steps >= $1
    FROM search WINDOW steps AS (ORDER BY step) ORDER BY step DESC LIMIT 1"
    )
}

/// An archive query, from which a statement and its parameters are built.
pub struct ArchiveQuery<'a> {
    owner: i64,
    filter: &'a ArchiveFilter,
    after: i64,
    before: i64,
    peer: i64,
    peers: Vec<i64>,
    ids: Vec<i64>,
    /// The `tsquery` for a full-text search.
    lexemes: Option<String>,
}

impl Archive for Postgres {
    fn archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        end: PageEnd,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(async move {
            let Some(question) = self.build_query(owner, filter).await? else {
                return Ok(Vec::new());
            };
            let mut rows = Vec::new();
            for span in self
                .spans
                .between(&self.pool, question.after, question.before, end)
                .await
            {
                let left = limit - rows.len();
                if left == 0 {
                    break;
                }
                let sql = question.page(end, span);
                rows.extend(
                    self.pool
                        .all::<SavedRow>(&|| question.bind(&sql, left as u64))
                        .await?,
                );
            }
            if end == PageEnd::Newest {
                rows.reverse();
            }
            Ok(rows.into_iter().map(saved).collect())
        })
    }

    fn count_archived<'a>(
        &'a self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
        at_most: u64,
    ) -> StoreFut<'a, u64> {
        Box::pin(async move {
            let Some(question) = self.build_query(owner, filter).await? else {
                return Ok(0);
            };
            let mut count = 0;
            for span in self
                .spans
                .between(&self.pool, question.after, question.before, PageEnd::Newest)
                .await
            {
                if count == at_most {
                    break;
                }
                let sql = question.count(span);
                let query = || question.bind(&sql, at_most - count);
                let row: Option<(i64,)> = self.pool.one(&query).await?;
                count += row.map_or(0, |row| row.0 as u64);
            }
            Ok(count)
        })
    }

    fn newest_page<'a>(
        &'a self,
        owner: AccountNumber,
        limit: usize,
        count_limit: u64,
    ) -> StoreFut<'a, NewestPage> {
        Box::pin(self.read_newest_page(owner, limit, count_limit))
    }

    fn archive_ends<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        end: PageEnd,
    ) -> StoreFut<'a, ArchiveEnds> {
        Box::pin(self.read_archive_ends(owners, end))
    }

    fn expired_owners<'a>(
        &'a self,
        kind: EntryKind,
        owners: &'a [AccountNumber],
        before: Millis,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        Box::pin(self.find_expired_owners(kind, owners, before))
    }

    fn verify_archives<'a>(&'a self) -> StoreFut<'a, ArchiveCheckReport> {
        Box::pin(self.verify_all())
    }

    fn oldest_partition_days<'a>(&'a self) -> StoreFut<'a, Option<u64>> {
        Box::pin(partitions::oldest_days(&self.pool))
    }

    fn maintain_archives<'a>(
        &'a self,
        lease: &'a Lease,
        keep: &'a RetentionPolicy,
    ) -> StoreFut<'a, MaintenanceReport> {
        Box::pin(partitions::maintain(&self.pool, lease, keep))
    }
}

impl Postgres {
    /// Builds the query for a filter. Returns `None` if nothing can match.
    async fn build_query<'a>(
        &self,
        owner: AccountNumber,
        filter: &'a ArchiveFilter,
    ) -> Result<Option<ArchiveQuery<'a>>, StoreError> {
        let lexemes = match &filter.text {
            None => None,
            Some(text) => {
                let Some(lexemes) = lexemes(owner, text) else {
                    return Ok(None);
                };
                self.catch_up_text().await?;
                Some(lexemes)
            }
        };
        let mut after = filter.after.map_or(-1, |id| signed(id.0));
        let mut before = filter.before.map_or(i64::MAX, |id| signed(id.0));
        if let Some(start) = filter.start {
            let earliest = start.saturating_sub(MAX_TIME_SKEW);
            after = after.max(self.start_bound(earliest).await? - 1);
        }
        if let Some(end) = filter.end {
            before = before.min(self.ids_around(end.saturating_add(MAX_TIME_SKEW)).await?.1);
        }
        let mut ids: Vec<i64> = filter.ids.iter().flatten().map(|id| signed(id.0)).collect();
        ids.sort_unstable();
        ids.dedup();
        if let (Some(first), Some(last)) = (ids.first(), ids.last()) {
            after = after.max(first - 1);
            before = before.min(last.saturating_add(1));
        }
        let peer = filter.with.map_or(0, |peer| peer.0 as i64);
        let peers = filter.with_any.iter().flatten();
        Ok(Some(ArchiveQuery {
            owner: owner.0 as i64,
            filter,
            after,
            before,
            peer,
            peers: peers.map(|peer| peer.0 as i64).collect(),
            ids,
            lexemes,
        }))
    }

    /// Returns two ids. Messages below the first are earlier than `time`; messages from the second
    /// on are at `time` or later.
    pub(super) async fn ids_around(&self, time: Millis) -> Result<(i64, i64), StoreError> {
        // This is inexact by seconds, far less than the tolerance that callers add.
        if let Some(id) = self
            .import_border
            .and_then(|border| border.first_id_at(time))
        {
            return Ok((signed(id.0), signed(id.0)));
        }
        let time = millis(time);
        // Ids encode times, so try this span first. Ids from SQLite and ids assigned under a wrong
        // clock need the full search.
        let id = time.min(i64::MAX >> 20) << 20;
        let spans = self
            .spans
            .between(&self.pool, id - 1, id.saturating_add(1), PageEnd::Newest)
            .await;
        for span in spans.into_iter().chain([Span::ALL]) {
            let sql = time_bounds_sql(span);
            let query = || sqlx::query_as(AssertSqlSafe(sql.as_str())).bind(time);
            let found: Option<(i64, i64, bool, bool)> = self.pool.one(&query).await?;
            if let Some((low, high, begins_before, ends_behind)) = found
                && (begins_before || span.first == Span::ALL.first)
                && (ends_behind || span.upper_bound == Span::ALL.upper_bound)
            {
                // A save in progress may still commit below the oldest visible message.
                return Ok((if begins_before { low } else { 0 }, high));
            }
        }
        Ok((0, i64::MAX))
    }
}

/// Returns the join that adds an entry's message row.
pub fn message_of(entry: &str, span: Span) -> String {
    let within = span.condition("id");
    format!(
        "CROSS JOIN LATERAL (
            SELECT time, stanza FROM message WHERE id = {entry}.id AND {within} OFFSET 0) AS message"
    )
}

impl ArchiveQuery<'_> {
    fn page(&self, end: PageEnd, span: Span) -> String {
        let order = match end {
            PageEnd::Oldest => "",
            PageEnd::Newest => " DESC",
        };
        let (key, entries) = self.entries(order, span);
        format!(
            "SELECT {key}, (extract(epoch FROM time) * 1000)::bigint, true, stanza FROM {entries} {}
             WHERE {} ORDER BY {key}{order} LIMIT $4",
            message_of("archive", span),
            self.conditions(span)
        )
    }

    /// Builds the count query. It joins the messages only if the filter has a time range.
    fn count(&self, span: Span) -> String {
        let (_, entries) = self.entries("", span);
        let times = self.filter.start.is_some() || self.filter.end.is_some();
        let message = if times {
            message_of("archive", span)
        } else {
            String::new()
        };
        let conditions = self.conditions(span);
        format!(
            "SELECT count(*) FROM (SELECT FROM {entries} {message} WHERE {conditions} LIMIT $4) AS matching"
        )
    }

    /// Returns the sort key and the source of the entries.
    fn entries(&self, order: &str, span: Span) -> (&'static str, String) {
        let [.., ids, lexemes] = self.placeholders();
        let within = span.condition("id");
        // Look up the owner's entry for an id that was already found.
        let entry = format!(
            "CROSS JOIN LATERAL (SELECT owner, id, peer, sent FROM archive
                WHERE owner = $1 AND id = found.id AND {within} OFFSET 0) AS archive"
        );
        match (lexemes, ids) {
            (Some(lexemes), _) => {
                // Without `id + 0`, the planner would scan the messages of all accounts by id to
                // get them in order.
                let words = format!(
                    "words @@ {lexemes}::tsquery AND id + 0 > $2 AND id + 0 < $3 AND {within}"
                );
                let found = format!(
                    "SELECT id + 0 AS id FROM message_text WHERE {words} ORDER BY 1{order} OFFSET 0"
                );
                ("found.id", format!("({found}) AS found {entry}"))
            }
            (None, Some(ids)) => {
                let found =
                    format!("SELECT id FROM unnest({ids}::bigint[]) AS wanted (id) WHERE {within}");
                (
                    "found.id",
                    format!("({found} ORDER BY id{order} OFFSET 0) AS found {entry}"),
                )
            }
            (None, None) => ("archive.id", "archive".to_owned()),
        }
    }

    /// Builds the `WHERE` clause from only the filters in use, so that the database plans for
    /// those. It contains no user input.
    fn conditions(&self, span: Span) -> String {
        let mut sql = format!(
            "archive.owner = $1 AND archive.id > $2 AND archive.id < $3 AND {}
             AND EXISTS (SELECT FROM account WHERE number = $1)",
            span.condition("archive.id")
        );
        let [start, end, peer, peers, ids, lexemes] = self.placeholders();
        let mut and = |condition: Option<String>| {
            condition
                .into_iter()
                .for_each(|condition| sql.extend([" AND ", &*condition]));
        };
        and(start.map(|value| format!("time >= {}", instant(&value))));
        and(end.map(|value| format!("time <= {}", instant(&value))));
        and(peer.map(|value| format!("archive.peer = {value}")));
        and(peers.map(|value| format!("archive.peer = ANY ({value})")));
        // Without a text search, the ids are already the source of the entries.
        and(lexemes
            .and(ids)
            .map(|value| format!("archive.id = ANY ({value})")));
        and(self.filter.sent.then(|| "archive.sent".to_owned()));
        sql
    }

    /// Returns the placeholders of the optional parameters that are present, in bind order: start
    /// time, end time, peer, peers, ids, words.
    fn placeholders(&self) -> [Option<String>; 6] {
        let mut next = 4;
        let mut place = |is_there: bool| {
            next += i32::from(is_there);
            is_there.then(|| format!("${next}"))
        };
        [
            place(self.filter.start.is_some()),
            place(self.filter.end.is_some()),
            place(self.filter.with.is_some()),
            place(self.filter.with_any.is_some()),
            place(self.filter.ids.is_some()),
            place(self.lexemes.is_some()),
        ]
    }

    fn bind<'q, T>(&'q self, sql: &'q str, limit: u64) -> Query<'q, T>
    where
        T: for<'r> sqlx::FromRow<'r, sqlx::postgres::PgRow>,
    {
        let query = sqlx::query_as(AssertSqlSafe(sql));
        let mut query = query
            .bind(self.owner)
            .bind(self.after)
            .bind(self.before)
            .bind(signed(limit));
        for time in [self.filter.start, self.filter.end].into_iter().flatten() {
            query = query.bind(millis(time));
        }
        if self.filter.with.is_some() {
            query = query.bind(self.peer);
        }
        if self.filter.with_any.is_some() {
            query = query.bind(&self.peers);
        }
        if self.filter.ids.is_some() {
            query = query.bind(&self.ids);
        }
        if let Some(lexemes) = &self.lexemes {
            query = query.bind(lexemes);
        }
        query
    }
}

/// Returns SQL that converts milliseconds since the Unix epoch to a timestamp.
pub fn instant(value: &str) -> String {
    format!("('epoch'::timestamptz + {value}::bigint * interval '1 millisecond')")
}

/// Converts with saturation, because clients may request arbitrarily large values.
fn signed(number: u64) -> i64 {
    i64::try_from(number).unwrap_or(i64::MAX)
}

/// Clamps a time to the range that the database supports.
pub fn millis(time: Millis) -> i64 {
    signed(time).min(END_OF_TIME)
}

/// 9999-12-31T23:59:59.999Z.
const END_OF_TIME: i64 = 253_402_300_799_999;
