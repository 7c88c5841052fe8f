//! The binary encoding of a stanza between trusted nodes. The receiver does not parse the XML
//! again, since the sender has validated it.
//!
//! ```text
//! kind and type (1 byte) | flags for the optional fields (1 byte) | from? to? id? lang?
//! number of children | start, end, length of name, length of namespace, of each | the children
//! ```
//! Strings are length-prefixed. Numbers have four bytes, big-endian.

use std::sync::Arc;

use bytes::{Buf, Bytes};
use smallvec::SmallVec;

use super::payload::Child;
use super::{Kind, Payload, Stanza, Type};
use crate::jid::Jid;
use crate::xml::repair;

const KINDS: [Kind; 3] = [Kind::Message, Kind::Presence, Kind::Iq];
/// The indices are part of the encoding, so append new types at the end.
const TYPES: [Type; 15] = [
    Type::None,
    Type::Normal,
    Type::Chat,
    Type::Groupchat,
    Type::Headline,
    Type::Unavailable,
    Type::Subscribe,
    Type::Subscribed,
    Type::Unsubscribe,
    Type::Unsubscribed,
    Type::Probe,
    Type::Get,
    Type::Set,
    Type::Result,
    Type::Error,
];
/// The type occupies the low four bits of the first byte.
const TYPE_BITS: u8 = 4;

impl Stanza {
    /// Appends the stanza in the encoding that `decode_internal` reads.
    pub fn encode_internal(&self, out: &mut Vec<u8>) {
        let texts = [
            self.from.as_ref().map(Jid::as_str),
            self.to.as_ref().map(Jid::as_str),
            self.id.as_deref(),
            self.lang.as_deref(),
        ];
        let present = texts
            .iter()
            .rev()
            .fold(0, |bits, text| bits << 1 | u8::from(text.is_some()));
        out.reserve(self.payload.len_bytes() + 256);
        out.extend_from_slice(&[(self.kind as u8) << TYPE_BITS | self.type_ as u8, present]);
        for text in texts.into_iter().flatten() {
            put_number(out, text.len() as u32);
            out.extend_from_slice(text.as_bytes());
        }
        put_number(out, self.payload.index().len() as u32);
        self.payload
            .index()
            .iter()
            .flat_map(Child::numbers)
            .for_each(|number| put_number(out, number));
        out.extend_from_slice(self.payload.bytes());
    }

    /// Decodes exactly one stanza written by `encode_internal`. The payload shares `bytes`.
    ///
    /// Use it only for trusted input: it checks the children's offsets and UTF-8, but not that they
    /// are well-formed XML. Names that an earlier release has stored, but that would break a
    /// recipient's parser, are repaired.
    pub fn decode_internal(mut bytes: Bytes) -> Option<Stanza> {
        let tag = bytes.try_get_u8().ok()?;
        let present = bytes.try_get_u8().ok()?;
        let kind = *KINDS.get(usize::from(tag >> TYPE_BITS))?;
        let type_ = *TYPES.get(usize::from(tag & ((1 << TYPE_BITS) - 1)))?;
        if present >> 4 != 0
            || type_
                .as_str()
                .is_some_and(|name| Type::of(kind, name).is_none())
        {
            return None;
        }
        let is_present = |index: u8| present & 1 << index != 0;
        let from = if is_present(0) {
            Some(address(&mut bytes)?)
        } else {
            None
        };
        let to = if is_present(1) {
            Some(address(&mut bytes)?)
        } else {
            None
        };
        let id = if is_present(2) {
            Some(text(&mut bytes, |text| Some(Arc::from(text)))?)
        } else {
            None
        };
        let lang = if is_present(3) {
            Some(text(&mut bytes, |text| Some(Arc::from(text)))?)
        } else {
            None
        };
        let payload = repair(payload(bytes)?);
        Some(Stanza {
            kind,
            type_,
            from,
            to,
            id,
            lang,
            payload,
        })
    }
}

fn put_number(out: &mut Vec<u8>, number: u32) {
    out.extend_from_slice(&number.to_be_bytes());
}

fn text<T>(bytes: &mut Bytes, read: impl FnOnce(&str) -> Option<T>) -> Option<T> {
    let length = bytes.try_get_u32().ok()? as usize;
    let value = read(str::from_utf8(bytes.get(..length)?).ok()?);
    bytes.advance(length);
    value
}

fn address(bytes: &mut Bytes) -> Option<Jid> {
    text(bytes, |text| Jid::parse(text).ok())
}

fn payload(mut bytes: Bytes) -> Option<Payload> {
    let count = bytes.try_get_u32().ok()?;
    let mut children = SmallVec::new();
    let mut reach = 0;
    for _ in 0..count {
        let mut numbers = [0; 4];
        for number in &mut numbers {
            *number = bytes.try_get_u32().ok()?;
        }
        let child = Child::from_numbers(numbers);
        reach = child.checked_end(reach)?;
        children.push(child);
    }
    str::from_utf8(&bytes).ok()?;
    (reach as usize <= bytes.len()).then(|| Payload::from_shared(bytes, children))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encoded(stanza: &Stanza) -> Bytes {
        let mut out = Vec::new();
        stanza.encode_internal(&mut out);
        out.into()
    }

    fn written(stanza: &Stanza) -> String {
        let mut out = Vec::new();
        stanza.write(&mut out);
        String::from_utf8(out).unwrap()
    }

    const STANZAS: [&str; 5] = [
        "<message from='a@b/&lt;' to='c@d' id='&apos;1' type='chat' xml:lang='en'><body>h\u{e9}</body>x<a xmlns='urn:a' b='c'><d/></a> </message>",
        "<message/>",
        "<presence to='d'>text alone</presence>",
        "<iq from='a@b' id='1' type='get'><query xmlns='urn:x'/></iq>",
        "<message><c xmlns=''/><body>1</body><body>2</body><e/><f/><g/><h/><i/></message>",
    ];

    #[test]
    fn stanza_round_trips_with_its_children() {
        for xml in STANZAS {
            let stanza = Stanza::read_trusted(xml.as_bytes()).unwrap();
            let again = Stanza::decode_internal(encoded(&stanza)).unwrap();
            assert_eq!(written(&again), written(&stanza));
            assert_eq!((again.kind, again.type_), (stanza.kind, stanza.type_));
            let children = |stanza: &Stanza| -> Vec<_> {
                let all = stanza.payload.children();
                all.map(|child| {
                    (
                        child.name.to_owned(),
                        child.ns.to_owned(),
                        child.raw().to_vec(),
                    )
                })
                .collect()
            };
            assert_eq!(children(&again), children(&stanza));
            assert_eq!(encoded(&again), encoded(&stanza));
        }
    }

    #[test]
    fn table_indices_match_discriminants() {
        for (index, type_) in TYPES.into_iter().enumerate() {
            assert_eq!(index, type_ as usize);
        }
        for (index, kind) in KINDS.into_iter().enumerate() {
            assert_eq!(index, kind as usize);
        }
    }

    #[test]
    fn corrupt_input_never_panics() {
        for xml in STANZAS {
            let bytes = encoded(&Stanza::read_trusted(xml.as_bytes()).unwrap());
            for index in 0..bytes.len() {
                for value in [0, 1, 0x20, 0x7f, 0x80, 0xff] {
                    let mut wrong = bytes.to_vec();
                    wrong[index] = value;
                    if let Some(mut stanza) = Stanza::decode_internal(wrong.into()) {
                        written(&stanza);
                        stanza
                            .payload
                            .children()
                            .for_each(|child| drop(child.element()));
                        stanza.payload.retain(|child| child.name != "body");
                    }
                }
            }
        }
    }

    #[test]
    fn invalid_child_offsets_are_rejected() {
        let stanza = Stanza::read_trusted(b"<message><a/><b xmlns='urn:b'/></message>").unwrap();
        let bytes = encoded(&stanza);
        let first = 2 + 4;
        for (at, number) in [
            (0, 5),
            (4, 100),
            (4, 5),
            (8, 4),
            (16, 3),
            (20, 1000),
            (28, 20),
        ] {
            let mut wrong = bytes.to_vec();
            wrong[first + at..first + at + 4].copy_from_slice(&u32::to_be_bytes(number));
            assert!(
                Stanza::decode_internal(wrong.into()).is_none(),
                "{number} at {at}"
            );
        }
        assert!(Stanza::decode_internal(bytes.slice(..bytes.len() - 1)).is_none());
    }
}
