//! The requests of `PeerService::Uploads`. Numbers are big-endian, and the name is text.
//!
//! ```text
//! request                       response
//! 'R' start:u64 end:u64 name    1 and the bytes of the range; empty if the node lacks the blob
//! 'F' size:u64 name             empty, once the node has stored a copy
//! 'H' (size:u64 name '\n')*     a byte for each blob: 1 if the node has it, otherwise 0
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
const HAS: u8 = b'H';

pub(super) enum Request {
    /// Returns a range of a blob from the receiver's directory.
    Read(BlobName, Range<u64>),
    /// Makes the receiver copy a blob of this size from any node that has it.
    Fetch(BlobName, u64),
    /// Asks which of these blobs the receiver's directory has, with these sizes.
    Has(Vec<(BlobName, u64)>),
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
            Request::Has(blobs) => {
                bytes.push(HAS);
                for (name, size) in blobs {
                    bytes.extend_from_slice(&size.to_be_bytes());
                    bytes.extend_from_slice(name.as_str().as_bytes());
                    bytes.push(b'\n');
                }
                return Bytes::from(bytes);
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
            HAS => parse_blobs(rest).map(Request::Has),
            _ => None,
        }
    }
}

fn parse_blobs(mut bytes: &[u8]) -> Option<Vec<(BlobName, u64)>> {
    let mut blobs = Vec::new();
    while !bytes.is_empty() {
        let (size, rest) = split_number(bytes)?;
        let end = rest.iter().position(|byte| *byte == b'\n')?;
        blobs.push((parse_name(&rest[..end])?, size));
        bytes = &rest[end + 1..];
    }
    Some(blobs)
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

    #[test]
    fn list_of_blobs_keeps_its_encoding() {
        let text = "a5".repeat(20);
        let name = BlobName::parse(&text).expect("a name");
        let entry = format!("\0\0\0\0\0\0\0\n{text}\n");
        let stored = Bytes::from(format!("H{entry}{entry}"));
        assert_eq!(Request::Has(vec![(name, 10); 2]).encode(), stored);
        let decoded = Request::decode(&stored).expect("a request");
        assert_eq!(decoded.encode(), stored);
        assert!(Request::decode(&stored[..stored.len() - 1]).is_none());
    }
}
