//! Roster writes: changes to one account's items, and removals, which affect two rosters.

use meerkat_storage::subscription::PartyJid;
use meerkat_storage::{AccountNumber, RosterItem, RosterLimits, StoreError, WriteResult};
use sqlx::SqliteConnection;
use xmpp_core::BareJid;

use super::sides::{RosterWorkingSet, counts};
use crate::sqlite::failure::{ErrorContext, WriteFailure};
use crate::sqlite::read::contact as address;

/// Applies a client's roster set.
pub async fn set(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    contact: BareJid,
    name: String,
    groups: Vec<String>,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    list(connection, named, owner, contact.clone(), limit, |before| {
        let item = before.unwrap_or_else(|| RosterItem::unlisted(contact));
        RosterItem {
            name,
            groups,
            ..item
        }
    })
    .await
}

/// Writes a roster item on behalf of the operator.
pub async fn put(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    item: RosterItem,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    list(
        connection,
        named,
        owner,
        item.contact.clone(),
        limit,
        |before| item.normalized(before.and_then(|item| item.request)),
    )
    .await
}

/// Adds or updates a listed roster item. `item` builds the new item from the existing one.
async fn list(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    contact: BareJid,
    limit: u32,
    item: impl FnOnce(Option<RosterItem>) -> RosterItem,
) -> Result<WriteResult, WriteFailure> {
    let jid: Option<String> = sqlx::query_scalar("SELECT jid FROM account WHERE number = ?")
        .bind(owner.0 as i64)
        .fetch_optional(&mut *connection)
        .await?;
    let jid = address(&jid.ok_or_else(|| StoreError::no_owner(owner))?, named)?;
    let mut sides = RosterWorkingSet::of(connection, named, &[[&jid, &contact]]).await?;
    let before = sides.item(&jid, &contact)?;
    let is_listed = before.as_ref().is_some_and(|item| item.listed);
    if !is_listed && limit < u32::MAX && counts(connection, owner).await?.0 >= limit {
        return Err(StoreError::roster_full(limit).into());
    }
    let item = RosterItem {
        listed: true,
        ..item(before)
    };
    let version = sides.put(&jid, item.clone())?;
    sides.write_back(connection).await?;
    Ok(WriteResult::Item(item, version))
}

pub async fn remove(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: BareJid,
    contact: BareJid,
    contact_is_local: bool,
) -> Result<WriteResult, WriteFailure> {
    let mut sides = RosterWorkingSet::of(connection, named, &[[&owner, &contact]]).await?;
    let contact = PartyJid::new(contact, contact_is_local);
    let mut pair = sides
        .pair(
            connection,
            PartyJid::new(owner, true),
            contact,
            RosterLimits::NONE,
        )
        .await?;
    let effects = pair.remove()?;
    let written = pair.written(effects);
    sides.put_back(pair);
    sides.write_back(connection).await?;
    Ok(written)
}
