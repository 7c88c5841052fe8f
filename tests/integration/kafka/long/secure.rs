//! Brokers that require TLS and SASL authentication.

use std::process::Command;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::{CommandOutput, ProcessServer, binaries, run};
use meerkat_tests::services::kafka::{KafkaServer, USER};

use crate::kafka::fixture::*;

const MECHANISMS: [&str; 3] = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"];

/// Settings for the connection to the brokers.
#[derive(Clone)]
struct Settings {
    broker: String,
    tls: &'static str,
    authority: String,
    mechanism: &'static str,
    password: &'static str,
    topics: Vec<(String, String)>,
}

impl Settings {
    fn right(kafka: &KafkaServer) -> Settings {
        Settings {
            broker: kafka.secure_broker(),
            tls: "true",
            authority: text(kafka),
            mechanism: "SCRAM-SHA-512",
            password: USER.1,
            topics: topics(kafka),
        }
    }

    fn variables(&self) -> Vec<(&str, &str)> {
        let variables: [(&str, &str); 6] = [
            (BROKERS, &self.broker),
            ("MEERKAT__STORAGE__KAFKA__TLS", self.tls),
            ("MEERKAT__STORAGE__KAFKA__CA", &self.authority),
            ("MEERKAT__STORAGE__KAFKA__SASL", self.mechanism),
            ("MEERKAT__STORAGE__KAFKA__USERNAME", USER.0),
            ("MEERKAT__STORAGE__KAFKA__PASSWORD", self.password),
        ];
        let topics = self.topics.iter().map(|(name, topic)| (&**name, &**topic));
        variables.into_iter().chain(topics).collect()
    }

    fn doctor(&self, server: &ProcessServer) -> CommandOutput {
        let mut command = Command::new(&binaries().tool);
        command
            .arg("doctor")
            .arg("--data")
            .arg(server.data())
            .envs(self.variables());
        run(command, "")
    }
}

fn text(kafka: &KafkaServer) -> String {
    kafka.authority().to_str().expect("UTF-8").to_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn every_mechanism_over_tls() {
    let _permit = acquire_permit().await;
    let kafka = prepared(KafkaServer::shared()).await;
    for mechanism in MECHANISMS {
        let settings = Settings {
            mechanism,
            ..Settings::right(&kafka)
        };
        let server = ProcessServer::start_with(&settings.variables());
        server.account("romeo");
        drained(&server);
        let output = settings.doctor(&server).out;
        let found = output
            .lines()
            .find(|line| line.contains(" kafka "))
            .unwrap_or_default();
        assert!(
            found.starts_with("ok ") && found.contains(&settings.broker),
            "{output}"
        );
        assert!(
            !server.log().contains(USER.1) && !output.contains(USER.1),
            "the password is leaked"
        );
    }
    assert_eq!(events(&kafka, ACCOUNT).len(), MECHANISMS.len());
    wrong_settings(&kafka);
}

/// Restarts one server with a series of wrong settings. Each error must name the broker and the
/// configuration key, and chat must keep working. With the right settings, no event is missing.
fn wrong_settings(kafka: &KafkaServer) {
    let right = Settings::right(kafka);
    // A CA that did not sign the broker's certificate.
    let other = KafkaServer::authority_alone();
    let stranger = other
        .path()
        .join("authority.pem")
        .to_str()
        .expect("UTF-8")
        .to_owned();
    let password = |mechanism| Settings {
        mechanism,
        password: "wrong",
        ..right.clone()
    };
    let faults = [
        (password("PLAIN"), "storage.kafka.password"),
        (password("SCRAM-SHA-256"), "storage.kafka.password"),
        (password("SCRAM-SHA-512"), "storage.kafka.password"),
        (
            Settings {
                authority: stranger,
                ..right.clone()
            },
            "storage.kafka.ca",
        ),
        (
            Settings {
                tls: "false",
                ..right.clone()
            },
            "storage.kafka.tls",
        ),
        (
            Settings {
                broker: kafka.broker(),
                ..right.clone()
            },
            "storage.kafka.tls",
        ),
    ];
    let mut server = ProcessServer::absent();
    for (number, (settings, key)) in faults.iter().enumerate() {
        let before = if number == 0 { 0 } else { server.log().len() };
        server.run(&settings.variables());
        server.started();
        if number == 0 {
            server.account("mercutio");
        }
        let mut mercutio = BlockingClient::login(server.client_port(), "mercutio", "street");
        mercutio.appear();
        mercutio.send(&format!(
            "<message to='mercutio@localhost' type='chat'><body>{number}</body></message>"
        ));
        mercutio.read_until("</message>");
        let names = |published: &str| {
            [&*settings.broker, key]
                .iter()
                .all(|part| published.contains(part))
        };
        until(&server, "reporting that error", |status| {
            status["trouble"].as_str().is_some_and(names)
        });
        // The driver has several messages for one error, and only the first is logged.
        let is_logged = |log: &str| {
            log.lines()
                .any(|line| line.contains("event stream unavailable") && names(line))
        };
        until(&server, "logged", |_| {
            server.log().get(before..).is_some_and(is_logged)
        });
        let output = settings.doctor(&server);
        let failed = output
            .out
            .lines()
            .any(|line| line.starts_with("FAILED ") && line.contains(" kafka ") && names(line));
        assert!(failed, "{key}: {}", output.out);
        assert!(
            !server.log().contains(USER.1) && !output.out.contains(USER.1),
            "the password is leaked"
        );
        server.signal("-TERM");
        assert_eq!(server.wait(), Some(0));
    }
    server.run(&right.variables());
    server.started();
    drained(&server);
    let published: Vec<String> = events(kafka, ACCEPTED)
        .iter()
        .map(|(_, event)| body(event))
        .collect();
    assert_eq!(published, ["0", "1", "2", "3", "4", "5"]);
}
