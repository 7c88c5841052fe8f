//! Metrics of the webhooks. They exist only for configured ones.

use std::fmt;
use std::sync::Arc;

use parking_lot::Mutex;
use prometheus_client::encoding::NoLabelSet;
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge};
use crate::page::Page;

/// Metrics of one webhook.
#[derive(Debug, Default)]
pub struct WebhookMetrics {
    /// 0 if the last request failed, otherwise 1.
    pub up: Gauge,
    /// The size of the outbox rows that the webhook has not processed.
    pub backlog_bytes: Gauge,
    /// The age of the oldest of those rows.
    pub backlog_age_seconds: Gauge,
    /// Events that the receiver confirmed.
    pub confirmed: Counter,
    /// Events that were dropped because the receiver rejected them.
    pub rejected: Counter,
    /// Best-effort events that were dropped before the receiver confirmed them.
    pub lost: Counter,
    /// Requests that failed and are retried.
    pub failed_requests: Counter,
}

/// The metrics of all webhooks, with their names.
#[derive(Debug, Default)]
pub struct Webhooks(Mutex<Vec<(String, Arc<WebhookMetrics>)>>);

impl Webhooks {
    /// Adds a webhook, and returns its metrics.
    pub fn register(&self, name: &str) -> Arc<WebhookMetrics> {
        let metrics = Arc::<WebhookMetrics>::default();
        self.0.lock().push((name.to_owned(), metrics.clone()));
        metrics
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        if self.0.lock().is_empty() {
            return Ok(());
        }
        let help = "0 if the last request to the webhook failed, otherwise 1.";
        self.gauges(page, "meerkat_webhook_up", help, None, |of| &of.up)?;
        let help = "Size of the outbox rows that the webhook has not processed.";
        let (name, unit) = ("meerkat_webhook_backlog", Some(Unit::Bytes));
        self.gauges(page, name, help, unit, |of| &of.backlog_bytes)?;
        let help = "Age of the oldest outbox row that the webhook has not processed.";
        let (name, unit) = ("meerkat_webhook_backlog_age", Some(Unit::Seconds));
        self.gauges(page, name, help, unit, |of| &of.backlog_age_seconds)?;
        let help = "Events confirmed by the receiver.";
        self.counters(page, "meerkat_webhook_confirmed", help, |of| &of.confirmed)?;
        let help = "Events dropped because the receiver rejected them.";
        self.counters(page, "meerkat_webhook_rejected", help, |of| &of.rejected)?;
        let help = "Best-effort events dropped before the receiver confirmed them.";
        self.counters(page, "meerkat_webhook_lost", help, |of| &of.lost)?;
        let help = "Requests that failed. They are retried.";
        let name = "meerkat_webhook_failed_requests";
        self.counters(page, name, help, |of| &of.failed_requests)
    }

    fn gauges(
        &self,
        page: &mut Page,
        name: &str,
        help: &str,
        unit: Option<Unit>,
        gauge: fn(&WebhookMetrics) -> &Gauge,
    ) -> fmt::Result {
        let mut family = page.family(name, help, unit.as_ref(), MetricType::Gauge)?;
        for (webhook, metrics) in self.0.lock().iter() {
            family
                .encode_family(&[("webhook", webhook.as_str())])?
                .encode_gauge(&gauge(metrics).value())?;
        }
        Ok(())
    }

    fn counters(
        &self,
        page: &mut Page,
        name: &str,
        help: &str,
        counter: fn(&WebhookMetrics) -> &Counter,
    ) -> fmt::Result {
        let mut family = page.family(name, help, None, MetricType::Counter)?;
        for (webhook, metrics) in self.0.lock().iter() {
            family
                .encode_family(&[("webhook", webhook.as_str())])?
                .encode_counter::<NoLabelSet, _, u64>(&counter(metrics).value(), None)?;
        }
        Ok(())
    }
}
