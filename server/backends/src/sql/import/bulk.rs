//! Inserts items and PubSub nodes with many rows per statement. As ordinary writes, they would take
//! most of the final pass, because each needs up to ten round trips.

use std::collections::{BTreeMap, HashMap};

use meerkat_storage::StoreError;
use meerkat_storage::import::ImportedItem;
use meerkat_storage::pubsub::{
    ChangedNode, Entity, NodeChange, NodeCounters, PubsubUsage, Relation,
};

use crate::sql::executor::{Failure, SqlTransaction, Statements};
use crate::sql::pubsub::{entity_row, item_row};
use crate::sql::value::SqlValue::{self, Blob, Null, Number};
use crate::sql::value::{InvalidRow, SqlRow, text};

/// Any remainder is inserted row by row, so that only two statements per table are prepared.
const ROWS_PER_STATEMENT: usize = 32;

const ITEMS: &str =
    "INSERT INTO item (owner, collection, key, value) VALUES {rows} ON CONFLICT DO NOTHING";
const NODES: &str = "INSERT INTO pubsub_node
    (service, name, account, version, sequence, audience, items, subscribers, bytes, sends_last, expires, config)
    VALUES {rows} RETURNING service, name, number";
const NODE_ITEMS: &str = "INSERT INTO pubsub_item (node, id, sequence, published, publisher, bytes, payload) VALUES {rows}";
const ENTITIES: &str = "INSERT INTO pubsub_entity (node, relation, jid, bare, state) VALUES {rows}";
const USAGE: &str = "INSERT INTO pubsub_usage (account, nodes, bytes) VALUES {rows} ON CONFLICT (account)
    DO UPDATE SET nodes = pubsub_usage.nodes + excluded.nodes, bytes = pubsub_usage.bytes + excluded.bytes";

pub async fn put_items(
    sql: &mut dyn SqlTransaction,
    items: Vec<ImportedItem>,
) -> Result<(), Failure> {
    let row = |item: ImportedItem| {
        [
            Number(item.owner.0),
            text(item.collection),
            text(item.key),
            Blob(item.value),
        ]
    };
    let rows: Vec<_> = items.into_iter().map(row).collect();
    insert(sql, ITEMS, &rows).await.map(drop)
}

pub async fn put_nodes(
    sql: &mut dyn SqlTransaction,
    changes: Vec<NodeChange>,
) -> Result<(), Failure> {
    let nodes: Vec<ChangedNode> = changes.iter().map(created).collect::<Result<_, _>>()?;
    let rows: Vec<_> = changes.iter().zip(&nodes).map(node_row).collect();
    let mut numbers = HashMap::new();
    for mut row in insert(sql, NODES, &rows).await? {
        numbers.insert((row.text()?, row.text()?), row.number()?);
    }
    let (mut items, mut entities) = (Vec::new(), Vec::new());
    for (change, node) in changes.iter().zip(&nodes) {
        let key = (node.at.service.to_string(), node.at.name.clone());
        let number = *numbers.get(&key).ok_or(InvalidRow::Missing)?;
        items.extend(
            change
                .numbered(node.counters)
                .map(|item| item_row(number, item)),
        );
        entities.extend(
            change
                .entities
                .iter()
                .map(|entity| entity_row(number, entity)),
        );
    }
    insert(sql, NODE_ITEMS, &items).await?;
    insert(sql, ENTITIES, &entities).await?;
    insert(sql, USAGE, &usage_rows(&nodes)).await.map(drop)
}

/// Returns the state of the node that a change creates.
fn created(change: &NodeChange) -> Result<ChangedNode, StoreError> {
    let is_subscription = |entity: &&Entity| entity.relation == Relation::Subscription;
    let item_sizes = change.publish.iter().map(|item| item.bytes);
    let counters = NodeCounters {
        items: change.publish.len() as u64,
        subscribers: change.entities.iter().filter(is_subscription).count() as u64,
        bytes: item_sizes
            .chain(change.entities.iter().map(Entity::bytes))
            .sum(),
        ..NodeCounters::default()
    };
    change.advance(counters, 0)
}

fn node_row((change, node): (&NodeChange, &ChangedNode)) -> [SqlValue; 12] {
    let ChangedNode { at, counters, .. } = node;
    let config = change.config.clone().unwrap_or_default();
    [
        text(&at.service),
        text(&at.name),
        at.account.map_or(Null, |account| Number(account.0)),
        Number(at.version),
        Number(counters.sequence),
        Number(counters.audience),
        Number(counters.items),
        Number(counters.subscribers),
        Number(counters.bytes),
        Number(config.sends_last.into()),
        Number(config.expires.into()),
        text(config.json),
    ]
}

fn usage_rows(nodes: &[ChangedNode]) -> Vec<[SqlValue; 3]> {
    let mut totals: BTreeMap<u64, PubsubUsage> = BTreeMap::new();
    for node in nodes {
        if let Some(account) = node.at.account {
            let usage = totals.entry(account.0).or_default();
            usage.nodes += 1;
            usage.bytes += node.counters.bytes;
        }
    }
    totals
        .into_iter()
        .map(|(account, usage)| [account, usage.nodes, usage.bytes].map(Number))
        .collect()
}

/// Runs a statement, with parameters in the place of `{rows}`, until all rows are inserted.
fn insert<'a, const COLUMNS: usize>(
    sql: &'a mut dyn SqlTransaction,
    statement: &'a str,
    rows: &'a [[SqlValue; COLUMNS]],
) -> Statements<'a, Vec<SqlRow>> {
    Box::pin(insert_values(sql, statement, COLUMNS, rows.as_flattened()))
}

async fn insert_values(
    sql: &mut dyn SqlTransaction,
    statement: &str,
    columns: usize,
    values: &[SqlValue],
) -> Result<Vec<SqlRow>, Failure> {
    let (most, remainder) =
        values.split_at(values.len() - values.len() % (ROWS_PER_STATEMENT * columns));
    let mut returned = Vec::new();
    for (values, count) in [(most, ROWS_PER_STATEMENT), (remainder, 1)] {
        let statement = statement.replace("{rows}", &parameters(count, columns));
        for chunk in values.chunks(count * columns) {
            returned.extend(sql.rows(&statement, chunk).await?);
        }
    }
    Ok(returned)
}

/// Returns a list such as `($1, $2), ($3, $4)`.
fn parameters(rows: usize, columns: usize) -> String {
    let names: Vec<String> = (1..=rows * columns).map(|at| format!("${at}")).collect();
    let rows: Vec<String> = names.chunks(columns).map(|row| row.join(", ")).collect();
    format!("({})", rows.join("), ("))
}
