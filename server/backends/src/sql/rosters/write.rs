//! Roster writes: changes to one account's items, and subscription changes, which affect two
//! rosters. A change never loads a whole roster.

use meerkat_storage::roster::REMEMBERED_REMOVALS;
use meerkat_storage::subscription::{Effect, Pair, Party, PartyJid, RosterLocation, Side};
use meerkat_storage::{AccountNumber, RosterItem, RosterLimits, StoreError, WriteResult};
use xmpp_core::BareJid;

use crate::sql::engine::{Engine, RosterRow};
use crate::sql::executor::{Failure, SqlTransaction};
use crate::sql::value::SqlValue::Number;
use crate::sql::value::{InvalidRow, text};

/// Applies a client's roster set.
pub async fn set(
    engine: &mut dyn Engine,
    owner: AccountNumber,
    contact: BareJid,
    name: String,
    groups: Vec<String>,
    limit: u32,
) -> Result<WriteResult, Failure> {
    let row = engine.load_row(owner, &contact).await?;
    let mut item = row
        .item
        .clone()
        .unwrap_or_else(|| RosterItem::unlisted(contact));
    (item.name, item.groups) = (name, groups);
    list(engine, row, item, limit).await
}

/// Writes a roster item on behalf of the operator.
pub async fn put(
    engine: &mut dyn Engine,
    owner: AccountNumber,
    item: RosterItem,
    limit: u32,
) -> Result<WriteResult, Failure> {
    let row = engine.load_row(owner, &item.contact).await?;
    let request = row.item.as_ref().and_then(|item| item.request.clone());
    list(engine, row, item.normalized(request), limit).await
}

async fn list(
    engine: &mut dyn Engine,
    mut row: RosterRow,
    mut item: RosterItem,
    limit: u32,
) -> Result<WriteResult, Failure> {
    if !is_listed(&row) && limit < u32::MAX && counts(engine, row.owner).await?.0 >= limit {
        return Err(StoreError::roster_full(limit).into());
    }
    item.listed = true;
    row.item = Some(item.clone());
    row.version.counter += 1;
    let version = row.version;
    engine.store_row(row, item.contact.clone(), true).await?;
    engine.flush_rows().await?;
    Ok(WriteResult::Item(item, version))
}

/// Removes a roster item, and cancels the subscriptions in both directions.
pub async fn remove(
    engine: &mut dyn Engine,
    owner: BareJid,
    contact: PartyJid,
) -> Result<WriteResult, Failure> {
    engine.prepare_pairs(&[[&owner, &contact.jid]]).await?;
    let owner = PartyJid::new(owner, true);
    let mut loaded = LoadedPair::load(engine, owner, contact, RosterLimits::NONE).await?;
    let effects = loaded.pair.remove()?;
    let written = loaded.pair.written(effects);
    loaded.store(engine).await?;
    engine.flush_rows().await?;
    Ok(written)
}

/// Cancels all subscriptions of a locked account that is being removed.
pub async fn cancel_all(
    engine: &mut dyn Engine,
    owner: AccountNumber,
    jid: &BareJid,
) -> Result<Vec<Effect>, Failure> {
    let select = "SELECT contact, EXISTS (SELECT 1 FROM account WHERE jid = contact) FROM roster
        WHERE owner = $1 ORDER BY contact";
    let mut contacts = Vec::new();
    for mut row in engine.sql().rows(select, &[Number(owner.0)]).await? {
        contacts.push(PartyJid::new(row.bare_jid()?, row.boolean()?));
    }
    let pairs: Vec<_> = contacts.iter().map(|contact| [jid, &contact.jid]).collect();
    engine.prepare_pairs(&pairs).await?;
    let mut effects = Vec::new();
    for contact in contacts {
        let own = PartyJid::new(jid.clone(), true);
        let mut loaded = LoadedPair::load(engine, own, contact, RosterLimits::NONE).await?;
        effects.extend(loaded.pair.remove_account());
        loaded.store(engine).await?;
    }
    engine.flush_rows().await?;
    Ok(effects)
}

/// Both parties of a subscription, with the numbers of those that have a local account.
pub struct LoadedPair {
    /// The state that a write changes.
    pub pair: Pair,
    owners: [Option<AccountNumber>; 2],
}

impl LoadedPair {
    /// Locks and loads both parties.
    pub async fn load(
        engine: &mut dyn Engine,
        from: PartyJid,
        to: PartyJid,
        limits: RosterLimits,
    ) -> Result<LoadedPair, Failure> {
        let [from_row, to_row] = engine.load_pair(&from, &to).await?;
        let owners = [&from_row, &to_row].map(|row| row.as_ref().map(|row| row.owner));
        // `from` may gain an item, and `to` a request.
        let items = RosterLimits {
            requests: u32::MAX,
            ..limits
        };
        let requests = RosterLimits {
            items: u32::MAX,
            ..limits
        };
        let from = party(engine, from, from_row, items).await?;
        let to = party(engine, to, to_row, requests).await?;
        let pair = Pair { from, to, limits };
        Ok(LoadedPair { pair, owners })
    }

    /// Stores the rows that have changed.
    pub async fn store(self, engine: &mut dyn Engine) -> Result<(), Failure> {
        let Pair { from, to, .. } = self.pair;
        let (of_from, of_to) = (to.jid.clone(), from.jid.clone());
        for (party, owner, contact) in
            [(from, self.owners[0], of_from), (to, self.owners[1], of_to)]
        {
            if let (RosterLocation::Local(side), Some(owner)) = (party.home, owner)
                && side.changed
            {
                let row = RosterRow {
                    owner,
                    jid: party.jid,
                    version: side.version,
                    item: side.item,
                };
                engine.store_row(row, contact, side.pushed).await?;
            }
        }
        Ok(())
    }
}

async fn party(
    engine: &mut dyn Engine,
    party: PartyJid,
    row: Option<RosterRow>,
    limits: RosterLimits,
) -> Result<Party, Failure> {
    let home = match row {
        None if party.is_local => RosterLocation::Missing,
        None => RosterLocation::Remote,
        Some(row) => {
            let (listed, requests) = if limits == RosterLimits::NONE || is_listed(&row) {
                (0, 0)
            } else {
                counts(engine, row.owner).await?
            };
            RosterLocation::Local(Side::new(row.version, row.item, listed, requests))
        }
    };
    Ok(Party {
        jid: party.jid,
        home,
    })
}

fn is_listed(row: &RosterRow) -> bool {
    row.item.as_ref().is_some_and(|item| item.listed)
}

/// Returns the numbers of listed roster items and of stored requests from unlisted contacts.
async fn counts(engine: &mut dyn Engine, owner: AccountNumber) -> Result<(u32, u32), Failure> {
    // Earlier changes of the same commit count too.
    engine.flush_rows().await?;
    let select = "SELECT count(*) FILTER (WHERE listed), count(*) FILTER (WHERE NOT listed)
        FROM roster WHERE owner = $1";
    let row = engine.sql().rows(select, &[Number(owner.0)]).await?.pop();
    let mut row = row.ok_or(InvalidRow::Missing)?;
    let narrow = |count: u64| u32::try_from(count).unwrap_or(u32::MAX);
    Ok((narrow(row.number()?), narrow(row.number()?)))
}

/// Deletes a roster item. If the removal was pushed, it is recorded with that version counter.
pub async fn delete_item(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
    contact: &BareJid,
    pushed: Option<u64>,
) -> Result<(), Failure> {
    let delete = "DELETE FROM roster WHERE owner = $1 AND contact = $2";
    sql.run(delete, &[Number(owner.0), text(contact)]).await?;
    let Some(counter) = pushed else { return Ok(()) };
    let record = "INSERT INTO roster_removed (owner, changed, contact) VALUES ($1, $2, $3)";
    sql.run(record, &[Number(owner.0), Number(counter), text(contact)])
        .await?;
    forget_old_removals(sql, owner).await
}

/// Keeps only the newest records of removals. `roster_forgotten` holds the version of the last one
/// discarded.
pub async fn forget_old_removals(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
) -> Result<(), Failure> {
    let surplus = "SELECT changed FROM roster_removed WHERE owner = $1
        ORDER BY changed DESC LIMIT 1 OFFSET $2";
    let values = [owner.0, REMEMBERED_REMOVALS as u64].map(Number);
    let Some(mut forgotten) = sql.rows(surplus, &values).await?.pop() else {
        return Ok(());
    };
    let values = [owner.0, forgotten.number()?].map(Number);
    let forget = "DELETE FROM roster_removed WHERE owner = $1 AND changed <= $2";
    sql.run(forget, &values).await?;
    let note = "UPDATE account SET roster_forgotten = $2 WHERE number = $1";
    sql.run(note, &values).await.map(drop)
}
