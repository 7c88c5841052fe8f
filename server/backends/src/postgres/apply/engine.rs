//! PostgreSQL's steps of the shared writes (`sql/engine.rs`).
//!
//! One statement reads both accounts of a subscription with the row that each has for the other, and
//! one statement per account writes them back.

use bytes::Bytes;
use meerkat_storage::subscription::PartyJid;
use meerkat_storage::{AccountNumber, ItemChange, MessageId, RosterItem, RosterVersion};
use sqlx::PgConnection;
use xmpp_core::BareJid;

use super::messages;
use crate::sql::accounts::lock;
use crate::sql::engine::{Engine, RosterRow};
use crate::sql::executor::{Failure, SqlTransaction, Statements};
use crate::sql::rosters::{self, ITEM};
use crate::sql::value::SqlValue::{self, Number, Texts};
use crate::sql::value::{InvalidRow, text};

const LOCK_PAIR: &str =
    "SELECT number FROM account WHERE jid = ANY ($1) ORDER BY number FOR NO KEY UPDATE";
const CHANGE_ITEMS: &str = "WITH change AS (SELECT * FROM unnest($2::text[], $3::text[], $4::bytea[]) AS c (collection, key, value)),
    removed AS (DELETE FROM item USING change
        WHERE owner = $1 AND item.collection = change.collection AND item.key = change.key AND change.value IS NULL)
    INSERT INTO item (owner, collection, key, value) SELECT $1, * FROM change WHERE value IS NOT NULL
    ON CONFLICT (owner, collection, key) DO UPDATE SET value = excluded.value";

/// Writes a contact's row. $1 is the owner, and $2 the version counter of the roster push, if there
/// was one.
macro_rules! put_item {
    ($before:literal) => {
        concat!(
            $before,
            "INSERT INTO roster AS r
                 (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
             VALUES ($1, $3, $4, $5, $6, $7, $8, $9, $10, coalesce($2::bigint, 0))
             ON CONFLICT (owner, contact) DO UPDATE SET name = $4, groups = $5, subscription = $6, ask = $7,
                 approved = $8, request = $9, listed = $10, changed = coalesce($2::bigint, r.changed)"
        )
    };
}

/// Writes a change that is invisible to clients, and so has no roster push.
const PUT: &str = put_item!("");
const PUT_PUSHED: &str = put_item!(
    "WITH counted AS (UPDATE account SET roster_counter = $2 WHERE number = $1),
         back AS (DELETE FROM roster_removed WHERE owner = $1 AND contact = $3)
     "
);

pub struct PostgresEngine<'a>(pub &'a mut PgConnection);

impl Engine for PostgresEngine<'_> {
    fn sql(&mut self) -> &mut dyn SqlTransaction {
        self.0
    }

    fn load_row<'a>(
        &'a mut self,
        owner: AccountNumber,
        contact: &'a BareJid,
    ) -> Statements<'a, RosterRow> {
        Box::pin(async move {
            lock(self.0, owner).await?;
            let values = [Number(owner.0), text(contact)];
            let mut rows = load(self.0, "number = $1", "$2", &values).await?;
            Ok(rows.pop().ok_or(InvalidRow::Missing)?)
        })
    }

    fn prepare_pairs<'a>(&'a mut self, _: &'a [[&'a BareJid; 2]]) -> Statements<'a, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn load_pair<'a>(
        &'a mut self,
        from: &'a PartyJid,
        to: &'a PartyJid,
    ) -> Statements<'a, [Option<RosterRow>; 2]> {
        Box::pin(async move {
            let local = [from, to]
                .into_iter()
                .filter(|party| party.is_local)
                .map(|party| party.jid.to_string())
                .collect();
            self.sql().run(LOCK_PAIR, &[Texts(local)]).await?;
            // A separate statement, so that it sees the commits of the transactions that the
            // previous statement waited for.
            let other = "CASE WHEN jid = $1 THEN $2 ELSE $1 END";
            let values = [text(&from.jid), text(&to.jid)];
            let rows = load(self.0, "jid IN ($1, $2)", other, &values).await?;
            Ok([from, to].map(|party| {
                let row = rows.iter().find(|row| row.jid == party.jid);
                row.filter(|_| party.is_local).cloned()
            }))
        })
    }

    fn store_row(
        &mut self,
        row: RosterRow,
        contact: BareJid,
        is_pushed: bool,
    ) -> Statements<'_, ()> {
        Box::pin(async move {
            let pushed = is_pushed.then_some(row.version);
            if let Some(item) = &row.item {
                let written = write_item(self.0, row.owner, item, pushed).await;
                return written.map_err(Failure::driver);
            }
            let counter = pushed.map(|version| version.counter);
            if let Some(counter) = counter {
                let set = "UPDATE account SET roster_counter = $1 WHERE number = $2";
                self.sql()
                    .run(set, &[counter, row.owner.0].map(Number))
                    .await?;
            }
            rosters::write::delete_item(self.0, row.owner, &contact, counter).await
        })
    }

    fn flush_rows(&mut self) -> Statements<'_, ()> {
        Box::pin(std::future::ready(Ok(())))
    }

    fn change_items(&mut self, room: AccountNumber, items: Vec<ItemChange>) -> Statements<'_, ()> {
        Box::pin(async move {
            change_items(self.0, room, &items)
                .await
                .map_err(Failure::driver)
        })
    }

    fn replace_message(&mut self, id: MessageId, stanza: Bytes) -> Statements<'_, ()> {
        Box::pin(async move {
            messages::replace(self.0, id, &stanza)
                .await
                .map_err(Failure::driver)
        })
    }

    /// Maintenance finds the account in the table `account_removed`.
    fn account_removed(&mut self, _: AccountNumber) {}
}

/// Loads the accounts that meet a condition, each with its row for the expression `contact`.
pub(super) async fn load(
    sql: &mut dyn SqlTransaction,
    accounts: &str,
    contact: &str,
    values: &[SqlValue],
) -> Result<Vec<RosterRow>, Failure> {
    let select = format!(
        "SELECT number, jid, {}, roster_counter, {ITEM}
         FROM account LEFT JOIN roster ON owner = number AND contact = {contact} WHERE {accounts}",
        sql.dialect().roster_epoch
    );
    let mut rows = Vec::new();
    for mut row in sql.rows(&select, values).await? {
        rows.push(RosterRow {
            owner: AccountNumber(row.number()?),
            jid: row.bare_jid()?,
            version: rosters::version(&mut row)?,
            item: rosters::item(&mut row)?,
        });
    }
    Ok(rows)
}

/// Writes a roster item. If `version` is given, the change was pushed, and the roster advances to
/// that version.
async fn write_item(
    connection: &mut PgConnection,
    owner: AccountNumber,
    item: &RosterItem,
    version: Option<RosterVersion>,
) -> Result<(), sqlx::Error> {
    sqlx::query(if version.is_some() { PUT_PUSHED } else { PUT })
        .bind(owner.0 as i64)
        .bind(version.map(|version| version.counter as i64))
        .bind(item.contact.as_str())
        .bind(&item.name)
        .bind(&item.groups)
        .bind(item.subscription.as_str())
        .bind(item.ask)
        .bind(item.approved)
        .bind(item.request.as_deref())
        .bind(item.listed)
        .execute(connection)
        .await?;
    Ok(())
}

async fn change_items(
    connection: &mut PgConnection,
    room: AccountNumber,
    items: &[ItemChange],
) -> Result<(), sqlx::Error> {
    let (collections, keys, values): (Vec<_>, Vec<_>, Vec<_>) = items
        .iter()
        .map(|item| {
            (
                item.collection.as_str(),
                item.key.as_str(),
                item.value.as_deref(),
            )
        })
        .collect();
    sqlx::query(CHANGE_ITEMS)
        .bind(room.0 as i64)
        .bind(collections)
        .bind(keys)
        .bind(values)
        .execute(connection)
        .await
        .map(drop)
}
