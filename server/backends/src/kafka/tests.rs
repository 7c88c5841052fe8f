//! Tests of failures that are hard to cause on a real broker, using the driver's mock cluster.

use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::message::Message;
use rdkafka::mocking::MockCluster;
use rdkafka::types::{RDKafkaApiKey, RDKafkaRespErr};
use rdkafka::{Offset, TopicPartitionList};

use super::*;

const TOPIC: &str = "test.message.accepted";

fn options(brokers: String) -> Options {
    Options {
        brokers,
        topics: vec![
            KafkaTopic {
                topic: Topic::MessageAccepted,
                name: TOPIC.to_owned(),
            },
            KafkaTopic {
                topic: Topic::Presence,
                name: "test.presence".to_owned(),
            },
        ],
        tls: false,
        ca: None,
        certificate: None,
        sasl: None,
        compression: "none",
        max_event_bytes: 100_000,
        buffer_events: 100,
        watch: Arc::new(meerkat_storage::NoopObserver),
    }
}

fn event(topic: Topic, key: &str, payload: &str) -> Event {
    Event {
        topic,
        key: key.to_owned(),
        payload: payload.as_bytes().to_vec(),
    }
}

/// Returns the events numbered `from..to`, alternating between two keys.
fn batch(from: usize, to: usize) -> EventBatch {
    let mut batch = EventBatch::default();
    for n in from..to {
        batch.push(event(
            Topic::MessageAccepted,
            ["a", "b"][n % 2],
            &n.to_string(),
        ));
    }
    batch
}

/// Panics instead of waiting for a delivery report that never arrives.
async fn publish_in_time(kafka: &Kafka, batch: &mut EventBatch) -> Result<(), PublishError> {
    tokio::time::timeout(Duration::from_secs(30), kafka.publish(batch))
        .await
        .expect("every event has an outcome")
}

/// Retries until the batch is delivered, and returns the errors of the failed attempts.
async fn publish_with_retries(kafka: &Kafka, mut batch: EventBatch) -> Vec<String> {
    let mut troubles = Vec::new();
    for _ in 0..50 {
        match publish_in_time(kafka, &mut batch).await {
            Ok(()) => return troubles,
            Err(trouble) => troubles.push(trouble.to_string()),
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("the batch was not delivered: {troubles:?}")
}

/// Consumes the topic's only partition until it has been idle for two seconds.
fn consumed(brokers: &str) -> Vec<usize> {
    let consumer: BaseConsumer = ClientConfig::new()
        .set("bootstrap.servers", brokers)
        .set("group.id", "test")
        .set("enable.auto.commit", "false")
        .create()
        .expect("a consumer");
    let mut places = TopicPartitionList::new();
    places
        .add_partition_offset(TOPIC, 0, Offset::Beginning)
        .expect("a partition offset");
    consumer.assign(&places).expect("assigned");
    let mut found = Vec::new();
    let mut quiet = 0;
    while quiet < 10 {
        match consumer.poll(Duration::from_millis(200)) {
            Some(Ok(message)) => {
                let payload = message.payload().expect("a payload");
                found.push(
                    std::str::from_utf8(payload)
                        .expect("text")
                        .parse()
                        .expect("a number"),
                );
                quiet = 0;
            }
            _ => quiet += 1,
        }
    }
    found
}

/// Asserts that every event arrived at least once, and that first arrivals are in order for each
/// key.
fn assert_in_order(found: &[usize], count: usize) {
    for key in 0..2 {
        let mut first: Vec<usize> = Vec::new();
        for n in found.iter().filter(|n| *n % 2 == key) {
            if !first.contains(n) {
                first.push(*n);
            }
        }
        let expected: Vec<usize> = (0..count).filter(|n| n % 2 == key).collect();
        assert_eq!(first, expected, "consumed {found:?}");
    }
}

fn cluster() -> (
    MockCluster<'static, rdkafka::producer::DefaultProducerContext>,
    Kafka,
    String,
) {
    let cluster = MockCluster::new(1).expect("a cluster");
    cluster.create_topic(TOPIC, 1, 1).expect("a topic");
    let brokers = cluster.bootstrap_servers();
    let kafka = Kafka::new(options(brokers.clone())).expect("settings");
    (cluster, kafka, brokers)
}

#[tokio::test]
async fn published_events_arrive_in_order() {
    let (_cluster, kafka, brokers) = cluster();
    for n in 0..5 {
        assert_eq!(
            publish_with_retries(&kafka, batch(n * 100, (n + 1) * 100)).await,
            Vec::<String>::new()
        );
    }
    let found = consumed(&brokers);
    assert_eq!(found.len(), 500, "no duplicates without failures");
    assert_in_order(&found, 500);
    assert_eq!(kafka.status().error, None);
    assert!(
        kafka.is_enabled(Topic::MessageAccepted)
            && !kafka.is_enabled(Topic::Push)
            && !kafka.is_enabled(Topic::Room)
    );
}

/// The driver retries transient errors without reporting them.
#[tokio::test]
async fn transient_errors_lose_and_reorder_no_events() {
    let (cluster, kafka, brokers) = cluster();
    use RDKafkaRespErr::*;
    for (part, error) in [
        RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION,
        RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT,
        RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS,
        RD_KAFKA_RESP_ERR__TRANSPORT,
    ]
    .into_iter()
    .enumerate()
    {
        cluster.request_errors(RDKafkaApiKey::Produce, &[error; 3]);
        publish_with_retries(&kafka, batch(part * 50, (part + 1) * 50)).await;
    }
    assert_in_order(&consumed(&brokers), 200);
}

/// The driver queues a failed request again, although the stopped producer will never send it.
#[tokio::test]
async fn request_that_fails_after_a_rejection_does_not_block_the_stream() {
    let cluster = MockCluster::new(2).expect("a cluster");
    for (topic, broker) in [(TOPIC, 1), ("test.presence", 2)] {
        cluster.create_topic(topic, 1, 1).expect("a topic");
        cluster
            .partition_leader(topic, 0, Some(broker))
            .expect("a leader");
    }
    let kafka = Kafka::new(options(cluster.bootstrap_servers())).expect("settings");
    let for_both_brokers = |n: usize| {
        let mut batch = batch(n, n + 1);
        batch.push(event(Topic::Presence, "a", "1"));
        batch
    };
    publish_with_retries(&kafka, for_both_brokers(0)).await;

    // The first broker rejects its request while the second one's is in flight.
    let delay = |broker, millis| {
        cluster
            .broker_round_trip_time(broker, Duration::from_millis(millis))
            .expect("a delay");
    };
    delay(1, 300);
    delay(2, 60_000);
    cluster.request_errors(
        RDKafkaApiKey::Produce,
        &[RDKafkaRespErr::RD_KAFKA_RESP_ERR_INVALID_RECORD; 2],
    );
    let producer = kafka.producer().expect("a producer");
    let fail_second_broker = async {
        while producer.client().fatal_error().is_none() {
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        cluster.broker_down(2).expect("down");
    };
    let mut batch = for_both_brokers(1);
    let (published, ()) = tokio::join!(publish_in_time(&kafka, &mut batch), fail_second_broker);
    let trouble = published.expect_err("rejected").to_string();
    assert!(trouble.contains("InvalidRecord"), "{trouble}");

    delay(1, 0);
    delay(2, 0);
    cluster.broker_up(2).expect("up");
    publish_with_retries(&kafka, batch).await;
    assert_in_order(&consumed(&cluster.bootstrap_servers()), 2);
}

/// An event that is too large for the topic or the driver does not block other events.
#[tokio::test]
async fn oversized_event_is_skipped() {
    let (cluster, kafka, brokers) = cluster();
    // Reject the batch, and then its first event on its own.
    cluster.request_errors(
        RDKafkaApiKey::Produce,
        &[RDKafkaRespErr::RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE; 2],
    );
    let mut batch = batch(0, 10);
    batch.push(event(Topic::MessageAccepted, "a", &"x".repeat(200_000)));
    let mut left_out = 0;
    for _ in 0..50 {
        let arrived = publish_in_time(&kafka, &mut batch).await.is_ok();
        left_out += batch.take_skipped();
        if arrived {
            break;
        }
    }
    assert_eq!((batch.pending().count(), left_out), (0, 2));
    assert_eq!(consumed(&brokers), (1..10).collect::<Vec<_>>());
}

/// An idempotent producer would fail permanently.
#[tokio::test]
async fn best_effort_events_arrive_when_idempotence_is_denied() {
    let cluster = MockCluster::new(1).expect("a cluster");
    let refused = RDKafkaRespErr::RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED;
    cluster.request_errors(RDKafkaApiKey::InitProducerId, &[refused; 20]);
    cluster
        .create_topic("test.presence", 1, 1)
        .expect("a topic");
    let kafka = Kafka::new(options(cluster.bootstrap_servers())).expect("settings");
    kafka.offer(event(Topic::Presence, "a", "1"));
    until_delivered(&kafka, 1).await;
}

#[tokio::test]
async fn error_names_a_denied_producer_id() {
    let cluster = MockCluster::new(1).expect("a cluster");
    let refused = RDKafkaRespErr::RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED;
    cluster.request_errors(RDKafkaApiKey::InitProducerId, &[refused; 20]);
    cluster.create_topic(TOPIC, 1, 1).expect("a topic");
    let kafka = Kafka::new(options(cluster.bootstrap_servers())).expect("settings");
    let published = publish_in_time(&kafka, &mut batch(0, 10)).await;
    let trouble = published.expect_err("denied").to_string();
    assert!(trouble.contains("storage.kafka.username"), "{trouble}");
}

async fn until_delivered(kafka: &Kafka, count: u64) {
    for _ in 0..100 {
        if kafka.status().delivered == count {
            return;
        }
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    panic!("{:?}", kafka.status());
}

/// The best-effort buffer stays bounded while the broker is down.
#[tokio::test]
async fn best_effort_overflow_is_dropped_and_counted() {
    let (cluster, kafka, _) = cluster();
    cluster.broker_down(1).expect("down");
    for n in 0..250 {
        kafka.offer(event(Topic::Presence, "a", &n.to_string()));
        kafka.offer(event(Topic::Push, "a", "its topic is switched off"));
    }
    assert_eq!(kafka.status().lost, 150);
    cluster.broker_up(1).expect("up");
    until_delivered(&kafka, 100).await;
}

mod long {
    use super::*;

    /// A permanently rejected batch must not be overtaken by the next.
    #[tokio::test]
    async fn rejected_batch_is_not_overtaken() {
        let (cluster, kafka, brokers) = cluster();
        publish_with_retries(&kafka, batch(0, 10)).await;
        use RDKafkaRespErr::*;
        for (part, (error, cause)) in [
            (RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE, "too large"),
            (RD_KAFKA_RESP_ERR_INVALID_RECORD, "InvalidRecord"),
        ]
        .into_iter()
        .enumerate()
        {
            cluster.request_errors(RDKafkaApiKey::Produce, &[error]);
            let from = 10 + part * 1_000;
            let troubles = publish_with_retries(&kafka, batch(from, from + 1_000)).await;
            assert!(
                [TOPIC, &brokers, cause]
                    .iter()
                    .all(|part| troubles[0].contains(part)),
                "{troubles:?}"
            );
        }
        assert_in_order(&consumed(&brokers), 2_010);
    }

    #[tokio::test]
    async fn error_names_the_missing_topic() {
        let (cluster, kafka, brokers) = cluster();
        use RDKafkaRespErr::*;
        cluster
            .topic_error(TOPIC, RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
            .expect("set");
        let mut batch = batch(0, 10);
        let trouble = publish_in_time(&kafka, &mut batch)
            .await
            .expect_err("the topic is missing")
            .to_string();
        for part in [TOPIC, &brokers, "storage.kafka.topics.message_accepted"] {
            assert!(trouble.contains(part), "{part} is not in {trouble}");
        }
        assert_eq!(batch.pending().count(), 10);
        assert_eq!(kafka.status().error, Some(trouble));
        // The topic is created.
        cluster
            .topic_error(TOPIC, RD_KAFKA_RESP_ERR_NO_ERROR)
            .expect("set");
        publish_with_retries(&kafka, batch).await;
        assert_eq!(kafka.status().error, None);
        assert_in_order(&consumed(&brokers), 10);
    }

    #[tokio::test]
    async fn publish_waits_for_an_unavailable_broker() {
        let (cluster, kafka, brokers) = cluster();
        publish_with_retries(&kafka, batch(0, 10)).await;
        cluster.broker_down(1).expect("down");
        let mut waiting = batch(10, 20);
        let waited =
            tokio::time::timeout(Duration::from_secs(3), kafka.publish(&mut waiting)).await;
        assert!(waited.is_err(), "publish must neither succeed nor fail");
        let trouble = kafka.status().error.expect("the broker is down");
        assert!(
            trouble.contains(&brokers) && trouble.contains("storage.kafka.brokers"),
            "{trouble}"
        );
        // The cancelled batch is not sent in the background.
        cluster.broker_up(1).expect("up");
        publish_with_retries(&kafka, batch(10, 30)).await;
        assert_in_order(&consumed(&brokers), 30);
    }
}
