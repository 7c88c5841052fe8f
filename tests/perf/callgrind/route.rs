//! `route COUNT [saved|unsaved]` routes COUNT chat messages between two sessions in this process,
//! so that Valgrind can count instructions, allocations and copies. See tests/perf/callgrind.

use std::io::ErrorKind;
use std::net::SocketAddr;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use meerkat_config::{Config, Limit, Save, TlsMode};
use meerkat_net::socket::memory::{MemorySocket, pair};
use meerkat_tests::client::PASSWORD;
use meerkat_tests::in_process::server::InProcessServer;
use xmpp_core::{BareJid, ns};

/// Number of messages that the client sends before it waits for their delivery.
const WINDOW: usize = 10;

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let argument = std::env::args().nth(1).and_then(|count| count.parse().ok());
    let Some(count) = argument else {
        panic!("usage: route COUNT [saved|unsaved]")
    };
    let mut config = Config::default();
    if std::env::args().nth(2).is_none_or(|kind| kind != "saved") {
        config.messages.save = Save::UnlessDelivered;
        // With MAM enabled, every message would be saved before delivery.
        config.modules.mam.enabled = false;
    }
    config.limits.bytes_per_second = Limit::None;
    let test_server = InProcessServer::new(config, 1)
        .await
        .expect("failed to start the server");
    let romeo = login(&test_server, "romeo").await;
    let juliet = login(&test_server, "juliet").await;
    let body = "x".repeat(300);
    let message = format!(
        "<message to='juliet@localhost/r' type='chat' id='m1'><body>{body}</body></message>"
    );
    let batch = message.repeat(WINDOW);
    let mut routed: usize = 0;
    while routed < count {
        send(&romeo, &batch).await;
        until(&juliet, "</message>", WINDOW).await;
        routed += WINDOW;
    }
    println!("routed {routed}");
}

async fn login(test_server: &InProcessServer, name: &str) -> MemorySocket {
    let account = BareJid::new(Some(name), "localhost").expect("invalid JID");
    test_server
        .create_account(&account)
        .await
        .expect("failed to create an account");
    let (server, client) = pair(SocketAddr::from(([192, 0, 2, 1], 50000)));
    tokio::spawn(
        test_server
            .node()
            .c2s
            .clone()
            .serve_memory_socket(server, TlsMode::None),
    );
    let header = "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' to='localhost' version='1.0'>";
    let plain = BASE64.encode(format!("\0{name}\0{PASSWORD}"));
    send(
        &client,
        &format!(
            "{header}<auth xmlns='{}' mechanism='PLAIN'>{plain}</auth>",
            ns::SASL
        ),
    )
    .await;
    until(&client, "<success", 1).await;
    let bind = format!(
        "<iq type='set' id='b'><bind xmlns='{}'><resource>r</resource></bind></iq>",
        ns::BIND
    );
    send(&client, &format!("{header}{bind}")).await;
    until(&client, "</iq>", 1).await;
    client
}

async fn send(client: &MemorySocket, text: &str) {
    let mut bytes = text.as_bytes();
    while !bytes.is_empty() {
        match client.try_write(bytes) {
            Ok(taken) => bytes = &bytes[taken..],
            Err(e) if e.kind() == ErrorKind::WouldBlock => {
                client.writable().await.expect("socket error")
            }
            Err(e) => panic!("{e}"),
        }
    }
}

/// Reads until `mark` has occurred `times` times.
async fn until(client: &MemorySocket, mark: &str, times: usize) {
    let mut received = Vec::new();
    let mut buffer = vec![0; 16 * 1024];
    while memchr::memmem::find_iter(&received, mark.as_bytes()).count() < times {
        match client.try_read(&mut buffer) {
            Ok(0) => panic!(
                "the server closed the connection: {}",
                String::from_utf8_lossy(&received)
            ),
            Ok(read) => received.extend_from_slice(&buffer[..read]),
            Err(e) if e.kind() == ErrorKind::WouldBlock => {
                client.readable().await.expect("socket error")
            }
            Err(e) => panic!("{e}"),
        }
    }
}
