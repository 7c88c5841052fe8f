//! The effects on clients and operators while the server is over its budget, and afterwards.

use std::cell::OnceCell;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::sync::Arc;

use meerkat_tests::client::BlockingClient;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use super::{CLIENT_HEADER, Monitored, OVERLOADED, connect, exchange, exchange_over};

/// No server fits into this budget.
const TINY_BUDGET: u64 = 1 << 20;
const ARCHIVE_QUERY: &str = "<iq type='set' id='q'><query xmlns='urn:xmpp:mam:2'/></iq>";

#[test]
fn every_listener_refuses_logins_until_memory_is_available() {
    let monitored = Monitored::start("modules.websocket.require_tls = false\n", &[], &[]);
    let server = &monitored.server;
    server.account("juliet");
    let c2s = monitored.address("clients", 0);
    let mut juliet = BlockingClient::login(c2s, "juliet", "balcony");
    let logging_in = BlockingClient::connected(c2s, "localhost");

    monitored.set_budget(TINY_BUDGET);
    assert!(logging_in.rest().contains(OVERLOADED));
    assert!(exchange(c2s, CLIENT_HEADER).contains(OVERLOADED));
    assert!(exchange_over(direct_tls(&monitored, "clients"), CLIENT_HEADER).contains(OVERLOADED));
    for (list, namespace) in [
        ("servers", "jabber:server"),
        ("components", "jabber:component:accept"),
    ] {
        let header = CLIENT_HEADER.replace("jabber:client", namespace);
        let answer = exchange(monitored.address(list, 0), &header);
        assert!(answer.contains(OVERLOADED), "{list}: {answer}");
    }
    let http = monitored.address("http", 0);
    let upgrade = "GET /ws-xmpp HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\n\
         Connection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Protocol: xmpp\r\n\
         Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n";
    assert!(exchange(http, upgrade).starts_with("HTTP/1.1 503"));
    let bosh = |padding: usize| {
        let padding = " ".repeat(padding);
        let body = format!(
            "<body xmlns='http://jabber.org/protocol/httpbind' rid='1' to='localhost'{padding}/>"
        );
        let head = "POST /http-bind HTTP/1.1\r\nHost: localhost\r\nConnection: close";
        let length = body.len();
        exchange(
            http,
            &format!("{head}\r\nContent-Length: {length}\r\n\r\n{body}"),
        )
    };
    assert!(bosh(0).contains(OVERLOADED));
    assert!(bosh(10_000).starts_with("HTTP/1.1 503"));

    assert!(exchange(c2s, "\x04").contains("<xml-not-well-formed "));
    assert!(monitored.get("/healthz").starts_with("HTTP/1.1 200"));
    let readiness = monitored.get("/readyz");
    assert!(readiness.starts_with("HTTP/1.1 503"), "{readiness}");
    assert!(readiness.contains("memory: close to the memory budget"));
    assert_eq!(monitored.metric("meerkat_overload_stage"), 4);
    assert_eq!(monitored.shed("login"), 7);
    assert!(server.ctl(&["status"]).out.contains("stage critical"));
    let doctor = server.ctl(&["doctor"]).out;
    assert!(doctor.contains("logins are refused"), "{doctor}");
    assert!(
        doctor.contains("`meerkatctl status` for the reason"),
        "{doctor}"
    );
    server.wait_for_log("close to the memory budget: shedding load");

    // An existing session keeps working, except for its archive.
    juliet.send("<message to='juliet@localhost/balcony'><body>still here</body></message>");
    juliet.read_until("still here");
    juliet.send(ARCHIVE_QUERY);
    assert!(juliet.read_until("</iq>").contains("<resource-constraint "));

    monitored.set_budget(1 << 40);
    monitored.wait_until("it is ready again", || monitored.is_ready());
    juliet.send(ARCHIVE_QUERY);
    juliet.read_until("<fin ");
    BlockingClient::login(c2s, "juliet", "chamber");
}

#[test]
fn incomplete_stanzas_are_shed_on_client_and_component_streams() {
    let settings = "component = [{ name = 'gateway.localhost', secret = 'a long random text' }]\n";
    let monitored = Monitored::start(settings, &[], &[]);
    monitored.server.account("juliet");
    let incomplete = format!("<message><body>{}", "x".repeat(200_000));
    let mut juliet = BlockingClient::login(monitored.address("clients", 0), "juliet", "balcony");
    juliet.send(&incomplete);
    let address = monitored.address("components", 0);
    let mut gateway = BlockingClient::component(address, "gateway.localhost", "a long random text");
    gateway.send(&incomplete);
    monitored.wait_until("the input is read", || {
        monitored.metric("meerkat_received_bytes_total") > 200_000
    });

    monitored.set_budget(TINY_BUDGET);
    assert!(juliet.rest().contains(OVERLOADED));
    assert!(gateway.rest().contains(OVERLOADED));
    assert_eq!(monitored.shed("large_sender"), 2);
}

/// Connects to the direct TLS port in `list`, trusting the certificate that the server generated.
fn direct_tls(monitored: &Monitored, list: &str) -> impl Read + Write {
    let mut roots = RootCertStore::empty();
    let files = std::fs::read_dir(monitored.server.data().join("tls")).expect("a directory");
    for file in files.flatten() {
        if let Ok(certificate) = CertificateDer::from_pem_file(file.path()) {
            roots.add(certificate).expect("a certificate");
        }
    }
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_root_certificates(roots)
        .with_no_client_auth();
    let name = ServerName::try_from("localhost").expect("a name");
    let connection = ClientConnection::new(Arc::new(config), name).expect("TLS");
    StreamOwned::new(connection, connect(monitored.address(list, 1)))
}

mod long {
    use super::*;

    #[test]
    fn dialback_keys_of_outgoing_streams_can_be_verified_while_logins_are_refused() {
        let remote = TcpListener::bind("127.0.0.1:0").expect("a port");
        remote.set_nonblocking(true).expect("a socket option");
        let address = remote.local_addr().expect("an address");
        let settings = format!(
            "s2s.remote = [{{ domain = 'remote.example', policy = 'dialback', addresses = ['{address}'] }}]\n"
        );
        let monitored = Monitored::start(&settings, &[], &[]);
        monitored.server.account("juliet");
        let mut juliet =
            BlockingClient::login(monitored.address("clients", 0), "juliet", "balcony");
        let verify = |from: &str| {
            let request = format!(
                "<stream:stream xmlns='jabber:server' xmlns:db='jabber:server:dialback' \
                 xmlns:stream='http://etherx.jabber.org/streams' from='{from}' to='localhost' \
                 version='1.0'><db:verify from='{from}' to='localhost' id='1'>0123</db:verify>\
                 </stream:stream>"
            );
            exchange_over(direct_tls(&monitored, "servers"), &request)
        };

        monitored.set_budget(TINY_BUDGET);
        monitored.wait_until("logins are refused", || !monitored.is_ready());
        assert!(verify("remote.example").contains(OVERLOADED));

        juliet.send("<message type='chat' to='romeo@remote.example'><body>hello</body></message>");
        let outgoing = OnceCell::new();
        monitored.wait_until("the server connects", || {
            remote
                .accept()
                .is_ok_and(|(stream, _)| outgoing.set(stream).is_ok())
        });
        // There are more verifications than slots, so each must release its own.
        for _ in 0..70 {
            let answer = verify("remote.example");
            assert!(answer.contains("type='invalid'"), "{answer}");
        }
        assert!(verify("other.example").contains(OVERLOADED));
    }
}
