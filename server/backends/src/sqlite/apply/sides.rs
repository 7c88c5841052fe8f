//! The working set of roster changes: the affected accounts, and the row that each has for the
//! other.
//!
//! A driver call costs more than the statement that it runs. The rows for all subscriptions of a
//! commit are therefore read by one statement, changed in memory, and written back by another.

use std::fmt::Write;

use ahash::HashMap;
use meerkat_storage::roster::REMEMBERED_REMOVALS;
use meerkat_storage::subscription::{Pair, Party, PartyJid, RosterLocation, Side};
use meerkat_storage::{AccountNumber, RosterItem, RosterLimits, RosterVersion, StoreError};
use sqlx::{AssertSqlSafe, Sqlite, SqliteConnection};
use xmpp_core::BareJid;

use crate::sqlite::failure::{ErrorContext, WriteFailure};
use crate::sqlite::rosters::item_of;

/// The maximum number of rows that one statement reads or writes.
const ROWS: usize = 64;

/// The query that follows the table `asked`, whose rows are an index, an account's JID and a
/// contact's JID.
const SIDES: &str = " SELECT place, number, roster_epoch, roster_counter,
        EXISTS (SELECT 1 FROM roster_removed WHERE roster_removed.owner = number),
        name, groups, subscription, ask, approved, request, listed, changed
    FROM asked CROSS JOIN account ON account.jid = asked.jid
    LEFT JOIN roster ON roster.owner = number AND roster.contact = asked.contact";
const PUT: &str = "INSERT INTO roster
    (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
    SELECT * FROM (VALUES ";
const OR_UPDATE: &str = ") WHERE column1 NOT NULL ON CONFLICT DO UPDATE SET name = excluded.name, groups = excluded.groups,
    subscription = excluded.subscription, ask = excluded.ask, approved = excluded.approved,
    request = excluded.request, listed = excluded.listed, changed = excluded.changed";

/// Index, account, version, whether any removal is recorded, and the contact's columns if it has a
/// row.
type SideRow = (
    i64,
    i64,
    i64,
    i64,
    bool,
    Option<String>,
    Option<String>,
    Option<String>,
    Option<bool>,
    Option<bool>,
    Option<Vec<u8>>,
    Option<bool>,
    Option<i64>,
);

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
        let mut sides = RosterWorkingSet::default();
        for part in asked.chunks(ROWS) {
            let mut query =
                sqlx::query_as::<Sqlite, SideRow>(AssertSqlSafe(sides_of(padded(part))));
            for (jid, contact) in part {
                query = query.bind(jid.as_str()).bind(contact.as_str());
            }
            for row in query.fetch_all(&mut *connection).await? {
                if let Some((jid, contact)) = part.get(row.0 as usize) {
                    sides.add((*jid).clone(), (*contact).clone(), row, named);
                }
            }
        }
        Ok(sides)
    }

    fn add(&mut self, jid: BareJid, contact: BareJid, row: SideRow, named: &ErrorContext) {
        let (
            _,
            number,
            epoch,
            counter,
            has_removed,
            name,
            groups,
            subscription,
            ask,
            approved,
            request,
            ..,
        ) = row;
        let listed = row.11;
        let changed = row.12.unwrap_or(0);
        let cells = || {
            Some((
                name?,
                groups?,
                subscription?,
                ask?,
                approved?,
                request,
                listed?,
            ))
        };
        let item = cells()
            .map(|cells| item_of(contact.clone(), cells, named))
            .transpose();
        let was_listed = listed == Some(true);
        self.rows.insert(
            (jid.clone(), contact),
            Row {
                item,
                changed,
                was_listed,
                is_changed: false,
                is_pushed: false,
            },
        );
        let version = RosterVersion {
            epoch: epoch as u64,
            counter: counter as u64,
        };
        let number = AccountNumber(number as u64);
        self.owners.insert(
            jid,
            Owner {
                number,
                version,
                has_removed,
                is_changed: false,
            },
        );
    }

    pub fn is_empty(&self) -> bool {
        self.owners.is_empty()
    }

    /// Returns whether the account exists.
    pub fn has(&self, jid: &BareJid) -> bool {
        self.owners.contains_key(jid)
    }

    pub fn item(
        &self,
        owner: &BareJid,
        contact: &BareJid,
    ) -> Result<Option<RosterItem>, StoreError> {
        let row = self.rows.get(&(owner.clone(), contact.clone()));
        row.map_or(Ok(None), |row| row.item.clone())
    }

    /// Returns both parties of a subscription.
    pub async fn pair(
        &mut self,
        connection: &mut SqliteConnection,
        from: PartyJid,
        to: PartyJid,
        limits: RosterLimits,
    ) -> Result<Pair, WriteFailure> {
        // `from` may gain an item, and `to` a request.
        let items = RosterLimits {
            requests: u32::MAX,
            ..limits
        };
        let requests = RosterLimits {
            items: u32::MAX,
            ..limits
        };
        let from_home = self.home(connection, &from, &to.jid, items).await?;
        let to_home = self.home(connection, &to, &from.jid, requests).await?;
        let from = Party {
            jid: from.jid,
            home: from_home,
        };
        Ok(Pair {
            from,
            to: Party {
                jid: to.jid,
                home: to_home,
            },
            limits,
        })
    }

    async fn home(
        &mut self,
        connection: &mut SqliteConnection,
        party: &PartyJid,
        contact: &BareJid,
        limits: RosterLimits,
    ) -> Result<RosterLocation, WriteFailure> {
        let jid = &party.jid;
        if !party.is_local {
            return Ok(RosterLocation::Remote);
        }
        let Some(owner) = self.owners.get(jid) else {
            return Ok(RosterLocation::Missing);
        };
        let number = owner.number;
        let version = owner.version;
        let item = self.item(jid, contact)?;
        let mut listed = 0;
        let mut requests = 0;
        if limits != RosterLimits::NONE && !item.as_ref().is_some_and(|item| item.listed) {
            // Flush earlier changes, so that they are counted too.
            self.write_back(connection).await?;
            (listed, requests) = counts(connection, number).await?;
        }
        Ok(RosterLocation::Local(Side::new(
            version, item, listed, requests,
        )))
    }

    /// Stores the changed pair in the working set.
    pub fn put_back(&mut self, pair: Pair) {
        let contacts = [pair.to.jid.clone(), pair.from.jid.clone()];
        for (party, contact) in [pair.from, pair.to].into_iter().zip(contacts) {
            let RosterLocation::Local(side) = party.home else {
                continue;
            };
            let (Some(owner), true) = (self.owners.get_mut(&party.jid), side.changed) else {
                continue;
            };
            let Some(row) = self.rows.get_mut(&(party.jid, contact)) else {
                continue;
            };
            if side.pushed {
                owner.version = side.version;
                owner.is_changed = true;
                row.changed = side.version.counter as i64;
                row.is_pushed = true;
            }
            row.item = Ok(side.item);
            row.is_changed = true;
        }
    }

    /// Adds an item to a roster, replacing any item for the same contact. Returns `Conflict` if the
    /// account does not exist.
    pub fn put(&mut self, owner: &BareJid, item: RosterItem) -> Result<RosterVersion, StoreError> {
        let known = self.rows.get_mut(&(owner.clone(), item.contact.clone()));
        let (Some(owner), Some(row)) = (self.owners.get_mut(owner), known) else {
            return Err(StoreError::no_account(owner));
        };
        owner.version.counter += 1;
        owner.is_changed = true;
        (row.changed, row.is_changed, row.is_pushed) = (owner.version.counter as i64, true, true);
        row.item = Ok(Some(item));
        Ok(owner.version)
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
                let remove = sqlx::query("DELETE FROM roster WHERE owner = ? AND contact = ?");
                remove
                    .bind(owner.number.0 as i64)
                    .bind(contact.as_str())
                    .execute(&mut *connection)
                    .await?;
                if is_pushed {
                    remember_removal(connection, owner.number, contact, row.changed).await?;
                    owner.has_removed = true;
                }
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

/// Records a removal for roster versioning. Only the newest are kept; `roster_forgotten` holds the
/// version of the last one discarded.
async fn remember_removal(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
    contact: &BareJid,
    counter: i64,
) -> Result<(), sqlx::Error> {
    let remember =
        sqlx::query("INSERT INTO roster_removed (owner, changed, contact) VALUES (?, ?, ?)");
    remember
        .bind(owner.0 as i64)
        .bind(counter)
        .bind(contact.as_str())
        .execute(&mut *connection)
        .await?;
    let forgotten: Option<i64> = sqlx::query_scalar(
        "SELECT changed FROM roster_removed WHERE owner = ? ORDER BY changed DESC LIMIT 1 OFFSET ?",
    )
    .bind(owner.0 as i64)
    .bind(REMEMBERED_REMOVALS as i64)
    .fetch_optional(&mut *connection)
    .await?;
    let Some(forgotten) = forgotten else {
        return Ok(());
    };
    let forget = sqlx::query("DELETE FROM roster_removed WHERE owner = ? AND changed <= ?");
    forget
        .bind(owner.0 as i64)
        .bind(forgotten)
        .execute(&mut *connection)
        .await?;
    let note = sqlx::query("UPDATE account SET roster_forgotten = ? WHERE number = ?");
    note.bind(forgotten)
        .bind(owner.0 as i64)
        .execute(connection)
        .await?;
    Ok(())
}

/// Returns the numbers of listed roster items and of stored requests from unlisted contacts.
pub async fn counts(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
) -> Result<(u32, u32), sqlx::Error> {
    sqlx::query_as(
        "SELECT count(*) FILTER (WHERE listed), count(*) FILTER (WHERE NOT listed) FROM roster WHERE owner = ?",
    )
    .bind(owner.0 as i64)
    .fetch_one(connection)
    .await
}

/// Builds the statement that reads `rows` rows.
pub fn sides_of(rows: usize) -> String {
    let mut sql = String::from("WITH asked (place, jid, contact) AS (VALUES ");
    for place in 0..rows {
        let comma = if place == 0 { "" } else { ", " };
        // Writing to a string cannot fail.
        let _ = write!(sql, "{comma}({place}, ?, ?)");
    }
    sql + ")" + SIDES
}

/// Returns the number of rows in the statement for `rows`. It is a power of two, so that few
/// distinct statements need preparing. The parameters of the surplus rows stay unbound, and so are
/// NULL, which matches no account.
fn padded<T>(rows: &[T]) -> usize {
    rows.len().next_power_of_two()
}
