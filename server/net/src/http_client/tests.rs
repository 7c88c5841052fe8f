//! The HTTP/2-only client against a service on loopback.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use hyper::header::RETRY_AFTER;
use hyper::server::conn::http2;
use hyper::service::service_fn;
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::{TokioExecutor, TokioIo};
use meerkat_base::task::Task;
use rustls_pki_types::PrivateKeyDer;
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;

use super::{AddressPolicy, HttpClient};

#[tokio::test]
async fn a_burst_shares_one_connection_and_sees_response_headers() {
    let identity = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
    let ca = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(ca.path(), identity.cert.pem()).unwrap();
    let key = PrivateKeyDer::Pkcs8(identity.signing_key.serialize_der().into());
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let tls = rustls::ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .unwrap();
    let mut tls = tls
        .with_no_client_auth()
        .with_single_cert(vec![identity.cert.der().clone()], key)
        .unwrap();
    tls.alpn_protocols = vec![b"h2".to_vec()];
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let url = format!("https://{}/", listener.local_addr().unwrap());
    let connections = Arc::new(AtomicUsize::new(0));
    Task::isolated("test").spawn(throttle(
        listener,
        TlsAcceptor::from(Arc::new(tls)),
        connections.clone(),
    ));

    let client = Arc::new(
        HttpClient::http2_only(AddressPolicy::Any, Some(ca.path()), Duration::from_secs(30))
            .unwrap(),
    );
    let mut burst = JoinSet::new();
    for _ in 0..40 {
        let client = client.clone();
        let request = Request::post(&url);
        Task::isolated("test").spawn_in(&mut burst, async move {
            client
                .exchange_with_headers(request, Bytes::new(), 100)
                .await
                .unwrap()
                .0
        });
    }
    for head in burst.join_all().await {
        assert_eq!(head.status, StatusCode::TOO_MANY_REQUESTS);
        assert_eq!(head.headers[RETRY_AFTER], "60");
    }

    tokio::time::pause();
    tokio::time::advance(Duration::from_hours(1)).await;
    tokio::time::resume();
    client
        .exchange(Request::post(&url), Bytes::new(), 100)
        .await
        .unwrap()
        .1
        .unwrap();
    assert_eq!(connections.load(Ordering::Relaxed), 1);
}

/// Answers every request with 429.
async fn throttle(listener: TcpListener, tls: TlsAcceptor, connections: Arc<AtomicUsize>) {
    while let Ok((stream, _)) = listener.accept().await {
        connections.fetch_add(1, Ordering::Relaxed);
        let stream = TokioIo::new(tls.accept(stream).await.unwrap());
        let service = service_fn(|_| async {
            Ok::<_, Infallible>(
                Response::builder()
                    .status(429)
                    .header(RETRY_AFTER, "60")
                    .body(String::new())
                    .unwrap(),
            )
        });
        Task::isolated("test")
            .spawn(http2::Builder::new(TokioExecutor::new()).serve_connection(stream, service));
    }
}
