//! The text that a recipient may see in a message, and its replacement.
//!
//! A message can carry its text several times, and each client picks one version. The service gets
//! all of them in one string, so that a sender cannot hide text from a service that reads only
//! `body`. For the same reason, elements are matched by name in any namespace, as some clients do.

use std::collections::HashSet;

use meerkat_router::storable::FALLBACK;
use meerkat_services::conversation::Attachment;
use xmpp_core::xml::element::Node;
use xmpp_core::{ChildRef, Element, Payload, Stanza, ns};

/// Out of Band Data (XEP-0066): the URL of an attachment.
const OOB: &str = "jabber:x:oob";
/// Content Types in Messages (XEP-0481): the body in another format.
const CONTENT: &str = "urn:xmpp:content";
/// Message Markup (XEP-0394).
const MARKUP: &str = "urn:xmpp:markup:0";
/// References (XEP-0372).
const REFERENCE: &str = "urn:xmpp:reference:0";

/// The elements of XHTML-IM (XEP-0071 section 6) that separate words.
const BLOCKS: [&str; 7] = ["body", "p", "br", "li", "ol", "ul", "blockquote"];
/// The attributes of XHTML-IM that hold links or visible text.
const VISIBLE_ATTRIBUTES: [&str; 4] = ["href", "src", "alt", "title"];

/// The distinct texts of a message, joined by line feeds. `None` if it has no such element.
pub struct MessageText {
    pub body: Option<String>,
    pub subject: Option<String>,
}

impl MessageText {
    pub fn of(message: &Stanza) -> MessageText {
        let mut bodies = Texts::default();
        let mut subjects = Texts::default();
        let children = || message.payload.children();
        for child in children() {
            match child.name {
                "body" => bodies.add_element(&child.element()),
                "subject" => subjects.add_element(&child.element()),
                _ => {}
            }
        }
        for child in children() {
            if is_alternative_body(&child) {
                bodies.add_element(&child.element());
            } else if let Some(url) = attachment_url(&child) {
                bodies.add_word(&url);
            }
        }
        MessageText {
            body: bodies.joined(),
            subject: subjects.joined(),
        }
    }
}

/// The new texts of a message. `None` keeps the original.
pub struct Replacement {
    pub body: Option<String>,
    pub subject: Option<String>,
}

#[derive(Debug, thiserror::Error)]
pub enum ReplacementError {
    #[error("the response has neither `body` nor `subject` as a string")]
    Missing,
    #[error("the message would exceed limits.stanza_bytes")]
    TooLarge,
}

impl Replacement {
    /// Returns the payload with the new texts, and without any other version of the old ones. It
    /// adds no subject, and no body to a message without one, because either would change the
    /// meaning of a message to a room (XEP-0045 section 8.1).
    pub fn apply(&self, original: &Payload, max_bytes: usize) -> Result<Payload, ReplacementError> {
        if self.body.is_none() && self.subject.is_none() {
            return Err(ReplacementError::Missing);
        }
        let mut payload = original.clone();
        if let Some(subject) = &self.subject
            && original.children().any(|child| child.name == "subject")
        {
            payload.retain(|child| child.name != "subject");
            payload.push(&Element::new("subject", ns::CLIENT).text(subject));
        }
        if let Some(body) = &self.body
            && original.children().any(|child| is_part_of_body(&child))
        {
            let words: HashSet<&str> = body.split_whitespace().collect();
            payload.retain(|child| match attachment_url(child) {
                Some(url) => words.contains(url.as_str()),
                None => !is_part_of_body(child) && !has_body_offsets(child),
            });
            payload.push(&Element::new("body", ns::CLIENT).text(body));
        }
        if payload.len_bytes() > max_bytes {
            return Err(ReplacementError::TooLarge);
        }
        Ok(payload)
    }
}

/// Returns whether [`MessageText`] has all the text of this child.
pub fn is_message_text(child: &ChildRef) -> bool {
    matches!(child.name, "body" | "subject") || is_alternative_body(child)
}

/// Returns the text of an element and of its descendants.
pub fn all_text(element: &Element) -> String {
    if element.elements().next().is_none() {
        return element.content();
    }
    let mut text = String::new();
    flatten(element, &mut text, &mut Vec::new());
    text.trim().to_owned()
}

fn is_part_of_body(child: &ChildRef) -> bool {
    child.name == "body" || is_alternative_body(child) || attachment_url(child).is_some()
}

fn is_alternative_body(child: &ChildRef) -> bool {
    child.name == "html" || child.is("content", CONTENT)
}

fn attachment_url(child: &ChildRef) -> Option<String> {
    if !child.is("x", OOB) {
        return Attachment::in_child(child).map(|file| file.url);
    }
    let attachment = child.element();
    let urls = attachment.elements().filter(|url| url.name() == "url");
    let urls: Vec<String> = urls.map(|url| url.content().trim().to_owned()).collect();
    Some(urls.join(" "))
}

/// Returns whether the element refers to positions in the body, which a replacement invalidates.
fn has_body_offsets(child: &ChildRef) -> bool {
    match child.ns {
        MARKUP => true,
        REFERENCE => child.element().attribute("begin").is_some(),
        FALLBACK => {
            let is_range = |part: &Element| part.attribute("start").is_some();
            child.element().elements().any(is_range)
        }
        _ => false,
    }
}

/// Texts in their order, without repetitions.
#[derive(Default)]
struct Texts {
    texts: Vec<String>,
    /// Each text with its white space collapsed.
    seen: HashSet<String>,
    words: HashSet<String>,
}

impl Texts {
    fn add_element(&mut self, element: &Element) {
        // Some clients skip the children of an element, and others display their text.
        self.add(&element.content());
        if element.elements().next().is_none() {
            return;
        }
        let mut text = String::new();
        let mut attributes = Vec::new();
        flatten(element, &mut text, &mut attributes);
        self.add(text.trim());
        attributes.iter().for_each(|value| self.add_word(value));
    }

    /// Adds a URL or a similar value, unless an earlier text has it as a word.
    fn add_word(&mut self, word: &str) {
        if !self.words.contains(word) {
            self.add(word);
        }
    }

    fn add(&mut self, text: &str) {
        let words: Vec<&str> = text.split_whitespace().collect();
        if (words.is_empty() && !self.texts.is_empty()) || !self.seen.insert(words.join(" ")) {
            return;
        }
        self.words.extend(words.into_iter().map(str::to_owned));
        match self.texts.as_mut_slice() {
            [only] if only.trim().is_empty() => text.clone_into(only),
            _ => self.texts.push(text.to_owned()),
        }
    }

    fn joined(self) -> Option<String> {
        (!self.texts.is_empty()).then(|| self.texts.join("\n"))
    }
}

/// Collects the text and the visible attributes of a tree. `limits.stanza_depth` bounds the
/// recursion.
fn flatten<'e>(element: &'e Element, text: &mut String, attributes: &mut Vec<&'e str>) {
    let separator = BLOCKS.contains(&element.name()).then_some('\n');
    attributes.extend(
        VISIBLE_ATTRIBUTES
            .iter()
            .filter_map(|name| element.attribute(name)),
    );
    text.extend(separator);
    for node in element.nodes() {
        match node {
            Node::Text(content) => text.push_str(content),
            Node::Element(child) => flatten(child, text, attributes),
        }
    }
    text.extend(separator);
}
