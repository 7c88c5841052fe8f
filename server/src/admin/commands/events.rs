//! `meerkatctl events ...`: the event stream and its outbox.

use std::sync::Arc;

use meerkat_storage::outbox::WhenFull;
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done};

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum EventsCommand {
    /// Show the state of the event stream and the outbox
    Status {},
}

/// The result of `events status`.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct EventsStatus {
    /// The location of the stream.
    pub stream: String,
    /// The reason why the stream is unreachable; `None` if it is healthy.
    pub trouble: Option<String>,
    /// Whether this node is the relay: the one node of the store that publishes the outbox.
    pub relays: bool,
    pub rows: u64,
    pub bytes: u64,
    pub max_bytes: u64,
    /// `drop` or `wait`.
    pub when_full: String,
    /// The time at which the oldest row was written.
    pub oldest: Option<String>,
    /// Events confirmed by the stream since this server started. `dropped` (discarded from the
    /// outbox) and `lost` (best-effort events) cover the same period.
    pub confirmed: u64,
    pub dropped: u64,
    pub lost: u64,
}

impl EventsCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>) -> CommandResult {
        let EventsCommand::Status {} = self;
        let Some(events) = &admin.node.events else {
            let why = "no event stream is configured: storage.kafka.brokers is empty";
            return Err(Refusal::new(Code::NotFound, why.to_owned()));
        };
        let status = events.status().await;
        let status = status.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
        let counted = &admin.node.metrics.events;
        done(EventsStatus {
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
}
