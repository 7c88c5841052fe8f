//! The name under which a room publishes an operator's message: its own, or that of the author of
//! a message that the operator edits. The author need not be in the room.

use xmpp_core::{BareJid, Element, Jid, Stanza, ns};

use super::log::STORED;

/// The sender of a message, as the occupants see it.
pub struct Author {
    address: Jid,
    /// Clients accept a correction only if this equals the original's (XEP-0421 section 2).
    occupant_id: Option<Element>,
}

impl Author {
    /// Returns the room itself, as the sender of a system message.
    pub fn room(room: &BareJid) -> Author {
        Author {
            address: room.jid(),
            occupant_id: None,
        }
    }

    /// Returns the author of a message that a room has published.
    pub fn of(message: &Stanza) -> Option<Author> {
        Some(Author {
            address: message.from.clone()?,
            occupant_id: message.payload.get("occupant-id", ns::OCCUPANT_ID),
        })
    }

    /// Returns the element that requests this author. Rooms ignore it unless an operator sends it.
    pub fn into_element(self) -> Element {
        Element::new("author", STORED)
            .attr("jid", self.address.as_str())
            .children(self.occupant_id)
    }

    pub(super) fn requested_by(command: &Stanza, room: &BareJid) -> Option<Author> {
        let element = command.payload.get("author", STORED)?;
        let address = Jid::parse(element.attribute("jid")?).ok();
        Some(Author {
            address: address.filter(|address| address.bare() == *room)?,
            occupant_id: element.find("occupant-id", ns::OCCUPANT_ID).cloned(),
        })
    }

    pub(super) fn sign(self, message: Stanza) -> Stanza {
        let message = message.with_from(self.address);
        self.occupant_id.iter().fold(message, Stanza::with_child)
    }
}
