//! Reads. Each read is one prepared statement on one connection, and so sees one snapshot. Messages
//! are the exception: they are read in id order, a few partitions at a time (`spans.rs`).

use std::collections::BTreeSet;
use std::sync::LazyLock;

use meerkat_storage::archive::PageEnd;
use meerkat_storage::routing::{RoutingRecord, WithRoster};
use meerkat_storage::wrapper::{Access, Call, Wrapper};
use meerkat_storage::*;
use sqlx::AssertSqlSafe;
use xmpp_core::BareJid;

use super::Postgres;
use super::archive::message_of;
use super::executor::DIALECT;
use super::rows::*;
use crate::sql::executor::SqlReads;
use crate::sql::routing::RoutingStatements;

/// The maximum number of attempts to read an offline queue while its acknowledged messages are
/// being deleted.
const ATTEMPTS: usize = 10;

pub static ROUTING: LazyLock<RoutingStatements> = LazyLock::new(|| {
    RoutingStatements::new(
        DIALECT.roster_epoch,
        "(SELECT count(*) FROM waiting WHERE waiting.owner = number)",
    )
});

impl Wrapper for Postgres {
    type Inner = SqlReads;

    fn forward<'a, T: Send + 'static>(
        &'a self,
        _: Access,
        call: impl Call<'a, Self::Inner, T>,
    ) -> StoreFut<'a, T> {
        call.on(&self.sql)
    }
}

impl wrapper::WrapColdFiles for Postgres {}
impl wrapper::WrapFiles for Postgres {}
impl wrapper::WrapItems for Postgres {}
impl wrapper::WrapRoomStore for Postgres {}
impl wrapper::WrapRosters for Postgres {}

impl wrapper::WrapUsers for Postgres {
    /// For the recipient of a message, the statement also counts the offline queue. The check of
    /// its limit, which follows if the account is offline, then needs no second one.
    fn routing_record<'a>(
        &'a self,
        jid: &'a BareJid,
        with_roster: WithRoster,
    ) -> StoreFut<'a, Option<RoutingRecord>> {
        Box::pin(async move {
            let before = self.write_state.changes();
            let read = self.sql.read_routing(jid, with_roster).await?;
            if let Some(read) = read
                .as_ref()
                .filter(|_| with_roster == WithRoster::ForMessage)
            {
                self.write_state
                    .offer_count(read.record.number, read.queued, before);
            }
            Ok(read.map(|read| read.record))
        })
    }
}

impl OfflineQueue for Postgres {
    fn waiting<'a>(
        &'a self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
    ) -> StoreFut<'a, Vec<StoredMessage>> {
        Box::pin(async move {
            let mut attempt = 1;
            let mut after = after;
            loop {
                let reading = self.write_state.begin(owner);
                let taken = reading.acknowledged().clone();
                let rows = self.waiting_rows(owner, after, limit, &taken).await?;
                let later = reading.end();
                if later.is_none() && attempt < ATTEMPTS {
                    attempt += 1;
                    continue;
                }
                let later = later.unwrap_or_default();
                let Some(last) = rows.last().map(|row| MessageId(row.0 as u64)) else {
                    return Ok(Vec::new());
                };
                let left = rows
                    .into_iter()
                    .filter(|row| !later.contains(&MessageId(row.0 as u64)));
                let left: Vec<StoredMessage> = left.map(saved).collect();
                if !left.is_empty() {
                    return Ok(left);
                }
                // All of them were acknowledged meanwhile. An empty page would signal the end of
                // the queue.
                after = last;
            }
        })
    }

    fn queued_ids<'a>(
        &'a self,
        owners: &'a [AccountNumber],
        limit: usize,
    ) -> StoreFut<'a, Vec<(AccountNumber, Vec<MessageId>)>> {
        Box::pin(self.read_queued_ids(owners, limit))
    }

    fn count_queued<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, u64> {
        Box::pin(async move {
            let mut count = 0;
            for _ in 0..ATTEMPTS {
                if let Some(count) = self.write_state.count(owner) {
                    return Ok(count);
                }
                let reading = self.write_state.begin(owner);
                let taken: Vec<i64> = reading
                    .acknowledged()
                    .iter()
                    .map(|id| id.0 as i64)
                    .collect();
                let sql = "SELECT count(*) FROM waiting WHERE owner = $1 AND NOT id = ANY ($2)
                           AND EXISTS (SELECT FROM account WHERE number = $1)";
                let query = || sqlx::query_as(sql).bind(owner.0 as i64).bind(&taken);
                let row: Option<(i64,)> = self.pool.one(&query).await?;
                count = row.map_or(0, |row| row.0 as u64);
                if reading.cache_count(count) {
                    break;
                }
            }
            Ok(count)
        })
    }

    fn acknowledged(&self, owner: AccountNumber, id: MessageId) {
        if self.write_state.acknowledge(owner, id) {
            self.due.notify_one();
        }
    }

    fn unwritten_acks(&self, owner: AccountNumber) -> Vec<MessageId> {
        self.write_state
            .begin(owner)
            .acknowledged()
            .iter()
            .copied()
            .collect()
    }
}

impl Postgres {
    /// Each write raises the number of one slot in `committed`. Slot 0 is for message saves.
    pub(super) async fn read_write_counts(&self) -> Result<WriteCounts, StoreError> {
        let sql = "SELECT boot, sum(number)::bigint FROM committed WHERE slot > 0
                   GROUP BY boot HAVING max(time) > now() - interval '1 hour'";
        let rows: Vec<(i64, i64)> = self.pool.all(&|| sqlx::query_as(sql)).await?;
        let counts = rows
            .into_iter()
            .map(|(boot, count)| (WriterId(boot as u64), count as u64));
        Ok(counts.collect())
    }

    async fn waiting_rows(
        &self,
        owner: AccountNumber,
        after: MessageId,
        limit: usize,
        taken: &BTreeSet<MessageId>,
    ) -> Result<Vec<SavedRow>, StoreError> {
        let taken: Vec<i64> = taken.range(after..).map(|id| id.0 as i64).collect();
        let owner = owner.0 as i64;
        let mut after = after.0 as i64;
        let newest = self.spans.newest(&self.pool).await;
        // The stanza is null for a message in an older span.
        let page = format!(
            "SELECT waiting.id, coalesce((extract(epoch FROM time) * 1000)::bigint, 0), bond = 2, stanza FROM waiting
             LEFT JOIN LATERAL (SELECT time, stanza FROM message WHERE id = waiting.id AND {} OFFSET 0) AS message ON true
             WHERE {WAITS} ORDER BY waiting.id LIMIT $3",
            newest.condition("id")
        );
        loop {
            let query = || {
                let query = sqlx::query_as(AssertSqlSafe(page.as_str()));
                query
                    .bind(owner)
                    .bind(after)
                    .bind(bounded(limit))
                    .bind(&taken)
            };
            let found: Vec<(i64, i64, bool, Option<Vec<u8>>)> = self.pool.all(&query).await?;
            let (Some(&(first, ..)), Some(&(last, ..))) = (found.first(), found.last()) else {
                return Ok(Vec::new());
            };
            let complete: Option<Vec<SavedRow>> = found
                .into_iter()
                .map(|(id, time, archived, stanza)| Some((id, time, archived, stanza?)))
                .collect();
            if let Some(rows) = complete {
                return Ok(rows);
            }
            let rows = self
                .waiting_between(owner, first - 1, last + 1, limit, &taken)
                .await?;
            if !rows.is_empty() {
                return Ok(rows);
            }
            // Another node has just deleted them. An empty page would signal the end of the queue.
            after = last;
        }
    }

    async fn waiting_between(
        &self,
        owner: i64,
        after: i64,
        before: i64,
        limit: usize,
        taken: &[i64],
    ) -> Result<Vec<SavedRow>, StoreError> {
        let mut rows = Vec::new();
        for span in self
            .spans
            .between(&self.pool, after, before, PageEnd::Oldest)
            .await
        {
            if rows.len() == limit {
                break;
            }
            let left = bounded(limit - rows.len());
            let sql = format!(
                "SELECT waiting.id, (extract(epoch FROM time) * 1000)::bigint, bond = 2, stanza
                 FROM waiting {} WHERE {WAITS} AND {} ORDER BY waiting.id LIMIT $3",
                message_of("waiting", span),
                span.condition("waiting.id")
            );
            let query = || {
                let query = sqlx::query_as(AssertSqlSafe(sql.as_str()));
                query.bind(owner).bind(after).bind(left).bind(taken)
            };
            rows.extend(self.pool.all::<SavedRow>(&query).await?);
        }
        Ok(rows)
    }
}

/// Matches the offline entries of $1 after the id $2 that are not in $4. It checks the account,
/// because a removed account's entries remain for a while.
const WAITS: &str = "waiting.owner = $1 AND waiting.id > $2 AND NOT waiting.id = ANY ($4)
    AND EXISTS (SELECT FROM account WHERE number = $1)";

pub fn bounded(limit: usize) -> i64 {
    i64::try_from(limit).unwrap_or(i64::MAX)
}
