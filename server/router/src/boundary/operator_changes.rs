//! Infers from its form that a stanza is an operator's correction or removal. Neither a room's log
//! nor the protocol between nodes records a stanza's authority.

use xmpp_core::{Stanza, ns};

use super::Authority;
use crate::storable::{CORRECTION, ROOM_INTERNAL};

impl Authority {
    /// Infers the authority of a saved message that its recipient blocks. The sender's node has
    /// refused it unless it is an operator's, or the block had not reached that node yet.
    #[cold]
    pub(crate) fn of_blocked_message(message: &Stanza) -> Authority {
        if message.payload.has("retract", ns::RETRACTION) {
            Authority::Removal
        } else if message.payload.has("replace", CORRECTION) {
            Authority::Correction
        } else {
            Authority::User
        }
    }

    /// Infers the authority of a room's message. In MUC Light, an operator's removal is a retraction
    /// without any text.
    pub fn of_room_message(message: &Stanza) -> Authority {
        let is_removal = message.payload.has("retract", ns::RETRACTION)
            && message.payload.children().all(|child| match child.ns {
                ns::RETRACTION | ns::STANZA_ID | ns::HINTS => child.raw().ends_with(b"/>"),
                // The room writes these.
                ns::OCCUPANT_ID | ns::MUC_USER | ns::DELAY | ROOM_INTERNAL => true,
                _ => false,
            });
        if is_removal {
            Authority::Removal
        } else {
            Authority::User
        }
    }
}
