//! Derives conversations from MAM archives.
//!
//! The account's own archive is summarized (`summary`), and a room's archive is read from its end
//! (`tail`) when it has changed (`room_summary`). The user's settings are stored in one item per
//! conversation (`preferences`). `listing` combines them.

mod activity;
mod last_message;
mod light_notifications;
mod listing;
mod marking;
mod preferences;
mod room_state;
mod room_summary;
mod summary;
mod tail;

use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, ReadMark};
use meerkat_storage::records::encode;
use meerkat_storage::{AccountNumber, MessageId, StoreError, Write};
use serde::Serialize;
use xmpp_core::{BareJid, StanzaError};

use super::read_position::ReadPosition;
pub use last_message::LastMessage;
pub use listing::{ConversationPage, Recency};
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
    /// Returns the place in a list.
    pub fn recency(&self) -> Recency {
        (self.time, self.last)
    }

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
        self.read_all(&|one| !self.is_blocked(one)).await
    }

    /// Returns a page of the listed conversations outside the bin, for an operator.
    pub fn list_active(
        &self,
        page: ConversationPage,
    ) -> Fut<'_, Result<Vec<Conversation>, StanzaError>> {
        Box::pin(async move {
            let chats = self.complete_summary(SUMMARY_ROUNDS).await?;
            let is_active = |one: &Conversation| one.box_name != BIN && !self.is_blocked(one);
            let selected = self.select(chats, page, &is_active).await;
            selected.map_err(|error| stanza_error(&error))
        })
    }

    /// Returns the conversation with `peer`, for an operator.
    pub async fn find(&self, peer: &BareJid) -> Result<Option<Conversation>, StanzaError> {
        self.find_within(SUMMARY_ROUNDS, peer).await
    }

    /// Returns the conversation with `peer`, for the account's own request.
    pub(super) async fn read(&self, peer: &BareJid) -> Result<Option<Conversation>, StanzaError> {
        self.find_within(1, peer).await
    }

    pub(super) fn read_all<'a>(
        &'a self,
        is_listed: &'a (dyn Fn(&Conversation) -> bool + Sync),
    ) -> Fut<'a, Result<Vec<Conversation>, StanzaError>> {
        Box::pin(async move {
            let chats = self.complete_summary(1).await?;
            let all = self.select(chats, ConversationPage::ALL, is_listed).await;
            all.map_err(|error| stanza_error(&error))
        })
    }

    fn is_blocked(&self, conversation: &Conversation) -> bool {
        self.account.hides_author(None, &conversation.peer.jid())
    }

    fn find_within<'a>(
        &'a self,
        rounds: usize,
        peer: &'a BareJid,
    ) -> Fut<'a, Result<Option<Conversation>, StanzaError>> {
        Box::pin(async move {
            let found = if self.router.has_rooms_at(peer.domain()) {
                self.find_room(peer).await
            } else {
                let chats = self.complete_summary(rounds).await?;
                self.find_chat(chats, peer).await
            };
            found.map_err(|error| stanza_error(&error))
        })
    }

    async fn complete_summary(&self, rounds: usize) -> Result<Summary, StanzaError> {
        for _ in 0..rounds {
            if let Some(summary) = self.summary().await.map_err(|error| stanza_error(&error))? {
                return Ok(summary);
            }
        }
        Err(retry_later_error()
            .with_text("the inbox is still being built from a large archive; try again"))
    }

    /// Returns the JID of the archive that contains a conversation.
    pub(super) fn archive_jid<'a>(&'a self, conversation: &'a Conversation) -> &'a BareJid {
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
