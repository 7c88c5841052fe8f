//! Makes a tombstone (XEP-0424 section 4) of a queued message, or of the message in a carbon, a MAM
//! result or a forwarded mention.

use meerkat_base::time::Millis;
use meerkat_storage::MessageId;
use xmpp_core::{ChildRef, Element, Jid, Payload, Stanza, Type, ns};

use super::recent::Key;
use super::{RecentRemovals, qualified_id};
use crate::session::Delivery;
use crate::storable::{CORRECTION, FASTENING, KEEP_UNREAD};
use crate::{StanzaIds, forwarded};

/// Flexible Offline Message Retrieval (XEP-0013).
const FLEXIBLE_OFFLINE: &str = "http://jabber.org/protocol/offline";

/// An element's name and namespace, and the attributes that it keeps.
type KeptElement = (&'static str, &'static str, &'static [&'static str]);

/// The elements that a tombstone keeps.
pub const KEPT: &[KeptElement] = &[
    // `LINKS` are these two.
    ("origin-id", ns::STANZA_ID, &["id"]),
    ("replace", CORRECTION, &["id"]),
    // `STORED` also has these three.
    ("occupant-id", ns::OCCUPANT_ID, &["id"]),
    ("keep-unread", KEEP_UNREAD, &[]),
    ("x", ns::MUC_USER, &[]),
    // A delivery adds these.
    ("stanza-id", ns::STANZA_ID, &["by", "id"]),
    ("delay", ns::DELAY, &["from", "stamp"]),
];
const LINKS: &[KeptElement] = KEPT.split_at(2).0;
const STORED: &[KeptElement] = KEPT.split_at(5).0;

/// Returns the elements of a message that its tombstone in the store keeps.
pub fn stored_elements(message: &Stanza) -> impl Iterator<Item = Element> {
    first_of_each(message, STORED)
}

/// Returns the elements with which a sender links a message to its retries and other versions.
pub fn links(message: &Stanza) -> impl Iterator<Item = Element> {
    first_of_each(message, LINKS).filter(|link| link.attribute("id").is_some())
}

/// Returns the message with only the elements that identify it, followed by `retracted`.
pub fn emptied(message: &Stanza, retracted: &Element) -> Stanza {
    let children = message.payload.children();
    let kept = children.filter_map(|child| remainder_of(&child, message.type_));
    let kept: Vec<_> = kept.chain([retracted.clone()]).collect();
    Stanza {
        payload: Payload::from_elements(&kept),
        ..message.clone()
    }
}

/// Returns a stanza that is the same for a message, its retry and its tombstone.
pub fn without_content(message: &Stanza) -> Stanza {
    let retracted = Element::new("retracted", ns::RETRACTION);
    let kept: Vec<_> = links(message).chain([retracted]).collect();
    Stanza {
        payload: Payload::from_elements(&kept),
        ..message.clone()
    }
}

fn first_of_each(message: &Stanza, kept: &[KeptElement]) -> impl Iterator<Item = Element> {
    kept.iter()
        .filter_map(move |it| Some(stripped(&message.payload.get(it.0, it.1)?, it)))
}

fn remainder_of(child: &ChildRef, type_: Type) -> Option<Element> {
    // The room has written this one.
    if type_ == Type::Groupchat && child.is("x", ns::MUC_USER) {
        return Some(child.element());
    }
    let kept = KEPT.iter().find(|it| child.is(it.0, it.1))?;
    Some(stripped(&child.element(), kept))
}

fn stripped(whole: &Element, (name, namespace, attributes): &KeptElement) -> Element {
    let copy = |kept: Element, name: &&str| kept.attr_opt(name, whole.attribute(name));
    attributes.iter().fold(Element::new(name, namespace), copy)
}

/// Returns the stanza that replaces a delivery's, if its message was removed.
pub(super) fn replace(
    delivery: &Delivery,
    removals: &RecentRemovals,
    stanza_ids: &StanzaIds,
) -> Option<Stanza> {
    let (outer, time) = (&delivery.stanza, delivery.time);
    let lookup = Lookup {
        removals,
        stanza_ids,
        time,
    };
    if let Some(mut tombstone) = lookup.tombstone_of(outer, delivery.saved) {
        // The client needs the node to remove the message from the offline queue.
        let node = outer.payload.get("offline", FLEXIBLE_OFFLINE);
        if let Some(node) = node.filter(|_| delivery.is_requested) {
            tombstone.payload.push(&node);
        }
        return Some(tombstone);
    }
    let is_wrapper =
        |child: &ChildRef| matches!(child.name, "sent" | "received" | "result" | "mentions");
    // Only the server and its rooms send these, from a bare JID.
    outer.from.as_ref().filter(|from| from.is_bare())?;
    let mut wrapper = outer.payload.first().filter(is_wrapper)?.element();
    let mut forwarding = wrapper.find("forwarded", ns::FORWARD)?.clone();
    let inner = forwarded::as_stanza(forwarding.find("message", ns::CLIENT)?)?;
    let named = wrapper.attribute("id");
    let id = named.and_then(|id| stanza_ids.message_of(id));
    let mut xml = Vec::new();
    let tombstone = lookup.tombstone_of(&inner, id.or(delivery.saved))?;
    tombstone.write_in(ns::CLIENT, &mut xml);
    forwarding.remove("message", ns::CLIENT);
    wrapper.remove("forwarded", ns::FORWARD);
    let wrapper = wrapper.child(forwarding.children(Element::parse_trusted(&xml)));
    let mut payload = Payload::from_element(&wrapper);
    for child in outer.payload.children().skip(1) {
        payload.push_raw(child.raw());
    }
    Some(Stanza {
        payload,
        ..outer.clone()
    })
}

struct Lookup<'a> {
    removals: &'a RecentRemovals,
    stanza_ids: &'a StanzaIds,
    /// When the delivery was created. An earlier removal concerns another message.
    time: Millis,
}

impl Lookup<'_> {
    /// Returns `None` unless the message was removed and still has content.
    fn tombstone_of(&self, message: &Stanza, saved: Option<MessageId>) -> Option<Stanza> {
        let from = message.from.as_ref().map(Jid::bare_str)?;
        if message.is_error() || !self.removals.has_any_from(from, self.time) {
            return None;
        }
        let is_content = |child: ChildRef| {
            child.name != "retracted" && remainder_of(&child, message.type_).is_none()
        };
        message
            .payload
            .children()
            .find(|child| is_content(*child))?;
        let children = message.payload.children();
        let ids: Vec<MessageId> = children
            .filter(|child| child.is("stanza-id", ns::STANZA_ID))
            .filter_map(|child| self.stanza_ids.message_of(child.element().attribute("id")?))
            .chain(saved)
            .collect();
        let find = |id: &MessageId| self.removals.find(&Key::Id(from, *id), self.time);
        // Senders can reuse their IDs, so these count only if the message has no other.
        let retracted = if ids.is_empty() {
            self.find_by_sender_id(message)
        } else {
            ids.iter().find_map(find)
        };
        Some(emptied(message, &retracted?))
    }

    fn find_by_sender_id(&self, message: &Stanza) -> Option<Element> {
        let payload = &message.payload;
        // A retraction may have the ID of the message that it names.
        if payload.has("retract", ns::RETRACTION) || payload.has_ns(FASTENING) {
            return None;
        }
        let origin = payload.attribute_of("origin-id", ns::STANZA_ID, "id");
        let replaced = payload.attribute_of("replace", CORRECTION, "id");
        let ids = [
            message.id.as_deref(),
            origin.as_deref(),
            replaced.as_deref(),
        ];
        ids.into_iter().flatten().find_map(|id| {
            let id = qualified_id(message, id)?;
            self.removals.find(&Key::SenderId(&id), self.time)
        })
    }
}
