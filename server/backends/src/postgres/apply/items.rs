//! Writes to block lists and key-value collections, and archive purges.

use std::collections::BTreeSet;

use meerkat_base::time::Millis;
use meerkat_storage::refusal::check_key;
use meerkat_storage::{AccountNumber, StoreError, WriteResult};
use sqlx::postgres::PgConnection;
use xmpp_core::Jid;

use super::lock;
use crate::postgres::failure::{ErrorContext, WriteFailure};
use crate::postgres::rows::full_jid;

pub async fn block(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    jids: Vec<Jid>,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    lock(connection, owner).await?;
    let mut blocked = blocked(connection, named, owner).await?;
    let added: Vec<Jid> = jids
        .into_iter()
        .filter(|jid| blocked.insert(jid.clone()))
        .collect();
    if blocked.len() > limit as usize {
        return Err(StoreError::block_list_full(limit).into());
    }
    added.iter().try_for_each(|jid| check_key(jid.as_str()))?;
    let texts: Vec<&str> = added.iter().map(Jid::as_str).collect();
    let add = sqlx::query("INSERT INTO blocked (owner, jid) SELECT $1, unnest($2::text[])");
    add.bind(owner.0 as i64)
        .bind(texts)
        .execute(connection)
        .await?;
    Ok(WriteResult::Jids(added))
}

pub async fn unblock(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: AccountNumber,
    jids: Vec<Jid>,
) -> Result<WriteResult, WriteFailure> {
    lock(connection, owner).await?;
    let mut blocked = blocked(connection, named, owner).await?;
    let removed: Vec<Jid> = if jids.is_empty() {
        blocked.into_iter().collect()
    } else {
        jids.iter().filter_map(|jid| blocked.take(jid)).collect()
    };
    let texts: Vec<&str> = removed.iter().map(Jid::as_str).collect();
    let remove = sqlx::query("DELETE FROM blocked WHERE owner = $1 AND jid = ANY ($2)");
    remove
        .bind(owner.0 as i64)
        .bind(texts)
        .execute(connection)
        .await?;
    Ok(WriteResult::Jids(removed))
}

async fn blocked(
    connection: &mut PgConnection,
    named: &ErrorContext,
    owner: AccountNumber,
) -> Result<BTreeSet<Jid>, WriteFailure> {
    let jids: Vec<String> = sqlx::query_scalar("SELECT jid FROM blocked WHERE owner = $1")
        .bind(owner.0 as i64)
        .fetch_all(connection)
        .await?;
    Ok(jids
        .iter()
        .map(|jid| full_jid(jid, named))
        .collect::<Result<_, _>>()?)
}

pub async fn set(
    connection: &mut PgConnection,
    owner: AccountNumber,
    (collection, key): (&str, &str),
    value: &[u8],
    limit_bytes: u64,
) -> Result<WriteResult, WriteFailure> {
    lock(connection, owner).await?;
    let (others, is_new): (i64, bool) = sqlx::query_as(
        "SELECT coalesce(sum(octet_length(key) + octet_length(value)) FILTER (WHERE key <> $3), 0)::bigint,
             count(*) FILTER (WHERE key = $3) = 0
         FROM item WHERE owner = $1 AND collection = $2",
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
        "INSERT INTO item (owner, collection, key, value) VALUES ($1, $2, $3, $4)
         ON CONFLICT (owner, collection, key) DO UPDATE SET value = $4",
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
    connection: &mut PgConnection,
    owner: AccountNumber,
    (collection, key): (&str, &str),
) -> Result<WriteResult, WriteFailure> {
    lock(connection, owner).await?;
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
    connection: &mut PgConnection,
    owner: AccountNumber,
    (collection, key): (&str, &str),
    expected: Option<&[u8]>,
) -> Result<(), WriteFailure> {
    lock(connection, owner).await?;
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
    connection: &mut PgConnection,
    collection: &str,
    key: &str,
    value: &[u8],
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    check_key(key)?;
    // Shared items have no account row to lock.
    let hold = sqlx::query("SELECT pg_advisory_xact_lock(19820, hashtext($1))").bind(collection);
    hold.execute(&mut *connection).await?;
    // A replaced value counts as the newest for eviction.
    let set = sqlx::query(
        "INSERT INTO shared_item (collection, key, value) VALUES ($1, $2, $3)
         ON CONFLICT (collection, key) DO UPDATE SET value = $3, place = excluded.place",
    );
    set.bind(collection)
        .bind(key)
        .bind(value)
        .execute(&mut *connection)
        .await?;
    sqlx::query(
        "DELETE FROM shared_item WHERE collection = $1 AND place <=
             (SELECT place FROM shared_item WHERE collection = $1 ORDER BY place DESC LIMIT 1 OFFSET $2)",
    )
    .bind(collection)
    .bind(i64::from(limit))
    .execute(connection)
    .await?;
    Ok(WriteResult::Done)
}

pub async fn swap_shared(
    connection: &mut PgConnection,
    collection: &str,
    key: &str,
    expected: Option<&[u8]>,
    value: &[u8],
) -> Result<WriteResult, WriteFailure> {
    check_key(key)?;
    let swapped = match expected {
        None => sqlx::query(
            "INSERT INTO shared_item (collection, key, value) VALUES ($1, $2, $3)
             ON CONFLICT (collection, key) DO NOTHING",
        ),
        Some(_) => sqlx::query(
            "UPDATE shared_item SET value = $3 WHERE collection = $1 AND key = $2 AND value = $4",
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

/// Selects an account's oldest entries, up to the first that is not older than $3 (milliseconds
/// since the Unix epoch).
const OLDEST: &str = "WITH oldest AS MATERIALIZED (
        SELECT archive.id, time FROM archive
        CROSS JOIN LATERAL (SELECT time FROM message WHERE id = archive.id OFFSET 0) AS message
        WHERE owner = $1 ORDER BY archive.id LIMIT $2
    )
    SELECT id FROM oldest WHERE id < coalesce(
        (SELECT min(id) FROM oldest WHERE time >= 'epoch'::timestamptz + $3::bigint * interval '1 millisecond'),
        9223372036854775807
    )";

/// Deletes the oldest entries of an archive, and their messages unless other entries refer to them.
pub async fn purge(
    connection: &mut PgConnection,
    owner: AccountNumber,
    before: Millis,
    limit: u32,
) -> Result<WriteResult, WriteFailure> {
    // Clamp to the latest supported time (9999-12-31).
    let before = i64::try_from(before)
        .unwrap_or(i64::MAX)
        .min(253_402_300_799_999);
    let owner = owner.0 as i64;
    let ids: Vec<i64> = sqlx::query_scalar(OLDEST)
        .bind(owner)
        .bind(i64::from(limit))
        .bind(before)
        .fetch_all(&mut *connection)
        .await?;
    // Lock the messages, so that two concurrent deletions of a message's last two entries do not
    // both keep the message. An offline queue entry becomes responsible for its message once the
    // archive entry is deleted.
    for sql in [
        "SELECT FROM message WHERE id = ANY ($2) AND $1 IS NOT NULL ORDER BY id FOR UPDATE",
        "UPDATE waiting SET bond = 1 WHERE owner = $1 AND id = ANY ($2) AND bond = 2",
        "DELETE FROM archive WHERE owner = $1 AND id = ANY ($2)",
        "SELECT meerkat_sweep($2) WHERE $1 IS NOT NULL",
    ] {
        sqlx::query(sql)
            .bind(owner)
            .bind(&ids)
            .execute(&mut *connection)
            .await?;
    }
    Ok(WriteResult::Dropped(ids.len() as u64))
}
