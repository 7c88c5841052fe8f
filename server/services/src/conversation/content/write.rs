//! Writes content into a stanza, in the form that most apps display.
//!
//! Conversations, Dino and Gajim show a file only if the body is exactly its XEP-0066 URL. With a
//! caption or several files, the body therefore ends with the URLs, which they show as links.

use meerkat_router::storable::FALLBACK;
use xmpp_core::{Element, Jid, Stanza, ns};

use super::{
    Attachment, FILE_METADATA, FILE_SHARING, JINGLE_FILE, JSON, MEDIA_SHARING, Mention,
    MessageContent, OOB, REFERENCE, URL_DATA,
};
use crate::xmpp_uri;

impl MessageContent {
    /// Adds the content to a message that has none. Content from a caller must have passed
    /// [`MessageContent::check`].
    ///
    /// A reply gets no quotation as a fallback, because that copy would outlive the removal of the
    /// quoted message.
    pub fn add_to(&self, message: Stanza) -> Stanza {
        let mut children = self.body_and_attachments();
        if children.is_empty() {
            // Archives skip a message without a body unless it has this hint (XEP-0334).
            children.push(Element::new("store", ns::HINTS));
        }
        children.extend(self.reply_to.iter().map(|reply| {
            Element::new("reply", ns::REPLY)
                .attr_opt("to", reply.author.as_deref())
                .attr("id", &reply.id)
        }));
        children.extend(self.mentions.iter().filter_map(mention));
        children.extend(self.data.iter().map(json_container));
        children.iter().fold(message, Stanza::with_child)
    }

    fn body_and_attachments(&self) -> Vec<Element> {
        let body = |text: &str| Element::new("body", ns::CLIENT).text(text);
        let caption = self.body.as_deref().filter(|text| !text.is_empty());
        match (caption, self.attachments.as_slice()) {
            (_, []) => self.body.as_deref().map(body).into_iter().collect(),
            // Dino ignores the XEP-0066 URL beside a XEP-0447 element, and that element too if it
            // has no hash. XEP-0385 carries the same properties and does not disturb it.
            (None, [file]) => vec![body(&file.url), linked_file(file), shared_media(file)],
            (_, files) => {
                let urls = files.iter().map(|file| file.url.as_str());
                let lines: Vec<&str> = caption.into_iter().chain(urls).collect();
                let text = lines.join("\n");
                let start = caption.map_or(0, |caption| caption.chars().count());
                let range = Element::new("body", FALLBACK)
                    .attr("start", start.to_string())
                    .attr("end", text.chars().count().to_string());
                let fallback = Element::new("fallback", FALLBACK).attr("for", FILE_SHARING);
                // With XEP-0066 too, Converse would show each picture twice.
                let mut children = vec![body(&text), fallback.child(range)];
                children.extend(files.iter().enumerate().map(shared_file));
                children
            }
        }
    }
}

/// Makes a message the sender's whole set of reactions to the message `id` (XEP-0444).
pub fn with_reactions(message: Stanza, id: &str, emoji: &[String]) -> Stanza {
    let reaction = |emoji: &String| Element::new("reaction", ns::REACTIONS).text(emoji);
    let reactions = Element::new("reactions", ns::REACTIONS)
        .attr("id", id)
        .children(emoji.iter().map(reaction));
    message
        .with_child(&reactions)
        .with_child(&Element::new("store", ns::HINTS))
}

fn linked_file(file: &Attachment) -> Element {
    let description = file.description.iter();
    Element::new("x", OOB)
        .child(Element::new("url", OOB).text(&file.url))
        .children(description.map(|text| Element::new("desc", OOB).text(text)))
}

fn shared_file((index, file): (usize, &Attachment)) -> Element {
    let source = Element::new("url-data", URL_DATA).attr("target", &file.url);
    Element::new("file-sharing", FILE_SHARING)
        .attr("id", format!("file-{index}"))
        .child(properties(file, FILE_METADATA))
        .child(Element::new("sources", FILE_SHARING).child(source))
}

fn shared_media(file: &Attachment) -> Element {
    // Converse takes any reference for a mention, by default at 0, and then prints the URL below the
    // picture. It skips an empty range at the end of the body, which is the URL.
    let end = file.url.chars().count().to_string();
    let reference = || {
        let reference = Element::new("reference", REFERENCE).attr("type", "data");
        reference.attr("begin", &end).attr("end", &end)
    };
    let source = reference().attr("uri", &file.url);
    reference().child(
        Element::new("media-sharing", MEDIA_SHARING)
            .child(properties(file, JINGLE_FILE))
            .child(Element::new("sources", MEDIA_SHARING).child(source)),
    )
}

fn properties(file: &Attachment, namespace: &str) -> Element {
    let pixels = |count: Option<u32>| count.map(|count| count.to_string());
    let properties = [
        ("media-type", namespace, file.media_type.clone()),
        ("name", namespace, file.name.clone()),
        ("size", namespace, file.size.map(|size| size.to_string())),
        ("desc", namespace, file.description.clone()),
        ("width", FILE_METADATA, pixels(file.width)),
        ("height", FILE_METADATA, pixels(file.height)),
    ];
    let child = |(name, namespace, text): (&str, &str, Option<String>)| {
        Some(Element::new(name, namespace).text(&text?))
    };
    Element::new("file", namespace).children(properties.into_iter().filter_map(child))
}

fn mention(mention: &Mention) -> Option<Element> {
    let reference = Element::new("reference", REFERENCE)
        .attr("type", "mention")
        .attr("uri", xmpp_uri::of(&Jid::parse(&mention.jid).ok()?))
        .attr_opt("begin", mention.begin.map(|begin| begin.to_string()))
        .attr_opt("end", mention.end.map(|end| end.to_string()));
    Some(reference)
}

fn json_container(data: &serde_json::Value) -> Element {
    Element::new("json", JSON).text(&json_text(data))
}

/// Serializes JSON, and escapes the two characters that it allows and XML does not.
pub(super) fn json_text(data: &serde_json::Value) -> String {
    data.to_string()
        .replace('\u{fffe}', "\\ufffe")
        .replace('\u{ffff}', "\\uffff")
}
