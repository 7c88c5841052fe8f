//! An Apache Kafka of the tests' own: one broker in KRaft mode, in a temporary folder, on reserved
//! ports, ended and deleted when the test's process ends, however it ends; or the one that all tests of a run share.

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

use crate::keeper::Keeper;
use crate::ports::free_port;
use crate::shared::{self, installed};

/// The user of the port with SASL and TLS, and its password.
pub const USER: (&str, &str) = ("meerkat", "secret-of-kafka");

const ADDRESS: &str = "127.0.0.1";
/// What topics have.
pub const PARTITIONS: i32 = 3;

/// Does what it is told.
const KEEPER: &str = include_str!("../services/kafka.sh");

pub struct KafkaServer {
    port: u16,
    /// The port with SASL and TLS.
    secure_port: u16,
    /// None where the server is not only this test's.
    keeper: Option<Mutex<Keeper>>,
    /// What the names of its topics begin with, where others have topics there.
    prefix: String,
    /// The authority that its certificate is from.
    authority: PathBuf,
    _folder: Option<tempfile::TempDir>,
}

/// An event as a consumer gets it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Consumed {
    pub key: String,
    pub payload: Vec<u8>,
}

impl KafkaServer {
    /// One for all tests, seen by one of them, which has topics of its own there and never stops it.
    pub fn shared() -> KafkaServer {
        let Some(ports) = shared::service("KAFKA") else {
            return KafkaServer::start();
        };
        let (port, secure_port) = ports.split_once(' ').expect("two ports");
        KafkaServer {
            port: port.parse().expect("a port"),
            secure_port: secure_port.parse().expect("a port"),
            keeper: None,
            prefix: shared::own_name("test") + ".",
            authority: shared::authority(),
            _folder: None,
        }
    }

    pub fn start() -> KafkaServer {
        KafkaServer::start_with("")
    }

    /// `settings`: lines of its `server.properties`.
    pub fn start_with(settings: &str) -> KafkaServer {
        let server = KafkaServer::stopped(settings);
        server.tell("start");
        server
    }

    /// One that is there, and does not run yet.
    pub fn stopped(settings: &str) -> KafkaServer {
        let (port, secure_port, controller_port) = (free_port(), free_port(), free_port());
        let authority = tempfile::TempDir::new().expect("a folder");
        let certificate = certificate(authority.path(), ADDRESS);
        let mut command = Command::new("bash");
        command
            .args(["-c", KEEPER, "keeper"])
            .arg(installed("kafka"));
        command.args([settings, &certificate, USER.0, USER.1]);
        command.args([port, secure_port, controller_port].map(|port| port.to_string()));
        // A test that is interrupted is not to take the keeper with it, which has still to clean up.
        std::os::unix::process::CommandExt::process_group(&mut command, 0);
        let child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("bash starts");
        let mut keeper = Keeper::new(child);
        assert!(
            Path::new(&keeper.hear()).is_absolute(),
            "Kafka's folder is not made"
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

    /// `start`, `stop`, `kill`, `pause` or `resume`.
    pub fn tell(&self, word: &str) {
        let answer = self.keeper().ask(word);
        assert_eq!(answer, "done", "Kafka: {word}: {}", self.log());
    }

    pub fn log(&self) -> String {
        let mut keeper = self.keeper();
        let lines = keeper.ask("log").parse().unwrap_or(0);
        (0..lines).map(|_| keeper.hear() + "\n").collect()
    }

    fn keeper(&self) -> MutexGuard<'_, Keeper> {
        let keeper = self
            .keeper
            .as_ref()
            .expect("a server that all tests share is not this one's to stop");
        keeper.lock().expect("nobody panicked with it")
    }

    /// "HOST:PORT" without TLS and SASL.
    pub fn broker(&self) -> String {
        format!("{ADDRESS}:{}", self.port)
    }

    /// With both.
    pub fn secure_broker(&self) -> String {
        format!("{ADDRESS}:{}", self.secure_port)
    }

    /// A folder with an authority (`authority.pem`) that no server has anything from, and a key with its
    /// certificate for 127.0.0.1 (`client.pem`).
    pub fn authority_alone() -> tempfile::TempDir {
        let folder = tempfile::TempDir::new().expect("a folder");
        std::fs::write(
            folder.path().join("client.pem"),
            certificate(folder.path(), ADDRESS),
        )
        .expect("writes");
        folder
    }

    pub fn authority(&self) -> &Path {
        &self.authority
    }

    /// What a topic of this test is called there.
    pub fn topic(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }

    /// Makes topics; a broker that has just started may take a moment.
    pub async fn create_topics(&self, names: &[&str]) {
        let admin: AdminClient<DefaultClientContext> = ClientConfig::new()
            .set("bootstrap.servers", self.broker())
            .create()
            .expect("a client");
        let names: Vec<String> = names.iter().map(|name| self.topic(name)).collect();
        let topics: Vec<NewTopic> = names
            .iter()
            .map(|name| NewTopic::new(name, PARTITIONS, TopicReplication::Fixed(1)))
            .collect();
        let options = AdminOptions::new().operation_timeout(Some(Duration::from_secs(30)));
        for made in admin
            .create_topics(&topics, &options)
            .await
            .expect("Kafka answers")
        {
            made.expect("the topic is made");
        }
    }

    /// Everything that is in a topic now, partition by partition, each in its order.
    pub fn consume(&self, topic: &str) -> Vec<Consumed> {
        let topic = &self.topic(topic);
        let consumer: BaseConsumer = ClientConfig::new()
            .set("bootstrap.servers", self.broker())
            .set("group.id", "tests")
            .set("enable.auto.commit", "false")
            .create()
            .expect("a consumer");
        let mut ends: BTreeMap<i32, i64> = BTreeMap::new();
        let mut places = TopicPartitionList::new();
        for partition in 0..PARTITIONS {
            let ask = || consumer.fetch_watermarks(topic, partition, Duration::from_secs(30));
            let (_, end) = ask().or_else(|_| ask()).expect("the partition's end");
            if end > 0 {
                ends.insert(partition, end);
                places
                    .add_partition_offset(topic, partition, Offset::Beginning)
                    .expect("a place");
            }
        }
        consumer.assign(&places).expect("assigned");
        let mut found: BTreeMap<i32, Vec<Consumed>> = BTreeMap::new();
        let until = Instant::now() + Duration::from_secs(60);
        while !ends.is_empty() {
            assert!(
                Instant::now() < until,
                "the consumer came no further: {ends:?} of {topic}"
            );
            let Some(Ok(message)) = consumer.poll(Duration::from_millis(500)) else {
                continue;
            };
            let text = |bytes: Option<&[u8]>| String::from_utf8(bytes.unwrap_or_default().to_vec());
            let key = text(message.key()).expect("a key is text");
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

/// A key and its certificate in one text; the authority that it is from is put into the folder.
fn certificate(folder: &Path, address: &str) -> String {
    // Each has a name of its own: a certificate whose subject is its issuer looks to OpenSSL as if it had signed itself.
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
    let authority = CertifiedIssuer::self_signed(authority, KeyPair::generate().expect("a key"))
        .expect("signs");
    std::fs::write(folder.join("authority.pem"), authority.pem()).expect("writes");
    let key = KeyPair::generate().expect("a key");
    let mut leaf = CertificateParams::new(vec![address.to_owned()]).expect("a name");
    named("Kafka", &mut leaf);
    let leaf = leaf.signed_by(&key, &authority).expect("signs");
    format!("{}{}", key.serialize_pem(), leaf.pem())
}
