//! Derives conversations from MAM archives.
//!
//! The account's own archive is summarized (`summary`), and a room's archive is read from its end
//! (`tail`) when it has changed (`room_summary`). The user's settings are stored in one item per
//! conversation.

mod activity;
mod last_message;
mod marking;
mod room_summary;
mod summary;
mod tail;

use std::collections::HashMap;
use std::sync::Arc;

use bytes::Bytes;
use futures_util::future::try_join3;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, ReadMark};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{AccountNumber, MessageId, StoreError, Write};
use serde::Serialize;
use xmpp_core::{BareJid, StanzaError};

use super::read_position::{DisplayedMarks, ReadPosition};
use crate::muc::record::readable_rooms_of;
use activity::Activity;
pub use last_message::LastMessage;
use summary::Summary;

pub const INBOX: &str = "inbox";
pub const ARCHIVE: &str = "archive";
pub const BIN: &str = "bin";
/// The box of a conversation that was deleted from the bin.
pub const DELETED: &str = "";
/// The key of the settings for conversations that have none of their own. Only an import sets it.
pub const OTHER_PEERS: &str = "";

pub const COLLECTION_BYTES: u64 = 16 << 20;
/// The number of times that an operator's request continues an incomplete summary.
const SUMMARY_ROUNDS: usize = 10;

/// A chat or a room in an account's inbox.
pub struct Conversation {
    /// The other party, or the room.
    pub peer: BareJid,
    /// The archive that contains the last message.
    pub archive: AccountNumber,
    /// The last message.
    pub last: MessageId,
    /// The last message, or its latest correction.
    shown: MessageId,
    /// The time of the last message.
    pub time: Millis,
    /// The number of unread messages.
    pub unread: u64,
    /// `inbox`, `archive`, `bin`, or a custom box.
    pub box_name: String,
    /// The user's settings.
    pub settings: ConversationSettings,
    /// Total number of messages received from the peer.
    received: u64,
    /// In a room, the newest message before the account became a member.
    since: MessageId,
    /// False in a semi-anonymous room.
    shows_real_jids: bool,
    position: ReadPosition,
}

/// The inbox of one account.
pub struct Conversations<'a> {
    /// The owner of the inbox.
    pub account: &'a AccountInfo,
    /// The router, which provides the store.
    pub router: &'a Arc<Router>,
}

impl Conversation {
    pub(super) fn move_to(&mut self, box_name: &str) {
        self.box_name = box_name.to_owned();
        self.settings.moved_to = Some((box_name.to_owned(), self.last));
    }

    pub(super) fn set_read(&mut self, is_read: bool, time: Millis) {
        self.unread = if is_read { 0 } else { self.unread.max(1) };
        self.settings.read = Some(ReadMark {
            time,
            last: self.last,
            received: self.received,
            unread: self.unread,
        });
    }
}

impl Conversations<'_> {
    /// Returns the conversations that the inbox lists. A chat with a blocked JID is omitted, but the
    /// user can still move or reset it.
    pub(super) async fn list(&self) -> Result<Vec<Conversation>, StanzaError> {
        let mut all = self.read(None).await?;
        all.retain(|conversation| !self.is_blocked(conversation));
        Ok(all)
    }

    /// Returns the listed conversations outside the bin, for an operator.
    pub async fn list_active(&self) -> Result<Vec<Conversation>, StanzaError> {
        let mut all = self.read_within(SUMMARY_ROUNDS, None).await?;
        all.retain(|conversation| conversation.box_name != BIN && !self.is_blocked(conversation));
        Ok(all)
    }

    /// Returns the conversation with `peer`, for an operator.
    pub async fn find(&self, peer: &BareJid) -> Result<Option<Conversation>, StanzaError> {
        Ok(self.read_within(SUMMARY_ROUNDS, Some(peer)).await?.pop())
    }

    /// Returns all conversations, or only the one with the given peer.
    pub(super) async fn read(
        &self,
        only: Option<&BareJid>,
    ) -> Result<Vec<Conversation>, StanzaError> {
        self.read_within(1, only).await
    }

    fn is_blocked(&self, conversation: &Conversation) -> bool {
        self.account.hides_author(None, &conversation.peer.jid())
    }

    fn read_within<'a>(
        &'a self,
        rounds: usize,
        only: Option<&'a BareJid>,
    ) -> Fut<'a, Result<Vec<Conversation>, StanzaError>> {
        Box::pin(async move {
            let failed = |error| stanza_error(&error);
            for _ in 0..rounds {
                if let Some(summary) = self.summary().await.map_err(failed)? {
                    return self.with_rooms(summary, only).await.map_err(failed);
                }
            }
            Err(retry_later_error()
                .with_text("the inbox is still being built from a large archive; try again"))
        })
    }

    async fn with_rooms(
        &self,
        mut summary: Summary,
        only: Option<&BareJid>,
    ) -> Result<Vec<Conversation>, StoreError> {
        let store = self.router.store();
        let own = self.account.number;
        let (settings, synchronized, readable) = try_join3(
            self.stored_settings(only),
            DisplayedMarks::read(store, &self.account.jid, only),
            readable_rooms_of(self.router, &self.account.jid, only),
        )
        .await?;
        let decoded = |(peer, value): (String, Bytes)| (peer, decode(&value).unwrap_or_default());
        let settings: HashMap<_, ConversationSettings> =
            settings.into_iter().map(decoded).collect();
        let settings_of = |peer: &BareJid| {
            let found = settings
                .get(peer.as_str())
                .or_else(|| settings.get(OTHER_PEERS));
            found.cloned().unwrap_or_default()
        };
        let mut all = Vec::new();
        for (peer, activity) in &mut summary.peers {
            if only.is_none_or(|only| only == peer) {
                let settings = settings_of(peer);
                let archive = self.lookup(&self.account.jid, own);
                let position = synchronized.position(peer, archive, settings.read).await?;
                let unread = self
                    .unread_in_chat(
                        peer,
                        activity,
                        position,
                        summary.through,
                        &mut summary.unsaved,
                    )
                    .await?;
                let activity = Activity {
                    unread,
                    ..*activity
                };
                all.extend(activity.into_conversation(peer.clone(), own, None, position, settings));
            }
        }
        self.store_summary(&summary).await?;
        let mut rooms = Vec::new();
        for room in readable {
            let archive = self.lookup(&room.jid, room.number);
            let mark = settings_of(&room.jid).read;
            let position = synchronized.position(&room.jid, archive, mark).await?;
            rooms.push((room, position));
        }
        let activities = match (only, rooms.first()) {
            (None, _) => self.summarize_rooms(&rooms).await?,
            (Some(_), Some((room, position))) => vec![self.activity_in(room, *position).await?],
            (Some(_), None) => Vec::new(),
        };
        for ((room, position), activity) in rooms.iter().zip(activities) {
            let (jid, settings) = (room.jid.clone(), settings_of(&room.jid));
            all.extend(activity.into_conversation(
                jid,
                room.number,
                Some(room),
                *position,
                settings,
            ));
        }
        Ok(all)
    }

    /// Reads the settings of all conversations, or only those that apply to one.
    async fn stored_settings(
        &self,
        only: Option<&BareJid>,
    ) -> Result<Vec<(String, Bytes)>, StoreError> {
        let (store, own) = (self.router.store(), self.account.number);
        let Some(peer) = only else {
            return store.items(own, CONVERSATION_SETTINGS).await;
        };
        for key in [peer.as_str(), OTHER_PEERS] {
            if let Some(value) = store.item(own, CONVERSATION_SETTINGS, key).await? {
                return Ok(vec![(key.to_owned(), value)]);
            }
        }
        Ok(Vec::new())
    }

    /// Returns the JID of the archive that contains a conversation.
    fn archive_jid<'a>(&'a self, conversation: &'a Conversation) -> &'a BareJid {
        if conversation.archive == self.account.number {
            &self.account.jid
        } else {
            &conversation.peer
        }
    }

    fn lookup<'a>(&'a self, owner: &'a BareJid, number: AccountNumber) -> IdLookup<'a> {
        IdLookup {
            owner,
            number,
            router: self.router,
        }
    }

    pub(super) async fn store_settings(
        &self,
        conversation: &Conversation,
    ) -> Result<(), StanzaError> {
        self.write(
            CONVERSATION_SETTINGS,
            conversation.peer.as_str(),
            &conversation.settings,
        )
        .await
        .map_err(|error| stanza_error(&error))
    }

    async fn write(
        &self,
        collection: &str,
        key: &str,
        value: &impl Serialize,
    ) -> Result<(), StoreError> {
        let owner = self.account.number;
        let collection = collection.to_owned();
        let key = key.to_owned();
        self.router
            .store()
            .write(Write::SetItem {
                owner,
                collection,
                key,
                value: encode(value),
                limit_bytes: COLLECTION_BYTES,
            })
            .await
            .map(drop)
    }
}
