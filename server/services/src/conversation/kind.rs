//! What a message stanza means to the people in a conversation.

use meerkat_router::storable::LIGHT_AFFILIATIONS;
use xmpp_core::{Jid, Stanza, ns};

use super::reference::{Reference, has_content};

/// The purpose of a message stanza.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum MessageKind {
    /// An ordinary message.
    Message,
    /// A message from a room itself, or from a domain.
    System,
    /// The announcement of a change to the members of a MUC Light room.
    Membership,
    /// A correction (XEP-0308) of the message with this ID.
    Edit(String),
    /// A retraction (XEP-0424, XEP-0425) of the message with this ID.
    Removal(String),
    /// A reaction (XEP-0444) to the message with this ID.
    Reaction(String),
    /// A read marker (XEP-0333) for the message with this ID.
    Read(String),
    /// A delivery receipt (XEP-0184, XEP-0333) for the message with this ID.
    Receipt(String),
}

impl MessageKind {
    /// Classifies a message. `is_in_room` means that a room of this server has accepted it.
    pub fn of(stanza: &Stanza, is_in_room: bool) -> MessageKind {
        match Reference::of(stanza) {
            Some(Reference::Correction(id)) => return MessageKind::Edit(id),
            Some(Reference::Retraction(id)) => return MessageKind::Removal(id),
            Some(Reference::Reaction(id)) => return MessageKind::Reaction(id),
            Some(Reference::Displayed(id)) => return MessageKind::Read(id),
            None => {}
        }
        let receipt = |namespace| stanza.payload.attribute_of("received", namespace, "id");
        let is_system = |from: &Jid| from.local().is_none() || (is_in_room && from.is_bare());
        if !has_content(stanza)
            && let Some(id) = receipt(ns::RECEIPTS).or_else(|| receipt(ns::CHAT_MARKERS))
        {
            MessageKind::Receipt(id.into_owned())
        } else if !stanza.from.as_ref().is_some_and(is_system) {
            MessageKind::Message
        } else if is_in_room && stanza.payload.has("x", LIGHT_AFFILIATIONS) {
            MessageKind::Membership
        } else {
            MessageKind::System
        }
    }
}
