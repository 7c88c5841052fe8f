//! Writes to block lists and key-value collections.

use meerkat_storage::refusal::check_key;
use meerkat_storage::{AccountNumber, StoreError, WriteResult};
use sqlx::SqliteConnection;
use xmpp_core::Jid;

use super::exists;
use crate::sqlite::failure::{ErrorContext, WriteFailure};
use crate::sqlite::read::full_jid;

pub async fn block(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    jids: Vec<Jid>,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    exists(connection, owner).await?;
    let mut blocked = blocked(connection, named, owner).await?;
    let added: Vec<Jid> = jids
        .into_iter()
        .filter(|jid| blocked.insert(jid.clone()))
        .collect();
    if blocked.len() > limit as usize {
        return Err(StoreError::block_list_full(limit).into());
    }
    added.iter().try_for_each(|jid| check_key(jid.as_str()))?;
    for jid in &added {
        let add = sqlx::query("INSERT INTO blocked (owner, jid) VALUES (?, ?)");
        add.bind(owner.0 as i64)
            .bind(jid.as_str())
            .execute(&mut *connection)
            .await?;
    }
    Ok(WriteResult::Jids(added))
}

pub async fn unblock(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    jids: Vec<Jid>,
) -> Result<WriteResult, WriteFailure> {
    exists(connection, owner).await?;
    let mut blocked = blocked(connection, named, owner).await?;
    if jids.is_empty() {
        let remove = sqlx::query("DELETE FROM blocked WHERE owner = ?").bind(owner.0 as i64);
        remove.execute(connection).await?;
        return Ok(WriteResult::Jids(blocked.into_iter().collect()));
    }
    let removed: Vec<Jid> = jids.iter().filter_map(|jid| blocked.take(jid)).collect();
    for jid in &removed {
        let remove = sqlx::query("DELETE FROM blocked WHERE owner = ? AND jid = ?");
        remove
            .bind(owner.0 as i64)
            .bind(jid.as_str())
            .execute(&mut *connection)
            .await?;
    }
    Ok(WriteResult::Jids(removed))
}

async fn blocked(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    owner: AccountNumber,
) -> Result<std::collections::BTreeSet<Jid>, WriteFailure> {
    let jids: Vec<String> = sqlx::query_scalar("SELECT jid FROM blocked WHERE owner = ?")
        .bind(owner.0 as i64)
        .fetch_all(connection)
        .await?;
    Ok(jids
        .iter()
        .map(|jid| full_jid(jid, named))
        .collect::<Result<_, _>>()?)
}

pub async fn set(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
    (collection, key): (&str, &str),
    value: &[u8],
    limit_bytes: u64,
) -> Result<WriteResult, WriteFailure> {
    exists(connection, owner).await?;
    let (others, is_new): (i64, bool) = sqlx::query_as(
        "SELECT ifnull(sum(octet_length(key) + octet_length(value)) FILTER (WHERE key <> ?3), 0),
             count(*) FILTER (WHERE key = ?3) = 0
         FROM item WHERE owner = ?1 AND collection = ?2",
    )
    .bind(owner.0 as i64)
    .bind(collection)
    .bind(key)
    .fetch_one(&mut *connection)
    .await?;
    if others as u64 + (key.len() + value.len()) as u64 > limit_bytes {
        return Err(StoreError::collection_full(limit_bytes).into());
    }
    if is_new {
        check_key(key)?;
    }
    let set = sqlx::query(
        "INSERT OR REPLACE INTO item (owner, collection, key, value) VALUES (?, ?, ?, ?)",
    );
    set.bind(owner.0 as i64)
        .bind(collection)
        .bind(key)
        .bind(value)
        .execute(connection)
        .await?;
    Ok(WriteResult::Done)
}

pub async fn remove(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
    (collection, key): (&str, &str),
) -> Result<WriteResult, WriteFailure> {
    exists(connection, owner).await?;
    let remove = sqlx::query("DELETE FROM item WHERE owner = $1 AND collection = $2 AND key = $3");
    remove
        .bind(owner.0 as i64)
        .bind(collection)
        .bind(key)
        .execute(connection)
        .await?;
    Ok(WriteResult::Done)
}

/// Fails unless the item has the expected value.
pub async fn expect(
    connection: &mut SqliteConnection,
    owner: AccountNumber,
    (collection, key): (&str, &str),
    expected: Option<&[u8]>,
) -> Result<(), WriteFailure> {
    let read = sqlx::query_scalar(
        "SELECT value FROM item WHERE owner = $1 AND collection = $2 AND key = $3",
    );
    let value: Option<Vec<u8>> = read
        .bind(owner.0 as i64)
        .bind(collection)
        .bind(key)
        .fetch_optional(connection)
        .await?;
    if value.as_deref() == expected {
        Ok(())
    } else {
        Err(StoreError::value_changed(collection, key).into())
    }
}

pub async fn set_shared(
    connection: &mut SqliteConnection,
    collection: &str,
    key: &str,
    value: &[u8],
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    check_key(key)?;
    // A replaced value counts as the newest for eviction.
    let set =
        sqlx::query("INSERT OR REPLACE INTO shared_item (collection, key, value) VALUES (?, ?, ?)");
    set.bind(collection)
        .bind(key)
        .bind(value)
        .execute(&mut *connection)
        .await?;
    sqlx::query(
        "DELETE FROM shared_item WHERE collection = ?1 AND place <=
             (SELECT place FROM shared_item WHERE collection = ?1 ORDER BY place DESC LIMIT 1 OFFSET ?2)",
    )
    .bind(collection)
    .bind(i64::from(limit))
    .execute(connection)
    .await?;
    Ok(WriteResult::Done)
}

pub async fn swap_shared(
    connection: &mut SqliteConnection,
    collection: &str,
    key: &str,
    expected: Option<&[u8]>,
    value: &[u8],
) -> Result<WriteResult, WriteFailure> {
    check_key(key)?;
    let swapped = match expected {
        None => sqlx::query(
            "INSERT INTO shared_item (collection, key, value) VALUES (?1, ?2, ?3)
             ON CONFLICT (collection, key) DO NOTHING",
        ),
        Some(_) => sqlx::query(
            "UPDATE shared_item SET value = ?3 WHERE collection = ?1 AND key = ?2 AND value = ?4",
        ),
    };
    let swapped = swapped.bind(collection).bind(key).bind(value);
    let swapped = if expected.is_some() {
        swapped.bind(expected)
    } else {
        swapped
    };
    match swapped.execute(connection).await?.rows_affected() {
        0 => Err(WriteFailure::Refused(StoreError::value_changed(
            collection, key,
        ))),
        _ => Ok(WriteResult::Done),
    }
}
