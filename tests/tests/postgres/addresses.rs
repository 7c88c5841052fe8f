//! Addresses that are no names.

use std::net::Ipv6Addr;
use std::time::Duration;

use meerkat_storage::Store;
use meerkat_tests::postgres::PostgresServer;
use tokio::net::{TcpListener, TcpStream};

use crate::fixture::open;

/// One that cannot be reached is waited for.
const PATIENCE: Duration = Duration::from_secs(30);

/// The brackets are the URL's, and no resolver knows them.
#[tokio::test]
async fn an_ipv6_address_is_one_alone_and_among_several() {
    let server = PostgresServer::shared();
    let Ok(listener) = TcpListener::bind((Ipv6Addr::LOCALHOST, 0)).await else {
        eprintln!("This machine has no IPv6.");
        return;
    };
    let port = listener.local_addr().expect("bound").port();
    let behind = server.port();
    tokio::spawn(async move {
        while let Ok((mut client, _)) = listener.accept().await {
            tokio::spawn(async move {
                let mut server = TcpStream::connect(("127.0.0.1", behind)).await?;
                tokio::io::copy_bidirectional(&mut client, &mut server).await
            });
        }
    });
    let url = server.database().await;
    let direct = format!("127.0.0.1:{behind}");
    for hosts in [format!("[::1]:{port}"), format!("127.0.0.1:1,[::1]:{port}")] {
        let opened = tokio::time::timeout(PATIENCE, open(&url.replacen(&direct, &hosts, 1))).await;
        opened.expect("it is reached").close().await;
    }
}
