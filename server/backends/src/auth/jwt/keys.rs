//! An issuer's public keys (RFC 7517), fetched when they are needed.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use hyper::Request;
use jsonwebtoken::DecodingKey;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk};
use meerkat_net::http_client::{HttpClient, HttpError};
use meerkat_storage::StoreError;
use serde_json::Value;
use tokio::sync::Mutex;
use tokio::time::Instant;

use super::token::{Token, identifier};

/// The refresh interval of the key set. `RETRY_INTERVAL` applies instead when no cached key matches
/// a token.
const REFRESH_INTERVAL: Duration = Duration::from_secs(600);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

pub struct KeySet {
    /// The setting that errors name.
    setting: &'static str,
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
    #[error(
        "the response has no public key; check that it comes from the provider, and that the provider has a signing key"
    )]
    NoKey,
}

impl KeySet {
    pub fn new(setting: &'static str) -> KeySet {
        let keys = Mutex::default();
        KeySet { setting, keys }
    }

    /// Checks that the issuer publishes a key, without using the cache.
    pub async fn probe(&self, client: &HttpClient, url: &str) -> Result<(), StoreError> {
        match fetch(client, url).await {
            Ok(keys) if !keys.is_empty() => Ok(()),
            // Authentik serves `{}` if it signs with the client's secret.
            Ok(_) | Err(FetchError::NotKeySet) => Err(self.unavailable(&FetchError::NoKey)),
            Err(error) => Err(self.unavailable(&error)),
        }
    }

    fn unavailable(&self, error: &FetchError) -> StoreError {
        StoreError::Unavailable(format!("{}: {error}", self.setting))
    }

    /// Returns the public keys that match `token`. Cached keys stay in use while the JWKS endpoint
    /// is unavailable.
    pub async fn matching(
        &self,
        token: &Token<'_>,
        client: &HttpClient,
        url: &str,
    ) -> Result<Vec<DecodingKey>, StoreError> {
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
            keys.failure = fetch(client, url)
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
            Some(why) if found.is_empty() => Err(self.unavailable(why)),
            _ => Ok(found),
        }
    }
}

/// Fetches the key set. Keys of unknown types are ignored (RFC 7517 section 5).
async fn fetch(client: &HttpClient, url: &str) -> Result<Vec<Jwk>, FetchError> {
    let body = client.send(Request::get(url), Bytes::new()).await?;
    let set: Value = serde_json::from_slice(&body).unwrap_or_default();
    let keys = set["keys"].as_array().ok_or(FetchError::NotKeySet)?;
    Ok(keys.iter().cloned().filter_map(parse_key).collect())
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
