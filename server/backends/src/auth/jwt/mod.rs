//! The "jwt" authentication backend (RFC 7519). The key determines the algorithm, regardless of the
//! token's header (RFC 8725 section 3.1).

pub(super) mod keys;
pub(super) mod token;

use std::time::{Duration, SystemTime};

use jsonwebtoken::DecodingKey;
use meerkat_config::{AuthBackend, JwtSettings};
use meerkat_net::http_client::HttpClient;
use meerkat_storage::authenticator::{Authenticator, VerifiedIdentity};
use meerkat_storage::{StoreError, StoreFut};

use super::AuthenticatorError;
use keys::KeySet;
use token::{Rejection, Token};

pub struct Jwt {
    settings: JwtSettings,
    client: HttpClient,
    keys: KeySet,
}

impl Jwt {
    pub fn new(settings: &JwtSettings, timeout: Duration) -> Result<Jwt, AuthenticatorError> {
        let client = HttpClient::new(settings.ca.as_deref(), timeout / 2).map_err(|source| {
            AuthenticatorError::Ca {
                kind: AuthBackend::Jwt,
                source,
            }
        })?;
        Ok(Jwt {
            settings: settings.clone(),
            client,
            keys: KeySet::new("auth.jwt.jwks_url"),
        })
    }

    /// Returns the candidate keys: the shared secret for HMAC signatures, and public keys for all
    /// others.
    async fn keys_for(&self, token: &Token<'_>) -> Result<Vec<DecodingKey>, StoreError> {
        if !token.is_symmetric() {
            return match &self.settings.jwks_url {
                Some(url) => self.keys.matching(token, &self.client, url.as_str()).await,
                None => Ok(Vec::new()),
            };
        }
        Ok(self
            .settings
            .secret
            .iter()
            .map(|own| DecodingKey::from_secret(own.reveal().as_bytes()))
            .collect())
    }
}

impl Authenticator for Jwt {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<VerifiedIdentity>> {
        Box::pin(async move {
            let identified = match Token::parse(secret) {
                Ok(token) => token
                    .verify(&self.keys_for(&token).await?)
                    .and_then(|claims| claims.identify(&self.settings, domain, SystemTime::now())),
                Err(reason) => Err(reason),
            };
            let identified = identified.and_then(|identified| match user {
                Some(_) if identified.account.local() != user => Err(Rejection::OtherUser),
                _ => Ok(identified),
            });
            Ok(identified
                .inspect_err(|reason| tracing::info!(user, domain, %reason, "JWT rejected"))
                .ok())
        })
    }

    fn exists<'a>(&'a self, _: &'a str, _: &'a str) -> StoreFut<'a, Option<bool>> {
        Box::pin(std::future::ready(Ok(None)))
    }
}
