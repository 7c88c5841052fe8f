//! Parsing and validation of one JWT. `jsonwebtoken` only verifies the signature: its own parser
//! rejects header parameters that are not strings, which RFC 7515 section 4 allows and which Clerk
//! and Auth0 send.

use std::time::{SystemTime, UNIX_EPOCH};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::{Algorithm, DecodingKey};
use meerkat_config::{EmailVerification, JwtSettings};
use meerkat_storage::authenticator::{BackendLogin, BadSecret, VerifiedIdentity};
use serde_json::Value;
use xmpp_core::BareJid;
use xmpp_core::jid::escape_localpart;

/// The time for which an expired token is still accepted.
const EXPIRY_LEEWAY_SECONDS: f64 = 5.0;
/// The tolerated lead of the issuer's clock. Kanidm and Nextcloud set `nbf` to the time of issue, so
/// a greater lead refuses all of their new tokens.
pub const START_LEEWAY_SECONDS: f64 = 120.0;
/// An `iat` that is further in the future is ignored. One in milliseconds would otherwise be later
/// than every recovery of the account.
const ISSUED_LEEWAY_SECONDS: f64 = 300.0;

/// A token whose signature has not been verified.
pub struct Token<'a> {
    pub algorithm: Algorithm,
    pub key_id: Option<String>,
    /// The encoded header and payload.
    signed: &'a str,
    payload: &'a str,
    signature: &'a str,
}

/// The claims of a token with a valid signature.
pub struct Claims(pub Value);

/// The reason for rejecting a token, as logged. It contains no part of the token, which may be a
/// mistyped password.
#[derive(Debug, Clone, Copy, thiserror::Error)]
pub enum Rejection {
    #[error("the password is not a signed JWT")]
    Malformed,
    #[error("the algorithm (alg) is missing or unsupported")]
    Algorithm,
    #[error("no key in auth.jwt.secret or auth.jwt.jwks_url matches alg and kid")]
    NoKey,
    #[error("the signature is invalid")]
    Signature,
    #[error("exp is missing or not a number")]
    NoExpiry,
    #[error("the token has expired")]
    Expired,
    #[error("nbf is in the future or not a number; check the issuer's clock")]
    NotYetValid,
    #[error("iss does not match auth.jwt.issuer")]
    Issuer,
    #[error("aud does not match auth.jwt.audience")]
    Audience,
    #[error("the claim named by auth.jwt.claim is missing or not a valid JID or localpart")]
    NoAccount,
    #[error("the token is for an account of another domain")]
    OtherDomain,
    #[error("the token is for another user")]
    OtherUser,
    #[error("email_verified is not true")]
    EmailUnverified,
    #[error("email_verified is missing; see auth.jwt.email_verification")]
    EmailVerificationMissing,
}

impl From<Rejection> for BadSecret {
    fn from(rejection: Rejection) -> BadSecret {
        match rejection {
            Rejection::Expired => BadSecret::Expired,
            _ => BadSecret::Wrong,
        }
    }
}

impl<'a> Token<'a> {
    pub fn parse(text: &'a str) -> Result<Token<'a>, Rejection> {
        let (signed, signature) = text.trim().rsplit_once('.').ok_or(Rejection::Malformed)?;
        let (header, payload) = signed.split_once('.').ok_or(Rejection::Malformed)?;
        let header = decode(header)?;
        Ok(Token {
            algorithm: header["alg"]
                .as_str()
                .and_then(|name| name.parse().ok())
                .ok_or(Rejection::Algorithm)?,
            key_id: identifier(&header["kid"]),
            signed,
            payload,
            signature: signature.trim_end_matches('='),
        })
    }

    pub fn is_symmetric(&self) -> bool {
        matches!(
            self.algorithm,
            Algorithm::HS256 | Algorithm::HS384 | Algorithm::HS512
        )
    }

    pub fn verify(&self, keys: &[DecodingKey]) -> Result<Claims, Rejection> {
        let has_signed = |key: &DecodingKey| {
            jsonwebtoken::crypto::verify(
                self.signature,
                self.signed.as_bytes(),
                key,
                self.algorithm,
            )
            .unwrap_or(false)
        };
        match keys {
            [] => Err(Rejection::NoKey),
            _ if keys.iter().any(has_signed) => decode(self.payload).map(Claims),
            _ => Err(Rejection::Signature),
        }
    }
}

impl Claims {
    /// Validates the claims (RFC 7519 section 4.1) and returns the account of `domain` that they
    /// name.
    pub fn identify(
        &self,
        settings: &JwtSettings,
        domain: &str,
        now: SystemTime,
    ) -> Result<VerifiedIdentity, Rejection> {
        let claims = &self.0;
        let now = now
            .duration_since(UNIX_EPOCH)
            .unwrap_or_default()
            .as_secs_f64();
        let expires = claims["exp"].as_f64().ok_or(Rejection::NoExpiry)?;
        if expires < now - EXPIRY_LEEWAY_SECONDS {
            return Err(Rejection::Expired);
        }
        if !claims["nbf"].is_null()
            && claims["nbf"]
                .as_f64()
                .is_none_or(|begins| begins > now + START_LEEWAY_SECONDS)
        {
            return Err(Rejection::NotYetValid);
        }
        if settings
            .issuer
            .as_deref()
            .is_some_and(|issuer| !self.texts("iss").contains(&issuer))
        {
            return Err(Rejection::Issuer);
        }
        // Section 4.1.3: a token that names audiences is valid only for them, also when none is
        // configured here.
        let audiences = self.texts("aud");
        if !settings
            .audience
            .as_deref()
            .map_or(audiences.is_empty(), |ours| audiences.contains(&ours))
        {
            return Err(Rejection::Audience);
        }
        let name = identifier(&claims[&settings.claim]).ok_or(Rejection::NoAccount)?;
        let account = match name.split_once('@') {
            Some((local, domain)) => {
                BareJid::parse(&format!("{}@{domain}", escape_localpart(local)))
            }
            None => BareJid::new(Some(&escape_localpart(&name)), domain),
        };
        let account = account
            .ok()
            .filter(BareJid::is_strict)
            .ok_or(Rejection::NoAccount)?;
        if account.domain() != domain {
            return Err(Rejection::OtherDomain);
        }
        if settings.claim == "email" {
            self.check_email(settings.email_verification)?;
        }
        let issued = claims["iat"].as_f64();
        let issued = issued.filter(|time| *time <= now + ISSUED_LEEWAY_SECONDS);
        Ok(VerifiedIdentity {
            account,
            subject: None,
            login: BackendLogin {
                has_domain: name.contains('@'),
                password_stamp: None,
            },
            expires: Some((expires * 1000.0) as u64),
            issued: issued.map(|time| (time * 1000.0) as u64),
        })
    }

    /// Checks `email_verified`. An unverified `email` is arbitrary user input (OpenID Connect Core
    /// sections 5.1 and 5.7).
    fn check_email(&self, policy: EmailVerification) -> Result<(), Rejection> {
        match (policy, &self.0["email_verified"]) {
            (EmailVerification::Ignored, _) | (EmailVerification::IfPresent, Value::Null) => Ok(()),
            (_, Value::Bool(true)) => Ok(()),
            // Amazon Cognito and Apple send a string.
            (_, Value::String(text)) if text == "true" => Ok(()),
            (_, Value::Null) => Err(Rejection::EmailVerificationMissing),
            _ => Err(Rejection::EmailUnverified),
        }
    }

    /// Returns the values of a claim that is a string or an array of strings.
    fn texts(&self, claim: &str) -> Vec<&str> {
        match &self.0[claim] {
            Value::Array(all) => all.iter().filter_map(Value::as_str).collect(),
            one => one.as_str().into_iter().collect(),
        }
    }
}

/// Decodes a header or payload. Accepts base64 padding, which AWS load balancers add.
fn decode(part: &str) -> Result<Value, Rejection> {
    let json = URL_SAFE_NO_PAD
        .decode(part.trim_end_matches('='))
        .map_err(|_| Rejection::Malformed)?;
    serde_json::from_slice(&json)
        .ok()
        .filter(Value::is_object)
        .ok_or(Rejection::Malformed)
}

/// Returns a string or number as a string. Some issuers write database ids as JSON numbers.
pub fn identifier(value: &Value) -> Option<String> {
    value
        .as_str()
        .map(str::to_owned)
        .or_else(|| value.as_u64().map(|number| number.to_string()))
}
