//! Stanzas that have left the mailbox and are not written yet: for a client that says it is not looked at (XEP-0352),
//! for a session that hibernates, or because too much is unacknowledged.
//!
//! Presence is merged here, the newest of each sender, because none of it has a number yet (delivery:
//! numbered-when-written): a busy roster does not fill the queue of a phone that is away.

use std::collections::VecDeque;
use std::sync::Arc;

use ahash::HashMap;
use meerkat_router::session::Delivery;
use xmpp_core::{Element, Jid, Kind, Stanza, Type, ns};

#[derive(Default)]
pub struct SendQueue {
    /// In the order of arrival; a merged presence leaves an empty place.
    queue: VecDeque<Option<Arc<Delivery>>>,
    bytes: usize,
    /// How many places have gone from the front since `presences` counts them.
    gone: usize,
    /// Where each sender's newest presence stands.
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

    /// Adds one; gives back what it replaces.
    pub fn push(&mut self, delivery: Arc<Delivery>) -> Option<Arc<Delivery>> {
        let place = self.gone + self.queue.len();
        let replaced = match mergeable(&delivery.stanza) {
            Some(from) => self
                .presences
                .get_or_insert_default()
                .insert(from.clone(), place),
            None => None,
        };
        self.bytes += delivery.bytes as usize;
        self.queue.push_back(Some(delivery));
        let old =
            replaced.and_then(|place| self.queue.get_mut(place.checked_sub(self.gone)?)?.take());
        self.bytes -= old.as_ref().map_or(0, |d| d.bytes as usize);
        old
    }

    /// Frees the places of merged presence, which would fill the queue during a hibernation of days. Does nothing if
    /// they are too few to pay for the copy.
    pub fn compact(&mut self) {
        if self.iter().count() < self.len() - self.len() / 8 {
            for delivery in std::mem::take(self).queue.into_iter().flatten() {
                self.push(delivery);
            }
        }
    }

    /// The queued stanzas, in order.
    pub fn iter(&self) -> impl Iterator<Item = &Arc<Delivery>> {
        self.queue.iter().flatten()
    }

    pub fn pop(&mut self) -> Option<Arc<Delivery>> {
        while let Some(place) = self.queue.pop_front() {
            self.gone += 1;
            if let Some(delivery) = place {
                self.bytes -= delivery.bytes as usize;
                return Some(delivery);
            }
        }
        *self = SendQueue::default();
        None
    }
}

/// Available and unavailable presence of somebody replaces the last one.
fn mergeable(stanza: &Stanza) -> Option<&Jid> {
    let plain =
        stanza.kind == Kind::Presence && matches!(stanza.type_, Type::None | Type::Unavailable);
    // A room's presence (status codes, other people's nicknames) is sent in full.
    let of_a_room = stanza.payload.has_ns(ns::MUC_USER);
    if plain && !of_a_room {
        stanza.from.as_ref()
    } else {
        None
    }
}

/// May it wait while nobody looks (XEP-0352 section 5)? Presence, events and chat states may, and copies of chat
/// states: a conversation on another client would wake this one all the time.
pub fn is_unimportant(stanza: &Stanza) -> bool {
    match stanza.kind {
        Kind::Presence => matches!(stanza.type_, Type::None | Type::Unavailable),
        // A displayed mark takes a notification off the screen.
        Kind::Message
            if stanza.payload.has("event", ns::PUBSUB_EVENT)
                && !stanza.payload.has("body", ns::CLIENT) =>
        {
            // Its bytes are searched, not parsed: one event goes to many. A wrong match only sends it sooner.
            !str::from_utf8(stanza.payload.bytes())
                .is_ok_and(|payload| payload.contains(ns::DISPLAYED))
        }
        Kind::Message => stanza.payload.children().all(|child| {
            says_little(child.name, child.ns)
                || (child.ns == ns::CARBONS && copies_little(&child.element()))
        }),
        Kind::Iq => false,
    }
}

fn says_little(name: &str, ns: &str) -> bool {
    matches!(
        ns,
        ns::CHAT_STATES | ns::HINTS | ns::STANZA_ID | ns::OCCUPANT_ID
    ) || name == "thread"
}

/// `<sent/>` or `<received/>` with a message in it (XEP-0280).
fn copies_little(copy: &Element) -> bool {
    let message = copy
        .find("forwarded", ns::FORWARD)
        .and_then(|f| f.find("message", ns::CLIENT));
    message.is_some_and(|message| {
        message
            .elements()
            .all(|child| says_little(child.name(), child.ns()))
    })
}
