use aws_lc_rs::digest;
use meerkat_config::TlsVersion;
use rustls::version::{TLS12, TLS13};
use rustls::{AlertDescription, Error};
use tokio::io::{AsyncReadExt, AsyncWriteExt};

use super::*;

#[tokio::test]
async fn tls_1_3_channel_bindings_match_the_client() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let (near, far) = run_handshake(&tls, &bench.client(&[&TLS13]), "montague.example", None).await;
    let near = near.unwrap();
    let far = far.unwrap();

    assert!(far.info.version_1_3);
    assert_eq!(far.sni.as_deref(), Some("montague.example"));
    let (_, connection) = near.get_ref();
    let theirs = connection
        .export_keying_material([0; 32], b"EXPORTER-Channel-Binding", Some(b""))
        .unwrap();
    assert_eq!(far.info.exporter, Some(theirs));
    let hash = digest::digest(&digest::SHA256, &peer_certificate(&near))
        .as_ref()
        .to_vec();
    assert_eq!(far.info.server_end_point, Some(hash));
}

#[tokio::test]
async fn tls_1_2_has_no_exporter() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let (near, far) = run_handshake(&tls, &bench.client(&[&TLS12]), "montague.example", None).await;
    let near = near.unwrap();
    let far = far.unwrap();
    assert_eq!(
        near.get_ref().1.protocol_version(),
        Some(rustls::ProtocolVersion::TLSv1_2)
    );
    assert!(!far.info.version_1_3);
    assert_eq!(far.info.exporter, None);
    assert!(far.info.bindings().is_empty());
}

#[tokio::test]
async fn tls_1_2_is_rejected_if_minimum_is_1_3() {
    let bench = Fixture::new();
    let mut settings = settings(vec![bench.pair("a", &["montague.example"])]);
    settings.min_version = TlsVersion::Tls13;
    let tls = bench.start_with(&settings);
    let (near, far) = run_handshake(&tls, &bench.client(&[&TLS12]), "montague.example", None).await;
    assert_eq!(alert(near), AlertDescription::ProtocolVersion);
    assert!(matches!(far, Err(AcceptError::Refused(_))));
    let (near, _) = run_handshake(&tls, &bench.client(&[&TLS13]), "montague.example", None).await;
    assert!(near.is_ok());
}

/// XEP-0368 section 3, RFC 7301 section 3.2.
#[tokio::test]
async fn direct_tls_accepts_only_client_alpn_or_none() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let mut client = bench.client(&[&TLS13]);
    for (offered, agreed) in [
        (&["h2", "xmpp-client"][..], Some(&b"xmpp-client"[..])),
        (&[], None),
    ] {
        client.alpn_protocols = offered
            .iter()
            .map(|name| name.as_bytes().to_vec())
            .collect();
        let (near, far) = connect(&tls, &client, "montague.example", None, true).await;
        assert_eq!(near.unwrap().get_ref().1.alpn_protocol(), agreed);
        assert!(far.is_ok());
    }

    client.alpn_protocols = vec![b"xmpp-server".to_vec(), b"h2".to_vec()];
    let (near, far) = connect(&tls, &client, "montague.example", None, true).await;
    assert_eq!(alert(near), AlertDescription::NoApplicationProtocol);
    assert!(matches!(
        far,
        Err(AcceptError::Refused(Error::NoApplicationProtocol))
    ));
    // After STARTTLS the protocol is already determined, so ALPN is ignored.
    let (near, far) = run_handshake(&tls, &client, "montague.example", None).await;
    assert!(near.is_ok() && far.is_ok());
}

/// A client that sends its first bytes in one segment with its Finished.
#[tokio::test]
async fn data_sent_with_the_handshake_is_buffered_in_the_connection() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let (mut near, far) = sockets().await;
    let config = Arc::new(bench.client(&[&TLS13]));
    let name = ServerName::try_from("montague.example").unwrap();
    let client = async {
        let mut connection = rustls::ClientConnection::new(config, name).unwrap();
        let mut flight = Vec::new();
        connection.write_tls(&mut flight).unwrap();
        near.write_all(&flight).await.unwrap();
        while connection.is_handshaking() {
            let mut segment = [0; 4096];
            let length = near.read(&mut segment).await.unwrap();
            connection.read_tls(&mut &segment[..length]).unwrap();
            connection.process_new_packets().unwrap();
        }
        std::io::Write::write_all(&mut connection.writer(), b"<stream:stream>").unwrap();
        flight.clear();
        while connection.wants_write() {
            connection.write_tls(&mut flight).unwrap();
        }
        near.write_all(&flight).await.unwrap();
        near
    };
    let (_near, accepted) = tokio::join!(client, tls.accept(far, None, false, None, TIMEOUT));
    let mut accepted = accepted.unwrap();
    let mut read = [0; 15];
    std::io::Read::read_exact(&mut accepted.connection.reader(), &mut read).unwrap();
    assert_eq!(&read, b"<stream:stream>");
}

#[tokio::test(start_paused = true)]
async fn handshake_with_a_silent_client_times_out() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let (_near, far) = sockets().await;
    let started = tokio::time::Instant::now();
    let accepted = tls
        .accept(far, None, true, None, Duration::from_secs(30))
        .await;
    assert!(matches!(accepted, Err(AcceptError::TimedOut)));
    assert_eq!(started.elapsed().as_secs(), 30);
}

#[tokio::test]
async fn non_tls_data_and_early_close_are_distinct_errors() {
    let bench = Fixture::new();
    let tls = bench.start(vec![bench.pair("a", &["montague.example"])]);
    let (mut near, far) = sockets().await;
    near.write_all(b"GET / HTTP/1.1\r\n\r\n").await.unwrap();
    let accepted = tls.accept(far, None, true, None, TIMEOUT).await;
    assert!(matches!(accepted, Err(AcceptError::Refused(_))));

    let (near, far) = sockets().await;
    drop(near);
    assert!(matches!(
        tls.accept(far, None, true, None, TIMEOUT).await,
        Err(AcceptError::Closed)
    ));
}

fn alert<T>(near: std::io::Result<T>) -> AlertDescription {
    let Err(error) = near else {
        panic!("there was no alert")
    };
    match error.downcast::<Error>() {
        Ok(Error::AlertReceived(alert)) => alert,
        other => panic!("not an alert: {other:?}"),
    }
}
