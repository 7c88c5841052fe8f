//! HT-SHA-256 (draft-schmaus-kitten-sasl-ht): `authcid NUL HMAC(token, "Initiator" binding)`,
//! answered by `HMAC(token, "Responder" binding)`.

use subtle::ConstantTimeEq;

use crate::sasl::{AuthError, ScramHash};

/// A client's proof that it has a token, for this channel.
pub struct TokenProof {
    initiator: Vec<u8>,
    binding: Vec<u8>,
}

impl TokenProof {
    /// Parses the client's message into the username and the proof.
    pub(crate) fn parse(message: &[u8], binding: &[u8]) -> Result<(String, TokenProof), AuthError> {
        let end = memchr::memchr(0, message).ok_or(AuthError::Malformed)?;
        let username = str::from_utf8(&message[..end]).map_err(|_| AuthError::Malformed)?;
        Ok((
            username.to_owned(),
            TokenProof {
                initiator: message[end + 1..].to_vec(),
                binding: binding.to_vec(),
            },
        ))
    }

    /// Verifies the proof against `token` in constant time. Returns the server's proof on success.
    pub fn verify(&self, token: &str) -> Option<Vec<u8>> {
        let sign =
            |side: &[u8]| ScramHash::Sha256.hmac(token.as_bytes(), &[side, &self.binding].concat());
        bool::from(sign(b"Initiator").ct_eq(&self.initiator)).then(|| sign(b"Responder"))
    }
}

/// Redacted: without channel binding, the proof is as sensitive as the token.
impl std::fmt::Debug for TokenProof {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("TokenProof(..)")
    }
}
