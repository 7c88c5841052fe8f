//! Percent-encoding (RFC 3986 section 2.1).

use std::borrow::Cow;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// All ASCII characters except the unreserved ones (RFC 3986 section 2.3).
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'.')
    .remove(b'_')
    .remove(b'~');

/// Encodes all but the unreserved characters, so that the result is valid in any part of a URI.
pub fn encode(text: &str) -> String {
    utf8_percent_encode(text, RESERVED).to_string()
}

/// Decodes percent-encoded text. Returns `None` if a `%` lacks its two digits or the result is not
/// UTF-8.
pub fn decode(text: &str) -> Option<String> {
    // The library passes a malformed escape through unchanged.
    let has_digits = |rest: &str| rest.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    if !text.split('%').skip(1).all(has_digits) {
        return None;
    }
    percent_decode_str(text)
        .decode_utf8()
        .ok()
        .map(Cow::into_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoding_round_trips() {
        for (text, encoded) in [
            ("très cool.jpg", "tr%C3%A8s%20cool.jpg"),
            ("a/b?c#d%e", "a%2Fb%3Fc%23d%25e"),
        ] {
            assert_eq!(encode(text), encoded);
            assert_eq!(decode(encoded).as_deref(), Some(text));
        }
    }

    #[test]
    fn malformed_encoding_is_rejected() {
        for broken in ["%", "%4", "%4g", "%ff", "%+f", "%-0", "%%41", "%é"] {
            assert_eq!(decode(broken), None, "{broken}");
        }
    }
}
