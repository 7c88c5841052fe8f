//! The requests of `PeerService::Uploads`. Numbers are big-endian, and the name is text.
//!
//! ```text
//! request                       response
//! 'R' start:u64 end:u64 name    1 and the bytes of the range; empty if the node lacks the blob
//! 'F' size:u64 name             empty, once the node has stored a copy
//! ```

use std::ops::Range;

use bytes::Bytes;

use crate::BlobName;

/// The maximum length of the range in a [`Request::Read`].
pub(super) const BLOCK_BYTES: u64 = 1 << 20;
/// The first byte of a response that contains a block.
pub(super) const FOUND: u8 = 1;

const READ: u8 = b'R';
const FETCH: u8 = b'F';

pub(super) enum Request {
    /// Returns a range of a blob from the receiver's directory.
    Read(BlobName, Range<u64>),
    /// Makes the receiver copy a blob of this size from any node that has it.
    Fetch(BlobName, u64),
}

impl Request {
    pub(super) fn encode(&self) -> Bytes {
        let mut bytes = Vec::new();
        let name = match self {
            Request::Read(name, range) => {
                bytes.push(READ);
                bytes.extend_from_slice(&range.start.to_be_bytes());
                bytes.extend_from_slice(&range.end.to_be_bytes());
                name
            }
            Request::Fetch(name, size) => {
                bytes.push(FETCH);
                bytes.extend_from_slice(&size.to_be_bytes());
                name
            }
        };
        bytes.extend_from_slice(name.as_str().as_bytes());
        Bytes::from(bytes)
    }

    /// Returns `None` for an unknown request, an invalid name, or a range that is not a block.
    pub(super) fn decode(bytes: &[u8]) -> Option<Request> {
        let (kind, rest) = bytes.split_first()?;
        match *kind {
            READ => {
                let (start, rest) = split_number(rest)?;
                let (end, rest) = split_number(rest)?;
                let name = parse_name(rest)?;
                (end.checked_sub(start)? <= BLOCK_BYTES).then_some(Request::Read(name, start..end))
            }
            FETCH => {
                let (size, rest) = split_number(rest)?;
                Some(Request::Fetch(parse_name(rest)?, size))
            }
            _ => None,
        }
    }
}

fn split_number(bytes: &[u8]) -> Option<(u64, &[u8])> {
    let (number, rest) = bytes.split_first_chunk::<8>()?;
    Some((u64::from_be_bytes(*number), rest))
}

fn parse_name(bytes: &[u8]) -> Option<BlobName> {
    BlobName::parse(std::str::from_utf8(bytes).ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These bytes must never change: nodes of other releases send them.
    #[test]
    fn requests_keep_their_encoding() {
        let text = "a5".repeat(20);
        let name = BlobName::parse(&text).expect("a name");
        let requests: [(Request, &[u8]); 2] = [
            (
                Request::Read(name.clone(), 1..258),
                b"R\0\0\0\0\0\0\0\x01\0\0\0\0\0\0\x01\x02",
            ),
            (Request::Fetch(name, 259), b"F\0\0\0\0\0\0\x01\x03"),
        ];
        for (request, header) in requests {
            let stored = Bytes::from([header, text.as_bytes()].concat());
            assert_eq!(request.encode(), stored);
            let decoded = Request::decode(&stored).expect("a request");
            assert_eq!(decoded.encode(), stored);
        }
        assert_eq!((FOUND, BLOCK_BYTES), (1, 1_048_576));
    }
}
