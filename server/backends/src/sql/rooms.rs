//! MUC rooms, except for claims: each kind of store keeps its epochs differently.

use meerkat_storage::{
    AccountNumber, Fence, RoomItem, RoomStore, RoomWrite, StoreError, StoreFut, WriteResult,
};
use xmpp_core::BareJid;

use super::accounts;
use super::engine::Engine;
use super::executor::{Failure, SqlReads, SqlTransaction};
use super::value::SqlValue::Number;
use super::value::{InvalidRow, SqlRow, list, text};

impl RoomStore for SqlReads {
    fn rooms<'a>(
        &'a self,
        domain: &'a str,
        collection: &'a str,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let item =
            (self.dialect().lookup)("item", "owner = number AND collection = $3 AND key = ''");
        let page = self.dialect().page_of_domain;
        let sql = format!("SELECT number, jid, value FROM account {item} WHERE {page} LIMIT $4");
        let values = [
            text(domain),
            text(after),
            text(collection),
            Number(limit as u64),
        ];
        self.all(sql, values, room_item)
    }

    fn affiliated_rooms<'a>(
        &'a self,
        jid: &'a BareJid,
        limit: usize,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        let sql = "SELECT owner FROM item
            WHERE collection = 'affiliation' AND key = $1 ORDER BY owner LIMIT $2";
        let values = [text(jid), Number(limit as u64)];
        self.all(sql, values, |row| row.number().map(AccountNumber))
    }

    fn affiliations_in<'a>(
        &'a self,
        jid: &'a BareJid,
        rooms: &'a [AccountNumber],
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let sql = format!(
            "SELECT owner, (SELECT jid FROM account WHERE number = owner), value FROM item
            WHERE collection = 'affiliation' AND key = $1 AND owner {} ORDER BY owner",
            (self.dialect().one_of_numbers)("$2")
        );
        self.all(sql, [text(jid), list(rooms)], room_item)
    }

    fn affiliations_of<'a>(
        &'a self,
        jid: &'a BareJid,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        let sql = "SELECT owner, (SELECT jid FROM account WHERE number = owner), value FROM item
            WHERE collection = 'affiliation' AND key = $1 AND owner > $2 ORDER BY owner LIMIT $3";
        let values = [text(jid), Number(after.0), Number(limit as u64)];
        self.all(sql, values, room_item)
    }
}

fn room_item(row: &mut SqlRow) -> Result<RoomItem, InvalidRow> {
    Ok((AccountNumber(row.number()?), row.bare_jid()?, row.blob()?))
}

pub(super) async fn apply(
    engine: &mut dyn Engine,
    write: RoomWrite,
) -> Result<WriteResult, Failure> {
    match write {
        RoomWrite::Create { jid, time, items } => {
            let room = accounts::create(engine.sql(), &jid, Vec::new(), time, 0).await?;
            engine.change_items(room, items).await?;
            return Ok(WriteResult::Account(room));
        }
        RoomWrite::Change { fence, items } => {
            lock(engine.sql(), fence).await?;
            engine.change_items(fence.room, items).await?;
        }
        RoomWrite::Retract {
            fence,
            id,
            tombstone,
        } => {
            // The room's own rows do not change, so only its epoch matters.
            if engine.sql().dialect().lock_room.is_some() {
                lock(engine.sql(), fence).await?;
            }
            engine.replace_message(id, tombstone).await?;
        }
        RoomWrite::Remove { fence, jid } => {
            lock(engine.sql(), fence).await?;
            accounts::remove(engine, &jid).await?;
        }
    }
    Ok(WriteResult::Done)
}

/// Checks the fence and locks the room, so that a new claim waits until the transaction ends.
async fn lock(sql: &mut dyn SqlTransaction, fence: Fence) -> Result<(), Failure> {
    let Some(lock) = sql.dialect().lock_room else {
        return accounts::lock(sql, fence.room).await;
    };
    let values = [fence.room.0, fence.epoch].map(Number);
    if sql.rows(lock, &values).await?.is_empty() {
        return Err(StoreError::stale_fence().into());
    }
    Ok(())
}
