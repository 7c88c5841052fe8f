//! Parsing of first-level elements into frames.

use smallvec::SmallVec;

use super::canonical::Canonical;
use super::chars;
use super::element::Element;
use super::input_buffer::not_utf8;
use super::scope::Scope;
use super::tag::Value;
use super::tokens::{Attribute, Start, Token, Tokens};
use super::{Fault, Frame, Hazard, Limits, Malformed, repair};
use crate::jid::Jid;
use crate::ns;
use crate::stanza::{Kind, Stanza, Type};
use crate::stanza_error::Condition;
use crate::stream_error::{StreamCondition, StreamError};

/// The size of a start tag below which its growth by escaping is negligible.
const SHORT_TAG_BYTES: usize = 1024;

pub struct Read {
    pub frame: Frame,
    /// Bytes of text that were read.
    pub length: usize,
    /// The parsing cost, in bytes read plus comparisons.
    pub work: u64,
    /// The frame is a presence, and preparation changed the resource of its `to`.
    pub has_normalized_resource: bool,
}

/// Parses the first-level element at the start of `text`. `content` is the stream's content
/// namespace, and `scratch` is a reusable buffer.
pub fn frame<'a>(
    text: &'a str,
    scope: Scope<'a>,
    content: &str,
    limits: Limits,
    scratch: &mut Vec<u8>,
) -> Result<Read, StreamError> {
    let mut tokens = Tokens::new(text, scope, limits);
    let Some(Token::Start(start)) = tokens.next()? else {
        return Err(StreamError::not_well_formed("no element"));
    };
    let kind = if tokens.scope.uri(start.namespace) == content {
        kind_of(start.name)
    } else {
        None
    };
    let has_normalized_resource = kind == Some(Kind::Presence)
        && raw_to(&tokens.attributes).is_some_and(has_unprepared_resource);
    let frame = match kind {
        Some(kind) => stanza(kind, &start, &mut tokens, content, scratch)?,
        None if start.name == "stream" && tokens.scope.uri(start.namespace) == ns::STREAM => {
            return Err(second_header());
        }
        None => Frame::Element(Element::read(&start, &mut tokens)?),
    };
    Ok(Read {
        frame,
        length: tokens.position(),
        work: tokens.work(),
        has_normalized_resource,
    })
}

fn raw_to<'a>(attributes: &'a [Attribute]) -> Option<&'a str> {
    attributes
        .iter()
        .find(|attribute| attribute.is("to"))
        .map(|attribute| &*attribute.value)
}

fn has_unprepared_resource(to: &str) -> bool {
    let resource = to
        .split_once('/')
        .map(|(_, resource)| resource)
        .filter(|resource| !resource.is_ascii());
    resource.is_some() && Jid::parse(to).is_ok_and(|prepared| prepared.resource() != resource)
}

/// The sender of the error for a malformed `to`, which must not be echoed (RFC 6120 section 8.3.1):
/// its bare JID if that is valid. Clients match a presence error by its sender rather than its ID,
/// so presence falls back to the domain.
#[cold]
fn valid_part_of(to: &str, kind: Kind) -> Option<Jid> {
    let bare = to.split_once('/').map_or(to, |(bare, _)| bare);
    let domain = bare.rsplit_once('@').filter(|_| kind == Kind::Presence);
    Jid::parse(bare).ok().or_else(|| Jid::parse(domain?.1).ok())
}

/// Returns the error for a nested stream header. RFC 6120 does not define this case, so it is an
/// unsupported first-level element.
pub fn second_header() -> StreamError {
    StreamError::new(StreamCondition::UnsupportedStanzaType).with_text("a second stream header")
}

/// Parses a trusted stanza.
pub(crate) fn read_stanza(xml: &[u8]) -> Result<Stanza, StreamError> {
    read_input(xml, Limits::TRUSTED)
}

/// Parses a standalone stanza, with or without `xmlns='jabber:client'`.
pub(crate) fn read_input(xml: &[u8], limits: Limits) -> Result<Stanza, StreamError> {
    let mut scope = limits.standalone_scope(xml.len())?;
    scope.declare("", Value::plain(ns::CLIENT))?;
    let text = standalone_text(xml)?;
    let read = frame(text, scope, ns::CLIENT, limits, &mut Vec::new())?;
    if read.length != text.len() {
        return Err(StreamError::not_well_formed(
            "unexpected data after the stanza",
        ));
    }
    match read.frame {
        Frame::Stanza(stanza) => Ok(stanza),
        Frame::Malformed(malformed) => Err(match Hazard::of(&malformed) {
            Some(hazard) => hazard.to_stream_error(),
            None => {
                StreamError::new(StreamCondition::BadFormat).with_text(malformed.condition.as_str())
            }
        }),
        _ => Err(StreamCondition::UnsupportedStanzaType.into()),
    }
}

/// Validates the UTF-8 of a standalone element, and trims surrounding white space.
pub fn standalone_text(xml: &[u8]) -> Result<&str, StreamError> {
    let text = str::from_utf8(xml)
        .map_err(|error| not_utf8(xml.get(error.valid_up_to()..).unwrap_or_default()))?;
    let text = text.trim_matches(chars::SPACE);
    if text.starts_with('<') {
        Ok(text)
    } else {
        Err(StreamError::not_well_formed("no element"))
    }
}

fn stanza(
    kind: Kind,
    start: &Start,
    tokens: &mut Tokens,
    content: &str,
    scratch: &mut Vec<u8>,
) -> Result<Frame, StreamError> {
    let (mut stanza, mut fault) = envelope(kind, &tokens.attributes);
    let mut max_bytes = tokens.max_output_bytes();
    if tokens.position() > SHORT_TAG_BYTES {
        max_bytes = room_for_payload(&mut stanza, max_bytes, tokens);
    }
    if !start.empty {
        stanza.payload = Canonical::new(start.namespace, scratch, max_bytes).write(tokens)?;
    }
    if let Some(found) = tokens.hazard
        && !matches!(fault, Some(Fault::From | Fault::To))
    {
        let is_repaired = content != ns::CLIENT
            && found != Hazard::Size
            && repair_relayed(&mut stanza, max_bytes);
        if !is_repaired {
            return Ok(Frame::Malformed(found.refuse(stanza)));
        }
    }
    // RFC 6120 section 8.2.3, rules 3 and 4.
    if fault.is_none()
        && matches!(stanza.type_, Type::Get | Type::Set)
        && stanza.payload.child_count() != 1
    {
        fault = Some(Fault::Children);
    }
    Ok(match fault {
        None => Frame::Stanza(stanza),
        Some(fault) => Frame::Malformed(Malformed {
            stanza,
            condition: match fault {
                Fault::From | Fault::To => Condition::JidMalformed,
                Fault::Type | Fault::Id | Fault::Children => Condition::BadRequest,
            },
            fault,
        }),
    })
}

/// Subtracts the escaped attributes of the stanza from `max_bytes`. If they exceed it, the `id` is
/// removed, because the error reply would repeat it.
#[cold]
fn room_for_payload(stanza: &mut Stanza, max_bytes: usize, tokens: &mut Tokens) -> usize {
    let mut tag = Vec::new();
    stanza.write(&mut tag);
    if tag.len() > max_bytes {
        tokens.hazard = Some(Hazard::Size);
        stanza.id = None;
    }
    max_bytes.saturating_sub(tag.len())
}

/// Repairs a stanza from a server or component if refusing it would harm its recipient, and returns
/// whether it did. A room removes an occupant that returns an error, and a response that is refused
/// leaves its requester waiting.
#[cold]
fn repair_relayed(stanza: &mut Stanza, max_bytes: usize) -> bool {
    let harms_recipient = stanza.kind == Kind::Presence
        || matches!(stanza.type_, Type::Groupchat | Type::Result | Type::Error);
    if harms_recipient {
        stanza.payload = repair(std::mem::take(&mut stanza.payload));
    }
    harms_recipient && stanza.payload.len_bytes() <= max_bytes
}

/// Parses a stanza's attributes. Those that RFC 6120 section 8.1 does not define are dropped.
fn envelope(kind: Kind, attributes: &SmallVec<Attribute, 8>) -> (Stanza, Option<Fault>) {
    let mut stanza = Stanza::new(kind, Type::None);
    let mut from_is_bad = false;
    let mut to_is_bad = false;
    let mut type_is_bad = kind == Kind::Iq;
    for attribute in attributes {
        let value = &*attribute.value;
        if attribute.is_lang() {
            stanza.lang = Some(value.into());
        } else if attribute.is("from") {
            stanza.from = Jid::parse(value).ok();
            from_is_bad = stanza.from.is_none();
        } else if attribute.is("to") {
            stanza.to = Jid::parse(value).ok();
            to_is_bad = stanza.to.is_none();
        } else if attribute.is("id") {
            stanza.id = Some(value.into());
        } else if attribute.is("type") {
            let type_ = Type::of(kind, value);
            // RFC 6121 section 5.2.2: a message of unknown type is a normal one.
            type_is_bad = type_.is_none() && kind != Kind::Message;
            stanza.type_ = type_.unwrap_or(Type::None);
        }
    }
    if to_is_bad {
        stanza.to = raw_to(attributes).and_then(|to| valid_part_of(to, kind));
    }
    let faults = [
        (from_is_bad, Fault::From),
        (to_is_bad, Fault::To),
        (type_is_bad, Fault::Type),
        (kind == Kind::Iq && stanza.id.is_none(), Fault::Id),
    ];
    (
        stanza,
        faults
            .into_iter()
            .find(|(bad, _)| *bad)
            .map(|(_, fault)| fault),
    )
}

fn kind_of(name: &str) -> Option<Kind> {
    match name {
        "message" => Some(Kind::Message),
        "presence" => Some(Kind::Presence),
        "iq" => Some(Kind::Iq),
        _ => None,
    }
}
