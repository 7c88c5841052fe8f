//! Namespace names, which must be URI references (Namespaces in XML 1.0 section 2.2).
//!
//! A parser need not check this (section 8), but those of many recipients do. Expat fails if a name
//! contains the separator that its caller has chosen: `}` in Python's ElementTree, a line feed in
//! ejabberd, and a space or `|` elsewhere. libxml2 reports an error unless the name has the syntax
//! of RFC 3986, and lxml and browsers then reject the document.

use super::chars::{self, URI};

/// The scheme of the names that [`repair`] returns.
const REPAIRED: &str = "invalid-namespace:";

/// Returns whether every recipient accepts the namespace name.
#[inline]
pub fn is_valid(name: &[u8]) -> bool {
    // Most names are those of XEPs, in which only a path follows.
    let path = name
        .strip_prefix(b"urn:xmpp:")
        .or_else(|| name.strip_prefix(b"http://jabber.org/protocol/"));
    path.is_some_and(|path| chars::span(path, URI) == path.len()) || is_reference(name)
}

/// Returns a valid name from which the invalid one can be recovered by percent-decoding.
#[cold]
pub fn repair(name: &str) -> String {
    const DIGITS: &[u8; 16] = b"0123456789ABCDEF";
    let mut repaired = String::from(REPAIRED);
    for byte in name.bytes() {
        if byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b':') {
            repaired.push(char::from(byte));
        } else {
            repaired.push('%');
            repaired.extend([byte >> 4, byte & 15].map(|at| char::from(DIGITS[usize::from(at)])));
        }
    }
    repaired
}

/// `URI-reference` of RFC 3986 section 4.1.
fn is_reference(bytes: &[u8]) -> bool {
    let delimiter = |byte: &u8| matches!(byte, b':' | b'/' | b'?' | b'#');
    let mut rest = match bytes.iter().position(delimiter) {
        Some(at) if bytes[at] == b':' && is_scheme(&bytes[..at]) => &bytes[at + 1..],
        // The first segment of a relative reference cannot have a colon (section 4.2).
        Some(at) if bytes[at] == b':' => return false,
        _ => bytes,
    };
    if let Some(after) = rest.strip_prefix(b"//") {
        let end = after.iter().position(|byte| b"/?#".contains(byte));
        let (authority, path) = after.split_at(end.unwrap_or(after.len()));
        if !is_authority(authority) {
            return false;
        }
        rest = path;
    }
    // By default, libxml2 checks the name with `&#38;` in place of `&`, which begins a fragment.
    match skip_plain(rest) {
        [] => true,
        [b'#' | b'&', fragment @ ..] => skip_plain(fragment).is_empty(),
        _ => false,
    }
}

/// Section 3.1.
fn is_scheme(scheme: &[u8]) -> bool {
    let is_allowed = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'-' | b'.');
    scheme.first().is_some_and(u8::is_ascii_alphabetic) && scheme.iter().all(is_allowed)
}

/// Section 3.2. libxml2 also rejects a port that is empty or overflows.
fn is_authority(authority: &[u8]) -> bool {
    let (user, address) = match authority.iter().position(|byte| *byte == b'@') {
        Some(at) => (&authority[..at], &authority[at + 1..]),
        None => (&[][..], authority),
    };
    let after_host = if let Some(literal) = address.strip_prefix(b"[") {
        let is_part = |byte: &&u8| byte.is_ascii_hexdigit() || matches!(byte, b':' | b'.');
        literal[literal.iter().take_while(is_part).count()..].strip_prefix(b"]")
    } else {
        let end = address.iter().position(|byte| matches!(byte, b':' | b'@'));
        let (host, after) = address.split_at(end.unwrap_or(address.len()));
        skip_plain(host).is_empty().then_some(after)
    };
    let has_valid_address = match after_host {
        Some([]) => true,
        Some([b':', port @ ..]) => {
            (1..=5).contains(&port.len()) && port.iter().all(u8::is_ascii_digit)
        }
        _ => false,
    };
    has_valid_address && skip_plain(user).is_empty()
}

/// Skips the characters of a path or a query, including percent-encoded ones.
fn skip_plain(mut bytes: &[u8]) -> &[u8] {
    loop {
        bytes = &bytes[chars::span(bytes, URI)..];
        match bytes {
            [b'%', high, low, rest @ ..] if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() => {
                bytes = rest;
            }
            _ => return bytes,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_in_use_are_valid() {
        for name in [
            "",
            "custom",
            "jabber:x:data",
            "vcard-temp:x:update",
            "eu.siacs.conversations.axolotl",
            "urn:xmpp:muclight:0#affiliations",
            "erlang-solutions.com:xmpp:inbox:0#conversation",
            "http://jabber.org/protocol/muc#user",
            "https://user:x@example.org:8443/a%20b?c=d&e=f",
            "http://[2001:db8::1]:80/",
            "tag:example.org,2024:a_b",
        ] {
            assert!(is_valid(name.as_bytes()), "{name}");
        }
    }

    #[test]
    fn invalid_names_are_repaired() {
        for name in [
            "${namespace}",
            "urn:xmpp:a\nb",
            "urn:a b",
            "urn:a|b",
            "urn:é",
            "urn:a%2",
            "urn:a#b#c",
            "urn:a&b&c",
            "my_app:data",
            "http://a:/",
            "http://a@b@c/",
            "http://[a/",
        ] {
            assert!(!is_valid(name.as_bytes()), "{name}");
            assert!(is_valid(repair(name).as_bytes()), "{name}");
        }
        assert_eq!(repair("${a:%}"), "invalid-namespace:%24%7Ba:%25%7D");
    }
}
