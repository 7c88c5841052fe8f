//! Values that nobody can guess.

/// The system's source of chance, as xmpp-core takes it.
pub fn random_bytes(bytes: &mut [u8]) {
    rand::Rng::fill(&mut rand::rng(), bytes);
}

/// 128 bits in hexadecimal.
pub fn random_id() -> String {
    hex::encode(rand::random::<[u8; 16]>())
}
