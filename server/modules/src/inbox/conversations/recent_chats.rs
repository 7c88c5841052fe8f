//! Finds the chats of one page at the end of the account's archive. A page thus need not wait until
//! the whole archive is summarized.

use std::collections::BTreeMap;

use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoreError};
use xmpp_core::BareJid;

use super::activity::Activity;
use super::preferences::Preferences;
use super::shared_scan::SharedScan;
use super::tail::{PAGE, Tail};
use super::{Conversation, ConversationPage, Conversations, ReadError};

/// The most pages of the archive that are searched.
const PAGES: usize = 25;
/// The number of chats that are found for each one on the page, because some may not be listed.
const SURPLUS: usize = 2;
/// Chats count as interleaved if the archive's end has at most this many stanzas for each.
const INTERLEAVED_STANZAS: usize = 8;

#[derive(Default)]
pub struct RecentChats {
    /// The newest message or correction of each chat, before the start of the page.
    pub peers: BTreeMap<BareJid, MessageId>,
    /// The chats whose last message is older than this may be missing.
    pub floor: MessageId,
    /// The number of stanzas that were searched.
    stanzas: usize,
}

impl RecentChats {
    /// Returns false if the chats are faster to read one by one, which skips the times of their silence.
    pub fn are_interleaved(&self) -> bool {
        self.stanzas <= self.peers.len() * INTERLEAVED_STANZAS
    }
}

impl Conversations<'_> {
    pub(super) async fn recent_chats(
        &self,
        wanted: ConversationPage,
    ) -> Result<RecentChats, StoreError> {
        let (store, own) = (self.router.store(), self.account.number);
        let mut recent = RecentChats::default();
        let mut filter = ArchiveFilter {
            before: wanted.after,
            ..ArchiveFilter::default()
        };
        for _ in 0..PAGES {
            let page = store.archived(own, &filter, PageEnd::Newest, PAGE).await?;
            for (peer, event) in page.iter().rev().filter_map(|it| self.chat_event(it)) {
                if event.entry.is_version() && !self.router.has_rooms_at(peer.domain()) {
                    recent.peers.entry(peer).or_insert(event.id);
                }
            }
            recent.stanzas += page.len();
            filter.before = page.first().filter(|_| page.len() == PAGE).map(|it| it.id);
            recent.floor = filter.before.unwrap_or_default();
            if filter.before.is_none() || recent.peers.len() / SURPLUS >= wanted.limit {
                break;
            }
        }
        Ok(recent)
    }

    /// Reads a chat without the summary. `newest` is one of its stanzas.
    pub(super) async fn read_recent_chat(
        &self,
        peer: &BareJid,
        newest: MessageId,
        preferences: &Preferences,
        shared: Option<&SharedScan>,
    ) -> Result<Option<Conversation>, ReadError> {
        let own = self.account.number;
        let archive = self.lookup(&self.account.jid, own);
        let (settings, position) = preferences.of(peer, archive).await?;
        let known = Activity {
            last: newest,
            ..Activity::default()
        };
        let position = self.check_position(peer, position, &known).await?;
        let tail = Tail {
            shared,
            ..Tail::of_chat(peer, None)
        };
        // Only the summary counts more messages than a replay reads.
        let (state, true) = self.replay_state(tail, position).await? else {
            return Err(ReadError::Unfinished);
        };
        let activity = state.activity;
        Ok(activity.into_conversation(peer.clone(), own, None, position, settings))
    }
}
