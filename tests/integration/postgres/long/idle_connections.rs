//! Firewalls and load balancers that silently drop idle connections to the database.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use meerkat_backends::postgres::Postgres;
use meerkat_storage::Users;
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

use crate::postgres::fixture::{bare, create, options, save};

/// Idle time after which the relay stops forwarding a connection's data.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(1);

/// Forgets connections only while `is_forgetting` is set, so that a slow statement is not lost.
async fn forgetful(to: SocketAddr, is_forgetting: Arc<AtomicBool>) -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = listener.local_addr().expect("bound");
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(pass(client, to, is_forgetting.clone()));
        }
    });
    address
}

async fn pass(mut client: TcpStream, to: SocketAddr, is_forgetting: Arc<AtomicBool>) {
    let mut server = TcpStream::connect(to).await.expect("it exists");
    let mut buffer = vec![0; 65_536];
    let mut back = vec![0; 65_536];
    let both = async {
        loop {
            let passed = timeout(FORGOTTEN_AFTER, async {
                tokio::select! {
                    read = client.read(&mut buffer) => (read, true),
                    read = server.read(&mut back) => (read, false),
                }
            });
            match passed.await {
                Ok((Ok(length), true)) if length > 0 => server.write_all(&buffer[..length]).await?,
                Ok((Ok(length), false)) if length > 0 => client.write_all(&back[..length]).await?,
                Ok(_) => return Ok(()),
                Err(_) if !is_forgetting.load(Ordering::SeqCst) => {}
                // Keep both sockets open without reading from them.
                Err(_) => std::future::pending::<()>().await,
            }
        }
    };
    let _: std::io::Result<()> = both.await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn save_after_an_idle_period_ends_in_time() {
    let server = PostgresServer::shared();
    let url = server.database().await;
    let is_forgetting = Arc::new(AtomicBool::new(false));
    let relay = forgetful(
        ([127, 0, 0, 1], server.port()).into(),
        is_forgetting.clone(),
    )
    .await;
    let url = url.replacen(
        &format!(":{}", server.port()),
        &format!(":{}", relay.port()),
        1,
    );
    let mut options = options(&url);
    options.ping_after_idle = FORGOTTEN_AFTER / 2;
    let statement_timeout = options.statement_timeout;
    let store = Postgres::open(options).await.expect("the store opens");
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    save(&store, &[romeo], "before").await.expect("saves");
    is_forgetting.store(true, Ordering::SeqCst);
    tokio::time::sleep(3 * FORGOTTEN_AFTER).await;
    is_forgetting.store(false, Ordering::SeqCst);
    let started = Instant::now();
    save(&store, &[romeo], "after").await.expect("saves");
    let saved = started.elapsed();
    store
        .account(&bare("romeo@example.com"))
        .await
        .expect("reads");
    let read = started.elapsed() - saved;
    assert!(saved + read < statement_timeout, "{saved:?}, {read:?}");
    speed::assert_under("the save", saved, Duration::from_secs(1));
    speed::assert_under("the read", read, Duration::from_secs(2));
}
