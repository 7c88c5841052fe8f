//! Derives conversations from MAM archives.
//!
//! The account's own archive is summarized (`summary`), and a room's archive is read from its end
//! (`tail`) when it has changed (`room_summary`). The user's settings are stored in one item per
//! conversation (`preferences`). `listing` combines them. Until a large archive is summarized, a page
//! is read from its end too (`recent_chats`).

mod activity;
mod last_message;
mod light_notifications;
mod listing;
mod marking;
mod preferences;
mod recent_chats;
mod room_state;
mod room_summary;
mod rows;
mod shared_scan;
mod summary;
mod tail;
mod tail_reader;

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
use listing::Chats;
pub use listing::ConversationPage;

pub const INBOX: &str = "inbox";
pub const ARCHIVE: &str = "archive";
pub const BIN: &str = "bin";
/// The box of a conversation that was deleted from the bin.
pub const DELETED: &str = "";

pub const COLLECTION_BYTES: u64 = 16 << 20;
/// The number of times that an operator's request continues an unfinished read.
const OPERATOR_ROUNDS: usize = 10;
/// The largest page that is read without the summary of the chats.
const MAX_RECENT_PAGE: usize = 250;

#[derive(Debug, thiserror::Error)]
enum ReadError {
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The request has read as much as it may, and has stored its progress.
    #[error("the inbox is still being built from a large archive; try again")]
    Unfinished,
}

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
        self.read_all(&|one| !self.is_blocked(one)).await
    }

    /// Returns a page of the listed conversations outside the bin, for an operator.
    pub fn list_active(
        &self,
        page: ConversationPage,
    ) -> Fut<'_, Result<Vec<Conversation>, StanzaError>> {
        Box::pin(async move {
            let is_active = |one: &Conversation| one.box_name != BIN && !self.is_blocked(one);
            let is_small = page.limit <= MAX_RECENT_PAGE;
            let read = |round: usize| self.read_page(page, is_small && round == 0, &is_active);
            within(OPERATOR_ROUNDS, read).await
        })
    }

    /// Returns the conversation with `peer`, for an operator.
    pub async fn find(&self, peer: &BareJid) -> Result<Option<Conversation>, StanzaError> {
        self.find_within(OPERATOR_ROUNDS, peer).await
    }

    /// Returns the conversation with `peer`, for the account's own request.
    pub(super) async fn read(&self, peer: &BareJid) -> Result<Option<Conversation>, StanzaError> {
        self.find_within(1, peer).await
    }

    pub(super) fn read_all<'a>(
        &'a self,
        is_listed: &'a (dyn Fn(&Conversation) -> bool + Sync),
    ) -> Fut<'a, Result<Vec<Conversation>, StanzaError>> {
        Box::pin(within(1, move |_| {
            self.read_page(ConversationPage::ALL, false, is_listed)
        }))
    }

    fn read_page<'a>(
        &'a self,
        page: ConversationPage,
        is_summary_optional: bool,
        is_listed: &'a (dyn Fn(&Conversation) -> bool + Sync),
    ) -> Fut<'a, Result<Vec<Conversation>, ReadError>> {
        Box::pin(async move {
            let chats = if is_summary_optional {
                match self.optional_summary().await {
                    Err(ReadError::Unfinished) => Chats::Recent(self.recent_chats(page).await?),
                    summary => Chats::Summarized(summary?),
                }
            } else {
                Chats::Summarized(self.summary().await?)
            };
            self.select(chats, page, is_listed).await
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
        Box::pin(within(rounds, move |_| {
            if self.router.has_rooms_at(peer.domain()) {
                Box::pin(self.find_room(peer))
            } else {
                Box::pin(self.find_chat(peer))
            }
        }))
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

/// Repeats a read while it is unfinished. `read` gets the number of the round.
async fn within<'a, T>(
    rounds: usize,
    read: impl Fn(usize) -> Fut<'a, Result<T, ReadError>>,
) -> Result<T, StanzaError> {
    for round in 0..rounds {
        match read(round).await {
            Ok(result) => return Ok(result),
            Err(ReadError::Store(error)) => return Err(stanza_error(&error)),
            Err(ReadError::Unfinished) => {}
        }
    }
    Err(retry_later_error().with_text(ReadError::Unfinished.to_string()))
}
