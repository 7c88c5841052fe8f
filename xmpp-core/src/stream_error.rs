//! Stream errors (RFC 6120 section 4.9): each ends its stream.

use std::borrow::Cow;
use std::fmt;

use strum::{IntoStaticStr, VariantArray};

use crate::ns;
use crate::xml::element::Element;

/// The conditions of RFC 6120 section 4.9.3, and one older name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub enum StreamCondition {
    /// XML that cannot be processed, if no more specific condition applies.
    BadFormat,
    /// A namespace prefix that is not supported.
    BadNamespacePrefix,
    /// A new stream with the same full JID replaces this one.
    Conflict,
    /// The peer was idle for too long.
    ConnectionTimeout,
    /// The host in `to` is no longer served here.
    HostGone,
    /// The host in `to` is not served here.
    HostUnknown,
    /// A stanza between servers lacks `to` or `from`.
    ImproperAddressing,
    /// A misconfiguration or other internal error.
    InternalServerError,
    /// The `from` of a stanza is not one that this stream was authenticated for.
    InvalidFrom,
    /// The stream namespace or the content namespace is wrong.
    InvalidNamespace,
    /// XML that a validating server finds invalid.
    InvalidXml,
    /// The peer sent data before authenticating, or is not authorized.
    NotAuthorized,
    /// XML that breaks the rules of XML or of its namespaces.
    NotWellFormed,
    /// A policy of this service was violated, such as the stanza size limit.
    PolicyViolation,
    /// Another server that is needed cannot be reached.
    RemoteConnectionFailed,
    /// The stream must be renegotiated.
    Reset,
    /// This server lacks the resources to serve the stream.
    ResourceConstraint,
    /// A comment, processing instruction, DTD or foreign entity (RFC 6120 section 11.1).
    RestrictedXml,
    /// The client must connect to another host: see `StreamError::see_other_host`.
    SeeOtherHost,
    /// This server is shutting down.
    SystemShutdown,
    /// No other condition applies; an application-specific condition gives details.
    UndefinedCondition,
    /// The stream is not UTF-8.
    UnsupportedEncoding,
    /// A mandatory feature is not supported by the other side.
    UnsupportedFeature,
    /// A first-level element that is not understood.
    UnsupportedStanzaType,
    /// A version of XMPP that is not supported.
    UnsupportedVersion,
    /// RFC 3920's name of `NotWellFormed`, which health checks look for before any stream header.
    XmlNotWellFormed,
}

impl StreamCondition {
    /// All conditions of RFC 6120, in its order.
    pub const ALL: [StreamCondition; 25] = *Self::VARIANTS.first_chunk().unwrap();

    /// Returns the condition's element name.
    pub fn as_str(self) -> &'static str {
        self.into()
    }
}

/// An error that closes a stream.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub struct StreamError {
    /// The defined condition.
    pub condition: StreamCondition,
    /// The content of `<see-other-host/>`; `None` for other conditions.
    pub host: Option<Box<str>>,
    /// A description in English, intended for the peer's log.
    pub text: Option<Cow<'static, str>>,
    /// An application-specific condition.
    pub extra: Option<Box<Element>>,
    /// The configured limit that was exceeded, if any. It is for metrics and is not serialized.
    pub exceeded: Option<Exceeded>,
}

/// A limit that closes the stream when it is exceeded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Exceeded {
    /// Bytes of a first-level element.
    Bytes,
    /// Elements in a first-level element.
    Elements,
    /// Nesting depth of elements.
    Depth,
    /// Attributes of an element.
    Attributes,
    /// Failed logins on one stream.
    Logins,
}

impl StreamError {
    /// Creates an error with only a condition.
    pub fn new(condition: StreamCondition) -> StreamError {
        StreamError {
            condition,
            host: None,
            text: None,
            extra: None,
            exceeded: None,
        }
    }

    /// Parses a peer's `<stream:error/>`. An unknown condition becomes `undefined-condition`.
    pub fn from_element(element: &Element) -> Option<StreamError> {
        if !element.is("error", ns::STREAM) {
            return None;
        }
        let is_named =
            |condition: &StreamCondition| element.find(condition.as_str(), ns::STREAMS).is_some();
        let condition = StreamCondition::ALL.into_iter().find(is_named);
        let text = element
            .find("text", ns::STREAMS)
            .map(|text| printable(&text.content()).into());
        Some(StreamError {
            text,
            ..condition
                .unwrap_or(StreamCondition::UndefinedCondition)
                .into()
        })
    }

    /// Sets the human-readable description.
    pub fn with_text(mut self, text: impl Into<Cow<'static, str>>) -> StreamError {
        self.text = Some(text.into());
        self
    }

    /// Sets the application-specific condition.
    pub fn with_extra(mut self, extra: Element) -> StreamError {
        self.extra = Some(Box::new(extra));
        self
    }

    /// Creates the error for an exceeded limit (XEP-0205 section 3, RFC 6120 sections 4.9.3.14 and
    /// 6.4.5).
    pub(crate) fn exceeded(bound: Exceeded) -> StreamError {
        let error = match bound {
            Exceeded::Bytes => StreamError::stanza_too_big("the stanza is too big"),
            Exceeded::Elements => StreamError::stanza_too_big("too many elements"),
            Exceeded::Depth => StreamError::stanza_too_big("elements are nested too deep"),
            Exceeded::Attributes => StreamError::stanza_too_big("too many attributes"),
            Exceeded::Logins => StreamError::new(StreamCondition::PolicyViolation)
                .with_text("too many failed logins"),
        };
        StreamError {
            exceeded: Some(bound),
            ..error
        }
    }

    /// Creates a redirect (RFC 6120 section 4.9.3.19). `address` is a host name or IP address, with
    /// an optional port.
    pub fn see_other_host(address: &str) -> StreamError {
        StreamError {
            host: Some(address.into()),
            ..StreamError::new(StreamCondition::SeeOtherHost)
        }
    }

    /// Creates the error for exceeding a limit on bytes, elements, depth or attributes (XEP-0205
    /// section 3, RFC 6120 section 4.9.3.14).
    pub fn stanza_too_big(text: impl Into<Cow<'static, str>>) -> StreamError {
        StreamError::new(StreamCondition::PolicyViolation)
            .with_text(text)
            .with_extra(Element::new("stanza-too-big", ns::ERRORS))
    }

    /// Creates `not-well-formed` with a description.
    pub fn not_well_formed(text: impl Into<Cow<'static, str>>) -> StreamError {
        StreamError::new(StreamCondition::NotWellFormed).with_text(text)
    }

    /// Creates `restricted-xml` with a description.
    pub fn restricted_xml(text: impl Into<Cow<'static, str>>) -> StreamError {
        StreamError::new(StreamCondition::RestrictedXml).with_text(text)
    }

    /// Serializes the `<stream:error/>`, for a stream that declares the prefix `stream`.
    pub fn to_xml(&self) -> Vec<u8> {
        let mut condition = Element::new(self.condition.as_str(), ns::STREAMS);
        if let Some(host) = &self.host {
            condition.push_text(host);
        }
        let mut out = b"<stream:error>".to_vec();
        condition.write(ns::CLIENT, &mut out);
        if let Some(text) = &self.text {
            Element::new("text", ns::STREAMS)
                .attr("xml:lang", "en")
                .text(text)
                .write(ns::CLIENT, &mut out);
        }
        if let Some(extra) = &self.extra {
            extra.write(ns::CLIENT, &mut out);
        }
        out.extend_from_slice(b"</stream:error>");
        out
    }
}

/// Sanitizes a peer's text for a log line: at most 200 characters, with control characters replaced
/// by spaces.
pub fn printable(text: &str) -> String {
    text.trim()
        .chars()
        .take(200)
        .map(|c| if c.is_control() { ' ' } else { c })
        .collect()
}

impl From<StreamCondition> for StreamError {
    fn from(condition: StreamCondition) -> StreamError {
        StreamError::new(condition)
    }
}

impl fmt::Display for StreamCondition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Display for StreamError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.condition.as_str())?;
        match &self.text {
            Some(text) => write!(f, ": {text}"),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn written() {
        let written = |error: StreamError| String::from_utf8(error.to_xml()).unwrap();
        assert_eq!(
            written(StreamCondition::NotWellFormed.into()),
            "<stream:error><not-well-formed xmlns='urn:ietf:params:xml:ns:xmpp-streams'/></stream:error>"
        );
        assert_eq!(
            written(StreamError::stanza_too_big("more than 10 bytes")),
            "<stream:error><policy-violation xmlns='urn:ietf:params:xml:ns:xmpp-streams'/>\
             <text xmlns='urn:ietf:params:xml:ns:xmpp-streams' xml:lang='en'>more than 10 bytes</text>\
             <stanza-too-big xmlns='urn:xmpp:errors'/></stream:error>"
        );
        assert_eq!(
            written(StreamError::see_other_host("[2001:db8::1]:5222")),
            "<stream:error><see-other-host xmlns='urn:ietf:params:xml:ns:xmpp-streams'>[2001:db8::1]:5222\
             </see-other-host></stream:error>"
        );
    }

    #[test]
    fn every_condition_has_its_own_name() {
        let names: std::collections::HashSet<_> =
            StreamCondition::ALL.iter().map(|it| it.as_str()).collect();
        assert_eq!(names.len(), StreamCondition::ALL.len());
        assert!(!names.contains(StreamCondition::XmlNotWellFormed.as_str()));
    }
}
