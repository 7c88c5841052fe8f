//! Encoding primitives for disk and wire formats: LEB128 numbers and length-prefixed text.
//!
//! Input may come from a peer or a corrupt disk, so every read is fallible and none panics.
//!
//! Requests, batches, snapshots and peer messages start with the version in which they are encoded.
//! This is the cluster version (`table/version.rs`), which every member supports. It cannot be
//! chosen per recipient, because a batch goes into the log of every node, and a peer message may be
//! rerouted.
//!
//! A cluster works in a version from [`OLDEST`] to [`READS`]. Its leader raises an earlier one before
//! it does anything else (`member/upgrade.rs`), so earlier versions occur only in stored logs and
//! snapshots, and in the election before that. docs/development/formats.md lists their contents.
//!
//! A released version is frozen. For a new or changed command, request or peer message, start the
//! next one in `READS`, and check `Cluster::version` before sending.

use bytes::Bytes;
use xmpp_core::Jid;

/// The version of a cluster whose log contains no upgrade.
pub const FIRST: u8 = 1;
/// The oldest version in which this build serves: the newest of the previous release.
pub const OLDEST: u8 = 7;
/// The newest version that this build supports, and the version of a new cluster.
pub const READS: u8 = 7;
/// The first version in which the log has a running hash.
pub const HASHED: u8 = 6;

/// The input is not valid in the version that it declares.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("malformed bytes")]
pub struct Malformed;

/// Data has this unsupported, later version: a newer release wrote it, and the node was then
/// downgraded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "written in cluster version {0}, but this node supports only up to {READS}: start the newer \
     release here again"
)]
pub struct TooNew(pub u8);

impl From<Malformed> for std::io::Error {
    fn from(error: Malformed) -> std::io::Error {
        std::io::Error::new(std::io::ErrorKind::InvalidData, error)
    }
}

/// Appends an unsigned LEB128 number.
#[inline]
pub fn put_number(out: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

/// Decodes an unsigned LEB128 number, and advances `bytes`. Returns `None` if it is truncated or
/// exceeds 64 bits.
#[inline]
pub fn take_number(bytes: &mut &[u8]) -> Option<u64> {
    let mut number = 0;
    for shift in (0..64).step_by(7) {
        let byte = *bytes.split_off_first()?;
        number |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return (shift < 63 || byte <= 1).then_some(number);
        }
    }
    None
}

/// Appends bytes, prefixed with their LEB128 length.
pub fn put_bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    put_number(out, bytes.len() as u64);
    out.extend_from_slice(bytes);
}

/// Appends UTF-8 text, prefixed with its LEB128 length in bytes.
pub fn put_text(out: &mut Vec<u8>, text: &str) {
    put_bytes(out, text.as_bytes());
}

/// Appends an optional value: a flag byte, followed by the value if it is present.
pub fn put_option<T>(out: &mut Vec<u8>, value: Option<T>, put: impl FnOnce(&mut Vec<u8>, T)) {
    out.push(u8::from(value.is_some()));
    if let Some(value) = value {
        put(out, value);
    }
}

/// A sequential decoder. The slices that it returns share the input buffer.
pub struct Reader {
    bytes: Bytes,
    /// The read offset. Splitting `bytes` instead would update a reference count on every read.
    at: usize,
}

impl Reader {
    /// Creates a reader positioned at the start of `bytes`.
    pub fn new(bytes: Bytes) -> Reader {
        Reader { bytes, at: 0 }
    }

    /// Creates a reader and consumes the leading version byte. Fails if the version is unsupported.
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

    /// Reads one byte.
    pub fn byte(&mut self) -> Result<u8, Malformed> {
        let first = *self.rest().first().ok_or(Malformed)?;
        self.at += 1;
        Ok(first)
    }

    /// Reads a boolean, which must be encoded as 0 or 1.
    pub fn flag(&mut self) -> Result<bool, Malformed> {
        match self.byte()? {
            0 => Ok(false),
            1 => Ok(true),
            _ => Err(Malformed),
        }
    }

    /// Reads an unsigned LEB128 number. Fails if it exceeds 64 bits.
    pub fn number(&mut self) -> Result<u64, Malformed> {
        let mut rest = self.rest();
        let number = take_number(&mut rest).ok_or(Malformed)?;
        self.at = self.bytes.len() - rest.len();
        Ok(number)
    }

    /// Reads an unsigned LEB128 number. Fails if it exceeds 32 bits.
    pub fn small(&mut self) -> Result<u32, Malformed> {
        u32::try_from(self.number()?).map_err(|_| Malformed)
    }

    /// Reads an element count. Each element takes at least one byte, so a count beyond the
    /// remaining input is rejected and cannot cause a large allocation.
    pub fn count(&mut self) -> Result<usize, Malformed> {
        let count = usize::try_from(self.number()?).map_err(|_| Malformed)?;
        if count > self.rest().len() {
            Err(Malformed)
        } else {
            Ok(count)
        }
    }

    /// Reads bytes with a LEB128 length prefix.
    pub fn bytes(&mut self) -> Result<Bytes, Malformed> {
        let length = self.count()?;
        Ok(self.slice(length))
    }

    /// Reads bytes with a four-byte big-endian length prefix.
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

    /// Consumes `length` bytes. The caller must have checked that they are available.
    fn slice(&mut self, length: usize) -> Bytes {
        let from = self.at;
        self.at += length;
        self.bytes.slice(from..self.at)
    }

    /// Reads length-prefixed UTF-8 text and converts it with `read`. Fails if `read` returns
    /// `None`.
    pub fn text_as<T>(&mut self, read: impl FnOnce(&str) -> Option<T>) -> Result<T, Malformed> {
        let length = self.count()?;
        let bytes = self.rest().get(..length).ok_or(Malformed)?;
        let value = str::from_utf8(bytes).ok().and_then(read).ok_or(Malformed)?;
        self.at += length;
        Ok(value)
    }

    /// Reads length-prefixed UTF-8 text.
    pub fn text(&mut self) -> Result<String, Malformed> {
        self.text_as(|text| Some(text.to_owned()))
    }

    /// Reads a length-prefixed JID.
    pub fn jid(&mut self) -> Result<Jid, Malformed> {
        self.text_as(|text| Jid::parse(text).ok())
    }

    /// Reads an optional value written by [`put_option`].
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

    /// Returns whether input remains. A later version may append fields that an earlier one does
    /// not read.
    pub fn has_more(&self) -> bool {
        !self.rest().is_empty()
    }

    /// Finishes reading. Fails if there are trailing bytes.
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
    fn numbers_round_trip_and_truncated_numbers_are_rejected() {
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
    fn oversized_length_is_rejected_without_allocating() {
        let mut out = Vec::new();
        put_number(&mut out, u64::MAX / 2);
        assert_eq!(Reader::new(out.into()).bytes(), Err(Malformed));
    }
}
