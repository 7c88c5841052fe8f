//! Data that is encrypted with a secret, such as the private keys in the database.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use meerkat_config::Secret;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

/// The nonce and the ciphertext of AES-256-GCM, in base64.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Sealed(pub(crate) String);

impl Sealed {
    pub fn new(plaintext: &[u8], secret: &Secret) -> Option<Sealed> {
        let nonce = rand::random::<[u8; NONCE_LEN]>();
        let mut sealed = plaintext.to_vec();
        cipher(secret)?
            .seal_in_place_append_tag(Nonce::from(&nonce), Aad::empty(), &mut sealed)
            .ok()?;
        Some(Sealed(STANDARD.encode([&nonce[..], &sealed].concat())))
    }

    /// Returns `None` if it was sealed with another secret.
    pub fn open(&self, secret: &Secret) -> Option<Vec<u8>> {
        let mut bytes = STANDARD.decode(&self.0).ok()?;
        let (nonce, sealed) = bytes.split_first_chunk_mut::<NONCE_LEN>()?;
        Some(
            cipher(secret)?
                .open_in_place(Nonce::from(&*nonce), Aad::empty(), sealed)
                .ok()?
                .to_vec(),
        )
    }
}

fn cipher(secret: &Secret) -> Option<LessSafeKey> {
    UnboundKey::new(&AES_256_GCM, &Sha256::digest(secret.reveal()))
        .ok()
        .map(LessSafeKey::new)
}
