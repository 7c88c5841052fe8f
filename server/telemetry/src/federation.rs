//! Metrics of federation (s2s) and external components.

use std::fmt;

use meerkat_config::words;

use crate::instruments::{Counter, Gauge, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// The kind of a stream: outgoing s2s, incoming s2s, or component.
    pub enum StreamKind {
        Outgoing = "outgoing",
        Incoming = "incoming",
        Component = "component",
    }
}

label!(StreamKind, "stream", StreamKind::ALL, StreamKind::as_str);

/// Metrics of the streams with remote servers and components.
#[derive(Debug, Default)]
pub struct RemoteMetrics {
    /// Open streams.
    pub streams: Per<StreamKind, Gauge>,
    /// Stanzas received.
    pub received: Per<StreamKind, Counter>,
    /// Stanzas sent.
    pub sent: Per<StreamKind, Counter>,
    /// Malformed stanzas dropped without an error reply.
    pub dropped: Per<StreamKind, Counter>,
    /// Routes whose remote server is unreachable.
    pub routes_unreachable: Gauge,
    /// Failed attempts to connect to a remote server.
    pub connect_failures: Counter,
    /// Saved stanzas that were undeliverable and bounced.
    pub bounced: Counter,
    /// Duplicate messages that were dropped.
    pub duplicates: Counter,
}

impl RemoteMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.gauges(
            "meerkat_s2s_streams",
            "Open streams with remote servers and components.",
            &self.streams,
        )?;
        page.counters(
            "meerkat_s2s_stanzas_received",
            "Stanzas received from remote servers and components.",
            &self.received,
        )?;
        page.counters(
            "meerkat_s2s_stanzas_sent",
            "Stanzas sent to remote servers and components.",
            &self.sent,
        )?;
        let help = "Malformed stanzas from remote servers and components that were dropped without an error reply.";
        page.counters("meerkat_s2s_stanzas_dropped", help, &self.dropped)?;
        let help = "Routes whose remote server is unreachable.";
        page.gauge(
            "meerkat_s2s_routes_away",
            help,
            None,
            self.routes_unreachable.value(),
        )?;
        let help = "Failed attempts to connect to a remote server.";
        page.counter(
            "meerkat_s2s_connect_failures",
            help,
            None,
            self.connect_failures.value(),
        )?;
        let help = "Saved stanzas that were undeliverable and bounced to their senders.";
        page.counter("meerkat_s2s_bounced", help, None, self.bounced.value())?;
        let help = "Duplicate messages from remote servers that were dropped.";
        page.counter(
            "meerkat_s2s_duplicates",
            help,
            None,
            self.duplicates.value(),
        )
    }
}
