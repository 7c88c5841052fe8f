//! Selects conversations. The summaries give their order, so memberships, settings and read
//! positions are read only for the conversations that a page may show.

use std::cmp::Reverse;

use futures_util::future::try_join;
use meerkat_base::time::Millis;
use meerkat_storage::archive::PageEnd;
use meerkat_storage::{AccountNumber, MessageId, StoreError};
use xmpp_core::BareJid;

use super::activity::Activity;
use super::preferences::Preferences;
use super::room_summary::RoomSummary;
use super::summary::Summary;
use super::{Conversation, Conversations};
use crate::muc::record::readable_rooms;

/// The place of a conversation in a list: the time and the ID of its last message.
pub type Recency = (Millis, MessageId);

/// A room whose place may have changed is read first.
const UNKNOWN: Recency = (Millis::MAX, MessageId(u64::MAX));
/// The factor by which a batch grows while filters keep the page from filling.
const BATCH_GROWTH: usize = 4;

/// A part of the list of conversations, which starts with the newest.
#[derive(Clone, Copy)]
pub struct ConversationPage {
    /// The last conversation of the previous page.
    pub after: Option<Recency>,
    /// The maximum number of conversations.
    pub limit: usize,
    /// Whether conversations without unread messages are omitted.
    pub unread_only: bool,
}

impl ConversationPage {
    /// The whole list.
    pub const ALL: ConversationPage = ConversationPage {
        after: None,
        limit: usize::MAX,
        unread_only: false,
    };

    fn starts_before(&self, recency: Recency) -> bool {
        self.after.is_none_or(|after| recency < after)
    }

    fn may_show(&self, conversation: &Conversation) -> bool {
        self.starts_before(conversation.recency()) && (conversation.unread > 0 || !self.unread_only)
    }
}

enum Candidate {
    Chat(BareJid),
    Room(AccountNumber),
}

impl Conversations<'_> {
    /// Returns a page of the conversations that `is_listed` accepts.
    pub(super) async fn select(
        &self,
        mut chats: Summary,
        page: ConversationPage,
        is_listed: &(dyn Fn(&Conversation) -> bool + Sync),
    ) -> Result<Vec<Conversation>, StoreError> {
        let mut rooms = self.room_summary().await?;
        let candidates = candidates(&chats, &rooms, page);
        let unknown = candidates.partition_point(|(recency, _)| *recency == UNKNOWN);
        let mut batch_size = page.limit.saturating_add(unknown).max(1);
        let (mut found, mut remaining) = (Vec::new(), &candidates[..]);
        while let Some((next, _)) = remaining.first() {
            if found.partition_point(|one: &Conversation| one.recency() > *next) >= page.limit {
                break;
            }
            let (batch, rest) = remaining.split_at(batch_size.min(remaining.len()));
            let read = self.read_batch(batch, &mut chats, &mut rooms).await?;
            found.extend(
                read.into_iter()
                    .filter(|one| page.may_show(one) && is_listed(one)),
            );
            found.sort_unstable_by_key(|one| Reverse(one.recency()));
            (remaining, batch_size) = (rest, batch_size.saturating_mul(BATCH_GROWTH));
        }
        try_join(self.store_summary(&chats), self.store_room_summary(&rooms)).await?;
        found.truncate(page.limit);
        Ok(found)
    }

    pub(super) async fn find_chat(
        &self,
        mut chats: Summary,
        peer: &BareJid,
    ) -> Result<Option<Conversation>, StoreError> {
        let preferences = self.preferences(&[peer]).await?;
        let found = self.read_chat(&mut chats, peer, &preferences).await?;
        self.store_summary(&chats).await?;
        Ok(found)
    }

    pub(super) async fn find_room(
        &self,
        jid: &BareJid,
    ) -> Result<Option<Conversation>, StoreError> {
        let Some(archive) = self.router.store().account(jid).await? else {
            return Ok(None);
        };
        let readable = readable_rooms(self.router, &self.account.jid, &[archive.number]).await?;
        let Some(room) = readable.first() else {
            return Ok(None);
        };
        let preferences = self.preferences(&[jid]).await?;
        let (settings, position) = preferences.of(jid, self.lookup(jid, room.number)).await?;
        let activity = self.replay_room(room, position, None).await?.activity;
        Ok(activity.into_conversation(jid.clone(), room.number, Some(room), position, settings))
    }

    async fn read_batch(
        &self,
        batch: &[(Recency, Candidate)],
        chats: &mut Summary,
        rooms: &mut RoomSummary,
    ) -> Result<Vec<Conversation>, StoreError> {
        let (mut peers, mut numbers) = (Vec::new(), Vec::new());
        for (_, candidate) in batch {
            match candidate {
                Candidate::Chat(peer) => peers.push(peer),
                Candidate::Room(number) => numbers.push(*number),
            }
        }
        // Neighbors share database pages.
        numbers.sort_unstable();
        let (readable, oldest) = try_join(
            readable_rooms(self.router, &self.account.jid, &numbers),
            self.router.store().archive_ends(&numbers, PageEnd::Oldest),
        )
        .await?;
        rooms.forget_unreadable(&numbers, &readable);
        let mut jids = peers.clone();
        jids.extend(readable.iter().map(|room| &room.jid));
        let preferences = self.preferences(&jids).await?;
        let mut found = Vec::new();
        for peer in peers {
            found.extend(self.read_chat(chats, peer, &preferences).await?);
        }
        for room in &readable {
            let (jid, number) = (room.jid.clone(), room.number);
            let (settings, position) = preferences.of(&jid, self.lookup(&jid, number)).await?;
            let oldest = oldest.get(&number).copied();
            let activity = self.summarize_room(rooms, room, oldest, position).await?;
            found.extend(activity.into_conversation(jid, number, Some(room), position, settings));
        }
        Ok(found)
    }

    async fn read_chat(
        &self,
        chats: &mut Summary,
        peer: &BareJid,
        preferences: &Preferences,
    ) -> Result<Option<Conversation>, StoreError> {
        let Some(activity) = chats.peers.get_mut(peer) else {
            return Ok(None);
        };
        let own = self.account.number;
        let archive = self.lookup(&self.account.jid, own);
        let (settings, position) = preferences.of(peer, archive).await?;
        let unread = self
            .unread_in_chat(peer, activity, position, chats.through, &mut chats.unsaved)
            .await?;
        let activity = Activity {
            unread,
            ..*activity
        };
        Ok(activity.into_conversation(peer.clone(), own, None, position, settings))
    }
}

/// Returns the conversations that may follow the start of the page, newest first.
fn candidates(
    chats: &Summary,
    rooms: &RoomSummary,
    page: ConversationPage,
) -> Vec<(Recency, Candidate)> {
    let chats = chats.peers.iter();
    let chats = chats.map(|(peer, activity)| (activity.recency(), Candidate::Chat(peer.clone())));
    let rooms = rooms.recencies();
    let rooms = rooms.map(|(room, recency)| (recency.unwrap_or(UNKNOWN), Candidate::Room(room)));
    let mut all: Vec<_> = chats.chain(rooms).collect();
    all.retain(|(recency, _)| *recency == UNKNOWN || page.starts_before(*recency));
    all.sort_unstable_by_key(|(recency, _)| Reverse(*recency));
    all
}
