//! `meerkatctl events ...`: the event stream and its outbox.

use std::fmt;

use meerkat_storage::outbox::WhenFull;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::admin::rule::Rule;
use crate::admin::{Admin, Code, Dispatcher, Refusal};

/// The commands of `meerkatctl events`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum EventsCommand {
    /// Show the state of the event stream and the outbox
    Status {},
}

pub(super) const RULES: &[Rule] = &[Rule::monitor("events/status", &[])];

/// The result of `events status`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct EventsStatus {
    /// The location of the stream.
    stream: String,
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
}

impl fmt::Display for EventsStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = self.trouble.as_deref().unwrap_or("healthy");
        let relay = if self.relays {
            "this node"
        } else {
            "another node, or none yet"
        };
        writeln!(f, "stream     {}", self.stream)?;
        writeln!(f, "state      {state}")?;
        writeln!(f, "relay      {relay}")?;
        write!(
            f,
            "outbox     {} rows, {} of {} bytes (when full: {})",
            self.rows, self.bytes, self.max_bytes, self.when_full
        )?;
        if let Some(oldest) = &self.oldest {
            write!(f, ", oldest written {oldest}")?;
        }
        write!(
            f,
            "\nevents     {} confirmed, {} dropped from the outbox, {} best-effort events lost",
            self.confirmed, self.dropped, self.lost
        )
    }
}

impl EventsCommand {
    pub(super) fn dispatch<'a, D: Dispatcher<'a>>(self, to: D) -> D::Return {
        match self {
            Self::Status {} => to.single(status),
        }
    }
}

async fn status(admin: &Admin) -> Result<EventsStatus, Refusal> {
    let Some(events) = &admin.node.events else {
        let why = "no event stream is configured: storage.kafka.brokers is empty";
        return Err(Refusal::new(Code::NotFound, why.to_owned()));
    };
    let status = events.status().await;
    let status = status.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    let counted = &admin.node.metrics.events;
    Ok(EventsStatus {
        stream: status.stream.address,
        trouble: status.stream.error,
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
        lost: counted.lost.value() + status.stream.lost,
    })
}
