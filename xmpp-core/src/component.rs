//! Stream header and handshake of an external component (XEP-0114 section 3).

use sha1::{Digest, Sha1};
use subtle::ConstantTimeEq;

use crate::xml::escape;
use crate::{Element, hex, ns};

/// The response to a valid handshake.
pub const ACCEPTED: &[u8] = b"<handshake/>";

/// Writes the response header. It has no `version`, since no features follow.
pub fn write_header(name: Option<&str>, id: &str, out: &mut Vec<u8>) {
    out.extend_from_slice(
        b"<?xml version='1.0'?><stream:stream xmlns='jabber:component:accept' \
          xmlns:stream='http://etherx.jabber.org/streams'",
    );
    name.into_iter()
        .for_each(|name| escape::attribute("from", name, out));
    escape::attribute("id", id, out);
    out.push(b'>');
}

/// Returns whether `element` is a valid handshake for this stream ID and shared secret.
pub fn is_handshake(element: &Element, id: &str, secret: &str) -> bool {
    let expected = hex(&Sha1::new().chain_update(id).chain_update(secret).finalize());
    let digest = element.content().trim().to_ascii_lowercase();
    element.is("handshake", ns::COMPONENT)
        && bool::from(expected.as_bytes().ct_eq(digest.as_bytes()))
}
