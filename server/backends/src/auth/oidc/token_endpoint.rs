//! The token request (OpenID Connect Core section 3.1.3.1), and the client's authentication.

use std::fmt;
use std::sync::atomic::Ordering;
use std::time::SystemTime;

use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use hyper::{Request, StatusCode};
use meerkat_base::percent;
use meerkat_net::http_client::document::clock_offset;
use meerkat_net::http_client::{FORM, basic_authorization, form};
use meerkat_storage::openid::Flow;
use serde_json::Value;

use super::Oidc;
use super::error::Outage;
use super::metadata::Metadata;

const RESPONSE_BYTES: usize = 256 << 10;
/// Authelia needs almost this many to name the expected authentication method.
const DESCRIPTION_CHARACTERS: usize = 600;
/// A shorter text, such as an invented code, also occurs in a description by chance.
const MIN_SECRET_BYTES: usize = 12;
/// The errors that mean a wrong configuration (RFC 6749 section 5.2).
const CLIENT_ERRORS: [&str; 3] = [
    "invalid_client",
    "unauthorized_client",
    "unsupported_grant_type",
];

/// The client's credentials, and their place in a request (RFC 6749 section 2.3.1).
#[derive(Clone, Copy)]
pub struct Credentials<'a> {
    pub id: &'a str,
    pub secret: Option<&'a str>,
    /// `client_secret_post` instead of `client_secret_basic`.
    pub is_in_body: bool,
}

/// The credential that a request redeems.
#[derive(Clone, Copy)]
pub enum Grant<'a> {
    Code(&'a Flow, &'a str),
    Refresh(&'a str),
}

pub struct TokenResponse {
    pub tokens: Result<Value, ErrorResponse>,
    pub clock_offset: Option<i64>,
}

/// RFC 6749 section 5.2. The texts are empty if the body is not JSON.
#[derive(Debug, PartialEq)]
pub struct ErrorResponse {
    status: StatusCode,
    pub error: String,
    description: String,
}

impl Oidc {
    /// Sends the token request. The only error that it returns in the response is about the grant.
    ///
    /// Authelia, Auth0 and Keycloak can restrict a client to one authentication method, which the
    /// metadata does not reveal. A rejected client therefore tries the other, and keeps it if it works.
    pub(super) async fn exchange(
        &self,
        grant: Grant<'_>,
        at: &Metadata,
    ) -> Result<TokenResponse, Outage> {
        let mut credentials = self.credentials(at);
        let response = self.request_tokens(credentials, grant, at).await?;
        let first = match response.tokens {
            Err(error) if error.is_about_client() => error,
            _ => return response.unless_outage(),
        };
        let mut responses = first.to_string();
        credentials.is_in_body = !credentials.is_in_body;
        if credentials.secret.is_some() && at.supports(credentials.is_in_body) {
            let response = self.request_tokens(credentials, grant, at).await?;
            match &response.tokens {
                Err(error) if *error == first => {}
                Err(error) if error.is_about_client() || error.is_outage() => {
                    responses += &format!(", then {error}")
                }
                _ => {
                    (self.prefers_body).store(credentials.is_in_body, Ordering::Relaxed);
                    return Ok(response);
                }
            }
        }
        Err(Outage::Client {
            redirect_uri: match grant {
                Grant::Code(flow, _) => flow.redirect_uri.clone(),
                Grant::Refresh(_) => "of the sign-in".to_owned(),
            },
            responses,
        })
    }

    /// Returns the credentials to try first.
    pub(super) fn credentials(&self, at: &Metadata) -> Credentials<'_> {
        let prefers_body = self.prefers_body.load(Ordering::Relaxed);
        Credentials {
            id: self.client_id(),
            secret: self.settings.client_secret.as_ref().map(|it| it.reveal()),
            is_in_body: !at.supports(false) || (prefers_body && at.supports(true)),
        }
    }

    /// Sends one request. It follows no redirect, because it contains the secret.
    pub(super) async fn request_tokens(
        &self,
        credentials: Credentials<'_>,
        grant: Grant<'_>,
        at: &Metadata,
    ) -> Result<TokenResponse, Outage> {
        let mut head = Request::post(&at.token_endpoint)
            .header(CONTENT_TYPE, FORM)
            .header(ACCEPT, "application/json");
        let (mut fields, [own, verifier]) = match grant {
            Grant::Code(flow, code) => (
                vec![
                    ("grant_type", "authorization_code"),
                    ("code", code),
                    ("redirect_uri", flow.redirect_uri.as_str()),
                    ("code_verifier", flow.verifier.as_str()),
                ],
                [code, flow.verifier.as_str()],
            ),
            Grant::Refresh(token) => (
                vec![("grant_type", "refresh_token"), ("refresh_token", token)],
                [token, ""],
            ),
        };
        let id = credentials.id;
        match credentials.secret {
            Some(secret) if credentials.is_in_body => {
                fields.extend([("client_id", id), ("client_secret", secret)]);
            }
            Some(secret) => {
                // RFC 6749 section 2.3.1 encodes both parts first.
                let pair = [id, secret].map(percent::encode).join(":");
                head = head.header(AUTHORIZATION, basic_authorization(&pair));
            }
            None => fields.push(("client_id", id)),
        }
        let failed = |error| Outage::Request(at.token_endpoint.clone(), error);
        let response = (self.client).exchange_with_headers(head, form(&fields), RESPONSE_BYTES);
        let (head, body) = response.await.map_err(failed)?;
        let body: Value = serde_json::from_slice(&body.map_err(failed)?).unwrap_or_default();
        let secrets = [own, verifier, credentials.secret.unwrap_or_default()];
        let tokens = if head.status.is_success() && !body["error"].is_string() {
            Ok(body)
        } else {
            Err(ErrorResponse {
                status: head.status,
                error: loggable(&body["error"], &[]),
                description: loggable(&body["error_description"], &secrets),
            })
        };
        Ok(TokenResponse {
            tokens,
            clock_offset: clock_offset(&head.headers, SystemTime::now()),
        })
    }
}

impl Metadata {
    /// Returns whether a method is worth trying. Gitea lists none, and takes both.
    fn supports(&self, is_in_body: bool) -> bool {
        let method = if is_in_body {
            "client_secret_post"
        } else {
            "client_secret_basic"
        };
        let methods = &self.token_endpoint_auth_methods_supported;
        methods.is_empty() || methods.iter().any(|it| it == method)
    }
}

impl TokenResponse {
    fn unless_outage(self) -> Result<TokenResponse, Outage> {
        match self.tokens {
            Err(error) if error.is_outage() => Err(Outage::TokenEndpoint(error)),
            _ => Ok(self),
        }
    }
}

impl ErrorResponse {
    /// Auth0 answers a wrong secret with 401 and `access_denied`.
    pub fn is_about_client(&self) -> bool {
        !self.is_invalid_code()
            && (self.status == StatusCode::UNAUTHORIZED || CLIENT_ERRORS.contains(&&*self.error))
    }

    /// Gitea has `unauthorized_client` for both an unknown code and a wrong secret.
    fn is_invalid_code(&self) -> bool {
        self.error == "invalid_grant"
            || (self.error == "unauthorized_client"
                && self.description == "client is not authorized")
    }

    fn is_outage(&self) -> bool {
        self.error.is_empty()
            || self.status.is_server_error()
            || self.status == StatusCode::TOO_MANY_REQUESTS
    }
}

impl fmt::Display for ErrorResponse {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "HTTP status {}", self.status.as_u16())?;
        let texts = [&self.error, &self.description].into_iter();
        let mut texts = texts.filter(|text| !text.is_empty());
        texts.try_for_each(|text| write!(out, ": {text:?}"))
    }
}

/// Shortens a provider's text, and removes the secrets that it repeats.
fn loggable(text: &Value, secrets: &[&str]) -> String {
    // Entra ID appends IDs and the time, with which an outage would be logged at every request.
    let text = text.as_str().unwrap_or_default().split("Trace ID:").next();
    let mut text = text.unwrap_or_default().trim().to_owned();
    for secret in secrets.iter().filter(|it| it.len() >= MIN_SECRET_BYTES) {
        text = text.replace(secret, "...");
    }
    text.chars().take(DESCRIPTION_CHARACTERS).collect()
}
