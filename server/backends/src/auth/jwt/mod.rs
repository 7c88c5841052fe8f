//! The "jwt" authentication backend (RFC 7519). The key determines the algorithm, regardless of the
//! token's header (RFC 8725 section 3.1).

pub(super) mod clock;
pub(super) mod keys;
mod subject;
pub(super) mod token;

use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, SystemTime};

use futures_util::future::join_all;
use jsonwebtoken::DecodingKey;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::{AuthBackend, Config, DomainJwt, JwtSettings};
use meerkat_net::http_client::HttpClient;
use meerkat_storage::authenticator::{Authenticator, BadSecret, CHECK, VerifiedIdentity};
use meerkat_storage::{StoreError, StoreFut};

use super::AuthenticatorError;
use clock::check_clock;
use keys::KeySet;
use token::{Claims, Rejection, Token};

pub struct Jwt {
    client: HttpClient,
    general: Issuer,
    /// The domains that override a setting. No token of theirs is checked against `general`.
    by_domain: HashMap<String, Issuer>,
}

/// The rules and the keys for the tokens of one or more domains.
struct Issuer {
    settings: JwtSettings,
    keys: KeySet,
}

impl Jwt {
    pub fn new(config: &Config, timeout: Duration) -> Result<Jwt, AuthenticatorError> {
        let settings = &config.auth.jwt;
        let client = HttpClient::new(settings.ca.as_deref(), timeout / 2).map_err(|source| {
            AuthenticatorError::Ca {
                kind: AuthBackend::Jwt,
                source,
            }
        })?;
        let general = Issuer {
            settings: settings.clone(),
            keys: KeySet::new("auth.jwt.jwks_url".into()),
        };
        let mut by_domain = HashMap::new();
        let domains = config.domain.iter();
        for domain in domains.filter(|domain| domain.auth.jwt != DomainJwt::default()) {
            let keys = KeySet::new(match domain.auth.jwt.jwks_url {
                Some(_) => format!("domain.auth.jwt.jwks_url of {}", domain.name),
                None => "auth.jwt.jwks_url".into(),
            });
            let settings = config.jwt(&domain.name);
            by_domain.insert(domain.name.to_string(), Issuer { settings, keys });
        }
        Ok(Jwt {
            client,
            general,
            by_domain,
        })
    }
}

impl Issuer {
    /// Verifies an HMAC signature with the shared secret, and all others with a public key.
    async fn verify_signature(
        &self,
        token: &Token<'_>,
        client: &HttpClient,
    ) -> Result<Result<Claims, Rejection>, StoreError> {
        if token.is_symmetric() {
            let secret = self.settings.secret.iter();
            // An empty secret is no key.
            let keys = secret.flat_map(|own| DecodingKey::from_secret(own.reveal().as_bytes()));
            return Ok(token.verify(&Vec::from_iter(keys)));
        }
        match &self.settings.jwks_url {
            Some(url) => self.keys.verify(token, client, url.as_str()).await,
            None => Ok(Err(Rejection::NoKey)),
        }
    }

    fn identify(&self, claims: &Claims, domain: &str) -> Result<VerifiedIdentity, Rejection> {
        Ok(VerifiedIdentity {
            subject: claims.stable_subject(&self.settings),
            ..claims.identify(&self.settings, domain, SystemTime::now())?
        })
    }
}

impl Jwt {
    async fn probe_keys(&self, url: &str, setting: &str) -> Vec<Finding> {
        match keys::probe(&self.client, url).await {
            Ok(offset) => {
                let found = Finding::ok(CHECK, format!("{setting} serves a public key"));
                [found]
                    .into_iter()
                    .chain(check_clock(setting, offset))
                    .collect()
            }
            Err(error) => vec![Finding::failed(
                CHECK,
                format!("{setting}: {error}"),
                "check the issuer and that setting",
            )],
        }
    }
}

impl Authenticator for Jwt {
    fn verify<'a>(
        &'a self,
        user: Option<&'a str>,
        domain: &'a str,
        secret: &'a str,
    ) -> StoreFut<'a, Result<VerifiedIdentity, BadSecret>> {
        Box::pin(async move {
            let issuer = self.by_domain.get(domain).unwrap_or(&self.general);
            let identified = match Token::parse(secret) {
                Ok(token) => (issuer.verify_signature(&token, &self.client).await?)
                    .and_then(|claims| issuer.identify(&claims, domain)),
                Err(reason) => Err(reason),
            };
            let identified = identified.and_then(|identified| match user {
                Some(_) if identified.account.local() != user => Err(Rejection::OtherUser),
                _ => Ok(identified),
            });
            Ok(identified
                .inspect_err(|reason| tracing::info!(user, domain, %reason, "JWT rejected"))
                .map_err(BadSecret::from))
        })
    }

    /// Checks the keys of all domains. A shared secret cannot be checked without a token.
    fn probe<'a>(&'a self, _: &'a str) -> Fut<'a, Vec<Finding>> {
        let issuers = self.by_domain.values().chain([&self.general]);
        let urls = BTreeMap::from_iter(issuers.filter_map(|issuer| {
            Some((
                issuer.settings.jwks_url.as_ref()?.as_str(),
                &issuer.keys.setting,
            ))
        }));
        let probes = (urls.into_iter()).map(|(url, setting)| self.probe_keys(url, setting));
        let probes = join_all(probes);
        Box::pin(async move { probes.await.concat() })
    }
}
