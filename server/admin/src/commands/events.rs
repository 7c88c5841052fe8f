//! `meerkatctl events ...`: the outbox and its sinks, Kafka and the webhooks.

use std::fmt;

use meerkat_config::KAFKA_SINK;
use meerkat_services::events::SinkStatus;
use meerkat_storage::outbox::WhenFull;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::rule::Rule;
use crate::{Admin, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl events`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum EventsCommand {
    /// Show the state of the event stream, the webhooks and the outbox
    Status {},
}

pub(super) const RULES: &[Rule] = &[Rule::monitor("events/status", &[])];

/// The result of `events status`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct EventsStatus {
    /// The Kafka brokers; `None` if only webhooks are configured.
    stream: Option<String>,
    /// The reason why the stream is unreachable; `None` if it is healthy.
    trouble: Option<String>,
    /// Whether this node is the relay: the one node of the store that publishes the outbox.
    relays: bool,
    rows: u64,
    bytes: u64,
    max_bytes: u64,
    /// `drop` or `wait`.
    when_full: String,
    /// The time at which the oldest row was written.
    oldest: Option<String>,
    /// Events confirmed by the stream since this server started. `dropped` (discarded from the
    /// outbox) and `lost` (best-effort events) cover the same period.
    confirmed: u64,
    dropped: u64,
    lost: u64,
    /// Kafka, if it is configured, followed by the webhooks.
    sinks: Vec<EventSink>,
}

/// The state of Kafka or of one webhook.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct EventSink {
    /// The name of the webhook, or `kafka`.
    name: String,
    /// `kafka` or `webhook`.
    kind: String,
    /// The brokers, or the scheme, host and port of the webhook's URL.
    address: String,
    /// The kinds of events that the sink receives.
    events: Vec<String>,
    /// The reason why deliveries currently fail; `None` if the sink is healthy.
    trouble: Option<String>,
    /// The backlog: the number of outbox rows that the sink has not processed.
    rows: u64,
    /// The size of the backlog.
    bytes: u64,
    /// The time at which the oldest row of the backlog was written.
    oldest: Option<String>,
    /// The time of the last successful delivery.
    last_success: Option<String>,
    /// The last failure, even if the sink has recovered since.
    last_error: Option<EventSinkError>,
    /// Events that this node has delivered since it started.
    confirmed: u64,
    /// Events that this node has dropped because the webhook responded with 400, 413 or 422.
    rejected: u64,
    /// Best-effort events that this node has dropped for this sink.
    lost: u64,
}

/// A failed delivery.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct EventSinkError {
    time: String,
    message: String,
}

impl From<SinkStatus> for EventSink {
    fn from(sink: SinkStatus) -> EventSink {
        let is_kafka = sink.name == KAFKA_SINK;
        let topics = sink.topics.iter();
        EventSink {
            name: sink.name,
            kind: if is_kafka { "kafka" } else { "webhook" }.to_owned(),
            address: sink.address,
            events: topics.map(|topic| topic.as_str().to_owned()).collect(),
            trouble: sink.trouble,
            rows: sink.backlog.rows,
            bytes: sink.backlog.bytes,
            oldest: sink.backlog.oldest.map(format_utc),
            last_success: sink.last_success.map(format_utc),
            last_error: sink.last_error.map(|error| EventSinkError {
                time: format_utc(error.time),
                message: error.message,
            }),
            confirmed: sink.confirmed,
            rejected: sink.rejected,
            lost: sink.lost,
        }
    }
}

impl fmt::Display for EventSink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "sink       {} at {}", self.name, self.address)?;
        let state = self.trouble.as_deref().unwrap_or("healthy");
        writeln!(f, "state      {state}")?;
        write!(f, "backlog    {} rows, {} bytes", self.rows, self.bytes)?;
        if let Some(oldest) = &self.oldest {
            write!(f, ", oldest written {oldest}")?;
        }
        let success = self.last_success.as_deref().unwrap_or("none yet");
        writeln!(f, "\nsuccess    {success}")?;
        if let Some(EventSinkError { time, message }) = &self.last_error {
            writeln!(f, "error      {time}: {message}")?;
        }
        write!(
            f,
            "events     {} confirmed, {} rejected, {} best-effort events lost",
            self.confirmed, self.rejected, self.lost
        )
    }
}

impl fmt::Display for EventsStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = self.trouble.as_deref().unwrap_or("healthy");
        let relay = if self.relays {
            "this node"
        } else {
            "another node, or none yet"
        };
        if let Some(stream) = &self.stream {
            writeln!(f, "stream     {stream}")?;
            writeln!(f, "state      {state}")?;
        }
        writeln!(f, "relay      {relay}")?;
        write!(
            f,
            "outbox     {} rows, {} of {} bytes (when full: {})",
            self.rows, self.bytes, self.max_bytes, self.when_full
        )?;
        if let Some(oldest) = &self.oldest {
            write!(f, ", oldest written {oldest}")?;
        }
        f.write_str("\nevents     ")?;
        if self.stream.is_some() {
            write!(f, "{} confirmed, ", self.confirmed)?;
        }
        write!(
            f,
            "{} dropped from the outbox, {} best-effort events lost",
            self.dropped, self.lost
        )?;
        // The lines above already describe Kafka if it is the only sink.
        if self.sinks.iter().any(|sink| sink.name != KAFKA_SINK) {
            for sink in &self.sinks {
                write!(f, "\n\n{sink}")?;
            }
        }
        Ok(())
    }
}

impl EventsCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Status {} => to.single(status),
        }
    }
}

async fn status(admin: &Admin) -> Result<EventsStatus, Refusal> {
    let Some(events) = &admin.node.events else {
        let why = "no event stream is configured: storage.kafka.brokers is empty, and there is no [[webhook]]";
        return Err(Refusal::new(Code::NotFound, why.to_owned()));
    };
    let status = events.status().await;
    let status = status.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    let counted = &admin.node.metrics.events;
    let stream = status.stream.as_ref();
    Ok(EventsStatus {
        stream: stream.map(|stream| stream.address.clone()),
        trouble: stream.and_then(|stream| stream.error.clone()),
        relays: status.relays,
        rows: status.outbox.rows,
        bytes: status.outbox.bytes,
        max_bytes: status.limits.max_bytes,
        when_full: match status.limits.when_full {
            WhenFull::Drop => "drop".to_owned(),
            WhenFull::Wait => "wait".to_owned(),
        },
        oldest: status.outbox.oldest.map(format_utc),
        confirmed: counted.confirmed.value(),
        dropped: counted.dropped.value(),
        lost: counted.lost.value() + stream.map_or(0, |stream| stream.lost),
        sinks: status.sinks.into_iter().map(EventSink::from).collect(),
    })
}
