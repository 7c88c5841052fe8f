//! Read positions (XEP-0490), which clients publish for every message that they display.
//!
//! An ordinary PubSub item changes about six pages: its row, its indexes, and the counters of its
//! node and account. A read position changes one. It is a row of `read_position`, which has no
//! secondary index, and which the stored counters leave out. Reads add these rows to the node's
//! items and counters. Any other change of the node first *merges* them into `pubsub_item`.
//!
//! In a cluster, a flag in each batch selects this form. Batches of releases before 0.5 lack it.

use meerkat_storage::pubsub::*;
use meerkat_storage::{StoreError, StoreLimit, WriteResult};
use xmpp_core::ns;

use super::connection::Connection;
use super::failure::SqliteError;
use crate::sql::executor::{Failure, SqlTransaction};
use crate::sql::pubsub::read::counters;
use crate::sql::pubsub::{self, item_row};
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{SqlRow, text};

/// The maximum number of a node's rows, all of which each publish reads.
const MAX_ROWS: u64 = 100;
/// The maximum size of an item. A larger one would need overflow pages.
const MAX_ITEM_BYTES: u64 = 500;

/// The items of all nodes.
pub const ITEMS: &str =
    "(SELECT node, id, sequence, published, publisher, bytes, payload FROM pubsub_item
    UNION ALL SELECT node, id, sequence, published, publisher, bytes, payload FROM read_position)";
/// The counters of the node `n`. The name spares other nodes the lookups.
pub const COUNTERS: &str = "iif(name <> 'urn:xmpp:mds:displayed:0', n.sequence,
        max(n.sequence, (SELECT coalesce(max(sequence), 0) FROM read_position WHERE node = number))),
    audience,
    items + iif(name <> 'urn:xmpp:mds:displayed:0', 0, (SELECT count(*) FROM read_position WHERE node = number)),
    subscribers,
    n.bytes + iif(name <> 'urn:xmpp:mds:displayed:0', 0,
        (SELECT coalesce(sum(bytes), 0) FROM read_position WHERE node = number))";

/// Selects the node `$1` at version `$2` with its account's usage, and the size of the item `$3` in
/// each table. The query for last items reads only `pubsub_item`.
pub const STATE: &str = "SELECT max(n.sequence, coalesce(max(p.sequence), 0)), audience, items + count(p.node),
        subscribers, n.bytes + coalesce(sum(p.bytes), 0), u.nodes, u.bytes + coalesce(sum(p.bytes), 0), count(p.node),
        sum(p.bytes) FILTER (WHERE p.id = $3), (SELECT bytes FROM pubsub_item WHERE node = $1 AND id = $3)
    FROM pubsub_node n CROSS JOIN pubsub_usage u ON u.account = n.account LEFT JOIN read_position p ON p.node = number
    WHERE number = $1 AND version = $2 AND sends_last = 0 HAVING count(*) > 0";
const PUT: &str = "INSERT INTO read_position (node, id, sequence, published, publisher, bytes, payload)
    VALUES ($1, $2, $3, $4, $5, $6, $7)
    ON CONFLICT DO UPDATE SET sequence = $3, published = $4, publisher = $5, bytes = $6, payload = $7";
/// Deletes the ordinary item `$2` of `$3` bytes.
const DELETE_ITEM: &str = "DELETE FROM pubsub_item WHERE node = $1 AND id = $2;
    UPDATE pubsub_node SET items = items - 1, bytes = bytes - $3 WHERE number = $1;
    UPDATE pubsub_usage SET bytes = bytes - $3 WHERE account = (SELECT account FROM pubsub_node WHERE number = $1)";
/// Selects the node that has an account's rows, and their size.
pub const OF_ACCOUNT: &str = "SELECT node, sum(p.bytes) FROM account a
    CROSS JOIN pubsub_node n ON service = a.jid AND name = $2 CROSS JOIN read_position p ON node = n.number
    WHERE a.number = $1";
const MERGE: &str = "INSERT INTO pubsub_item (node, id, sequence, published, publisher, bytes, payload)
        SELECT node, id, sequence, published, publisher, bytes, payload FROM read_position WHERE node = $1;
    UPDATE pubsub_usage SET bytes = bytes + (SELECT sum(bytes) FROM read_position WHERE node = $1)
        WHERE account = (SELECT account FROM pubsub_node WHERE number = $1);
    UPDATE pubsub_node AS n SET (sequence, items, bytes) = (
        SELECT max(n.sequence, max(p.sequence)), n.items + count(*), n.bytes + sum(p.bytes)
        FROM read_position p WHERE node = $1) WHERE number = $1;
    DELETE FROM read_position WHERE node = $1";

/// Applies a PubSub write. Rows are added to `read_position` only if `may_add_rows`.
pub async fn apply(
    sql: &mut dyn SqlTransaction,
    write: PubsubWrite,
    may_add_rows: bool,
) -> Result<WriteResult, Failure> {
    if let [change] = &write.changes[..]
        && may_add_rows
        && let Some(item) = read_position(change)
        && let Some(changed) = publish(sql, change, item, write.quota).await?
    {
        return Ok(WriteResult::Nodes(vec![changed]));
    }
    apply_ordinary(sql, write).await
}

/// Moves all rows to `pubsub_item`, for a tool that works on the stored items and counters.
pub fn merge_all(connection: &mut Connection) -> Result<(), SqliteError> {
    let merging = connection.savepoint()?;
    while let Some(node) = merging.optional::<i64>("SELECT node FROM read_position LIMIT 1", &[])? {
        merging.execute(MERGE, &[&node])?;
    }
    merging.commit()
}

/// Returns the item if the change does nothing but publish an account's read position.
fn read_position(change: &NodeChange) -> Option<&PubsubItem> {
    let is_own_node = change.at.name == ns::DISPLAYED && change.at.service.local().is_some();
    let item = change.only_item().filter(|_| is_own_node)?;
    (item.bytes <= MAX_ITEM_BYTES).then_some(item)
}

/// Returns `None`, and changes nothing, if the item must be published as an ordinary one.
async fn publish(
    sql: &mut dyn SqlTransaction,
    change: &NodeChange,
    item: &PubsubItem,
    quota: PubsubUsage,
) -> Result<Option<ChangedNode>, Failure> {
    let node = change.at.number;
    let key = [Number(node), Number(change.at.version), text(&item.id)];
    let Some(mut row) = sql.rows(STATE, &key).await?.pop() else {
        return Ok(None);
    };
    let mut changed = change.advance(counters(&mut row)?, 0)?;
    let usage = PubsubUsage {
        nodes: row.number()?,
        bytes: row.number()?,
    };
    let rows = row.number()?;
    let replaced_row = row.optional(SqlRow::number)?;
    let replaced_item = row.optional(SqlRow::number)?;
    let replaced = replaced_row.or(replaced_item);
    let resized = |bytes: u64| (bytes + item.bytes).saturating_sub(replaced.unwrap_or(0));

    let now = &mut changed.counters;
    now.items += u64::from(replaced.is_none());
    now.bytes = resized(now.bytes);
    if now.items > change.max_items || (rows >= MAX_ROWS && replaced_row.is_none()) {
        return Ok(None);
    }
    let bytes = resized(usage.bytes);
    quota.check(usage, PubsubUsage { bytes, ..usage })?;
    if let Some(bytes) = replaced_item {
        let values = [Number(node), text(&item.id), Number(bytes)];
        sql.run(DELETE_ITEM, &values).await?;
    }
    for item in change.numbered(*now) {
        sql.run(PUT, &item_row(node, item)).await?;
    }
    Ok(Some(changed))
}

/// Applies a write with the shared statements, which do not know `read_position`.
async fn apply_ordinary(
    sql: &mut dyn SqlTransaction,
    mut write: PubsubWrite,
) -> Result<WriteResult, Failure> {
    let limit = write.quota.bytes;
    if let Some(account) = write.changes.first().and_then(|change| change.at.account) {
        let values = [Number(account.0), text(ns::DISPLAYED)];
        let mut row = sql
            .rows(OF_ACCOUNT, &values)
            .await?
            .pop()
            .unwrap_or_default();
        let node = row.optional(SqlRow::number)?;
        let mut changed_nodes = write.changes.iter().map(|change| change.at.number);
        match changed_nodes.find(|changed| Some(*changed) == node) {
            Some(node) => _ = sql.run(MERGE, &[Number(node)]).await?,
            None => write.quota.bytes = limit.saturating_sub(row.number()?),
        }
    }
    match pubsub::apply(sql, write).await {
        Err(Failure::Refused(StoreError::Full(StoreLimit::PubsubBytes(_)))) => {
            Err(StoreError::Full(StoreLimit::PubsubBytes(limit)).into())
        }
        applied => applied,
    }
}
