//! Reads. Each read is one prepared statement on one connection, and so sees one snapshot. Messages
//! are the exception: they are read in id order, a few partitions at a time (`spans.rs`).

use std::collections::BTreeSet;
use std::sync::LazyLock;

use bytes::Bytes;
use meerkat_base::time::Millis;
use meerkat_storage::archive::PageEnd;
use meerkat_storage::routing::{RoutingRecord, WithRoster};
use meerkat_storage::*;
use sqlx::AssertSqlSafe;
use xmpp_core::BareJid;

use super::Postgres;
use super::archive::message_of;
use super::rows::*;
use crate::sql::credentials::{SecretRow, secrets_of};
use crate::sql::routing::RoutingStatements;

/// The maximum number of attempts to read an offline queue while its acknowledged messages are
/// being deleted.
const ATTEMPTS: usize = 10;

static ROUTING: LazyLock<RoutingStatements> = LazyLock::new(|| {
    RoutingStatements::new(
        "roster_epoch # (SELECT generation FROM lineage WHERE one)",
        "(SELECT count(*) FROM waiting WHERE waiting.owner = number)",
    )
});

impl Users for Postgres {
    fn account<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Account>> {
        Box::pin(async move {
            let sql = "SELECT number, jid, (extract(epoch FROM created) * 1000)::bigint, banned
                       FROM account WHERE jid = $1";
            let row: Option<AccountRow> = self
                .pool
                .one(|| sqlx::query_as(sql).bind(jid.as_str()))
                .await?;
            row.map(|row| account(row, self.pool.context())).transpose()
        })
    }

    /// For the recipient of a message, the statement also counts the offline queue. The check of
    /// its limit, which follows if the account is offline, then needs no second one.
    fn routing_record<'a>(
        &'a self,
        jid: &'a BareJid,
        with_roster: WithRoster,
    ) -> StoreFut<'a, Option<RoutingRecord>> {
        Box::pin(async move {
            let before = self.write_state.changes();
            let read = self.sql.routing_record(&ROUTING, jid, with_roster).await?;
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

    fn secrets<'a>(&'a self, jid: &'a BareJid) -> StoreFut<'a, Option<Secrets>> {
        Box::pin(async move {
            // For an unknown account, read another account's credentials, so that the timing is the
            // same.
            let sql = "WITH asked (number, known, banned) AS (
                           SELECT number, true, banned IS NOT NULL FROM account WHERE jid = $1
                           UNION ALL SELECT (SELECT min(owner) FROM secret), false, false
                           WHERE NOT EXISTS (SELECT FROM account WHERE jid = $1)
                       )
                       SELECT known, banned, hash, salt, iterations, stored_key, server_key, saslprep_stored_key,
                           saslprep_server_key
                       FROM asked LEFT JOIN secret ON secret.owner = number";
            let rows: Vec<SecretRow> = self
                .pool
                .all(|| sqlx::query_as(sql).bind(jid.as_str()))
                .await?;
            secrets_of(rows).map_err(|error| self.pool.context().damaged(error))
        })
    }

    fn accounts<'a>(
        &'a self,
        domain: &'a str,
        after: Option<&'a BareJid>,
        limit: usize,
    ) -> StoreFut<'a, Vec<Account>> {
        Box::pin(async move {
            // Only the index `account_of_domain` has this order. With `domain = $1`, the generic
            // plan may use the index of JIDs, and read the accounts of all other domains.
            let sql = "SELECT number, jid, (extract(epoch FROM created) * 1000)::bigint, banned
                       FROM account WHERE (domain, jid) > ($1, $2) AND domain <= $1
                       ORDER BY domain, jid LIMIT $3";
            let after = after.map_or("", |after| after.as_str());
            let limit = bounded(limit);
            let query = || sqlx::query_as(sql).bind(domain).bind(after).bind(limit);
            let rows: Vec<AccountRow> = self.pool.all(query).await?;
            rows.into_iter()
                .map(|row| account(row, self.pool.context()))
                .collect()
        })
    }

    fn count_accounts<'a>(&'a self, domain: &'a str) -> StoreFut<'a, u64> {
        Box::pin(async move {
            let sql = "SELECT count(*) FROM account WHERE domain = $1";
            let row: Option<(i64,)> = self.pool.one(|| sqlx::query_as(sql).bind(domain)).await?;
            Ok(row.map_or(0, |row| row.0 as u64))
        })
    }

    fn last_logout<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Option<(Millis, String)>> {
        Box::pin(async move {
            let sql = "SELECT (extract(epoch FROM last_logout) * 1000)::bigint, last_status
                       FROM account WHERE number = $1 AND last_logout IS NOT NULL";
            let row: Option<(i64, String)> = self
                .pool
                .one(|| sqlx::query_as(sql).bind(owner.0 as i64))
                .await?;
            Ok(row.map(|(time, status)| (time as u64, status)))
        })
    }

    fn logout_times<'a>(
        &'a self,
        owners: &'a [AccountNumber],
    ) -> StoreFut<'a, Vec<(AccountNumber, Millis)>> {
        self.sql.logout_times(owners)
    }

    fn shared_secret<'a>(&'a self, name: &'a str, proposed: Vec<u8>) -> StoreFut<'a, Vec<u8>> {
        Box::pin(async move {
            // The first committed value wins, whichever node proposed it.
            let share =
                "INSERT INTO shared_secret (name, value) VALUES ($1, $2) ON CONFLICT DO NOTHING
                         RETURNING value";
            let read = "SELECT value FROM shared_secret WHERE name = $1";
            for _ in 0..2 {
                let row: Option<(Vec<u8>,)> =
                    self.pool.one(|| sqlx::query_as(read).bind(name)).await?;
                if let Some((value,)) = row {
                    return Ok(value);
                }
                let query = || {
                    sqlx::query_as::<_, (Vec<u8>,)>(share)
                        .bind(name)
                        .bind(&proposed)
                };
                self.pool.one(query).await?;
            }
            let row: Option<(Vec<u8>,)> = self.pool.one(|| sqlx::query_as(read).bind(name)).await?;
            let lost = || {
                self.pool
                    .context()
                    .damaged(format!("the shared secret {name} was lost"))
            };
            row.map(|row| row.0).ok_or_else(lost)
        })
    }
}

impl Rosters for Postgres {
    fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster> {
        Box::pin(async move {
            let rows = self.roster_rows(ROSTER, owner, 0).await?;
            let version = rows
                .first()
                .map_or(RosterVersion::default(), |row| row.version());
            let items = rows
                .into_iter()
                .filter_map(|row| row.item(self.pool.context()).transpose());
            let items: Result<Vec<RosterItem>, StoreError> = items.collect();
            Ok(Roster {
                version,
                items: items?,
            })
        })
    }

    fn roster_since<'a>(
        &'a self,
        owner: AccountNumber,
        version: RosterVersion,
    ) -> StoreFut<'a, Option<Vec<RosterChange>>> {
        Box::pin(async move {
            let rows = self
                .roster_rows(ROSTER_SINCE, owner, version.counter as i64)
                .await?;
            let Some(first) = rows.first() else {
                return Ok(None);
            };
            let now = first.version();
            let range = first.forgotten as u64..=now.counter;
            if version.epoch != now.epoch || !range.contains(&version.counter) {
                return Ok(None);
            }
            let mut changes = Vec::new();
            for row in rows {
                let at = RosterVersion {
                    counter: row.changed.unwrap_or(0) as u64,
                    ..now
                };
                let removed = row.listed == Some(false);
                match row.item(self.pool.context())? {
                    Some(item) if removed => changes.push(RosterChange::Removed(item.contact, at)),
                    Some(item) => changes.push(RosterChange::Put(item, at)),
                    None => {}
                }
            }
            Ok(Some(changes))
        })
    }

    fn subscription_requests<'a>(
        &'a self,
        owner: AccountNumber,
    ) -> StoreFut<'a, Vec<(BareJid, Bytes)>> {
        Box::pin(async move {
            let sql = "SELECT contact, request FROM roster
                       WHERE owner = $1 AND request IS NOT NULL ORDER BY contact";
            let query = || sqlx::query_as(sql).bind(owner.0 as i64);
            let rows: Vec<(String, Vec<u8>)> = self.pool.all(query).await?;
            let requests = rows
                .into_iter()
                .map(|(jid, stanza)| Ok((contact(&jid, self.pool.context())?, stanza.into())));
            requests.collect()
        })
    }

    fn approvers<'a>(&'a self, jid: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>> {
        Box::pin(async move {
            // The condition repeats that of the index `roster_by_approved_contact`.
            let sql = "SELECT jid FROM roster JOIN account ON number = owner
                       WHERE contact = $1 AND (approved OR subscription IN ('from', 'both')) LIMIT $2";
            let query = || sqlx::query_as(sql).bind(jid.as_str()).bind(limit as i64);
            let rows: Vec<(String,)> = self.pool.all(query).await?;
            let context = self.pool.context();
            rows.iter()
                .map(|(owner,)| contact(owner, context))
                .collect()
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
                let row: Option<(i64,)> = self.pool.one(query).await?;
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
        let rows: Vec<(i64, i64)> = self.pool.all(|| sqlx::query_as(sql)).await?;
        let counts = rows
            .into_iter()
            .map(|(boot, count)| (WriterId(boot as u64), count as u64));
        Ok(counts.collect())
    }

    async fn roster_rows(
        &self,
        sql: &'static str,
        owner: AccountNumber,
        after: i64,
    ) -> Result<Vec<RosterRow>, StoreError> {
        self.pool
            .all(|| sqlx::query_as(sql).bind(owner.0 as i64).bind(after))
            .await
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
        let range = format!(
            "SELECT min(id), max(id) FROM (SELECT id FROM waiting WHERE {WAITS} ORDER BY id LIMIT $3) AS next"
        );
        loop {
            // If the queue is empty, no message partition is opened.
            let query = || {
                let query = sqlx::query_as(AssertSqlSafe(range.as_str()));
                query
                    .bind(owner)
                    .bind(after)
                    .bind(bounded(limit))
                    .bind(&taken)
            };
            let found: Option<(Option<i64>, Option<i64>)> = self.pool.one(query).await?;
            let Some((Some(first), Some(last))) = found else {
                return Ok(Vec::new());
            };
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
            rows.extend(self.pool.all::<SavedRow>(query).await?);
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

/// Selects the account's roster version with each item, or in a single row if the roster is empty.
const ROSTER: &str =
    "SELECT roster_epoch # (SELECT generation FROM lineage WHERE one) AS roster_epoch,
        roster_counter, roster_forgotten, contact, name, groups, subscription,
        ask, approved, request, listed, changed
    FROM account LEFT JOIN roster ON owner = number AND changed >= $2
    WHERE number = $1 ORDER BY contact";

/// Selects the account's roster version with each change after a version. A removal is a row that
/// is not listed.
const ROSTER_SINCE: &str =
    "SELECT roster_epoch # (SELECT generation FROM lineage WHERE one) AS roster_epoch,
        roster_counter, roster_forgotten, c.*
    FROM account LEFT JOIN LATERAL (
        SELECT contact, name, groups, subscription, ask, approved, request, listed, changed
        FROM roster WHERE owner = number AND changed > $2 AND listed
        UNION ALL
        SELECT contact, '', '{}', 'none', false, false, NULL, false, changed
        FROM roster_removed WHERE owner = number AND changed > $2
    ) AS c ON true
    WHERE number = $1 ORDER BY c.changed";
