//! Lists, counts and clears the data of imported owners, and inserts their rosters. The server's
//! internal accounts are left out.

use meerkat_storage::import::{ImportCounts, ImportedOwner};
use meerkat_storage::{AccountNumber, RosterItem};
use serde_json::{Value, json};

use super::{ImportConnection, one_row, run_all};
use crate::sql::executor::Failure;
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{InvalidRow, SqlRow, list};

const CLEAR_STATE: &[&str] = &[
    // Without DISTINCT, PostgreSQL may look up every message in `waiting`.
    "DELETE FROM message WHERE id IN (SELECT DISTINCT id FROM waiting)",
    "DELETE FROM waiting",
    "DELETE FROM secret",
    "DELETE FROM roster",
    "DELETE FROM roster_removed",
    "DELETE FROM blocked",
    "DELETE FROM pubsub_node",
    "DELETE FROM pubsub_usage",
    "DELETE FROM item WHERE collection <> 'room'
     AND owner NOT IN (SELECT number FROM account WHERE domain = 'meerkat.invalid')",
    "UPDATE account SET banned = NULL, last_logout = NULL, last_status = '', roster_counter = 0, roster_forgotten = 0",
];

const CLEAR_ARCHIVE: &[&str] = &[
    "DELETE FROM message WHERE id IN (SELECT id FROM archive WHERE owner = $1)",
    "DELETE FROM archive WHERE owner = $1",
    "DELETE FROM former_id WHERE owner = $1",
    "DELETE FROM import_archive WHERE owner = $1",
];

/// The entries of removed accounts are deleted in the background, so some may still exist.
const COUNTS: &str = "SELECT (SELECT count(*) FROM account WHERE domain <> 'meerkat.invalid'),
    (SELECT count(*) FROM roster),
    (SELECT count(*) FROM archive WHERE owner NOT IN (SELECT number FROM account_removed)),
    (SELECT count(*) FROM waiting WHERE owner NOT IN (SELECT number FROM account_removed)),
    (SELECT count(*) FROM pubsub_node), (SELECT count(*) FROM pubsub_item),
    (SELECT count(*) FROM file WHERE stored AND owner IS NOT NULL)";

pub async fn page(
    sql: &mut dyn ImportConnection,
    after: AccountNumber,
    limit: usize,
) -> Result<Vec<ImportedOwner>, Failure> {
    let select = "SELECT number, jid, (SELECT 1 FROM item WHERE owner = number AND collection = 'room' LIMIT 1),
            (SELECT checkpoint FROM import_archive WHERE owner = number)
        FROM account WHERE number > $1 AND domain <> 'meerkat.invalid' ORDER BY number LIMIT $2";
    let mut rows = sql
        .rows(select, &[after.0, limit as u64].map(Number))
        .await?;
    Ok(rows.iter_mut().map(owner).collect::<Result<_, _>>()?)
}

fn owner(row: &mut SqlRow) -> Result<ImportedOwner, InvalidRow> {
    Ok(ImportedOwner {
        number: AccountNumber(row.number()?),
        jid: row.bare_jid()?,
        is_room: row.boolean()?,
        checkpoint: row.optional(SqlRow::blob)?,
    })
}

pub async fn counts(sql: &mut dyn ImportConnection) -> Result<ImportCounts, Failure> {
    let mut row = one_row(sql, COUNTS, &[]).await?;
    Ok(ImportCounts {
        owners: row.number()?,
        contacts: row.number()?,
        archived: row.number()?,
        queued: row.number()?,
        nodes: row.number()?,
        node_items: row.number()?,
        files: row.number()?,
    })
}

pub async fn clear_state(sql: &mut dyn ImportConnection) -> Result<(), Failure> {
    run_all(sql, CLEAR_STATE).await
}

pub async fn clear_archive(
    sql: &mut dyn ImportConnection,
    owner: AccountNumber,
) -> Result<(), Failure> {
    for statement in [sql.import_dialect().clear_archive, CLEAR_ARCHIVE].concat() {
        sql.run(statement, &[Number(owner.0)]).await?;
    }
    Ok(())
}

pub async fn put_contacts(
    sql: &mut dyn ImportConnection,
    contacts: Vec<(AccountNumber, RosterItem)>,
) -> Result<(), Failure> {
    let rows: Vec<Value> = contacts.iter().map(roster_row).collect();
    sql.run(sql.import_dialect().insert_contacts, &[list(&rows)])
        .await?;
    Ok(())
}

fn roster_row((owner, item): &(AccountNumber, RosterItem)) -> Value {
    json!([
        owner.0,
        item.contact.as_str(),
        item.name,
        item.groups,
        item.subscription.as_str(),
        item.ask,
        item.approved,
        item.request.as_ref().map(hex::encode),
        item.listed,
    ])
}
