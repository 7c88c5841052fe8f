//! Frames exchanged on a link after both peers have authenticated.
//!
//! ```text
//! length of the rest (4 bytes) | kind | number (8 bytes) | body
//! R request       A response   F failed (no response will follow)   numbered by the requester
//! P peer message  C acknowledged up to this number                  numbered by the sender, rising
//! I ping          O pong                                            the pong echoes the number
//! ```
//! All kinds exist since version 1. Integers are big-endian. A request with the number 0 needs no
//! response.

use bytes::{Buf, Bytes, BytesMut};
use tokio::io::{AsyncRead, AsyncReadExt};

/// The number of a request that needs no response.
pub const NO_RESPONSE: u64 = 0;
/// Maximum frame size. A larger frame closes the link.
pub const FRAME_MAX_BYTES: usize = 16 * 1024 * 1024;
/// Size of the header that precedes a frame's body.
pub const HEADER_BYTES: usize = 13;
/// Maximum size of a frame's body.
pub const BODY_MAX_BYTES: usize = FRAME_MAX_BYTES - HEADER_BYTES;

/// Buffer space reserved for each read. An idle link retains this much.
const READ_BYTES: usize = 64 * 1024;
/// An empty read buffer with a larger capacity is freed.
const RETAINED_MAX_BYTES: usize = 1024 * 1024;
/// A body of at least this size shares the read buffer. A smaller one is copied, so that a small,
/// long-lived peer message does not keep a large buffer alive.
const SHARED_MIN_BYTES: usize = READ_BYTES;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FrameKind {
    Request,
    Response,
    Failed,
    Message,
    Ack,
    Ping,
    Pong,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    pub kind: FrameKind,
    pub number: u64,
    pub body: Bytes,
}

/// The peer sent a frame that violates the protocol.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct BadFrame;

impl From<BadFrame> for std::io::Error {
    fn from(BadFrame: BadFrame) -> std::io::Error {
        std::io::Error::new(std::io::ErrorKind::InvalidData, "malformed frame")
    }
}

impl FrameKind {
    fn byte(self) -> u8 {
        match self {
            FrameKind::Request => b'R',
            FrameKind::Response => b'A',
            FrameKind::Failed => b'F',
            FrameKind::Message => b'P',
            FrameKind::Ack => b'C',
            FrameKind::Ping => b'I',
            FrameKind::Pong => b'O',
        }
    }

    fn from_byte(byte: u8) -> Result<FrameKind, BadFrame> {
        Ok(match byte {
            b'R' => FrameKind::Request,
            b'A' => FrameKind::Response,
            b'F' => FrameKind::Failed,
            b'P' => FrameKind::Message,
            b'C' => FrameKind::Ack,
            b'I' => FrameKind::Ping,
            b'O' => FrameKind::Pong,
            _ => return Err(BadFrame),
        })
    }
}

/// Encodes the header for a body of `body_bytes`, which must not exceed `BODY_MAX_BYTES`.
pub fn header(kind: FrameKind, number: u64, body_bytes: usize) -> [u8; HEADER_BYTES] {
    let mut out = [0; HEADER_BYTES];
    let length = (HEADER_BYTES - 4 + body_bytes) as u32;
    out[..4].copy_from_slice(&length.to_be_bytes());
    out[4] = kind.byte();
    out[5..].copy_from_slice(&number.to_be_bytes());
    out
}

pub fn put(out: &mut Vec<u8>, kind: FrameKind, number: u64, body: &[u8]) {
    out.extend_from_slice(&header(kind, number, body.len()));
    out.extend_from_slice(body);
}

/// Decodes frames from a byte stream.
pub struct FrameDecoder {
    buffer: BytesMut,
}

impl FrameDecoder {
    pub fn new() -> FrameDecoder {
        FrameDecoder {
            buffer: BytesMut::new(),
        }
    }

    #[cfg(test)]
    pub fn from_bytes(bytes: &[u8]) -> FrameDecoder {
        FrameDecoder {
            buffer: bytes.into(),
        }
    }

    /// Reads once from the stream into the buffer. Cancel-safe.
    pub async fn fill(&mut self, from: &mut (impl AsyncRead + Unpin)) -> std::io::Result<usize> {
        if self.buffer.is_empty() && self.buffer.capacity() > RETAINED_MAX_BYTES {
            self.buffer = BytesMut::new();
        }
        // Reserve a fixed amount, because the length in a frame header is untrusted.
        self.buffer.reserve(READ_BYTES);
        match from.read_buf(&mut self.buffer).await? {
            0 => Err(std::io::ErrorKind::UnexpectedEof.into()),
            read => Ok(read),
        }
    }

    /// Returns the next complete frame, or `None` if more bytes are needed.
    pub fn next(&mut self) -> Result<Option<Frame>, BadFrame> {
        let Some((length, rest)) = self.buffer.split_first_chunk::<4>() else {
            return Ok(None);
        };
        let length = u32::from_be_bytes(*length) as usize;
        if !(HEADER_BYTES - 4..=FRAME_MAX_BYTES - 4).contains(&length) {
            return Err(BadFrame);
        }
        let Some((kind, number)) = rest.split_first() else {
            return Ok(None);
        };
        // Reject an unknown kind before waiting for a large body.
        let frame_kind = FrameKind::from_byte(*kind)?;
        let Some((number, _)) = number.split_first_chunk::<8>() else {
            return Ok(None);
        };
        let number = u64::from_be_bytes(*number);
        let body_bytes = length + 4 - HEADER_BYTES;
        if rest.len() < length {
            return Ok(None);
        }
        self.buffer.advance(HEADER_BYTES);
        let body = if body_bytes < SHARED_MIN_BYTES {
            let body = self
                .buffer
                .get(..body_bytes)
                .map_or_default(Bytes::copy_from_slice);
            self.buffer.advance(body_bytes);
            body
        } else {
            self.buffer.split_to(body_bytes).freeze()
        };
        Ok(Some(Frame {
            kind: frame_kind,
            number,
            body,
        }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frames(bytes: &[u8]) -> Result<Vec<Frame>, BadFrame> {
        let mut frames = FrameDecoder::from_bytes(bytes);
        std::iter::from_fn(|| frames.next().transpose()).collect()
    }

    /// These bytes must never change: version 1 nodes send them.
    #[test]
    fn version_1_frames_keep_their_encoding() {
        let stored: [(FrameKind, u64, &[u8], &[u8]); 7] = [
            (
                FrameKind::Request,
                258,
                b"ask",
                b"\0\0\0\x0cR\0\0\0\0\0\0\x01\x02ask",
            ),
            (
                FrameKind::Response,
                258,
                b"told",
                b"\0\0\0\x0dA\0\0\0\0\0\0\x01\x02told",
            ),
            (
                FrameKind::Failed,
                258,
                b"",
                b"\0\0\0\x09F\0\0\0\0\0\0\x01\x02",
            ),
            (
                FrameKind::Message,
                1,
                b"parcel",
                b"\0\0\0\x0fP\0\0\0\0\0\0\0\x01parcel",
            ),
            (FrameKind::Ack, 1, b"", b"\0\0\0\x09C\0\0\0\0\0\0\0\x01"),
            (FrameKind::Ping, 9, b"", b"\0\0\0\x09I\0\0\0\0\0\0\0\x09"),
            (FrameKind::Pong, 9, b"", b"\0\0\0\x09O\0\0\0\0\0\0\0\x09"),
        ];
        let mut all = Vec::new();
        for (kind, number, body, bytes) in stored {
            let mut out = Vec::new();
            put(&mut out, kind, number, body);
            assert_eq!(out, bytes);
            let frame = Frame {
                kind,
                number,
                body: Bytes::copy_from_slice(body),
            };
            assert_eq!(frames(bytes), Ok(vec![frame]));
            all.extend_from_slice(bytes);
        }
        assert_eq!(frames(&all).map(|frames| frames.len()), Ok(stored.len()));
    }

    #[test]
    fn partial_frame_is_buffered_and_invalid_header_is_rejected() {
        let mut whole = Vec::new();
        put(&mut whole, FrameKind::Message, 77, &[3; 100_000]);
        for cut in [0, 1, 4, 5, 12, 13, 14, whole.len() - 1] {
            assert_eq!(frames(&whole[..cut]), Ok(vec![]), "{cut}");
        }
        assert_eq!(
            frames(&whole).map(|frames| frames[0].body.len()),
            Ok(100_000)
        );
        assert_eq!(
            frames(b"\0\0\0\x08P"),
            Err(BadFrame),
            "shorter than its header"
        );
        assert_eq!(frames(b"\xff\0\0\0P"), Err(BadFrame), "longer than allowed");
        assert_eq!(frames(b"\0\0\0\x20Z"), Err(BadFrame), "unknown kind");
    }

    #[test]
    fn corrupting_any_byte_does_not_panic() {
        let mut whole = Vec::new();
        put(&mut whole, FrameKind::Message, 1, b"one");
        put(&mut whole, FrameKind::Message, 2, b"two");
        for index in 0..whole.len() {
            for value in 0..=u8::MAX {
                let mut wrong = whole.clone();
                wrong[index] = value;
                let read = frames(&wrong).map_or(0, |frames| frames.len());
                assert!(read <= 2);
            }
        }
    }

    #[test]
    fn maximum_frame_is_accepted_and_larger_frame_is_rejected() {
        let mut whole = Vec::new();
        put(&mut whole, FrameKind::Request, 1, &vec![0; BODY_MAX_BYTES]);
        assert_eq!(frames(&whole).map(|frames| frames.len()), Ok(1));
        put(
            &mut whole,
            FrameKind::Request,
            1,
            &vec![0; BODY_MAX_BYTES + 1],
        );
        assert_eq!(frames(&whole), Err(BadFrame));
    }
}
