//! The working set of roster changes: the affected accounts, and the row that each has for the
//! other.
//!
//! A driver call costs more than the statement that it runs. The rows for all subscriptions of a
//! commit are therefore read by one statement, changed in memory, and written back by another.

use std::fmt::Write;

use ahash::HashMap;
use meerkat_storage::{AccountNumber, RosterItem, RosterVersion, StoreError};
use sqlx::{AssertSqlSafe, Sqlite, SqliteConnection};
use xmpp_core::BareJid;

use crate::sql::engine::RosterRow;
use crate::sql::executor::Failure;
use crate::sql::rosters::{self, ITEM};
use crate::sql::value::{InvalidRow, SqlRow};
use crate::sqlite::failure::{ErrorContext, WriteFailure};

/// The maximum number of rows that one statement reads or writes.
const ROWS: usize = 64;

const PUT: &str = "INSERT INTO roster
    (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
    SELECT * FROM (VALUES ";
const OR_UPDATE: &str = ") WHERE column1 NOT NULL ON CONFLICT DO UPDATE SET name = excluded.name, groups = excluded.groups,
    subscription = excluded.subscription, ask = excluded.ask, approved = excluded.approved,
    request = excluded.request, listed = excluded.listed, changed = excluded.changed";

#[derive(Default)]
pub struct RosterWorkingSet {
    owners: HashMap<BareJid, Owner>,
    /// By owner and contact.
    rows: HashMap<(BareJid, BareJid), Row>,
}

struct Owner {
    number: AccountNumber,
    version: RosterVersion,
    /// `roster_removed` has rows for this account.
    has_removed: bool,
    is_changed: bool,
}

/// A roster's item for one contact, or its absence.
struct Row {
    item: Result<Option<RosterItem>, StoreError>,
    /// The version counter of the latest roster push.
    changed: i64,
    was_listed: bool,
    is_changed: bool,
    is_pushed: bool,
}

impl RosterWorkingSet {
    /// Loads, for each pair, the row that each account has for the other.
    pub async fn of(
        connection: &mut SqliteConnection,
        named: &ErrorContext,
        pairs: &[[&BareJid; 2]],
    ) -> Result<RosterWorkingSet, sqlx::Error> {
        let asked = pairs
            .iter()
            .flat_map(|[one, other]| [(*one, *other), (*other, *one)]);
        let mut asked: Vec<(&BareJid, &BareJid)> = asked.collect();
        asked.sort_unstable();
        asked.dedup();
        let mut set = RosterWorkingSet::default();
        for part in asked.chunks(ROWS) {
            let mut query =
                sqlx::query_as::<Sqlite, SqlRow>(AssertSqlSafe(select_rows(padded(part))));
            for (jid, contact) in part {
                query = query.bind(jid.as_str()).bind(contact.as_str());
            }
            for row in query.fetch_all(&mut *connection).await? {
                let added = set.add(part, row, named);
                added.map_err(|error| commit_error(error.into()))?;
            }
        }
        Ok(set)
    }

    fn add(
        &mut self,
        asked: &[(&BareJid, &BareJid)],
        mut row: SqlRow,
        named: &ErrorContext,
    ) -> Result<(), InvalidRow> {
        let &(jid, contact) = asked
            .get(row.number()? as usize)
            .ok_or(InvalidRow::Missing)?;
        let owner = Owner {
            number: AccountNumber(row.number()?),
            version: rosters::version(&mut row)?,
            has_removed: row.boolean()?,
            is_changed: false,
        };
        let changed = row.number()? as i64;
        let item = rosters::item(&mut row).map_err(|error| named.damaged(error));
        let row = Row {
            was_listed: matches!(&item, Ok(Some(item)) if item.listed),
            item,
            changed,
            is_changed: false,
            is_pushed: false,
        };
        self.rows.insert((jid.clone(), contact.clone()), row);
        self.owners.insert(jid.clone(), owner);
        Ok(())
    }

    pub fn is_empty(&self) -> bool {
        self.owners.is_empty()
    }

    /// Returns an account's row for a contact, or `None` if the account does not exist.
    pub fn row(&self, jid: &BareJid, contact: &BareJid) -> Result<Option<RosterRow>, StoreError> {
        let Some(owner) = self.owners.get(jid) else {
            return Ok(None);
        };
        let key = (jid.clone(), contact.clone());
        let item = self.rows.get(&key).map_or(Ok(None), |row| row.item.clone());
        Ok(Some(RosterRow {
            owner: owner.number,
            jid: key.0,
            version: owner.version,
            item: item?,
        }))
    }

    /// Stores a changed row in the working set.
    pub fn put(&mut self, new: RosterRow, contact: BareJid, is_pushed: bool) {
        let owner = self.owners.get_mut(&new.jid);
        let (Some(owner), Some(row)) = (owner, self.rows.get_mut(&(new.jid, contact))) else {
            return;
        };
        if is_pushed {
            owner.version = new.version;
            owner.is_changed = true;
            row.changed = new.version.counter as i64;
            row.is_pushed = true;
        }
        row.item = Ok(new.item);
        row.is_changed = true;
    }

    /// Writes the changed rows to the database.
    pub async fn write_back(
        &mut self,
        connection: &mut SqliteConnection,
    ) -> Result<(), sqlx::Error> {
        let counter = |owner: &mut Owner| {
            let is_changed = std::mem::take(&mut owner.is_changed);
            is_changed.then_some((owner.number.0 as i64, owner.version.counter as i64))
        };
        let counters: Vec<(i64, i64)> = self.owners.values_mut().filter_map(counter).collect();
        for part in counters.chunks(ROWS) {
            let values = vec!["(?, ?)"; padded(part)].join(", ");
            let set = format!(
                "UPDATE account SET roster_counter = column2 FROM (VALUES {values}) WHERE number = column1"
            );
            let mut set = sqlx::query::<Sqlite>(AssertSqlSafe(set));
            for (number, counter) in part {
                set = set.bind(*number).bind(*counter);
            }
            set.execute(&mut *connection).await?;
        }

        let mut put = Vec::new();
        for ((jid, contact), row) in &mut self.rows {
            let Some(owner) = self
                .owners
                .get_mut(jid)
                .filter(|_| std::mem::take(&mut row.is_changed))
            else {
                continue;
            };
            let is_pushed = std::mem::take(&mut row.is_pushed);
            let is_listed = matches!(&row.item, Ok(Some(item)) if item.listed);
            if is_pushed && owner.has_removed && is_listed && !row.was_listed {
                // The contact was added again.
                let forget =
                    sqlx::query("DELETE FROM roster_removed WHERE owner = ? AND contact = ?");
                forget
                    .bind(owner.number.0 as i64)
                    .bind(contact.as_str())
                    .execute(&mut *connection)
                    .await?;
            }
            if matches!(row.item, Ok(None)) {
                let pushed = is_pushed.then_some(row.changed as u64);
                let deleted =
                    rosters::write::delete_item(connection, owner.number, contact, pushed);
                deleted.await.map_err(commit_error)?;
                owner.has_removed |= is_pushed;
            }
            row.was_listed = is_listed;
            put.push((owner.number, &*row));
        }
        let put: Vec<(AccountNumber, &RosterItem, i64)> = put
            .into_iter()
            .filter_map(|(owner, row)| {
                Some((owner, row.item.as_ref().ok()?.as_ref()?, row.changed))
            })
            .collect();
        for part in put.chunks(ROWS) {
            write_items(connection, part).await?;
        }
        Ok(())
    }
}

async fn write_items(
    connection: &mut SqliteConnection,
    items: &[(AccountNumber, &RosterItem, i64)],
) -> Result<(), sqlx::Error> {
    let values = vec!["(?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"; padded(items)].join(", ");
    let mut put = sqlx::query::<Sqlite>(AssertSqlSafe([PUT, &values, OR_UPDATE].concat()));
    for (owner, item, changed) in items {
        put = put
            .bind(owner.0 as i64)
            .bind(item.contact.as_str())
            .bind(&item.name)
            .bind(serde_json::json!(item.groups).to_string())
            .bind(item.subscription.as_str())
            .bind(item.ask)
            .bind(item.approved)
            .bind(item.request.as_deref())
            .bind(item.listed)
            .bind(*changed);
    }
    put.execute(connection).await.map(drop)
}

/// The working set belongs to several writes, so its failure is that of the whole commit.
fn commit_error(failure: Failure) -> sqlx::Error {
    match failure.into() {
        WriteFailure::Refused(error) => sqlx::Error::Decode(error.into()),
        WriteFailure::Damaged(row) => sqlx::Error::Decode(row.into()),
        WriteFailure::Broken(error) => error,
    }
}

/// Builds the statement that reads `rows` rows.
pub fn select_rows(rows: usize) -> String {
    let mut sql = String::from("WITH asked (place, jid, contact) AS (VALUES ");
    for place in 0..rows {
        let comma = if place == 0 { "" } else { ", " };
        // Writing to a string cannot fail.
        let _ = write!(sql, "{comma}({place}, ?, ?)");
    }
    format!(
        "{sql}) SELECT place, number, roster_epoch, roster_counter,
             EXISTS (SELECT 1 FROM roster_removed WHERE roster_removed.owner = number),
             changed, {ITEM}
         FROM asked CROSS JOIN account ON account.jid = asked.jid
         LEFT JOIN roster ON roster.owner = number AND roster.contact = asked.contact"
    )
}

/// Returns the number of rows in the statement for `rows`. It is a power of two, so that few
/// distinct statements need preparing. The parameters of the surplus rows stay unbound, and so are
/// NULL, which matches no account.
fn padded<T>(rows: &[T]) -> usize {
    rows.len().next_power_of_two()
}
