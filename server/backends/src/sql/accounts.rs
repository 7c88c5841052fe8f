//! Account writes: creation, removal, locks, credentials and bans.

use meerkat_base::time::Millis;
use meerkat_storage::subscription::Effect;
use meerkat_storage::{AccountNumber, StoreError};
use xmpp_core::BareJid;
use xmpp_core::sasl::ScramSecret;

use super::engine::Engine;
use super::executor::{Failure, SqlTransaction};
use super::tables::{Ownership, Table, Transfer, Type};
use super::value::SqlValue::{Blob, NullBlob, NullText, Number, Signed, Text, Time};
use super::value::text;
use super::{cold, rosters};

/// The tables of accounts and their rosters.
pub const TABLES: &[Table] = &[
    Table::new(
        "account",
        Ownership::Explicit("number"),
        Transfer::WithAccounts,
        &[
            ("number", Type::Serial),
            ("jid", Type::Text),
            ("domain", Type::Text),
            ("created", Type::Time),
            ("banned", Type::Text),
            ("last_logout", Type::Time),
            ("last_status", Type::Text),
            ("roster_epoch", Type::Integer),
            ("roster_counter", Type::Integer),
            ("roster_forgotten", Type::Integer),
        ],
    )
    .in_postgres(&[("epoch", Type::Integer)]),
    Table::new(
        "secret",
        Ownership::Cascade("owner"),
        Transfer::WithAccounts,
        &[
            ("owner", Type::Integer),
            ("hash", Type::Text),
            ("salt", Type::Blob),
            ("iterations", Type::Integer),
            ("stored_key", Type::Blob),
            ("server_key", Type::Blob),
            ("saslprep_stored_key", Type::Blob),
            ("saslprep_server_key", Type::Blob),
        ],
    ),
    Table::new(
        "roster",
        Ownership::Cascade("owner"),
        Transfer::WithAccounts,
        &[
            ("owner", Type::Integer),
            ("contact", Type::Text),
            ("name", Type::Text),
            ("groups", Type::TextArray),
            ("subscription", Type::Text),
            ("ask", Type::Boolean),
            ("approved", Type::Boolean),
            ("request", Type::Blob),
            ("listed", Type::Boolean),
            ("changed", Type::Integer),
        ],
    ),
    Table::new(
        "roster_removed",
        Ownership::Cascade("owner"),
        Transfer::WithAccounts,
        &[
            ("owner", Type::Integer),
            ("changed", Type::Integer),
            ("contact", Type::Text),
        ],
    ),
];

pub(super) async fn create(
    sql: &mut dyn SqlTransaction,
    jid: &BareJid,
    secrets: Vec<ScramSecret>,
    time: Millis,
    roster_epoch: u64,
) -> Result<AccountNumber, Failure> {
    // If two requests race, the second waits for the first and then finds that the account exists.
    // `NOT EXISTS` keeps other rejected requests from using up a number.
    let insert = format!(
        "INSERT INTO account (jid, domain, created, roster_epoch) SELECT $1, $2, {}, $4
         WHERE NOT EXISTS (SELECT 1 FROM account WHERE jid = $1)
         ON CONFLICT DO NOTHING RETURNING number",
        (sql.dialect().to_time)("$3")
    );
    let values = [
        text(jid),
        text(jid.domain()),
        Time(time),
        Signed(roster_epoch as i64),
    ];
    let row = sql.rows(&insert, &values).await?.pop();
    let mut row = row.ok_or_else(|| StoreError::account_exists(jid))?;
    let owner = AccountNumber(row.number()?);
    set_secrets(sql, owner, secrets).await?;
    Ok(owner)
}

/// Removes an account. Its data is deleted through foreign keys. Its messages are deleted shortly
/// afterwards in batches, and are inaccessible until then.
pub(super) async fn remove(engine: &mut dyn Engine, jid: &BareJid) -> Result<Vec<Effect>, Failure> {
    // A concurrent subscription waits, because the account itself is locked.
    if let Some(lock) = engine.sql().dialect().lock_contacts {
        engine.sql().run(lock, &[text(jid)]).await?;
    }
    let owner = lock_jid(engine.sql(), jid).await?;
    let effects = rosters::write::cancel_all(engine, owner, jid).await?;
    cold::forget_owner(engine.sql(), owner).await?;
    for statement in [
        "DELETE FROM account WHERE number = $1",
        "INSERT INTO account_removed (number) VALUES ($1)",
    ] {
        engine.sql().run(statement, &[Number(owner.0)]).await?;
    }
    engine.account_removed(owner);
    Ok(effects)
}

/// Locks the account until the transaction ends, so that the caller can read and then write its
/// data without races. Fails if it does not exist.
pub async fn lock(sql: &mut dyn SqlTransaction, owner: AccountNumber) -> Result<(), Failure> {
    let lock = sql.dialect().for_no_key_update;
    let find = format!("SELECT number FROM account WHERE number = $1 {lock}");
    if sql.rows(&find, &[Number(owner.0)]).await?.is_empty() {
        return Err(StoreError::no_owner(owner).into());
    }
    Ok(())
}

/// Locks an account like [`lock`], and returns its number.
pub async fn lock_jid(
    sql: &mut dyn SqlTransaction,
    jid: &BareJid,
) -> Result<AccountNumber, Failure> {
    let lock = sql.dialect().for_no_key_update;
    let find = format!("SELECT number FROM account WHERE jid = $1 {lock}");
    let row = sql.rows(&find, &[text(jid)]).await?.pop();
    let mut row = row.ok_or_else(|| StoreError::no_account(jid))?;
    Ok(AccountNumber(row.number()?))
}

/// Replaces the credentials of an account that is locked or new.
pub async fn set_secrets(
    sql: &mut dyn SqlTransaction,
    owner: AccountNumber,
    secrets: Vec<ScramSecret>,
) -> Result<(), Failure> {
    const PUT: &str = "INSERT INTO secret (owner, hash, salt, iterations, stored_key, server_key,
            saslprep_stored_key, saslprep_server_key)
        VALUES ($1, $2, $3, $4, $5, $6, $7, $8)
        ON CONFLICT (owner, hash) DO UPDATE SET salt = $3, iterations = $4, stored_key = $5,
            server_key = $6, saslprep_stored_key = $7, saslprep_server_key = $8";
    sql.run("DELETE FROM secret WHERE owner = $1", &[Number(owner.0)])
        .await?;
    for secret in secrets {
        let [saslprep_stored_key, saslprep_server_key] = match secret.saslprep {
            Some(keys) => [Blob(keys.stored_key.into()), Blob(keys.server_key.into())],
            None => [NullBlob, NullBlob],
        };
        // The column has 32 bits in PostgreSQL.
        let iterations = secret.iterations.min(i32::MAX as u32);
        let values = [
            Number(owner.0),
            text(secret.hash.name()),
            Blob(secret.salt.into()),
            Number(iterations.into()),
            Blob(secret.stored_key.into()),
            Blob(secret.server_key.into()),
            saslprep_stored_key,
            saslprep_server_key,
        ];
        sql.run(PUT, &values).await?;
    }
    Ok(())
}

pub(super) async fn swap_secrets(
    sql: &mut dyn SqlTransaction,
    jid: &BareJid,
    expected: Vec<u8>,
    secrets: Vec<ScramSecret>,
) -> Result<(), Failure> {
    let owner = lock_jid(sql, jid).await?;
    let find = "SELECT owner FROM secret WHERE owner = $1 AND stored_key = $2";
    let values = [Number(owner.0), Blob(expected.into())];
    if sql.rows(find, &values).await?.is_empty() {
        return Err(StoreError::password_changed(jid).into());
    }
    set_secrets(sql, owner, secrets).await
}

pub(super) async fn set_ban(
    sql: &mut dyn SqlTransaction,
    jid: &BareJid,
    reason: Option<String>,
) -> Result<(), Failure> {
    let ban = "UPDATE account SET banned = $1 WHERE jid = $2";
    let values = [reason.map_or(NullText, Text), text(jid)];
    if sql.run(ban, &values).await? == 0 {
        return Err(StoreError::no_account(jid).into());
    }
    Ok(())
}
