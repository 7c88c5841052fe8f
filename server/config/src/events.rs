//! `[storage.kafka]` and `[outbox]`: the event stream and its durable queue.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use meerkat_base::topic::Topic;

use crate::values::{Secret, Uri};
use crate::words;

settings! {
    /// The event stream: publishes server events to Apache Kafka topics.
    pub struct Kafka {
        /// The bootstrap brokers, as "HOST:PORT". An empty list disables the event stream.
        restart brokers: Vec<Broker> = vec![];
        /// Connect to the brokers with TLS. If this key is unset, `ca` enables it.
        restart tls: bool = false;
        /// The PEM file with the CA certificates to trust for the brokers. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/kafka-ca.pem\"";
        /// The PEM file with a client certificate for mutual TLS, followed by its intermediate
        /// certificates.
        restart certificate: Option<PathBuf> = None, like "\"/etc/meerkat/kafka.crt\"";
        /// The PEM file with the private key of `certificate`, without a passphrase.
        restart key: Option<PathBuf> = None, like "\"/etc/meerkat/kafka.key\"";
        /// The SASL mechanism: "PLAIN", "SCRAM-SHA-256" or "SCRAM-SHA-512" (with `username` and
        /// `password`), "OAUTHBEARER" (with `oauth`), or "AWS_MSK_IAM" (with the AWS credential
        /// chain). Default: no SASL.
        restart sasl: Option<KafkaSasl> = None, like "\"SCRAM-SHA-512\"";
        /// The user name for PLAIN and SCRAM.
        restart username: String = String::new();
        /// The password for PLAIN and SCRAM.
        restart password: Option<Secret> = None, like "\"***\"";
        /// The AWS region for "AWS_MSK_IAM". Default: the region in the brokers' host names, or
        /// else `AWS_REGION`.
        restart aws_region: Option<String> = None, like "\"eu-central-1\"";
        /// The compression of events: "none", "lz4" or "zstd". Compression saves bandwidth and
        /// costs CPU time.
        restart compression: Compression = Compression::None;
        /// The maximum event size that the brokers accept (their `message.max.bytes`). A larger
        /// event is sent without its stanza, and is marked accordingly.
        restart max_event_bytes: u32 = 1_000_000, in 10_000..=1_000_000_000;
        /// The maximum number of buffered best-effort events (deliveries, push, presence and
        /// sessions), for Kafka and for each webhook. Further events are dropped and counted in the
        /// metrics.
        restart buffer_events: u32 = 20_000, in 100..=10_000_000;
        /// Publish MUC room events to the topic `topics.room`. Create that topic first: while it is
        /// missing, no durable event is published.
        restart room_events: bool = false;
        /// Add the beginning of the message's text to `push` and `push.room` events.
        restart push_body: bool = false;
        /// The topic for each kind of event. An empty name disables that kind.
        section topics: KafkaTopics = KafkaTopics::default();
        /// The source of tokens for `sasl = "OAUTHBEARER"`: either `token_url` or `token_path`.
        section oauth: KafkaOauth = KafkaOauth::default();
    }
}

impl Kafka {
    /// Returns the name of the topic for this kind of event, or `None` if the kind is disabled.
    pub fn topic_name(&self, topic: Topic) -> Option<&str> {
        let (_, name) = self.topics.all().into_iter().find(|of| of.0 == topic)?;
        name.name()
            .filter(|_| topic != Topic::Room || self.room_events)
    }

    /// Whether events of this kind are published to Kafka.
    pub fn wants(&self, topic: Topic) -> bool {
        !self.brokers.is_empty() && self.topic_name(topic).is_some()
    }

    /// Whether the SASL mechanism needs `username` and `password`.
    pub fn uses_password(&self) -> bool {
        matches!(
            self.sasl,
            Some(KafkaSasl::Plain | KafkaSasl::ScramSha256 | KafkaSasl::ScramSha512)
        )
    }

    /// Returns `aws_region`, or else the region in a broker name such as
    /// "b-1.chat.a1b2c3.c2.kafka.eu-central-1.amazonaws.com".
    pub fn msk_region(&self) -> Option<String> {
        let of_brokers = || {
            self.brokers.iter().find_map(|broker| {
                let (name, _) = broker.0.split_once(".amazonaws.com")?;
                let (service, region) = name.rsplit_once('.')?;
                (service.ends_with(".kafka") || service.ends_with(".kafka-serverless"))
                    .then(|| region.to_owned())
            })
        };
        self.aws_region
            .clone()
            .filter(|region| !region.is_empty())
            .or_else(of_brokers)
    }
}

settings! {
    /// The source of tokens for `sasl = "OAUTHBEARER"`: either `token_url` or `token_path`.
    pub struct KafkaOauth {
        /// The token endpoint of an OAuth 2.0 provider, for the client credentials grant.
        restart token_url: Option<Uri> = None, like "\"https://login.example.com/oauth2/token\"";
        /// The OAuth client ID.
        restart client_id: String = String::new();
        /// The OAuth client secret.
        restart client_secret: Option<Secret> = None, like "\"***\"";
        /// The scopes to request, separated by spaces.
        restart scope: Option<String> = None, like "\"kafka\"";
        /// The audience to request, if the provider needs one.
        restart audience: Option<String> = None, like "\"kafka\"";
        /// The PEM file with the CA certificates to trust for the token endpoint. Default: the
        /// system's CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/login-ca.pem\"";
        /// A file that contains a token, such as a Kubernetes service account token. It is reread
        /// every minute.
        restart token_path: Option<PathBuf> = None, like "\"/var/run/secrets/kafka/token\"";
    }
}

settings! {
    /// The topic for each kind of event. An empty name disables that kind.
    pub struct KafkaTopics {
        /// The topic for saved messages, keyed by conversation.
        restart message_accepted: TopicName = TopicName::of("meerkat.message.accepted");
        /// The topic for archive entries, keyed by the account that stores them.
        restart message_archived: TopicName = TopicName::of("meerkat.message.archived");
        /// The topic for messages that were delivered to sessions.
        restart message_delivered: TopicName = TopicName::of("meerkat.message.delivered");
        /// The topic for messages to offline accounts.
        restart push: TopicName = TopicName::of("meerkat.push");
        /// The topic for presence updates of sessions.
        restart presence: TopicName = TopicName::of("meerkat.presence");
        /// The topic for the start and end of sessions.
        restart session: TopicName = TopicName::of("meerkat.session");
        /// The topic for MUC room events, if `storage.kafka.room_events` is enabled. Room messages
        /// are in the message topics.
        restart room: TopicName = TopicName::of("meerkat.room");
        /// The topic for account creation, deletion, bans and password changes.
        restart account: TopicName = TopicName::of("meerkat.account");
        /// The topic for spam reports, such as "meerkat.report". Create it first: while it is
        /// missing, no durable event is published.
        restart report: TopicName = TopicName::of("");
        /// The topic for room messages to offline members, such as "meerkat.push.room".
        restart push_room: TopicName = TopicName::of("");
    }
}

impl KafkaTopics {
    /// Returns each kind of event with its topic name.
    pub fn all(&self) -> [(Topic, &TopicName); 10] {
        [
            (Topic::MessageAccepted, &self.message_accepted),
            (Topic::MessageArchived, &self.message_archived),
            (Topic::MessageDelivered, &self.message_delivered),
            (Topic::Push, &self.push),
            (Topic::Presence, &self.presence),
            (Topic::Session, &self.session),
            (Topic::Room, &self.room),
            (Topic::Account, &self.account),
            (Topic::Report, &self.report),
            (Topic::RoomPush, &self.push_room),
        ]
    }
}

settings! {
    /// The outbox, which keeps events in the database until Kafka and the webhooks have confirmed
    /// them.
    pub struct OutboxSettings {
        /// The maximum size of the outbox.
        restart max_bytes: u64 = 1 << 30, in 65_536..=1 << 42;
        /// The action when the outbox is full: "drop" discards and counts the oldest events, and
        /// "wait" rejects messages with a temporary error.
        restart when_full: OutboxFull = OutboxFull::Drop;
        /// The age at which unsent events are discarded, so that data of deleted accounts is not
        /// retained indefinitely.
        restart max_days: u32 = 7, in 1..=3_650;
    }
}

words! {
    /// The SASL mechanism for Kafka brokers.
    pub enum KafkaSasl {
        Plain = "PLAIN",
        ScramSha256 = "SCRAM-SHA-256",
        ScramSha512 = "SCRAM-SHA-512",
        OauthBearer = "OAUTHBEARER",
        AwsMskIam = "AWS_MSK_IAM",
    }
}

words! {
    /// The compression of events.
    pub enum Compression {
        None = "none",
        Lz4 = "lz4",
        Zstd = "zstd",
    }
}

words! {
    /// The action when the outbox is full.
    pub enum OutboxFull {
        Drop = "drop",
        Wait = "wait",
    }
}

/// The host and port of a Kafka broker.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Broker(String);

impl FromStr for Broker {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (host, port) = text.rsplit_once(':').ok_or(())?;
        let port: u16 = port.parse().map_err(|_| ())?;
        // The driver gets a comma-separated list, so a name must not contain characters that it
        // interprets.
        let host_char =
            |char: char| char.is_ascii_alphanumeric() || matches!(char, '.' | '-' | '_');
        let is_name = !host.is_empty() && host.chars().all(host_char);
        let is_ipv6 = host
            .strip_circumfix('[', ']')
            .is_some_and(|host| host.parse::<std::net::Ipv6Addr>().is_ok());
        if port > 0 && (is_name || is_ipv6) {
            Ok(Broker(text.to_owned()))
        } else {
            Err(())
        }
    }
}

impl fmt::Display for Broker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// A valid Kafka topic name, or the empty string.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TopicName(String);

impl TopicName {
    fn of(name: &str) -> TopicName {
        TopicName(name.to_owned())
    }

    /// Returns the name, or `None` if the topic is disabled.
    pub fn name(&self) -> Option<&str> {
        Some(self.0.as_str()).filter(|name| !name.is_empty())
    }
}

impl FromStr for TopicName {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let topic_char =
            |char: char| char.is_ascii_alphanumeric() || matches!(char, '.' | '-' | '_');
        let fits = text.len() <= 249 && text.chars().all(topic_char) && text != "." && text != "..";
        if fits {
            Ok(TopicName(text.to_owned()))
        } else {
            Err(())
        }
    }
}

impl fmt::Display for TopicName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn broker_requires_host_and_port() {
        for text in ["127.0.0.1:9092", "kafka-0.kafka.svc:19094", "[::1]:9092"] {
            assert_eq!(
                text.parse::<Broker>().map(|broker| broker.to_string()),
                Ok(text.to_owned())
            );
        }
        for text in [
            "",
            "kafka",
            ":9092",
            "kafka:",
            "kafka:0",
            "kafka:65536",
            "a,b:1",
            "[::1:1",
            "ssl://a:1",
        ] {
            assert!(text.parse::<Broker>().is_err(), "{text}");
        }
    }

    #[test]
    fn topic_name_is_valid_or_empty() {
        assert_eq!(
            "".parse::<TopicName>()
                .map(|topic| topic.name().map(str::to_owned)),
            Ok(None)
        );
        assert_eq!(
            "a.b-c_D9".parse::<TopicName>().unwrap().name(),
            Some("a.b-c_D9")
        );
        for text in [".", "..", "a b", "a/b", "\u{e9}", &"x".repeat(250)] {
            assert!(text.parse::<TopicName>().is_err(), "{text}");
        }
    }
}
