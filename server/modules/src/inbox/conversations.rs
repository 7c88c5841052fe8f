//! Derives conversations from MAM archives.
//!
//! The account's own archive is summarized in one item, which every read updates. The summary
//! depends only on the archive, so it does not matter which node writes it last. A room's archive
//! is read backwards from its end. The user's settings are stored in one item per conversation.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use meerkat_base::time::Millis;
use meerkat_router::account_cache::AccountInfo;
use meerkat_router::{Router, retry_later_error, stanza_error};
use meerkat_services::archive::former_ids::IdLookup;
use meerkat_services::archive::reference::Reference;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::inbox::{CONVERSATION_SETTINGS, ConversationSettings, ReadMark};
use meerkat_storage::records::{decode, encode};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoreError, StoredMessage, Write};
use serde::{Deserialize, Serialize};
use xmpp_core::{BareJid, Element, Jid, Stanza, StanzaError, ns};

use super::read_position::{DisplayedMarks, ReadPosition};
use super::replay::{Event, EventKind, Replay};
use crate::muc::log::Message;
use crate::muc::record::rooms_of;

pub const INBOX: &str = "inbox";
pub const ARCHIVE: &str = "archive";
pub const BIN: &str = "bin";
/// The box of a conversation that was deleted from the bin.
pub const DELETED: &str = "";
/// The key of the settings for conversations that have none of their own. Only an import sets it.
pub const OTHER_PEERS: &str = "";

const SUMMARY: &str = "inbox";
pub const COLLECTION_BYTES: u64 = 16 << 20;
/// Maximum number of one-to-one conversations in a summary. The oldest are evicted.
const CONVERSATIONS: usize = 5_000;
/// Messages per archive page, and the maximum number of pages per request.
const CHUNK: usize = 200;
const CHUNKS: usize = 500;
/// Page sizes for reading a room's archive. Their sum caps the unread count.
const ROOM_PAGES: [usize; 2] = [4, 96];
/// Page sizes for a one-to-one chat, when a marker or an edit must be matched with its message.
const CHAT_PAGES: [usize; 6] = [16, 184, 200, 200, 200, 200];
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

#[derive(Default, Serialize, Deserialize)]
struct Summary {
    /// The last message that the summary includes.
    through: MessageId,
    peers: BTreeMap<BareJid, Activity>,
}

#[derive(Default, Serialize, Deserialize)]
struct Activity {
    last: MessageId,
    time: Millis,
    received: u64,
    unread: u64,
    /// The time at which the account last sent or displayed a message.
    seen: Millis,
    /// The latest correction of the last message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    correction: Option<MessageId>,
    /// The newest correction that no [`Replay`] has resolved yet.
    #[serde(skip)]
    pending: MessageId,
}

/// The end of a conversation in an archive.
struct Tail<'a> {
    owner: &'a BareJid,
    archive: AccountNumber,
    filter: ArchiveFilter,
    pages: &'a [usize],
    /// Messages up to this one are known to be read.
    read_to: MessageId,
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

impl Activity {
    /// Applies the next event. Returns true if it refers to an earlier message, which only a
    /// [`Replay`] can resolve.
    fn add(&mut self, event: &Event) -> bool {
        match &event.kind {
            EventKind::Message | EventKind::Tombstone => {
                self.last = event.id;
                self.time = event.time;
                self.correction = None;
                if event.is_own {
                    self.unread = 0;
                    self.seen = event.time;
                } else {
                    self.received += 1;
                    self.unread += u64::from(matches!(event.kind, EventKind::Message));
                }
                false
            }
            EventKind::Reference(Reference::Correction(_)) => {
                self.pending = event.id;
                true
            }
            EventKind::Reference(Reference::Retraction(_)) => true,
            EventKind::Reference(Reference::Displayed(_) | Reference::Reaction(_)) => {
                if event.is_own {
                    self.seen = event.time;
                }
                event.is_own && self.unread > 0
            }
        }
    }

    /// Applies a replay of all unread messages. The events after `counted_to` were added since the
    /// previous replay.
    fn resolve(&mut self, replay: &Replay, read_to: MessageId, counted_to: MessageId) {
        let orphans = replay.orphans_after(counted_to);
        self.received += orphans;
        self.unread = (self.unread + orphans).min(replay.unread_after(read_to));
        self.seen = self.seen.max(replay.seen);
        (self.last, self.time) = (self.last, self.time).max(replay.last.unwrap_or_default());
    }

    /// Returns the newest stanza that the inbox may show. A correction outlives its original in the
    /// archive.
    fn newest(&self) -> MessageId {
        self.correction.unwrap_or(self.last).max(self.pending)
    }

    fn into_conversation(
        self,
        peer: BareJid,
        archive: AccountNumber,
        since: MessageId,
        settings: ConversationSettings,
    ) -> Option<Conversation> {
        let Activity {
            last,
            time,
            received,
            unread,
            correction,
            ..
        } = self;
        let is_kept = |(name, until): &(String, MessageId)| {
            *until >= last || ![ARCHIVE, BIN, DELETED].contains(&name.as_str())
        };
        let box_name = settings
            .moved_to
            .clone()
            .filter(is_kept)
            .map_or(INBOX.to_owned(), |(name, _)| name);
        (last > MessageId(0) && box_name != DELETED).then_some(Conversation {
            peer,
            archive,
            last,
            shown: correction.unwrap_or(last),
            time,
            unread,
            box_name,
            settings,
            received,
            since,
        })
    }
}

impl Conversations<'_> {
    /// Returns all conversations, or only the one with the given peer.
    pub async fn read(&self, only: Option<&BareJid>) -> Result<Vec<Conversation>, StanzaError> {
        let summary = self.summary().await.map_err(|error| stanza_error(&error))?;
        let summary = summary.ok_or_else(|| {
            retry_later_error()
                .with_text("the inbox is still being built from a large archive; try again")
        })?;
        self.with_rooms(summary, |peer| only.is_none_or(|only| only == peer))
            .await
            .map_err(|error| stanza_error(&error))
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
        for (number, room, member) in rooms_of(store, &self.account.jid).await? {
            if is_wanted(&room) {
                let settings = settings_of(&room);
                let archive = self.lookup(&room, number);
                let position = synchronized.position(&room, archive, settings.read).await?;
                let activity = self
                    .activity_in(&room, number, member.since, position)
                    .await?;
                all.extend(activity.into_conversation(room, number, member.since, settings));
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

    /// Updates and returns the summary. Returns `None` if there are more new messages than one
    /// request may read.
    async fn summary(&self) -> Result<Option<Summary>, StoreError> {
        let store = self.router.store();
        let own = self.account.number;
        let mut summary: Summary = store
            .item(own, SUMMARY, "")
            .await?
            .and_then(|value| decode(&value).ok())
            .unwrap_or_default();
        let before = (summary.through, summary.peers.len());
        let mut is_intact = false;
        let mut with_references = BTreeSet::new();
        for _ in 0..CHUNKS {
            let page = store
                .archived(
                    own,
                    &ArchiveFilter {
                        after: Some(summary.through),
                        ..ArchiveFilter::default()
                    },
                    PageEnd::Oldest,
                    CHUNK,
                )
                .await?;
            for saved in &page {
                summary.through = saved.id;
                let Some((peer, event)) = self.chat_event(saved) else {
                    continue;
                };
                if summary.peers.entry(peer.clone()).or_default().add(&event) {
                    with_references.insert(peer);
                }
            }
            is_intact = page.len() < CHUNK;
            if is_intact {
                break;
            }
        }
        // A conversation expires with its last message.
        let oldest = store
            .archived(own, &ArchiveFilter::default(), PageEnd::Oldest, 1)
            .await?
            .first()
            .map_or(MessageId(u64::MAX), |saved| saved.id);
        let mut lasts: Vec<MessageId> = summary.peers.values().map(Activity::newest).collect();
        lasts.sort_unstable();
        let min = lasts
            .iter()
            .rev()
            .nth(CONVERSATIONS - 1)
            .map_or(oldest, |last| oldest.max(*last));
        summary.peers.retain(|peer, activity| {
            activity.newest() >= min && !self.router.has_rooms_at(peer.domain())
        });
        for peer in with_references {
            let Some(activity) = summary.peers.get_mut(&peer) else {
                continue;
            };
            // If no message is unread, only the last one and its corrections matter.
            let read_to = if activity.unread == 0 {
                activity.last
            } else {
                MessageId(0)
            };
            let (replay, is_complete) = self
                .replay(self.chat_tail(&peer, summary.through, read_to))
                .await?;
            activity.correction = replay.correction;
            activity.pending = MessageId(0);
            if is_complete {
                activity.resolve(&replay, read_to, before.0);
            }
            if activity.newest() < oldest {
                summary.peers.remove(&peer);
            }
        }
        if before != (summary.through, summary.peers.len()) {
            self.write(SUMMARY, "", &summary).await?;
        }
        Ok(is_intact.then_some(summary))
    }

    /// Converts an entry of the account's own archive into the peer's JID and an event.
    fn chat_event(&self, saved: &StoredMessage) -> Option<(BareJid, Event)> {
        // Skip private MUC messages: an occupant JID does not identify a conversation.
        let stanza = Stanza::read(&saved.stanza)
            .ok()
            .filter(|stanza| !stanza.payload.has_ns(ns::MUC_USER))?;
        let or_own = |jid: &Option<Jid>| {
            jid.as_ref()
                .map_or_else(|| self.account.jid.clone(), Jid::bare)
        };
        let author = or_own(&stanza.from);
        let is_own = author == self.account.jid;
        let peer = if is_own {
            or_own(&stanza.to)
        } else {
            author.clone()
        };
        Some((
            peer,
            Event::of(saved.id, saved.time, &stanza, author, is_own)?,
        ))
    }

    fn room_event(&self, saved: &StoredMessage, room: AccountNumber) -> Option<Event> {
        let Message { stanza, sender, .. } = Message::read(saved, room, self.router)?;
        // The author of a notification is the room, not the user who caused it.
        let author = stanza
            .from
            .as_ref()
            .filter(|from| from.is_bare())
            .unwrap_or(&sender)
            .bare();
        let is_own = author == self.account.jid;
        Event::of(saved.id, saved.time, &stanza, author, is_own)
    }

    fn chat_tail(&self, peer: &BareJid, through: MessageId, read_to: MessageId) -> Tail<'_> {
        let before = Some(MessageId(through.0 + 1));
        let filter = ArchiveFilter {
            with: Some(RemoteJidHash::of(peer)),
            before,
            ..ArchiveFilter::default()
        };
        Tail {
            owner: &self.account.jid,
            archive: self.account.number,
            filter,
            pages: &CHAT_PAGES,
            read_to,
        }
    }

    /// Reads backwards until the last message and all unread ones are known. The flag is false if
    /// the pages end first.
    async fn replay(&self, tail: Tail<'_>) -> Result<(Replay, bool), StoreError> {
        let Tail {
            owner,
            archive,
            mut filter,
            pages,
            read_to,
        } = tail;
        let ids = self.router.stanza_ids();
        let mut former_ids = BTreeMap::new();
        let mut events = Vec::new();
        let mut replay = Replay::default();
        let mut is_complete = false;
        for &limit in pages {
            let page = self
                .router
                .store()
                .archived(archive, &filter, PageEnd::Newest, limit)
                .await?;
            let event = |saved| {
                if archive == self.account.number {
                    self.chat_event(saved).map(|(_, event)| event)
                } else {
                    self.room_event(saved, archive)
                }
            };
            events.splice(..0, page.iter().filter_map(event));
            for saved in &page {
                former_ids.extend(ids.former_id(owner, saved).map(|former| (former, saved.id)));
            }
            let is_intact = page.len() < limit;
            replay = Replay::of(&events, is_intact, |id| {
                ids.decode(archive, id)
                    .or_else(|| former_ids.get(id).copied())
            });
            filter.before = page.first().map(|oldest| oldest.id);
            let is_past_unread = filter.before <= Some(read_to.max(replay.read_to));
            is_complete = is_intact || (replay.last.is_some() && is_past_unread);
            if is_complete && !replay.has_unresolved_after(read_to) {
                break;
            }
        }
        Ok((replay, is_complete))
    }

    /// Returns the unread count of a chat. The summary considers only the archive, so this applies
    /// the read position that was set outside it.
    async fn unread_in_chat(
        &self,
        peer: &BareJid,
        activity: &Activity,
        position: ReadPosition,
        through: MessageId,
    ) -> Result<u64, StoreError> {
        let position = position.as_of(activity.seen);
        let counted_to = position.counted_to();
        let unread = if activity.last <= counted_to {
            0
        } else if activity.unread == 0 || counted_to == MessageId(0) {
            activity.unread
        } else {
            let since_mark = activity
                .received
                .saturating_sub(position.mark.map_or(0, |mark| mark.received));
            match self
                .replay(self.chat_tail(peer, through, counted_to))
                .await?
            {
                (replay, true) => replay.unread_after(counted_to),
                (_, false) => activity.unread.min(since_mark),
            }
        };
        Ok(position.marked_unread() + unread)
    }

    async fn activity_in(
        &self,
        owner: &BareJid,
        room: AccountNumber,
        since: MessageId,
        position: ReadPosition,
    ) -> Result<Activity, StoreError> {
        // The replay may cancel an "unread" mark, so it must not stop at one.
        let read_to = since.max(position.as_of(Millis::MAX).counted_to());
        let tail = Tail {
            owner,
            archive: room,
            filter: ArchiveFilter::default(),
            pages: &ROOM_PAGES,
            read_to,
        };
        let (replay, _) = self.replay(tail).await?;
        let position = position.as_of(replay.seen);
        let unread =
            position.marked_unread() + replay.unread_after(since.max(position.counted_to()));
        let (last, time) = replay.last.unwrap_or_default();
        let Replay {
            seen, correction, ..
        } = replay;
        Ok(Activity {
            last,
            time,
            unread,
            seen,
            correction,
            ..Activity::default()
        })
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
