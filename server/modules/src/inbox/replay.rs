//! The state of one conversation, computed from the end of its archive. A marker, correction,
//! retraction or reaction acts on the message that it references, and does not count as a message.
//! The exception is a correction whose original has expired, which takes its place.

use std::collections::{HashMap, HashSet};

use meerkat_base::time::Millis;
use meerkat_services::conversation::reference::{Reference, has_content, is_tombstone, sender_ids};
use meerkat_storage::MessageId;
use xmpp_core::{BareJid, Stanza};

/// An archived stanza, reduced to the parts that the inbox needs.
pub struct Event {
    pub id: MessageId,
    pub time: Millis,
    pub author: BareJid,
    /// Whether the owner of the inbox sent the stanza.
    pub is_own: bool,
    pub kind: EventKind,
    sender_ids: Vec<String>,
    has_content: bool,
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
    /// The number of stanzas that were read, including those that are no events.
    pub scanned: usize,
    /// Whether expiry or a room's anonymity can make another message the last one.
    pub is_last_provisional: bool,
    /// The newest correction whose original may be older than the events.
    unresolved: Option<MessageId>,
    /// Received corrections that take the place of their expired originals.
    orphans: Vec<MessageId>,
    /// Received messages that are not retracted.
    received: Vec<MessageId>,
}

/// A message with the edits that were applied to it.
struct Edited<'a> {
    event: &'a Event,
    correction: Option<MessageId>,
    is_retracted: bool,
}

impl EventKind {
    pub fn of(stanza: &Stanza) -> Option<EventKind> {
        match Reference::of(stanza) {
            Some(reference) => Some(EventKind::Reference(reference)),
            None if has_content(stanza) => Some(EventKind::Message),
            None => is_tombstone(stanza).then_some(EventKind::Tombstone),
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
        Some(Event {
            id,
            time,
            author,
            is_own,
            kind: EventKind::of(stanza)?,
            sender_ids: sender_ids(stanza),
            has_content: has_content(stanza),
        })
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
        let mut replay = Replay::default();
        let mut messages: Vec<Edited> = Vec::new();
        // Indexes into `messages`. Only its author may edit a message.
        let mut by_author: HashMap<(&BareJid, &str), usize> = HashMap::new();
        let mut known_ids: HashSet<&str> = HashSet::new();
        // The account sends markers only for received stanzas.
        let mut positions: HashMap<&str, MessageId> = HashMap::new();
        for event in events {
            let index = match &event.kind {
                EventKind::Message | EventKind::Tombstone => Some(replay.add(event, &mut messages)),
                EventKind::Notice => None,
                EventKind::Reference(Reference::Correction(id)) => {
                    if let Some(&index) = by_author.get(&(&event.author, id.as_str())) {
                        if !messages[index].is_retracted {
                            messages[index].correction = Some(event.id);
                        }
                        Some(index)
                    } else if known_ids.contains(id.as_str()) {
                        None
                    } else if is_complete {
                        // Clients show such a correction as a message. Later edits still name the
                        // original.
                        let index = replay.add(event, &mut messages);
                        replay.orphans.extend((!event.is_own).then_some(event.id));
                        by_author.insert((&event.author, id.as_str()), index);
                        if !event.is_own {
                            positions.insert(id, event.id);
                        }
                        Some(index)
                    } else {
                        replay.unresolved = Some(event.id);
                        None
                    }
                }
                EventKind::Reference(Reference::Retraction(id)) => {
                    if let Some(&index) = by_author.get(&(&event.author, id.as_str())) {
                        messages[index].correction = None;
                        messages[index].is_retracted = true;
                    }
                    None
                }
                // The account has seen a message that it reacts to.
                EventKind::Reference(Reference::Displayed(id) | Reference::Reaction(id)) => {
                    if event.is_own {
                        let by_sender_id = || positions.get(id.as_str()).copied();
                        let named = stanza_id(id).or_else(by_sender_id).unwrap_or_default();
                        replay.read_to = replay.read_to.max(named.min(event.id));
                        replay.seen = event.time;
                    }
                    None
                }
            };
            for id in &event.sender_ids {
                if let Some(index) = index {
                    by_author.insert((&event.author, id.as_str()), index);
                    known_ids.insert(id);
                }
                // An older client shows the fallback body of a reaction or retraction, and marks it
                // as displayed.
                if !event.is_own && (index.is_some() || event.has_content) {
                    positions.insert(id, index.map_or(event.id, |index| messages[index].event.id));
                }
            }
        }
        replay.last = messages.last().map(|last| (last.event.id, last.event.time));
        replay.correction = messages.last().and_then(|last| last.correction);
        let received = messages
            .iter()
            .filter(|message| !message.event.is_own && !message.is_retracted);
        replay.received = received.map(|message| message.event.id).collect();
        replay
    }

    /// Appends a message, and returns its index.
    fn add<'a>(&mut self, event: &'a Event, messages: &mut Vec<Edited<'a>>) -> usize {
        // XEP-0430 section 4: sending a message marks all earlier ones as read.
        if event.is_own {
            self.read_to = event.id;
            self.seen = event.time;
        }
        messages.push(Edited {
            event,
            correction: None,
            is_retracted: !event.has_content,
        });
        messages.len() - 1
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
