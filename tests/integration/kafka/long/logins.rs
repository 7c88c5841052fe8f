//! Client certificates and OAUTHBEARER, against a broker that verifies both.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair};
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::http_mock::{self, Response};
use meerkat_tests::services::kafka::KafkaServer;
use meerkat_tests::speed;
use serde_json::json;
use tempfile::TempDir;

use crate::kafka::fixture::*;

const OAUTHBEARER: (&str, &str) = ("SASL", "OAUTHBEARER");
const CLIENT_SECRET: &str = "s3cret+of/meerkat";
/// Lifetime of tokens and of the broker's sessions.
const TOKEN_SECONDS: u64 = 6;

/// Starts a server. `settings` are keys of `storage.kafka`, spelled as in environment variables.
fn start(kafka: &KafkaServer, settings: &[(&str, &str)]) -> ProcessServer {
    let broker = kafka.secure_broker();
    let authority = kafka.authority().display().to_string();
    let usual = [("BROKERS", &*broker), ("TLS", "true"), ("CA", &*authority)];
    let named = |(key, value): &(&str, &str)| {
        (
            format!("MEERKAT__STORAGE__KAFKA__{key}"),
            (*value).to_owned(),
        )
    };
    let variables: Vec<_> = usual.iter().chain(settings).map(named).collect();
    ProcessServer::start_with(
        &variables
            .iter()
            .map(|(name, value)| (&**name, &**value))
            .collect::<Vec<_>>(),
    )
}

fn doctor(server: &ProcessServer) -> String {
    let output = server.ctl(&["doctor"]).out;
    output
        .lines()
        .filter(|line| line.contains(" kafka "))
        .collect::<Vec<_>>()
        .join("\n")
}

/// Asserts that both the status and the doctor finding contain `words`.
#[track_caller]
fn fails_with(server: &ProcessServer, words: &str) {
    server.account("tybalt");
    until(server, words, |status| {
        status["trouble"]
            .as_str()
            .is_some_and(|error| error.contains(words))
    });
    let found = doctor(server);
    assert!(
        found.starts_with("FAILED ") && found.contains(words),
        "{words}: {found}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn client_certificate_authenticates_to_the_broker() {
    let _permit = acquire_permit().await;
    let ours = KafkaServer::authority_alone();
    let stranger = KafkaServer::authority_alone();
    let file = |folder: &TempDir, name: &str| folder.path().join(name).display().to_string();
    let kafka = prepared(KafkaServer::start_with(&format!(
        "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_SSL:SSL\n\
         ssl.client.auth=required\nssl.truststore.type=PEM\nssl.truststore.location={}",
        file(&ours, "authority.pem")
    )))
    .await;
    let own = file(&ours, "client.pem");
    let other = file(&stranger, "client.pem");
    let server = start(&kafka, &[("CERTIFICATE", &own), ("KEY", &own)]);
    server.account("romeo");
    drained(&server);
    assert!(doctor(&server).starts_with("ok "), "{}", doctor(&server));
    assert_eq!(events(&kafka, ACCOUNT).len(), 1);

    fails_with(&start(&kafka, &[]), "storage.kafka.certificate");
    fails_with(
        &start(&kafka, &[("CERTIFICATE", &other), ("KEY", &other)]),
        "storage.kafka.certificate",
    );

    // A batch waits with a refused certificate until the files are replaced.
    let renewed = file(&stranger, "renewed.pem");
    std::fs::copy(&other, &renewed).expect("copies");
    let renewing = start(&kafka, &[("CERTIFICATE", &renewed), ("KEY", &renewed)]);
    renewing.account("juliet");
    std::fs::write(&renewed, "-----BEGIN CERTIFICATE-----\n").expect("writes");
    renewing.wait_for_log("failed to reload the TLS files for Kafka");
    std::fs::copy(&own, &renewed).expect("copies");
    renewing.wait_for_log("reloaded the TLS files for Kafka");
    drained(&renewing);
    assert_eq!(events(&kafka, ACCOUNT).len(), 2);

    for (key, words) in [
        (other, "is not the private key"),
        (file(&ours, "missing"), "(storage.kafka.key)"),
    ] {
        let mut server = ProcessServer::absent();
        server.run(&[
            (BROKERS, &kafka.secure_broker()),
            ("MEERKAT__STORAGE__KAFKA__TLS", "true"),
            ("MEERKAT__STORAGE__KAFKA__CERTIFICATE", &own),
            ("MEERKAT__STORAGE__KAFKA__KEY", &key),
        ]);
        assert_ne!(server.wait(), Some(0));
        assert!(
            server.log().contains(words) && !server.log().contains("BEGIN"),
            "{}",
            server.log()
        );
    }
}

/// An OAuth provider that signs JWTs.
struct Provider {
    key: EcdsaKeyPair,
    issued: AtomicUsize,
    hangs: AtomicBool,
}

impl Provider {
    fn new() -> Provider {
        let key = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).expect("a key");
        Provider {
            key,
            issued: AtomicUsize::new(0),
            hangs: AtomicBool::new(false),
        }
    }

    fn jwt(&self, seconds: u64) -> String {
        let now = SystemTime::now()
            .duration_since(UNIX_EPOCH)
            .expect("after 1970")
            .as_secs();
        let claims = json!({ "sub": "meerkat", "iss": "tests", "aud": "kafka", "iat": now, "exp": now + seconds + 1 });
        let parts = [json!({ "alg": "ES256", "kid": "one" }), claims];
        let signed = parts
            .map(|part| URL_SAFE_NO_PAD.encode(part.to_string()))
            .join(".");
        let signature = self
            .key
            .sign(&SystemRandom::new(), signed.as_bytes())
            .expect("signs");
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
    }

    /// Starts a broker that accepts this provider's tokens and ends each session when its token
    /// expires.
    async fn broker(&self, folder: &TempDir) -> KafkaServer {
        let (x, y) = self.key.public_key().as_ref()[1..].split_at(32);
        let x = URL_SAFE_NO_PAD.encode(x);
        let y = URL_SAFE_NO_PAD.encode(y);
        let keys = json!({ "keys": [{ "kty": "EC", "crv": "P-256", "kid": "one", "use": "sig", "x": x, "y": y }] });
        let file = folder.path().join("jwks.json");
        std::fs::write(&file, keys.to_string()).expect("writes");
        let listener = "listener.name.sasl_ssl.oauthbearer";
        let package = "org.apache.kafka.common.security.oauthbearer";
        prepared(KafkaServer::start_with(&format!(
            "sasl.enabled.mechanisms=OAUTHBEARER\n\
             {listener}.sasl.jaas.config={package}.OAuthBearerLoginModule required;\n\
             {listener}.sasl.server.callback.handler.class={package}.OAuthBearerValidatorCallbackHandler\n\
             sasl.oauthbearer.jwks.endpoint.url=file:{}\n\
             sasl.oauthbearer.expected.audience=kafka\nsasl.oauthbearer.expected.issuer=tests\n\
             sasl.oauthbearer.clock.skew.seconds=0\nconnections.max.reauth.ms={TOKEN_SECONDS}000",
            file.display()
        )))
        .await
    }

    /// Starts the token endpoint and returns its URL.
    fn serve(self: Arc<Self>) -> String {
        let basic = format!("Basic {}", STANDARD.encode("meerkat:s3cret%2Bof%2Fmeerkat"));
        http_mock::serve(move |request| {
            while self.hangs.load(SeqCst) {
                std::thread::sleep(Duration::from_millis(50));
            }
            assert_eq!(
                request.body,
                "grant_type=client_credentials&scope=events%20write"
            );
            if request.header("authorization") != Some(basic.as_str()) {
                return Response::new(401, json!({ "error": "invalid_client" }).to_string());
            }
            self.issued.fetch_add(1, SeqCst);
            let token = self.jwt(TOKEN_SECONDS);
            Response::new(
                200,
                json!({ "access_token": token, "expires_in": TOKEN_SECONDS }).to_string(),
            )
        })
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn tokens_are_refreshed_and_an_endpoint_outage_lets_chat_through_in_time() {
    let _permit = acquire_permit().await;
    let provider = Arc::new(Provider::new());
    let folder = TempDir::new().expect("a temporary directory");
    let kafka = provider.broker(&folder).await;
    let url = provider.clone().serve();
    let with_secret = |secret: &str| {
        let client = [
            ("OAUTH__CLIENT_ID", "meerkat"),
            ("OAUTH__CLIENT_SECRET", secret),
        ];
        start(
            &kafka,
            &[
                OAUTHBEARER,
                ("OAUTH__TOKEN_URL", &url),
                ("OAUTH__SCOPE", "events write"),
                client[0],
                client[1],
            ],
        )
    };
    let server = with_secret(CLIENT_SECRET);
    server.account("romeo");
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    romeo.appear();
    let mut send = |text: &str| {
        let started = Instant::now();
        romeo.send(&format!(
            "<message to='romeo@localhost' type='chat'><body>{text}</body></message>"
        ));
        romeo.read_until("</message>");
        speed::assert_under("a chat message", started.elapsed(), Duration::from_secs(3));
    };
    // The first token has expired by then.
    until(&server, "refreshed twice", |_| {
        provider.issued.load(SeqCst) >= 3
    });
    send("refreshed");
    drained(&server);
    let found = doctor(&server);
    assert!(
        found.starts_with("ok ") && found.contains(&format!("a token from {url}")),
        "{found}"
    );
    assert!(
        found.contains("acknowledges an event when"),
        "the admin client has no token: {found}"
    );

    provider.hangs.store(true, SeqCst);
    let is_named = |error: &str| error.contains("storage.kafka.oauth.token_url");
    until(&server, "without a token", |status| {
        status["trouble"].as_str().is_some_and(is_named)
    });
    send("outage");
    assert!(is_named(&doctor(&server)));
    provider.hangs.store(false, SeqCst);
    drained(&server);
    let accepted = first_seen(events(&kafka, ACCEPTED).into_iter());
    assert_eq!(
        accepted
            .iter()
            .map(|(_, event)| body(event))
            .collect::<Vec<_>>(),
        ["refreshed", "outage"]
    );
    assert!(
        !server.log().contains(CLIENT_SECRET) && !server.log().contains("eyJ"),
        "{}",
        server.log()
    );

    fails_with(&with_secret("wrong"), "invalid_client");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_token_file_is_read_again() {
    let _permit = acquire_permit().await;
    let provider = Provider::new();
    let folder = TempDir::new().expect("a temporary directory");
    let kafka = provider.broker(&folder).await;
    let file = folder.path().join("token");
    let settings = [
        OAUTHBEARER,
        ("OAUTH__TOKEN_PATH", file.to_str().expect("UTF-8")),
    ];
    std::fs::write(&file, provider.jwt(20) + "\n").expect("writes");
    let server = start(&kafka, &settings);
    server.account("romeo");
    drained(&server);
    let has_expired = |error: &str| error.contains("contains an expired token");
    until(&server, "expired", |status| {
        status["trouble"].as_str().is_some_and(has_expired)
    });
    std::fs::write(&file, provider.jwt(600)).expect("writes");
    server.account("juliet");
    drained(&server);
    assert_eq!(first_seen(events(&kafka, ACCOUNT).into_iter()).len(), 2);
    assert!(doctor(&server).starts_with("ok "));

    std::fs::write(&file, Provider::new().jwt(600)).expect("writes");
    fails_with(&start(&kafka, &settings), "invalid_token");
}
