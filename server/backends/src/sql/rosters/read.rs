//! Roster reads. Each is one statement, and so sees one snapshot.

use bytes::Bytes;
use meerkat_storage::{AccountNumber, Roster, RosterChange, RosterVersion, Rosters, StoreFut};
use xmpp_core::BareJid;

use super::{ITEM, item, version};
use crate::sql::executor::{Dialect, SqlReads};
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{InvalidRow, SqlRow, text};

/// The condition repeats that of the index `roster_by_approved_contact`.
pub const APPROVERS: &str = "SELECT jid FROM roster JOIN account ON number = owner
    WHERE contact = $1 AND (approved OR subscription IN ('from', 'both')) LIMIT $2";

impl Rosters for SqlReads {
    fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster> {
        let sql = select_roster(self.dialect());
        let rows = self.0.rows(sql.into(), vec![Number(owner.0)]);
        self.parsed(rows, (), |rows, ()| roster(rows))
    }

    fn roster_since<'a>(
        &'a self,
        owner: AccountNumber,
        version: RosterVersion,
    ) -> StoreFut<'a, Option<Vec<RosterChange>>> {
        let sql = select_changes(self.dialect());
        let values = vec![Number(owner.0), Number(version.counter)];
        self.parsed(self.0.rows(sql.into(), values), version, changes)
    }

    fn subscription_requests<'a>(
        &'a self,
        owner: AccountNumber,
    ) -> StoreFut<'a, Vec<(BareJid, Bytes)>> {
        let sql = "SELECT contact, request FROM roster
            WHERE owner = $1 AND request IS NOT NULL ORDER BY contact";
        self.all(sql, [Number(owner.0)], |row| {
            Ok((row.bare_jid()?, row.blob()?))
        })
    }

    fn approvers<'a>(&'a self, jid: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>> {
        self.all(
            APPROVERS,
            [text(jid), Number(limit as u64)],
            SqlRow::bare_jid,
        )
    }
}

/// Selects the account's roster version with each item, or in a single row if the roster is empty.
pub fn select_roster(dialect: &Dialect) -> String {
    format!(
        "SELECT {}, roster_counter, {ITEM}
         FROM account LEFT JOIN roster ON owner = number WHERE number = $1 ORDER BY contact",
        dialect.roster_epoch
    )
}

/// Selects the account's roster version with each change after the version $2. A removal is an item
/// that is not listed.
fn select_changes(dialect: &Dialect) -> String {
    format!(
        "SELECT {}, roster_counter, roster_forgotten, later.* FROM account LEFT JOIN (
             SELECT changed, {ITEM} FROM roster WHERE owner = $1 AND changed > $2 AND listed
             UNION ALL SELECT changed, contact, '', NULL, 'none', false, false, NULL, false
             FROM roster_removed WHERE owner = $1 AND changed > $2
         ) AS later ON true WHERE number = $1 ORDER BY changed",
        dialect.roster_epoch
    )
}

fn roster(rows: Vec<SqlRow>) -> Result<Roster, InvalidRow> {
    let mut roster = Roster::default();
    for mut row in rows {
        roster.version = version(&mut row)?;
        roster.items.extend(item(&mut row)?);
    }
    Ok(roster)
}

fn changes(
    rows: Vec<SqlRow>,
    since: RosterVersion,
) -> Result<Option<Vec<RosterChange>>, InvalidRow> {
    if rows.is_empty() {
        return Ok(None);
    }
    let mut changes = Vec::new();
    for mut row in rows {
        let (now, forgotten) = (version(&mut row)?, row.number()?);
        if since.epoch != now.epoch || !(forgotten..=now.counter).contains(&since.counter) {
            return Ok(None);
        }
        let counter = row.number()?;
        let at = RosterVersion { counter, ..now };
        match item(&mut row)? {
            Some(item) if item.listed => changes.push(RosterChange::Put(item, at)),
            Some(item) => changes.push(RosterChange::Removed(item.contact, at)),
            None => {}
        }
    }
    Ok(Some(changes))
}
