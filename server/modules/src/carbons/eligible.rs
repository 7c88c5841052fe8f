//! Pure functions that decide which messages are eligible for carbons (XEP-0280 section 6.1).

use meerkat_router::storable::is_archived;
use xmpp_core::{Stanza, Type, ns};

/// Returns whether the message is eligible. For an error, `answers_copied` returns whether it
/// replies to a message that was copied.
pub fn is_eligible(stanza: &Stanza, answers_copied: impl Fn() -> bool) -> bool {
    match stanza.type_ {
        // An error may quote the original message, whose hints do not apply to it (XEP-0334
        // section 5).
        Type::Error => return answers_copied(),
        Type::Groupchat => return false,
        _ if is_private(stanza) => return false,
        Type::Chat => return true,
        _ => {}
    }
    let is_normal = matches!(stanza.type_, Type::None | Type::Normal);
    (is_normal && stanza.payload.has("body", ns::CLIENT))
        || has_im_payload(stanza)
        || is_invitation(stanza)
        // The other clients would otherwise learn of it only from the archive, and a call that was
        // answered would keep ringing.
        || is_archived(stanza)
}

/// Returns whether this is a private message between MUC occupants. It is copied on its way from a
/// client to an occupant, but not on its way to a client: the room sends those copies itself.
pub fn is_room_private(stanza: &Stanza) -> bool {
    let from_occupant = stanza.from.as_ref().is_some_and(|from| from.is_full());
    from_occupant && stanza.payload.has("x", ns::MUC_USER) && !is_invitation(stanza)
}

fn is_private(stanza: &Stanza) -> bool {
    stanza.payload.has("private", ns::CARBONS) || stanza.payload.has("no-copy", ns::HINTS)
}

/// Checks for "payload elements typically used in IM": receipts, chat states and markers.
fn has_im_payload(stanza: &Stanza) -> bool {
    [ns::RECEIPTS, ns::CHAT_STATES, ns::CHAT_MARKERS]
        .iter()
        .any(|ns| stanza.payload.has_ns(ns))
}

/// Checks for a direct (XEP-0249) or mediated (XEP-0045 section 7.8.2) invitation.
fn is_invitation(stanza: &Stanza) -> bool {
    if stanza.payload.has("x", ns::CONFERENCE) {
        return true;
    }
    let room = stanza.payload.get("x", ns::MUC_USER);
    room.is_some_and(|x| {
        x.elements()
            .any(|e| e.ns() == ns::MUC_USER && matches!(e.name(), "invite" | "decline"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn eligible(type_: &str, payload: &str) -> bool {
        let xml = format!("<message type='{type_}'>{payload}</message>");
        is_eligible(&Stanza::read_trusted(xml.as_bytes()).unwrap(), || false)
    }

    #[test]
    fn eligibility_follows_section_6_1() {
        const BODY: &str = "<body>x</body>";
        const RECEIPT: &str = "<received xmlns='urn:xmpp:receipts' id='1'/>";
        const STATE: &str = "<active xmlns='http://jabber.org/protocol/chatstates'/>";
        const MARKER: &str = "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/>";
        const DIRECT: &str = "<x xmlns='jabber:x:conference' jid='room@example.com'/>";
        const MEDIATED: &str =
            "<x xmlns='http://jabber.org/protocol/muc#user'><invite to='a@b'/></x>";
        assert!(eligible("chat", "") && eligible("chat", BODY));
        assert!(eligible("normal", BODY));
        assert!(!eligible("normal", "<subject>x</subject>") && !eligible("headline", BODY));
        for payload in [RECEIPT, STATE, MARKER, DIRECT, MEDIATED] {
            for type_ in ["normal", "chat", "headline"] {
                assert!(eligible(type_, payload), "{type_} {payload}");
            }
            assert!(!eligible("groupchat", payload), "{payload}");
            for private in [
                "<private xmlns='urn:xmpp:carbons:2'/>",
                "<no-copy xmlns='urn:xmpp:hints'/>",
            ] {
                assert!(
                    !eligible("chat", &format!("{payload}{private}")),
                    "{payload}"
                );
            }
        }
    }

    #[test]
    fn error_is_eligible_if_original_was_copied() {
        let xml =
            b"<message type='error'><body>x</body><private xmlns='urn:xmpp:carbons:2'/></message>";
        let error = Stanza::read_trusted(xml).unwrap();
        assert!(is_eligible(&error, || true));
        assert!(!is_eligible(&error, || false));
    }

    #[test]
    fn invitation_is_not_a_private_room_message() {
        let message = |from: &str, x: &str| {
            let xml = format!(
                "<message from='{from}'><x xmlns='http://jabber.org/protocol/muc#user'>{x}</x></message>"
            );
            is_room_private(&Stanza::read_trusted(xml.as_bytes()).unwrap())
        };
        assert!(message("room@example.com/nick", ""));
        assert!(!message("room@example.com", "<invite from='a@b'/>"));
        assert!(!message("room@example.com/nick", "<invite from='a@b'/>"));
    }
}
