//! PubSub writes. A write is fully planned before any row changes, because SQLite's writes share a
//! commit without savepoints. A publish that replaces an item takes two round trips.

use meerkat_storage::WriteResult;
use meerkat_storage::pubsub::*;

use super::read::{COUNTERS, counters};
use crate::sql::executor::{Failure, SqlTransaction};
use crate::sql::value::SqlValue::{self, Blob, Number};
use crate::sql::value::{SqlRow, list, text};

const CREATE: &str = "INSERT INTO pubsub_node (service, name, account) VALUES ($1, $2, nullif($3, 0)) ON CONFLICT DO NOTHING RETURNING number";
const CONFIGURE: &str =
    "UPDATE pubsub_node SET config = $2, sends_last = $3, expires = $4 WHERE number = $1";
const PUT_ENTITY: &str =
    "INSERT INTO pubsub_entity (node, relation, jid, bare, state) VALUES ($1, $2, $3, $4, $5)
    ON CONFLICT (node, relation, jid) DO UPDATE SET state = excluded.state";
const ENTITY: &str = "pubsub_entity WHERE node = $1 AND relation = $2 AND jid = $3";
// The next two statements share their parameters.
const PUT_ITEM: &str = "INSERT INTO pubsub_item (node, id, sequence, published, publisher, bytes, payload) VALUES ($1, $2, $3, $4, $5, $6, $7)
    ON CONFLICT (node, id) DO UPDATE SET sequence = $3, published = $4, publisher = $5, bytes = $6, payload = $7";
const COUNT: &str = "UPDATE pubsub_node SET version = $8, sequence = $9, audience = $10, items = $11, subscribers = $12, bytes = $13 WHERE number = $1";
const USAGE: &str = "INSERT INTO pubsub_usage (account, nodes, bytes) VALUES ($1, $2, $3) ON CONFLICT (account) DO UPDATE SET nodes = $2, bytes = $3";

struct Plan {
    changed: ChangedNode,
    /// The size of the PubSub node and the usage of its account, before the write.
    bytes: u64,
    usage: PubsubUsage,
}

pub async fn apply(
    sql: &mut dyn SqlTransaction,
    write: PubsubWrite,
) -> Result<WriteResult, Failure> {
    let mut plans = Vec::new();
    for change in &write.changes {
        plans.push(plan(sql, change).await?);
    }
    let before = plans.first().map_or_default(|plan| plan.usage);
    let mut after = before;
    for (change, plan) in write.changes.iter().zip(&plans) {
        let stays = u64::from(change.removal != Removal::Node && !change.leaves_account);
        after.nodes = (after.nodes + stays).saturating_sub(u64::from(change.at.number > 0));
        after.bytes =
            (after.bytes + stays * plan.changed.counters.bytes).saturating_sub(plan.bytes);
    }
    write.quota.check(before, after)?;
    for (change, plan) in write.changes.iter().zip(&mut plans) {
        execute(sql, change, &mut plan.changed).await?;
    }
    if let Some(account) = write
        .changes
        .first()
        .and_then(|change| change.at.account)
        .filter(|_| after != before)
    {
        sql.rows(USAGE, &[account.0, after.nodes, after.bytes].map(Number))
            .await?;
    }
    Ok(WriteResult::Nodes(
        plans.into_iter().map(|plan| plan.changed).collect(),
    ))
}

async fn plan(sql: &mut dyn SqlTransaction, change: &NodeChange) -> Result<Plan, Failure> {
    let at = &change.at;
    let account = change.at.account.map_or(0, |account| account.0);
    let mut generation = 0;
    if let Some(lock) = sql.dialect().lock_pubsub_node
        && let Some(mut row) = sql
            .rows(lock, &[account, at.number].map(Number))
            .await?
            .pop()
    {
        [_, _, generation] = [row.number()?, row.number()?, row.number()?];
    }
    let ids: Vec<&String> = change
        .publish
        .iter()
        .map(|item| &item.id)
        .chain(&change.retract)
        .collect();
    let named = format!("id {}", (sql.dialect().one_of)("$3"));
    let mut found = if at.number == 0 {
        let free = "SELECT nodes, bytes FROM account LEFT JOIN pubsub_usage u ON u.account = number
            WHERE number = $1 AND NOT EXISTS (SELECT 1 FROM pubsub_node WHERE service = $2 AND name = $3)";
        sql.rows(free, &[Number(account), text(&at.service), text(&at.name)])
            .await?
    } else {
        let going = if change.removal == Removal::Nothing {
            &named
        } else {
            "true"
        };
        // A PubSub node without an account has its own quota.
        let unchanged = format!(
            "SELECT u.nodes, coalesce(u.bytes, n.bytes), {COUNTERS}, going.*
            FROM (SELECT count(*), CAST(sum(bytes) AS BIGINT) FROM pubsub_item WHERE node = $1 AND {going}) going
            CROSS JOIN pubsub_node n LEFT JOIN pubsub_usage u ON u.account = n.account WHERE number = $1 AND version = $2"
        );
        sql.rows(
            &unchanged,
            &[Number(at.number), Number(at.version), list(&ids)],
        )
        .await?
    };
    let row = found.first_mut().ok_or_else(|| change.stale())?;
    let usage = PubsubUsage {
        nodes: row.number()?,
        bytes: row.number()?,
    };
    // The query for a new node has only the two columns above.
    let (before, removed_items, removed_bytes) = if at.number == 0 {
        (NodeCounters::default(), 0, 0)
    } else {
        (counters(row)?, row.number()?, row.number()?)
    };
    let mut changed = change.advance(before, generation)?;
    let now = &mut changed.counters;
    now.items = now.items.saturating_sub(removed_items) + change.publish.len() as u64;
    now.bytes = now.bytes.saturating_sub(removed_bytes)
        + change.publish.iter().map(|item| item.bytes).sum::<u64>();
    if now.items > change.max_items {
        let oldest = format!(
            "SELECT id, bytes FROM pubsub_item WHERE node = $1 AND NOT {named} ORDER BY sequence LIMIT $2"
        );
        for mut row in sql
            .rows(
                &oldest,
                &[
                    Number(at.number),
                    Number(now.items - change.max_items),
                    list(&ids),
                ],
            )
            .await?
        {
            changed.evicted.push(row.text()?);
            (now.items, now.bytes) = (now.items - 1, now.bytes.saturating_sub(row.number()?));
        }
    }
    for entity in &change.entities {
        let key = [
            Number(at.number),
            Number(entity.relation as u64),
            text(&entity.jid),
        ];
        let was_there = !sql
            .rows(&format!("SELECT node FROM {ENTITY}"), &key)
            .await?
            .is_empty();
        let more = i64::from(entity.state.is_some()) - i64::from(was_there);
        now.bytes = now
            .bytes
            .saturating_add_signed(more * entity.bytes() as i64);
        if entity.relation == Relation::Subscription {
            now.subscribers = now.subscribers.saturating_add_signed(more);
        }
    }
    if change.removal >= Removal::Contents {
        (now.subscribers, now.bytes) = (0, 0);
    }
    Ok(Plan {
        changed,
        bytes: before.bytes,
        usage,
    })
}

async fn execute(
    sql: &mut dyn SqlTransaction,
    change: &NodeChange,
    changed: &mut ChangedNode,
) -> Result<(), Failure> {
    let ChangedNode {
        at,
        counters: now,
        evicted,
    } = changed;
    if at.number == 0 {
        let values = [
            text(&at.service),
            text(&at.name),
            Number(at.account.map_or(0, |account| account.0)),
        ];
        // On PostgreSQL, another account may have created it since the planning.
        at.number = sql
            .rows(CREATE, &values)
            .await?
            .first_mut()
            .map(SqlRow::number)
            .ok_or_else(|| change.stale())??;
    }
    for (applies, statement) in [
        (
            change.removal >= Removal::Items,
            "DELETE FROM pubsub_item WHERE node = $1",
        ),
        (
            change.removal >= Removal::Contents,
            "DELETE FROM pubsub_entity WHERE node = $1",
        ),
        (
            change.removal == Removal::Node,
            "DELETE FROM pubsub_node WHERE number = $1",
        ),
        (
            change.leaves_account,
            "UPDATE pubsub_node SET account = NULL WHERE number = $1",
        ),
    ] {
        if applies {
            sql.rows(statement, &[Number(at.number)]).await?;
        }
    }
    if let Some(config) = &change.config {
        sql.rows(
            CONFIGURE,
            &[
                Number(at.number),
                text(&config.json),
                Number(config.sends_last.into()),
                Number(config.expires.into()),
            ],
        )
        .await?;
    }
    for entity in &change.entities {
        let statement = if entity.state.is_some() {
            PUT_ENTITY
        } else {
            &format!("DELETE FROM {ENTITY}")
        };
        sql.rows(statement, &entity_row(at.number, entity)).await?;
    }
    let mut items: Vec<PubsubItem> = change.numbered(*now).collect();
    let last = items.pop();
    for item in items {
        sql.rows(PUT_ITEM, &item_row(at.number, item)).await?;
    }
    let gone: Vec<&String> = change.retract.iter().chain(&*evicted).collect();
    let delete = format!(
        "DELETE FROM pubsub_item WHERE node = $1 AND id {}",
        (sql.dialect().one_of)("$14")
    );
    let mut statements = vec![COUNT];
    statements.extend((!gone.is_empty()).then_some(&*delete));
    statements.extend(last.is_some().then_some(PUT_ITEM));
    let mut values = Vec::from(item_row(at.number, last.unwrap_or_default()));
    values.extend(
        [
            at.version,
            now.sequence,
            now.audience,
            now.items,
            now.subscribers,
            now.bytes,
        ]
        .map(Number),
    );
    values.push(list(&gone));
    sql.rows(&(sql.dialect().together)(&statements), &values)
        .await
        .map(drop)
}

/// Returns the values of a row of `pubsub_item`.
pub fn item_row(node: u64, item: PubsubItem) -> [SqlValue; 7] {
    [
        Number(node),
        text(item.id),
        Number(item.sequence),
        Number(item.published),
        text(item.publisher),
        Number(item.bytes),
        Blob(item.payload),
    ]
}

/// Returns the values of a row of `pubsub_entity`.
pub fn entity_row(node: u64, entity: &Entity) -> [SqlValue; 5] {
    [
        Number(node),
        Number(entity.relation as u64),
        text(&entity.jid),
        text(entity.jid.bare_str()),
        text(entity.state.as_deref().unwrap_or_default()),
    ]
}
