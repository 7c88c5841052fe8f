//! Reads the content of a stanza. A part that is malformed or exceeds its limit is left out.

use std::ops::Range;

use meerkat_router::storable::FALLBACK;
use xmpp_core::{ChildRef, Element, Jid, Stanza, ns};

use super::{
    Attachment, FILE_METADATA, FILE_SHARING, JINGLE_FILE, JSON, JSON_MESSAGE, MAX_ATTACHMENTS,
    MAX_DATA_BYTES, MAX_LABEL_BYTES, MAX_MENTIONS, MAX_REACTION_BYTES, MAX_REACTIONS,
    MEDIA_SHARING, MENTIONS, Mention, MessageContent, OOB, REFERENCE, Reply, URL_DATA, is_web_url,
};
use crate::xmpp_uri;

/// Maximum number of fallback ranges that are removed from a body.
const MAX_FALLBACKS: usize = 2 * MAX_ATTACHMENTS;

impl MessageContent {
    /// Returns the content of a message.
    pub fn of(stanza: &Stanza) -> MessageContent {
        let mut content = MessageContent::without_body(stanza);
        // The body of an encrypted message is a notice for apps that cannot decrypt it.
        if !content.encrypted
            && let Some(body) = stanza.payload.text_of("body", ns::CLIENT)
        {
            content.set_body(body, stanza);
        }
        content
    }

    /// Returns all but the text. The positions of mentions refer to the stanza's whole `<body/>`.
    /// For a plain message, this parses and allocates nothing.
    pub fn without_body(stanza: &Stanza) -> MessageContent {
        let mut content = MessageContent::default();
        for child in stanza.payload.children() {
            match (child.ns, child.name) {
                (OOB | FILE_SHARING, _) => content.attach(Attachment::in_child(&child)),
                (REFERENCE, "reference") | (MENTIONS, "mention") => {
                    content.attach(Attachment::in_child(&child));
                    content.mention(mention(&child.element()));
                }
                (ns::REPLY, "reply") if content.reply_to.is_none() => {
                    content.reply_to = reply(&child.element());
                }
                (JSON, "json") | (JSON_MESSAGE, "payload") if content.data.is_none() => {
                    content.data = data(&child.element());
                }
                (ns::ENCRYPTION | ns::OMEMO | ns::OMEMO_LEGACY | ns::OPENPGP, _)
                | ("jabber:x:encrypted", "x") => content.encrypted = true,
                _ => {}
            }
        }
        content
    }

    /// Adds a file. Apps describe one file in several forms, of which the fullest is kept.
    fn attach(&mut self, file: Option<Attachment>) {
        let Some(file) = file else {
            return;
        };
        let has_room = self.attachments.len() < MAX_ATTACHMENTS;
        match self.attachments.iter_mut().find(|old| old.url == file.url) {
            Some(old) => {
                *old = Attachment {
                    url: file.url,
                    name: old.name.take().or(file.name),
                    media_type: old.media_type.take().or(file.media_type),
                    size: old.size.or(file.size),
                    width: old.width.or(file.width),
                    height: old.height.or(file.height),
                    description: old.description.take().or(file.description),
                }
            }
            None if has_room => self.attachments.push(file),
            None => {}
        }
    }

    fn mention(&mut self, mention: Option<Mention>) {
        if let Some(mention) = mention
            && self.mentions.len() < MAX_MENTIONS
            && !self.mentions.contains(&mention)
        {
            self.mentions.push(mention);
        }
    }

    /// Sets the text without its fallbacks, and moves the mentions with it.
    fn set_body(&mut self, mut body: String, stanza: &Stanza) {
        if self.reply_to.is_some() || !self.attachments.is_empty() || !self.mentions.is_empty() {
            let letters: Vec<char> = body.chars().collect();
            let mut is_kept = vec![true; letters.len()];
            for range in self.fallbacks(&letters, stanza) {
                is_kept[range].fill(false);
            }
            let moved = |position: Option<usize>| {
                let before = is_kept.get(..position?)?;
                Some(before.iter().filter(|is_kept| **is_kept).count())
            };
            for mention in &mut self.mentions {
                let range = moved(mention.begin).zip(moved(mention.end));
                (mention.begin, mention.end) = range.filter(|(begin, end)| begin < end).unzip();
            }
            let kept = letters.iter().zip(&is_kept).filter(|(_, kept)| **kept);
            body = kept.map(|(letter, _)| letter).collect();
        }
        let is_fallback = !self.attachments.is_empty() && self.has_only_urls(&body);
        self.body = Some(body).filter(|body| !body.is_empty() && !is_fallback);
    }

    /// Returns the parts of a body that stand in for the reply or an attachment (XEP-0428). They
    /// are within the body, and count code points (XEP-0426).
    fn fallbacks(&self, body: &[char], stanza: &Stanza) -> Vec<Range<usize>> {
        let children = stanza.payload.children();
        let fallbacks = children.filter(|child| child.is("fallback", FALLBACK));
        let mut ranges = Vec::new();
        for fallback in fallbacks.take(MAX_FALLBACKS).map(|child| child.element()) {
            let parts = fallback.elements().filter(|part| part.is("body", FALLBACK));
            for part in parts.take(MAX_FALLBACKS - ranges.len()) {
                let Some((start, end)) = position(part, "start").zip(position(part, "end")) else {
                    continue;
                };
                let range = start..end.min(body.len());
                let Some(text) = body.get(range.clone()) else {
                    continue;
                };
                let is_redundant = match fallback.attribute("for") {
                    Some(ns::REPLY) => self.reply_to.is_some(),
                    Some(OOB | FILE_SHARING | MEDIA_SHARING) => {
                        self.has_only_urls(&String::from_iter(text))
                    }
                    _ => false,
                };
                ranges.extend(is_redundant.then_some(range));
            }
        }
        ranges
    }

    fn has_only_urls(&self, text: &str) -> bool {
        let is_url = |word| self.attachments.iter().any(|file| file.url == word);
        text.split_whitespace().all(is_url)
    }
}

impl Attachment {
    /// Returns the file that a child of a message describes, in any of the forms.
    pub fn in_child(child: &ChildRef) -> Option<Attachment> {
        let file = match (child.ns, child.name) {
            (OOB, "x") => linked_file(&child.element()),
            (FILE_SHARING, "file-sharing") => shared_file(&child.element()),
            (REFERENCE, "reference") => shared_media(&child.element()),
            _ => None,
        };
        file.filter(|file| is_web_url(&file.url))
    }
}

/// Returns the sender's whole set of reactions (XEP-0444), or `None` for another kind of message.
pub fn reactions_of(stanza: &Stanza) -> Option<Vec<String>> {
    let reactions = stanza.payload.get("reactions", ns::REACTIONS)?;
    let mut distinct: Vec<String> = Vec::new();
    for reaction in reactions.elements() {
        let emoji = reaction.content().trim().to_owned();
        if reaction.is("reaction", ns::REACTIONS)
            && (1..=MAX_REACTION_BYTES).contains(&emoji.len())
            && distinct.len() < MAX_REACTIONS
            && !distinct.contains(&emoji)
        {
            distinct.push(emoji);
        }
    }
    Some(distinct)
}

/// Reads XEP-0066.
fn linked_file(link: &Element) -> Option<Attachment> {
    Some(Attachment {
        url: link.find("url", OOB)?.content().trim().to_owned(),
        description: label(link, "desc"),
        ..Attachment::default()
    })
}

/// Reads XEP-0447. A file whose source follows in a later message is that message's attachment.
fn shared_file(sharing: &Element) -> Option<Attachment> {
    let sources = sharing.find("sources", FILE_SHARING)?.elements();
    let url = sources
        .filter(|source| source.is("url-data", URL_DATA))
        .find_map(|source| source.attribute("target").filter(|url| is_web_url(url)))?;
    Some(described(url, sharing.find("file", FILE_METADATA)?))
}

/// Reads XEP-0385.
fn shared_media(reference: &Element) -> Option<Attachment> {
    let sharing = reference.find("media-sharing", MEDIA_SHARING)?;
    let mut sources = sharing.find("sources", MEDIA_SHARING)?.elements();
    let url = sources.find_map(|source| source.attribute("uri").filter(|url| is_web_url(url)))?;
    let file = sharing.elements().find(|child| child.name() == "file")?;
    Some(described(url, file))
}

fn described(url: &str, file: &Element) -> Attachment {
    // XEP-0234 has no dimensions, so apps add those of XEP-0446 to it.
    let pixels = |name| {
        let element = file.find(name, FILE_METADATA);
        let element = element.or_else(|| file.find(name, JINGLE_FILE))?;
        element.content().trim().parse().ok()
    };
    Attachment {
        url: url.to_owned(),
        name: label(file, "name"),
        media_type: label(file, "media-type"),
        size: label(file, "size").and_then(|size| size.trim().parse().ok()),
        width: pixels("width"),
        height: pixels("height"),
        description: label(file, "desc"),
    }
}

fn label(parent: &Element, name: &str) -> Option<String> {
    let text = parent.find(name, parent.ns())?.content();
    (1..=MAX_LABEL_BYTES).contains(&text.len()).then_some(text)
}

/// Reads XEP-0372, or a mention of a JID by XEP-0513.
fn mention(element: &Element) -> Option<Mention> {
    let jid = match element.attribute("type") {
        Some("mention") => xmpp_uri::candidate_jids(element.attribute("uri")?).next()?,
        _ => Jid::parse(element.attribute("jid")?).ok()?,
    };
    let range = position(element, "begin").zip(position(element, "end"));
    let (begin, end) = range.filter(|(begin, end)| begin < end).unzip();
    Some(Mention {
        jid: jid.as_str().to_owned(),
        begin,
        end,
    })
}

fn position(element: &Element, attribute: &str) -> Option<usize> {
    element.attribute(attribute)?.parse().ok()
}

fn reply(element: &Element) -> Option<Reply> {
    let id = element.attribute("id");
    let author = element.attribute("to").and_then(|to| Jid::parse(to).ok());
    Some(Reply {
        id: id
            .filter(|id| (1..=MAX_LABEL_BYTES).contains(&id.len()))?
            .to_owned(),
        author: author.map(|jid| jid.as_str().to_owned()),
    })
}

fn data(element: &Element) -> Option<serde_json::Value> {
    let text = element.find("json", JSON).unwrap_or(element).content();
    let text = Some(text).filter(|text| text.len() <= MAX_DATA_BYTES)?;
    serde_json::from_str(&text)
        .ok()
        .filter(super::check::is_shallow)
}
