//! MUC rooms whose archives extend into cold files.

use xmpp_core::BareJid;

use super::TieredStore;
use crate::archive::PageEnd;
use crate::*;

impl RoomStore for TieredStore {
    fn claim_rooms<'a>(&'a self, rooms: &'a [BareJid]) -> StoreFut<'a, Vec<ClaimedRoom>> {
        Box::pin(async move {
            let mut claimed = self.store.claim_rooms(rooms).await?;
            for room in claimed
                .iter_mut()
                .filter(|room| room.newest == MessageId(0))
            {
                // The catalogue has the newest id, even while the files are unreadable.
                let parts = self
                    .files()?
                    .cold_parts(
                        room.fence.room,
                        MessageId(0),
                        MessageId(u64::MAX),
                        PageEnd::Newest,
                        1,
                    )
                    .await?;
                room.newest = parts.first().map_or(room.newest, |(_, part)| part.last);
            }
            Ok(claimed)
        })
    }

    fn save_for_room<'a>(
        &'a self,
        fence: Fence,
        drafts: Vec<NewMessage>,
    ) -> StoreFut<'a, Vec<MessageId>> {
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
