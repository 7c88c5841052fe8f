//! The directory "jwt" (RFC 7519). The key fixes the algorithm, whatever a token says of itself (RFC 8725 section 3.1).

use std::time::Duration;

use bytes::Bytes;
use hyper::Request;
use jsonwebtoken::jwk::{AlgorithmParameters, Jwk};
use jsonwebtoken::{DecodingKey, Header, Validation};
use serde_json::Value;
use tokio::sync::Mutex;
use tokio::time::Instant;
use xmpp_core::BareJid;

use crate::config::JwtDirectory;
use crate::http_client::HttpClient;
use crate::storage::authenticator::{Authenticator, Identified};
use crate::storage::{StoreError, StoreFut};

/// The keys are fetched anew after so long; for a key that is not among them, or after a failure, sooner.
const FRESH: Duration = Duration::from_secs(600);
const AGAIN: Duration = Duration::from_secs(5);
/// Clocks may differ by so many seconds.
const LEEWAY: u64 = 5;

pub struct Jwt {
    settings: JwtDirectory,
    client: HttpClient,
    /// Held while they are fetched, so that many logins make one request.
    keys: Mutex<Keys>,
}

#[derive(Default)]
struct Keys {
    known: Vec<Jwk>,
    asked: Option<Instant>,
    failure: Option<String>,
}

impl Jwt {
    pub fn new(settings: &JwtDirectory, patience: Duration) -> Result<Jwt, String> {
        let client = HttpClient::new(settings.ca.as_deref(), patience / 2)
            .map_err(|error| format!("auth.jwt.ca: {error}"))?;
        Ok(Jwt { settings: settings.clone(), client, keys: Mutex::default() })
    }

    /// The last keys serve while their service is away.
    async fn public_keys(&self, header: &Header) -> Result<Vec<DecodingKey>, StoreError> {
        let Some(url) = &self.settings.jwks_url else { return Ok(Vec::new()) };
        let fits = |key: &&Jwk| {
            (header.kid.is_none() || key.common.key_id == header.kid)
                && key.common.key_algorithm.is_none_or(|own| own.to_string().parse().ok() == Some(header.alg))
                && !matches!(key.algorithm, AlgorithmParameters::OctetKey(_))
        };
        let mut keys = self.keys.lock().await;
        let pause = if keys.known.iter().any(|key| fits(&key)) { FRESH } else { AGAIN };
        if keys.asked.is_none_or(|asked| asked.elapsed() > pause) {
            keys.failure = self.fetch(url.as_str()).await.map(|known| keys.known = known).err();
            keys.asked = Some(Instant::now());
        }
        let found: Vec<_> =
            keys.known.iter().filter(fits).filter_map(|key| DecodingKey::from_jwk(key).ok()).collect();
        match &keys.failure {
            Some(why) if found.is_empty() => {
                Err(StoreError::Unavailable(format!("auth.jwt.jwks_url: {why}")))
            }
            _ => Ok(found),
        }
    }

    /// Keys of unknown kinds are passed over (RFC 7517 section 5).
    async fn fetch(&self, url: &str) -> Result<Vec<Jwk>, String> {
        let body =
            self.client.send(Request::get(url), Bytes::new()).await.map_err(|error| error.to_string())?;
        let set: Value = serde_json::from_slice(&body).unwrap_or_default();
        let keys = set["keys"].as_array().ok_or("the answer is no set of keys")?;
        Ok(keys.iter().filter_map(|key| serde_json::from_value(key.clone()).ok()).collect())
    }

    fn identify(&self, token: &str, header: &Header, key: &DecodingKey, domain: &str) -> Option<Identified> {
        let mut rules = Validation::new(header.alg);
        (rules.leeway, rules.validate_nbf) = (LEEWAY, true);
        for (claim, wanted, rule) in
            [("iss", &self.settings.issuer, &mut rules.iss), ("aud", &self.settings.audience, &mut rules.aud)]
        {
            *rule = wanted.clone().map(|wanted| [wanted].into());
            rules.required_spec_claims.extend(wanted.as_ref().map(|_| claim.to_owned()));
        }
        let decoded = jsonwebtoken::decode::<Value>(token, key, &rules);
        let claims = decoded.inspect_err(|error| tracing::debug!(%error, "a JWT is refused")).ok()?.claims;
        let name = claims[&self.settings.claim].as_str()?;
        let account =
            if name.contains('@') { BareJid::parse(name) } else { BareJid::new(Some(name), domain) };
        Some(Identified {
            account: account.ok().filter(|account| account.domain() == domain)?,
            until: Some((claims["exp"].as_f64()? * 1000.0) as u64),
        })
    }
}

impl Authenticator for Jwt {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Option<Identified>> {
        Box::pin(async move {
            let Ok(header) = jsonwebtoken::decode_header(secret) else { return Ok(None) };
            let mut keys = self.public_keys(&header).await?;
            keys.extend(
                self.settings.secret.iter().map(|own| DecodingKey::from_secret(own.reveal().as_bytes())),
            );
            let identified = keys.iter().find_map(|key| self.identify(secret, &header, key, domain));
            Ok(identified.filter(|identified| user.is_none() || identified.account.local() == user))
        })
    }

    fn exists<'a>(&'a self, _: &'a str, _: &'a str) -> StoreFut<'a, Option<bool>> {
        Box::pin(std::future::ready(Ok(None)))
    }
}
