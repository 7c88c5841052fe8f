//! Computes a room's last message and unread count from an earlier result.

use meerkat_services::conversation::reference::Reference;
use meerkat_storage::archive::{ArchiveFilter, PageEnd};
use meerkat_storage::{MessageId, StoreError};

use super::Conversations;
use super::rows::Row;
use super::tail::{MAX_ROOM_UNREAD, TailState};
use crate::inbox::read_position::ReadPosition;
use crate::inbox::replay::EventKind;
use crate::muc::record::ReadableRoom;

/// The most stanzas that are added to a room's known state without a replay.
const MAX_NEW_STANZAS: usize = 200;

impl Conversations<'_> {
    /// Adds a room's stanzas after `after` to its state at that point. Returns `None` if that needs
    /// a replay.
    pub(super) async fn continue_room(
        &self,
        room: &ReadableRoom,
        position: ReadPosition,
        known: TailState,
        after: MessageId,
        through: MessageId,
    ) -> Result<Option<TailState>, StoreError> {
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
        if page.last().is_none_or(|last| last.id != through) {
            return Ok(None);
        }
        let mut activity = known.activity;
        for saved in &page {
            // Any other stanza, even a hidden one, may have changed an earlier message.
            let needs_replay = match self.row(saved, room.number) {
                Row::Irrelevant => false,
                Row::Denied | Row::FromBlocked(_) => true,
                Row::Shown(event) => match event.kind {
                    EventKind::Message | EventKind::Reference(Reference::Displayed(_)) => {
                        activity.add(&event)
                    }
                    EventKind::Notice => activity.last == MessageId(0) || known.is_last_provisional,
                    _ => true,
                },
            };
            if needs_replay {
                return Ok(None);
            }
        }
        activity.unread = activity.unread.min(MAX_ROOM_UNREAD);
        // Only chats count their messages.
        activity.received = 0;
        Ok(Some(TailState {
            activity,
            is_last_provisional: known.is_last_provisional && activity.last <= after,
        }))
    }
}
