//! Which messages are eligible for the offline queue and for the MAM archive
//! (delivery: what-is-kept). Both depend only on the message itself.

use xmpp_core::{Element, Kind, Stanza, Type, ns};

/// The namespace of Jingle Message Initiation (XEP-0353), version 0.
pub const JINGLE_MESSAGE: &str = "urn:xmpp:jingle-message:0";
/// The namespace of Jingle Message Initiation (XEP-0353), version 1.
pub const JINGLE_MESSAGE_1: &str = "urn:xmpp:jingle-message:1";
/// Message Fastening (XEP-0422), which carried retractions until version 0.4 of XEP-0424.
pub const FASTENING: &str = "urn:xmpp:fasten:0";
/// Message Retraction (XEP-0424) until version 0.4.
pub const RETRACTION_0: &str = "urn:xmpp:message-retract:0";
/// Last Message Correction (XEP-0308).
pub const CORRECTION: &str = "urn:xmpp:message-correct:0";
/// The namespace of `<keep-unread/>`, which marks a message that implies no reading.
pub const KEEP_UNREAD: &str = "urn:meerkat:inbox:0";
/// Fallback Indication (XEP-0428).
pub const FALLBACK: &str = "urn:xmpp:fallback:0";
/// MUC Mention Notifications (XEP-0452).
pub const FORWARDED_MENTIONS: &str = "urn:xmpp:mmn:0";
/// MUC Light's changes of affiliations, and their notifications.
pub const LIGHT_AFFILIATIONS: &str = "urn:xmpp:muclight:0#affiliations";
/// The elements that rooms add for their own use, and never send to a client.
pub const ROOM_INTERNAL: &str = "urn:meerkat:room";
/// The namespaces that apps display without a body.
const VISIBLE_CONTENT: [&str; 9] = [
    ns::OMEMO,
    ns::OMEMO_LEGACY,
    ns::OPENPGP,
    ns::REACTIONS,
    "jabber:x:encrypted",
    "jabber:x:oob",
    "jabber:x:conference",
    "urn:xmpp:sfs:0",
    "http://jabber.org/protocol/xhtml-im",
];

/// Returns whether a message is eligible for the offline queue. All normal and chat messages are,
/// except those marked `no-store` (XEP-0334 section 4.2) and those that have only chat states, a
/// thread, IDs or hints.
pub fn is_queued(stanza: &Stanza) -> bool {
    let of_the_kind = stanza.kind == Kind::Message
        && matches!(stanza.type_, Type::None | Type::Normal | Type::Chat);
    if !of_the_kind || forbids_storing(stanza) {
        return false;
    }
    has_body(stanza)
        || stanza.payload.children().any(|child| {
            let says_nothing = match child.ns {
                ns::CHAT_STATES | ns::HINTS | ns::OCCUPANT_ID => true,
                // The empty marker of a private MUC message.
                ns::MUC_USER => child.raw().ends_with(b"/>"),
                ns::STANZA_ID => child.name == "origin-id" || child.name == "stanza-id",
                ns::CLIENT => child.name == "thread",
                _ => false,
            };
            !says_nothing
        })
}

/// Returns whether a message is archived: a normal or chat message with content worth reading
/// again, unless a hint forbids it (XEP-0313 section 6.1.1, XEP-0334 section 4).
pub fn is_archived(stanza: &Stanza) -> bool {
    let of_the_kind = stanza.kind == Kind::Message
        && matches!(stanza.type_, Type::None | Type::Normal | Type::Chat);
    of_the_kind && is_worth_archiving(stanza)
}

/// Like [`is_archived`], but ignores the message type.
pub fn is_worth_archiving(stanza: &Stanza) -> bool {
    let is_forbidden =
        forbids_storing(stanza) || stanza.payload.has("no-permanent-store", ns::HINTS);
    let mut children = stanza.payload.children();
    !is_forbidden
        && (has_body(stanza) || children.any(|child| is_archivable_child(child.name, child.ns)))
}

/// This is cheaper than iterating over the children, and decides most cases.
fn has_body(stanza: &Stanza) -> bool {
    stanza.payload.has("body", ns::CLIENT)
}

fn is_archivable_child(name: &str, of: &str) -> bool {
    match of {
        ns::HINTS => name == "store",
        ns::RECEIPTS => name == "received",
        ns::CHAT_MARKERS => matches!(name, "received" | "displayed" | "acknowledged"),
        ns::RETRACTION
        | FASTENING
        | ns::REACTIONS
        | ns::REPLY
        | ns::ENCRYPTION
        | ns::OMEMO_LEGACY
        | ns::OMEMO
        | ns::OPENPGP => true,
        // A device that catches up learns of missed calls. Dino and Movim add no `<store/>` hint.
        JINGLE_MESSAGE | JINGLE_MESSAGE_1 => true,
        _ => false,
    }
}

/// Returns whether the message has `<no-store/>`, which forbids all storage.
/// `<no-permanent-store/>` forbids only archiving.
pub fn forbids_storing(stanza: &Stanza) -> bool {
    stanza.payload.has("no-store", ns::HINTS)
}

/// Returns whether apps display something of a message. Some take a body of any namespace.
pub fn has_visible_content(stanza: &Stanza) -> bool {
    has_body(stanza)
        || stanza.payload.children().any(|child| match child.name {
            "body" => true,
            "subject" => stanza.type_ != Type::Groupchat,
            _ => VISIBLE_CONTENT.contains(&child.ns),
        })
}

/// Sets the hints of a message with visible content so that it is archived (`modules.mam.enforce`).
pub fn enforce_archiving(stanza: &mut Stanza) {
    if is_worth_archiving(stanza) || !has_visible_content(stanza) {
        return;
    }
    stanza.payload.retain(|child| {
        child.ns != ns::HINTS || !matches!(child.name, "no-store" | "no-permanent-store")
    });
    if !is_worth_archiving(stanza) {
        stanza.payload.push(&Element::new("store", ns::HINTS));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn queued(type_: &str, payload: &str) -> bool {
        let xml = format!("<message type='{type_}'>{payload}</message>");
        is_queued(&Stanza::read_trusted(xml.as_bytes()).expect("a message"))
    }

    const STATE: &str = "<composing xmlns='http://jabber.org/protocol/chatstates'/>";
    const THREAD: &str = "<thread>t</thread>";
    const ORIGIN: &str = "<origin-id xmlns='urn:xmpp:sid:0' id='1'/>";
    const STORE: &str = "<store xmlns='urn:xmpp:hints'/>";
    const NO_STORE: &str = "<no-store xmlns='urn:xmpp:hints'/>";
    const NO_PERMANENT_STORE: &str = "<no-permanent-store xmlns='urn:xmpp:hints'/>";

    #[test]
    fn normal_and_chat_messages_with_content_are_queued() {
        let says_something = [
            "<body>x</body>",
            "<subject>x</subject>",
            "<received xmlns='urn:xmpp:receipts' id='1'/>",
            "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/>",
            "<encrypted xmlns='eu.siacs.conversations.axolotl'/>",
            "<reactions xmlns='urn:xmpp:reactions:0' id='1'/>",
            // An extension may use any element name.
            "<thread xmlns='urn:example:weaving'/>",
            "<referenced-stanza xmlns='urn:xmpp:sid:0' id='1'/>",
        ];
        for payload in says_something {
            for type_ in ["normal", "chat", "unheard-of"] {
                assert!(queued(type_, payload), "{type_} {payload}");
                assert!(
                    queued(
                        type_,
                        &[STATE, THREAD, payload, NO_PERMANENT_STORE].concat()
                    ),
                    "{payload}"
                );
                assert!(!queued(type_, &[payload, NO_STORE].concat()), "{payload}");
                assert!(
                    !queued(type_, &[payload, STORE, NO_STORE].concat()),
                    "{payload}"
                );
            }
            for type_ in ["headline", "groupchat", "error"] {
                assert!(
                    !queued(type_, &[payload, STORE].concat()),
                    "{type_} {payload}"
                );
            }
        }
    }

    #[test]
    fn messages_with_lasting_content_are_archived() {
        let archived = |type_: &str, payload: &str| {
            let xml = format!("<message type='{type_}'>{payload}</message>");
            is_archived(&Stanza::read_trusted(xml.as_bytes()).expect("a message"))
        };
        let kept = [
            "<body>x</body>",
            STORE,
            "<received xmlns='urn:xmpp:receipts' id='1'/>",
            "<displayed xmlns='urn:xmpp:chat-markers:0' id='1'/>",
            "<encrypted xmlns='eu.siacs.conversations.axolotl'/>",
            "<reactions xmlns='urn:xmpp:reactions:0' id='1'/>",
            "<retract xmlns='urn:xmpp:message-retract:1' id='1'/>",
            "<apply-to xmlns='urn:xmpp:fasten:0' id='1'>\
             <retract xmlns='urn:xmpp:message-retract:0'/></apply-to>",
        ];
        for payload in kept {
            assert!(
                archived("chat", payload) && archived("normal", payload),
                "{payload}"
            );
            assert!(archived("chat", &[payload, STATE].concat()), "{payload}");
            for hint in [NO_STORE, NO_PERMANENT_STORE] {
                assert!(
                    !archived("chat", &[payload, hint].concat()),
                    "{payload} {hint}"
                );
            }
            for type_ in ["headline", "groupchat", "error"] {
                assert!(!archived(type_, payload), "{type_} {payload}");
            }
        }
        let request = "<request xmlns='urn:xmpp:receipts'/>";
        let markable = "<markable xmlns='urn:xmpp:chat-markers:0'/>";
        for payload in [
            "",
            STATE,
            ORIGIN,
            THREAD,
            "<subject>x</subject>",
            request,
            markable,
        ] {
            assert!(!archived("chat", payload), "{payload}");
        }
    }

    #[test]
    fn messages_without_content_are_not_queued() {
        for payload in [
            "",
            STATE,
            THREAD,
            ORIGIN,
            STORE,
            &[STATE, THREAD, ORIGIN, NO_PERMANENT_STORE].concat(),
        ] {
            assert!(!queued("chat", payload), "{payload}");
        }
    }
}
