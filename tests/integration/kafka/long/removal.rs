//! A message that is removed during a broker outage is published without its content
//! (delivery: removed-stays-removed).

use meerkat_tests::client::BlockingClient;
use meerkat_tests::services::kafka::KafkaServer;

use crate::kafka::fixture::*;

#[tokio::test(flavor = "multi_thread")]
async fn batch_that_the_producer_holds_loses_the_removed_text() {
    let _permit = acquire_permit().await;
    let kafka = prepared(KafkaServer::start()).await;
    let server = server(&kafka, &[]);
    server.account("romeo");
    let mut romeo = BlockingClient::login(server.client_port(), "romeo", "orchard");
    romeo.appear();
    drained(&server);
    kafka.control("kill");
    romeo.send("<message to='romeo@localhost' type='chat' id='m1'><body>Rosaline</body></message>");
    romeo.read_until("Rosaline");
    until(&server, "reporting an error", |status| {
        !status["trouble"].is_null()
    });
    server.json(&[
        "message",
        "remove",
        "--archive",
        "romeo@localhost",
        "--id",
        "m1",
    ]);

    kafka.control("start");
    drained(&server);
    let accepted = events(&kafka, ACCEPTED);
    let (_, first) = accepted.first().expect("an event");
    assert_eq!(first["message_id"], "m1");
    assert_eq!(first["removed"], true);
    let all = [accepted, events(&kafka, ARCHIVED)].concat();
    assert!(!format!("{all:?}").contains("Rosaline"), "{all:?}");
}
