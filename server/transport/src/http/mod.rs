//! The HTTP listeners for clients: uploads (XEP-0363), host-meta (XEP-0156), WebSocket, BOSH and
//! web pages.
//!
//! ```text
//! listener -> admission -> PROXY header -> direct TLS, if configured -> sequential requests
//! ```
//!
//! `/metrics` and the health checks are served on a separate port (`telemetry/src/http.rs`).

mod acme;
mod bosh;
mod caller;
mod connection;
mod download;
mod host_meta;
mod pages;
pub mod probe;
mod protection;
mod range;
mod response;
mod upload;
mod websocket;

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use arc_swap::ArcSwap;
use axum::Router;
use axum::http::uri::Authority;
use axum::middleware::from_fn_with_state;
use axum::routing::{MethodRouter, any, get};
use hyper::Request;
use hyper::body::Incoming;
use hyper::service::{Service, service_fn};
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use meerkat_base::future::Fut;
use meerkat_config::{Config, HttpListener, HttpTls, UrlPath};
use meerkat_net::socket::Socket;
use meerkat_net::tls::PendingHandshake;
use meerkat_services::acme::Acme;
use meerkat_services::uploads::Uploads;
use meerkat_telemetry::metrics::Metrics;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::watch;
use tokio_rustls::server::TlsStream;

use crate::admission::{Admission, Permit};
use crate::c2s::C2s;
use crate::listener::AcceptedConnection;
use caller::Caller;
pub use caller::client_address;
use connection::TimeoutStream;
pub use pages::admin::{AdminBackend, SiteAdministrator};
pub use pages::{web_client_dir, web_client_page};
pub use protection::{Protection, may_carry_admin_credentials};

/// Limits for a request head: its size in bytes, and its number of headers.
const HEADER_BYTES: usize = 16 << 10;
const HEADERS: usize = 64;
/// Timeout for the TLS handshake.
pub(crate) const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(15);

/// The state that all HTTP connections share.
pub struct Http {
    c2s: Arc<C2s>,
    /// Separate from c2s admission, so that HTTP connections cannot use up the slots of clients.
    admission: Admission,
    /// Separate again, so that the public can lock out neither administrators nor backends.
    admin_admission: Admission,
    /// For the connections of shared ports, until their protocol is known.
    unidentified_admission: Admission,
    metrics: Arc<Metrics>,
    site: Arc<Site>,
    router: Router,
    /// The routes for listeners with `redirect`.
    redirecting_router: Router,
    /// Set at the end of shutdown, to abort the requests that are still in progress.
    cut: watch::Sender<bool>,
}

/// The state that request handlers use.
struct Site {
    acme: Arc<Acme>,
    c2s: Arc<C2s>,
    uploads: Arc<Uploads>,
    config: Arc<ArcSwap<Config>>,
    /// The reference is weak, because the backend holds the node.
    admin_backend: OnceLock<Weak<dyn AdminBackend>>,
}

impl Site {
    /// Returns the admin commands, unless the server is still starting.
    fn admin_backend(&self) -> Option<Arc<dyn AdminBackend>> {
        self.admin_backend.get()?.upgrade()
    }
}

impl Http {
    /// Builds the routes of the modules that are enabled at startup.
    pub fn new(
        uploads: Arc<Uploads>,
        c2s: Arc<C2s>,
        acme: Arc<Acme>,
        live: Arc<ArcSwap<Config>>,
        metrics: Arc<Metrics>,
    ) -> Arc<Http> {
        let config = &live.load_full();
        let site = Arc::new(Site {
            acme,
            c2s: c2s.clone(),
            uploads: uploads.clone(),
            config: live,
            admin_backend: OnceLock::new(),
        });
        let guard = from_fn_with_state(site.clone(), protection::guard_pages);
        let mut router = host_meta::router()
            .merge(pages::router(config).route_layer(guard))
            .merge(probe::router());
        let on = &config.modules;
        if on.websocket.enabled {
            let handler = get(websocket::upgrade);
            router = router.merge(endpoint(
                websocket::PATH,
                &on.websocket.extra_paths,
                handler,
            ));
        }
        if on.bosh.enabled {
            router = router.merge(endpoint(
                bosh::PATH,
                &on.bosh.extra_paths,
                any(bosh::answer),
            ));
        }
        let router = router.merge(acme::router()).with_state(site.clone());
        let redirecting_router = acme::redirecting_router().with_state(site.clone());
        let router = if config.modules.upload.enabled {
            router.merge(upload::router(uploads))
        } else {
            router
        };
        let (cut, _) = watch::channel(false);
        Arc::new(Http {
            c2s,
            admission: Admission::new(config),
            admin_admission: Admission::new(config),
            unidentified_admission: Admission::new(config),
            metrics,
            site,
            router,
            redirecting_router,
            cut,
        })
    }

    /// Gives the pages access to the admin commands, for as long as the caller keeps `backend`.
    pub fn set_admin_backend(&self, backend: &Arc<dyn AdminBackend>) {
        let _ = self.site.admin_backend.set(Arc::downgrade(backend));
    }

    /// Applies new connection limits. The routes do not change.
    pub fn reload(&self, config: &Config) {
        self.admission.reload(config);
        self.admin_admission.reload(config);
        self.unidentified_admission.reload(config);
    }

    pub(crate) fn admission(&self) -> &Admission {
        &self.admission
    }

    pub(crate) fn unidentified_admission(&self) -> &Admission {
        &self.unidentified_admission
    }

    /// Returns the limits on the connections and failed logins of the admin listeners.
    pub fn admin_admission(&self) -> &Admission {
        &self.admin_admission
    }

    /// Returns the number of open HTTP connections, apart from those that carry XMPP.
    pub fn connections(&self) -> u64 {
        self.admission.connections() + self.admin_admission.connections()
    }

    /// Closes every connection, even during a response or an upload. A partial upload is discarded.
    pub fn abort_connections(&self) {
        self.cut.send_replace(true);
    }

    /// Serves an accepted connection until it ends.
    pub fn serve(
        self: Arc<Self>,
        arrival: AcceptedConnection,
        settings: Arc<HttpListener>,
        stopping: watch::Receiver<bool>,
    ) -> Fut<'static, ()> {
        Box::pin(async move {
            let router = if settings.redirect {
                &self.redirecting_router
            } else {
                &self.router
            };
            self.serve_routes(arrival, settings, &self.admission, router, stopping)
                .await;
        })
    }

    /// Serves a connection of an admin listener, which has its own routes.
    pub fn serve_admin(
        self: Arc<Self>,
        arrival: AcceptedConnection,
        settings: Arc<HttpListener>,
        router: Router,
        stopping: watch::Receiver<bool>,
    ) -> Fut<'static, ()> {
        Box::pin(async move {
            self.serve_routes(arrival, settings, &self.admin_admission, &router, stopping)
                .await;
        })
    }

    async fn serve_routes(
        &self,
        arrival: AcceptedConnection,
        settings: Arc<HttpListener>,
        admission: &Admission,
        router: &Router,
        stopping: watch::Receiver<bool>,
    ) {
        let Some((stream, peer, permit)) = arrival
            .admit_with_proxies(&settings.trusted_proxies, admission, &self.metrics)
            .await
        else {
            return;
        };
        if settings.tls == HttpTls::Direct {
            return self
                .serve_https(stream.into(), peer, permit, settings, router, stopping)
                .await;
        }
        let caller = Caller::new(peer, None, settings, permit);
        let served = self.serve_requests(stream, caller, router, Socket::Plain, stopping);
        if let Err(error) = served.await {
            tracing::debug!(%peer, %error, "HTTP connection failed");
        }
    }

    /// Serves an admitted connection of a port that is shared with XMPP clients.
    pub(crate) async fn serve_shared(
        &self,
        handshake: PendingHandshake,
        peer: SocketAddr,
        permit: Permit,
        settings: Arc<HttpListener>,
        stopping: watch::Receiver<bool>,
    ) {
        self.serve_https(handshake, peer, permit, settings, &self.router, stopping)
            .await;
    }

    async fn serve_https(
        &self,
        handshake: PendingHandshake,
        peer: SocketAddr,
        permit: Permit,
        settings: Arc<HttpListener>,
        router: &Router,
        stopping: watch::Receiver<bool>,
    ) {
        let (stream, info) = match self
            .c2s
            .tls
            .accept_https(handshake, HANDSHAKE_TIMEOUT)
            .await
        {
            Ok(accepted) => accepted,
            Err(error) => return tracing::debug!(%peer, %error, "the TLS handshake failed"),
        };
        let socket = |stream: TlsStream<_>| {
            let (stream, connection) = stream.into_inner();
            Socket::tls(stream, connection)
        };
        let caller = Caller::new(peer, Some(info), settings, permit);
        let served = self.serve_requests(stream, caller, router, socket, stopping);
        if let Err(error) = served.await {
            tracing::debug!(%peer, %error, "HTTP connection failed");
        }
    }

    /// Serves requests until either side closes the connection or it is upgraded to a WebSocket.
    async fn serve_requests<S: AsyncRead + AsyncWrite + Unpin>(
        &self,
        stream: S,
        caller: Arc<Caller>,
        router: &Router,
        socket: fn(S) -> Socket,
        mut stopping: watch::Receiver<bool>,
    ) -> hyper::Result<()> {
        let routes = TowerToHyperService::new(router.clone());
        let requester = caller.clone();
        let service = service_fn(move |mut request: Request<Incoming>| {
            request.extensions_mut().insert(requester.clone());
            routes.call(request)
        });
        let (stream, service) = TimeoutStream::new(
            stream,
            Duration::from_secs(caller.listener.idle_seconds.into()),
            service,
        );
        let mut connection = hyper::server::conn::http1::Builder::new()
            .timer(TokioTimer::new())
            // `TimeoutStream` enforces this timeout.
            .header_read_timeout(None)
            .max_buf_size(HEADER_BYTES)
            .max_headers(HEADERS)
            .serve_connection(TokioIo::new(stream), service);
        let ended = tokio::select! {
            ended = &mut connection => Some(ended),
            _ = stopping.wait_for(|stopping| *stopping) => None,
        };
        if let Some(ended) = ended {
            let parts = connection.into_parts();
            let upgraded = caller
                .upgraded
                .lock()
                .take()
                .zip(caller.permit.lock().take());
            // RFC 6455 section 4.1: a client must not send data before it has received the
            // response.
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
        // Finish the current request, and accept no further ones.
        std::pin::Pin::new(&mut connection).graceful_shutdown();
        let mut cut = self.cut.subscribe();
        tokio::select! {
            ended = connection => ended,
            _ = cut.wait_for(|cut| *cut) => Ok(()),
        }
    }
}

/// Routes each path to `handler`, with and without a final slash.
fn endpoint(
    path: &str,
    extra_paths: &[UrlPath],
    handler: MethodRouter<Arc<Site>>,
) -> Router<Arc<Site>> {
    let paths: BTreeSet<&str> = extra_paths
        .iter()
        .map(UrlPath::as_str)
        .chain([path])
        .collect();
    paths.into_iter().fold(Router::new(), |router, path| {
        router
            .route(path, handler.clone())
            .route(&format!("{path}/"), handler.clone())
    })
}

/// Returns the served domain that equals `host` or is its closest parent, or else the first
/// configured domain.
fn domain_of(host: Option<Authority>, config: &Config) -> &str {
    let name = host
        .and_then(|host| xmpp_core::jid::prepare_domain(host.host()).ok())
        .unwrap_or_default();
    let above = config
        .general
        .hosts
        .iter()
        .filter(|domain| domain.as_str() == name || domain.is_ancestor_of(&name));
    above
        .max_by_key(|domain| domain.len())
        .or(config.general.hosts.first())
        .map_or("", |domain| domain.as_str())
}
