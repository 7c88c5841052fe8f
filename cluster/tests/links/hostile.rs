//! Unauthenticated clients and peers that violate the protocol get no service, and do not affect
//! other peers.
//!
//! The client in this file is written directly from the format tables in `hello.rs`, `frame.rs` and
//! `proof.rs`. It sends the same bytes as a node of release 0.5.

use std::assert_matches;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::hmac;
use bytes::Bytes;
use cluster::NodeId;
use cluster::links::{Bounds, ConnectError, LinksParts, Reason};
use cluster::transport::Transport;
use cluster::wire::{OLDEST, READS};
use rustls::SupportedProtocolVersion;
use rustls::crypto::aws_lc_rs as provider;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio_rustls::{TlsAcceptor, TlsConnector, client, server};

use crate::links::mesh::{Node, TIMEOUT, node, parts, until};

/// Returns the hello of a node at version 7. Only the connection kind and the node id vary.
fn hello(kind: u8, id: u8) -> Vec<u8> {
    let mut out = b"MRKT\x07\x07".to_vec();
    out.push(kind);
    out.extend(b"\x0emeerkat@node-");
    out.push(b'0' + id);
    out.extend(b"\xe8\x07\x050.1.0\x01");
    out.push(id);
    out.extend(b"\x01\x0bone cluster\x00");
    out
}

/// Frames a handshake message. Body and proof must be short enough for one-byte lengths.
fn message(body: &[u8], proof: &[u8]) -> Vec<u8> {
    let mut out = ((body.len() + proof.len() + 2) as u32)
        .to_be_bytes()
        .to_vec();
    out.push(body.len() as u8);
    out.extend(body);
    out.push(proof.len() as u8);
    out.extend(proof);
    out
}

fn prove(material: &[u8; 32], body: &[u8]) -> Vec<u8> {
    let key = hmac::Key::new(hmac::HMAC_SHA256, b"a long and random cookie");
    let responses = [
        b"caller\0",
        &material[..],
        &(body.len() as u64).to_be_bytes(),
        body,
    ]
    .concat();
    hmac::sign(&key, &responses).as_ref().to_vec()
}

async fn connect_tls(
    to: SocketAddr,
    versions: &[&'static SupportedProtocolVersion],
) -> std::io::Result<client::TlsStream<TcpStream>> {
    let config =
        rustls::ClientConfig::builder_with_provider(Arc::new(provider::default_provider()))
            .with_protocol_versions(versions)
            .unwrap()
            .dangerous()
            .with_custom_certificate_verifier(accept_any::verifier())
            .with_no_client_auth();
    let name = ServerName::try_from("meerkat").unwrap();
    TlsConnector::from(Arc::new(config))
        .connect(name, TcpStream::connect(to).await?)
        .await
}

async fn connect_tls13(to: SocketAddr) -> client::TlsStream<TcpStream> {
    connect_tls(to, &[&rustls::version::TLS13]).await.unwrap()
}

/// Connects and authenticates, and checks that the node accepts the connection.
async fn connect_authenticated(to: SocketAddr, kind: u8, id: u8) -> client::TlsStream<TcpStream> {
    let (stream, answer) = send_hello(to, kind, id).await;
    assert_eq!(&answer[1..3], [b'W', OLDEST], "{answer:?}");
    stream
}

async fn send_hello(to: SocketAddr, kind: u8, id: u8) -> (client::TlsStream<TcpStream>, Vec<u8>) {
    let mut stream = connect_tls13(to).await;
    let session = stream.get_ref().1;
    let material = session
        .export_keying_material([0; 32], b"EXPORTER-meerkat-cluster-link", None)
        .unwrap();
    let hello = hello(kind, id);
    stream
        .write_all(&message(&hello, &prove(&material, &hello)))
        .await
        .unwrap();
    let length = stream.read_u32().await.unwrap();
    let mut answer = vec![0; length as usize];
    stream.read_exact(&mut answer).await.unwrap();
    (stream, answer)
}

/// Reads until the peer closes the connection.
async fn read_until_closed(stream: &mut client::TlsStream<TcpStream>) -> Vec<u8> {
    let mut rest = Vec::new();
    let reading = tokio::time::timeout(TIMEOUT, stream.read_to_end(&mut rest));
    let _ = reading.await.expect("the node closes the connection");
    rest
}

const OTHER_COOKIE: &[u8] = b"\0\0\0\x04\x02X\x01\0";
const MALFORMED: &[u8] = b"\0\0\0\x04\x02X\x07\0";

async fn assert_still_serving(node: &Node) {
    let friend = self::node(parts(8));
    let peer = friend
        .links
        .probe(&node.address().to_string(), TIMEOUT)
        .await
        .unwrap();
    assert_eq!(peer.id, Some(NodeId(2)));
    until("no client is unauthenticated", || {
        node.links.unproven() == 0
    })
    .await;
}

#[tokio::test]
async fn node_of_the_previous_release_is_compatible() {
    let two = node(parts(2));
    let mut raft = connect_authenticated(two.address(), b'R', 1).await;
    raft.write_all(b"\0\0\0\x0cR\0\0\0\0\0\0\x01\x02ask\0\0\0\x09I\0\0\0\0\0\0\0\x05")
        .await
        .unwrap();
    // The request is handled concurrently, so the pong may arrive before the response.
    let mut answers = vec![0; 13 + 16];
    raft.read_exact(&mut answers).await.unwrap();
    let answer = b"\0\0\0\x0cA\0\0\0\0\0\0\x01\x02ask";
    let sign = b"\0\0\0\x09O\0\0\0\0\0\0\0\x05";
    assert!(answers == [&answer[..], sign].concat() || answers == [&sign[..], answer].concat());

    let mut messages = connect_authenticated(two.address(), b'P', 1).await;
    messages
        .write_all(b"\0\0\0\x0aP\0\0\0\0\0\0\0\x01a\0\0\0\x0aP\0\0\0\0\0\0\0\x02b")
        .await
        .unwrap();
    let mut confirmed = vec![0; 13];
    messages.read_exact(&mut confirmed).await.unwrap();
    assert_eq!(confirmed, b"\0\0\0\x09C\0\0\0\0\0\0\0\x02");
    assert_eq!(two.inbox.texts(), ["a", "b"]);
    // Message numbers are deduplicated across connections.
    let mut messages = connect_authenticated(two.address(), b'P', 1).await;
    messages
        .write_all(b"\0\0\0\x0aP\0\0\0\0\0\0\0\x02b\0\0\0\x0aP\0\0\0\0\0\0\0\x03c")
        .await
        .unwrap();
    messages.read_exact(&mut confirmed).await.unwrap();
    assert_eq!(two.inbox.texts(), ["a", "b", "c"]);
}

#[tokio::test]
async fn node_is_refused_once_the_version_exceeds_what_it_reads() {
    let (version, watched) = watch::channel(OLDEST);
    let two = node(LinksParts {
        version: watched,
        supported: OLDEST..=READS + 1,
        ..parts(2)
    });
    let mut raft = connect_authenticated(two.address(), b'R', 1).await;
    let mut messages = connect_authenticated(two.address(), b'P', 1).await;
    let friend = node(LinksParts {
        supported: OLDEST..=READS + 1,
        ..parts(3)
    });
    friend.connect_to(2, two.address());
    until("both links are connected", || {
        let status = &friend.links.status()[0];
        status.is_raft_connected && status.is_message_link_connected
    })
    .await;
    let dials = friend.links.status()[0].dials;
    version.send_replace(READS + 1);
    assert_eq!(
        (
            read_until_closed(&mut raft).await,
            read_until_closed(&mut messages).await
        ),
        (vec![], vec![]),
        "the old node's links are closed"
    );
    assert_eq!(&send_hello(two.address(), b'R', 1).await.1[1..3], b"X\x04");
    // A node that supports the version keeps its links, even before it has applied the upgrade.
    assert_eq!(
        friend
            .links
            .request(NodeId(2), Bytes::from_static(b"ho"), TIMEOUT)
            .await
            .unwrap(),
        "ho"
    );
    assert_eq!(friend.links.status()[0].dials, dials);
}

#[tokio::test]
async fn requests_without_a_valid_proof_are_not_served() {
    let two = node(parts(2));
    for proof in [&b""[..], &[0; 32]] {
        let mut stream = connect_tls13(two.address()).await;
        stream
            .write_all(&message(&hello(b'R', 1), proof))
            .await
            .unwrap();
        stream
            .write_all(b"\0\0\0\x0cR\0\0\0\0\0\0\x01\x02ask")
            .await
            .unwrap();
        assert_eq!(read_until_closed(&mut stream).await, OTHER_COOKIE);
    }
    assert_still_serving(&two).await;
}

#[tokio::test]
async fn replayed_proof_is_rejected_on_another_connection() {
    // Node 1 connects to an impostor of node 2, which relays the hello to the real node 2.
    let one = node(parts(1));
    let two = node(parts(2));
    let listener = TcpListener::bind("127.61.0.3:0").await.unwrap();
    one.connect_to(2, listener.local_addr().unwrap());
    let mut incoming = accept_as_impostor(&listener).await;
    let length = incoming.read_u32().await.unwrap();
    let mut received = vec![0; length as usize];
    incoming.read_exact(&mut received).await.unwrap();
    let mut stream = connect_tls13(two.address()).await;
    stream
        .write_all(&[&length.to_be_bytes()[..], &received].concat())
        .await
        .unwrap();
    assert_eq!(read_until_closed(&mut stream).await, OTHER_COOKIE);
    assert_still_serving(&two).await;
}

#[tokio::test]
async fn impostor_cannot_forge_a_welcome_or_a_removal() {
    let one = node(parts(1));
    let listener = TcpListener::bind("127.61.0.3:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let welcome = b"W\x01\x01\x0emeerkat@node-2\xe8\x07\x050.1.0\x01\x02\x00\x00";
    let answers = [&welcome[..], b"X\x05"];
    for answer in answers {
        let answering = async {
            let mut stream = accept_as_impostor(&listener).await;
            stream.write_all(&message(answer, &[7; 32])).await.unwrap();
            let _ = stream.read_to_end(&mut Vec::new()).await;
        };
        let (peer, ()) = tokio::join!(one.links.probe(&address, TIMEOUT), answering);
        assert_eq!(peer, Err(ConnectError::Refused(Reason::OtherCookie)));
    }
}

async fn accept_as_impostor(listener: &TcpListener) -> server::TlsStream<TcpStream> {
    let generated = rcgen::generate_simple_self_signed(["meerkat".to_owned()]).unwrap();
    let key = rustls::pki_types::PrivatePkcs8KeyDer::from(generated.signing_key.serialize_der());
    let config =
        rustls::ServerConfig::builder_with_provider(Arc::new(provider::default_provider()))
            .with_protocol_versions(&[&rustls::version::TLS13])
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![generated.cert.der().clone()], key.into())
            .unwrap();
    let (stream, _) = listener.accept().await.unwrap();
    TlsAcceptor::from(Arc::new(config))
        .accept(stream)
        .await
        .unwrap()
}

#[tokio::test]
async fn plaintext_and_tls_1_2_are_rejected() {
    let two = node(parts(2));
    for garbage in [
        &b"GET / HTTP/1.1\r\n\r\n"[..],
        &[0; 5000],
        &[0xff; 5000],
        b"\x16\x03\x01\xff\xff",
        b"",
    ] {
        let mut stream = TcpStream::connect(two.address()).await.unwrap();
        let _ = stream.write_all(garbage).await;
        let _ = stream.shutdown().await;
        let mut received = Vec::new();
        let closing = tokio::time::timeout(TIMEOUT, stream.read_to_end(&mut received));
        let _ = closing.await.expect("the node closes the connection");
    }
    assert!(
        connect_tls(two.address(), &[&rustls::version::TLS12])
            .await
            .is_err()
    );
    assert_still_serving(&two).await;
}

#[tokio::test]
async fn malformed_hello_is_refused() {
    let two = node(parts(2));
    let whole = message(&hello(b'R', 1), &[0; 32]);
    for cut in (0..whole.len()).step_by(7) {
        let mut stream = connect_tls13(two.address()).await;
        stream.write_all(&whole[..cut]).await.unwrap();
        stream.shutdown().await.unwrap();
        assert_eq!(read_until_closed(&mut stream).await, b"", "{cut}");
    }
    let too_long = 4097_u32.to_be_bytes();
    let no_magic = message(b"MRKX\x01\x01R", &[0; 32]);
    let oversized = b"\0\0\0\x05\xff\xff\xff\xff\x7f";
    for (received, answer) in [
        (&too_long[..], &b""[..]),
        (&no_magic, MALFORMED),
        (oversized, MALFORMED),
    ] {
        let mut stream = connect_tls13(two.address()).await;
        stream.write_all(received).await.unwrap();
        assert_eq!(read_until_closed(&mut stream).await, answer);
    }
    assert_still_serving(&two).await;
}

/// Covers a future release that still writes a supported version, and one that does not.
#[tokio::test]
async fn peer_is_accepted_only_with_a_common_version() {
    let two = node(parts(2));
    let refused = b"X\x04";
    for (writes, reads, answer) in [
        (OLDEST, 9, &[b'W', OLDEST, READS][..]),
        (READS + 1, 9, refused),
    ] {
        let mut stream = connect_tls13(two.address()).await;
        let material = stream.get_ref().1.export_keying_material(
            [0; 32],
            b"EXPORTER-meerkat-cluster-link",
            None,
        );
        let mut hello = hello(b'K', 1);
        hello[4] = writes;
        hello[5] = reads;
        hello.extend(b"what a later version adds");
        stream
            .write_all(&message(&hello, &prove(&material.unwrap(), &hello)))
            .await
            .unwrap();
        let received = read_until_closed(&mut stream).await;
        assert_eq!(&received[5..5 + answer.len()], answer);
    }
}

#[tokio::test]
async fn malformed_frame_closes_only_the_senders_link() {
    let two = node(parts(2));
    let nonsense = [
        &b"\xff\xff\xff\xffP"[..],
        b"\0\0\0\x01P",
        b"\0\0\0\x09Z\0\0\0\0\0\0\0\x01",
        &[0; 64],
    ];
    for kind in *b"RP" {
        for bytes in nonsense {
            let mut stream = connect_authenticated(two.address(), kind, 1).await;
            stream.write_all(bytes).await.unwrap();
            assert_eq!(read_until_closed(&mut stream).await, b"");
        }
        // Well-formed frames of an unexpected kind are ignored.
        let mut stream = connect_authenticated(two.address(), kind, 1).await;
        let odd =
            b"\0\0\0\x09A\0\0\0\0\0\0\0\x01\0\0\0\x09C\xff\0\0\0\0\0\0\x01\0\0\0\x09I\0\0\0\0\0\0\0\x05";
        stream.write_all(odd).await.unwrap();
        let mut sign = [0; 13];
        stream.read_exact(&mut sign).await.unwrap();
        assert_eq!(&sign, b"\0\0\0\x09O\0\0\0\0\0\0\0\x05");
    }
    assert!(two.inbox.texts().is_empty());
    let friend = node(parts(3));
    friend.connect_to(2, two.address());
    assert_eq!(
        friend
            .links
            .request(NodeId(2), Bytes::from_static(b"hi"), TIMEOUT)
            .await
            .unwrap(),
        "hi"
    );
}

#[tokio::test]
async fn unauthenticated_connections_are_limited_and_do_not_block_peers() {
    let handshake = Duration::from_secs(10);
    let bounds = Bounds {
        handshake,
        ..Bounds::default()
    };
    let two = node(LinksParts { bounds, ..parts(2) });
    let mut idle = Vec::new();
    for _ in 0..150 {
        idle.push(TcpStream::connect(two.address()).await.unwrap());
    }
    until("the connections are accepted", || {
        two.links.unproven() == 64
    })
    .await;
    assert_still_serving(&two).await;
    for stream in &mut idle {
        let mut received = [0; 1];
        let closing = tokio::time::timeout(TIMEOUT, stream.read(&mut received));
        let closed = closing.await.expect("the node closes the connection");
        assert_matches!(closed, Ok(0) | Err(_));
    }
}

#[tokio::test]
async fn default_cookie_prevents_connections_to_public_addresses() {
    let one = node(LinksParts {
        only_private_peers: true,
        ..parts(1)
    });
    let two = node(LinksParts {
        only_private_peers: true,
        ..parts(2)
    });
    assert!(
        one.links
            .probe(&two.address().to_string(), TIMEOUT)
            .await
            .is_ok()
    );
    // An address reserved for documentation (RFC 5737). Nothing is sent to it.
    let refused = one.links.probe("203.0.113.1:4369", TIMEOUT).await;
    assert_eq!(refused, Err(ConnectError::Refused(Reason::NeedsSecret)));
}

/// A verifier that accepts every certificate.
mod accept_any {
    use std::sync::Arc;

    use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
    use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
    use rustls::{DigitallySignedStruct, Error, SignatureScheme};

    #[derive(Debug)]
    struct AcceptAnyCertificate;

    pub fn verifier() -> Arc<dyn ServerCertVerifier> {
        Arc::new(AcceptAnyCertificate)
    }

    impl ServerCertVerifier for AcceptAnyCertificate {
        fn verify_server_cert(
            &self,
            _: &CertificateDer<'_>,
            _: &[CertificateDer<'_>],
            _: &ServerName<'_>,
            _: &[u8],
            _: UnixTime,
        ) -> Result<ServerCertVerified, Error> {
            Ok(ServerCertVerified::assertion())
        }

        fn verify_tls12_signature(
            &self,
            _: &[u8],
            _: &CertificateDer<'_>,
            _: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Ok(HandshakeSignatureValid::assertion())
        }

        fn verify_tls13_signature(
            &self,
            _: &[u8],
            _: &CertificateDer<'_>,
            _: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Ok(HandshakeSignatureValid::assertion())
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            rustls::crypto::aws_lc_rs::default_provider()
                .signature_verification_algorithms
                .supported_schemes()
        }
    }
}
