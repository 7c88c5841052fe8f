//! MUC room writes.

use meerkat_storage::{AccountNumber, ItemChange, RoomWrite, WriteResult};
use sqlx::SqliteConnection;

use super::{accounts, messages};
use crate::sql::accounts::lock;
use crate::sqlite::failure::{ErrorContext, WriteFailure};

pub async fn apply(
    connection: &mut SqliteConnection,
    named: &ErrorContext,
    write: RoomWrite,
    removed: &mut Vec<AccountNumber>,
) -> Result<WriteResult, WriteFailure> {
    match write {
        RoomWrite::Create { jid, time, items } => {
            let created = accounts::create(connection, jid, Vec::new(), time, 0).await?;
            if let WriteResult::Account(room) = created {
                change_items(connection, room, items).await?;
            }
            return Ok(created);
        }
        RoomWrite::Change { fence, items } => {
            lock(connection, fence.room).await?;
            change_items(connection, fence.room, items).await?;
        }
        RoomWrite::Retract { id, tombstone, .. } => {
            return messages::replace(connection, id, &tombstone).await;
        }
        RoomWrite::Remove { fence, jid } => {
            lock(connection, fence.room).await?;
            removed.push(accounts::remove(connection, named, jid).await?.0);
        }
    }
    Ok(WriteResult::Done)
}

async fn change_items(
    connection: &mut SqliteConnection,
    room: AccountNumber,
    items: Vec<ItemChange>,
) -> Result<(), sqlx::Error> {
    for ItemChange {
        collection,
        key,
        value,
    } in items
    {
        let change = match &value {
            Some(value) => sqlx::query(
                "INSERT OR REPLACE INTO item (value, owner, collection, key) VALUES (?, ?, ?, ?)",
            )
            .bind(&**value),
            None => sqlx::query("DELETE FROM item WHERE owner = ? AND collection = ? AND key = ?"),
        };
        change
            .bind(room.0 as i64)
            .bind(collection)
            .bind(key)
            .execute(&mut *connection)
            .await?;
    }
    Ok(())
}
