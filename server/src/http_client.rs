//! Requests of the server's own to other services: HTTP/1.1, or under TLS HTTP/2, bounded in time and size.

use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use axum::body::Body;
use bytes::Bytes;
use hyper::StatusCode;
use hyper::http::request;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::rt::{TokioExecutor, TokioTimer};
use rustls::ClientConfig;

use crate::dns::is_public;
use crate::percent;
use crate::storage::Fut;

pub const FORM: &str = "application/x-www-form-urlencoded";
/// Idle connections that are kept to one host.
const KEPT_CONNECTIONS: usize = 32;
const LARGEST_ANSWER_BYTES: usize = 1 << 20;

/// Keeps its connections open between requests.
pub struct HttpClient {
    client: Client<HttpsConnector<HttpConnector<Reach>>, Body>,
    /// For a whole request, from its name's lookup to the last byte of its answer.
    limit: Duration,
}

/// The addresses that a name may lead to. They are checked where they are connected to: a second lookup might give others.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Reach {
    Any,
    Public,
}

#[derive(Debug)]
pub enum HttpError {
    /// The file of certificate authorities cannot be used.
    Authorities { file: PathBuf, why: String },
    /// No connection was made, or it broke.
    Transport(String),
    /// No whole answer came in this time.
    Timeout(Duration),
    /// The answer is no success.
    Status(StatusCode),
}

impl HttpClient {
    /// Trusts the authorities of a PEM file, or else the system's.
    pub fn new(authorities: Option<&Path>, limit: Duration) -> Result<HttpClient, HttpError> {
        HttpClient::reaching(Reach::Any, authorities, limit)
    }

    /// A URL with an address in place of a name is for the caller to check.
    pub fn reaching(
        reach: Reach,
        authorities: Option<&Path>,
        limit: Duration,
    ) -> Result<HttpClient, HttpError> {
        let mut tcp = HttpConnector::new_with_resolver(reach);
        tcp.enforce_http(false);
        tcp.set_nodelay(true);
        let connector =
            HttpsConnectorBuilder::new().with_tls_config(tls_config(authorities)?).https_or_http();
        let client = Client::builder(TokioExecutor::new())
            .timer(TokioTimer::new())
            .pool_timer(TokioTimer::new())
            .pool_max_idle_per_host(KEPT_CONNECTIONS)
            // All requests to a host share one connection of HTTP/2, also one that has died in silence.
            .http2_keep_alive_interval(limit / 2)
            .http2_keep_alive_timeout(limit)
            .build(connector.enable_all_versions().wrap_connector(tcp));
        Ok(HttpClient { client, limit })
    }

    /// Gives the body of a successful answer.
    pub async fn send(&self, head: request::Builder, body: Bytes) -> Result<Bytes, HttpError> {
        let (status, body) = self.exchange(head, body, LARGEST_ANSWER_BYTES).await?;
        if status.is_success() { body } else { Err(HttpError::Status(status)) }
    }

    /// No redirect is followed. The status counts also where the body cannot be read.
    pub async fn exchange(
        &self,
        head: request::Builder,
        body: Bytes,
        answer_bytes: usize,
    ) -> Result<(StatusCode, Result<Bytes, HttpError>), HttpError> {
        let request = head.body(Body::from(body)).map_err(transport)?;
        let exchange = async {
            let answer = self.client.request(request).await.map_err(transport)?;
            Ok((
                answer.status(),
                axum::body::to_bytes(Body::new(answer.into_body()), answer_bytes).await.map_err(transport),
            ))
        };
        tokio::time::timeout(self.limit, exchange).await.map_err(|_| HttpError::Timeout(self.limit))?
    }
}

impl tower_service::Service<Name> for Reach {
    type Response = std::vec::IntoIter<SocketAddr>;
    type Error = io::Error;
    type Future = Fut<'static, io::Result<Self::Response>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, name: Name) -> Self::Future {
        let reach = *self;
        Box::pin(async move { reach.addresses(name.as_str()).await.map(Vec::into_iter) })
    }
}

impl Reach {
    /// `PermissionDenied`: it has none that may be called.
    pub async fn addresses(self, host: &str) -> io::Result<Vec<SocketAddr>> {
        let found = tokio::net::lookup_host((host.trim_matches(['[', ']']), 0)).await?;
        let allowed: Vec<_> = found.filter(|address| self == Reach::Any || is_public(address.ip())).collect();
        if allowed.is_empty() {
            Err(io::Error::new(io::ErrorKind::PermissionDenied, "the host has no public address"))
        } else {
            Ok(allowed)
        }
    }
}

/// Trusts the authorities of a PEM file, or else the system's.
pub fn tls_config(authorities: Option<&Path>) -> Result<ClientConfig, HttpError> {
    let roots = match authorities {
        Some(file) => {
            crate::tls::read_roots(file).map_err(|why| HttpError::Authorities { file: file.into(), why })?
        }
        None => crate::tls::system_roots(),
    };
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let tls = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
    Ok(tls.map_err(transport)?.with_root_certificates(roots).with_no_client_auth())
}

/// A body of the type [`FORM`].
pub fn form(fields: &[(&str, &str)]) -> Bytes {
    fields
        .iter()
        .map(|(name, value)| format!("{name}={}", percent::encode(value)))
        .collect::<Vec<_>>()
        .join("&")
        .into()
}

/// Only the innermost cause says what happened: the outer ones are "client error" and the like.
fn transport(error: impl std::error::Error) -> HttpError {
    let cause = std::iter::successors(error.source(), |cause| cause.source()).last();
    HttpError::Transport(cause.map_or_else(|| error.to_string(), ToString::to_string))
}

impl fmt::Display for HttpError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            HttpError::Authorities { file, why } => write!(f, "{}: {why}", file.display()),
            HttpError::Transport(why) => f.write_str(why),
            HttpError::Timeout(limit) => write!(f, "no answer within {} s", limit.as_secs()),
            HttpError::Status(status) => write!(f, "the answer is {status}"),
        }
    }
}

impl std::error::Error for HttpError {}
