//! Decodes the stanzas that `mod_mam` stores with `compress_xml`.
//!
//! | Part | Bytes |
//! |---|---|
//! | stanza | 1, element |
//! | element | tag, attributes, 2, children, 4 |
//! | tag | 2, name; or 3, namespace, name; or a code of the dictionary |
//! | attribute | 1, name, value; or a code of the element's dictionary entry |
//! | child | 1, text; or element |
//! | string | length in up to three groups of 6 bits (lowest first; bit 6: another follows), bytes |

mod dictionary;

use dictionary::{AttributeCode, OMEMO_NOTICE, ValuePart};
use xmpp_core::Element;

use crate::RowError;
use crate::erlang::Term;

/// The first byte of a compressed stanza.
pub const MARKER: u8 = 1;
const LITERAL: u8 = 1;
const END_OF_ATTRIBUTES: u8 = 2;
const FIRST_ATTRIBUTE_CODE: u8 = 3;
const TAG: u8 = 2;
const TAG_WITH_NAMESPACE: u8 = 3;
const END_OF_CHILDREN: u8 = 4;
const NOTICE: u8 = 9;

const DEPTH: usize = 100;
/// The limit on decoded strings, each with its overhead. One byte can stand for a whole JID.
const DECODED_BYTES: usize = 32 << 20;
const STRING_OVERHEAD_BYTES: usize = 128;

#[derive(Debug, thiserror::Error)]
enum DecodeError {
    #[error("the stanza in the format of `compress_xml` is truncated")]
    Truncated,
    #[error("the stanza in the format of `compress_xml` has an unknown code")]
    UnknownCode,
    #[error("the stanza in the format of `compress_xml` has data after its end")]
    TrailingData,
    #[error("the compressed stanza exceeds {DECODED_BYTES} bytes or {DEPTH} levels")]
    TooLarge,
}

/// Decodes a stanza in the format of `compress_xml`, without its first byte. The format abbreviates
/// the JIDs of the archive's owner and of the peer.
pub fn decompress(input: &[u8], owner: &str, peer: &str) -> Result<Element, RowError> {
    let decoder = Decoder {
        rest: input,
        owner,
        peer,
        decoded_bytes: 0,
    };
    decoder.stanza().map_err(RowError::format)?.element()
}

/// Builds the `xmlel` record that Mnesia would hold, so that both are validated in the same way.
struct Decoder<'a> {
    rest: &'a [u8],
    owner: &'a str,
    peer: &'a str,
    decoded_bytes: usize,
}

impl<'a> Decoder<'a> {
    fn stanza(mut self) -> Result<Term, DecodeError> {
        let code = self.byte()?;
        let stanza = self.element(code, 0)?;
        self.rest
            .is_empty()
            .then_some(stanza)
            .ok_or(DecodeError::TrailingData)
    }

    fn element(&mut self, code: u8, depth: usize) -> Result<Term, DecodeError> {
        if depth > DEPTH {
            return Err(DecodeError::TooLarge);
        }
        let (namespace, name, codes): (_, _, &[AttributeCode]) = match code {
            TAG => (None, self.string()?, &[]),
            TAG_WITH_NAMESPACE => (Some(self.string()?), self.string()?, &[]),
            _ => {
                let (namespace, name, codes) =
                    dictionary::element(code).ok_or(DecodeError::UnknownCode)?;
                (Some(namespace.as_bytes()), name.as_bytes(), codes)
            }
        };
        let mut attributes = self.attributes(codes)?;
        if let Some(namespace) = namespace {
            attributes.push(self.pair(b"xmlns", namespace)?);
        }
        Ok(Term::Tuple(vec![
            Term::Atom("xmlel".to_owned()),
            self.binary(name)?,
            Term::Map(attributes),
            Term::List(self.children(depth)?),
        ]))
    }

    fn attributes(&mut self, codes: &[AttributeCode]) -> Result<Vec<(Term, Term)>, DecodeError> {
        let mut attributes = Vec::new();
        loop {
            let (name, value) = match self.byte()? {
                END_OF_ATTRIBUTES => return Ok(attributes),
                LITERAL => (self.string()?, self.string()?.to_vec()),
                code => {
                    let index = usize::from(code.wrapping_sub(FIRST_ATTRIBUTE_CODE));
                    let (name, parts) = codes.get(index).ok_or(DecodeError::UnknownCode)?;
                    (name.as_bytes(), self.value(parts)?)
                }
            };
            attributes.push(self.pair(name, &value)?);
        }
    }

    fn value(&mut self, parts: &[ValuePart]) -> Result<Vec<u8>, DecodeError> {
        let mut value = Vec::new();
        for part in parts {
            value.extend_from_slice(match part {
                ValuePart::Fixed(text) => text.as_bytes(),
                ValuePart::Owner => self.owner.as_bytes(),
                ValuePart::Peer => self.peer.as_bytes(),
                ValuePart::Stored => self.string()?,
            });
        }
        Ok(value)
    }

    fn children(&mut self, depth: usize) -> Result<Vec<Term>, DecodeError> {
        let mut children = Vec::new();
        loop {
            children.push(match self.byte()? {
                END_OF_CHILDREN => return Ok(children),
                LITERAL => self.string().and_then(|text| self.text(text))?,
                NOTICE => self.text(OMEMO_NOTICE.as_bytes())?,
                code => self.element(code, depth + 1)?,
            });
        }
    }

    fn text(&mut self, text: &[u8]) -> Result<Term, DecodeError> {
        let tag = Term::Atom("xmlcdata".to_owned());
        Ok(Term::Tuple(vec![tag, self.binary(text)?]))
    }

    fn pair(&mut self, name: &[u8], value: &[u8]) -> Result<(Term, Term), DecodeError> {
        Ok((self.binary(name)?, self.binary(value)?))
    }

    fn binary(&mut self, bytes: &[u8]) -> Result<Term, DecodeError> {
        self.decoded_bytes += bytes.len() + STRING_OVERHEAD_BYTES;
        if self.decoded_bytes > DECODED_BYTES {
            return Err(DecodeError::TooLarge);
        }
        Ok(Term::Binary(bytes.to_vec()))
    }

    fn string(&mut self) -> Result<&'a [u8], DecodeError> {
        let mut length = 0;
        for shift in [0, 6, 12] {
            let group = self.byte()?;
            length |= usize::from(group & 0x3f) << shift;
            if group & 0x40 == 0 {
                break;
            }
        }
        self.take(length)
    }

    fn byte(&mut self) -> Result<u8, DecodeError> {
        Ok(self.take(1)?[0])
    }

    fn take(&mut self, count: usize) -> Result<&'a [u8], DecodeError> {
        let (taken, rest) = self
            .rest
            .split_at_checked(count)
            .ok_or(DecodeError::Truncated)?;
        self.rest = rest;
        Ok(taken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MESSAGE: &[u8] = b"\x06\x03\x09\x02/r\x02\x08\x02\x01\x02hi\x04\x04";

    fn decode(input: &[u8]) -> Result<Element, RowError> {
        decompress(input, "romeo@example.com", "juliet@example.com")
    }

    #[test]
    fn expands_both_jids() {
        let message = decode(MESSAGE).unwrap();
        assert_eq!(message.attribute("from"), Some("juliet@example.com"));
        assert_eq!(message.attribute("to"), Some("romeo@example.com/r"));
    }

    #[test]
    fn damaged_input_is_an_error_or_well_formed() {
        for offset in 0..MESSAGE.len() {
            assert!(decode(&MESSAGE[..offset]).is_err());
            for byte in 0..=u8::MAX {
                let mut damaged = MESSAGE.to_vec();
                damaged[offset] = byte;
                if let Ok(element) = decode(&damaged) {
                    Element::parse_trusted(element.to_xml().as_bytes()).unwrap();
                }
            }
        }
    }

    #[test]
    fn depth_and_expansion_are_limited() {
        for input in [
            [6, 2].repeat(10_000),
            [vec![8, 2], vec![NOTICE; 200_000]].concat(),
        ] {
            assert!(decode(&input).unwrap_err().to_string().contains("exceeds"));
        }
    }
}
