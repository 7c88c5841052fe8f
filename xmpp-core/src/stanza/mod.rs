//! A stanza: the header is parsed, the children are canonical bytes with an index of the first
//! level.

mod internal_codec;
pub mod payload;

use std::sync::Arc;

use crate::jid::Jid;
use crate::ns;
use crate::stanza_error::StanzaError;
use crate::stream_error::StreamError;
use crate::xml::element::Element;
use crate::xml::escape;

pub use payload::{ChildRef, Payload};

/// The three kinds of stanza (RFC 6120 section 8.2).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Kind {
    /// `<message/>`.
    Message,
    /// `<presence/>`.
    Presence,
    /// `<iq/>`, a request or its response.
    Iq,
}

/// The `type` attribute of all three kinds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Type {
    /// A normal message or available presence: `type` is absent, or is not valid for a message.
    None,
    /// A standalone message.
    Normal,
    /// A message in a one-to-one conversation.
    Chat,
    /// A message in a MUC room.
    Groupchat,
    /// A transient notification message, which expects no reply.
    Headline,
    /// Presence: the sender is no longer available.
    Unavailable,
    /// Presence: a request to subscribe to the recipient's presence.
    Subscribe,
    /// Presence: the sender approves the recipient's subscription.
    Subscribed,
    /// Presence: the sender unsubscribes from the recipient's presence.
    Unsubscribe,
    /// Presence: the sender denies or cancels the recipient's subscription.
    Unsubscribed,
    /// Presence: a request for the recipient's current presence.
    Probe,
    /// An IQ that requests information.
    Get,
    /// An IQ that provides data or requests a change.
    Set,
    /// The successful response to an IQ.
    Result,
    /// An error response, valid for all three kinds.
    Error,
}

/// A message, presence or IQ. Clones share the JIDs and the payload.
#[derive(Debug, Clone)]
pub struct Stanza {
    /// The element name.
    pub kind: Kind,
    /// The `type` attribute.
    pub type_: Type,
    /// The sender (RFC 6120 section 8.1.2).
    pub from: Option<Jid>,
    /// The recipient. If absent, the server handles the stanza on the sender's behalf (RFC 6120
    /// section 10.3).
    pub to: Option<Jid>,
    /// The `id` attribute, which matches a response to its request.
    pub id: Option<Arc<str>>,
    /// The `xml:lang` attribute.
    pub lang: Option<Arc<str>>,
    /// The child elements and text.
    pub payload: Payload,
}

impl Kind {
    /// Returns the element name.
    pub fn as_str(self) -> &'static str {
        match self {
            Kind::Message => "message",
            Kind::Presence => "presence",
            Kind::Iq => "iq",
        }
    }
}

impl Type {
    /// Returns the attribute value, or `None` for `Type::None`.
    pub fn as_str(self) -> Option<&'static str> {
        Some(match self {
            Type::None => return None,
            Type::Normal => "normal",
            Type::Chat => "chat",
            Type::Groupchat => "groupchat",
            Type::Headline => "headline",
            Type::Unavailable => "unavailable",
            Type::Subscribe => "subscribe",
            Type::Subscribed => "subscribed",
            Type::Unsubscribe => "unsubscribe",
            Type::Unsubscribed => "unsubscribed",
            Type::Probe => "probe",
            Type::Get => "get",
            Type::Set => "set",
            Type::Result => "result",
            Type::Error => "error",
        })
    }

    /// Parses a `type` attribute. Returns `None` if it is not valid for this kind of stanza.
    pub fn of(kind: Kind, name: &str) -> Option<Type> {
        Some(match (kind, name) {
            (_, "error") => Type::Error,
            (Kind::Message, "normal") => Type::Normal,
            (Kind::Message, "chat") => Type::Chat,
            (Kind::Message, "groupchat") => Type::Groupchat,
            (Kind::Message, "headline") => Type::Headline,
            (Kind::Presence, "unavailable") => Type::Unavailable,
            (Kind::Presence, "subscribe") => Type::Subscribe,
            (Kind::Presence, "subscribed") => Type::Subscribed,
            (Kind::Presence, "unsubscribe") => Type::Unsubscribe,
            (Kind::Presence, "unsubscribed") => Type::Unsubscribed,
            (Kind::Presence, "probe") => Type::Probe,
            (Kind::Iq, "get") => Type::Get,
            (Kind::Iq, "set") => Type::Set,
            (Kind::Iq, "result") => Type::Result,
            _ => return None,
        })
    }
}

/// Building.
impl Stanza {
    /// Creates a stanza without addresses, ID or children.
    pub fn new(kind: Kind, type_: Type) -> Stanza {
        Stanza {
            kind,
            type_,
            from: None,
            to: None,
            id: None,
            lang: None,
            payload: Payload::empty(),
        }
    }

    /// Creates an empty message.
    pub fn message(type_: Type) -> Stanza {
        Stanza::new(Kind::Message, type_)
    }

    /// Creates an empty presence.
    pub fn presence(type_: Type) -> Stanza {
        Stanza::new(Kind::Presence, type_)
    }

    /// Creates an empty IQ with this ID.
    pub fn iq(type_: Type, id: &str) -> Stanza {
        Stanza::new(Kind::Iq, type_).with_id(id)
    }

    /// Sets the recipient.
    pub fn with_to(self, to: Jid) -> Stanza {
        Stanza {
            to: Some(to),
            ..self
        }
    }

    /// Sets the sender.
    pub fn with_from(self, from: Jid) -> Stanza {
        Stanza {
            from: Some(from),
            ..self
        }
    }

    /// Sets the `id` attribute.
    pub fn with_id(self, id: &str) -> Stanza {
        Stanza {
            id: Some(id.into()),
            ..self
        }
    }

    /// Sets the `xml:lang` attribute.
    pub fn with_lang(self, lang: &str) -> Stanza {
        Stanza {
            lang: Some(lang.into()),
            ..self
        }
    }

    /// Appends a child element. This copies the existing payload.
    pub fn with_child(mut self, child: &Element) -> Stanza {
        self.payload.push(child);
        self
    }

    /// Returns an empty IQ result, addressed to the sender.
    pub fn result(&self) -> Stanza {
        self.reply(Type::Result)
    }

    /// Returns an IQ result with one child, addressed to the sender.
    pub fn result_with(&self, child: &Element) -> Stanza {
        self.result().with_child(child)
    }

    /// Returns an error reply with the same `id`, without echoing the payload (RFC 6120
    /// section 8.3). Returns `None` for an error or an IQ result, which must not be answered with
    /// an error.
    pub fn error_reply(&self, error: &StanzaError) -> Option<Stanza> {
        match self.type_ {
            Type::Error | Type::Result => None,
            _ => Some(self.reply(Type::Error).with_child(&error.to_element())),
        }
    }

    fn reply(&self, type_: Type) -> Stanza {
        Stanza {
            from: self.to.clone(),
            to: self.from.clone(),
            id: self.id.clone(),
            ..Stanza::new(self.kind, type_)
        }
    }
}

/// Reading.
impl Stanza {
    /// Returns whether the stanza has the type `error`.
    pub fn is_error(&self) -> bool {
        self.type_ == Type::Error
    }

    /// Parses the `<error/>` child, if the stanza has the type `error`.
    pub fn error(&self) -> Option<StanzaError> {
        let error = self
            .is_error()
            .then(|| self.payload.get("error", ns::CLIENT))?;
        StanzaError::from_element(&error?)
    }

    /// Parses one complete stanza that this server has written, with or without
    /// `xmlns='jabber:client'`. The configured limits do not apply, so other input needs
    /// [`Stanza::read_input`]. Names that would break a recipient's parser are repaired; any other
    /// stanza that would get a stanza error on a stream fails here.
    pub fn read_trusted(xml: &[u8]) -> Result<Stanza, StreamError> {
        crate::xml::read_stanza(xml)
    }

    /// Parses one complete stanza from outside. Fails unless a client's stream with these limits
    /// would accept it.
    pub fn read_input(xml: &[u8], limits: crate::Limits) -> Result<Stanza, StreamError> {
        crate::xml::read_input(xml, limits)
    }
}

/// Writing.
impl Stanza {
    /// Serializes the stanza without `xmlns`, for a stream that declares the content namespace.
    pub fn write(&self, out: &mut Vec<u8>) {
        self.write_with(None, self.to.as_ref(), out);
    }

    /// Serializes the stanza with another recipient, for a stanza that is shared by many
    /// recipients.
    pub fn write_to(&self, to: &Jid, out: &mut Vec<u8>) {
        self.write_with(None, Some(to), out);
    }

    /// Serializes the stanza with `xmlns`, for `<forwarded/>` and for storage.
    pub fn write_in(&self, content_ns: &str, out: &mut Vec<u8>) {
        self.write_with(Some(content_ns), self.to.as_ref(), out);
    }

    fn write_with(&self, namespace: Option<&str>, to: Option<&Jid>, out: &mut Vec<u8>) {
        let name = self.kind.as_str();
        // Also reserve room for the JIDs, ID and type of a typical stanza.
        out.reserve(self.payload.len_bytes() + 256);
        out.push(b'<');
        out.extend_from_slice(name.as_bytes());
        if let Some(namespace) = namespace {
            escape::attribute("xmlns", namespace, out);
        }
        if let Some(from) = &self.from {
            write_address(b" from='", from, out);
        }
        if let Some(to) = to {
            write_address(b" to='", to, out);
        }
        if let Some(id) = &self.id {
            escape::attribute("id", id, out);
        }
        if let Some(type_) = self.type_.as_str() {
            out.extend_from_slice(b" type='");
            out.extend_from_slice(type_.as_bytes());
            out.push(b'\'');
        }
        if let Some(lang) = &self.lang {
            escape::attribute("xml:lang", lang, out);
        }
        if self.payload.is_empty() {
            out.extend_from_slice(b"/>");
            return;
        }
        out.push(b'>');
        out.extend_from_slice(self.payload.bytes());
        out.extend_from_slice(b"</");
        out.extend_from_slice(name.as_bytes());
        out.push(b'>');
    }
}

/// Appends a JID attribute. Only the resource needs escaping: localparts (RFC 7622 section 3.3.1)
/// and domains cannot contain special characters.
#[inline(always)]
fn write_address(attribute: &[u8], address: &Jid, out: &mut Vec<u8>) {
    out.extend_from_slice(attribute);
    out.extend_from_slice(address.bare_str().as_bytes());
    if let Some(resource) = address.resource() {
        out.push(b'/');
        escape::value(resource, out);
    }
    out.push(b'\'');
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(stanza: &Stanza) -> String {
        let mut out = Vec::new();
        stanza.write(&mut out);
        String::from_utf8(out).unwrap()
    }

    fn read(xml: &str) -> Stanza {
        Stanza::read_trusted(xml.as_bytes()).unwrap()
    }

    #[test]
    fn built_and_written() {
        let stanza = Stanza::message(Type::Chat)
            .with_from("a@b/'<&".parse().unwrap())
            .with_to("c@d".parse().unwrap())
            .with_id("1\n'")
            .with_lang("en")
            .with_child(&Element::new("body", ns::CLIENT).text("x"));
        let xml = "<message from='a@b/&apos;&lt;&amp;' to='c@d' id='1&#xA;&apos;' type='chat' xml:lang='en'><body>x</body></message>";
        assert_eq!(written(&stanza), xml);
        assert_eq!(written(&read(xml)), xml);
        let mut stored = Vec::new();
        stanza.write_in(ns::SERVER, &mut stored);
        assert!(stored.starts_with(b"<message xmlns='jabber:server' from="));
        assert_eq!(written(&Stanza::presence(Type::None)), "<presence/>");
        assert_eq!(
            written(&Stanza::iq(Type::Get, "1")),
            "<iq id='1' type='get'/>"
        );
    }

    #[test]
    fn every_type_is_read_back() {
        for kind in [Kind::Message, Kind::Presence, Kind::Iq] {
            for name in [
                "normal",
                "chat",
                "groupchat",
                "headline",
                "unavailable",
                "subscribe",
                "subscribed",
                "unsubscribe",
                "unsubscribed",
                "probe",
                "get",
                "set",
                "result",
                "error",
            ] {
                if let Some(type_) = Type::of(kind, name) {
                    assert_eq!(type_.as_str(), Some(name));
                }
            }
            assert_eq!(Type::of(kind, "error"), Some(Type::Error));
            assert_eq!(
                (
                    Type::of(kind, ""),
                    Type::of(kind, "available"),
                    Type::None.as_str()
                ),
                (None, None, None)
            );
        }
    }

    /// RFC 6120 sections 8.2.3 and 8.3.1.
    #[test]
    fn replies() {
        let get = read("<iq from='a@b/c' to='d' id='1' type='get'><query xmlns='urn:x'/></iq>");
        assert_eq!(
            written(&get.result()),
            "<iq from='d' to='a@b/c' id='1' type='result'/>"
        );
        let found = get.result_with(&Element::new("query", "urn:x"));
        assert_eq!(
            written(&found),
            "<iq from='d' to='a@b/c' id='1' type='result'><query xmlns='urn:x'/></iq>"
        );
        let error = get
            .error_reply(&StanzaError::service_unavailable())
            .unwrap();
        assert_eq!(
            written(&error),
            "<iq from='d' to='a@b/c' id='1' type='error'><error type='cancel'>\
             <service-unavailable xmlns='urn:ietf:params:xml:ns:xmpp-stanzas'/></error></iq>"
        );
        assert_eq!(error.error(), Some(StanzaError::service_unavailable()));
        assert!(error.is_error() && !get.is_error() && get.error().is_none());
        assert!(error.error_reply(&StanzaError::bad_request()).is_none());
        assert!(
            get.result()
                .error_reply(&StanzaError::bad_request())
                .is_none()
        );
    }

    #[test]
    fn read_accepts_exactly_one_stanza() {
        for xml in [
            "<message xmlns='jabber:client'/>",
            " <message/>\n",
            "<message></message>",
        ] {
            assert_eq!(written(&read(xml)), "<message/>");
        }
        for xml in [
            "",
            "x",
            "<message>",
            "<message/><message/>",
            "<message/>x",
            "<?xml version='1.0'?><message/>",
            "<foo/>",
            "<!----><message/>",
            "<message xmlns='jabber:server'/>",
            "<message to='@'/>",
            "<iq type='get' id='1'/>",
            "<message/><!-- -->",
            "\u{feff}<message/>",
        ] {
            assert!(Stanza::read_trusted(xml.as_bytes()).is_err(), "{xml}");
        }
        assert!(Stanza::read_trusted(b"<message><body>\xff</body></message>").is_err());
    }
}
