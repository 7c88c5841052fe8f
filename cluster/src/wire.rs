//! Bytes for disks and links: numbers as LEB128, text with its length before it.
//!
//! What is read may come from a peer or a damaged disk, so every read can fail and none can panic.
//!
//! Requests, batches, snapshots and peer messages begin with the version in which they are written. That is the cluster's
//! version (`table/version.rs`), the lowest that all its members read: a batch goes into the log of all nodes, and a
//! peer message may go another way than it was meant to, so that nothing is written for one reader alone.
//!
//! What each version has that the one before it has not:
//!
//! ```text
//! 1  what the first release writes
//! 2  the command V and the request V, by which the version rises (`command.rs`, `envelope.rs`)
//! 3  claims in the session table (`owner_node.rs`); the peer messages of routes to other servers and components, of rooms and of PubSub
//! ```
//!
//! A new kind of command, request or peer message, and another form of one, belongs to the newest version of this table; once
//! a release has been made with that version it is closed, and the next one begins here and in `READS`. Whoever writes
//! something new asks `Cluster::version` before, or awaits `Cluster::until_version`.

use bytes::Bytes;
use xmpp_core::Jid;

/// The version of a cluster that says nothing of versions.
pub const FIRST: u8 = 1;
/// The newest version that this build reads. It reads all before it, too: they are on disks. A new cluster begins with it.
pub const READS: u8 = 3;

/// The bytes are not what their version says they are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Malformed;

impl std::fmt::Display for Malformed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("malformed bytes")
    }
}

impl std::error::Error for Malformed {}

/// Bytes of a later version: a newer server wrote them, and an older one was started in its place.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TooNew(pub u8);

impl std::fmt::Display for TooNew {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let TooNew(version) = self;
        write!(
            f,
            "it is written in version {version} of the cluster, and this server reads up to {READS}: start the newer \
             release here again"
        )
    }
}

impl std::error::Error for TooNew {}

impl From<Malformed> for std::io::Error {
    fn from(error: Malformed) -> std::io::Error {
        std::io::Error::new(std::io::ErrorKind::InvalidData, error)
    }
}

pub fn put_number(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

pub fn put_bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    put_number(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

pub fn put_text(out: &mut Vec<u8>, text: &str) {
    put_bytes(out, text.as_bytes());
}

/// What may be absent is preceded by a byte that says whether it is there.
pub fn put_option<T>(out: &mut Vec<u8>, value: Option<T>, put: impl FnOnce(&mut Vec<u8>, T)) {
    out.push(u8::from(value.is_some()));
    if let Some(value) = value {
        put(out, value);
    }
}

/// Reads from the front. Slices of it share the bytes it was made of.
pub struct Reader {
    bytes: Bytes,
    /// What was read so far. Not taken off the bytes: that counts a reference each time.
    at: usize,
}

impl Reader {
    pub fn new(bytes: Bytes) -> Reader {
        Reader { bytes, at: 0 }
    }

    /// Of bytes that begin with their version.
    pub fn versioned(bytes: Bytes) -> Result<Reader, Malformed> {
        let mut reader = Reader::new(bytes);
        if (FIRST..=READS).contains(&reader.byte()?) {
            Ok(reader)
        } else {
            Err(Malformed)
        }
    }

    fn rest(&self) -> &[u8] {
        self.bytes.get(self.at..).unwrap_or_default()
    }

    pub fn byte(&mut self) -> Result<u8, Malformed> {
        let first = *self.rest().first().ok_or(Malformed)?;
        self.at += 1;
        Ok(first)
    }

    pub fn flag(&mut self) -> Result<bool, Malformed> {
        match self.byte()? {
            0 => Ok(false),
            1 => Ok(true),
            _ => Err(Malformed),
        }
    }

    pub fn number(&mut self) -> Result<u64, Malformed> {
        let mut number = 0u64;
        for shift in (0..64).step_by(7) {
            let byte = self.byte()?;
            let bits = u64::from(byte & 0x7f);
            if shift == 63 && bits > 1 {
                return Err(Malformed);
            }
            number |= bits << shift;
            if byte & 0x80 == 0 {
                return Ok(number);
            }
        }
        Err(Malformed)
    }

    pub fn small(&mut self) -> Result<u32, Malformed> {
        u32::try_from(self.number()?).map_err(|_| Malformed)
    }

    /// How many of something follow. Each takes a byte at least, so a lie cannot ask for memory.
    pub fn count(&mut self) -> Result<usize, Malformed> {
        let count = usize::try_from(self.number()?).map_err(|_| Malformed)?;
        if count > self.rest().len() {
            Err(Malformed)
        } else {
            Ok(count)
        }
    }

    pub fn bytes(&mut self) -> Result<Bytes, Malformed> {
        let length = self.count()?;
        Ok(self.slice(length))
    }

    /// With a length of four bytes before it.
    pub fn sized(&mut self) -> Result<Bytes, Malformed> {
        let length = *self.rest().first_chunk::<4>().ok_or(Malformed)?;
        let length = u32::from_be_bytes(length) as usize;
        self.at += 4;
        if length > self.rest().len() {
            Err(Malformed)
        } else {
            Ok(self.slice(length))
        }
    }

    /// So many bytes are there.
    fn slice(&mut self, length: usize) -> Bytes {
        let from = self.at;
        self.at += length;
        self.bytes.slice(from..self.at)
    }

    /// What `read` makes of the text that is next.
    pub fn text_as<T>(&mut self, read: impl FnOnce(&str) -> Option<T>) -> Result<T, Malformed> {
        let length = self.count()?;
        let bytes = self.rest().get(..length).ok_or(Malformed)?;
        let value = str::from_utf8(bytes).ok().and_then(read).ok_or(Malformed)?;
        self.at += length;
        Ok(value)
    }

    pub fn text(&mut self) -> Result<String, Malformed> {
        self.text_as(|text| Some(text.to_owned()))
    }

    pub fn jid(&mut self) -> Result<Jid, Malformed> {
        self.text_as(|text| Jid::parse_stored(text).ok())
    }

    pub fn option<T>(
        &mut self,
        read: impl FnOnce(&mut Reader) -> Result<T, Malformed>,
    ) -> Result<Option<T>, Malformed> {
        if self.flag()? {
            read(self).map(Some)
        } else {
            Ok(None)
        }
    }

    /// Whether something follows: a later server may have more to say than an earlier one reads.
    pub fn has_more(&self) -> bool {
        !self.rest().is_empty()
    }

    /// Nothing may follow.
    pub fn end(self) -> Result<(), Malformed> {
        if self.rest().is_empty() {
            Ok(())
        } else {
            Err(Malformed)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_come_back_and_their_prefixes_do_not() {
        for number in [
            0,
            1,
            127,
            128,
            300,
            u64::from(u32::MAX),
            u64::MAX - 1,
            u64::MAX,
        ] {
            let mut out = Vec::new();
            put_number(&mut out, number);
            assert_eq!(Reader::new(out.clone().into()).number(), Ok(number));
            for cut in 0..out.len() {
                assert_eq!(
                    Reader::new(out[..cut].to_vec().into()).number(),
                    Err(Malformed)
                );
            }
        }
        assert_eq!(Reader::new(vec![0xff; 11].into()).number(), Err(Malformed));
    }

    #[test]
    fn a_length_that_lies_asks_for_no_memory() {
        let mut out = Vec::new();
        put_number(&mut out, u64::MAX / 2);
        assert_eq!(Reader::new(out.into()).bytes(), Err(Malformed));
    }
}
