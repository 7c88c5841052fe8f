//! A database that is not running yet when the server starts.

use std::net::SocketAddr;
use std::path::Path;

use meerkat_node::Node;
use meerkat_tests::ports::free_port;
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;
use meerkat_tests::wait_until;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Duration, Instant};

use crate::outages::pair::TIMEOUT;

async fn get(address: SocketAddr, path: &str) -> Option<String> {
    let mut stream = TcpStream::connect(address).await.ok()?;
    let request = format!("GET {path} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await.ok()?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer).await.ok()?;
    Some(answer)
}

async fn until(address: SocketAddr, path: &str, expected: &str, threshold: Duration) {
    let started = Instant::now();
    let answer = async || get(address, path).await.unwrap_or_default();
    wait_until!(
        TIMEOUT,
        answer().await.contains(expected),
        "{path}: {:?}, and not {expected:?}",
        answer().await
    );
    speed::assert_under(path, started.elapsed(), threshold);
}

/// A liveness probe that gets no answer from `/healthz` kills the process, even during a long
/// migration.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_server_that_waits_for_its_database_is_alive_and_then_ready_in_time() {
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let postgres = PostgresServer::stopped("");
    let address = SocketAddr::from(([127, 0, 0, 1], free_port()));
    let text = format!(
        "[listen]\nhttp = []\n[[listen.c2s]]\nip = \"127.0.0.1\"\nport = 0\n\
         [[listen.metrics]]\nip = \"127.0.0.1\"\nport = {}\n\
         [[listen.s2s]]\nport = 0\n[[listen.component]]\nport = 0\n\
         [storage]\nmain = \"postgres\"\n[storage.postgres]\nurl = {:?}\n",
        address.port(),
        postgres.url("postgres")
    );
    let config =
        meerkat_config::parse(&text, Path::new("meerkat.toml"), &[]).expect("a configuration");
    let folder = tempfile::TempDir::new().expect("a temporary directory");
    let data = folder.path().to_owned();
    let starting = tokio::spawn(async move { Node::open(config, &data).await });
    until(address, "/healthz", " 200 ", Duration::from_secs(2)).await;
    until(
        address,
        "/readyz",
        "store: waiting for",
        Duration::from_secs(2),
    )
    .await;
    assert!(
        get(address, "/readyz")
            .await
            .is_some_and(|answer| answer.contains(" 503 "))
    );
    postgres.control("start");
    let node = starting.await.expect("no panic").expect("it starts");
    node.listen().expect("it listens");
    until(address, "/readyz", " 200 ", Duration::from_secs(10)).await;
}
