//! The client credentials grant of OAuth 2.0 (RFC 6749 section 4.4).

use std::time::{Duration, SystemTime};

use bytes::Bytes;
use hyper::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use hyper::{Request, StatusCode};
use meerkat_base::percent;
use meerkat_config::{KafkaOauth, Secret};
use meerkat_net::http_client::{FORM, HttpClient, HttpError, basic_authorization, form};
use serde_json::Value;

use super::token::{TOKEN_LIMIT, Token, TokenError, is_token, jwt_expiry};

const RESPONSE_MAX_BYTES: usize = 64 << 10;
/// The assumed lifetime of a token that states none.
const DEFAULT_LIFETIME: Duration = Duration::from_mins(5);
/// A token that the brokers no longer accept, as after a key rotation, is replaced within this
/// time.
const MAX_LIFETIME: Duration = Duration::from_hours(1);
const ERROR_CODE_MAX_BYTES: usize = 64;

/// The reason why the token endpoint supplied no token.
#[derive(Debug, thiserror::Error)]
pub enum EndpointError {
    /// The CA certificates cannot be used.
    #[error("{0} (storage.kafka.oauth.ca)")]
    Ca(#[source] HttpError),
    /// The request failed.
    #[error(transparent)]
    Http(#[from] HttpError),
    /// The endpoint returned an error response (section 5.2). Its description is left out, because
    /// some providers quote the request in it.
    #[error(
        "the response is {status}{}",
        .code.as_ref().map_or_default(|code| format!(" ({code})"))
    )]
    Rejected {
        status: StatusCode,
        code: Option<String>,
    },
    /// The response has no usable token.
    #[error("the response has no access_token")]
    NoToken,
    /// The token has no lifetime left.
    #[error("the token has expired; check this machine's clock")]
    Expired,
}

pub struct Endpoint {
    pub url: String,
    client: HttpClient,
    authorization: String,
    body: Bytes,
}

impl Endpoint {
    pub fn new(settings: &KafkaOauth) -> Result<Endpoint, TokenError> {
        let url = settings
            .token_url
            .as_ref()
            .map_or_default(ToString::to_string);
        let client = HttpClient::new(settings.ca.as_deref(), TOKEN_LIMIT).map_err(|error| {
            TokenError::Endpoint {
                url: url.clone(),
                source: EndpointError::Ca(error),
            }
        })?;
        // Section 2.3.1: both parts are form-encoded before they are joined.
        let secret = settings.client_secret.as_ref().map_or("", Secret::reveal);
        let basic = format!(
            "{}:{}",
            percent::encode(&settings.client_id),
            percent::encode(secret)
        );
        let mut fields = vec![("grant_type", "client_credentials")];
        fields.extend(settings.scope.as_deref().map(|scope| ("scope", scope)));
        fields.extend(
            settings
                .audience
                .as_deref()
                .map(|audience| ("audience", audience)),
        );
        let authorization = basic_authorization(&basic);
        Ok(Endpoint {
            url,
            client,
            authorization,
            body: form(&fields),
        })
    }

    pub async fn token(&self) -> Result<Token, TokenError> {
        self.request().await.map_err(|source| TokenError::Endpoint {
            url: self.url.clone(),
            source,
        })
    }

    async fn request(&self) -> Result<Token, EndpointError> {
        let head =
            Request::post(self.url.as_str()).header(AUTHORIZATION, self.authorization.as_str());
        let head = head
            .header(CONTENT_TYPE, FORM)
            .header(ACCEPT, "application/json");
        let requested = SystemTime::now();
        let exchange = Box::pin(
            self.client
                .exchange(head, self.body.clone(), RESPONSE_MAX_BYTES),
        );
        let (status, body) = exchange.await?;
        let response: Value = serde_json::from_slice(&body?).unwrap_or_default();
        if !status.is_success() {
            let code = response["error"].as_str();
            let code = code.filter(|code| code.len() <= ERROR_CODE_MAX_BYTES && is_token(code));
            return Err(EndpointError::Rejected {
                status,
                code: code.map(str::to_owned),
            });
        }
        let value = response["access_token"]
            .as_str()
            .filter(|value| is_token(value));
        let value = value.ok_or(EndpointError::NoToken)?;
        // Microsoft Entra ID sends the number as a string.
        let expires_in = &response["expires_in"];
        let seconds = expires_in
            .as_u64()
            .or_else(|| expires_in.as_str()?.parse().ok());
        let claimed =
            || jwt_expiry(value).map(|expiry| expiry.duration_since(requested).unwrap_or_default());
        let lifetime = seconds
            .map(Duration::from_secs)
            .or_else(claimed)
            .unwrap_or(DEFAULT_LIFETIME);
        if lifetime.is_zero() {
            return Err(EndpointError::Expired);
        }
        Ok(Token {
            value: value.to_owned(),
            expires: requested + lifetime.min(MAX_LIFETIME),
        })
    }
}
