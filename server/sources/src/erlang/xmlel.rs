//! XML as the libraries fast_xml and exml represent it.
//!
//! | Part | Term |
//! |---|---|
//! | element | `{xmlel, Name, Attributes, Children}` |
//! | attributes | a list of pairs or, since MongooseIM 6.3.2, a map |
//! | text | `{xmlcdata, Text}` or, since MongooseIM 6.3.2, `{xmlcdata, Text, Style}` |

use std::borrow::Cow;

use xmpp_core::Element;
use xmpp_core::xml::escape;

use super::{Field, Term};
use crate::{RowError, value};

const EXPECTED: &str = "an XML element";
const TYPICAL_STANZA_BYTES: usize = 512;

/// Serializes and parses the term, so that the XML parser resolves prefixes and validates names.
pub fn element(field: Field<'_>) -> Result<Element, RowError> {
    let mut xml = Vec::with_capacity(TYPICAL_STANZA_BYTES);
    write_element(field, &mut xml)?;
    value::element(&xml)
}

fn write_element(field: Field<'_>, out: &mut Vec<u8>) -> Result<(), RowError> {
    let Some([tag, attributes, Term::List(children)]) = field.term.record("xmlel") else {
        return Err(field.unexpected(EXPECTED));
    };
    let tag = name(field.part(tag))?;
    out.push(b'<');
    out.extend_from_slice(tag.as_bytes());
    write_attributes(field.part(attributes), out)?;
    out.push(b'>');
    for child in children {
        match child.record("xmlcdata") {
            Some([text] | [text, _]) => escape::text(&field.part(text).text()?, out),
            _ => write_element(field.part(child), out)?,
        }
    }
    out.extend_from_slice(b"</");
    out.extend_from_slice(tag.as_bytes());
    out.push(b'>');
    Ok(())
}

fn write_attributes(field: Field<'_>, out: &mut Vec<u8>) -> Result<(), RowError> {
    match field.term {
        Term::Map(_) => {}
        Term::List(items) if items.iter().all(|item| item.tuple::<2>().is_some()) => {}
        _ => return Err(field.unexpected(EXPECTED)),
    }
    for (key, text) in field.term.pairs() {
        escape::attribute(&name(field.part(key))?, &field.part(text).text()?, out);
    }
    Ok(())
}

/// Rejects a name that would turn into markup.
fn name(field: Field<'_>) -> Result<Cow<'_, str>, RowError> {
    let name = field.text()?;
    let is_allowed = |byte: u8| {
        byte.is_ascii_alphanumeric() || matches!(byte, b':' | b'-' | b'_' | b'.' | 0x80..)
    };
    if name.is_empty() || !name.bytes().all(is_allowed) {
        return Err(field.unexpected("XML with valid names"));
    }
    Ok(name)
}
