//! Server-to-server streams (RFC 6120, XEP-0178, XEP-0220, XEP-0288). The state machines take
//! frames and return bytes and steps. The caller handles sockets, DNS and certificates.

pub mod dialback;
mod features;
pub mod incoming;
pub mod outgoing;
#[cfg(test)]
mod tests;

pub use features::Features;

use crate::xml::escape;
use crate::{Jid, Stanza, StreamCondition, StreamError};

/// A local and a remote domain. A stream carries stanzas only for the pairs authenticated on it.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Pair {
    /// The local domain.
    pub ours: Jid,
    /// The remote domain.
    pub theirs: Jid,
}

/// The method by which the initiating server authenticated its domain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Proof {
    /// SASL EXTERNAL with its certificate (XEP-0178).
    External,
    /// A dialback key, confirmed by the server that the domain's DNS records point to (XEP-0220).
    Dialback,
}

impl Pair {
    /// Parses both domains. Returns `None` unless both are valid domain JIDs.
    pub fn new(ours: &str, theirs: &str) -> Option<Pair> {
        Some(Pair {
            ours: domain(ours)?,
            theirs: domain(theirs)?,
        })
    }

    /// Returns the pair with the remote domain in A-labels. See [`Jid::with_a_labels`].
    pub fn with_a_labels(&self) -> Pair {
        Pair {
            ours: self.ours.clone(),
            theirs: self.theirs.with_a_labels(),
        }
    }
}

impl Proof {
    /// Returns the method's display name.
    pub fn as_str(self) -> &'static str {
        match self {
            Proof::External => "EXTERNAL",
            Proof::Dialback => "dialback",
        }
    }
}

/// Returns the index in `pairs` of the pair that a received stanza belongs to (RFC 6120 sections
/// 8.1.1.2 and 8.1.2.2).
pub fn find_pair<'a>(
    pairs: impl Iterator<Item = &'a Pair>,
    stanza: &Stanza,
) -> Result<usize, StreamError> {
    let mut pairs = pairs.enumerate().peekable();
    if pairs.peek().is_none() {
        return Err(error(
            StreamCondition::NotAuthorized,
            "no domain is authenticated on this stream",
        ));
    }
    let (Some(from), Some(to)) = (&stanza.from, &stanza.to) else {
        return Err(error(
            StreamCondition::ImproperAddressing,
            "a stanza lacks a valid 'from' or 'to'",
        ));
    };
    let ours = to.domain();
    let theirs = from.domain();
    let mut to_us = pairs
        .filter(|(_, pair)| pair.ours.as_str() == ours)
        .peekable();
    if to_us.peek().is_none() {
        return Err(error(
            StreamCondition::HostUnknown,
            format!("this stream does not lead to {ours}"),
        ));
    }
    let found = to_us
        .find(|(_, pair)| pair.theirs.as_str() == theirs)
        .map(|(at, _)| at);
    found.ok_or_else(|| {
        error(
            StreamCondition::InvalidFrom,
            format!("{theirs} is not authenticated on this stream"),
        )
    })
}

fn domain(text: &str) -> Option<Jid> {
    Jid::parse(text)
        .ok()
        .filter(|jid| jid.local().is_none() && jid.is_bare())
}

fn error(
    condition: StreamCondition,
    text: impl Into<std::borrow::Cow<'static, str>>,
) -> StreamError {
    StreamError::new(condition).with_text(text)
}

/// Writes a stream header. It declares `db`, the only dialback prefix that older servers accept
/// (XEP-0220 section 2.1.1).
fn write_header(from: Option<&Jid>, to: Option<&Jid>, id: Option<&str>, out: &mut Vec<u8>) {
    out.extend_from_slice(
        b"<?xml version='1.0'?><stream:stream xmlns='jabber:server' \
          xmlns:stream='http://etherx.jabber.org/streams' xmlns:db='jabber:server:dialback'",
    );
    for (name, value) in [
        ("from", from.map(Jid::as_str)),
        ("to", to.map(Jid::as_str)),
        ("id", id),
    ] {
        value
            .into_iter()
            .for_each(|value| escape::attribute(name, value, out));
    }
    out.extend_from_slice(b" version='1.0'>");
}
