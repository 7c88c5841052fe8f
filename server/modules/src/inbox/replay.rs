//! One account's view of the end of a conversation: its last message and its unread ones.
//!
//! A stanza that refers to an earlier message acts on that message. A correction replaces the text
//! of the last message, and counts as a new message if its original is not in the archive. A
//! retracted message is no longer unread. Another party's markers and reactions have no effect.

use meerkat_base::time::Millis;
use meerkat_services::conversation::reference::Reference;
use meerkat_services::conversation::{Author, Entry, EntryKind, Message, Timeline};
use meerkat_storage::MessageId;
use xmpp_core::{BareJid, Stanza};

/// An archived stanza, reduced to the parts that the inbox needs.
pub struct Event {
    pub id: MessageId,
    pub time: Millis,
    pub author: BareJid,
    /// Whether the owner of the inbox sent the stanza.
    pub is_own: bool,
    /// Whether the owner of the inbox caused the stanza, such as a room's notification of its own
    /// change. It is then never unread.
    pub is_caused_by_account: bool,
    pub kind: EventKind,
    pub entry: Entry,
}

pub enum EventKind {
    Message,
    /// A retracted message: it keeps its place, and is never unread.
    Tombstone,
    /// A MUC Light notification that does not name the account. It is never unread, and is shown
    /// only if the room has no message.
    Notice,
    Reference(Reference),
}

#[derive(Default)]
pub struct Replay {
    /// The last message and its time.
    pub last: Option<(MessageId, Millis)>,
    /// The latest correction of the last message.
    pub correction: Option<MessageId>,
    /// The account has read up to this message.
    pub read_to: MessageId,
    /// The time at which the account last sent a message or a marker.
    pub seen: Millis,
    /// Whether expiry or a room's anonymity can make another message the last one.
    pub is_last_provisional: bool,
    /// The newest correction whose original may be older than the events.
    unresolved: Option<MessageId>,
    /// Received corrections that take the place of their expired originals.
    orphans: Vec<MessageId>,
    /// Received messages that are not retracted.
    received: Vec<MessageId>,
}

impl EventKind {
    pub fn of(stanza: &Stanza) -> Option<EventKind> {
        EntryKind::of(stanza).map(EventKind::from)
    }
}

impl From<EntryKind> for EventKind {
    fn from(kind: EntryKind) -> EventKind {
        match kind {
            EntryKind::Message => EventKind::Message,
            EntryKind::Tombstone => EventKind::Tombstone,
            EntryKind::Reference(reference) => EventKind::Reference(reference),
        }
    }
}

impl Event {
    /// Creates an event. Returns `None` for a stanza that does not affect the inbox, such as a
    /// delivery receipt.
    pub fn of(
        id: MessageId,
        time: Millis,
        stanza: &Stanza,
        author: BareJid,
        is_own: bool,
    ) -> Option<Event> {
        let entry = Entry::of(id, time, stanza, Author::account(&author))?;
        Some(Event {
            id,
            time,
            author,
            is_own,
            is_caused_by_account: is_own,
            kind: entry.kind.clone().into(),
            entry,
        })
    }

    /// Returns false for another party's marker or reaction. The account may mark the fallback body
    /// of a reaction.
    pub fn is_relevant(&self) -> bool {
        match self.kind {
            EventKind::Reference(Reference::Displayed(_)) => self.is_own,
            EventKind::Reference(Reference::Reaction(_)) => self.is_own || self.entry.has_content,
            _ => true,
        }
    }
}

impl Replay {
    /// Replays `events`, which are in archive order. `is_complete` means that the archive has no older
    /// ones. `stanza_id` decodes the ids that a room assigns, which markers in rooms use (XEP-0333
    /// section 4.3).
    pub fn of(
        events: &[Event],
        is_complete: bool,
        stanza_id: impl Fn(&str) -> Option<MessageId>,
    ) -> Replay {
        // A marker may name a notice, so the timeline needs them.
        let entries = events.iter().map(|event| &event.entry);
        let timeline = Timeline::of(entries, |_| is_complete, stanza_id);
        let event_of = |message: &Message<'_>| {
            &events[events.partition_point(|event| event.id < message.original.id)]
        };
        let shown = || {
            let messages = timeline.messages.iter();
            messages.filter(|message| !matches!(event_of(message).kind, EventKind::Notice))
        };
        let account = events
            .iter()
            .find(|event| event.is_own)
            .map(|own| own.author.as_str());
        let reading = timeline.reading(account.unwrap_or_default());
        let received = || shown().filter(|message| !event_of(message).is_caused_by_account);
        let last = shown().next_back();
        Replay {
            last: last.map(|last| (last.original.id, last.original.time)),
            correction: last.and_then(|last| Some(last.shown_correction()?.id)),
            read_to: reading.read_to,
            seen: reading.seen,
            unresolved: timeline.unresolved.last().map(|correction| correction.id),
            orphans: received()
                .filter_map(|message| message.original.corrects().map(|_| message.original.id))
                .collect(),
            received: received()
                .filter_map(|message| (!message.is_removed).then_some(message.original.id))
                .collect(),
            is_last_provisional: false,
        }
    }

    /// Returns whether a correction could still turn out to be the last message or an unread one.
    pub fn has_unresolved_after(&self, read_to: MessageId) -> bool {
        let last = self.last.unwrap_or_default().0;
        self.unresolved
            .is_some_and(|id| id > last.min(read_to.max(self.read_to)))
    }

    /// Returns the number of received corrections after `id` that count as messages.
    pub fn orphans_after(&self, id: MessageId) -> u64 {
        self.orphans.iter().filter(|orphan| **orphan > id).count() as u64
    }

    /// Returns the number of unread messages, given that those up to `read_to` are read too.
    pub fn unread_after(&self, read_to: MessageId) -> u64 {
        self.received
            .iter()
            .filter(|id| **id > read_to.max(self.read_to))
            .count() as u64
    }
}
