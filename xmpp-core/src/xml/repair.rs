//! Repair of payloads that are well-formed, but that a recipient's parser would reject.
//!
//! Earlier releases accepted them, so they are in stores. A recipient that cannot parse a stored
//! stanza never acknowledges it, and gets it again at every login. Trusted input is therefore
//! repaired as it is parsed (see `tokens`):
//!
//! | Fault | Repair |
//! |---|---|
//! | A namespace name is not a URI reference | It is percent-encoded (`uri::repair`) |
//! | An element's name is too long | It is truncated |
//! | An attribute's name is too long, or is `xml:id` | The attribute is removed |

use std::sync::LazyLock;

use memchr::memmem::Finder;

use super::tokens::NAME_MAX_BYTES;
use super::{read_stanza, uri};
use crate::stanza::Payload;

/// Repairs canonical bytes that have not passed through the parser of this release.
pub fn repair(payload: Payload) -> Payload {
    if may_need_repair(payload.bytes()) {
        parse_again(&payload).unwrap_or(payload)
    } else {
        payload
    }
}

/// Searches without parsing, because every stanza from another node is checked. Text that looks
/// like a faulty attribute only costs a needless parse.
fn may_need_repair(canonical: &[u8]) -> bool {
    static RESERVED: LazyLock<Finder> = LazyLock::new(|| Finder::new(" xml"));
    canonical.len() > NAME_MAX_BYTES
        || RESERVED.find_iter(canonical).any(|at| {
            let name = &canonical[at + " xml".len()..];
            match name.strip_prefix(b"ns") {
                Some(declaration) => !has_valid_value(declaration),
                None => name.starts_with(b":id="),
            }
        })
}

/// Checks the next value in single quotes. One with a reference is left to the parser.
fn has_valid_value(declaration: &[u8]) -> bool {
    let value = declaration.split(|byte| *byte == b'\'').nth(1);
    value.is_some_and(|value| !value.contains(&b'&') && uri::is_valid(value))
}

#[cold]
fn parse_again(payload: &Payload) -> Option<Payload> {
    let xml = [b"<message>", &payload.bytes()[..], b"</message>"].concat();
    Some(read_stanza(&xml).ok()?.payload)
}
