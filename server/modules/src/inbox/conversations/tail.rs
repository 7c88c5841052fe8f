//! Reads a conversation backwards from its end, to find its last message and count the unread ones.

use std::collections::BTreeMap;

use meerkat_services::conversation::reference::Reference;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{AccountNumber, MessageId, RemoteJidHash, StoreError, StoredMessage};
use xmpp_core::{BareJid, Jid, Stanza, ns};

use super::Conversations;
use super::activity::Activity;
use super::light_notifications::is_notice;
use super::summary::UnsavedWork;
use crate::inbox::read_position::ReadPosition;
use crate::inbox::replay::{Event, EventKind, Replay};
use crate::muc::log::Message;
use crate::muc::record::ReadableRoom;

/// Page sizes for reading a room's archive. Most of its stanzas can be other members' markers.
pub const ROOM_PAGES: [usize; 7] = [4, 96, 100, 200, 200, 200, 200];
/// The count at which a room's archive is not read further.
pub const MAX_ROOM_UNREAD: u64 = 100;
/// The number of a room's stanzas among which the original of a correction is searched.
const ROOM_REFERENCES: usize = 100;
/// Page sizes for a one-to-one chat, when a marker or an edit must be matched with its message.
pub const CHAT_PAGES: [usize; 7] = [4, 16, 180, 200, 200, 200, 200];

/// The end of a conversation in an archive.
pub struct Tail<'a> {
    owner: &'a BareJid,
    archive: AccountNumber,
    filter: ArchiveFilter,
    pages: &'a [usize],
    /// Messages up to this one are known to be read.
    read_to: MessageId,
    /// Whether blocks of real JIDs apply, in a room.
    applies_blocks: bool,
}

impl Tail<'_> {
    /// Selects a room's archive up to `through`, or to its end.
    pub fn of_room(
        room: &ReadableRoom,
        through: Option<MessageId>,
        read_to: MessageId,
    ) -> Tail<'_> {
        Tail {
            owner: &room.jid,
            archive: room.number,
            applies_blocks: room.applies_blocks,
            filter: ArchiveFilter {
                before: through.map(|through| MessageId(through.0 + 1)),
                ..ArchiveFilter::default()
            },
            pages: &ROOM_PAGES,
            read_to,
        }
    }
}

impl Conversations<'_> {
    /// Converts an entry of the account's own archive into the peer's JID and an event.
    pub(super) fn chat_event(&self, saved: &StoredMessage) -> Option<(BareJid, Event)> {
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

    pub(super) fn room_event(
        &self,
        saved: &StoredMessage,
        room: AccountNumber,
        applies_blocks: bool,
    ) -> Option<Event> {
        let Message { stanza, sender, .. } = Message::read(saved, room, self.router)?;
        // The author of a notification is the room, not the user who caused it.
        let author = stanza
            .from
            .as_ref()
            .filter(|from| from.is_bare())
            .unwrap_or(&sender)
            .bare();
        let is_own = author == self.account.jid;
        let is_from_occupant = stanza.from.as_ref().is_some_and(Jid::is_full);
        if self.account.denies_stanza(None, &stanza)
            || (applies_blocks && is_from_occupant && self.account.hides_author(None, &sender))
        {
            return None;
        }
        let mut event = Event::of(saved.id, saved.time, &stanza, author, is_own)?;
        if is_notice(&stanza, &self.account.jid) {
            event.kind = EventKind::Notice;
        }
        Some(event)
    }

    pub(super) fn chat_tail(
        &self,
        peer: &BareJid,
        through: MessageId,
        read_to: MessageId,
    ) -> Tail<'_> {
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
            applies_blocks: false,
        }
    }

    /// Reads backwards until the last message and all unread ones are known. The flag is false if
    /// the pages end first.
    pub(super) async fn replay(&self, tail: Tail<'_>) -> Result<(Replay, bool), StoreError> {
        let Tail {
            owner,
            archive,
            mut filter,
            pages,
            read_to,
            applies_blocks,
        } = tail;
        let ids = self.router.stanza_ids();
        let mut former_ids = BTreeMap::new();
        let mut events = Vec::new();
        let mut replay = Replay::default();
        let mut is_complete = false;
        let (mut scanned, mut is_last_provisional) = (0, false);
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
                    self.room_event(saved, archive, applies_blocks)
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
            scanned += page.len();
            if archive != self.account.number {
                let last = replay.last.unwrap_or_default().0;
                let mut newest = page.iter().filter(|saved| saved.id >= last);
                is_last_provisional |= newest.any(|saved| self.may_change_last(saved, archive));
            }
            let is_at_room_limit = archive != self.account.number
                && scanned >= ROOM_REFERENCES
                && (is_complete || replay.unread_after(read_to) >= MAX_ROOM_UNREAD);
            if is_at_room_limit || (is_complete && !replay.has_unresolved_after(read_to)) {
                break;
            }
        }
        if replay.last.is_none() {
            let notice = events
                .iter()
                .rfind(|event| matches!(event.kind, EventKind::Notice));
            replay.last = notice.map(|notice| (notice.id, notice.time));
            is_last_provisional |= notice.is_some();
        }
        (replay.scanned, replay.is_last_provisional) = (scanned, is_last_provisional);
        Ok((replay, is_complete))
    }

    /// A correction becomes a message when its original expires, and a block of a real JID applies
    /// only while the room shows that JID.
    fn may_change_last(&self, saved: &StoredMessage, room: AccountNumber) -> bool {
        match self.room_event(saved, room, true) {
            Some(event) => matches!(event.kind, EventKind::Reference(Reference::Correction(_))),
            None => self.room_event(saved, room, false).is_some(),
        }
    }

    /// Returns the unread count of a chat. The summary considers only the archive, so this applies
    /// the read position that was set outside it.
    pub(super) async fn unread_in_chat(
        &self,
        peer: &BareJid,
        activity: &mut Activity,
        position: ReadPosition,
        through: MessageId,
        unsaved: &mut UnsavedWork,
    ) -> Result<u64, StoreError> {
        let position = position.as_of(activity.seen);
        let counted_to = position.counted_to();
        let unread = if activity.last <= counted_to {
            0
        } else if activity.unread == 0 || counted_to == MessageId(0) {
            activity.unread
        } else if let Some((_, unread)) = activity.counted.filter(|(at, _)| *at == counted_to) {
            unread
        } else {
            let since_mark = activity
                .received
                .saturating_sub(position.mark.map_or(0, |mark| mark.received));
            let unread = match self
                .replay(self.chat_tail(peer, through, counted_to))
                .await?
            {
                (replay, true) => replay.unread_after(counted_to),
                (_, false) => activity.unread.min(since_mark),
            };
            activity.counted = Some((counted_to, unread));
            unsaved.add_replay();
            unread
        };
        Ok(position.marked_unread() + unread)
    }
}
