//! Derives conversations from MAM archives.
//!
//! The account's own archive is summarized (`summary`), and a room's archive is read from its end
//! (`tail`). The user's settings are stored in one item per conversation.

mod activity;
mod summary;
mod tail;

use std::collections::BTreeMap;
use std::sync::Arc;

use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, ReadMark};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{AccountNumber, MessageId, StoreError, StoredMessage, Write};
use serde::Serialize;
use xmpp_core::{BareJid, Element, Stanza, StanzaError};

use super::read_position::DisplayedMarks;
use crate::muc::log::Message;
use crate::muc::record::readable_rooms_of;
use summary::Summary;

pub const INBOX: &str = "inbox";
pub const ARCHIVE: &str = "archive";
pub const BIN: &str = "bin";
/// The box of a conversation that was deleted from the bin.
pub const DELETED: &str = "";
/// The key of the settings for conversations that have none of their own. Only an import sets it.
pub const OTHER_PEERS: &str = "";

pub const COLLECTION_BYTES: u64 = 16 << 20;
const LIGHT_AFFILIATIONS: &str = "urn:xmpp:muclight:0#affiliations";

pub struct Conversation {
    pub peer: BareJid,
    /// The archive that contains the last message.
    pub archive: AccountNumber,
    pub last: MessageId,
    /// The last message, or its latest correction.
    pub shown: MessageId,
    pub time: Millis,
    pub unread: u64,
    pub box_name: String,
    pub settings: ConversationSettings,
    /// Total number of messages received from the peer.
    received: u64,
    /// In a room, the newest message before the account became a member.
    since: MessageId,
}

pub struct Conversations<'a> {
    pub account: &'a AccountInfo,
    pub router: &'a Arc<Router>,
}

impl Conversation {
    pub fn move_to(&mut self, box_name: &str) {
        self.box_name = box_name.to_owned();
        self.settings.moved_to = Some((box_name.to_owned(), self.last));
    }

    pub fn set_read(&mut self, is_read: bool, time: Millis) {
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
    pub async fn list(&self) -> Result<Vec<Conversation>, StanzaError> {
        let mut all = self.read(None).await?;
        all.retain(|conversation| !self.account.hides_author(None, &conversation.peer.jid()));
        Ok(all)
    }

    /// Returns all conversations, or only the one with the given peer.
    pub fn read<'a>(
        &'a self,
        only: Option<&'a BareJid>,
    ) -> Fut<'a, Result<Vec<Conversation>, StanzaError>> {
        Box::pin(async move {
            let summary = self.summary().await.map_err(|error| stanza_error(&error))?;
            let summary = summary.ok_or_else(|| {
                retry_later_error()
                    .with_text("the inbox is still being built from a large archive; try again")
            })?;
            self.with_rooms(summary, |peer| only.is_none_or(|only| only == peer))
                .await
                .map_err(|error| stanza_error(&error))
        })
    }

    async fn with_rooms(
        &self,
        summary: Summary,
        is_wanted: impl Fn(&BareJid) -> bool,
    ) -> Result<Vec<Conversation>, StoreError> {
        let store = self.router.store();
        let own = self.account.number;
        let settings: BTreeMap<_, _> = store
            .items(own, CONVERSATION_SETTINGS)
            .await?
            .into_iter()
            .collect();
        let settings_of = |peer: &BareJid| {
            settings
                .get(peer.as_str())
                .or_else(|| settings.get(OTHER_PEERS))
                .and_then(|value| decode::<ConversationSettings>(value).ok())
                .unwrap_or_default()
        };
        let synchronized = DisplayedMarks::read(store, &self.account.jid).await?;
        let mut all = Vec::new();
        for (peer, mut activity) in summary.peers {
            if is_wanted(&peer) {
                let settings = settings_of(&peer);
                let archive = self.lookup(&self.account.jid, own);
                let position = synchronized.position(&peer, archive, settings.read).await?;
                activity.unread = self
                    .unread_in_chat(&peer, &activity, position, summary.through)
                    .await?;
                all.extend(activity.into_conversation(peer, own, MessageId(0), settings));
            }
        }
        for room in readable_rooms_of(self.router, &self.account.jid).await? {
            if is_wanted(&room.jid) {
                let settings = settings_of(&room.jid);
                let archive = self.lookup(&room.jid, room.number);
                let position = synchronized
                    .position(&room.jid, archive, settings.read)
                    .await?;
                let activity = self.activity_in(&room, position).await?;
                all.extend(activity.into_conversation(room.jid, room.number, room.since, settings));
            }
        }
        Ok(all)
    }

    fn lookup<'a>(&'a self, owner: &'a BareJid, number: AccountNumber) -> IdLookup<'a> {
        IdLookup {
            owner,
            number,
            router: self.router,
        }
    }

    /// Returns the stanza ID and the stanza of the message that the inbox shows.
    pub async fn last_message(
        &self,
        conversation: &Conversation,
    ) -> Result<Option<(String, Stanza)>, StanzaError> {
        let filter = ArchiveFilter {
            ids: Some(vec![conversation.shown]),
            ..ArchiveFilter::default()
        };
        let Some(saved) = self.oldest(conversation.archive, &filter).await? else {
            return Ok(None);
        };
        let id = |owner| {
            self.router
                .stanza_ids()
                .of(owner, conversation.archive, &saved)
        };
        if conversation.archive == self.account.number {
            let stanza = Stanza::read(&saved.stanza).ok();
            return Ok(stanza.map(|stanza| (id(&self.account.jid), stanza)));
        }
        let Some(message) = Message::read(&saved, conversation.archive, self.router) else {
            return Ok(None);
        };
        let mut stanza = message.stanza.with_to(self.account.jid.jid());
        if stanza.payload.has("x", LIGHT_AFFILIATIONS) {
            let filter = ArchiveFilter {
                after: Some(conversation.since),
                ..ArchiveFilter::default()
            };
            if self
                .oldest(conversation.archive, &filter)
                .await?
                .is_some_and(|first| first.id == saved.id)
            {
                keep_own_affiliation(&mut stanza, &self.account.jid);
            }
        }
        Ok(Some((id(&conversation.peer), stanza)))
    }

    async fn oldest(
        &self,
        archive: AccountNumber,
        filter: &ArchiveFilter,
    ) -> Result<Option<StoredMessage>, StanzaError> {
        let page = self
            .router
            .store()
            .archived(archive, filter, PageEnd::Oldest, 1)
            .await;
        Ok(page.map_err(|error| stanza_error(&error))?.pop())
    }

    pub async fn store_settings(&self, conversation: &Conversation) -> Result<(), StanzaError> {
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

/// MUC Light archives one notification with all affiliation changes, but sends a new member only
/// its own. The inbox shows the notification as the member received it.
fn keep_own_affiliation(stanza: &mut Stanza, account: &BareJid) {
    let Some(all) = stanza.payload.get("x", LIGHT_AFFILIATIONS) else {
        return;
    };
    let own = all
        .elements()
        .filter(|child| child.name() != "user" || child.content() == account.as_str());
    let own = Element::new("x", LIGHT_AFFILIATIONS).children(own.cloned());
    if own.find("user", LIGHT_AFFILIATIONS).is_some() {
        stanza
            .payload
            .retain(|child| child.ns != LIGHT_AFFILIATIONS);
        stanza.payload.push(&own);
    }
}
