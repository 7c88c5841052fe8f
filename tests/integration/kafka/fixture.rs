//! A server with an event stream, and a consumer that validates every event against the published
//! schema.

use std::sync::LazyLock;
use std::time::Duration;

use meerkat_tests::block_until;
use meerkat_tests::process::server::ProcessServer;
use meerkat_tests::services::kafka::KafkaServer;
use serde_json::Value;

pub const ACCEPTED: &str = "meerkat.message.accepted";
pub const ARCHIVED: &str = "meerkat.message.archived";
pub const ACCOUNT: &str = "meerkat.account";

pub const TOPICS: [&str; 8] = [
    ACCEPTED,
    ARCHIVED,
    "meerkat.message.delivered",
    "meerkat.push",
    "meerkat.presence",
    "meerkat.session",
    "meerkat.room",
    ACCOUNT,
];

static SCHEMA: LazyLock<jsonschema::Validator> = LazyLock::new(|| {
    let schema = include_str!("../../../priv/events.schema.json");
    let schema: Value = serde_json::from_str(schema).expect("JSON");
    jsonschema::validator_for(&schema).expect("a JSON Schema")
});

/// Limits the suite to two tests at a time. Each runs a server and most run a broker, which is a
/// lot for a small machine, but they are mostly idle.
pub async fn acquire_permit() -> tokio::sync::SemaphorePermit<'static> {
    static PERMITS: tokio::sync::Semaphore = tokio::sync::Semaphore::const_new(2);
    PERMITS
        .acquire()
        .await
        .expect("the semaphore is never closed")
}

/// Creates all topics.
pub async fn prepared(kafka: KafkaServer) -> KafkaServer {
    kafka.create_topics(&TOPICS).await;
    kafka
}

/// Returns the environment variables that configure the topic names for this broker.
pub fn topics(kafka: &KafkaServer) -> Vec<(String, String)> {
    let variable = |topic: &str| {
        topic
            .trim_start_matches("meerkat.")
            .replace('.', "_")
            .to_uppercase()
    };
    let name = |topic: &str| format!("MEERKAT__STORAGE__KAFKA__TOPICS__{}", variable(topic));
    TOPICS
        .iter()
        .map(|topic| (name(topic), kafka.topic(topic)))
        .collect()
}

pub const BROKERS: &str = "MEERKAT__STORAGE__KAFKA__BROKERS";

/// Starts a server that publishes to `kafka`, with additional environment variables.
pub fn server(kafka: &KafkaServer, more: &[(&str, &str)]) -> ProcessServer {
    let broker = kafka.broker();
    let topics = topics(kafka);
    let topics: Vec<(&str, &str)> = topics
        .iter()
        .map(|(name, topic)| (&**name, &**topic))
        .collect();
    ProcessServer::start_with(&[&[(BROKERS, &*broker)], &*topics, more].concat())
}

pub fn status(server: &ProcessServer) -> Value {
    server.json(&["events", "status"])["events"]["status"].take()
}

/// Polls the event stream's status until `is` accepts it.
#[track_caller]
pub fn until(server: &ProcessServer, description: &str, is: impl Fn(&Value) -> bool) -> Value {
    block_until!(
        Duration::from_secs(90),
        Some(status(server)).filter(&is),
        "never {description}: {}\n{}",
        status(server),
        server.log()
    )
}

/// Waits until the outbox is empty. A backlog can be of any size, so the limit applies to each step.
#[track_caller]
pub fn drained(server: &ProcessServer) {
    let rows = |status: &Value| status["rows"].as_u64().unwrap_or(u64::MAX);
    let mut left = u64::MAX;
    while left > 0 {
        left = rows(&until(server, "drained", |status| rows(status) < left));
    }
}

/// Returns all events in a topic with their keys, after validating each against the schema.
pub fn events(kafka: &KafkaServer, topic: &str) -> Vec<(String, Value)> {
    let consumed = kafka.consume(topic).into_iter().map(|consumed| {
        let event: Value = serde_json::from_slice(&consumed.payload).expect("JSON");
        let faults: Vec<String> = SCHEMA
            .iter_errors(&event)
            .map(|fault| fault.to_string())
            .collect();
        assert!(
            faults.is_empty(),
            "{event:#} does not match the schema: {faults:?}"
        );
        assert_eq!(
            format!("meerkat.{}", event["event"].as_str().unwrap_or_default()),
            topic
        );
        (consumed.key, event)
    });
    consumed.collect()
}

/// Returns the text between `<body>` and `</body>`.
pub fn body(event: &Value) -> String {
    let stanza = event["stanza"].as_str().expect("a stanza");
    let (_, body) = stanza.split_once("<body>").expect("a body");
    body.split_once("</body>").expect("its end").0.to_owned()
}

/// Removes duplicate events, keeping the first occurrence.
pub fn first_seen(events: impl Iterator<Item = (String, Value)>) -> Vec<(String, Value)> {
    let mut seen = std::collections::HashSet::new();
    events
        .filter(|(_, event)| seen.insert(event["id"].to_string()))
        .collect()
}

pub fn metric(server: &ProcessServer, name: &str) -> f64 {
    let status = server.json(&["status"]);
    let address = status["server"]["status"]["metrics"][0]
        .as_str()
        .expect("an address")
        .to_owned();
    let mut stream = std::net::TcpStream::connect(address).expect("the metrics");
    use std::io::{Read, Write};
    stream
        .write_all(b"GET /metrics HTTP/1.0\r\nHost: x\r\n\r\n")
        .expect("asked");
    let mut page = String::new();
    stream.read_to_string(&mut page).expect("the page");
    let line = page
        .lines()
        .find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    line.unwrap_or_else(|| panic!("no {name} in {page}"))
        .parse()
        .expect("a number")
}
