//! Kafka beside a webhook, which makes it use a cursor instead of deleting rows.

use meerkat_tests::services::kafka::KafkaServer;

use crate::kafka::fixture::*;

/// The port belongs to a listener that never accepts, so every request hangs.
fn hanging_webhook(port: u16) -> String {
    let secret = format!("whsec_{}", "A".repeat(32));
    let url = format!("http://127.0.0.1:{port}/");
    format!("[{{ name = 'crm', url = '{url}', secret = '{secret}', events = ['account'] }}]")
}

#[tokio::test(flavor = "multi_thread")]
async fn kafka_gets_each_event_once_while_a_webhook_is_dead_and_after_its_removal() {
    let _permit = acquire_permit().await;
    let kafka = prepared(KafkaServer::shared()).await;
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("binds");
    let webhook = hanging_webhook(listener.local_addr().expect("is bound").port());
    let mut server = server(&kafka, &[("MEERKAT__WEBHOOK", &webhook)]);
    server.account("romeo");
    server.account("juliet");
    let status = until(&server, "published", |status| {
        status["confirmed"] == 2 && status["sinks"][0]["rows"] == 0
    });
    assert_eq!(status["sinks"][0]["name"], "kafka");
    assert!(status["sinks"][0]["lastSuccess"].is_string());
    assert!(status["sinks"][1]["rows"] == 2 && status["rows"] == 2);

    server.signal("-TERM");
    server.wait();
    let (broker, topics) = (kafka.broker(), topics(&kafka));
    let mut variables = vec![(BROKERS, &*broker)];
    variables.extend(topics.iter().map(|(name, topic)| (&**name, &**topic)));
    server.run(&variables);
    server.started();
    server.account("nurse");
    drained(&server);
    let events = events(&kafka, ACCOUNT).into_iter();
    let mut accounts: Vec<String> = events.map(|(key, _)| key).collect();
    accounts.sort();
    assert_eq!(
        accounts,
        ["juliet@localhost", "nurse@localhost", "romeo@localhost"]
    );
}
