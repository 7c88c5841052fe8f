//! Recognizes an operator's correction or removal by its form. A stanza has no authority once it is
//! in a room's log or on another node, but block lists must not stop these there either.

use xmpp_core::{Stanza, ns};

use crate::storable::{CORRECTION, ROOM_INTERNAL};

/// Returns whether a saved message from another node may be an operator's change. That node has
/// refused any other from a blocked JID, unless the block had not reached it yet.
#[cold]
pub(crate) fn may_be_operator_change(message: &Stanza) -> bool {
    message.payload.has("retract", ns::RETRACTION) || message.payload.has("replace", CORRECTION)
}

/// Returns true for a retraction without any text. In MUC Light, an operator's removal has this form, and
/// must reach a member who has reported and blocked the author.
pub fn is_plain_retraction(stanza: &Stanza) -> bool {
    stanza.payload.has("retract", ns::RETRACTION)
        && stanza.payload.children().all(|child| match child.ns {
            ns::RETRACTION | ns::STANZA_ID | ns::HINTS => child.raw().ends_with(b"/>"),
            // The room writes these.
            ns::OCCUPANT_ID | ns::MUC_USER | ns::DELAY | ROOM_INTERNAL => true,
            _ => false,
        })
}
