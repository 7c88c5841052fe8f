//! Rooms with messages in files. A file is not written anew for one retraction: the tombstone is an item of the room, and
//! takes the message's place when that is read.

use bytes::Bytes;
use xmpp_core::{BareJid, Stanza, Type};

use super::Cold;
use crate::storage::archive::End;
use crate::storage::rooms::RETRACTED;
use crate::storage::*;

impl Cold {
    /// Also for a message that is still in the store: it may be on its way into a file.
    pub(super) async fn keep_tombstone(&self, write: &Write) -> Result<(), StoreError> {
        let Write::Room(RoomWrite::Retract { fence, id, tombstone }) = write else { return Ok(()) };
        let items = vec![ItemChange::new(RETRACTED, &id.0.to_string(), Some(tombstone.clone()))];
        self.store.write(Write::Room(RoomWrite::Change { fence: *fence, items })).await.map(drop)
    }

    pub(super) async fn apply_tombstone(
        &self,
        owner: AccountNumber,
        id: MessageId,
        stanza: &mut Bytes,
    ) -> Result<(), StoreError> {
        if Stanza::read(stanza).is_ok_and(|stanza| stanza.type_ == Type::Groupchat)
            && let Some(tombstone) = self.store.item(owner, RETRACTED, &id.0.to_string()).await?
        {
            *stanza = tombstone;
        }
        Ok(())
    }
}

impl RoomStore for Cold {
    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let mut claimed = self.store.claim_rooms(rooms).await?;
            for room in claimed.iter_mut().filter(|room| room.newest == MessageId(0)) {
                // The catalogue knows, also while the files cannot be read.
                let parts = self
                    .files()?
                    .cold_parts(room.fence.room, MessageId(0), MessageId(u64::MAX), End::Newest, 1)
                    .await?;
                room.newest = parts.first().map_or(room.newest, |(_, part)| part.last);
            }
            Ok(claimed)
        })
    }

    fn save_for_room<'a>(&'a self, fence: Fence, drafts: Vec<Draft>) -> StoreFut<'a, Vec<MessageId>> {
        self.store.save_for_room(fence, drafts)
    }

    fn rooms<'a>(
        &'a self,
        domain: &'a str,
        collection: &'a str,
        after: &'a str,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        self.store.rooms(domain, collection, after, limit)
    }

    fn affiliations_of<'a>(
        &'a self,
        jid: &'a BareJid,
        after: AccountNumber,
        limit: usize,
    ) -> StoreFut<'a, Vec<RoomItem>> {
        self.store.affiliations_of(jid, after, limit)
    }
}
