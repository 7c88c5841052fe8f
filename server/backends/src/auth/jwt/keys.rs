//! An issuer's public keys (RFC 7517), fetched when they are needed.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::DecodingKey;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk};
use meerkat_base::refresh::{RefreshKind, RefreshTracker};
use meerkat_net::http_client::HttpClient;
use meerkat_net::http_client::document::DocumentError;
use meerkat_storage::StoreError;
use parking_lot::Mutex;
use serde_json::Value;
use tokio::time::Instant;

use super::token::{Claims, Rejection, Token, identifier};

/// The refresh interval of the key set. `RETRY_INTERVAL` applies instead when no cached key verifies
/// a token, since an issuer can replace a key and keep its ID.
const REFRESH_INTERVAL: Duration = Duration::from_mins(10);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

pub struct KeySet {
    /// The setting that errors name.
    pub setting: String,
    keys: Mutex<Arc<Keys>>,
    /// Locked during a fetch, so that concurrent logins share one request. A valid token does not
    /// wait for a fetch that a forged one has caused.
    fetching: tokio::sync::Mutex<()>,
    tracker: RefreshTracker,
}

#[derive(Default)]
struct Keys {
    known: Vec<Jwk>,
    fetched_at: Option<Instant>,
    failure: Option<FetchError>,
}

/// The reason why the key set could not be fetched.
#[derive(Debug, thiserror::Error)]
pub enum FetchError {
    #[error(transparent)]
    Download(#[from] DocumentError),
    #[error("the response is not a JSON Web Key Set")]
    NotKeySet,
    #[error(
        "the response has no public key; check that it comes from the provider, and that the provider has a signing key"
    )]
    NoKey,
}

impl KeySet {
    pub fn new(setting: String) -> KeySet {
        KeySet {
            tracker: RefreshTracker::new(RefreshKind::Issuer, &setting),
            setting,
            keys: Mutex::default(),
            fetching: tokio::sync::Mutex::default(),
        }
    }

    /// Verifies the signature of `token`. Cached keys stay in use while the JWKS endpoint is
    /// unavailable.
    pub async fn verify(
        &self,
        token: &Token<'_>,
        client: &HttpClient,
        url: &str,
    ) -> Result<Result<Claims, Rejection>, StoreError> {
        let mut keys = self.keys.lock().clone();
        let mut outcome = keys.verify(token);
        let pause = match outcome {
            Ok(_) => REFRESH_INTERVAL,
            Err(_) => RETRY_INTERVAL,
        };
        if keys.fetched_at.is_none_or(|time| time.elapsed() > pause) {
            keys = self.refresh(&keys, client, url).await;
            outcome = keys.verify(token);
        }
        match (&outcome, &keys.failure) {
            (Err(Rejection::NoKey), Some(error)) => Err(StoreError::Unavailable(format!(
                "{}: {error}",
                self.setting
            ))),
            _ => Ok(outcome),
        }
    }

    async fn refresh(&self, stale: &Arc<Keys>, client: &HttpClient, url: &str) -> Arc<Keys> {
        let _fetching = self.fetching.lock().await;
        let current = self.keys.lock().clone();
        if !Arc::ptr_eq(&current, stale) {
            return current;
        }
        let (known, failure) = match fetch(client, url).await {
            Ok((known, _)) => (known, None),
            Err(error) => (stale.known.clone(), Some(error)),
        };
        if self.tracker.record(failure.is_some()) {
            let setting = &self.setting;
            match &failure {
                Some(error) => {
                    tracing::warn!(setting, %error, "failed to refresh the signing keys")
                }
                None => tracing::info!(setting, "refreshed the signing keys"),
            }
        }
        let keys = Arc::new(Keys {
            known,
            fetched_at: Some(Instant::now()),
            failure,
        });
        *self.keys.lock() = keys.clone();
        keys
    }
}

impl Keys {
    fn verify(&self, token: &Token<'_>) -> Result<Claims, Rejection> {
        let fits = |key: &&Jwk| {
            (token.key_id.is_none()
                || key.common.key_id.is_none()
                || key.common.key_id == token.key_id)
                && key
                    .common
                    .key_algorithm
                    .is_none_or(|own| own.to_string().parse().ok() == Some(token.algorithm))
        };
        let found = self.known.iter().filter(fits).filter_map(public_key);
        token.verify(&Vec::from_iter(found))
    }
}

/// Checks that the issuer publishes a key, and returns the offset of its clock.
pub async fn probe(client: &HttpClient, url: &str) -> Result<Option<i64>, FetchError> {
    match fetch(client, url).await {
        Ok((keys, offset)) if keys.iter().any(|key| public_key(key).is_some()) => Ok(offset),
        // Authentik serves `{}` if it signs with the client's secret.
        Ok(_) | Err(FetchError::NotKeySet) => Err(FetchError::NoKey),
        Err(error) => Err(error),
    }
}

fn public_key(key: &Jwk) -> Option<DecodingKey> {
    match key.algorithm {
        AlgorithmParameters::OctetKey(_) => None,
        _ => DecodingKey::from_jwk(key).ok(),
    }
}

/// Returns the key set, and the offset of its server's clock. Keys of unknown types are ignored
/// (RFC 7517 section 5).
async fn fetch(client: &HttpClient, url: &str) -> Result<(Vec<Jwk>, Option<i64>), FetchError> {
    let document = client.document(url).await?;
    let set: Value = serde_json::from_slice(&document.body).unwrap_or_default();
    let keys = set["keys"].as_array().ok_or(FetchError::NotKeySet)?;
    let keys = keys.iter().cloned().filter_map(parse_key).collect();
    Ok((keys, document.clock_offset))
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
