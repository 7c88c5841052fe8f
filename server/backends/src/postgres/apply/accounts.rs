//! Account writes: creation, and removal with all of an account's data.

use meerkat_base::time::Millis;
use meerkat_storage::subscription::PartyJid;
use meerkat_storage::{AccountNumber, RosterLimits, StoreError, WriteResult};
use sqlx::postgres::PgConnection;
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use super::roster::Parties;
use crate::postgres::failure::{ErrorContext, WriteFailure};
use crate::postgres::rows::contact;
use crate::sql::accounts::{lock_jid, set_secrets};

pub async fn create(
    connection: &mut PgConnection,
    jid: BareJid,
    secrets: Vec<ScramSecret>,
    time: Millis,
    roster_epoch: u64,
) -> Result<WriteResult, WriteFailure> {
    // If two requests race, the second waits for the first and then finds that the account exists.
    let number: Option<i64> = sqlx::query_scalar(
        "INSERT INTO account (jid, domain, created, roster_epoch)
         SELECT $1, $2, 'epoch'::timestamptz + $3 * interval '1 millisecond', $4
         WHERE NOT EXISTS (SELECT FROM account WHERE jid = $1)
         ON CONFLICT DO NOTHING RETURNING number",
    )
    .bind(jid.as_str())
    .bind(jid.domain())
    .bind(time as i64)
    .bind(roster_epoch as i64)
    .fetch_optional(&mut *connection)
    .await?;
    let Some(number) = number else {
        return Err(StoreError::account_exists(&jid).into());
    };
    let owner = AccountNumber(number as u64);
    set_secrets(connection, owner, secrets).await?;
    Ok(WriteResult::Account(owner))
}

/// Removes an account. Its data is deleted through foreign keys. Its messages are deleted shortly
/// afterwards in batches, and are inaccessible until then.
pub async fn remove(
    connection: &mut PgConnection,
    named: &ErrorContext,
    jid: BareJid,
) -> Result<WriteResult, WriteFailure> {
    // Lock the account and its contacts in order. A concurrent subscription waits, because the
    // account itself is locked.
    sqlx::query(
        "SELECT number FROM account
         WHERE jid = $1 OR jid IN (SELECT contact FROM roster WHERE owner = (SELECT number FROM account WHERE jid = $1))
         ORDER BY number FOR UPDATE",
    )
    .bind(jid.as_str())
    .execute(&mut *connection)
    .await?;
    let owner = lock_jid(connection, &jid).await?;
    let contacts: Vec<(String, bool)> = sqlx::query_as(
        "SELECT contact, EXISTS (SELECT FROM account WHERE jid = contact) FROM roster
         WHERE owner = $1 ORDER BY contact",
    )
    .bind(owner.0 as i64)
    .fetch_all(&mut *connection)
    .await?;
    let mut effects = Vec::new();
    for (text, is_local) in contacts {
        let own = PartyJid::new(jid.clone(), true);
        let contact = PartyJid::new(contact(&text, named)?, is_local);
        let mut parties = Parties::new(&mut *connection, named);
        let mut pair = parties.pair(own, contact, RosterLimits::NONE).await?;
        effects.extend(pair.remove_account());
        parties.write_back(pair).await?;
    }
    super::cold::forget(connection, owner).await?;
    let remove = sqlx::query("DELETE FROM account WHERE number = $1").bind(owner.0 as i64);
    remove.execute(&mut *connection).await?;
    let remember =
        sqlx::query("INSERT INTO account_removed (number) VALUES ($1)").bind(owner.0 as i64);
    remember.execute(connection).await?;
    Ok(WriteResult::Effects(effects, Vec::new()))
}
