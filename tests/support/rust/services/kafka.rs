//! Apache Kafka for tests: a single broker in KRaft mode, in a temporary directory and on reserved
//! ports. It is stopped and deleted when the test process exits for any reason. Tests can also use
//! the broker shared by the whole test run.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};
use rdkafka::ClientConfig;
use rdkafka::admin::{AdminClient, AdminOptions, NewTopic, TopicReplication};
use rdkafka::client::DefaultClientContext;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::message::Message;
use rdkafka::{Offset, TopicPartitionList};

use crate::ports::free_port;
use crate::services::keeper::Keeper;
use crate::services::shared::{self, installed};

/// User name and password for the listener with SASL and TLS.
pub const USER: (&str, &str) = ("meerkat", "secret-of-kafka");

const ADDRESS: &str = "127.0.0.1";
/// Number of partitions per topic.
pub const PARTITIONS: i32 = 3;

/// The script that supervises the broker and executes commands.
const KEEPER: &str = concat!(
    include_str!("../../../runner/services/pause.sh"),
    include_str!("../../../runner/services/kafka.sh")
);

pub struct KafkaServer {
    port: u16,
    /// The port with SASL and TLS.
    secure_port: u16,
    /// `None` for the shared broker.
    keeper: Option<Mutex<Keeper>>,
    /// Prefix of this test's topic names on the shared broker.
    prefix: String,
    /// Path of the CA certificate that signed the broker's certificate.
    authority: PathBuf,
    _folder: Option<tempfile::TempDir>,
}

/// An event as received by a consumer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Consumed {
    pub key: String,
    pub payload: Vec<u8>,
}

impl KafkaServer {
    /// Returns a handle to the shared broker with a unique topic prefix. The test must not stop
    /// this broker.
    pub fn shared() -> KafkaServer {
        let Some(ports) = shared::service("KAFKA") else {
            return KafkaServer::start();
        };
        let (port, secure_port) = ports.split_once(' ').expect("expected two ports");
        KafkaServer {
            port: port.parse().expect("invalid port"),
            secure_port: secure_port.parse().expect("invalid port"),
            keeper: None,
            prefix: shared::own_name("test") + ".",
            authority: shared::authority(),
            _folder: None,
        }
    }

    pub fn start() -> KafkaServer {
        KafkaServer::start_with("")
    }

    /// Starts a broker. `settings` holds additional lines for `server.properties`.
    pub fn start_with(settings: &str) -> KafkaServer {
        let server = KafkaServer::stopped(settings);
        server.control("start");
        server
    }

    /// Prepares a broker without starting it.
    pub fn stopped(settings: &str) -> KafkaServer {
        let port = free_port();
        let secure_port = free_port();
        let controller_port = free_port();
        let authority = tempfile::TempDir::new().expect("failed to create a directory");
        let certificate = certificate(authority.path(), ADDRESS);
        let mut command = Command::new("bash");
        command
            .args(["-c", KEEPER, "keeper"])
            .arg(installed("kafka"));
        command.args([settings, &certificate, USER.0, USER.1]);
        command.args([port, secure_port, controller_port].map(|port| port.to_string()));
        // Use a separate process group, so that the keeper survives an interrupted test and can
        // clean up.
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("failed to run bash");
        let mut keeper = Keeper::new(child);
        assert!(
            Path::new(&keeper.read_reply()).is_absolute(),
            "failed to create Kafka's directory"
        );
        KafkaServer {
            port,
            secure_port,
            keeper: Some(Mutex::new(keeper)),
            prefix: String::new(),
            authority: authority.path().join("authority.pem"),
            _folder: Some(authority),
        }
    }

    /// Runs a keeper command: `start`, `stop`, `kill`, `pause` or `resume`.
    pub fn control(&self, word: &str) {
        let answer = self.keeper().query(word);
        assert_eq!(answer, "done", "Kafka: {word}: {}", self.log());
    }

    pub fn log(&self) -> String {
        let mut keeper = self.keeper();
        let lines = keeper.query("log").parse().unwrap_or(0);
        (0..lines).map(|_| keeper.read_reply() + "\n").collect()
    }

    fn keeper(&self) -> MutexGuard<'_, Keeper> {
        let keeper = self
            .keeper
            .as_ref()
            .expect("a test must not control the shared server");
        keeper.lock().expect("lock poisoned")
    }

    /// Returns "HOST:PORT" of the listener without TLS and SASL.
    pub fn broker(&self) -> String {
        format!("{ADDRESS}:{}", self.port)
    }

    /// Returns "HOST:PORT" of the listener with TLS and SASL.
    pub fn secure_broker(&self) -> String {
        format!("{ADDRESS}:{}", self.secure_port)
    }

    /// Creates a directory with a CA that no broker uses (`authority.pem`), and a key and
    /// certificate for 127.0.0.1 (`client.pem`).
    pub fn authority_alone() -> tempfile::TempDir {
        let folder = tempfile::TempDir::new().expect("failed to create a directory");
        std::fs::write(
            folder.path().join("client.pem"),
            certificate(folder.path(), ADDRESS),
        )
        .expect("failed to write client.pem");
        folder
    }

    pub fn authority(&self) -> &Path {
        &self.authority
    }

    /// Returns the topic name with this test's prefix.
    pub fn topic(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }

    /// Creates topics. This can be slow on a broker that has just started.
    pub async fn create_topics(&self, names: &[&str]) {
        let admin: AdminClient<DefaultClientContext> = ClientConfig::new()
            .set("bootstrap.servers", self.broker())
            .create()
            .expect("failed to create the admin client");
        let names: Vec<String> = names.iter().map(|name| self.topic(name)).collect();
        let topics: Vec<NewTopic> = names
            .iter()
            .map(|name| NewTopic::new(name, PARTITIONS, TopicReplication::Fixed(1)))
            .collect();
        let options = AdminOptions::new().operation_timeout(Some(Duration::from_secs(30)));
        for created in admin
            .create_topics(&topics, &options)
            .await
            .expect("Kafka did not respond")
        {
            created.expect("failed to create a topic");
        }
    }

    /// Reads all current records of a topic, ordered by partition and offset.
    pub fn consume(&self, topic: &str) -> Vec<Consumed> {
        let topic = &self.topic(topic);
        let consumer: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", self.broker())
            .set("group.id", "tests")
            .set("enable.auto.commit", "false")
            .create()
            .expect("failed to create a consumer");
        let mut ends: BTreeMap<i32, i64> = BTreeMap::new();
        let mut partitions = TopicPartitionList::new();
        for partition in 0..PARTITIONS {
            let fetch = || consumer.fetch_watermarks(topic, partition, Duration::from_secs(30));
            let (_, end) = fetch()
                .or_else(|_| fetch())
                .expect("failed to fetch watermarks");
            if end > 0 {
                ends.insert(partition, end);
                partitions
                    .add_partition_offset(topic, partition, Offset::Beginning)
                    .expect("failed to set the partition offset");
            }
        }
        consumer
            .assign(&partitions)
            .expect("failed to assign partitions");
        let mut found: BTreeMap<i32, Vec<Consumed>> = BTreeMap::new();
        let mut last_record = Instant::now();
        while !ends.is_empty() {
            assert!(
                last_record.elapsed() < Duration::from_mins(1),
                "timed out before reaching the end offsets: {ends:?} of {topic}"
            );
            let Some(Ok(message)) = consumer.poll(Duration::from_millis(500)) else {
                continue;
            };
            last_record = Instant::now();
            let text = |bytes: Option<&[u8]>| String::from_utf8(bytes.unwrap_or_default().to_vec());
            let key = text(message.key()).expect("the key is not UTF-8");
            let payload = message.payload().unwrap_or_default().to_vec();
            found
                .entry(message.partition())
                .or_default()
                .push(Consumed { key, payload });
            if ends
                .get(&message.partition())
                .is_some_and(|end| message.offset() + 1 >= *end)
            {
                ends.remove(&message.partition());
            }
        }
        found.into_values().flatten().collect()
    }
}

/// Returns a key and its certificate as one PEM text, and writes the CA certificate to `folder`.
fn certificate(folder: &Path, address: &str) -> String {
    // Use distinct names: OpenSSL treats a certificate whose subject equals its issuer as
    // self-signed.
    let named = |name: &str, params: &mut CertificateParams| {
        params.distinguished_name.push(DnType::CommonName, name);
    };
    let mut authority = CertificateParams::default();
    // OpenSSL would complete a client's chain with any trusted CA of the same name.
    named(
        &format!("Test CA {:08x}", rand::random::<u32>()),
        &mut authority,
    );
    authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let authority = CertifiedIssuer::self_signed(
        authority,
        KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("failed to generate a key"),
    )
    .expect("failed to sign the CA certificate");
    std::fs::write(folder.join("authority.pem"), authority.pem()).expect("failed to write the CA");
    let key =
        KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("failed to generate a key");
    let mut leaf = CertificateParams::new(vec![address.to_owned()]).expect("invalid name");
    named("Kafka", &mut leaf);
    let leaf = leaf
        .signed_by(&key, &authority)
        .expect("failed to sign the certificate");
    format!("{}{}", key.serialize_pem(), leaf.pem())
}
