//! HTTP for clients: uploads (XEP-0363), host-meta (XEP-0156), WebSocket, BOSH and pages, on ports of its own.
//!
//! ```text
//! listener -> admission -> PROXY header -> TLS where it comes first -> requests, one after the other
//! ```
//!
//! What `/metrics` and health checks ask is another port's (`telemetry/http.rs`).

mod acme;
mod bosh;
mod caller;
mod connection;
mod download;
mod host_meta;
mod pages;
pub mod probe;
mod range;
mod response;
mod upload;
mod websocket;

use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use axum::Router;
use axum::http::uri::Authority;
use axum::routing::{any, get};
use hyper::Request;
use hyper::body::Incoming;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use meerkat_config::{Config, HttpListener, HttpTls};
use meerkat_net::socket::Socket;
use meerkat_services::acme::Acme;
use meerkat_services::uploads::Uploads;
use meerkat_telemetry::metrics::Metrics;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::watch;
use tokio_rustls::server::TlsStream;

use crate::admission::Admission;
use crate::c2s::{C2s, WebPeer};
use crate::listener::Arrival;
use caller::Caller;
use connection::Bounded;
pub use pages::web_client_folder;
pub use response::NO_SCRIPTS;

/// A request's line and headers, in bytes and in number.
const HEADER_BYTES: usize = 16 << 10;
const HEADERS: usize = 64;
/// A handshake may take so long.
const HANDSHAKE_TIME: Duration = Duration::from_secs(15);

/// What every HTTP connection needs.
pub struct Http {
    c2s: Arc<C2s>,
    /// Apart from that of client streams: a crowd here takes no place there.
    admission: Admission,
    metrics: Arc<Metrics>,
    router: Router,
    /// For listeners with `redirect`.
    redirecting_router: Router,
    /// The server ends: what is still going on then is cut off.
    cut: watch::Sender<bool>,
}

/// The things that requests are answered from.
struct Site {
    acme: Arc<Acme>,
    c2s: Arc<C2s>,
    uploads: Arc<Uploads>,
    config: Arc<ArcSwap<Config>>,
}

impl Http {
    pub fn new(
        uploads: Arc<Uploads>,
        c2s: Arc<C2s>,
        acme: Arc<Acme>,
        live: Arc<ArcSwap<Config>>,
        metrics: Arc<Metrics>,
    ) -> Arc<Http> {
        let config = &live.load_full();
        let mut router = host_meta::router()
            .merge(pages::router(config))
            .merge(probe::router());
        let on = &config.modules;
        for (enabled, path, handler) in [
            (
                on.websocket.enabled,
                websocket::PATH,
                get(websocket::upgrade),
            ),
            (on.bosh.enabled, bosh::PATH, any(bosh::answer)),
        ] {
            if enabled {
                router = router
                    .route(&format!("{path}/"), handler.clone())
                    .route(path, handler);
            }
        }
        let site = Arc::new(Site {
            acme,
            c2s: c2s.clone(),
            uploads: uploads.clone(),
            config: live,
        });
        let router = router.merge(acme::router()).with_state(site.clone());
        let redirecting_router = acme::redirecting_router().with_state(site);
        let router = match config.modules.upload.enabled {
            true => router.merge(upload::router(uploads)),
            false => router,
        };
        let (cut, _) = watch::channel(false);
        Arc::new(Http {
            c2s,
            admission: Admission::new(config),
            metrics,
            router,
            redirecting_router,
            cut,
        })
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
        let Some((stream, peer, permit)) = arrival
            .admit_behind(&settings.trusted_proxies, &self.admission, &self.metrics)
            .await
        else {
            return;
        };
        let caller = |tls| {
            Arc::new(Caller {
                peer: WebPeer { address: peer, tls },
                listener: settings.clone(),
                permit: Some(permit).into(),
                upgraded: None.into(),
            })
        };
        let served = match settings.tls {
            HttpTls::None => {
                self.converse(stream, caller(None), Socket::Plain, stopping)
                    .await
            }
            HttpTls::Direct => match self.c2s.tls.accept_https(stream, HANDSHAKE_TIME).await {
                Ok((stream, info)) => {
                    let socket = |stream: TlsStream<_>| {
                        let (stream, connection) = stream.into_inner();
                        Socket::tls(stream, connection)
                    };
                    self.converse(stream, caller(Some(info)), socket, stopping)
                        .await
                }
                Err(error) => return tracing::debug!(%peer, %error, "no TLS"),
            },
        };
        if let Err(error) = served {
            tracing::debug!(%peer, %error, "an HTTP connection broke");
        }
    }

    /// Requests and answers, until either side has enough or it becomes a WebSocket.
    async fn converse<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
        caller: Arc<Caller>,
        socket: fn(S) -> Socket,
        mut stopping: watch::Receiver<bool>,
    ) -> hyper::Result<()> {
        let router = if caller.listener.redirect {
            &self.redirecting_router
        } else {
            &self.router
        };
        let (routes, asker) = (TowerToHyperService::new(router.clone()), caller.clone());
        let service = service_fn(move |mut request: Request<Incoming>| {
            request.extensions_mut().insert(asker.clone());
            routes.call(request)
        });
        let (stream, service) = Bounded::new(
            stream,
            Duration::from_secs(caller.listener.idle_seconds.into()),
            service,
        );
        let mut connection = hyper::server::conn::http1::Builder::new()
            .timer(TokioTimer::new())
            // The connection itself has this bound.
            .header_read_timeout(None)
            .max_buf_size(HEADER_BYTES)
            .max_headers(HEADERS)
            .serve_connection(TokioIo::new(stream), service);
        let ended = tokio::select! {
            ended = &mut connection => Some(ended),
            _ = stopping.wait_for(|stopping| *stopping) => None,
        };
        if let Some(ended) = ended {
            let (parts, upgraded) = (
                connection.into_parts(),
                caller
                    .upgraded
                    .lock()
                    .take()
                    .zip(caller.permit.lock().take()),
            );
            // RFC 6455 section 4.1: a client sends nothing before it has the answer.
            if let Some((client, permit)) =
                upgraded.filter(|_| ended.is_ok() && parts.read_buf.is_empty())
            {
                self.c2s.serve_websocket(
                    socket(parts.io.into_inner().into_inner()),
                    client,
                    permit,
                );
            }
            return ended;
        }
        // The request that is being answered is the last one.
        std::pin::Pin::new(&mut connection).graceful_shutdown();
        let mut cut = self.cut.subscribe();
        tokio::select! {
            ended = connection => ended,
            _ = cut.wait_for(|cut| *cut) => Ok(()),
        }
    }
}

/// The served domain that a host is, or is nearest below; else the first.
fn domain_of(host: Option<Authority>, config: &Config) -> &str {
    let name = host
        .and_then(|host| xmpp_core::jid::prepare_domain(host.host()).ok())
        .unwrap_or_default();
    let above = config
        .general
        .hosts
        .iter()
        .filter(|domain| domain.as_str() == name || domain.is_above(&name));
    above
        .max_by_key(|domain| domain.len())
        .or(config.general.hosts.first())
        .map_or("", |domain| domain.as_str())
}
