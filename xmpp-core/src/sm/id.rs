//! The stream resumption ID. It is opaque to the client, lets the server locate the session, and
//! cannot be guessed (delivery: resume-after-death).
//!
//! ```text
//! base64url of   node: 4 bytes | boot: 8 | session number: 8 | random: 16      big endian, 48 characters
//! ```

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64_URL;
use subtle::ConstantTimeEq;

const RANDOM_BYTES: usize = 16;
const BYTES: usize = 4 + 8 + 8 + RANDOM_BYTES;

/// A resumption ID, which identifies a session within one boot of one node. Compare a client's ID
/// with the session's using `==`, which runs in constant time.
#[derive(Clone, Copy, Eq)]
pub struct SmId {
    bytes: [u8; BYTES],
}

impl SmId {
    /// Generates the ID of a session. `chance` fills its argument with random bytes.
    pub fn new(node: u32, boot: u64, number: u64, chance: &mut dyn FnMut(&mut [u8])) -> SmId {
        let mut bytes = [0; BYTES];
        let (prefix, random) = bytes.split_at_mut(BYTES - RANDOM_BYTES);
        chance(random);
        let fields = node
            .to_be_bytes()
            .into_iter()
            .chain(boot.to_be_bytes())
            .chain(number.to_be_bytes());
        for (byte, field) in prefix.iter_mut().zip(fields) {
            *byte = field;
        }
        SmId { bytes }
    }

    /// Decodes an ID. Returns `None` if the text does not have this format.
    pub fn parse(text: &str) -> Option<SmId> {
        let bytes = BASE64_URL.decode(text).ok()?.try_into().ok()?;
        Some(SmId { bytes })
    }

    /// Encodes the ID as 48 characters of base64url.
    pub fn encode(&self) -> String {
        BASE64_URL.encode(self.bytes)
    }

    /// Returns the ID of the node that issued this ID.
    pub fn node(&self) -> u32 {
        self.bytes
            .iter()
            .take(4)
            .fold(0, |number, byte| number << 8 | u32::from(*byte))
    }

    /// Returns the boot of the node in which this ID was issued.
    pub fn boot(&self) -> u64 {
        self.number_at(4)
    }

    /// Returns the session's number, which is unique within its node and boot.
    pub fn number(&self) -> u64 {
        self.number_at(12)
    }

    fn number_at(&self, at: usize) -> u64 {
        self.bytes
            .iter()
            .skip(at)
            .take(8)
            .fold(0, |number, byte| number << 8 | u64::from(*byte))
    }
}

impl PartialEq for SmId {
    fn eq(&self, other: &SmId) -> bool {
        self.bytes.ct_eq(&other.bytes).into()
    }
}

/// Omits the secret random part.
impl std::fmt::Debug for SmId {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "SmId({}.{}.{})", self.node(), self.boot(), self.number())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn encoding_round_trips() {
        let id = SmId::new(7, 1 << 40, u64::MAX, &mut |bytes| bytes.fill(0xff));
        assert_eq!((id.node(), id.boot(), id.number()), (7, 1 << 40, u64::MAX));
        assert_eq!(id.encode().len(), 48);
        assert_eq!(SmId::parse(&id.encode()), Some(id));
        assert_eq!(
            format!("{id:?}"),
            "SmId(7.1099511627776.18446744073709551615)"
        );
    }

    #[test]
    fn random_bytes_affect_equality() {
        let zeros = SmId::new(1, 2, 3, &mut |bytes| bytes.fill(0));
        let ones = SmId::new(1, 2, 3, &mut |bytes| bytes.fill(1));
        assert_ne!(zeros, ones);
        assert_eq!(
            (zeros.node(), zeros.boot(), zeros.number()),
            (ones.node(), ones.boot(), ones.number())
        );
    }

    #[test]
    fn malformed_ids_are_rejected() {
        let id = SmId::new(1, 2, 3, &mut |bytes| bytes.fill(1)).encode();
        let longer = format!("{id}AAAA");
        for bad in ["", "some-long-sm-id", &id[1..], &longer, "é"] {
            assert_eq!(SmId::parse(bad), None, "{bad}");
        }
    }
}
