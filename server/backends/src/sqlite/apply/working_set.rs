//! The working set of roster changes: the affected accounts, and the row that each has for the
//! other.
//!
//! Consecutive subscriptions of a commit share one set, so each account's version is written once.

use std::sync::LazyLock;

use ahash::HashMap;
use meerkat_storage::{AccountNumber, RosterItem, RosterVersion, StoreError};
use rusqlite::params;
use xmpp_core::BareJid;

use crate::sql::engine::RosterRow;
use crate::sql::executor::Failure;
use crate::sql::rosters::{self, ITEM};
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{InvalidRow, SqlRow};
use crate::sqlite::connection::Connection;
use crate::sqlite::executor::run_now;
use crate::sqlite::failure::{ErrorContext, SqliteError, WriteFailure};

/// Selects the account ?1 with its row for the contact ?2.
pub static SELECT_ROW: LazyLock<String> = LazyLock::new(|| select_row("", "jid"));
/// The same for an account's number. The first column is its JID.
pub static SELECT_OWN_ROW: LazyLock<String> = LazyLock::new(|| select_row("jid, ", "number"));
const SET_COUNTER: &str = "UPDATE account SET roster_counter = ? WHERE number = ?";
const PUT: &str = "INSERT INTO roster
    (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
    VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET name = excluded.name, groups = excluded.groups,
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
    pub fn of(
        connection: &Connection,
        named: &ErrorContext,
        pairs: &[[&BareJid; 2]],
    ) -> Result<RosterWorkingSet, SqliteError> {
        let asked = pairs
            .iter()
            .flat_map(|[one, other]| [(*one, *other), (*other, *one)]);
        let mut asked: Vec<(&BareJid, &BareJid)> = asked.collect();
        asked.sort_unstable();
        asked.dedup();
        let mut set = RosterWorkingSet::default();
        for (jid, contact) in asked {
            if let Some(row) =
                connection.optional(&SELECT_ROW, params![jid.as_str(), contact.as_str()])?
            {
                set.add(jid, contact, row, named)
                    .map_err(SqliteError::decode)?;
            }
        }
        Ok(set)
    }

    /// Loads one account's row for a contact, and returns the account's JID.
    pub fn load_own(
        &mut self,
        connection: &Connection,
        named: &ErrorContext,
        owner: AccountNumber,
        contact: &BareJid,
    ) -> Result<BareJid, Failure> {
        let row = connection.optional(&SELECT_OWN_ROW, params![Number(owner.0), contact.as_str()]);
        let row: Option<SqlRow> = row.map_err(Failure::driver)?;
        let mut row = row.ok_or_else(|| StoreError::no_owner(owner))?;
        let jid = row.bare_jid()?;
        let added = self.add(&jid, contact, row, named);
        added.map_err(|row| Failure::driver(SqliteError::decode(row)))?;
        Ok(jid)
    }

    fn add(
        &mut self,
        jid: &BareJid,
        contact: &BareJid,
        mut row: SqlRow,
        named: &ErrorContext,
    ) -> Result<(), InvalidRow> {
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
    pub fn write_back(&mut self, connection: &mut Connection) -> Result<(), SqliteError> {
        for owner in self.owners.values_mut() {
            if std::mem::take(&mut owner.is_changed) {
                connection.execute(
                    SET_COUNTER,
                    params![owner.version.counter as i64, owner.number.0 as i64],
                )?;
            }
        }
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
                connection.execute(
                    "DELETE FROM roster_removed WHERE owner = ? AND contact = ?",
                    params![owner.number.0 as i64, contact.as_str()],
                )?;
            }
            if matches!(row.item, Ok(None)) {
                let pushed = is_pushed.then_some(row.changed as u64);
                let deleted =
                    rosters::write::delete_item(connection, owner.number, contact, pushed);
                run_now(deleted).map_err(commit_error)?;
                owner.has_removed |= is_pushed;
            }
            row.was_listed = is_listed;
            if let Ok(Some(item)) = &row.item {
                write_item(connection, owner.number, item, row.changed)?;
            }
        }
        Ok(())
    }
}

fn select_row(first_columns: &str, key: &str) -> String {
    format!(
        "SELECT {first_columns}number, roster_epoch, roster_counter,
             EXISTS (SELECT 1 FROM roster_removed WHERE roster_removed.owner = number),
             changed, {ITEM}
         FROM account LEFT JOIN roster ON roster.owner = number AND roster.contact = ?2
         WHERE account.{key} = ?1"
    )
}

fn write_item(
    connection: &Connection,
    owner: AccountNumber,
    item: &RosterItem,
    changed: i64,
) -> Result<(), SqliteError> {
    let values = params![
        owner.0 as i64,
        item.contact.as_str(),
        item.name,
        serde_json::json!(item.groups).to_string(),
        item.subscription.as_str(),
        item.ask,
        item.approved,
        item.request.as_deref(),
        item.listed,
        changed
    ];
    connection.execute(PUT, values).map(drop)
}

/// The working set belongs to several writes, so its failure is that of the whole commit.
fn commit_error(failure: Failure) -> SqliteError {
    match failure.into() {
        WriteFailure::Refused(error) => SqliteError::Decode(error.into()),
        WriteFailure::Damaged(row) => SqliteError::Decode(row.into()),
        WriteFailure::Driver(error) => error,
    }
}
