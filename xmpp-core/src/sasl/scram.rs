//! The server side of SCRAM (RFC 5802 section 3). Each transition consumes its state.
//!
//! ```text
//! client-first -> Asked { username } -- challenge(secret, nonce) --> ExpectProof -- finish(client-final) --> v=...
//! ```

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use subtle::ConstantTimeEq;

use crate::sasl::scram_message::{BindingFlag, ClientFinal, ClientFirst};
use crate::sasl::{AuthError, Offer, ScramHash, ScramSecret};

/// The state after the client-first message, which needs the account's secret.
#[derive(Debug)]
pub(crate) struct ExpectSecret {
    pub username: String,
    pub authzid: Option<String>,
    hash: ScramHash,
    client_nonce: String,
    client_first_bare: String,
    /// The expected value of `c=`: the GS2 header and the channel binding data.
    channel_binding: Vec<u8>,
}

/// The state after the challenge, which expects the client's proof.
#[derive(Debug)]
pub(crate) struct ExpectProof {
    hash: ScramHash,
    secret: ScramSecret,
    /// The account's further passwords, which have the same salt and iteration count.
    pub others: Vec<ScramSecret>,
    channel_binding: Vec<u8>,
    nonce: String,
    /// `client-first-message-bare "," server-first-message`.
    signed: String,
}

impl ExpectSecret {
    pub(crate) fn parse(
        hash: ScramHash,
        plus: bool,
        offer: &Offer,
        client_first: &[u8],
    ) -> Result<ExpectSecret, AuthError> {
        let message = ClientFirst::parse(client_first)?;
        let mut channel_binding = message.gs2_header.as_bytes().to_vec();
        match (plus, message.flag) {
            (true, BindingFlag::Bound(name)) => {
                let data = offer
                    .binding_data(name)
                    .ok_or(AuthError::UnsupportedBinding)?;
                channel_binding.extend_from_slice(data);
            }
            // The mechanism's name and the flag must agree (RFC 5801 section 5).
            (true, _) | (false, BindingFlag::Bound(_)) => return Err(AuthError::Malformed),
            (false, BindingFlag::NotOffered) if offer.has_plus() => {
                return Err(AuthError::Downgrade);
            }
            (false, BindingFlag::NotOffered | BindingFlag::No) => {}
        }
        Ok(ExpectSecret {
            username: message.username,
            authzid: message.authzid,
            hash,
            client_nonce: message.nonce.to_owned(),
            client_first_bare: message.bare.to_owned(),
            channel_binding,
        })
    }

    /// Builds the server-first-message. `server_nonce` must be printable, unique and without
    /// commas.
    pub(crate) fn challenge(
        self,
        secret: ScramSecret,
        server_nonce: &str,
        downgrade_protection: Option<&str>,
    ) -> (ExpectProof, String) {
        let nonce = self.client_nonce + server_nonce;
        let mut server_first = format!(
            "r={nonce},s={},i={}",
            BASE64.encode(&secret.salt),
            secret.iterations
        );
        if let Some(hash) = downgrade_protection {
            server_first.push_str(",h=");
            server_first.push_str(hash);
        }
        let signed = format!("{},{server_first}", self.client_first_bare);
        let channel_binding = self.channel_binding;
        (
            ExpectProof {
                hash: self.hash,
                secret,
                others: Vec::new(),
                channel_binding,
                nonce,
                signed,
            },
            server_first,
        )
    }
}

impl ExpectProof {
    /// Verifies the client-final-message and returns the server-final-message, with the position of
    /// the proved password: 0 for `secret`, and from 1 for `others`.
    pub(crate) fn finish(self, client_final: &[u8]) -> Result<(String, usize), AuthError> {
        let message = ClientFinal::parse(client_final)?;
        if !bool::from(message.channel_binding.ct_eq(&self.channel_binding)) {
            return Err(AuthError::BindingMismatch);
        }
        if !bool::from(message.nonce.as_bytes().ct_eq(self.nonce.as_bytes())) {
            return Err(AuthError::NonceMismatch);
        }
        let signed = format!("{},{}", self.signed, message.without_proof);
        let ScramSecret {
            stored_key,
            server_key,
            saslprep,
            ..
        } = &self.secret;
        // Always check two keys, repeating the first if there is no second. Timing must reveal
        // neither that a password has two forms nor that the account does not exist.
        let second = saslprep
            .as_ref()
            .map_or(stored_key, |keys| &keys.stored_key);
        let fits_first = is_proof(self.hash, &message.proof, stored_key, &signed);
        let fits_second = is_proof(self.hash, &message.proof, second, &signed);
        let (server_key, position) = match saslprep {
            _ if fits_first => (server_key, 0),
            Some(keys) if fits_second => (&keys.server_key, 0),
            _ => (self.others.iter().zip(1..))
                .find(|(other, _)| is_proof(self.hash, &message.proof, &other.stored_key, &signed))
                .map(|(other, position)| (&other.server_key, position))
                .ok_or(AuthError::WrongPassword)?,
        };
        let server_signature = self.hash.hmac(server_key, signed.as_bytes());
        Ok((format!("v={}", BASE64.encode(server_signature)), position))
    }
}

/// Returns whether the proof was computed from the ClientKey that hashes to `stored_key` (RFC 5802
/// section 3).
fn is_proof(hash: ScramHash, proof: &[u8], stored_key: &[u8], signed: &str) -> bool {
    let client_signature = hash.hmac(stored_key, signed.as_bytes());
    if proof.len() != client_signature.len() {
        return false;
    }
    let client_key: Vec<u8> = proof
        .iter()
        .zip(&client_signature)
        .map(|(proof, signature)| proof ^ signature)
        .collect();
    hash.digest(&client_key).ct_eq(stored_key).into()
}
