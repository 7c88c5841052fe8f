//! Account writes: creation, credentials, bans, and removal with all of an account's data.

use meerkat_base::time::Millis;
use meerkat_storage::subscription::Effect;
use meerkat_storage::{AccountNumber, RosterLimits, StoreError, WriteResult};
use sqlx::SqliteConnection;
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;
use xmpp_core::sasl::ScramSecret;

use super::sides::RosterWorkingSet;
use crate::sqlite::failure::{ErrorContext, WriteFailure};
use crate::sqlite::read::contact;

pub async fn number(
    connection: &mut SqliteConnection,
    jid: &BareJid,
) -> Result<AccountNumber, WriteFailure> {
    find(connection, jid)
        .await?
        .ok_or(WriteFailure::Refused(StoreError::no_account(jid)))
}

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

pub async fn set_secrets(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
    secrets: Vec<ScramSecret>,
) -> Result<WriteResult, WriteFailure> {
    let forget = sqlx::query("DELETE FROM secret WHERE owner = ?").bind(owner.0 as i64);
    forget.execute(&mut *connection).await?;
    for secret in secrets {
        let (saslprep_stored_key, saslprep_server_key) = secret
            .saslprep
            .map(|keys| (keys.stored_key, keys.server_key))
            .unzip();
        sqlx::query(
            "INSERT OR REPLACE INTO secret (owner, hash, salt, iterations, stored_key, server_key, saslprep_stored_key,
                 saslprep_server_key)
             VALUES (?, ?, ?, ?, ?, ?, ?, ?)",
        )
        .bind(owner.0 as i64)
        .bind(secret.hash.name())
        .bind(secret.salt)
        .bind(i64::from(secret.iterations))
        .bind(secret.stored_key)
        .bind(secret.server_key)
        .bind(saslprep_stored_key)
        .bind(saslprep_server_key)
        .execute(&mut *connection)
        .await?;
    }
    Ok(WriteResult::Done)
}

pub async fn swap_secrets(
    connection: &mut SqliteConnection,
    jid: &BareJid,
    expected: Vec<u8>,
    secrets: Vec<ScramSecret>,
) -> Result<WriteResult, WriteFailure> {
    let owner = number(connection, jid).await?;
    let has_expected = sqlx::query_scalar(
        "SELECT EXISTS (SELECT 1 FROM secret WHERE owner = ? AND stored_key = ?)",
    );
    let has_expected: bool = has_expected
        .bind(owner.0 as i64)
        .bind(expected)
        .fetch_one(&mut *connection)
        .await?;
    if has_expected {
        set_secrets(connection, owner, secrets).await
    } else {
        Err(StoreError::password_changed(jid).into())
    }
}

pub async fn set_ban(
    connection: &mut SqliteConnection,
    jid: &BareJid,
    reason: Option<String>,
) -> Result<WriteResult, WriteFailure> {
    let ban = sqlx::query("UPDATE account SET banned = ? WHERE jid = ?")
        .bind(reason)
        .bind(jid.as_str());
    match ban.execute(connection).await?.rows_affected() {
        0 => Err(StoreError::no_account(jid).into()),
        _ => Ok(WriteResult::Done),
    }
}

/// Removes an account. Its data is deleted through foreign keys. Its messages are deleted shortly
/// afterwards in batches, and are inaccessible until then.
pub async fn remove(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    jid: BareJid,
) -> Result<(AccountNumber, Vec<Effect>), WriteFailure> {
    let owner = number(connection, &jid).await?;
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
        let contact = (contact.clone(), sides.has(contact));
        let mut pair = sides
            .pair(connection, (jid.clone(), true), contact, RosterLimits::NONE)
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
