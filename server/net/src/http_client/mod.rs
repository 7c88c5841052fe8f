//! The HTTP client for requests to other services: HTTP/1.1, or HTTP/2 over TLS, with time and size
//! limits.

mod connector;
pub mod document;
pub mod happy_eyeballs;
pub mod proxy;
pub mod streaming;
#[cfg(test)]
mod tests;

use std::io;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use axum::body::Body;
use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use bytes::Bytes;
use hyper::StatusCode;
use hyper::header::{HeaderValue, USER_AGENT};
use hyper::http::{request, response};
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::{Builder, Client};
use hyper_util::rt::{TokioExecutor, TokioTimer};
use meerkat_base::future::Fut;
use meerkat_base::percent;
use rustls::ClientConfig;

use crate::dns::is_public;
use crate::tls::{CaFileError, ServerVerifier, TrustedCas};
use connector::Connector;

/// The content type of a form body.
pub const FORM: &str = "application/x-www-form-urlencoded";
/// The maximum number of idle connections per host.
const MAX_IDLE_CONNECTIONS: usize = 32;
const MAX_RESPONSE_BYTES: usize = 1 << 20;
/// The idle time after which [`HttpClient::http2_only`] closes a connection.
const HTTP2_IDLE_TIMEOUT: Duration = Duration::from_hours(6);
/// Web application firewalls block requests without a User-Agent.
const PRODUCT: &str = "meerkat";

/// The body of a response, which can fail after its status has arrived.
pub type ResponseBody = Result<Bytes, HttpError>;

/// An HTTP client with a connection pool.
pub struct HttpClient {
    client: Client<HttpsConnector<Connector>, Body>,
    /// Replaces `client` for `https` URLs.
    http2: Option<Client<HttpsConnector<Connector>, Body>>,
    /// The timeout of a whole request, from the DNS lookup to the last byte of the response.
    timeout: Duration,
}

/// The addresses that a host name may resolve to. They are checked when connecting, since a second
/// lookup could return different ones.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum AddressPolicy {
    /// All addresses.
    Any,
    /// Only public addresses, for URLs from untrusted sources.
    Public,
}

/// The failure of an HTTP request, or of creating a client.
#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    /// The CA file cannot be used.
    #[error(transparent)]
    CaFile(#[from] CaFileError),
    /// Connecting failed, or the connection was lost.
    #[error("{0}")]
    Transport(String),
    /// The response was not complete within this time.
    #[error("no answer within {} s", .0.as_secs())]
    Timeout(Duration),
    /// The response status is not 2xx.
    #[error("HTTP status {0}")]
    Status(StatusCode),
}

impl HttpClient {
    /// Creates a client that trusts the CAs of a PEM file, or else the system's. `limit` is the
    /// request timeout.
    pub fn new(authorities: Option<&Path>, limit: Duration) -> Result<HttpClient, HttpError> {
        HttpClient::with_address_policy(AddressPolicy::Any, authorities, limit)
    }

    /// Like [`HttpClient::new`], but restricts the addresses that names may resolve to. The caller
    /// must check URLs that contain an IP address.
    pub fn with_address_policy(
        reach: AddressPolicy,
        authorities: Option<&Path>,
        limit: Duration,
    ) -> Result<HttpClient, HttpError> {
        let tls = HttpsConnectorBuilder::new()
            .with_tls_config(tls_config(authorities)?)
            .https_or_http();
        let connector = tls
            .enable_all_versions()
            .wrap_connector(Connector::new(reach, limit));
        Ok(HttpClient {
            client: builder(limit).build(connector),
            http2: None,
            timeout: limit,
        })
    }

    /// Like [`HttpClient::with_address_policy`], for services that penalise frequent reconnects,
    /// such as APNs. Concurrent requests to an `https` URL wait for one HTTP/2 connection, which
    /// stays open for hours. They fail if the service lacks HTTP/2. Requests to an `http` URL use
    /// HTTP/1.1.
    pub fn http2_only(
        reach: AddressPolicy,
        authorities: Option<&Path>,
        limit: Duration,
    ) -> Result<HttpClient, HttpError> {
        let tls = HttpsConnectorBuilder::new()
            .with_tls_config(tls_config(authorities)?)
            .https_or_http();
        let connector = tls
            .enable_http2()
            .wrap_connector(Connector::new(reach, limit));
        let http2 = builder(limit)
            .http2_only(true)
            .pool_idle_timeout(HTTP2_IDLE_TIMEOUT)
            .build(connector.clone());
        Ok(HttpClient {
            client: builder(limit).build(connector),
            http2: Some(http2),
            timeout: limit,
        })
    }

    /// Sends a request, and returns the body of a successful response.
    pub async fn send(&self, head: request::Builder, body: Bytes) -> Result<Bytes, HttpError> {
        let (status, body) = self.exchange(head, body, MAX_RESPONSE_BYTES).await?;
        if status.is_success() {
            body
        } else {
            Err(HttpError::Status(status))
        }
    }

    /// Sends a request without following redirects. Returns the status even if the body cannot be
    /// read or exceeds `answer_bytes`.
    pub async fn exchange(
        &self,
        head: request::Builder,
        body: Bytes,
        answer_bytes: usize,
    ) -> Result<(StatusCode, ResponseBody), HttpError> {
        let (head, body) = self.exchange_with_headers(head, body, answer_bytes).await?;
        Ok((head.status, body))
    }

    /// Like [`HttpClient::exchange`], with the response headers.
    pub fn exchange_with_headers(
        &self,
        head: request::Builder,
        body: Bytes,
        answer_bytes: usize,
    ) -> Fut<'_, Result<(response::Parts, ResponseBody), HttpError>> {
        Box::pin(async move {
            let mut request = head.body(Body::from(body)).map_err(transport)?;
            request
                .headers_mut()
                .entry(USER_AGENT)
                .or_insert(HeaderValue::from_static(PRODUCT));
            let is_https = request.uri().scheme_str() == Some("https");
            let client = self
                .http2
                .as_ref()
                .filter(|_| is_https)
                .unwrap_or(&self.client);
            let exchange = async {
                let (head, body) = client
                    .request(request)
                    .await
                    .map_err(transport)?
                    .into_parts();
                let body = axum::body::to_bytes(Body::new(body), answer_bytes)
                    .await
                    .map_err(transport);
                Ok((head, body))
            };
            tokio::time::timeout(self.timeout, exchange)
                .await
                .map_err(|_| HttpError::Timeout(self.timeout))?
        })
    }
}

fn builder(limit: Duration) -> Builder {
    let mut builder = Client::builder(TokioExecutor::new());
    builder
        .timer(TokioTimer::new())
        .pool_timer(TokioTimer::new())
        .pool_max_idle_per_host(MAX_IDLE_CONNECTIONS)
        // All requests to a host share one HTTP/2 connection, so a dead one must be detected.
        .http2_keep_alive_interval(limit / 2)
        .http2_keep_alive_timeout(limit);
    builder
}

impl AddressPolicy {
    /// Resolves a host to its permitted addresses. Fails with `PermissionDenied` if it has none.
    pub async fn addresses(self, host: &str) -> io::Result<Vec<SocketAddr>> {
        let found = tokio::net::lookup_host((host.trim_matches(['[', ']']), 0)).await?;
        let allowed: Vec<_> = found
            .filter(|address| self == AddressPolicy::Any || is_public(address.ip()))
            .collect();
        if allowed.is_empty() {
            Err(io::Error::new(
                io::ErrorKind::PermissionDenied,
                "the host has no public address",
            ))
        } else {
            Ok(allowed)
        }
    }
}

/// Builds a TLS configuration that trusts the CAs of a PEM file, or else the system's. A server may
/// also present a certificate of that file as its own.
pub fn tls_config(authorities: Option<&Path>) -> Result<ClientConfig, HttpError> {
    let own = authorities.map(TrustedCas::read).transpose()?;
    ServerVerifier::new(own).into_config().map_err(transport)
}

/// Returns the value of an `Authorization` header for `USER:PASSWORD` (RFC 7617).
pub fn basic_authorization(credentials: &str) -> String {
    format!("Basic {}", BASE64.encode(credentials))
}

/// Encodes a body of the type [`FORM`].
pub fn form(fields: &[(&str, &str)]) -> Bytes {
    fields
        .iter()
        .map(|(name, value)| format!("{name}={}", percent::encode(value)))
        .collect::<Vec<_>>()
        .join("&")
        .into()
}

/// Keeps only the innermost cause, since the outer errors are generic, such as "client error".
fn transport(error: impl std::error::Error) -> HttpError {
    let cause = std::iter::successors(error.source(), |cause| cause.source()).last();
    HttpError::Transport(cause.map_or_else(|| error.to_string(), ToString::to_string))
}
