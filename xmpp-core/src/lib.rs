//! A sans-I/O XMPP implementation: it takes bytes and the current time, and returns events and
//! bytes.
//!
//! This crate uses no sockets, tasks, clocks, random number generators or files.

// Accessors on a stanza's path are `inline` only without debug assertions. The test build optimises
// this crate but not its callers, which would get unoptimised copies.

#![warn(missing_docs)]

pub mod backoff;
pub mod component;
pub mod date;
pub mod forms;
pub mod framing;
pub mod jid;
pub mod ns;
pub mod s2s;
pub mod sasl;
mod serialize;
pub mod sm;
pub mod stanza;
pub mod stanza_error;
pub mod stream;
pub mod stream_error;
pub mod xml;

pub use jid::{BareJid, Jid, JidError};
pub use stanza::{ChildRef, Kind, Payload, Stanza, Type};
pub use stanza_error::{Condition, ErrorType, StanzaError};
pub use stream_error::{Exceeded, StreamCondition, StreamError};
pub use xml::element::Element;
pub use xml::{Frame, Limits, Malformed, Scanner, StreamHeader};

/// Encodes bytes as lower-case hexadecimal, as used in dialback keys and component handshakes.
fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
