//! Requests of the server's own to other services: HTTP/1.1 with or without TLS, bounded in time and size.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use bytes::Bytes;
use hyper::StatusCode;
use hyper::http::request;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use rustls::ClientConfig;

const LARGEST_ANSWER_BYTES: usize = 1 << 20;

/// Keeps its connections open between requests.
pub struct HttpClient {
    client: Client<HttpsConnector<HttpConnector>, Body>,
    /// For a whole request, from its name's lookup to the last byte of its answer.
    limit: Duration,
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
        let roots = match authorities {
            Some(file) => crate::tls::read_roots(file)
                .map_err(|why| HttpError::Authorities { file: file.into(), why })?,
            None => crate::tls::system_roots(),
        };
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let tls = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let tls = tls.map_err(transport)?.with_root_certificates(roots).with_no_client_auth();
        let connector =
            HttpsConnectorBuilder::new().with_tls_config(tls).https_or_http().enable_http1().build();
        Ok(HttpClient { client: Client::builder(TokioExecutor::new()).build(connector), limit })
    }

    /// Gives the body of a successful answer.
    pub async fn send(&self, head: request::Builder, body: Bytes) -> Result<Bytes, HttpError> {
        let request = head.body(Body::from(body)).map_err(transport)?;
        let exchange = async {
            let answer = self.client.request(request).await.map_err(transport)?;
            if !answer.status().is_success() {
                return Err(HttpError::Status(answer.status()));
            }
            axum::body::to_bytes(Body::new(answer.into_body()), LARGEST_ANSWER_BYTES).await.map_err(transport)
        };
        tokio::time::timeout(self.limit, exchange).await.map_err(|_| HttpError::Timeout(self.limit))?
    }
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
