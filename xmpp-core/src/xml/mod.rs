//! The restricted XML of XMPP (RFC 6120 section 11). Parses bytes into validated frames and
//! canonical bytes.
//!
//! - `scan` finds the end of each first-level element, using `input_buffer` and `lexer`.
//! - `read` turns the element into a frame; `header` parses the stream header.
//! - `tokens` splits it into validated tokens, using `tag`, `scope`, `uri` and `chars`.
//! - `canonical` serializes payloads for forwarding.
//! - `hazard` names the input that would break a recipient, and `repair` makes such payloads
//!   from earlier releases safe to forward.
//! - `element` is a small tree for XML that the server inspects or builds.
//! - `escape` escapes text.
//!
//! Only bytes written by `canonical` or `element` are forwarded.

mod canonical;
mod chars;
pub mod element;
pub mod escape;
mod hazard;
mod header;
mod input_buffer;
mod lexer;
mod names;
mod read;
mod repair;
mod scan;
mod scope;
mod tag;
mod tokens;
mod uri;

use crate::ns;
use crate::stanza::{Kind, Stanza};
use crate::stanza_error::{Condition, StanzaError};
use crate::stream_error::{Exceeded, StreamError};
use hazard::Hazard;
use scope::{DECLARATIONS_MAX, Scope};

pub use element::Element;
pub use header::StreamHeader;
pub use scan::Scanner;

pub(crate) use read::{read_input, read_stanza};
pub(crate) use repair::repair;
pub(crate) use tag::attribute_of;

/// Limits on a peer's input. They are checked as bytes arrive, so they also limit memory use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// Maximum size of a first-level element as received. See also [`Limits::canonical_bytes`].
    pub stanza_bytes: usize,
    /// Maximum combined size of the XML declaration and the stream header.
    pub header_bytes: usize,
    /// Maximum number of elements in a first-level element, including itself.
    pub elements: usize,
    /// Maximum nesting depth, where a first-level element has depth one. Capped at `DEPTH_MAX`.
    pub depth: usize,
    /// Maximum number of attributes per element, including namespace declarations.
    pub attributes: usize,
}

/// Hard limit on nesting depth. Trees are dropped and serialized recursively, so no configuration
/// may allow a stack overflow.
pub const DEPTH_MAX: usize = 1000;

/// The size up to which escaping may enlarge a stanza. Prosody, ejabberd and this server accept 512
/// KiB from other servers by default, which leaves room for addresses and `<forwarded/>`.
const ENLARGED_MAX_BYTES: usize = 500_000;

impl Default for Limits {
    fn default() -> Limits {
        Limits {
            stanza_bytes: 262_144,
            header_bytes: 10_000,
            elements: 10_000,
            depth: 100,
            attributes: 100,
        }
    }
}

impl Limits {
    /// Limits for input that this server wrote or has already checked. Only the depth and the
    /// growth are limited, and names that would break a recipient's parser are repaired.
    const TRUSTED: Limits = Limits {
        stanza_bytes: usize::MAX,
        header_bytes: usize::MAX,
        elements: usize::MAX,
        depth: DEPTH_MAX,
        attributes: usize::MAX,
    };

    /// Returns the maximum size of a stanza's payload as it is forwarded. The canonical form has no
    /// CDATA and no prefixes, so it can be larger than the input.
    pub fn canonical_bytes(&self) -> usize {
        let enlarged = self.stanza_bytes.saturating_mul(2).min(ENLARGED_MAX_BYTES);
        self.stanza_bytes.max(enlarged)
    }

    /// Returns an empty scope for a standalone element of this size, which no scanner has checked.
    fn standalone_scope<'a>(&self, bytes: usize) -> Result<Scope<'a>, StreamError> {
        if bytes > self.stanza_bytes {
            return Err(StreamError::exceeded(Exceeded::Bytes));
        }
        Ok(Scope::new(if *self == Limits::TRUSTED {
            usize::MAX
        } else {
            DECLARATIONS_MAX
        }))
    }
}

/// A top-level unit of a stream.
#[derive(Debug, Clone)]
pub enum Frame {
    /// The stream's opening tag.
    Header(StreamHeader),
    /// A message, presence or IQ in the stream's content namespace.
    Stanza(Stanza),
    /// A stanza that is well-formed but invalid, and must be answered with an error.
    Malformed(Malformed),
    /// Any other first-level element: TLS, SASL, stream management, or an unknown one.
    Element(Element),
    /// The stream's closing tag. Later input is ignored.
    Close,
}

/// A stanza that is well-formed but invalid.
#[derive(Debug, Clone)]
pub struct Malformed {
    /// The stanza without its invalid part. If the resource in `to` is invalid, the bare JID
    /// remains.
    pub stanza: Stanza,
    /// The condition to send to the sender (RFC 6120 section 8.3.3).
    pub condition: Condition,
    /// The part that is invalid.
    pub fault: Fault,
}

impl Malformed {
    /// Returns the error reply, with a text that describes the problem, or `None` if the stanza
    /// must not be answered.
    pub fn error_reply(&self) -> Option<Stanza> {
        let is_join = self.stanza.kind == Kind::Presence && self.stanza.payload.has("x", ns::MUC);
        let has_valid_account = self
            .stanza
            .to
            .as_ref()
            .is_some_and(|to| to.local().is_some());
        let text = match self.fault {
            Fault::To if is_join && has_valid_account => {
                "the nick is empty, too long, or has a character that is not allowed"
            }
            Fault::To if is_join => "the room's address is not a valid JID",
            Fault::To if has_valid_account => {
                "the resource in 'to' is empty, too long, or has a character that is not allowed"
            }
            Fault::From => "'from' is not a valid JID",
            Fault::To => "'to' is not a valid JID",
            Fault::Type => "'type' is missing or not valid for this kind of stanza",
            Fault::Id => "an IQ must have an 'id'",
            Fault::Children => Hazard::of(self).map_or(
                "an IQ of type get or set must have exactly one child element",
                Hazard::description,
            ),
        };
        let reply = self
            .stanza
            .error_reply(&StanzaError::new(self.condition).with_text(text))?;
        // Clients recognize the answer to a join by its `<x/>` (XEP-0045 section 7.2).
        Some(if is_join {
            reply.with_child(&Element::new("x", ns::MUC))
        } else {
            reply
        })
    }
}

/// The invalid part of a stanza. If there are several, one of an address is reported first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// `from` is not a valid JID.
    From,
    /// `to` is not a valid JID.
    To,
    /// `type` is missing, or is not valid for this kind of stanza.
    Type,
    /// An IQ without `id`.
    Id,
    /// An IQ of type get or set without exactly one child, or content that a recipient's parser would
    /// reject. A `<text/>` with a description replaces such content.
    Children,
}
