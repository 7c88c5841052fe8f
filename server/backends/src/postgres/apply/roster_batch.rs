//! Writes a [`RosterBatch`] with a constant number of statements. A transaction for each item would
//! take minutes for a large group, and fill the pool with connections that wait for one lock.

use std::collections::HashMap;

use meerkat_storage::roster_batch::{RosterBatch, RosterEdits};
use meerkat_storage::subscription::Effect;
use meerkat_storage::{AccountNumber, RosterItem, RosterVersion};
use sqlx::PgConnection;
use xmpp_core::BareJid;

use super::engine::load;
use crate::postgres::failure::WriteFailure;
use crate::sql::accounts::lock;
use crate::sql::executor::{Failure, SqlTransaction};
use crate::sql::rosters::write::forget_old_removals;
use crate::sql::value::InvalidRow;
use crate::sql::value::SqlValue::{Number, Texts};

/// $1 is the owner, $2 its version counter before the batch, and $3 the contacts. The groups of an
/// item are JSON, because the rows of a nested array must have one length.
const PUT: &str = "WITH counted AS (
        UPDATE account SET roster_counter = $2::bigint + cardinality($3::text[]) WHERE number = $1),
    back AS (DELETE FROM roster_removed WHERE owner = $1 AND contact = ANY ($3))
    INSERT INTO roster (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
    SELECT $1, contact, name, ARRAY(SELECT json_array_elements_text(groups::json)), subscription, ask, approved,
        request, true, $2 + place
    FROM unnest($3, $4::text[], $5::text[], $6::text[], $7::boolean[], $8::boolean[], $9::bytea[])
        WITH ORDINALITY AS item (contact, name, groups, subscription, ask, approved, request, place)
    ON CONFLICT (owner, contact) DO UPDATE SET name = excluded.name, groups = excluded.groups,
        subscription = excluded.subscription, ask = excluded.ask, approved = excluded.approved,
        request = excluded.request, listed = true, changed = excluded.changed";
const REMOVE: &str = "WITH counted AS (
        UPDATE account SET roster_counter = $2::bigint + cardinality($3::text[]) WHERE number = $1),
    removed AS (DELETE FROM roster WHERE owner = $1 AND contact = ANY ($3))
    INSERT INTO roster_removed (owner, changed, contact)
    SELECT $1, $2 + place, contact FROM unnest($3) WITH ORDINALITY AS item (contact, place)";

/// Applies the batch, and returns its pushes.
pub async fn write(
    connection: &mut PgConnection,
    batch: &RosterBatch,
) -> Result<Vec<Effect>, WriteFailure> {
    match &batch.edits {
        RosterEdits::Put(items) => put(connection, batch, items).await,
        RosterEdits::Remove(contacts) => Ok(remove(connection, batch, contacts).await?),
    }
}

async fn put(
    connection: &mut PgConnection,
    batch: &RosterBatch,
    items: &[RosterItem],
) -> Result<Vec<Effect>, WriteFailure> {
    let contacts = column(items, |item| item.contact.to_string());
    let (version, mut stored) = lock_items(connection, batch.owner, contacts.clone()).await?;
    let items = column(items, |item| {
        let request = stored.remove(&item.contact).and_then(|it| it.request);
        item.clone().normalized(request)
    });
    sqlx::query(PUT)
        .bind(batch.owner.0 as i64)
        .bind(version.counter as i64)
        .bind(contacts)
        .bind(column(&items, |item| item.name.as_str()))
        .bind(column(&items, |item| {
            serde_json::json!(item.groups).to_string()
        }))
        .bind(column(&items, |item| item.subscription.as_str()))
        .bind(column(&items, |item| item.ask))
        .bind(column(&items, |item| item.approved))
        .bind(column(&items, |item| item.request.as_deref()))
        .execute(connection)
        .await?;
    let push = |(version, item)| Effect::Push {
        owner: batch.jid.clone(),
        item,
        version,
    };
    Ok(versions_after(version).zip(items).map(push).collect())
}

async fn remove(
    sql: &mut dyn SqlTransaction,
    batch: &RosterBatch,
    contacts: &[BareJid],
) -> Result<Vec<Effect>, Failure> {
    let named = column(contacts, BareJid::to_string);
    let (version, stored) = lock_items(sql, batch.owner, named).await?;
    let mut listed = contacts.to_vec();
    listed.retain(|contact| stored.get(contact).is_some_and(|item| item.listed));
    let removed = Texts(column(&listed, BareJid::to_string));
    let values = [Number(batch.owner.0), Number(version.counter), removed];
    sql.run(REMOVE, &values).await?;
    forget_old_removals(sql, batch.owner).await?;
    let push = |(version, contact)| Effect::PushRemoved {
        owner: batch.jid.clone(),
        contact,
        version,
    };
    Ok(versions_after(version).zip(listed).map(push).collect())
}

/// Locks an account, and returns its roster's version and its items for these contacts.
async fn lock_items(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
    contacts: Vec<String>,
) -> Result<(RosterVersion, HashMap<BareJid, RosterItem>), Failure> {
    lock(sql, owner).await?;
    let values = [Number(owner.0), Texts(contacts)];
    let rows = load(sql, "number = $1", "ANY ($2)", &values).await?;
    let version = rows.first().ok_or(InvalidRow::Missing)?.version;
    let items = rows.into_iter().filter_map(|row| row.item);
    Ok((version, items.map(|it| (it.contact.clone(), it)).collect()))
}

fn versions_after(version: RosterVersion) -> impl Iterator<Item = RosterVersion> {
    (version.counter + 1..).map(move |counter| RosterVersion { counter, ..version })
}

fn column<'a, R, T>(rows: &'a [R], value: impl FnMut(&'a R) -> T) -> Vec<T> {
    rows.iter().map(value).collect()
}
