//! Reads of rosters and of pending subscription requests.

use bytes::Bytes;
use meerkat_storage::*;
use sqlx::Connection;
use xmpp_core::BareJid;

use super::Sqlite;
use super::failure::ErrorContext;
use super::read::contact;

/// Selects the account's roster version with each item, or in a single row if the roster is empty.
pub const ROSTER: &str = "SELECT roster_epoch, roster_counter, contact, coalesce(name, ''),
        coalesce(groups, ''), coalesce(subscription, ''), ask IS TRUE, approved IS TRUE, request,
        listed IS TRUE
    FROM account LEFT JOIN roster ON owner = number WHERE number = ? ORDER BY contact";
/// The condition repeats that of the index `roster_by_approved_contact`.
pub const APPROVERS: &str = "SELECT jid FROM roster JOIN account ON number = owner
    WHERE contact = ? AND (approved OR subscription IN ('from', 'both')) LIMIT ?";
const CHANGED_ITEMS: &str =
    "SELECT contact, name, groups, subscription, ask, approved, request, listed, changed
    FROM roster WHERE owner = ? AND changed > ? AND listed";
/// An item without its contact: name, groups, subscription, ask, approved, request, listed.
pub type ItemCells = (String, String, String, bool, bool, Option<Vec<u8>>, bool);
pub type ItemRow = (
    String,
    String,
    String,
    String,
    bool,
    bool,
    Option<Vec<u8>>,
    bool,
    i64,
);
/// Epoch, counter, contact, and the `ItemCells`.
type RosterRow = (
    i64,
    i64,
    Option<String>,
    String,
    String,
    String,
    bool,
    bool,
    Option<Vec<u8>>,
    bool,
);

impl Rosters for Sqlite {
    fn roster<'a>(&'a self, owner: AccountNumber) -> StoreFut<'a, Roster> {
        Box::pin(async move {
            let rows: Vec<RosterRow> = self
                .all(sqlx::query_as(ROSTER).bind(owner.0 as i64))
                .await?;
            let mut roster = Roster::default();
            for (epoch, counter, jid, name, groups, subscription, ask, approved, request, listed) in
                rows
            {
                roster.version = RosterVersion {
                    epoch: epoch as u64,
                    counter: counter as u64,
                };
                if let Some(jid) = jid {
                    let cells = (name, groups, subscription, ask, approved, request, listed);
                    roster.items.push(item_of(
                        contact(&jid, &self.context)?,
                        cells,
                        &self.context,
                    )?);
                }
            }
            Ok(roster)
        })
    }

    fn roster_since<'a>(
        &'a self,
        owner: AccountNumber,
        version: RosterVersion,
    ) -> StoreFut<'a, Option<Vec<RosterChange>>> {
        Box::pin(async move {
            let mut reader = self
                .readers
                .get()
                .await
                .map_err(|error| self.context.error(&error))?;
            let mut reading = reader
                .begin()
                .await
                .map_err(|error| self.context.error(&error))?;
            let Some((now, forgotten)) = self.version(&mut reading, owner).await? else {
                return Ok(None);
            };
            let known =
                version.epoch == now.epoch && (forgotten..=now.counter).contains(&version.counter);
            if !known {
                return Ok(None);
            }
            self.changes(&mut reading, owner, version).await.map(Some)
        })
    }

    fn subscription_requests<'a>(
        &'a self,
        owner: AccountNumber,
    ) -> StoreFut<'a, Vec<(BareJid, Bytes)>> {
        Box::pin(async move {
            let sql = "SELECT contact, request FROM roster WHERE owner = ? AND request NOT NULL ORDER BY contact";
            let rows: Vec<(String, Vec<u8>)> =
                self.all(sqlx::query_as(sql).bind(owner.0 as i64)).await?;
            let requests = rows
                .into_iter()
                .map(|(jid, stanza)| Ok((contact(&jid, &self.context)?, stanza.into())));
            requests.collect()
        })
    }

    fn approvers<'a>(&'a self, jid: &'a BareJid, limit: usize) -> StoreFut<'a, Vec<BareJid>> {
        Box::pin(async move {
            let query = sqlx::query_as(APPROVERS).bind(jid.as_str());
            let rows: Vec<(String,)> = self.all(query.bind(limit as i64)).await?;
            let owners = rows.iter().map(|(owner,)| contact(owner, &self.context));
            owners.collect()
        })
    }
}

impl Sqlite {
    /// Returns the roster's version, and the version of the newest removal that is no longer
    /// recorded.
    async fn version(
        &self,
        reading: &mut sqlx::SqliteConnection,
        owner: AccountNumber,
    ) -> Result<Option<(RosterVersion, u64)>, StoreError> {
        let sql =
            "SELECT roster_epoch, roster_counter, roster_forgotten FROM account WHERE number = ?";
        let row = sqlx::query_as(sql)
            .bind(owner.0 as i64)
            .fetch_optional(reading)
            .await;
        let row: Option<(i64, i64, i64)> = row.map_err(|error| self.context.error(&error))?;
        Ok(row.map(|(epoch, counter, forgotten)| {
            (
                RosterVersion {
                    epoch: epoch as u64,
                    counter: counter as u64,
                },
                forgotten as u64,
            )
        }))
    }

    async fn changes(
        &self,
        reading: &mut sqlx::SqliteConnection,
        owner: AccountNumber,
        since: RosterVersion,
    ) -> Result<Vec<RosterChange>, StoreError> {
        let bind = |sql| {
            sqlx::query_as(sql)
                .bind(owner.0 as i64)
                .bind(since.counter as i64)
        };
        let items = bind(CHANGED_ITEMS).fetch_all(&mut *reading).await;
        let items: Vec<ItemRow> = items.map_err(|error| self.context.error(&error))?;
        let sql = "SELECT changed, contact FROM roster_removed WHERE owner = ? AND changed > ?";
        let removed = sqlx::query_as(sql)
            .bind(owner.0 as i64)
            .bind(since.counter as i64);
        let removed = removed.fetch_all(reading).await;
        let removed: Vec<(i64, String)> = removed.map_err(|error| self.context.error(&error))?;

        let at = |counter: i64| RosterVersion {
            counter: counter as u64,
            ..since
        };
        let mut changes = std::collections::BTreeMap::new();
        for row in items {
            let changed = row.8;
            changes.insert(
                changed,
                RosterChange::Put(item(row, &self.context)?, at(changed)),
            );
        }
        for (changed, jid) in removed {
            changes.insert(
                changed,
                RosterChange::Removed(contact(&jid, &self.context)?, at(changed)),
            );
        }
        Ok(changes.into_values().collect())
    }
}

pub fn item(row: ItemRow, named: &ErrorContext) -> Result<RosterItem, StoreError> {
    let (jid, name, groups, subscription, ask, approved, request, listed, _) = row;
    item_of(
        contact(&jid, named)?,
        (name, groups, subscription, ask, approved, request, listed),
        named,
    )
}

pub fn item_of(
    contact: BareJid,
    cells: ItemCells,
    named: &ErrorContext,
) -> Result<RosterItem, StoreError> {
    let (name, groups, subscription, ask, approved, request, listed) = cells;
    let subscription = Subscription::from_stored(&subscription);
    let groups = serde_json::from_str(&groups);
    let groups =
        groups.map_err(|_| named.damaged(format!("the roster groups of {contact} are corrupt")))?;
    let request = request.map(Bytes::from);
    Ok(RosterItem {
        contact,
        name,
        groups,
        subscription,
        ask,
        approved,
        request,
        listed,
    })
}
