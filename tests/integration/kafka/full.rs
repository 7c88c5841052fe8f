//! A broker outage that lasts until the outbox is full.

use std::time::Duration;

use meerkat_tests::client::BlockingClient;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::kafka::KafkaServer;
use serde_json::Value;

use crate::kafka::fixture::*;

const MESSAGES: usize = 400;
const MAX_BYTES: &str = "65536";

/// Starts a server whose broker is not running yet, and logs in two clients.
fn alone(when_full: &str) -> (KafkaServer, ProcessServer, BlockingClient, BlockingClient) {
    let kafka = KafkaServer::stopped("");
    let bounds = [
        ("MEERKAT__OUTBOX__MAX_BYTES", MAX_BYTES),
        ("MEERKAT__OUTBOX__WHEN_FULL", when_full),
        ("MEERKAT__STORAGE__KAFKA__BUFFER_EVENTS", "100"),
    ];
    let server = server(&kafka, &bounds);
    server.account("romeo");
    server.account("juliet");
    let romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    let mut juliet = BlockingClient::login(server.client_port(), "juliet", "balcony");
    juliet.appear();
    (kafka, server, romeo, juliet)
}

fn message(n: usize) -> String {
    let filler = "x".repeat(400);
    format!(
        "<message to='juliet@localhost' type='chat' id='n{n}'><body>{n} {filler}</body></message>"
    )
}

fn number(body: &str) -> usize {
    body.split(' ')
        .next()
        .and_then(|number| number.parse().ok())
        .expect("a number")
}

/// Checks that the reported error names the broker and the configuration key, and that the failure
/// is logged.
fn assert_error_names_broker(server: &ProcessServer, kafka: &KafkaServer) {
    let status = until(server, "reporting an error", |status| {
        !status["trouble"].is_null()
    });
    let error = status["trouble"].as_str().expect("an error message");
    for part in [kafka.broker().as_str(), "storage.kafka.brokers"] {
        assert!(error.contains(part), "{part} is not in {error}");
    }
    until(server, "logged", |_| {
        server
            .log()
            .contains("event stream unavailable; events are queued in the outbox")
    });
}

mod long {
    use super::*;

    #[tokio::test(flavor = "multi_thread")]
    async fn drop_policy_discards_the_oldest_events_and_chat_continues() {
        let _permit = acquire_permit().await;
        let (kafka, server, mut romeo, mut juliet) = alone("drop");
        for n in 0..MESSAGES {
            romeo.send(&message(n));
            juliet.read_until(&format!("<body>{n} "));
            // Send about as fast as the outbox size is checked.
            if n % 50 == 49 {
                until(&server, "within its limit", |status| {
                    status["bytes"].as_u64() <= Some(65_536)
                });
            }
        }
        assert_error_names_broker(&server, &kafka);
        let status = until(&server, "within its limit", |status| {
            status["bytes"].as_u64() <= Some(65_536)
        });
        let dropped = status["dropped"].as_u64().expect("a number") as usize;
        assert!(dropped > 100, "{status}");
        assert_eq!(
            metric(&server, "meerkat_outbox_dropped_total") as usize,
            dropped
        );
        assert_eq!(metric(&server, "meerkat_events_stream_up"), 0.0);
        assert!(metric(&server, "meerkat_outbox_bytes") > 10_000.0);
        assert!(
            server.log().contains("outbox.max_bytes"),
            "{}",
            server.log()
        );
        // The buffer of delivery events is full at this point. Events that the stream rejected also
        // count as lost.
        let lost = |status: &Value| status["lost"].as_u64().is_some_and(|lost| lost > 0);
        until(&server, "reported lost events", |status| {
            lost(status)
                && status["lost"].as_f64() == Some(metric(&server, "meerkat_events_lost_total"))
        });

        kafka.control("start");
        kafka.create_topics(&TOPICS).await;
        drained(&server);
        // The newest events arrive in order and without a gap.
        let found: Vec<usize> = first_seen(events(&kafka, ACCEPTED).into_iter())
            .iter()
            .map(|(_, event)| number(&body(event)))
            .collect();
        let expected: Vec<usize> = (MESSAGES - found.len()..MESSAGES).collect();
        assert_eq!(found, expected);
        assert!(
            found.len() > 50 && found.len() < MESSAGES - 100,
            "{}",
            found.len()
        );
        until(&server, "recovered", |status| status["trouble"].is_null());
        assert_eq!(metric(&server, "meerkat_events_stream_up"), 1.0);
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn wait_policy_rejects_messages_and_loses_no_events() {
        let _permit = acquire_permit().await;
        let (kafka, server, mut romeo, mut juliet) = alone("wait");
        let mut saved = Vec::new();
        let mut refused = 0;
        for n in 0..MESSAGES {
            romeo.send(&message(n));
            romeo.send(&format!(
                "<iq type='get' id='p{n}'><ping xmlns='urn:xmpp:ping'/></iq>"
            ));
            let received = romeo.read_until(&format!("id='p{n}'"));
            if received.contains(&format!("id='n{n}'")) {
                assert!(
                    received.contains("type='wait'") && received.contains("resource-constraint"),
                    "{received}"
                );
                refused += 1;
            } else {
                juliet.read_until(&format!("<body>{n} "));
                saved.push(n);
            }
        }
        assert!(
            refused > 100 && saved.len() > 50,
            "{refused} refused, {} saved",
            saved.len()
        );
        assert_error_names_broker(&server, &kafka);
        let status = until(&server, "full", |status| {
            status["bytes"].as_u64() >= Some(60_000)
        });
        assert!(
            status["bytes"].as_u64() < Some(65_536 + 2_000) && status["dropped"] == 0,
            "{status}"
        );

        kafka.control("start");
        kafka.create_topics(&TOPICS).await;
        drained(&server);
        // The store notices deletions by others only when it measures the outbox again.
        tokio::time::sleep(Duration::from_millis(1_500)).await;
        romeo.send(&message(MESSAGES));
        juliet.read_until(&format!("<body>{MESSAGES} "));
        saved.push(MESSAGES);
        drained(&server);
        let found: Vec<usize> = first_seen(events(&kafka, ACCEPTED).into_iter())
            .iter()
            .map(|(_, event)| number(&body(event)))
            .collect();
        assert_eq!(found, saved, "exactly the saved messages are published");
    }

    /// An account's events from before its deletion are still published, and then leave the outbox.
    #[tokio::test(flavor = "multi_thread")]
    async fn events_of_a_deleted_account_are_still_published() {
        let _permit = acquire_permit().await;
        let (kafka, server, mut romeo, mut juliet) = alone("drop");
        romeo.send(&message(0));
        juliet.read_until("<body>0 ");
        server
            .ctl(&["account", "removeUser", "--user", "romeo@localhost"])
            .done();
        let waiting = until(&server, "kept", |status| status["rows"].as_u64() >= Some(4));
        assert_eq!(waiting["dropped"], 0);
        kafka.control("start");
        kafka.create_topics(&TOPICS).await;
        drained(&server);
        assert_eq!(events(&kafka, ACCEPTED).len(), 1);
        let own = events(&kafka, ACCOUNT)
            .into_iter()
            .filter(|(key, _)| key == "romeo@localhost");
        let actions: Vec<String> = own
            .filter_map(|(_, event)| Some(event["action"].as_str()?.to_owned()))
            .collect();
        assert_eq!(actions, ["created", "removed"]);
    }
}
