//! The state of one conversation as far as its archive shows it.

use meerkat_base::time::Millis;
use meerkat_services::conversation::reference::Reference;
use meerkat_storage::inbox::ConversationSettings;
use meerkat_storage::{AccountNumber, MessageId};
use serde::{Deserialize, Serialize};
use xmpp_core::BareJid;
use xxhash_rust::xxh3::xxh3_64;

use super::{ARCHIVE, BIN, Conversation, DELETED, INBOX};
use crate::inbox::read_position::ReadPosition;
use crate::inbox::replay::{Event, EventKind, Replay};
use crate::muc::record::ReadableRoom;

#[derive(Clone, Copy, Default, Serialize, Deserialize)]
pub struct Activity {
    pub last: MessageId,
    pub time: Millis,
    pub received: u64,
    pub unread: u64,
    /// The time at which the account last sent or displayed a message.
    pub seen: Millis,
    /// The latest correction of the last message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub correction: Option<MessageId>,
    /// A read position and the number of unread messages after it, which spares a [`Replay`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counted: Option<(MessageId, u64)>,
    /// No unread message is older than this one. Once it has expired, `unread` may be too high.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_unread: Option<MessageId>,
    /// The start of the archive when corrections were last resolved, if any follow the last own
    /// message. A correction becomes a message when its original expires.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub resolved_from: Option<MessageId>,
    /// The newest correction that no [`Replay`] has resolved yet.
    #[serde(skip)]
    pub pending: MessageId,
    /// A hash of the `id` of the last message, if it was received. Most markers name that.
    #[serde(skip)]
    pub last_id: Option<u64>,
}

impl Activity {
    /// Applies the next event. Returns true if it refers to an earlier message, which only a
    /// [`Replay`] can resolve.
    pub fn add(&mut self, event: &Event) -> bool {
        self.counted = match &event.kind {
            _ if event.is_own => None,
            EventKind::Message => self
                .counted
                .map(|(position, unread)| (position, unread + 1)),
            EventKind::Reference(Reference::Correction(_) | Reference::Retraction(_)) => None,
            _ => self.counted,
        };
        match &event.kind {
            EventKind::Message | EventKind::Tombstone => {
                self.last = event.id;
                self.time = event.time;
                self.correction = None;
                let id = event.entry.sender_ids.first().filter(|_| !event.is_own);
                self.last_id = id.map(|id| xxh3_64(id.as_bytes()));
                if !event.is_own {
                    let is_message = matches!(event.kind, EventKind::Message);
                    if self.unread == 0 {
                        self.first_unread = Some(event.id);
                    }
                    self.received += 1;
                    self.unread += u64::from(is_message && !event.is_caused_by_account);
                } else if !event.entry.keeps_unread {
                    self.unread = 0;
                    self.seen = event.time;
                    self.first_unread = None;
                    self.resolved_from = None;
                }
                false
            }
            EventKind::Reference(Reference::Correction(_)) => {
                self.pending = event.id;
                true
            }
            EventKind::Notice => false,
            EventKind::Reference(Reference::Retraction(_)) => true,
            EventKind::Reference(Reference::Displayed(id) | Reference::Reaction(id)) => {
                if event.is_own {
                    self.seen = event.time;
                    if self.last_id == Some(xxh3_64(id.as_bytes())) {
                        self.unread = 0;
                    }
                }
                event.is_own && self.unread > 0
            }
        }
    }

    /// Applies a replay of all unread messages. The events after `counted_to` were added since the
    /// previous replay.
    pub fn resolve(&mut self, replay: &Replay, read_to: MessageId, counted_to: MessageId) {
        let orphans = replay.orphans_after(counted_to);
        self.received += orphans;
        self.unread = (self.unread + orphans).min(replay.unread_after(read_to));
        self.seen = self.seen.max(replay.seen);
        (self.last, self.time) = (self.last, self.time).max(replay.last.unwrap_or_default());
    }

    /// Returns whether a correction may have lost its original, now that the archive starts at
    /// `oldest`.
    pub fn may_have_new_orphans(&self, oldest: MessageId) -> bool {
        self.resolved_from.is_some_and(|start| start < oldest)
    }

    /// Returns the position up to which messages have expired, if some of them may be unread.
    pub fn expired_to(&self, oldest: MessageId) -> MessageId {
        match self.first_unread {
            Some(first) if first < oldest => MessageId(oldest.0 - 1),
            _ => MessageId(0),
        }
    }

    /// Returns the newest stanza that the inbox may show. A correction outlives its original in the
    /// archive.
    pub fn newest(&self) -> MessageId {
        self.correction.unwrap_or(self.last).max(self.pending)
    }

    pub fn into_conversation(
        self,
        peer: BareJid,
        archive: AccountNumber,
        room: Option<&ReadableRoom>,
        position: ReadPosition,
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
            since: room.map_or(MessageId(0), |room| room.since),
            shows_real_jids: room.is_none_or(|room| room.is_non_anonymous),
            position,
        })
    }
}
