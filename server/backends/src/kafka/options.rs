//! The settings of the Kafka event stream.

use std::path::PathBuf;
use std::sync::Arc;

use meerkat_base::topic::Topic;
use meerkat_storage::StoreObserver;

use super::login::{ClientCertificate, Sasl};

/// The broker addresses and connection settings.
#[derive(Debug, Clone)]
pub struct Options {
    /// "HOST:PORT", joined by commas.
    pub brokers: String,
    /// The enabled topics. Events of other topics are not sent.
    pub topics: Vec<KafkaTopic>,
    /// Whether connections use TLS.
    pub tls: bool,
    /// The file or directory of the trusted CA certificates. If `None`, the system's are used.
    pub ca: Option<PathBuf>,
    /// The client certificate, for brokers that require one.
    pub certificate: Option<ClientCertificate>,
    /// The SASL mechanism and its credentials.
    pub sasl: Option<Sasl>,
    /// The compression codec, by librdkafka's name.
    pub compression: &'static str,
    /// The maximum size of a Kafka message.
    pub max_event_bytes: usize,
    /// The maximum number of queued best-effort events.
    pub buffer_events: usize,
    /// Receives the outcome and duration of each request.
    pub watch: Arc<dyn StoreObserver>,
}

/// The Kafka topic for one kind of event.
#[derive(Debug, Clone)]
pub struct KafkaTopic {
    /// The kind of event.
    pub topic: Topic,
    /// The topic's name on the brokers.
    pub name: String,
}

impl Options {
    /// Builds the options from `storage.kafka`.
    pub fn configured(settings: &meerkat_config::Kafka, watch: Arc<dyn StoreObserver>) -> Options {
        let brokers: Vec<String> = settings.brokers.iter().map(ToString::to_string).collect();
        let topics = Topic::ALL.into_iter().filter_map(|topic| {
            let name = settings.topic_name(topic)?.to_owned();
            Some(KafkaTopic { topic, name })
        });
        Options {
            brokers: brokers.join(","),
            topics: topics.collect(),
            tls: settings.tls,
            ca: settings.ca.clone(),
            certificate: ClientCertificate::configured(settings),
            sasl: Sasl::configured(settings),
            compression: settings.compression.as_str(),
            max_event_bytes: settings.max_event_bytes as usize,
            buffer_events: settings.buffer_events as usize,
            watch,
        }
    }
}

impl KafkaTopic {
    /// Returns the configuration key that sets the topic's name.
    pub fn key(&self) -> String {
        let topic = self.topic.as_str().replace('.', "_");
        format!("storage.kafka.topics.{topic}")
    }
}
