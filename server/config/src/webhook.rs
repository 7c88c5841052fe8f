//! `[[webhook]]`, and the selection of events for all sinks.

use std::fmt;
use std::path::PathBuf;
use std::str::FromStr;

use meerkat_base::percent;
use meerkat_base::topic::Topic;

use crate::{Config, Domain, Secret, WebhookSecret, words};

/// The name of Kafka among the sinks, which no webhook may have.
pub const KAFKA_SINK: &str = "kafka";

settings! {
    /// A webhook: an HTTP endpoint that receives server events.
    pub struct Webhook {
        /// The name in metrics and logs, of up to 64 letters, digits, '-' and '_'. It also
        /// identifies the webhook's queue, so a renamed webhook loses its undelivered events.
        required_restart name: String = String::new(), like "\"crm\"";
        /// The URL to which events are posted. A user name and a password in it are sent with HTTP
        /// Basic authentication.
        required_restart url: WebhookUrl = WebhookUrl::default(), like "\"https://backend.example.com/hook\"";
        /// The secret that signs requests (Standard Webhooks). The format "meerkat" requires it.
        /// Generate one with `echo whsec_$(openssl rand -base64 32)`.
        restart secret: Option<WebhookSecret> = None, like "\"whsec_ReplaceThisWithThirtyTwoRandomBytes0\"";
        /// A second secret that signs requests, while the receiver changes to `secret`.
        restart previous_secret: Option<WebhookSecret> = None, like "\"whsec_ReplaceThisWithTheSecretThatYouHad00\"";
        /// The kinds of events to send: "message.accepted", "message.archived", "account", "room"
        /// and "report" (durable), or "message.delivered", "push", "push.room", "presence" and
        /// "session" (best effort).
        restart events: Vec<EventKind> = vec![EventKind::MessageAccepted];
        /// Send only the events of these domains and of their services, such as rooms. A domain may
        /// be one that is added at run time. Default: all domains.
        restart domains: Option<Vec<Domain>> = None, like "[\"localhost\"]";
        /// Add the beginning of the message's text to `push` and `push.room` events.
        restart push_body: bool = false;
        /// The request format: "meerkat" (batches of JSON events), or "mongooseim" (one form for
        /// each chat message, for a receiver of MongooseIM's `mod_event_pusher`).
        restart format: WebhookFormat = WebhookFormat::Meerkat;
        /// The time that the receiver has to respond to a request.
        restart timeout_seconds: u32 = 15, in 1..=300;
        /// The PEM file with the CA certificates to trust for the receiver. Default: the system's
        /// CAs.
        restart ca: Option<PathBuf> = None, like "\"/etc/meerkat/backend-ca.pem\"";
    }
}

impl Webhook {
    /// Returns whether the webhook receives events of this kind.
    pub fn wants(&self, topic: Topic) -> bool {
        let name = topic.as_str();
        self.events.iter().any(|kind| kind.as_str() == name)
    }
}

impl Config {
    /// Returns whether Kafka or any webhook receives events of this kind. A producer need not
    /// record the others. The result changes only with a restart.
    pub fn wants_events(&self, topic: Topic) -> bool {
        self.storage.kafka.wants(topic) || self.webhook.iter().any(|webhook| webhook.wants(topic))
    }
}

words! {
    /// A kind of event, by the name of its [`Topic`].
    pub enum EventKind {
        MessageAccepted = "message.accepted",
        MessageArchived = "message.archived",
        MessageDelivered = "message.delivered",
        Push = "push",
        Presence = "presence",
        Session = "session",
        Room = "room",
        Account = "account",
        Report = "report",
        RoomPush = "push.room",
    }
}

words! {
    /// The format of a webhook's requests.
    pub enum WebhookFormat {
        Meerkat = "meerkat",
        Mongooseim = "mongooseim",
    }
}

/// An HTTP or HTTPS URL. `Display` and `Debug` show only its origin, because receivers also expect
/// tokens in the path and the query.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct WebhookUrl {
    pub(crate) text: String,
    origin: String,
    path_and_query: String,
    credentials: Option<Secret>,
}

impl WebhookUrl {
    /// The expected format, for error messages and the manual.
    pub(crate) const FORMAT: &str = "an http or https URL";

    /// Returns the URL without the user name and the password. It must not be logged.
    pub fn reveal(&self) -> String {
        format!("{}{}", self.origin, self.path_and_query)
    }

    /// Returns `USER:PASSWORD`, if the URL has a user name.
    pub fn credentials(&self) -> Option<&Secret> {
        self.credentials.as_ref()
    }

    /// Returns whether requests would cross the network without TLS.
    pub fn is_unprotected(&self) -> bool {
        let host = self.origin.strip_prefix("http://");
        host.is_some_and(|host| !crate::is_local_host(host))
    }
}

impl FromStr for WebhookUrl {
    type Err = ();

    fn from_str(text: &str) -> Result<WebhookUrl, ()> {
        let uri: hyper::Uri = text.parse().map_err(drop)?;
        let (Some(scheme @ ("http" | "https")), Some(authority)) =
            (uri.scheme_str(), uri.authority())
        else {
            return Err(());
        };
        let (userinfo, address) = match authority.as_str().rsplit_once('@') {
            Some((userinfo, address)) => (Some(userinfo), address),
            None => (None, authority.as_str()),
        };
        // The parser accepts any text as a port, such as a password with an unescaped slash.
        let has_bad_port = address != authority.host() && authority.port_u16().is_none();
        if authority.host().is_empty() || has_bad_port {
            return Err(());
        }
        let credentials = match userinfo {
            Some(userinfo) => {
                let colon = if userinfo.contains(':') { "" } else { ":" };
                Some(Secret::new(percent::decode(userinfo).ok_or(())? + colon))
            }
            None => None,
        };
        Ok(WebhookUrl {
            text: text.to_owned(),
            origin: format!("{scheme}://{address}"),
            path_and_query: match uri.query() {
                Some(query) => format!("{}?{query}", uri.path()),
                None => uri.path().to_owned(),
            },
            credentials,
        })
    }
}

impl fmt::Display for WebhookUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.origin)
    }
}

impl fmt::Debug for WebhookUrl {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "WebhookUrl({self})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_topic_can_be_selected() {
        let kinds: Vec<&str> = EventKind::ALL.iter().map(|kind| kind.as_str()).collect();
        assert_eq!(kinds, Topic::ALL.map(Topic::as_str));
    }

    #[test]
    fn kafka_gets_room_events_only_if_they_are_enabled() {
        let mut config = Config::default();
        assert!(!config.wants_events(Topic::Account));
        config.storage.kafka.brokers = vec!["127.0.0.1:9092".parse().expect("a broker")];
        assert!(config.wants_events(Topic::Account) && !config.wants_events(Topic::Room));
        config.storage.kafka.room_events = true;
        assert!(config.wants_events(Topic::Room));
        assert!(!config.wants_events(Topic::Report) && !config.wants_events(Topic::RoomPush));
    }
}
