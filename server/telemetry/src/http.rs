//! The monitoring endpoints: `/metrics`, `/healthz` and `/readyz`.

use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::extract::connect_info::{ConnectInfo, Connected};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::serve::{IncomingStream, Listener};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, Sleep, sleep};

use crate::health::Health;
use crate::metrics::Metrics;

/// The maximum number of concurrent connections. Further ones stay in the listen backlog.
const CONNECTIONS: usize = 64;
/// The idle timeout of a connection. Prometheus scrapes at least once a minute.
const IDLE: Duration = Duration::from_secs(90);

/// The data source of `/metrics`.
#[derive(Clone)]
pub struct MetricsSource {
    /// The metrics to expose.
    pub metrics: Arc<Metrics>,
    /// Called before each scrape, to update the gauges that are sampled on demand.
    pub refresh: Arc<dyn Fn() + Send + Sync>,
}

/// The peers that may read the metrics and the causes of a failed readiness check, which name
/// paths, hosts and API tokens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Audience {
    /// Only this machine.
    Loopback,
    /// Every peer that reaches the listener.
    Everyone,
}

/// Serves the endpoints on `listener` until the future is dropped.
pub async fn serve(
    listener: TcpListener,
    audience: Audience,
    source: MetricsSource,
    health: Health,
) -> io::Result<()> {
    let listener = LimitedListener {
        listener,
        audience,
        permits: Arc::new(Semaphore::new(CONNECTIONS)),
    };
    let service = router(source, health).into_make_service_with_connect_info::<Peer>();
    axum::serve(listener, service).await
}

fn router(source: MetricsSource, health: Health) -> Router {
    Router::new()
        .route("/metrics", get(exposition).with_state(source))
        // Any response proves liveness. Readiness has its own endpoint.
        .route("/healthz", get(|| async { "alive\n" }))
        .route("/readyz", get(readiness).with_state(health))
}

/// Responds in OpenMetrics format if the client accepts it, as Prometheus does, and otherwise in
/// the Prometheus text format.
async fn exposition(
    State(shown): State<MetricsSource>,
    ConnectInfo(peer): ConnectInfo<Peer>,
    headers: HeaderMap,
) -> Response {
    if peer == Peer::Stranger {
        let remedy = "to scrape the metrics from another machine, set `ip` in [[listen.metrics]]\n";
        return (StatusCode::FORBIDDEN, remedy).into_response();
    }
    (shown.refresh)();
    let metrics = shown.metrics;
    let wanted = headers
        .get(header::ACCEPT)
        .and_then(|accept| accept.to_str().ok())
        .unwrap_or_default();
    let (content_type, text) = if wanted.contains("application/openmetrics-text") {
        (
            "application/openmetrics-text; version=1.0.0; charset=utf-8",
            metrics.exposition(),
        )
    } else {
        ("text/plain; version=0.0.4; charset=utf-8", metrics.text())
    };
    ([(header::CONTENT_TYPE, content_type)], text).into_response()
}

async fn readiness(
    State(health): State<Health>,
    ConnectInfo(peer): ConnectInfo<Peer>,
) -> impl IntoResponse {
    let status = if health.is_ready() {
        health.record_passed_probe();
        StatusCode::OK
    } else if peer == Peer::Stranger {
        return (StatusCode::SERVICE_UNAVAILABLE, "not ready\n".to_owned());
    } else {
        StatusCode::SERVICE_UNAVAILABLE
    };
    (status, health.report())
}

/// Whether the peer of a connection belongs to the listener's [`Audience`].
#[derive(Clone, Copy, PartialEq, Eq)]
enum Peer {
    Admitted,
    Stranger,
}

impl Connected<IncomingStream<'_, LimitedListener>> for Peer {
    fn connect_info(stream: IncomingStream<'_, LimitedListener>) -> Peer {
        stream.io().peer
    }
}

/// A listener that limits the number and the idle time of its connections.
struct LimitedListener {
    listener: TcpListener,
    audience: Audience,
    permits: Arc<Semaphore>,
}

impl Listener for LimitedListener {
    type Io = Connection;
    type Addr = SocketAddr;

    async fn accept(&mut self) -> (Connection, SocketAddr) {
        // The semaphore is never closed. If it were, no further connection could be accepted.
        let Ok(permit) = self.permits.clone().acquire_owned().await else {
            std::future::pending().await
        };
        let (stream, address) = Listener::accept(&mut self.listener).await;
        let is_admitted =
            self.audience == Audience::Everyone || address.ip().to_canonical().is_loopback();
        (
            Connection {
                stream,
                peer: if is_admitted {
                    Peer::Admitted
                } else {
                    Peer::Stranger
                },
                idle: Box::pin(sleep(IDLE)),
                _permit: permit,
            },
            address,
        )
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }
}

struct Connection {
    stream: TcpStream,
    peer: Peer,
    idle: Pin<Box<Sleep>>,
    _permit: OwnedSemaphorePermit,
}

impl Connection {
    /// Returns `outcome`, or a timeout error if the socket has been idle for too long.
    fn or_idle<T>(
        &mut self,
        cx: &mut Context<'_>,
        outcome: Poll<io::Result<T>>,
    ) -> Poll<io::Result<T>> {
        if outcome.is_ready() {
            self.idle.as_mut().reset(Instant::now() + IDLE);
            return outcome;
        }
        ready!(self.idle.as_mut().poll(cx));
        Poll::Ready(Err(io::ErrorKind::TimedOut.into()))
    }
}

impl AsyncRead for Connection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buf: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let outcome = Pin::new(&mut self.stream).poll_read(cx, buf);
        self.or_idle(cx, outcome)
    }
}

impl AsyncWrite for Connection {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        let outcome = Pin::new(&mut self.stream).poll_write(cx, bytes);
        self.or_idle(cx, outcome)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use std::assert_matches;

    use meerkat_base::task::Task;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;

    async fn start(health: &Health) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let metrics = Arc::new(Metrics::default());
        let poll_state = {
            let metrics = metrics.clone();
            Arc::new(move || metrics.connections.set(7))
        };
        Task::isolated("test").spawn(serve(
            listener,
            Audience::Loopback,
            MetricsSource {
                metrics,
                refresh: poll_state,
            },
            health.clone(),
        ));
        address
    }

    async fn get(address: SocketAddr, path: &str) -> (String, String) {
        get_as(address, path, "*/*").await
    }

    async fn get_as(address: SocketAddr, path: &str, accept: &str) -> (String, String) {
        let mut stream = TcpStream::connect(address).await.unwrap();
        let request = format!(
            "GET {path} HTTP/1.1\r\nHost: localhost\r\nAccept: {accept}\r\nConnection: close\r\n\r\n"
        );
        stream.write_all(request.as_bytes()).await.unwrap();
        let mut answer = String::new();
        stream.read_to_string(&mut answer).await.unwrap();
        let (head, body) = answer.split_once("\r\n\r\n").unwrap();
        (head.to_ascii_lowercase(), body.to_owned())
    }

    #[tokio::test]
    async fn conditions_affect_readiness_but_not_liveness() {
        let health = Health::default();
        let store = health.condition("store");
        let address = start(&health).await;

        let (head, body) = get(address, "/readyz").await;
        assert!(head.starts_with("http/1.1 503 "), "{head}");
        assert_eq!(body, "store: awaited\n");
        assert!(
            get(address, "/healthz")
                .await
                .0
                .starts_with("http/1.1 200 ")
        );

        store.good();
        let (head, body) = get(address, "/readyz").await;
        assert!(head.starts_with("http/1.1 200 "), "{head}");
        assert_eq!(body, "store: good\n");
        assert!(
            get(address, "/nothing")
                .await
                .0
                .starts_with("http/1.1 404 ")
        );
    }

    #[tokio::test]
    async fn metrics_format_follows_accept_header() {
        let address = start(&Health::default()).await;
        let prometheus =
            "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.4";
        let (head, body) = get_as(address, "/metrics", prometheus).await;
        assert!(
            head.contains("content-type: application/openmetrics-text; version=1.0.0"),
            "{head}"
        );
        assert!(body.contains("meerkat_build_info{version=") && body.ends_with("# EOF\n"));
        let (head, body) = get(address, "/metrics").await;
        assert!(
            head.contains("content-type: text/plain; version=0.0.4"),
            "{head}"
        );
        assert!(body.contains("meerkat_build_info{version=") && !body.contains("# EOF"));
        assert!(
            body.contains("\nmeerkat_connections 7\n"),
            "gauges must be sampled before the scrape"
        );
    }

    #[tokio::test(start_paused = true)]
    async fn idle_connection_is_closed() {
        let address = start(&Health::default()).await;
        let started = Instant::now();
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(b"GET /healthz HT").await.unwrap();
        // No response is expected, since the request was incomplete.
        let read = stream.read(&mut [0; 64]).await;
        assert_matches!(read, Ok(0) | Err(_));
        assert!(started.elapsed() >= IDLE && started.elapsed() < 2 * IDLE);
    }

    #[tokio::test(start_paused = true)]
    async fn concurrent_connections_are_limited() {
        let address = start(&Health::default()).await;
        let mut silent = Vec::new();
        for _ in 0..CONNECTIONS {
            silent.push(TcpStream::connect(address).await.unwrap());
        }
        let started = Instant::now();
        let (head, _) = get(address, "/healthz").await;
        assert!(head.starts_with("http/1.1 200 "));
        assert!(
            started.elapsed() >= IDLE,
            "the request was served before another connection was closed"
        );
    }
}
