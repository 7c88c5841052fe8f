//! Metrics of other servers and of components.

use std::fmt;

use meerkat_config::words;

use crate::instruments::{Counter, Gauge, Per};
use crate::labels::label;
use crate::page::Page;

words! {
    /// The other end of a stream, and who opened it.
    pub enum StreamKind {
        Outgoing = "outgoing",
        Incoming = "incoming",
        Component = "component",
    }
}

label!(StreamKind, "stream", StreamKind::ALL, StreamKind::as_str);

#[derive(Debug, Default)]
pub struct RemoteMetrics {
    pub streams: Per<StreamKind, Gauge>,
    pub received: Per<StreamKind, Counter>,
    pub sent: Per<StreamKind, Counter>,
    pub dropped: Per<StreamKind, Counter>,
    pub routes_away: Gauge,
    pub connect_failures: Counter,
    pub bounced: Counter,
    pub duplicates: Counter,
}

impl RemoteMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.gauges(
            "meerkat_s2s_streams",
            "Streams with other servers and with components.",
            &self.streams,
        )?;
        page.counters(
            "meerkat_s2s_stanzas_received",
            "Stanzas from servers and components.",
            &self.received,
        )?;
        page.counters(
            "meerkat_s2s_stanzas_sent",
            "Stanzas to servers and components.",
            &self.sent,
        )?;
        let help = "Malformed stanzas from servers and components that were dropped without an error reply.";
        page.counters("meerkat_s2s_stanzas_dropped", help, &self.dropped)?;
        let help = "Routes whose server cannot be reached.";
        page.gauge(
            "meerkat_s2s_routes_away",
            help,
            None,
            self.routes_away.value(),
        )?;
        let help = "Attempts to reach another server that failed.";
        page.counter(
            "meerkat_s2s_connect_failures",
            help,
            None,
            self.connect_failures.value(),
        )?;
        let help = "Saved stanzas that could not be brought, and whose senders were told.";
        page.counter("meerkat_s2s_bounced", help, None, self.bounced.value())?;
        let help = "Messages that another server sent a second time, and that were dropped.";
        page.counter(
            "meerkat_s2s_duplicates",
            help,
            None,
            self.duplicates.value(),
        )
    }
}
