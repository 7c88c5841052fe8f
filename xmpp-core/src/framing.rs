//! Framing of a stream as standalone elements, for WebSocket (RFC 7395 section 3.3) and BOSH
//! (XEP-0206).
//!
//! Output is serialized as for TCP and split here, so writers are independent of the transport.

use memchr::{memchr, memchr2};

/// The byte that terminates each WebSocket message in the input of [`crate::Scanner::framed`]. It
/// is not valid in XML.
pub const BOUNDARY: u8 = 0x1E;

/// Strophe.js compares all bytes of the closing frame, and the first six of the opening frame.
const CLOSE: &[u8] = br#"<close xmlns="urn:ietf:params:xml:ns:xmpp-framing" />"#;
const OPEN: &[u8] = b"<open xmlns='urn:ietf:params:xml:ns:xmpp-framing'";

/// A top-level part of a serialized stream.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Piece<'a> {
    /// The attributes of the response header that follow its namespace declarations.
    Header(&'a [u8]),
    /// A complete top-level element.
    Element(&'a [u8]),
    /// The stream's closing tag.
    End,
}

/// Splits this server's own output into pieces. `bytes` must contain only complete elements.
pub fn pieces(mut bytes: &[u8]) -> impl Iterator<Item = Piece<'_>> {
    std::iter::from_fn(move || {
        if let Some(rest) = bytes.strip_prefix(crate::stream::header::BEGINNING) {
            let end = tag_end(rest, 0)?;
            bytes = &rest[end + 1..];
            return Some(Piece::Header(&rest[..end]));
        }
        if bytes.starts_with(b"</") {
            bytes = &[];
            return Some(Piece::End);
        }
        bytes
            .split_off(..element_length(bytes)?)
            .map(Piece::Element)
    })
}

impl<'a> Piece<'a> {
    /// Returns the slices that form the piece as a standalone element, declaring the namespace it
    /// inherited from the stream header.
    pub fn standalone(self) -> [&'a [u8]; 3] {
        let element = match self {
            Piece::Header(attributes) => return [OPEN, attributes, b"/>"],
            Piece::End => return [CLOSE, b"", b""],
            Piece::Element(element) => element,
        };
        let (name, rest) = element.split_at(
            element
                .iter()
                .take_while(|byte| !matches!(byte, b' ' | b'/' | b'>'))
                .count(),
        );
        match name {
            _ if name.starts_with(b"<stream:") => [
                name,
                b" xmlns:stream='http://etherx.jabber.org/streams'",
                rest,
            ],
            _ if rest.starts_with(b" xmlns=") => [element, b"", b""],
            _ => [name, b" xmlns='jabber:client'", rest],
        }
    }
}

fn element_length(bytes: &[u8]) -> Option<usize> {
    let mut at = 0;
    let mut depth = 0;
    loop {
        let start = at + memchr(b'<', &bytes[at..])?;
        at = tag_end(bytes, start)? + 1;
        depth += if bytes[start + 1] == b'/' {
            -1
        } else {
            i32::from(bytes[at - 2] != b'/')
        };
        if depth <= 0 {
            return Some(at);
        }
    }
}

/// Finds the `>` that ends a tag. Canonical attribute values are single-quoted and may contain `>`.
fn tag_end(bytes: &[u8], mut at: usize) -> Option<usize> {
    loop {
        at += memchr2(b'>', b'\'', &bytes[at..])?;
        if bytes[at] == b'>' {
            return Some(at);
        }
        at += memchr(b'\'', &bytes[at + 1..])? + 2;
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use super::*;
    use crate::{Element, Frame, Limits, Scanner, Stanza, StreamCondition, ns};

    #[test]
    fn elements_are_split_despite_markup_in_values() {
        let stanza = r#"<message id="'/>"><x xmlns='urn:x' a='/>"' b="'>">it's /> <y/><![CDATA[</x>]]></x></message>"#;
        let mut written = Vec::new();
        Stanza::read_trusted(stanza.as_bytes())
            .unwrap()
            .write(&mut written);
        written.extend(
            b"<presence/><r xmlns='urn:xmpp:sm:3'/><stream:error></stream:error></stream:stream>",
        );
        let read = pieces(&written).map(|piece| {
            Element::parse_trusted(&piece.standalone().concat())
                .unwrap()
                .ns()
                .to_owned()
        });
        assert_eq!(
            read.collect::<Vec<_>>(),
            [ns::CLIENT, ns::CLIENT, ns::SM, ns::STREAM, ns::FRAMING]
        );
    }

    fn after_open(message: &[u8]) -> Result<Option<Frame>, StreamCondition> {
        let mut scanner = Scanner::framed(Limits::default());
        scanner.feed(&[OPEN, b" to='a'></open>", &[BOUNDARY], message, &[BOUNDARY]].concat());
        assert_matches!(scanner.next(), Ok(Some(Frame::Header(header))) if header.to.as_deref() == Some("a")
        );
        scanner.next().map_err(|error| error.condition)
    }

    /// RFC 7395 section 3.3.3.
    #[test]
    fn websocket_message_must_be_a_complete_document() {
        assert_matches!(
            after_open(b"<?xml version='1.0'?><presence xmlns='jabber:client'/>"),
            Ok(Some(Frame::Stanza(_)))
        );
        assert_matches!(after_open(CLOSE), Ok(Some(Frame::Close)));
        assert_eq!(
            after_open(b"<message><body>").err(),
            Some(StreamCondition::NotWellFormed)
        );
        assert_eq!(after_open(b"{}").err(), Some(StreamCondition::BadFormat));
    }
}
