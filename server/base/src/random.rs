//! Cryptographically secure random values.

/// Fills `bytes` with random data. Has the signature that xmpp-core expects of a random source.
pub fn random_bytes(bytes: &mut [u8]) {
    rand::fill(bytes);
}

/// Generates 128 random bits, in hexadecimal.
pub fn random_id() -> String {
    hex::encode(rand::random::<[u8; 16]>())
}

/// Returns whether a text has the form of a [`random_id`].
pub fn is_random_id(text: &str) -> bool {
    hex::decode_to_slice(text, &mut [0; 16]).is_ok()
}
