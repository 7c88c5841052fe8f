//! Rooms in the memory store.

use xmpp_core::BareJid;

use super::MemoryStore;
use super::state::{Record, State};
use crate::*;

impl RoomStore for MemoryStore {
    fn rooms<'a>(
        &'a self,
        domain: &'a str,
        collection: &'a str,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        self.read(|state| {
            let behind = state
                .accounts
                .iter()
                .filter(|(jid, _)| jid.domain() == domain && jid.as_str() > after);
            Ok(behind
                .filter_map(|(_, record)| record.room_item(collection, ""))
                .take(limit)
                .collect())
        })
    }

    fn affiliated_rooms<'a>(
        &'a self,
        jid: &'a BareJid,
        limit: usize,
    ) -> StoreFut<'a, Vec<AccountNumber>> {
        Box::pin(async move {
            let items = self.affiliations_of(jid, AccountNumber(0), limit).await?;
            Ok(items.into_iter().map(|(room, ..)| room).collect())
        })
    }

    fn affiliations_in<'a>(
        &'a self,
        jid: &'a BareJid,
        rooms: &'a [AccountNumber],
    ) -> StoreFut<'a, Vec<RoomItem>> {
        Box::pin(async move {
            let mut items = self
                .affiliations_of(jid, AccountNumber(0), usize::MAX)
                .await?;
            items.retain(|(room, ..)| rooms.contains(room));
            Ok(items)
        })
    }

    fn affiliations_of<'a>(
        &'a self,
        jid: &'a BareJid,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        self.read(|state| {
            let behind = state
                .accounts
                .values()
                .filter(|record| record.account.number > after);
            let mut found: Vec<_> = behind
                .filter_map(|record| record.room_item(rooms::AFFILIATION, jid.as_str()))
                .collect();
            found.sort();
            found.truncate(limit);
            Ok(found)
        })
    }
}

impl MemoryStore {
    pub(super) fn claim<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let mut claimed = Vec::new();
            for jid in rooms {
                let raise = |record: &mut Record| {
                    record.epoch += 1;
                    Fence {
                        room: record.account.number,
                        epoch: record.epoch,
                    }
                };
                if let Some(fence) = self
                    .change(|state| Ok(state.accounts.get_mut(jid).map(raise)))
                    .await?
                {
                    claimed.push(rooms::read_claimed(self, jid, fence).await?);
                }
            }
            Ok(claimed)
        })
    }
}

impl State {
    pub(super) fn write_room(&mut self, write: RoomWrite) -> Result<WriteResult, StoreError> {
        match write {
            RoomWrite::Create { jid, time, items } => {
                let created = self.create_account(jid.clone(), Vec::new(), time, 0)?;
                self.existing(&jid)?.change_items(items);
                return Ok(created);
            }
            RoomWrite::Change { fence, items } => self.fenced(fence)?.change_items(items),
            RoomWrite::Retract {
                fence,
                id,
                tombstone,
            } => {
                self.fenced(fence)?;
                self.messages
                    .entry(id)
                    .and_modify(|kept| kept.stanza = tombstone);
            }
            RoomWrite::Remove { fence, jid } => {
                self.fenced(fence)?;
                self.remove_account(&jid)?;
            }
        }
        Ok(WriteResult::Done)
    }

    pub(super) fn fenced(&mut self, fence: Fence) -> Result<&mut Record, StoreError> {
        self.owner(fence.room)
            .ok()
            .filter(|record| record.epoch == fence.epoch)
            .ok_or_else(StoreError::stale_fence)
    }
}

impl Record {
    fn change_items(&mut self, items: Vec<ItemChange>) {
        for ItemChange {
            collection,
            key,
            value,
        } in items
        {
            let collection = self.items.entry(collection).or_default();
            match value {
                Some(value) => collection.insert(key, value),
                None => collection.remove(&key),
            };
        }
    }

    fn room_item(&self, collection: &str, key: &str) -> Option<RoomItem> {
        Some((
            self.account.number,
            self.account.jid.clone(),
            self.items.get(collection)?.get(key)?.clone(),
        ))
    }
}
