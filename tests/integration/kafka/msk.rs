//! The token for Amazon MSK. The broker's IAM plugin is not public, so a mock implements the Kafka
//! protocol up to the login.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use meerkat_config::Kafka;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::aws::{CredentialServices, Session, is_presigned, offline, parameter};
use meerkat_tests::services::kafka::KafkaServer;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};

use crate::kafka::fixture::BROKERS;

const SASL_HANDSHAKE: u8 = 17;
const API_VERSIONS: u8 = 18;
const SASL_AUTHENTICATE: u8 = 36;
const UNSUPPORTED_VERSION: u8 = 35;

/// Returns the token in a client's first SASL message (RFC 7628 section 3.1).
fn receive_token(tls: Arc<ServerConfig>, socket: TcpStream) -> Option<String> {
    let mut stream = StreamOwned::new(ServerConnection::new(tls).ok()?, socket);
    loop {
        let mut length = [0; 4];
        stream.read_exact(&mut length).ok()?;
        let mut request = vec![0; u32::from_be_bytes(length) as usize];
        stream.read_exact(&mut request).ok()?;
        let api = request[1];
        let version = request[3];
        let correlation = &request[4..8];
        let body = match api {
            API_VERSIONS => {
                let error = if version == 0 { 0 } else { UNSUPPORTED_VERSION };
                let apis = [
                    (SASL_HANDSHAKE, 1),
                    (API_VERSIONS, 0),
                    (SASL_AUTHENTICATE, 0),
                ];
                [
                    &[0, error, 0, 0, 0, 3][..],
                    &apis.map(|(api, newest)| [0, api, 0, 0, 0, newest]).concat(),
                ]
                .concat()
            }
            SASL_HANDSHAKE => [&[0_u8, 0, 0, 0, 0, 1, 0, 11][..], b"OAUTHBEARER"].concat(),
            _ => {
                let message = String::from_utf8_lossy(&request);
                return Some(
                    message
                        .split_once("auth=Bearer ")?
                        .1
                        .trim_end_matches('\u{1}')
                        .to_owned(),
                );
            }
        };
        let length = (4 + body.len() as u32).to_be_bytes();
        stream
            .write_all(&[&length[..], correlation, &body].concat())
            .ok()?;
    }
}

#[test]
fn the_token_is_a_presigned_url() {
    let folder = KafkaServer::authority_alone();
    let pem = folder.path().join("client.pem");
    let chain = vec![CertificateDer::from_pem_file(&pem).expect("a certificate")];
    let tls =
        ServerConfig::builder_with_provider(rustls::crypto::aws_lc_rs::default_provider().into());
    let tls = tls
        .with_safe_default_protocol_versions()
        .expect("versions")
        .with_no_client_auth();
    let tls = Arc::new(
        tls.with_single_cert(chain, PrivateKeyDer::from_pem_file(&pem).expect("a key"))
            .expect("a pair"),
    );
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let broker = listener.local_addr().expect("bound").to_string();
    let (sender, tokens) = mpsc::channel();
    std::thread::spawn(move || {
        let mut received = listener
            .incoming()
            .flatten()
            .filter_map(|socket| receive_token(tls.clone(), socket));
        received.try_for_each(|token| sender.send(token))
    });

    let access_key = "ASIAMSK".to_owned();
    let secret_key = "secret-of-msk".to_owned();
    let token = "a+b/c=".to_owned();
    let aws = CredentialServices::start(Some(Session {
        access_key,
        secret_key,
        token,
        seconds: 3600,
    }));
    let role = aws.web_identity(folder.path());
    let authority = folder.path().join("authority.pem");
    let mut variables = offline();
    variables.extend([
        (BROKERS, &*broker),
        ("MEERKAT__STORAGE__KAFKA__TLS", "true"),
        (
            "MEERKAT__STORAGE__KAFKA__CA",
            authority.to_str().expect("UTF-8"),
        ),
        ("MEERKAT__STORAGE__KAFKA__SASL", "AWS_MSK_IAM"),
        ("AWS_REGION", "eu-north-1"),
    ]);
    variables.extend(role.iter().map(|(name, value)| (*name, value.as_str())));
    let server = ProcessServer::start_with(&variables);
    let token = tokens
        .recv_timeout(Duration::from_mins(1))
        .unwrap_or_else(|_| panic!("no login: {}", server.log()));

    let url = String::from_utf8(URL_SAFE_NO_PAD.decode(token).expect("base64url")).expect("a URL");
    assert!(
        url.starts_with("https://kafka.eu-north-1.amazonaws.com/?Action=kafka-cluster%3AConnect&"),
        "{url}"
    );
    assert_eq!(parameter(&url, "X-Amz-Expires"), Some("900"));
    assert_eq!(
        parameter(&url, "X-Amz-Security-Token"),
        Some("a%2Bb%2Fc%3D")
    );
    assert!(
        url.contains("%2Feu-north-1%2Fkafka-cluster%2Faws4_request&"),
        "{url}"
    );
    let (signed, _) = url.split_once("&User-Agent=").expect("a user agent");
    assert!(
        is_presigned(
            "GET",
            signed,
            "host:kafka.eu-north-1.amazonaws.com\n",
            Some(""),
            "secret-of-msk"
        ),
        "{url}"
    );
}

#[test]
fn the_region_is_read_from_the_names_of_brokers() {
    for (broker, region) in [
        (
            "b-1.chat.a1b2c3.c2.kafka.eu-central-1.amazonaws.com:9098",
            Some("eu-central-1"),
        ),
        (
            "boot-a1b2c3.c1.kafka-serverless.us-east-2.amazonaws.com:9098",
            Some("us-east-2"),
        ),
        ("kafka-1234.elb.us-east-2.amazonaws.com:9098", None),
    ] {
        let settings = Kafka {
            brokers: vec![broker.parse().expect("a broker")],
            ..Kafka::default()
        };
        assert_eq!(settings.msk_region().as_deref(), region);
    }
}
