//! HTTP for clients: uploads (XEP-0363) and host-meta (XEP-0156), on ports of its own.
//!
//! ```text
//! listener -> admission -> PROXY header -> TLS where it comes first -> requests, one after the other
//! ```
//!
//! What `/metrics` and health checks ask is another port's (`telemetry/http.rs`).

mod answer;
mod connection;
mod download;
mod host_meta;
mod range;
mod upload;

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::watch;

use crate::config::{Config, HttpListener, HttpTls};
use crate::streams::admission::Admission;
use crate::streams::listener::Arrival;
use crate::telemetry::metrics::Metrics;
use crate::tls::Tls;
use crate::uploads::Uploads;
use connection::Bounded;

/// A request's line and headers, in bytes and in number.
const HEADER_BYTES: usize = 16 << 10;
const HEADERS: usize = 64;
/// A handshake may take so long.
const HANDSHAKE_TIME: Duration = Duration::from_secs(15);

/// What every HTTP connection needs.
pub struct Http {
    tls: Arc<Tls>,
    /// Apart from that of client streams: a crowd here takes no place there.
    admission: Admission,
    metrics: Arc<Metrics>,
    router: Router,
    /// The server ends: what is still going on then is cut off.
    cut: watch::Sender<bool>,
}

impl Http {
    pub fn new(uploads: Arc<Uploads>, tls: Arc<Tls>, config: &Config, metrics: Arc<Metrics>) -> Arc<Http> {
        let router = host_meta::router(config);
        let router = match config.modules.upload.enabled {
            true => router.merge(upload::router(uploads)),
            false => router,
        };
        let (cut, _) = watch::channel(false);
        Arc::new(Http { tls, admission: Admission::new(config), metrics, router, cut })
    }

    pub fn reload(&self, config: &Config) {
        self.admission.reload(config);
    }

    pub fn connections(&self) -> u64 {
        self.admission.connections()
    }

    /// Ends every connection, also in the middle of an answer or of an upload, of which nothing is left then.
    pub fn cut_off(&self) {
        self.cut.send_replace(true);
    }

    /// Serves an accepted connection until it ends.
    pub async fn serve(
        self: Arc<Self>,
        arrival: Arrival,
        settings: Arc<HttpListener>,
        stopping: watch::Receiver<bool>,
    ) {
        let Some((stream, peer, _permit)) = arrival.admit(&self.admission, &self.metrics).await else {
            return;
        };
        let silence = Duration::from_secs(settings.idle_seconds.into());
        let served = match settings.tls {
            HttpTls::None => self.converse(stream, silence, stopping).await,
            HttpTls::Direct => match self.tls.accept_https(stream, HANDSHAKE_TIME).await {
                Ok(stream) => self.converse(stream, silence, stopping).await,
                Err(error) => return tracing::debug!(%peer, %error, "no TLS"),
            },
        };
        if let Err(error) = served {
            tracing::debug!(%peer, %error, "an HTTP connection broke");
        }
    }

    /// Requests and answers, until either side has enough.
    async fn converse(
        &self,
        stream: impl AsyncRead + AsyncWrite + Unpin,
        silence: Duration,
        mut stopping: watch::Receiver<bool>,
    ) -> hyper::Result<()> {
        let service = TowerToHyperService::new(self.router.clone());
        let (stream, service) = Bounded::new(stream, silence, service);
        let connection = hyper::server::conn::http1::Builder::new()
            .timer(TokioTimer::new())
            // The connection itself has this bound.
            .header_read_timeout(None)
            .max_buf_size(HEADER_BYTES)
            .max_headers(HEADERS)
            .serve_connection(TokioIo::new(stream), service);
        let mut connection = std::pin::pin!(connection);
        tokio::select! {
            ended = &mut connection => return ended,
            _ = stopping.wait_for(|stopping| *stopping) => {}
        }
        // The request that is being answered is the last one.
        connection.as_mut().graceful_shutdown();
        let mut cut = self.cut.subscribe();
        tokio::select! {
            ended = connection => ended,
            _ = cut.wait_for(|cut| *cut) => Ok(()),
        }
    }
}
