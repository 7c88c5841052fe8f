//! The "jwt" authentication backend (RFC 7519). The key determines the algorithm, regardless of the
//! token's header (RFC 8725 section 3.1).

mod token;

use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use hyper::Request;
use jsonwebtoken::DecodingKey;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk};
use meerkat_config::{AuthBackend, JwtSettings};
use meerkat_net::http_client::{HttpClient, HttpError};
use meerkat_storage::authenticator::{Authenticator, VerifiedIdentity};
use meerkat_storage::{StoreError, StoreFut};
use serde_json::Value;
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::AuthenticatorError;
use token::{Rejection, Token, identifier};

/// The refresh interval of the key set. `RETRY_INTERVAL` applies instead when no cached key matches
/// a token.
const REFRESH_INTERVAL: Duration = Duration::from_secs(600);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

pub struct Jwt {
    settings: JwtSettings,
    client: HttpClient,
    /// Locked during a fetch, so that concurrent logins share one request.
    keys: Mutex<Keys>,
}

#[derive(Default)]
struct Keys {
    known: Vec<Jwk>,
    fetched_at: Option<Instant>,
    failure: Option<FetchError>,
}

/// The reason why the key set could not be fetched.
#[derive(Debug, thiserror::Error)]
enum FetchError {
    #[error(transparent)]
    Http(#[from] HttpError),
    #[error("the response is not a JSON Web Key Set")]
    NotKeySet,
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
            keys: Mutex::default(),
        })
    }

    /// Returns the public keys that match `token`. Cached keys stay in use while the JWKS endpoint
    /// is unavailable.
    async fn public_keys(&self, token: &Token<'_>) -> Result<Vec<DecodingKey>, StoreError> {
        let Some(url) = &self.settings.jwks_url else {
            return Ok(Vec::new());
        };
        let fits = |key: &&Jwk| {
            (token.key_id.is_none()
                || key.common.key_id.is_none()
                || key.common.key_id == token.key_id)
                && key
                    .common
                    .key_algorithm
                    .is_none_or(|own| own.to_string().parse().ok() == Some(token.algorithm))
                && !matches!(key.algorithm, AlgorithmParameters::OctetKey(_))
        };
        let mut keys = self.keys.lock().await;
        let pause = if keys.known.iter().any(|key| fits(&key)) {
            REFRESH_INTERVAL
        } else {
            RETRY_INTERVAL
        };
        if keys.fetched_at.is_none_or(|asked| asked.elapsed() > pause) {
            keys.failure = self
                .fetch(url.as_str())
                .await
                .map(|known| keys.known = known)
                .err();
            keys.fetched_at = Some(Instant::now());
        }
        let found: Vec<_> = keys
            .known
            .iter()
            .filter(fits)
            .filter_map(|key| DecodingKey::from_jwk(key).ok())
            .collect();
        match &keys.failure {
            Some(why) if found.is_empty() => {
                Err(StoreError::Unavailable(format!("auth.jwt.jwks_url: {why}")))
            }
            _ => Ok(found),
        }
    }

    /// Fetches the key set. Keys of unknown types are ignored (RFC 7517 section 5).
    async fn fetch(&self, url: &str) -> Result<Vec<Jwk>, FetchError> {
        let body = self.client.send(Request::get(url), Bytes::new()).await?;
        let set: Value = serde_json::from_slice(&body).unwrap_or_default();
        let keys = set["keys"].as_array().ok_or(FetchError::NotKeySet)?;
        Ok(keys.iter().cloned().filter_map(parse_key).collect())
    }

    /// Returns the candidate keys: the shared secret for HMAC signatures, and public keys for all
    /// others.
    async fn keys_for(&self, token: &Token<'_>) -> Result<Vec<DecodingKey>, StoreError> {
        if !token.is_symmetric() {
            return self.public_keys(token).await;
        }
        Ok(self
            .settings
            .secret
            .iter()
            .map(|own| DecodingKey::from_secret(own.reveal().as_bytes()))
            .collect())
    }
}

/// Parses a JWK. Accepts common deviations from RFC 7518: padded or standard base64, a numeric
/// `kid`, and the leading zero that Java adds to a modulus (section 6.3.1.1).
fn parse_key(mut key: Value) -> Option<Jwk> {
    for (name, value) in key.as_object_mut()? {
        match name.as_str() {
            "kid" => *value = identifier(value).into(),
            "n" | "e" | "x" | "y" => {
                // The members of other key types may be present as null.
                let Some(text) = value.as_str() else { continue };
                let text = text
                    .trim_end_matches('=')
                    .replace('+', "-")
                    .replace('/', "_");
                let bytes = URL_SAFE_NO_PAD.decode(text).ok()?;
                let number = bytes
                    .strip_prefix(&[0])
                    .filter(|_| name == "n")
                    .unwrap_or(&bytes);
                *value = URL_SAFE_NO_PAD.encode(number).into();
            }
            _ => {}
        }
    }
    serde_json::from_value(key).ok()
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
