//! IP address literals in the database URL.

use std::net::Ipv6Addr;
use std::time::Duration;

use meerkat_storage::Store;
use meerkat_tests::services::postgres::PostgresServer;
use tokio::net::{TcpListener, TcpStream};

use crate::postgres::fixture::open;

/// Timeout for opening the store, which retries an unreachable database indefinitely.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The brackets are URL syntax and must not be passed to the resolver.
#[tokio::test]
async fn ipv6_literal_works_alone_and_in_a_host_list() {
    let server = PostgresServer::shared();
    let Ok(listener) = TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).await else {
        eprintln!("This machine has no IPv6.");
        return;
    };
    let port = listener.local_addr().expect("bound").port();
    let server_port = server.port();
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            tokio::spawn(async move {
                let mut server = TcpStream::connect(("127.0.0.1", server_port)).await?;
                tokio::io::copy_bidirectional(&mut client, &mut server).await
            });
        }
    });
    let url = server.database().await;
    let direct = format!("127.0.0.1:{server_port}");
    for hosts in [format!("[::1]:{port}"), format!("127.0.0.1:1,[::1]:{port}")] {
        let opened = tokio::time::timeout(TIMEOUT, open(&url.replacen(&direct, &hosts, 1))).await;
        opened.expect("it is reached").close().await;
    }
}
