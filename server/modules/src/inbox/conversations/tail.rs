//! Reads a conversation backwards from its end, to find its last message and count the unread ones.

use std::iter::repeat;

use meerkat_base::time::Millis;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, RemoteJidHash, StoreError};
use xmpp_core::BareJid;

use super::activity::Activity;
use super::rows::Row;
use super::shared_scan::SharedScan;
use super::summary::UnsavedWork;
use super::tail_reader::TailReader;
use super::{Conversations, ReadError};
use crate::inbox::read_position::ReadPosition;
use crate::inbox::replay::{EventKind, Replay};
use crate::muc::record::ReadableRoom;

/// The count at which a room's archive is not read further.
pub const MAX_ROOM_UNREAD: u64 = 100;
/// The numbers of messages among which a reference is resolved.
const ROOM_REFERENCES: usize = 100;
pub const CHAT_REFERENCES: usize = 1_000;
/// The number of stanzas in each read after the first few.
pub const PAGE: usize = 200;

/// The end of a conversation in an archive.
#[derive(Clone, Copy)]
pub struct Tail<'a> {
    pub peer: &'a BareJid,
    /// `None` for a chat.
    pub room: Option<&'a ReadableRoom>,
    /// The last stanza to read, if not the newest.
    pub through: Option<MessageId>,
    /// The scan that a chat shares with others.
    pub shared: Option<&'a SharedScan>,
}

impl Tail<'_> {
    pub fn of_room(room: &ReadableRoom, through: Option<MessageId>) -> Tail<'_> {
        Tail {
            peer: &room.jid,
            room: Some(room),
            through,
            shared: None,
        }
    }

    pub fn of_chat(peer: &BareJid, through: Option<MessageId>) -> Tail<'_> {
        Tail {
            peer,
            room: None,
            through,
            shared: None,
        }
    }
}

/// The state of a conversation, as a replay has found it.
#[derive(Clone, Copy)]
pub struct TailState {
    pub activity: Activity,
    /// Whether expiry or a room's anonymity can make another message the last one.
    pub is_last_provisional: bool,
}

impl Conversations<'_> {
    /// Computes the state of a conversation from its archive alone. The flag is false if the count
    /// has stopped at a limit.
    pub(super) async fn replay_state(
        &self,
        tail: Tail<'_>,
        position: ReadPosition,
    ) -> Result<(TailState, bool), ReadError> {
        let since = tail.room.map_or(MessageId(0), |room| room.since);
        // The replay may cancel an "unread" mark, so it must not stop at one.
        let read_to = since.max(position.as_of(Millis::MAX).counted_to());
        let (replay, is_complete) = self.replay(tail, read_to).await?;
        let position = position.as_of(replay.seen);
        let unread = replay.unread_after(since.max(position.counted_to()));
        let max = tail.room.map_or(u64::MAX, |_| MAX_ROOM_UNREAD);
        let (last, time) = replay.last.unwrap_or_default();
        let activity = Activity {
            last,
            time,
            unread: position.marked_unread() + unread.min(max),
            correction: replay.correction,
            ..Activity::default()
        };
        let state = TailState {
            activity,
            is_last_provisional: replay.is_last_provisional,
        };
        Ok((state, is_complete))
    }

    /// Reads backwards until the last message and all unread ones are known. Those up to `read_to`
    /// are known to be read. The flag is false if a limit is reached first.
    pub(super) async fn replay(
        &self,
        tail: Tail<'_>,
        read_to: MessageId,
    ) -> Result<(Replay, bool), ReadError> {
        let archive = tail.room.map_or(self.account.number, |room| room.number);
        let applies_blocks = tail.room.is_some_and(|room| room.applies_blocks);
        let has_position = read_to > tail.room.map_or(MessageId(0), |room| room.since);
        let first_pages = if has_position { [4, 96] } else { [20, 80] };
        let ids = self.router.stanza_ids();
        let mut reader = TailReader::new(self, tail.peer, archive, tail.through);
        reader.shared = tail.shared;
        let (mut events, mut replay) = (Vec::new(), Replay::default());
        let mut is_complete = false;
        // A correction becomes a message when its original expires, and a block of a real JID
        // applies only while the room shows that JID.
        let mut newest_provisional = None;
        for limit in first_pages.into_iter().chain(repeat(PAGE)) {
            let mut earlier = Vec::new();
            for row in reader.next(limit).await? {
                let (event, is_from_blocked) = match row {
                    Row::Shown(event) => (event, false),
                    Row::FromBlocked(event) => (event, true),
                    Row::Irrelevant | Row::Denied => continue,
                };
                if is_from_blocked || event.entry.corrects().is_some() {
                    newest_provisional = newest_provisional.max(Some(event.id));
                }
                if !(is_from_blocked && applies_blocks) {
                    earlier.push(event);
                }
            }
            if !earlier.is_empty() || reader.is_at_start {
                events.splice(..0, earlier);
                replay = Replay::of(&events, reader.is_at_start, |id| {
                    ids.decode(archive, id)
                        .or_else(|| reader.former_ids.get(id).copied())
                });
            }
            is_complete = reader.is_at_start
                || (replay.last.is_some() && reader.has_reached(read_to.max(replay.read_to)));
            let is_at_limit = match tail.room {
                Some(_) => {
                    reader.messages >= ROOM_REFERENCES
                        && (is_complete || replay.unread_after(read_to) >= MAX_ROOM_UNREAD)
                }
                None => reader.messages >= CHAT_REFERENCES,
            };
            let is_resolved = is_complete && !replay.has_unresolved_after(read_to);
            if is_at_limit || is_resolved || !reader.has_more() {
                break;
            }
        }
        reader.finish().await?;
        replay.is_last_provisional = newest_provisional >= Some(replay.last.unwrap_or_default().0);
        if replay.last.is_none() {
            let notice = events
                .iter()
                .rfind(|event| matches!(event.kind, EventKind::Notice));
            replay.last = notice.map(|notice| (notice.id, notice.time));
            replay.is_last_provisional |= notice.is_some();
        }
        Ok((replay, is_complete))
    }

    /// Drops a published position that names no stanza of this chat (XEP-0490 section 5.1). All
    /// chats share an archive, so the ID alone does not show that.
    pub(super) async fn check_position(
        &self,
        peer: &BareJid,
        position: ReadPosition,
        known: &Activity,
    ) -> Result<ReadPosition, StoreError> {
        let counted = known.counted.map(|(at, _)| at);
        let checked = [
            Some(MessageId(0)),
            Some(known.last),
            known.correction,
            counted,
        ];
        if checked.contains(&Some(position.displayed)) {
            return Ok(position);
        }
        let filter = ArchiveFilter {
            with: Some(RemoteJidHash::of(peer)),
            ids: Some(vec![position.displayed]),
            ..ArchiveFilter::default()
        };
        let store = self.router.store();
        let found = store.archived(self.account.number, &filter, PageEnd::Oldest, 1);
        Ok(if found.await?.is_empty() {
            position.without_displayed()
        } else {
            position
        })
    }

    /// Returns the unread count of a chat. The summary considers only the archive, so this applies
    /// the read position that was set outside it, and the expiry of messages before `oldest`.
    pub(super) async fn unread_in_chat(
        &self,
        peer: &BareJid,
        activity: &mut Activity,
        position: ReadPosition,
        oldest: MessageId,
        through: MessageId,
        unsaved: &mut UnsavedWork,
    ) -> Result<u64, ReadError> {
        let position = position.as_of(activity.seen);
        let counted_to = position.counted_to().max(activity.expired_to(oldest));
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
            let tail = Tail::of_chat(peer, Some(through));
            let unread = match self.replay(tail, counted_to).await? {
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
