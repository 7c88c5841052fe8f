//! Messages that refer to an earlier message: corrections, retractions, reactions and read markers.

use meerkat_router::removal::tombstone::KEPT;
use meerkat_router::storable::RETRACTION_0;
pub use meerkat_router::storable::{CORRECTION, FASTENING, KEEP_UNREAD};
use xmpp_core::{ChildRef, Element, Stanza, Type, ns};

/// MongooseIM's variant of the older form, which names the message's stanza ID.
pub const RETRACTION_BY_STANZA_ID: &str = "urn:esl:message-retract-by-stanza-id:0";
/// A tombstone omits a longer ID, so that it cannot carry text in one.
pub const MAX_KEPT_ID_BYTES: usize = 256;
/// The namespaces of `<retracted/>`. The last two occur in archives imported from MongooseIM.
const TOMBSTONES: [&str; 3] = [ns::RETRACTION, RETRACTION_0, RETRACTION_BY_STANZA_ID];

/// The relation of a message to an earlier one, with the id of the earlier one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reference {
    /// A correction (XEP-0308).
    Correction(String),
    /// A retraction (XEP-0424).
    Retraction(String),
    /// A reaction (XEP-0444), or any other fastening.
    Reaction(String),
    /// A `displayed` or `acknowledged` marker (XEP-0333).
    Displayed(String),
}

impl Reference {
    /// Returns the reference in a stanza, if it has one.
    ///
    /// The body of a retraction or a reaction is only a fallback (XEP-0428). A reply (XEP-0461)
    /// counts as an independent message, and so does a marker with a body.
    pub fn of(stanza: &Stanza) -> Option<Reference> {
        let payload = &stanza.payload;
        let id = |name, namespace| Some(payload.get(name, namespace)?.attribute("id")?.to_owned());
        let correction = || id("replace", CORRECTION).map(Reference::Correction);
        if is_tombstone(stanza) {
            let reaction = || id("reactions", ns::REACTIONS).map(Reference::Reaction);
            let retraction = || id("retract", ns::RETRACTION).map(Reference::Retraction);
            return retraction().or_else(reaction).or_else(correction);
        }
        let fastening = || {
            let fastening = payload.get("apply-to", FASTENING)?;
            let id = fastening.attribute("id")?.to_owned();
            let retract = [RETRACTION_0, RETRACTION_BY_STANZA_ID]
                .into_iter()
                .find_map(|namespace| fastening.find("retract", namespace));
            Some(match retract {
                Some(_) => Reference::Retraction(id),
                None => Reference::Reaction(id),
            })
        };
        let marker = || {
            let id =
                id("displayed", ns::CHAT_MARKERS).or_else(|| id("acknowledged", ns::CHAT_MARKERS));
            id.filter(|_| !has_content(stanza))
                .map(Reference::Displayed)
        };
        id("retract", ns::RETRACTION)
            .map(Reference::Retraction)
            .or_else(fastening)
            .or_else(|| id("reactions", ns::REACTIONS).map(Reference::Reaction))
            .or_else(correction)
            .or_else(marker)
    }

    /// Returns the element that the tombstone of a reaction or a retraction keeps, so that it does not
    /// turn into a removed message. An empty set of reactions clears the earlier one.
    pub fn remainder(&self) -> Option<Element> {
        match self {
            Reference::Reaction(id) => {
                Some(Element::new("reactions", ns::REACTIONS).attr("id", id))
            }
            Reference::Retraction(id) => {
                Some(Element::new("retract", ns::RETRACTION).attr("id", id))
            }
            Reference::Correction(_) | Reference::Displayed(_) => None,
        }
        .filter(|_| self.target().len() <= MAX_KEPT_ID_BYTES)
    }

    /// Returns the ID of the earlier message.
    pub fn target(&self) -> &str {
        let (Reference::Correction(id)
        | Reference::Retraction(id)
        | Reference::Reaction(id)
        | Reference::Displayed(id)) = self;
        id
    }
}

/// Returns true if the message may be a retraction. It parses nothing, because it runs for every
/// message.
pub fn may_be_retraction(stanza: &Stanza) -> bool {
    stanza.payload.has_ns(ns::RETRACTION) || stanza.payload.has_ns(FASTENING)
}

/// Returns true if the message retracts another, in either form. Other messages are ruled out
/// without parsing.
#[inline]
pub fn is_retraction(stanza: &Stanza) -> bool {
    may_be_retraction(stanza) && matches!(Reference::of(stanza), Some(Reference::Retraction(_)))
}

/// Returns true if the message may retract or correct another. It parses nothing.
#[inline]
pub fn may_be_edit(stanza: &Stanza) -> bool {
    may_be_retraction(stanza) || stanza.payload.has_ns(CORRECTION)
}

/// Returns true if the message has a body, in plain text or encrypted, an attachment or JSON data.
pub fn has_content(stanza: &Stanza) -> bool {
    let is_content = |child: ChildRef| match (child.name, child.ns) {
        // Without a payload, it only transports keys (XEP-0384 section 5.5.3).
        ("encrypted", ns::OMEMO | ns::OMEMO_LEGACY) => {
            memchr::memmem::find(child.raw(), b"<payload").is_some()
        }
        ("encryption", ns::ENCRYPTION) => {
            !stanza.payload.has_ns(ns::OMEMO) && !stanza.payload.has_ns(ns::OMEMO_LEGACY)
        }
        ("openpgp", ns::OPENPGP)
        | ("x", "jabber:x:oob")
        | ("file-sharing", "urn:xmpp:sfs:0")
        | ("json", "urn:xmpp:json:0")
        | ("payload", "urn:xmpp:json-msg:0") => true,
        _ => false,
    };
    stanza.payload.has("body", ns::CLIENT) || stanza.payload.children().any(is_content)
}

/// Returns true if this is the tombstone of a retracted message (XEP-0424 section 4).
pub fn is_tombstone(stanza: &Stanza) -> bool {
    let has_mark = |namespace| stanza.payload.has("retracted", namespace);
    // A sender can add the mark to other content, which must remain removable. A room removes a
    // message regardless of its mark.
    let is_remainder = |child: ChildRef| {
        KEPT.iter().any(|(_, namespace, _)| *namespace == child.ns)
            || TOMBSTONES.contains(&child.ns)
            || (child.ns == ns::REACTIONS && child.raw().ends_with(b"/>"))
    };
    !has_content(stanza)
        && TOMBSTONES.into_iter().any(has_mark)
        && (stanza.type_ == Type::Groupchat || stanza.payload.children().all(is_remainder))
}

/// Returns the `id` and the origin id of a message. Clients refer to it by either (XEP-0359
/// section 2.2).
pub fn sender_ids(stanza: &Stanza) -> Vec<String> {
    let origin = stanza
        .payload
        .attribute_of("origin-id", ns::STANZA_ID, "id");
    stanza
        .id
        .as_deref()
        .into_iter()
        .chain(origin.as_deref())
        .map(str::to_owned)
        .collect()
}
