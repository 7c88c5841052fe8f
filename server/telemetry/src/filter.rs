//! Metrics of the message filter.

use std::fmt;

use meerkat_config::words;
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge, Histogram, Per};
use crate::labels::label;
use crate::metrics::buckets::DURATIONS;
use crate::page::Page;

words! {
    /// The decision of the filter service on a check.
    pub enum FilterAction {
        Allow = "allow",
        Replace = "replace",
        Reject = "reject",
    }
}

label!(
    FilterAction,
    "action",
    FilterAction::ALL,
    FilterAction::as_str
);

words! {
    /// The reason why the filter service did not decide on a check.
    pub enum FilterFailure {
        Timeout = "timeout",
        /// Connecting failed, or the connection was lost.
        Connection = "connection",
        /// The response status was not 2xx.
        Status = "status",
        /// The response was too large or malformed.
        Response = "response",
        /// No request was sent, because `max_requests` others were in flight.
        Overload = "overload",
        /// No request was sent, because the circuit breaker was open.
        CircuitOpen = "circuit_open",
    }
}

label!(
    FilterFailure,
    "reason",
    FilterFailure::ALL,
    FilterFailure::as_str
);

/// The outcomes and the latency of the message filter.
#[derive(Debug)]
pub struct FilterMetrics {
    /// Checks on which the service decided.
    pub decisions: Per<FilterAction, Counter>,
    /// Checks on which it did not decide.
    pub failures: Per<FilterFailure, Counter>,
    /// The time for which checks waited for the service.
    pub duration: Histogram,
    /// 1 while the circuit breaker is open.
    pub circuit_open: Gauge,
    /// 1 while the circuit breaker of remote senders and unauthenticated clients is open.
    pub external_circuit_open: Gauge,
}

impl Default for FilterMetrics {
    fn default() -> Self {
        FilterMetrics {
            decisions: Per::default(),
            failures: Per::default(),
            duration: Histogram::new(DURATIONS),
            circuit_open: Gauge::default(),
            external_circuit_open: Gauge::default(),
        }
    }
}

impl FilterMetrics {
    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        page.counters(
            "meerkat_filter_decisions",
            "Checks on which the filter service decided, by action.",
            &self.decisions,
        )?;
        page.counters(
            "meerkat_filter_failures",
            "Checks on which the filter service did not decide, by reason.",
            &self.failures,
        )?;
        page.histogram(
            "meerkat_filter_duration",
            "Time for which a check waited for the filter service.",
            Some(Unit::Seconds),
            &self.duration,
        )?;
        page.gauge(
            "meerkat_filter_circuit_open",
            "1 while the circuit breaker is open, so that on_failure applies without a request.",
            None,
            self.circuit_open.value(),
        )?;
        page.gauge(
            "meerkat_filter_external_circuit_open",
            "1 while the circuit breaker of remote senders and unauthenticated clients is open.",
            None,
            self.external_circuit_open.value(),
        )
    }
}
