//! Computes a room's last message and unread count, from an earlier result where possible.

use meerkat_base::time::Millis;
use meerkat_services::conversation::reference::Reference;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoreError};

use super::Conversations;
use super::activity::Activity;
use super::tail::{MAX_ROOM_UNREAD, ROOM_PAGES, Tail};
use crate::inbox::read_position::ReadPosition;
use crate::inbox::replay::EventKind;
use crate::muc::record::ReadableRoom;

/// The most stanzas that are added to a room's known state without a replay.
const MAX_NEW_STANZAS: usize = 50;

/// The state of a room, with the fields of its replay that limit its reuse.
#[derive(Clone, Copy)]
pub struct RoomState {
    pub activity: Activity,
    pub scanned: usize,
    pub is_last_provisional: bool,
}

impl Conversations<'_> {
    /// Adds a room's stanzas after `after` to its state at that point. Returns `None` if that needs
    /// a replay.
    pub(super) async fn continue_room(
        &self,
        room: &ReadableRoom,
        position: ReadPosition,
        known: RoomState,
        after: MessageId,
        through: MessageId,
    ) -> Result<Option<RoomState>, StoreError> {
        if position.marked_unread() > 0 || room.since.max(position.counted_to()) > after {
            return Ok(None);
        }
        let filter = ArchiveFilter {
            after: Some(after),
            before: Some(MessageId(through.0 + 1)),
            ..ArchiveFilter::default()
        };
        let store = self.router.store();
        let page = store
            .archived(room.number, &filter, PageEnd::Oldest, MAX_NEW_STANZAS)
            .await?;
        let (mut activity, scanned) = (known.activity, known.scanned + page.len());
        // The result must not include stanzas that a replay would not reach.
        if page.last().is_none_or(|last| last.id != through) || scanned > ROOM_PAGES.iter().sum() {
            return Ok(None);
        }
        for saved in &page {
            // Any other stanza, even a hidden one, may have changed an earlier message.
            let event =
                self.room_event(saved, room.number, true)
                    .filter(|event| match event.kind {
                        EventKind::Message | EventKind::Reference(Reference::Displayed(_)) => true,
                        EventKind::Notice => {
                            activity.last > MessageId(0) && !known.is_last_provisional
                        }
                        _ => false,
                    });
            if event.is_none_or(|event| activity.add(&event)) {
                return Ok(None);
            }
        }
        activity.unread = activity.unread.min(MAX_ROOM_UNREAD);
        // Only chats count their messages.
        activity.received = 0;
        Ok(Some(RoomState {
            activity,
            scanned,
            is_last_provisional: known.is_last_provisional && activity.last <= after,
        }))
    }

    /// Replays a room's archive up to `through`, or to its end.
    pub(super) async fn replay_room(
        &self,
        room: &ReadableRoom,
        position: ReadPosition,
        through: Option<MessageId>,
    ) -> Result<RoomState, StoreError> {
        let since = room.since;
        // The replay may cancel an "unread" mark, so it must not stop at one.
        let read_to = since.max(position.as_of(Millis::MAX).counted_to());
        let tail = Tail::of_room(room, through, read_to);
        let (replay, _) = self.replay(tail).await?;
        let position = position.as_of(replay.seen);
        let unread = replay.unread_after(since.max(position.counted_to()));
        let unread = position.marked_unread() + unread.min(MAX_ROOM_UNREAD);
        let (last, time) = replay.last.unwrap_or_default();
        let activity = Activity {
            last,
            time,
            unread,
            correction: replay.correction,
            ..Activity::default()
        };
        Ok(RoomState {
            activity,
            scanned: replay.scanned,
            is_last_provisional: replay.is_last_provisional,
        })
    }
}
