//! Stanzas that have left the mailbox but are not written yet, because the client is inactive
//! (XEP-0352), the session is hibernating, or too many stanzas are unacknowledged.
//!
//! Only the newest presence of each sender is kept, which is possible because queued stanzas have
//! no sequence number yet (delivery: numbered-when-written). A busy roster therefore cannot fill
//! the queue of a disconnected phone.

use std::collections::VecDeque;
use std::sync::Arc;

use ahash::HashMap;
use meerkat_router::session::Delivery;
use xmpp_core::{Element, Jid, Kind, Stanza, Type, ns};

#[derive(Default)]
pub struct SendQueue {
    /// Stanzas in order of arrival. A superseded presence leaves an empty slot.
    queue: VecDeque<Option<Arc<Delivery>>>,
    bytes: usize,
    /// Number of slots popped from the front: the offset of the positions in `presences`.
    popped: usize,
    /// The position of each sender's newest presence.
    presences: Option<Box<HashMap<Jid, usize>>>,
}

impl SendQueue {
    pub fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    pub fn len(&self) -> usize {
        self.queue.len()
    }

    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Appends a stanza, and returns the presence that it supersedes, if any.
    pub fn push(&mut self, delivery: Arc<Delivery>) -> Option<Arc<Delivery>> {
        let position = self.popped + self.queue.len();
        let replaced = match mergeable(&delivery.stanza) {
            Some(from) => self
                .presences
                .get_or_insert_default()
                .insert(from.clone(), position),
            None => None,
        };
        self.bytes += delivery.bytes as usize;
        self.queue.push_back(Some(delivery));
        let old = replaced.and_then(|position| {
            self.queue
                .get_mut(position.checked_sub(self.popped)?)?
                .take()
        });
        self.bytes -= old.as_ref().map_or(0, |d| d.bytes as usize);
        old
    }

    /// Frees the slots of superseded presence, which would fill the queue during a hibernation of
    /// days. Does nothing if there are too few to justify the copy.
    pub fn compact(&mut self) {
        if self.iter().count() < self.len() - self.len() / 8 {
            for delivery in std::mem::take(self).queue.into_iter().flatten() {
                self.push(delivery);
            }
        }
    }

    /// Returns the queued stanzas, in order.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Delivery>> {
        self.queue.iter().flatten()
    }

    /// Like `iter`, to replace messages. A replacement must have the same size.
    pub fn iter_mut(&mut self) -> impl Iterator<Item = &mut Arc<Delivery>> {
        self.queue.iter_mut().flatten()
    }

    pub fn pop(&mut self) -> Option<Arc<Delivery>> {
        while let Some(position) = self.queue.pop_front() {
            self.popped += 1;
            if let Some(delivery) = position {
                self.bytes -= delivery.bytes as usize;
                return Some(delivery);
            }
        }
        *self = SendQueue::default();
        None
    }
}

/// Returns the sender of an available or unavailable presence that supersedes its previous one.
fn mergeable(stanza: &Stanza) -> Option<&Jid> {
    let plain =
        stanza.kind == Kind::Presence && matches!(stanza.type_, Type::None | Type::Unavailable);
    // MUC presence carries status codes and nicknames, so none of it is dropped.
    let is_from_room = stanza.payload.has_ns(ns::MUC_USER);
    if plain && !is_from_room {
        stanza.from.as_ref()
    } else {
        None
    }
}

/// Returns whether a stanza can be deferred while the client is inactive (XEP-0352 section 5).
/// Presence, PubSub events and chat states can. So can carbons of chat states, or a conversation on
/// another client would keep waking this one.
pub fn is_unimportant(stanza: &Stanza) -> bool {
    match stanza.kind {
        Kind::Presence => matches!(stanza.type_, Type::None | Type::Unavailable),
        // A displayed mark is important, because it dismisses a notification.
        Kind::Message
            if stanza.payload.has("event", ns::PUBSUB_EVENT)
                && !stanza.payload.has("body", ns::CLIENT) =>
        {
            // Search the bytes instead of parsing them, since one event has many recipients. A
            // false match only sends it sooner.
            !str::from_utf8(stanza.payload.bytes())
                .is_ok_and(|payload| payload.contains(ns::DISPLAYED))
        }
        Kind::Message => stanza.payload.children().all(|child| {
            is_unimportant_child(child.name, child.ns)
                || (child.ns == ns::CARBONS && is_unimportant_carbon(&child.element()))
        }),
        Kind::Iq => false,
    }
}

/// Returns whether a stanza is presence, or a chat state that is not stored.
pub fn is_transient(delivery: &Delivery) -> bool {
    let stanza = &delivery.stanza;
    (stanza.kind == Kind::Presence || stanza.payload.has_ns(ns::CHAT_STATES))
        && delivery.saved.is_none()
        && is_unimportant(stanza)
}

fn is_unimportant_child(name: &str, ns: &str) -> bool {
    matches!(
        ns,
        ns::CHAT_STATES | ns::HINTS | ns::STANZA_ID | ns::OCCUPANT_ID
    ) || name == "thread"
}

/// Returns whether a `<sent/>` or `<received/>` carbon (XEP-0280) contains an unimportant message.
fn is_unimportant_carbon(copy: &Element) -> bool {
    let message = copy
        .find("forwarded", ns::FORWARD)
        .and_then(|f| f.find("message", ns::CLIENT));
    message.is_some_and(|message| {
        message
            .elements()
            .all(|child| is_unimportant_child(child.name(), child.ns()))
    })
}
