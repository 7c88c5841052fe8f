//! The free text that a stanza shows to others besides a message's body and subject: status texts,
//! nicknames, reasons, profiles, and the names and descriptions of rooms.
//!
//! The service gets it as a message, which every service already has to handle. Like rooms and some
//! clients, this matches most elements by their local name.

use meerkat_router::Router;
use meerkat_services::conversation::reference::FASTENING;
use xmpp_core::{ChildRef, Element, Kind, Payload, Stanza, Type, ns};

use super::content::{all_text, is_message_text};

const LIGHT_CREATE: &str = "urn:xmpp:muclight:0#create";
const LIGHT_CONFIGURATION: &str = "urn:xmpp:muclight:0#configuration";
const JINGLE: &str = "urn:xmpp:jingle:1";
const ATOM: &str = "http://www.w3.org/2005/Atom";
const TEXT_FIELDS: [&str; 8] = [
    "muc#roomconfig_roomname",
    "muc#roomconfig_roomdesc",
    "muc#roomconfig_lang",
    "muc#roomconfig_pubsub",
    "muc#register_roomnick",
    "hats#title",
    "pubsub#title",
    "pubsub#description",
];

/// Decides from an element's parent and the element whether it holds free text.
type IsText = fn(&Element, &Element) -> bool;

/// The texts of a stanza, of which at least one is not blank.
pub struct EmbeddedTexts {
    /// Whether this is a request to one of this server's rooms, which counts as its new subject.
    pub are_of_room: bool,
    /// The parent of the stanza's children that may have texts.
    root: Element,
    is_text: IsText,
    texts: Vec<String>,
}

impl EmbeddedTexts {
    pub fn of(stanza: &Stanza, router: &Router) -> Option<EmbeddedTexts> {
        let (is_text, are_of_room) = match stanza.kind {
            Kind::Iq => rule_for_request(stanza, router)?,
            Kind::Message | Kind::Presence => (is_common_text as IsText, false),
        };
        let children = stanza.payload.children();
        let mut children = children
            .filter(|it| may_have_text(it, stanza.kind))
            .peekable();
        children.peek()?;
        let root = Element::new("stanza", ns::CLIENT).children(children.map(|it| it.element()));
        let mut texts = Vec::new();
        map_texts(&root, is_text, &mut |text| {
            texts.push(text);
            String::new()
        });
        (!texts.is_empty()).then_some(EmbeddedTexts {
            are_of_room,
            root,
            is_text,
            texts,
        })
    }

    /// Returns the texts, separated by line feeds.
    pub fn joined(&self) -> String {
        self.texts.join("\n")
    }

    /// Returns the stanza's payload with a replacement for [`EmbeddedTexts::joined`]. Several texts
    /// can be told apart only if the replacement keeps the number of lines.
    pub fn replaced(&self, stanza: &Stanza, replacement: &str) -> Option<Payload> {
        let count = |text: &str| text.split('\n').count();
        let is_single = self.texts.len() == 1;
        if !is_single && count(replacement) != count(&self.joined()) {
            return None;
        }
        let mut lines = replacement.split('\n');
        Some(self.mapped(stanza, &mut |text| {
            let own = if is_single { usize::MAX } else { count(&text) };
            Vec::from_iter(lines.by_ref().take(own)).join("\n")
        }))
    }

    /// Returns the stanza's payload without the texts.
    pub fn removed(&self, stanza: &Stanza) -> Payload {
        self.mapped(stanza, &mut |_| String::new())
    }

    fn mapped(&self, stanza: &Stanza, new: &mut dyn FnMut(String) -> String) -> Payload {
        let mut payload = stanza.payload.clone();
        payload.retain(|child| !may_have_text(child, stanza.kind));
        for child in map_texts(&self.root, self.is_text, new).elements() {
            payload.push(child);
        }
        payload
    }
}

/// Spares most stanzas the parsing. The message's own text has a request of its own.
fn may_have_text(child: &ChildRef, kind: Kind) -> bool {
    (child.ns == ns::CONFERENCE || !child.raw().ends_with(b"/>"))
        && !(kind == Kind::Message && is_message_text(child))
}

/// Returns the rule for an IQ whose texts others get to see, and whether it is for a local room.
fn rule_for_request(iq: &Stanza, router: &Router) -> Option<(IsText, bool)> {
    let query = iq.payload.first().filter(|_| iq.type_ == Type::Set)?;
    let is_text: IsText = match query.ns {
        LIGHT_CREATE => |parent, _| parent.name() == "configuration",
        LIGHT_CONFIGURATION => |parent, _| parent.ns() == LIGHT_CONFIGURATION,
        ns::VCARD => |parent, element| {
            !matches!(parent.name(), "PHOTO" | "LOGO" | "SOUND") && is_leaf(element)
        },
        ns::MUC_OWNER | ns::MUC_ADMIN | ns::MODERATION | FASTENING | ns::COMMANDS => {
            |parent, element| element.name() == "reason" || is_text_field(parent, element)
        }
        ns::REGISTER => return Some((is_text_field as IsText, false)),
        ns::VCARD4 | ns::PUBSUB | ns::PUBSUB_OWNER | JINGLE => {
            return Some((is_common_text as IsText, false));
        }
        _ => return None,
    };
    let to = iq.to.as_ref();
    let is_for_room = to.is_some_and(|to| to.is_bare() && router.has_rooms_at(to.domain()));
    // The other ad-hoc commands are private, such as those of administrators.
    (is_for_room || query.ns != ns::COMMANDS).then_some((is_text, is_for_room))
}

fn is_common_text(parent: &Element, element: &Element) -> bool {
    match element.name() {
        // Bookmarks are private.
        _ if matches!(parent.ns(), ns::BOOKMARKS | ns::BOOKMARKS_LEGACY) => false,
        "status" | "nick" | "name" | "text" | "title" | "summary" | "desc" | "spoiler" | "body"
        | "subject" => true,
        // In Jingle these are structures, whose texts have one of the names above.
        "reason" => element.ns() != JINGLE,
        "description" => is_leaf(element),
        "content" => element.ns() == ATOM,
        // XEP-0444 wants one emoji, but clients show anything.
        "reaction" => all_text(element).contains(char::is_alphabetic),
        // The first form of a direct invitation had its reason as text.
        "x" => element.ns() == ns::CONFERENCE && is_leaf(element),
        _ => is_text_field(parent, element),
    }
}

fn is_text_field(parent: &Element, element: &Element) -> bool {
    element.name() == "value"
        && (parent.attribute("var")).is_some_and(|it| TEXT_FIELDS.contains(&it))
}

fn is_leaf(element: &Element) -> bool {
    element.elements().next().is_none()
}

/// Copies a tree with new texts. `limits.stanza_depth` bounds the recursion.
fn map_texts(parent: &Element, is_text: IsText, new: &mut dyn FnMut(String) -> String) -> Element {
    let mut copy = parent.clone();
    copy.retain(|_| false);
    for child in parent.elements() {
        let text = is_text(parent, child).then(|| all_text(child));
        let mut mapped = match text.filter(|text| !text.trim().is_empty()) {
            Some(text) => {
                let bare = Element::new(child.name(), child.ns()).text(&new(text));
                (child.attributes()).fold(bare, |it, (name, value)| it.attr(name, value))
            }
            None => map_texts(child, is_text, new),
        };
        // XEP-0249 section 2.
        if child.ns() == ns::CONFERENCE
            && let Some(reason) = child.attribute("reason").filter(|it| !it.trim().is_empty())
        {
            mapped.set_attribute("reason", new(reason.to_owned()));
        }
        copy.push(mapped);
    }
    copy
}
