//! Conversations out of archives.
//!
//! The account's own archive is summed up in one item, which each reading brings up to date: it follows from the archive
//! alone, so that it does not matter which of two nodes writes it last. A room's archive is read backwards from its end.
//! The user's own settings are an item for each conversation.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Jid, Stanza, StanzaError, ns};

use crate::accounts::AccountInfo;
use crate::muc::log::Message;
use crate::muc::record::rooms_of;
use crate::router::{Router, stanza_error, wait};
use crate::storage::archive::{End, Filter};
use crate::storage::inbox::{CONVERSATION_SETTINGS, ReadMark, Settings};
use crate::storage::records::{decode, encode};
use crate::storage::{AccountNumber, MessageId, Millis, StoreError, Write};

pub const INBOX: &str = "inbox";
pub const ARCHIVE: &str = "archive";
pub const BIN: &str = "bin";
/// The box of a conversation that was emptied out of the bin.
pub const DELETED: &str = "";

const SUMMARY: &str = "inbox";
const COLLECTION_BYTES: u64 = 16 << 20;
/// Conversations with accounts that are remembered; the oldest go.
const CONVERSATIONS: usize = 5_000;
/// Messages that are read at a time, and pages of them for one request.
const CHUNK: usize = 200;
const CHUNKS: usize = 500;
/// Messages of a room that are looked at: its unread ones are counted to here.
const ROOM_PAGES: [usize; 2] = [4, 96];

pub struct Conversation {
    pub peer: BareJid,
    /// The archive that has its last message.
    pub archive: AccountNumber,
    pub last: MessageId,
    pub time: Millis,
    pub unread: u64,
    pub box_name: String,
    pub settings: Settings,
    /// Messages from the peer, ever.
    received: u64,
}

#[derive(Default, Serialize, Deserialize)]
struct Summary {
    /// The last message that it has taken in.
    through: MessageId,
    peers: BTreeMap<BareJid, Activity>,
}

#[derive(Default, Serialize, Deserialize)]
struct Activity {
    last: MessageId,
    time: Millis,
    received: u64,
    unread: u64,
    /// When the account wrote or displayed something last.
    seen: Millis,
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
        self.settings.read =
            Some(ReadMark { time, last: self.last, received: self.received, unread: self.unread });
    }
}

impl Activity {
    /// Takes in the next message. An own message or marker shows that all before it were read (XEP-0430 section 4).
    fn add(&mut self, id: MessageId, time: Millis, stanza: &Stanza, is_own: bool) {
        let has = |name, namespace| stanza.payload.has(name, namespace);
        let is_said = has("body", ns::CLIENT) || stanza.payload.has_ns(ns::ENCRYPTION);
        if is_said {
            (self.last, self.time) = (id, time);
        }
        if is_said && !is_own {
            self.received += 1;
            self.unread += 1;
        } else if is_own
            && (is_said || has("displayed", ns::CHAT_MARKERS) || has("acknowledged", ns::CHAT_MARKERS))
        {
            (self.unread, self.seen) = (0, time);
        }
    }

    fn into_conversation(
        self,
        peer: BareJid,
        archive: AccountNumber,
        settings: Settings,
    ) -> Option<Conversation> {
        let Activity { last, time, received, .. } = self;
        let mark = settings.read.filter(|mark| mark.time >= self.seen);
        let unread = mark.map_or(self.unread, |mark| mark.unread + received.saturating_sub(mark.received));
        let stays = |(name, until): &(String, MessageId)| {
            *until >= last || ![ARCHIVE, BIN, DELETED].contains(&name.as_str())
        };
        let box_name = settings.moved_to.clone().filter(stays).map_or(INBOX.to_owned(), |(name, _)| name);
        (last > MessageId(0) && box_name != DELETED).then_some(Conversation {
            peer,
            archive,
            last,
            time,
            unread,
            box_name,
            settings,
            received,
        })
    }
}

impl Conversations<'_> {
    /// All of them, or the one with this peer.
    pub async fn read(&self, only: Option<&BareJid>) -> Result<Vec<Conversation>, StanzaError> {
        let summary = self.summary().await.map_err(|error| stanza_error(&error))?;
        let summary =
            summary.ok_or_else(|| wait().with_text("a long archive is being summed up: ask again"))?;
        self.with_rooms(summary, |peer| only.is_none_or(|only| only == peer))
            .await
            .map_err(|error| stanza_error(&error))
    }

    async fn with_rooms(
        &self,
        summary: Summary,
        is_wanted: impl Fn(&BareJid) -> bool,
    ) -> Result<Vec<Conversation>, StoreError> {
        let (store, own) = (&*self.router.store, self.account.number);
        let settings: BTreeMap<_, _> = store.items(own, CONVERSATION_SETTINGS).await?.into_iter().collect();
        let settings_of = |peer: &BareJid| {
            settings.get(peer.as_str()).and_then(|value| decode::<Settings>(value).ok()).unwrap_or_default()
        };
        let peers = summary.peers.into_iter().filter(|(peer, _)| is_wanted(peer));
        let mut all: Vec<_> = peers
            .filter_map(|(peer, activity)| activity.into_conversation(peer.clone(), own, settings_of(&peer)))
            .collect();
        for (number, room, member) in rooms_of(store, &self.account.jid).await? {
            if is_wanted(&room) {
                let settings = settings_of(&room);
                let activity = self.activity_in(number, member.since, settings.read).await?;
                all.extend(activity.into_conversation(room, number, settings));
            }
        }
        Ok(all)
    }

    /// `None`: there is more to take in than one request may read.
    async fn summary(&self) -> Result<Option<Summary>, StoreError> {
        let (store, own) = (&self.router.store, self.account.number);
        let mut summary: Summary =
            store.item(own, SUMMARY, "").await?.and_then(|value| decode(&value).ok()).unwrap_or_default();
        let before = (summary.through, summary.peers.len());
        let mut is_whole = false;
        for _ in 0..CHUNKS {
            let page = store
                .archived(
                    own,
                    &Filter { after: Some(summary.through), ..Filter::default() },
                    End::Oldest,
                    CHUNK,
                )
                .await?;
            for saved in &page {
                summary.through = saved.id;
                // Private messages of rooms are with a nick, which is no address of a conversation.
                let Some(stanza) =
                    Stanza::read(&saved.stanza).ok().filter(|stanza| !stanza.payload.has_ns(ns::MUC_USER))
                else {
                    continue;
                };
                let is_own = stanza.from.as_ref().is_some_and(|from| from.bare() == self.account.jid);
                let peer = if is_own { &stanza.to } else { &stanza.from }
                    .as_ref()
                    .map_or(self.account.jid.clone(), Jid::bare);
                summary.peers.entry(peer).or_default().add(saved.id, saved.time, &stanza, is_own);
            }
            is_whole = page.len() < CHUNK;
            if is_whole {
                break;
            }
        }
        // A conversation goes with its last message.
        let oldest = store
            .archived(own, &Filter::default(), End::Oldest, 1)
            .await?
            .first()
            .map_or(MessageId(u64::MAX), |saved| saved.id);
        let mut lasts: Vec<MessageId> = summary.peers.values().map(|activity| activity.last).collect();
        lasts.sort_unstable();
        let least = lasts.iter().rev().nth(CONVERSATIONS - 1).map_or(oldest, |last| oldest.max(*last));
        summary
            .peers
            .retain(|peer, activity| activity.last >= least && !self.router.has_rooms_at(peer.domain()));
        if before != (summary.through, summary.peers.len()) {
            self.write(SUMMARY, "", &summary).await?;
        }
        Ok(is_whole.then_some(summary))
    }

    async fn activity_in(
        &self,
        room: AccountNumber,
        since: MessageId,
        mark: Option<ReadMark>,
    ) -> Result<Activity, StoreError> {
        let read_to = mark.map_or(since, |mark| mark.last.max(since));
        let mut messages = Vec::<Message>::new();
        let mut activity = Activity::default();
        for limit in ROOM_PAGES {
            let filter =
                Filter { before: messages.first().map(|message| message.mark.saved), ..Filter::default() };
            let page = self.router.store.archived(room, &filter, End::Newest, limit).await?;
            messages.splice(..0, page.iter().filter_map(|saved| Message::read(saved, room, self.router)));
            activity = Activity::default();
            for Message { mark, time, stanza, sender, .. } in &messages {
                let is_own =
                    sender.bare() == self.account.jid && stanza.from.as_ref().is_some_and(Jid::is_full);
                activity.add(mark.saved, *time, stanza, is_own);
                if mark.saved <= read_to {
                    (activity.unread, activity.received) = (0, 0);
                }
            }
            if page.len() < limit
                || (activity.last > MessageId(0) && (activity.seen > 0 || page[0].id <= read_to))
            {
                break;
            }
        }
        activity.received += mark.map_or(0, |mark| mark.received);
        Ok(activity)
    }

    pub async fn last_message(&self, conversation: &Conversation) -> Result<Option<Stanza>, StanzaError> {
        let filter = Filter { ids: Some(vec![conversation.last]), ..Filter::default() };
        let saved = self
            .router
            .store
            .archived(conversation.archive, &filter, End::Oldest, 1)
            .await
            .map_err(|error| stanza_error(&error))?;
        Ok(saved.first().and_then(|saved| match conversation.archive == self.account.number {
            true => Stanza::read(&saved.stanza).ok(),
            false => Some(
                Message::read(saved, conversation.archive, self.router)?
                    .stanza
                    .with_to(self.account.jid.jid()),
            ),
        }))
    }

    pub async fn store_settings(&self, conversation: &Conversation) -> Result<(), StanzaError> {
        self.write(CONVERSATION_SETTINGS, conversation.peer.as_str(), &conversation.settings)
            .await
            .map_err(|error| stanza_error(&error))
    }

    async fn write(&self, collection: &str, key: &str, value: &impl Serialize) -> Result<(), StoreError> {
        let owner = self.account.number;
        let collection = collection.to_owned();
        let key = key.to_owned();
        self.router
            .store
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
