//! Metrics of the event stream. They stay at zero if no event stream is configured.

use std::fmt;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use parking_lot::Mutex;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge, Histogram};
use crate::metrics::buckets::DURATIONS;
use crate::page::Page;
use crate::webhooks::Webhooks;

/// The maximum number of distinct errors logged per outage. A driver reports one failure with many
/// different messages.
const MAX_LOGGED_ERRORS: usize = 8;

/// Metrics of the outbox and the event stream.
#[derive(Debug)]
pub struct EventMetrics {
    /// Rows in the outbox, one per commit.
    pub outbox_rows: Gauge,
    /// The size of the outbox.
    pub outbox_bytes: Gauge,
    /// The age of the oldest row in the outbox.
    pub outbox_age_millis: Gauge,
    /// Whether the outbox has reached `outbox.max_bytes`.
    pub outbox_full: AtomicBool,
    /// 1 if the event stream accepts events, otherwise 0.
    pub stream_up: Gauge,
    /// Outbox events passed to the event stream, including retries.
    pub produced: Counter,
    /// Outbox events that the event stream confirmed.
    pub confirmed: Counter,
    /// Outbox events that the event stream rejected. They are retried.
    pub failed: Counter,
    /// Outbox events discarded because the outbox was full or they had expired.
    pub dropped: Counter,
    /// Best-effort events dropped because the buffer was full or sending failed.
    pub lost: Counter,
    /// The event stream driver's own total of lost best-effort events.
    pub lost_by_stream: Gauge,
    /// The time from passing a batch of events to the stream until all are confirmed.
    pub publish_duration: Histogram,
    /// The metrics of each webhook.
    pub webhooks: Webhooks,
    /// The errors logged during the current outage, so that each is logged only once.
    logged_errors: Mutex<Vec<String>>,
}

impl Default for EventMetrics {
    fn default() -> Self {
        EventMetrics {
            outbox_rows: Gauge::default(),
            outbox_bytes: Gauge::default(),
            outbox_age_millis: Gauge::default(),
            outbox_full: AtomicBool::new(false),
            stream_up: Gauge::default(),
            produced: Counter::default(),
            confirmed: Counter::default(),
            failed: Counter::default(),
            dropped: Counter::default(),
            lost: Counter::default(),
            lost_by_stream: Gauge::default(),
            publish_duration: Histogram::new(DURATIONS),
            webhooks: Webhooks::default(),
            logged_errors: Mutex::default(),
        }
    }
}

impl EventMetrics {
    /// Records an error. Returns true if it is new in this outage and should be logged.
    pub fn record_error(&self, reason: &str) -> bool {
        let mut logged = self.logged_errors.lock();
        let is_new =
            logged.len() < MAX_LOGGED_ERRORS && !logged.iter().any(|known| known == reason);
        if is_new {
            logged.push(reason.to_owned());
        }
        is_new
    }

    /// Ends the current outage. Returns true if any error was recorded.
    pub fn clear_errors(&self) -> bool {
        !std::mem::take(&mut *self.logged_errors.lock()).is_empty()
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let bytes = Some(Unit::Bytes);
        let help = "Commits whose events are queued in the outbox.";
        page.gauge("meerkat_outbox_rows", help, None, self.outbox_rows.value())?;
        let help = "Size of the events queued in the outbox.";
        page.gauge("meerkat_outbox", help, bytes, self.outbox_bytes.value())?;
        let help = "Age of the oldest event in the outbox.";
        let age = self.outbox_age_millis.value() as f64 / 1_000.0;
        page.gauge("meerkat_outbox_age", help, Some(Unit::Seconds), age)?;
        let help = "1 if the outbox is full (outbox.max_bytes).";
        page.gauge(
            "meerkat_outbox_full",
            help,
            None,
            i64::from(self.outbox_full.load(Relaxed)),
        )?;
        let help = "Events discarded because the outbox was full or they had expired.";
        page.counter("meerkat_outbox_dropped", help, None, self.dropped.value())?;
        let help = "1 if the event stream accepts events from this node.";
        page.gauge(
            "meerkat_events_stream_up",
            help,
            None,
            self.stream_up.value(),
        )?;
        let help = "Outbox events sent to the event stream, including retries.";
        page.counter("meerkat_events_produced", help, None, self.produced.value())?;
        let help = "Outbox events confirmed by the event stream.";
        page.counter(
            "meerkat_events_confirmed",
            help,
            None,
            self.confirmed.value(),
        )?;
        let help = "Outbox events rejected by the event stream. They are retried.";
        page.counter("meerkat_events_failed", help, None, self.failed.value())?;
        let help = "Best-effort events (deliveries, push, presence, sessions) that were lost.";
        let lost = self.lost.value() + self.lost_by_stream.value().max(0) as u64;
        page.counter("meerkat_events_lost", help, None, lost)?;
        let help = "Time from sending a batch of events until all are confirmed.";
        page.histogram(
            "meerkat_events_publish_duration",
            help,
            Some(Unit::Seconds),
            &self.publish_duration,
        )?;
        self.webhooks.write_metrics(page)
    }
}
