//! The state of one conversation, computed from the end of its archive. A marker, correction, retraction or reaction
//! acts on the message that it names, and is no message itself.

use std::collections::HashMap;

use xmpp_core::{BareJid, Stanza};

use crate::archive::reference::{Reference, has_content, is_tombstone, sender_ids};
use crate::storage::{MessageId, Millis};

/// An archived stanza, reduced to the parts that the inbox needs.
pub struct Event {
    pub id: MessageId,
    pub time: Millis,
    pub author: BareJid,
    /// The account whose inbox is read sent it.
    pub is_own: bool,
    pub kind: EventKind,
    sender_ids: Vec<String>,
}

pub enum EventKind {
    Message,
    /// A retracted message: it keeps its place, and is never unread.
    Tombstone,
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
    /// The messages of others that are not retracted.
    received: Vec<MessageId>,
}

/// A message with the edits that were applied to it.
struct Edited<'a> {
    event: &'a Event,
    correction: Option<MessageId>,
    is_retracted: bool,
}

impl Event {
    /// `None` for a stanza that does not affect the inbox, such as a delivery receipt.
    pub fn of(id: MessageId, time: Millis, stanza: &Stanza, author: BareJid, is_own: bool) -> Option<Event> {
        let kind = match Reference::of(stanza) {
            Some(reference) => EventKind::Reference(reference),
            None if is_tombstone(stanza) => EventKind::Tombstone,
            None if has_content(stanza) => EventKind::Message,
            None => return None,
        };
        Some(Event { id, time, author, is_own, kind, sender_ids: sender_ids(stanza) })
    }
}

impl Replay {
    /// `events` are in archive order. `stanza_id` decodes the ids that a room assigns, which markers in rooms use
    /// (XEP-0333 section 4.3).
    pub fn of(events: &[Event], stanza_id: impl Fn(&str) -> Option<MessageId>) -> Replay {
        let mut replay = Replay::default();
        let mut messages: Vec<Edited> = Vec::new();
        // Indexes into `messages`. Only its author may edit a message, and the account marks only those of others.
        let mut by_author: HashMap<(&BareJid, &str), usize> = HashMap::new();
        let mut of_others: HashMap<&str, usize> = HashMap::new();
        for event in events {
            let index = match &event.kind {
                EventKind::Message | EventKind::Tombstone => {
                    // XEP-0430 section 4: an own message shows that all earlier ones were read.
                    if event.is_own {
                        (replay.read_to, replay.seen) = (event.id, event.time);
                    }
                    let is_retracted = matches!(event.kind, EventKind::Tombstone);
                    messages.push(Edited { event, correction: None, is_retracted });
                    messages.len() - 1
                }
                EventKind::Reference(Reference::Correction(id)) => {
                    let Some(&index) = by_author.get(&(&event.author, id.as_str())) else { continue };
                    if !messages[index].is_retracted {
                        messages[index].correction = Some(event.id);
                    }
                    index
                }
                EventKind::Reference(Reference::Retraction(id)) => {
                    if let Some(&index) = by_author.get(&(&event.author, id.as_str())) {
                        (messages[index].correction, messages[index].is_retracted) = (None, true);
                    }
                    continue;
                }
                // The account has seen a message that it reacts to.
                EventKind::Reference(Reference::Displayed(id) | Reference::Reaction(id)) => {
                    if event.is_own {
                        let by_sender_id = || Some(messages[*of_others.get(id.as_str())?].event.id);
                        let named = stanza_id(id).or_else(by_sender_id).unwrap_or_default();
                        (replay.read_to, replay.seen) = (replay.read_to.max(named.min(event.id)), event.time);
                    }
                    continue;
                }
            };
            for id in &event.sender_ids {
                by_author.insert((&event.author, id.as_str()), index);
                if !event.is_own {
                    of_others.insert(id, index);
                }
            }
        }
        replay.last = messages.last().map(|last| (last.event.id, last.event.time));
        replay.correction = messages.last().and_then(|last| last.correction);
        let received = messages.iter().filter(|message| !message.event.is_own && !message.is_retracted);
        replay.received = received.map(|message| message.event.id).collect();
        replay
    }

    /// The number of unread messages, given that those up to `read_to` are read too.
    pub fn unread_after(&self, read_to: MessageId) -> u64 {
        self.received.iter().filter(|id| **id > read_to.max(self.read_to)).count() as u64
    }
}
