//! A minimal WebSocket client (RFC 6455, RFC 7395). It does not validate frames or answer pings.

pub const FRAMING: &str = "urn:ietf:params:xml:ns:xmpp-framing";
const MASK: [u8; 4] = *b"load";

pub fn request(path: &str, host: &str) -> String {
    format!(
        "GET {path} HTTP/1.1\r\nHost: {host}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
         Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: xmpp\r\n\r\n"
    )
}

/// Wraps the element in `bytes[start..]` in a frame.
pub fn seal(bytes: &mut Vec<u8>, start: usize) {
    let Some(name) =
        memchr::memchr3(b' ', b'/', b'>', &bytes[start..]).map(|length| start + length)
    else {
        return;
    };
    if !bytes[name..].starts_with(b" xmlns=") {
        bytes.splice(name..name, *b" xmlns='jabber:client'");
    }
    bytes[start..]
        .iter_mut()
        .zip(MASK.iter().cycle())
        .for_each(|(byte, mask)| *byte ^= mask);
    let length = (bytes.len() - start) as u64;
    let (short, extended) = match length {
        0..126 => (length as u8, 0),
        126..0x1_0000 => (126, 2),
        _ => (127, 8),
    };
    bytes.splice(
        start..start,
        [0x81, 0x80 | short]
            .into_iter()
            .chain(length.to_be_bytes().into_iter().skip(8 - extended))
            .chain(MASK),
    );
}

/// Removes frame headers from the input.
#[derive(Default)]
pub struct Deframer {
    header: Vec<u8>,
    /// Bytes remaining in the current payload.
    left: usize,
}

impl Deframer {
    /// Moves the payload bytes to the start of `bytes`, and returns their length.
    pub fn strip(&mut self, bytes: &mut [u8]) -> usize {
        let mut at = 0;
        let mut kept = 0;
        while at < bytes.len() {
            let payload = at..bytes.len().min(at + self.left);
            if payload.is_empty() {
                self.header.push(bytes[at]);
                at += 1;
                self.end_header();
            } else {
                bytes.copy_within(payload.clone(), kept);
                at = payload.end;
                kept += payload.len();
                self.left -= payload.len();
            }
        }
        kept
    }

    fn end_header(&mut self) {
        self.left = match self.header[..] {
            [_, short @ 0..126] => short.into(),
            [_, 126, high, low] => u16::from_be_bytes([high, low]).into(),
            [_, 127, _, _, _, _, a, b, c, d] => u32::from_be_bytes([a, b, c, d]) as usize,
            _ => return,
        };
        self.header.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn payloads_are_independent_of_chunk_size() {
        for piece in 1..20 {
            let mut deframer = Deframer::default();
            let mut frames = *b"\x81\x04<a/>\x89\0\x81\x7e\0\x04<b/>";
            let payloads = frames.chunks_mut(piece).flat_map(|chunk| {
                let kept = deframer.strip(chunk);
                chunk[..kept].to_vec()
            });
            assert_eq!(payloads.collect::<Vec<_>>(), b"<a/><b/>");
        }
    }
}
