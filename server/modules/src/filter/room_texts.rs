//! The free text that a request to a room shows to its members: names, descriptions, the subject of
//! MUC Light, and reasons.
//!
//! The service gets it as a change of the room's subject (XEP-0045 section 8.1), which every service
//! already has to handle. Like the room, this matches most elements by their local name.

use meerkat_router::Router;
use meerkat_services::conversation::reference::FASTENING;
use xmpp_core::{Element, Kind, Payload, Stanza, Type, ns};

const LIGHT_CREATE: &str = "urn:xmpp:muclight:0#create";
const LIGHT_CONFIGURATION: &str = "urn:xmpp:muclight:0#configuration";
const TEXT_FIELDS: [&str; 5] = [
    "muc#roomconfig_roomname",
    "muc#roomconfig_roomdesc",
    "muc#roomconfig_lang",
    "muc#roomconfig_pubsub",
    "hats#title",
];

/// Decides from an element's parent and the element whether it holds free text.
type IsText = fn(&Element, &Element) -> bool;

/// A request with at least one text that is not blank.
pub struct RoomTexts {
    query: Element,
    is_text: IsText,
    texts: Vec<String>,
}

impl RoomTexts {
    pub fn of(stanza: &Stanza, router: &Router) -> Option<RoomTexts> {
        if (stanza.kind, stanza.type_) != (Kind::Iq, Type::Set) {
            return None;
        }
        (stanza.to.as_ref()).filter(|to| to.is_bare() && router.has_rooms_at(to.domain()))?;
        let query = stanza.payload.first()?;
        let is_text: IsText = match query.ns {
            LIGHT_CREATE => |parent, _| parent.name() == "configuration",
            LIGHT_CONFIGURATION => |_, _| true,
            ns::VCARD => |parent, element| {
                !matches!(parent.name(), "PHOTO" | "LOGO") && element.elements().next().is_none()
            },
            ns::MUC_OWNER | ns::MUC_ADMIN | ns::MODERATION | FASTENING | ns::COMMANDS => {
                |parent, element| match element.name() {
                    "value" => {
                        (parent.attribute("var")).is_some_and(|it| TEXT_FIELDS.contains(&it))
                    }
                    name => name == "reason",
                }
            }
            _ => return None,
        };
        let (query, mut texts) = (query.element(), Vec::new());
        map_texts(&query, is_text, &mut |text| {
            texts.push(text);
            String::new()
        });
        (!texts.is_empty()).then_some(RoomTexts {
            query,
            is_text,
            texts,
        })
    }

    /// Returns the texts, separated by line feeds.
    pub fn joined(&self) -> String {
        self.texts.join("\n")
    }

    /// Returns the request's payload with a replacement for [`RoomTexts::joined`]. Several texts can
    /// be told apart only if the replacement keeps the number of lines.
    pub fn replaced(&self, replacement: &str) -> Option<Payload> {
        let count = |text: &str| text.split('\n').count();
        let is_single = self.texts.len() == 1;
        if !is_single && count(replacement) != count(&self.joined()) {
            return None;
        }
        let mut lines = replacement.split('\n');
        let query = map_texts(&self.query, self.is_text, &mut |text| {
            let own = if is_single { usize::MAX } else { count(&text) };
            Vec::from_iter(lines.by_ref().take(own)).join("\n")
        });
        Some(Payload::from_element(&query))
    }
}

/// Copies a tree with new texts. `limits.stanza_depth` bounds the recursion.
fn map_texts(parent: &Element, is_text: IsText, new: &mut dyn FnMut(String) -> String) -> Element {
    let mut copy = parent.clone();
    copy.retain(|_| false);
    copy.children(parent.elements().map(|child| {
        let text = child.content();
        if is_text(parent, child) && !text.trim().is_empty() {
            Element::new(child.name(), child.ns()).text(&new(text))
        } else {
            map_texts(child, is_text, new)
        }
    }))
}
