//! The framing of WebSocket (RFC 6455 section 5). It does no I/O, and the fuzz target `websocket`
//! includes this file.

use xmpp_core::framing::BOUNDARY;

const CONTINUATION: u8 = 0;
pub const TEXT: u8 = 1;
const BINARY: u8 = 2;
pub const CLOSE: u8 = 8;
pub const PING: u8 = 9;
pub const PONG: u8 = 10;

/// A close status code (section 7.4.1) and its reason.
pub type Closure = (u16, &'static str);
pub const NORMAL: Closure = (1000, "");

#[derive(Default)]
pub struct Incoming {
    /// The part of the current frame's header that has arrived.
    header: [u8; 14],
    header_bytes: usize,
    /// The remaining payload length and the mask at that offset, once the header is complete.
    payload: Option<(u64, [u8; 4])>,
    control: Vec<u8>,
    /// The payload of the latest ping. Only that ping is answered (section 5.5.3).
    pub ping: Option<Vec<u8>>,
    is_in_message: bool,
    pub closure: Option<Closure>,
}

impl Incoming {
    /// Moves the text payload in `buffer[1..]` to the front, and returns its length.
    pub fn unframe(&mut self, buffer: &mut [u8]) -> usize {
        let mut at = 1;
        let mut kept = 0;
        while self.closure.is_none() {
            let Some((left, mask)) = &mut self.payload else {
                let Some(byte) = buffer.get(at) else { break };
                self.closure = self.read_header(*byte).err();
                at += 1;
                continue;
            };
            let length = (*left).min((buffer.len() - at) as u64) as usize;
            let opcode = self.header[0] & 15;
            unmask(&mut buffer[at..at + length], mask);
            if opcode >= CLOSE {
                self.control.extend_from_slice(&buffer[at..at + length]);
            } else {
                buffer.copy_within(at..at + length, kept);
                kept += length;
            }
            at += length;
            *left -= length as u64;
            if *left > 0 {
                break;
            }
            self.payload = None;
            self.header_bytes = 0;
            match (opcode, std::mem::take(&mut self.control)) {
                (CLOSE, _) => self.closure = Some(NORMAL),
                (PING, data) => self.ping = Some(data),
                (TEXT | CONTINUATION, _) if !self.is_in_message => {
                    buffer[kept] = BOUNDARY;
                    kept += 1;
                }
                _ => {}
            }
        }
        kept
    }

    fn read_header(&mut self, byte: u8) -> Result<(), Closure> {
        self.header[self.header_bytes] = byte;
        self.header_bytes += 1;
        let [first, second, ref rest @ ..] = self.header[..self.header_bytes] else {
            return Ok(());
        };
        let is_final = first & 0x80 != 0;
        let short = second & 0x7F;
        let is_in_message = match (first & 0x7F, self.is_in_message) {
            _ if second & 0x80 == 0 => return Err((1002, "client frames must be masked")),
            (BINARY, _) => return Err((1003, "XMPP requires text frames")),
            (TEXT, false) | (CONTINUATION, true) => !is_final,
            (CLOSE | PING | PONG, as_before) if is_final && short < 126 => as_before,
            _ => return Err((1002, "unknown or unexpected frame")),
        };
        let length_bytes = match short {
            126 => 2,
            127 => 8,
            _ => 0,
        };
        if let Some((long, mask)) = rest
            .split_last_chunk()
            .filter(|(long, _)| long.len() == length_bytes)
        {
            let length = long
                .iter()
                .map(|byte| u64::from(*byte))
                .reduce(|length, byte| length << 8 | byte);
            self.payload = Some((length.unwrap_or(short.into()), *mask));
            self.is_in_message = is_in_message;
        }
        Ok(())
    }
}

fn unmask(bytes: &mut [u8], mask: &mut [u8; 4]) {
    let (words, rest) = bytes.as_chunks_mut();
    let key = u32::from_ne_bytes(*mask);
    words
        .iter_mut()
        .for_each(|word| *word = (u32::from_ne_bytes(*word) ^ key).to_ne_bytes());
    rest.iter_mut()
        .zip(*mask)
        .for_each(|(byte, key)| *byte ^= key);
    mask.rotate_left(rest.len());
}

pub fn write_frame(opcode: u8, parts: &[&[u8]], out: &mut Vec<u8>) {
    out.push(0x80 | opcode);
    match parts.iter().map(|part| part.len() as u64).sum::<u64>() {
        length @ ..126 => out.push(length as u8),
        length @ 126..=0xFFFF => out.extend([126, (length >> 8) as u8, length as u8]),
        length => out.extend(std::iter::once(127).chain(length.to_be_bytes())),
    }
    parts.iter().for_each(|part| out.extend_from_slice(part));
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The example frame of RFC 6455 section 5.7, without its first byte.
    const HELLO: [u8; 10] = [0x85, 0x37, 0xfa, 0x21, 0x3d, 0x7f, 0x9f, 0x4d, 0x51, 0x58];

    #[test]
    fn frames_may_be_split_anywhere() {
        let long = [0x81, 0xFF, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, b'!'];
        let frames = [
            &[TEXT][..],
            &HELLO,
            &[0x80 | PING],
            &HELLO,
            &[0x80],
            &HELLO,
            &long,
            &[0x81, 0x80, 1, 2, 3, 4],
        ]
        .concat();
        for size in 1..=frames.len() {
            let mut incoming = Incoming::default();
            let mut text = Vec::new();
            for mut buffer in frames.chunks(size).map(|chunk| [&[0], chunk].concat()) {
                let kept = incoming.unframe(&mut buffer);
                text.extend_from_slice(&buffer[..kept]);
            }
            assert_eq!(text, b"HelloHello\x1e!\x1e\x1e");
            assert_eq!(
                (incoming.ping, incoming.closure),
                (Some(b"Hello".to_vec()), None)
            );
        }
    }

    #[test]
    fn invalid_header_closes_with_matching_status() {
        for (first, second, status) in [
            (0x81, 5, 1002),
            (0x82, 0x85, 1003),
            (0xC1, 0x85, 1002),
            (0x80, 0x85, 1002),
            (0x89, 0xFE, 1002),
        ] {
            let mut incoming = Incoming::default();
            incoming.unframe(&mut [0, first, second]);
            assert_eq!(incoming.closure.map(|closure| closure.0), Some(status));
        }
    }
}
