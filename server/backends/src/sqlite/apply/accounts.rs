//! Account writes: creation, and removal with all of an account's data.

use meerkat_base::time::Millis;
use meerkat_storage::subscription::{Effect, PartyJid};
use meerkat_storage::{AccountNumber, RosterLimits, StoreError, WriteResult};
use sqlx::SqliteConnection;
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;
use xmpp_core::sasl::ScramSecret;

use super::sides::RosterWorkingSet;
use crate::sql::accounts::{lock_jid, set_secrets};
use crate::sqlite::failure::{ErrorContext, WriteFailure};
use crate::sqlite::read::contact;

async fn find(
    connection: &mut SqliteConnection,
    jid: &BareJid,
) -> Result<Option<AccountNumber>, sqlx::Error> {
    let number: Option<i64> = sqlx::query_scalar("SELECT number FROM account WHERE jid = ?")
        .bind(jid.as_str())
        .fetch_optional(connection)
        .await?;
    Ok(number.map(|number| AccountNumber(number as u64)))
}

pub async fn create(
    connection: &mut SqliteConnection,
    jid: BareJid,
    secrets: Vec<ScramSecret>,
    time: Millis,
    roster_epoch: u64,
) -> Result<WriteResult, WriteFailure> {
    if find(connection, &jid).await?.is_some() {
        return Err(StoreError::account_exists(&jid).into());
    }
    let number: i64 = sqlx::query_scalar(
        "INSERT INTO account (jid, domain, created, roster_epoch) VALUES (?, ?, ?, ?) RETURNING number",
    )
    .bind(jid.as_str())
    .bind(jid.domain())
    .bind(format_utc(time))
    .bind(roster_epoch as i64)
    .fetch_one(&mut *connection)
    .await?;
    let owner = AccountNumber(number as u64);
    set_secrets(connection, owner, secrets).await?;
    Ok(WriteResult::Account(owner))
}

/// Removes an account. Its data is deleted through foreign keys. Its messages are deleted shortly
/// afterwards in batches, and are inaccessible until then.
pub async fn remove(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    jid: BareJid,
) -> Result<(AccountNumber, Vec<Effect>), WriteFailure> {
    let owner = lock_jid(connection, &jid).await?;
    let contacts: Vec<String> =
        sqlx::query_scalar("SELECT contact FROM roster WHERE owner = ? ORDER BY contact")
            .bind(owner.0 as i64)
            .fetch_all(&mut *connection)
            .await?;
    let contacts: Vec<BareJid> = contacts
        .iter()
        .map(|text| contact(text, named))
        .collect::<Result<_, _>>()?;
    let pairs: Vec<[&BareJid; 2]> = contacts.iter().map(|contact| [&jid, contact]).collect();
    let mut sides = RosterWorkingSet::of(connection, named, &pairs).await?;
    let mut effects = Vec::new();
    for contact in &contacts {
        let own = PartyJid::new(jid.clone(), true);
        let contact = PartyJid::new(contact.clone(), sides.has(contact));
        let mut pair = sides
            .pair(connection, own, contact, RosterLimits::NONE)
            .await?;
        effects.extend(pair.remove_account());
        sides.put_back(pair);
    }
    sides.write_back(connection).await?;
    super::cold::forget(connection, owner).await?;
    let remove = sqlx::query("DELETE FROM account WHERE number = ?").bind(owner.0 as i64);
    remove.execute(&mut *connection).await?;
    let remember =
        sqlx::query("INSERT INTO account_removed (number) VALUES (?)").bind(owner.0 as i64);
    remember.execute(connection).await?;
    Ok((owner, effects))
}
