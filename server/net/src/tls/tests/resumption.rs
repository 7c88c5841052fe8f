use rustls::HandshakeKind;
use rustls::version::{TLS12, TLS13};
use tokio::io::AsyncReadExt;

use super::*;

/// Connects and returns the kind of handshake. Also reads the ticket that follows a TLS 1.3
/// handshake.
async fn kind(tls: &Tls, client: &ClientConfig) -> HandshakeKind {
    let (near, far) =
        run_handshake(tls, client, "montague.example", Some("montague.example")).await;
    let mut near = near.unwrap();
    let far = far.unwrap();
    let kind = near.get_ref().1.handshake_kind().unwrap();
    assert_eq!(far.connection.handshake_kind(), Some(kind));
    drop(far);
    let _ = near.read(&mut [0; 1]).await;
    kind
}

#[tokio::test]
async fn client_resumes_repeatedly_with_tickets() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    for version in [&TLS12, &TLS13] {
        let client = bench.client(&[version]);
        assert_eq!(kind(&tls, &client).await, HandshakeKind::Full);
        for _ in 0..3 {
            assert_eq!(
                kind(&tls, &client).await,
                HandshakeKind::Resumed,
                "{version:?}"
            );
        }
    }
}

#[tokio::test]
async fn resumed_connection_has_same_end_point_and_new_exporter() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let client = bench.client(&[&TLS13]);
    let (first, accepted) = run_handshake(&tls, &client, "montague.example", None).await;
    let accepted = accepted.unwrap();
    let info = accepted.info;
    let mut first = first.unwrap();
    drop((accepted.socket, accepted.connection));
    let _ = first.read(&mut [0; 1]).await;

    let (near, far) = run_handshake(&tls, &client, "montague.example", None).await;
    let near = near.unwrap();
    let far = far.unwrap();
    let (_, connection) = near.get_ref();
    assert_eq!(connection.handshake_kind(), Some(HandshakeKind::Resumed));
    let theirs = connection
        .export_keying_material([0; 32], b"EXPORTER-Channel-Binding", None)
        .unwrap();
    assert_eq!(far.info.exporter, Some(theirs));
    assert_ne!(far.info.exporter, info.exporter);
    assert_eq!(far.info.server_end_point, info.server_end_point);
}

#[tokio::test]
async fn resumption_on_another_node_requires_the_same_secret() {
    let bench = Fixture::new();
    let settings = settings(vec![bench.pair("a", &["montague.example"])]);
    let node = |secret| {
        Tls::start(
            &settings,
            &hosts(&["montague.example"]),
            bench.folder.path(),
            secret,
        )
        .unwrap()
    };
    for version in [&TLS12, &TLS13] {
        let client = bench.client(&[version]);
        assert_eq!(kind(&node([1; 32]), &client).await, HandshakeKind::Full);
        assert_eq!(kind(&node([1; 32]), &client).await, HandshakeKind::Resumed);
        assert_eq!(kind(&node([2; 32]), &client).await, HandshakeKind::Full);
    }
}

#[tokio::test]
async fn new_certificate_forces_a_full_handshake() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let client = bench.client(&[&TLS13]);
    assert_eq!(kind(&tls, &client).await, HandshakeKind::Full);
    bench.pair("a", &["montague.example"]);
    assert!(tls.check_files(super::super::watch::OnInvalidPair::Refuse));
    assert_eq!(kind(&tls, &client).await, HandshakeKind::Full);
    assert_eq!(kind(&tls, &client).await, HandshakeKind::Resumed);
}

#[tokio::test]
async fn disabling_tickets_disables_resumption() {
    let bench = Fixture::new();
    let mut settings = settings(vec![bench.pair("a", &["montague.example"])]);
    settings.session_tickets = false;
    let tls = bench.start_with(&settings);
    for version in [&TLS12, &TLS13] {
        let client = bench.client(&[version]);
        for _ in 0..3 {
            assert_eq!(kind(&tls, &client).await, HandshakeKind::Full);
        }
    }
}

#[tokio::test]
async fn handshake_issues_one_ticket() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let (near, far) = run_handshake(&tls, &bench.client(&[&TLS13]), "montague.example", None).await;
    let mut near = near.unwrap();
    drop(far);
    let _ = near.read(&mut [0; 1]).await;
    assert_eq!(near.get_ref().1.tls13_tickets_received(), 1);
}
