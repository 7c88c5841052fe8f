//! MUC room writes, each fenced by the room's epoch.

use meerkat_storage::{AccountNumber, Fence, ItemChange, RoomWrite, StoreError, WriteResult};
use sqlx::postgres::PgConnection;

use super::{accounts, messages};
use crate::postgres::failure::{ErrorContext, WriteFailure};

const CHANGE_ITEMS: &str = "WITH change AS (SELECT * FROM unnest($2::text[], $3::text[], $4::bytea[]) AS c (collection, key, value)),
    removed AS (DELETE FROM item USING change
        WHERE owner = $1 AND item.collection = change.collection AND item.key = change.key AND change.value IS NULL)
    INSERT INTO item (owner, collection, key, value) SELECT $1, * FROM change WHERE value IS NOT NULL
    ON CONFLICT (owner, collection, key) DO UPDATE SET value = excluded.value";

pub async fn apply(
    connection: &mut PgConnection,
    named: &ErrorContext,
    write: RoomWrite,
) -> Result<WriteResult, WriteFailure> {
    match write {
        RoomWrite::Create { jid, time, items } => {
            let created = accounts::create(connection, jid, Vec::new(), time, 0).await?;
            if let WriteResult::Account(room) = created {
                change_items(connection, room, &items).await?;
            }
            return Ok(created);
        }
        RoomWrite::Change { fence, items } => {
            lock(connection, fence).await?;
            change_items(connection, fence.room, &items).await?;
        }
        RoomWrite::Retract {
            fence,
            id,
            tombstone,
        } => {
            lock(connection, fence).await?;
            messages::replace(connection, id, &tombstone).await?;
        }
        RoomWrite::Remove { fence, jid } => {
            lock(connection, fence).await?;
            accounts::remove(connection, named, jid).await?;
        }
    }
    Ok(WriteResult::Done)
}

/// Checks the fence and locks the room, so that a new claim waits until the transaction ends.
async fn lock(connection: &mut PgConnection, fence: Fence) -> Result<(), WriteFailure> {
    let lock =
        sqlx::query("SELECT FROM account WHERE number = $1 AND epoch = $2 FOR NO KEY UPDATE");
    let row = lock
        .bind(fence.room.0 as i64)
        .bind(fence.epoch as i64)
        .fetch_optional(connection)
        .await?;
    row.map(drop).ok_or(StoreError::stale_fence().into())
}

async fn change_items(
    connection: &mut PgConnection,
    room: AccountNumber,
    items: &[ItemChange],
) -> Result<(), sqlx::Error> {
    let (collections, keys, values): (Vec<_>, Vec<_>, Vec<_>) = items
        .iter()
        .map(|item| {
            (
                item.collection.as_str(),
                item.key.as_str(),
                item.value.as_deref(),
            )
        })
        .collect();
    sqlx::query(CHANGE_ITEMS)
        .bind(room.0 as i64)
        .bind(collections)
        .bind(keys)
        .bind(values)
        .execute(connection)
        .await
        .map(drop)
}
