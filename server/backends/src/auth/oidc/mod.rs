//! The "oidc" authentication backend: discovery, the token request, and the claims of OpenID
//! Connect. The `jwt` backend verifies the tokens. It checks no passwords.

mod error;
mod metadata;
mod offline;
mod probe;
mod token_endpoint;

use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use hyper::Request;
use hyper::header::AUTHORIZATION;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_base::refresh::{RefreshKind, RefreshTracker};
use meerkat_config::{AuthBackend, Domain, JwtSettings, OidcSettings};
use meerkat_net::http_client::{HttpClient, form};
use meerkat_storage::authenticator::{Authenticator, BadSecret, VerifiedIdentity};
use meerkat_storage::openid::{Flow, OpenIdProvider, ProviderUser};
use meerkat_storage::{StoreError, StoreFut};
use serde_json::Value;
use sha2::{Digest, Sha256};
use tokio::sync::Mutex;
use tokio::time::Instant;
use xmpp_core::BareJid;

use super::AuthenticatorError;
use super::jwt::keys::KeySet;
use super::jwt::token::{Claims, Rejection, Token};
use error::{Outage, Refusal};
use metadata::Metadata;
use token_endpoint::Grant;

/// The claims that name the client that has requested an access token: those of OpenID Connect,
/// RFC 9068, Entra ID and Okta.
const CLIENT_CLAIMS: [&str; 4] = ["azp", "client_id", "appid", "cid"];
const GOOGLE: &str = "https://accounts.google.com";

pub struct Oidc {
    settings: OidcSettings,
    client: HttpClient,
    keys: KeySet,
    /// Locked during a fetch, so that concurrent sign-ins share one request.
    metadata: Mutex<Option<(Arc<Metadata>, Instant)>>,
    discoveries: RefreshTracker,
    /// Whether the provider has accepted the client's secret only in the body of a request.
    prefers_body: AtomicBool,
}

impl Oidc {
    pub fn new(settings: &OidcSettings, timeout: Duration) -> Result<Oidc, AuthenticatorError> {
        let kind = AuthBackend::Oidc;
        Ok(Oidc {
            client: HttpClient::new(settings.ca.as_deref(), timeout)
                .map_err(|source| AuthenticatorError::Ca { kind, source })?,
            settings: settings.clone(),
            keys: KeySet::new("auth.oidc.issuer: jwks_uri".into()),
            metadata: Mutex::default(),
            discoveries: RefreshTracker::new(RefreshKind::Issuer, "auth.oidc.issuer"),
            prefers_body: AtomicBool::new(false),
        })
    }

    /// Validates the ID token (OpenID Connect Core section 3.1.3.7).
    async fn user_of_code(&self, flow: &Flow, code: &str) -> Result<ProviderUser, Refusal> {
        let metadata = self.metadata().await?;
        let response = self.exchange(Grant::Code(flow, code), &metadata).await?;
        let tokens = response.tokens.map_err(Refusal::Code)?;
        let token = |name| tokens[name].as_str().unwrap_or_default();
        let mut claims = self.verify_signature(token("id_token"), &metadata).await?;
        if claims.0["nonce"] != *flow.nonce {
            return Err(Refusal::Nonce);
        }
        if !claims.0["azp"].is_null() && claims.0["azp"] != self.client_id() {
            return Err(Refusal::Audience);
        }
        // Section 5.4: in this flow, a provider may return the profile only at its UserInfo endpoint.
        let claim = self.claim();
        let lacks = |name: &str| claims.0[name].is_null();
        if (lacks(claim) || (claim == "email" && lacks("email_verified")))
            && let Some(url) = &metadata.userinfo_endpoint
        {
            let bearer = format!("Bearer {}", token("access_token"));
            let head = Request::get(url).header(AUTHORIZATION, bearer);
            let body = self.client.send(head, Bytes::new()).await;
            let body = body.map_err(|error| Outage::Request(url.clone(), error))?;
            let profile: Value = serde_json::from_slice(&body).unwrap_or_default();
            if profile["sub"] != claims.0["sub"] {
                return Err(Refusal::Subject);
            }
            for name in [claim, "email_verified"] {
                claims.0[name] = profile[name].clone();
            }
        }
        let mut user = self.identify(&claims, self.client_id(), &flow.domain, &metadata)?;
        user.offline_token = metadata.offline_token(flow, &tokens);
        if claims.is_okta_id_token()
            && let Ok(access) = self
                .verify_signature(token("access_token"), &metadata)
                .await
        {
            let subject = access.subject(&metadata.issuer);
            user.other_subject = subject.filter(|it| it.is_same_person(&user.subject));
        }
        Ok(user)
    }

    async fn user_of_token(&self, token: &str, domain: &str) -> Result<ProviderUser, Refusal> {
        let metadata = self.metadata().await?;
        let claims = self.verify_signature(token, &metadata).await?;
        // Keycloak marks its ID tokens, which have the client as their audience too.
        if claims.0["typ"] == "ID" {
            return Err(Refusal::IdToken);
        }
        // Such a token has another issuer, and lacks `preferred_username`.
        if claims.is_from_entra() && claims.0["ver"] == "1.0" && claims.0["iss"] != *metadata.issuer
        {
            return Err(Refusal::EntraVersion);
        }
        let audience = self
            .settings
            .audience
            .as_deref()
            .unwrap_or(self.client_id());
        // Keycloak and Zitadel add this client to the audience of other clients' tokens by default.
        let mut clients = CLIENT_CLAIMS
            .iter()
            .filter_map(|name| claims.0[name].as_str());
        if audience == self.client_id() && clients.any(|id| id != self.client_id()) {
            return Err(Refusal::OtherClient);
        }
        self.identify(&claims, audience, domain, &metadata)
    }

    /// Accepts only the provider's public keys, so that the client secret cannot sign a token.
    async fn verify_signature(&self, token: &str, at: &Metadata) -> Result<Claims, Refusal> {
        let token = Token::parse(token)?;
        if token.is_symmetric() {
            return Err(Refusal::NoKey);
        }
        let verified = self.keys.verify(&token, &self.client, &at.jwks_uri).await;
        Ok(verified.map_err(Outage::Keys)??)
    }

    fn identify(
        &self,
        claims: &Claims,
        audience: &str,
        domain: &str,
        metadata: &Metadata,
    ) -> Result<ProviderUser, Refusal> {
        let expected = JwtSettings {
            issuer: Some(metadata.issuer.clone()),
            audience: Some(audience.to_owned()),
            claim: self.claim().to_owned(),
            ..JwtSettings::default()
        };
        let subject = claims.subject(&metadata.issuer).ok_or(Refusal::Subject)?;
        let identity = self.account_of(claims, &expected, domain);
        let identity =
            identity.map_err(|reason| Refusal::User(subject.sub.clone(), Box::new(reason)))?;
        Ok(ProviderUser {
            account: identity.account,
            has_domain: identity.login.has_domain && self.settings.claim_domain.is_none(),
            subject,
            other_subject: None,
            issued: claims.0["iat"].as_f64().map(|time| (time * 1000.0) as u64),
            expires: identity.expires,
            offline_token: None,
        })
    }

    /// Validates the claims, and returns the account of `domain` that they name.
    fn account_of(
        &self,
        claims: &Claims,
        expected: &JwtSettings,
        domain: &str,
    ) -> Result<VerifiedIdentity, Refusal> {
        // A personal account can have a company's address, and keeps it after its user has left.
        if claims.0["iss"] == GOOGLE && self.claim() == "email" && claims.0["hd"].is_null() {
            return Err(Refusal::PersonalAccount);
        }
        let claim_domain = self
            .settings
            .claim_domain
            .as_ref()
            .map_or(domain, Domain::as_str);
        let mut identity = match claims.identify(expected, claim_domain, SystemTime::now()) {
            Err(Rejection::OtherDomain) => {
                return Err(Refusal::OtherDomain(claims.0[self.claim()].to_string()));
            }
            identity => identity?,
        };
        identity.account =
            BareJid::new(identity.account.local(), domain).map_err(|_| Refusal::NoAccount)?;
        Ok(identity)
    }

    fn client_id(&self) -> &str {
        self.settings.client_id.as_deref().unwrap_or_default()
    }

    fn claim(&self) -> &str {
        self.settings.claim.as_deref().unwrap_or_default()
    }
}

impl OpenIdProvider for Oidc {
    fn authorization_url<'a>(&'a self, flow: &'a Flow) -> StoreFut<'a, String> {
        Box::pin(async move {
            let metadata = self.metadata().await?;
            let endpoint = &metadata.authorization_endpoint;
            let scopes = match (&self.settings.scopes, self.claim()) {
                (Some(scopes), _) => scopes.iter().map(String::as_str).collect(),
                (None, "email") => vec!["email"],
                (None, _) => vec!["profile"],
            };
            let scopes = scopes
                .into_iter()
                .filter(|it| !["openid", offline::SCOPE].contains(it));
            let scopes = scopes.chain(metadata.has_offline_scope(flow).then_some(offline::SCOPE));
            let scopes = Vec::from_iter(["openid"].into_iter().chain(scopes)).join(" ");
            let challenge = URL_SAFE_NO_PAD.encode(Sha256::digest(&flow.verifier));
            let fields: &[(&str, &str)] = &[
                ("response_type", "code"),
                ("client_id", self.client_id()),
                ("redirect_uri", &flow.redirect_uri),
                ("scope", &scopes),
                ("state", &flow.state),
                ("nonce", &flow.nonce),
                ("code_challenge", &challenge),
                ("code_challenge_method", "S256"),
            ];
            let query = form(&[fields, metadata.offline_parameters(flow)].concat());
            let separator = if endpoint.contains('?') { '&' } else { '?' };
            let query = String::from_utf8_lossy(&query);
            Ok(format!("{endpoint}{separator}{query}"))
        })
    }

    fn redeem<'a>(
        &'a self,
        flow: &'a Flow,
        code: &'a str,
    ) -> StoreFut<'a, Result<Option<ProviderUser>, BadSecret>> {
        Box::pin(async move {
            match self.user_of_code(flow, code).await {
                // Keycloak answers thus for a user without the role `offline_access`.
                Err(Refusal::Code(it))
                    if flow.wants_offline_access && it.error == "not_allowed" =>
                {
                    Ok(Ok(None))
                }
                outcome => Ok(logged(outcome, &flow.domain)?.map(Some)),
            }
        })
    }

    fn refresh<'a>(&'a self, token: &'a str) -> StoreFut<'a, Option<String>> {
        Box::pin(async move { Ok(self.redeem_offline(token).await?) })
    }

    fn verify_access_token<'a>(
        &'a self,
        token: &'a str,
        domain: &'a str,
    ) -> StoreFut<'a, Result<ProviderUser, BadSecret>> {
        Box::pin(async move { logged(self.user_of_token(token, domain).await, domain) })
    }

    fn probe_client(&self, redirect_uri: String) -> Fut<'_, Vec<Finding>> {
        Box::pin(self.findings(redirect_uri))
    }
}

impl Authenticator for Oidc {
    fn verify<'a>(
        &'a self,
        _: Option<&'a str>,
        _: &'a str,
        _: &'a str,
    ) -> StoreFut<'a, Result<VerifiedIdentity, BadSecret>> {
        Box::pin(std::future::ready(Ok(Err(BadSecret::Wrong))))
    }

    fn provider(&self) -> Option<&dyn OpenIdProvider> {
        Some(self)
    }
}

fn logged(
    outcome: Result<ProviderUser, Refusal>,
    domain: &str,
) -> Result<Result<ProviderUser, BadSecret>, StoreError> {
    match outcome {
        Ok(user) => Ok(Ok(user)),
        Err(Refusal::Outage(outage)) => Err(outage.into()),
        Err(reason) => {
            tracing::info!(domain, %reason, "sign-in rejected");
            Ok(Err(match &reason {
                Refusal::User(_, cause)
                    if matches!(**cause, Refusal::Token(Rejection::Expired)) =>
                {
                    BadSecret::Expired
                }
                _ => BadSecret::Wrong,
            }))
        }
    }
}

#[cfg(test)]
mod tests {

    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn google_address_needs_an_organization() {
        let settings = OidcSettings {
            claim: Some("email".into()),
            ..OidcSettings::default()
        };
        let expected = JwtSettings {
            claim: "email".into(),
            ..JwtSettings::default()
        };
        let oidc = Oidc::new(&settings, Duration::from_secs(1)).expect("a backend");
        let account = |organization: Option<&str>| {
            let claims = json!({
                "iss": GOOGLE, "exp": u32::MAX, "hd": organization,
                "email": "juliet@example.com", "email_verified": true,
            });
            oidc.account_of(&Claims(claims), &expected, "example.com")
        };
        assert!(matches!(account(None), Err(Refusal::PersonalAccount)));
        let member = account(Some("example.com")).expect("an account");
        assert_eq!(member.account.as_str(), "juliet@example.com");
    }
}
