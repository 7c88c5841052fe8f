//! Long-term credentials (RFC 8489 section 9.2.4). Nonces are MACs, so a challenge keeps no state.

use stun_types::attribute::{ErrorCode, MessageIntegrity, Nonce, Username};
use stun_types::message::{IntegrityAlgorithm, IntegrityKey, LongTermKeyCredentials, Message};
use stun_types::prelude::*;

use super::{Client, Grant, Io, Refusal, Seconds, Server};

/// Short, because a challenge can be reflected to a forged source address.
pub const REALM: &str = "meerkat";
const NONCE_LIFETIME: Seconds = 3_600;

/// The sender of a request with valid credentials.
pub struct Sender {
    pub username: String,
    pub grant: Grant,
    /// Signs the response.
    pub key: IntegrityKey,
}

impl<I: Io> Server<I> {
    /// Returns the sender, or the error code with which the client is challenged.
    pub(super) fn authenticate(
        &mut self,
        client: Client,
        request: &Message<'_>,
        now: Seconds,
    ) -> Result<Sender, u16> {
        if !request.has_attribute(MessageIntegrity::TYPE) {
            return Err(ErrorCode::UNAUTHORIZED);
        }
        let (Ok(username), Ok(nonce)) = (
            request.attribute::<Username>(),
            request.attribute::<Nonce>(),
        ) else {
            return Err(ErrorCode::BAD_REQUEST);
        };
        // This comes first, so that a forged source address causes no further work.
        let nonce = nonce.nonce();
        let expires = nonce
            .get(..8)
            .and_then(|hex| u32::from_str_radix(hex, 16).ok());
        if !expires.is_some_and(|expires| expires > now && self.nonce(client, expires) == nonce) {
            return Err(ErrorCode::STALE_NONCE);
        }
        let username = username.username().to_owned();
        let sender = self.io.grant(&username).and_then(|grant| {
            let password = grant.password.clone();
            let key = LongTermKeyCredentials::new(username.clone(), password, REALM.to_owned())
                .make_key(IntegrityAlgorithm::Sha1);
            request.validate_integrity_with_key(&key).ok()?;
            Some(Sender {
                username,
                grant,
                key,
            })
        });
        sender.ok_or_else(|| {
            self.io.record_refusal(Refusal::Credentials);
            ErrorCode::UNAUTHORIZED
        })
    }

    pub(super) fn new_nonce(&self, client: Client, now: Seconds) -> String {
        self.nonce(client, now + NONCE_LIFETIME)
    }

    fn nonce(&self, client: Client, expires: Seconds) -> String {
        let mac = self.io.sign(&format!("{expires} {}", client.address.ip()));
        format!("{expires:08x}{mac:016x}")
    }
}
