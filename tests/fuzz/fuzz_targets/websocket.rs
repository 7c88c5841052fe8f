#![no_main]
//! WebSocket frames: the parser never panics, and its result does not depend on how reads split the
//! input.
//!
//! The first byte of the input is the size of a read.

#[path = "../../../server/net/src/socket/websocket/frames.rs"]
#[allow(dead_code, reason = "only the parser is fuzzed")]
mod frames;

use frames::{Closure, Incoming};
use libfuzzer_sys::fuzz_target;

/// RFC 6455 section 5.5.
const MAX_CONTROL_BYTES: usize = 125;

fuzz_target!(|data: &[u8]| {
    let [size, stream @ ..] = data else { return };
    let whole = parse(stream, stream.len().max(1));
    assert!(whole.text.len() <= stream.len());
    assert_eq!(parse(stream, 1), whole, "byte by byte");
    assert_eq!(parse(stream, usize::from(*size).max(2)), whole, "in chunks");
});

#[derive(Debug, PartialEq)]
struct Parsed {
    text: Vec<u8>,
    ping: Option<Vec<u8>>,
    closure: Option<Closure>,
}

fn parse(stream: &[u8], read_size: usize) -> Parsed {
    let mut incoming = Incoming::default();
    let mut text = Vec::new();
    for chunk in stream.chunks(read_size) {
        // The socket leaves one spare byte before each read.
        let mut buffer = [&[0], chunk].concat();
        let length = incoming.unframe(&mut buffer);
        text.extend_from_slice(&buffer[..length]);
        assert!(incoming.ping.as_ref().map_or(0, Vec::len) <= MAX_CONTROL_BYTES);
    }
    Parsed {
        text,
        ping: incoming.ping,
        closure: incoming.closure,
    }
}
