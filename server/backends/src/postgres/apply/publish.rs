//! The publish of one item to an existing PubSub node, in one statement.
//!
//! The statement has the effect of `sql/pubsub/write.rs`, or none. It leaves evictions and all
//! rejections to that code.

use meerkat_storage::pubsub::{ChangedNode, NodeCounters, NodeRef, PubsubItem, PubsubWrite};
use meerkat_storage::{AccountNumber, WriteResult};
use sqlx::postgres::PgConnection;

use super::autocommit::Ticket;

/// The statement's snapshot predates its wait for the account's lock. It therefore reads each row
/// with a lock, which returns the newest version. Each step uses the previous one, which orders them.
///
/// * `owner` locks nothing if an eviction is foreseeable, because a lock makes the commit wait for
///   the disk.
/// * `put` changes nothing if another transaction has added the item after the snapshot, because
///   `planned` has counted it as new. All other changes depend on `put`.
const PUBLISH: &str = "WITH owner AS MATERIALIZED (
        SELECT number FROM account WHERE number = (SELECT meerkat_admit($6, $5, 0))
            AND ((SELECT items < $9 FROM pubsub_node WHERE number = $7)
                OR EXISTS (SELECT FROM pubsub_item WHERE node = $7 AND id = $11))
        FOR NO KEY UPDATE
    ), locked AS MATERIALIZED (
        SELECT number, sequence, items FROM pubsub_node
        WHERE number = $7 AND version = $8 AND account + 0 = (SELECT number FROM owner) FOR NO KEY UPDATE
    ), planned AS MATERIALIZED (
        SELECT greatest(sequence, (SELECT generation FROM lineage WHERE one)) + 2 AS sequence,
            items + (replaced.bytes IS NULL)::integer AS items,
            $14 - coalesce(replaced.bytes, 0) AS growth, replaced.bytes IS NOT NULL AS replaces
        FROM locked LEFT JOIN LATERAL (
            SELECT bytes FROM pubsub_item WHERE node = locked.number AND id = $11 FOR UPDATE
        ) AS replaced ON true
    ), put AS (
        INSERT INTO pubsub_item (node, id, sequence, published, publisher, bytes, payload)
        SELECT $7, $11, sequence, $12, $13, $14, $15 FROM planned
        WHERE items <= $9
            AND (growth <= 0 OR growth + (SELECT bytes FROM pubsub_usage WHERE account = $6 FOR NO KEY UPDATE) <= $10)
        ON CONFLICT (node, id) DO UPDATE
        SET sequence = excluded.sequence, published = $12, publisher = $13, bytes = $14, payload = $15
        WHERE (SELECT replaces FROM planned)
        RETURNING node
    ), charged AS (
        UPDATE pubsub_usage SET bytes = greatest(bytes + (SELECT growth FROM planned), 0)
        WHERE account = $6 AND EXISTS (SELECT FROM put, planned WHERE growth <> 0)
    ), counted AS (
        UPDATE pubsub_node SET sequence = (SELECT sequence FROM planned), items = (SELECT items FROM planned),
            bytes = bytes + (SELECT growth FROM planned)
        WHERE number = (SELECT node FROM put)
        RETURNING sequence, audience, items, subscribers, bytes
    )
    SELECT counted.* FROM counted, meerkat_note($1, $2, $3, $4, sequence)";
const COUNTERS: &str =
    "SELECT $2::bigint, audience, items, subscribers, bytes FROM pubsub_node WHERE number = $1";

/// sequence, audience, items, subscribers, bytes.
type CountersRow = (i64, i64, i64, i64, i64);

/// A write that only publishes one item.
pub struct Publish<'a> {
    pub at: &'a NodeRef,
    account: AccountNumber,
    pub item: &'a PubsubItem,
    max_items: u64,
    quota_bytes: u64,
}

impl<'a> Publish<'a> {
    pub fn of(write: &'a PubsubWrite) -> Option<Publish<'a>> {
        let [change] = &write.changes[..] else {
            return None;
        };
        Some(Publish {
            at: &change.at,
            account: change.at.account?,
            item: change.only_item()?,
            max_items: change.max_items,
            quota_bytes: write.quota.bytes,
        })
    }

    /// Returns the numeric arguments, in the order of `meerkat_try_publish`.
    pub fn numbers(&self) -> [i64; 7] {
        let (at, item) = (self.at, self.item);
        [
            self.account.0,
            at.number,
            at.version,
            self.max_items,
            self.quota_bytes,
            item.published,
            item.bytes,
        ]
        .map(|number| i64::try_from(number).unwrap_or(i64::MAX))
    }

    /// Commits the item, and records its sequence with the commit. Returns `None` if the write needs
    /// a transaction.
    pub async fn run(
        &self,
        connection: &mut PgConnection,
        ticket: Ticket<'_>,
    ) -> Result<Option<WriteResult>, sqlx::Error> {
        let [
            account,
            node,
            version,
            max_items,
            quota_bytes,
            published,
            bytes,
        ] = self.numbers();
        let mut rows: Vec<CountersRow> = ticket
            .query(PUBLISH)
            .bind(account)
            .bind(node)
            .bind(version)
            .bind(max_items)
            .bind(quota_bytes)
            .bind(&self.item.id)
            .bind(published)
            .bind(&self.item.publisher)
            .bind(bytes)
            .bind(&self.item.payload[..])
            .fetch_all(connection)
            .await?;
        Ok(rows.pop().map(|row| self.result(row)))
    }

    /// Returns the result of a publish that was committed with this sequence. The other counters may
    /// include later changes, and are zero if the PubSub node has been deleted.
    pub async fn recover(
        &self,
        connection: &mut PgConnection,
        sequence: i64,
    ) -> Result<WriteResult, sqlx::Error> {
        let row: Option<CountersRow> = sqlx::query_as(COUNTERS)
            .bind(self.at.number as i64)
            .bind(sequence)
            .fetch_optional(connection)
            .await?;
        Ok(self.result(row.unwrap_or((sequence, 0, 0, 0, 0))))
    }

    pub fn result(
        &self,
        (sequence, audience, items, subscribers, bytes): CountersRow,
    ) -> WriteResult {
        WriteResult::Nodes(vec![ChangedNode {
            at: self.at.clone(),
            counters: NodeCounters {
                sequence: sequence as u64,
                audience: audience as u64,
                items: items as u64,
                subscribers: subscribers as u64,
                bytes: bytes as u64,
            },
            evicted: Vec::new(),
        }])
    }
}
