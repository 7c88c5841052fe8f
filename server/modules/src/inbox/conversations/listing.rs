//! Selects conversations. They are ordered by the ID of their last message, for which the summaries
//! and the ends of the archives give an upper bound. Memberships, settings, read positions and
//! messages are therefore read only for the conversations that a page may show.

use std::cmp::Reverse;

use futures_util::future::{try_join, try_join_all};
use meerkat_storage::archive::PageEnd;
use meerkat_storage::{AccountNumber, MessageId};
use xmpp_core::BareJid;

use super::activity::Activity;
use super::preferences::Preferences;
use super::recent_chats::RecentChats;
use super::room_summary::RoomSummary;
use super::shared_scan::SharedScan;
use super::summary::Summary;
use super::tail::Tail;
use super::{Conversation, Conversations, ReadError};
use crate::muc::record::{ReadableRoom, readable_rooms};

/// The factor by which a batch grows while filters keep the page from filling.
const BATCH_GROWTH: usize = 2;
/// The number of archives that are read concurrently.
const CONCURRENT_READS: usize = 4;

/// A part of the list of conversations, which starts with the newest.
#[derive(Clone, Copy)]
pub struct ConversationPage {
    /// The last message of the last conversation of the previous page.
    pub after: Option<MessageId>,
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

    fn starts_before(&self, last: MessageId) -> bool {
        self.after.is_none_or(|after| last < after)
    }

    fn may_show(&self, conversation: &Conversation) -> bool {
        self.starts_before(conversation.last) && (conversation.unread > 0 || !self.unread_only)
    }
}

/// The source of a list's one-to-one conversations.
pub enum Chats {
    Summarized(Summary),
    Recent(RecentChats),
}

enum Candidate {
    Chat(BareJid),
    Room(AccountNumber),
}

impl Conversations<'_> {
    /// Returns a page of the conversations that `is_listed` accepts.
    pub(super) async fn select(
        &self,
        mut chats: Chats,
        page: ConversationPage,
        is_listed: &(dyn Fn(&Conversation) -> bool + Sync),
    ) -> Result<Vec<Conversation>, ReadError> {
        let mut rooms = self.room_summary().await?;
        let found = self.fill(&mut chats, &mut rooms, page, is_listed).await;
        // The next attempt continues from the summaries.
        if !matches!(found, Err(ReadError::Store(_))) {
            let store_chats = async {
                match &chats {
                    Chats::Summarized(summary) => self.store_summary(summary).await,
                    Chats::Recent(_) => Ok(()),
                }
            };
            try_join(store_chats, self.store_room_summary(&rooms)).await?;
        }
        found
    }

    pub(super) async fn find_chat(
        &self,
        peer: &BareJid,
    ) -> Result<Option<Conversation>, ReadError> {
        let mut chats = self.summary().await?;
        let preferences = self.preferences(&[peer]).await?;
        let found = self.read_chat(&mut chats, peer, &preferences).await?;
        self.store_summary(&chats).await?;
        Ok(found)
    }

    pub(super) async fn find_room(&self, jid: &BareJid) -> Result<Option<Conversation>, ReadError> {
        let Some(archive) = self.router.store().account(jid).await? else {
            return Ok(None);
        };
        let readable = readable_rooms(self.router, &self.account.jid, &[archive.number]).await?;
        let Some(room) = readable.first() else {
            return Ok(None);
        };
        let preferences = self.preferences(&[jid]).await?;
        let (settings, position) = preferences.of(jid, self.lookup(jid, room.number)).await?;
        let tail = Tail::of_room(room, None);
        let activity = self.replay_state(tail, position).await?.0.activity;
        Ok(activity.into_conversation(jid.clone(), room.number, Some(room), position, settings))
    }

    async fn fill(
        &self,
        chats: &mut Chats,
        rooms: &mut RoomSummary,
        page: ConversationPage,
        is_listed: &(dyn Fn(&Conversation) -> bool + Sync),
    ) -> Result<Vec<Conversation>, ReadError> {
        let floor = match chats {
            Chats::Summarized(_) => MessageId(0),
            Chats::Recent(recent) => recent.floor,
        };
        let mut candidates = candidates(chats, rooms, page);
        candidates.retain(|(bound, _)| *bound >= floor);
        // These may turn out to belong to an earlier page.
        let mut extra = candidates.partition_point(|(bound, _)| !page.starts_before(*bound));
        let (mut found, mut remaining) = (Vec::new(), &candidates[..]);
        let mut factor: usize = 1;
        while let Some((next, _)) = remaining.first() {
            let certain = found.partition_point(|one: &Conversation| one.last > *next);
            if certain >= page.limit {
                break;
            }
            let missing = page.limit - certain;
            let size = missing.saturating_mul(factor).saturating_add(extra);
            let (batch, rest) = remaining.split_at(size.min(remaining.len()));
            let read = self.read_batch(batch, chats, rooms).await?;
            found.extend(
                read.into_iter()
                    .filter(|one| one.last >= floor && page.may_show(one) && is_listed(one)),
            );
            found.sort_unstable_by_key(|one| Reverse(one.last));
            (remaining, factor, extra) = (rest, factor.saturating_mul(BATCH_GROWTH), 0);
        }
        if found.len() < page.limit && floor > MessageId(0) {
            return Err(ReadError::Unfinished);
        }
        found.truncate(page.limit);
        Ok(found)
    }

    async fn read_batch(
        &self,
        batch: &[(MessageId, Candidate)],
        chats: &mut Chats,
        rooms: &mut RoomSummary,
    ) -> Result<Vec<Conversation>, ReadError> {
        let (mut peers, mut numbers) = (Vec::new(), Vec::new());
        for (bound, candidate) in batch {
            match candidate {
                Candidate::Chat(peer) => peers.push((peer, *bound)),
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
        let mut jids: Vec<_> = peers.iter().map(|(peer, _)| *peer).collect();
        jids.extend(readable.iter().map(|room| &room.jid));
        let preferences = self.preferences(&jids).await?;
        let mut found = Vec::new();
        match chats {
            Chats::Summarized(summary) => {
                for (peer, _) in peers {
                    found.extend(self.read_chat(summary, peer, &preferences).await?);
                }
            }
            Chats::Recent(recent) => {
                let has_index = self.router.store().parts().has_peer_index;
                let scan = (recent.are_interleaved() && !has_index)
                    .then(|| SharedScan::of(peers.iter().map(|(peer, _)| *peer)));
                let shared = scan.as_ref();
                for chunk in peers.chunks(CONCURRENT_READS) {
                    let mut reads = Vec::new();
                    for (peer, newest) in chunk {
                        reads.push(self.read_recent_chat(peer, *newest, &preferences, shared));
                    }
                    found.extend(try_join_all(reads).await?.into_iter().flatten());
                }
            }
        }
        for chunk in readable.chunks(CONCURRENT_READS) {
            let (mut reads, mut inputs) = (Vec::new(), Vec::new());
            for room in chunk {
                let ReadableRoom { jid, number, .. } = room;
                let (settings, position) = preferences.of(jid, self.lookup(jid, *number)).await?;
                let oldest = oldest.get(number).copied();
                reads.push(self.summarize_room(rooms, room, oldest, position));
                inputs.push((room, settings, position));
            }
            let updates = try_join_all(reads).await?;
            for ((room, settings, position), update) in inputs.into_iter().zip(updates) {
                let (jid, number) = (room.jid.clone(), room.number);
                let activity = rooms.apply(number, update);
                let room = Some(room);
                found.extend(activity.into_conversation(jid, number, room, position, settings));
            }
        }
        Ok(found)
    }

    async fn read_chat(
        &self,
        chats: &mut Summary,
        peer: &BareJid,
        preferences: &Preferences,
    ) -> Result<Option<Conversation>, ReadError> {
        let Some(activity) = chats.peers.get_mut(peer) else {
            return Ok(None);
        };
        let own = self.account.number;
        let archive = self.lookup(&self.account.jid, own);
        let (settings, position) = preferences.of(peer, archive).await?;
        // A position that cannot change the count is not worth a read.
        let is_read = activity.unread + position.marked_unread() == 0;
        let position = if is_read && position.displayed != activity.last {
            position.without_displayed()
        } else {
            self.check_position(peer, position, activity).await?
        };
        let (from, through) = (chats.oldest, chats.through);
        let unread = self
            .unread_in_chat(peer, activity, position, from, through, &mut chats.unsaved)
            .await?;
        let activity = Activity {
            unread,
            ..*activity
        };
        Ok(activity.into_conversation(peer.clone(), own, None, position, settings))
    }
}

/// Returns the conversations that may follow the start of the page, each with the highest ID that its
/// last message can have, highest first.
fn candidates(
    chats: &Chats,
    rooms: &RoomSummary,
    page: ConversationPage,
) -> Vec<(MessageId, Candidate)> {
    let chat = |peer: &BareJid, last: MessageId| (last, Candidate::Chat(peer.clone()));
    let mut all: Vec<_> = match chats {
        Chats::Summarized(summary) => {
            let peers = summary.peers.iter();
            peers.map(|(peer, it)| chat(peer, it.last)).collect()
        }
        Chats::Recent(recent) => {
            let peers = recent.peers.iter();
            peers.map(|(peer, newest)| chat(peer, *newest)).collect()
        }
    };
    all.retain(|(last, _)| page.starts_before(*last));
    for (room, newest, last) in rooms.ends() {
        if last.is_none_or(|last| page.starts_before(last)) {
            all.push((last.unwrap_or(newest), Candidate::Room(room)));
        }
    }
    all.sort_unstable_by_key(|(bound, _)| Reverse(*bound));
    all
}
