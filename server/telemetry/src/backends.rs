//! Metrics of backends: operation counts, durations and errors. All backends share the same metric
//! families.

use std::fmt;
use std::time::Duration;

use meerkat_storage::{BackendKind, Operation, PoolState};
use prometheus_client::registry::Unit;

use crate::instruments::{Counter, Gauge, Histogram, Per};
use crate::metrics::buckets::{BATCH_SIZES, DURATIONS};
use crate::page::Page;

#[derive(Debug)]
pub struct BackendMetrics {
    operations: Per<Operation, Counter>,
    errors: Per<Operation, Counter>,
    durations: Per<Operation, Histogram>,
    batches: Per<BackendKind, Histogram>,
    connections: Per<(BackendKind, PoolState), Gauge>,
    /// The number of observations per backend. A backend without any is not configured, and is
    /// omitted from the output.
    observations: Per<BackendKind, Counter>,
}

impl Default for BackendMetrics {
    fn default() -> Self {
        BackendMetrics {
            operations: Per::default(),
            errors: Per::default(),
            durations: Per::histograms(DURATIONS),
            batches: Per::histograms(BATCH_SIZES),
            connections: Per::default(),
            observations: Per::default(),
        }
    }
}

impl BackendMetrics {
    pub fn record_operation(&self, operation: Operation, elapsed: Duration, succeeded: bool) {
        self.observations.of(operation.backend()).add(1);
        self.operations.of(operation).add(1);
        self.errors.of(operation).add(u64::from(!succeeded));
        self.durations.of(operation).observe_duration(elapsed);
    }

    pub fn record_batch(&self, backend: BackendKind, items: usize) {
        self.observations.of(backend).add(1);
        self.batches.of(backend).observe(items as u64);
    }

    pub fn record_pool_change(&self, backend: BackendKind, state: PoolState, change: i64) {
        self.observations.of(backend).add(1);
        self.connections.of((backend, state)).add(change);
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let used = |backend: BackendKind| self.observations.of(backend).value() > 0;
        let operation = |operation: Operation| used(operation.backend());
        if !BackendKind::ALL.iter().any(|backend| used(*backend)) {
            return Ok(());
        }
        let name = "meerkat_plugin_operations";
        let help = "Completed backend operations, including failed ones.";
        page.counters_of(name, help, &self.operations, operation)?;
        let name = "meerkat_plugin_errors";
        let help = "Failed backend operations.";
        page.counters_of(name, help, &self.errors, operation)?;
        let name = "meerkat_plugin_operation_duration";
        let help = "Duration of backend operations.";
        page.histograms_of(name, help, Some(Unit::Seconds), &self.durations, operation)?;
        let name = "meerkat_plugin_batch_items";
        let help = "Items per backend transaction or request.";
        page.histograms_of(name, help, None, &self.batches, used)?;
        let name = "meerkat_plugin_connections";
        let help = "Connections in a backend's pool, and callers waiting for a connection.";
        page.gauges_of(name, help, &self.connections, |(backend, _)| used(backend))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use meerkat_storage::StoreObserver;

    use super::*;
    use crate::metrics::Metrics;

    #[test]
    fn backend_is_exposed_with_all_operations_after_its_first_observation() {
        let metrics = Arc::new(Metrics::default());
        assert!(!metrics.exposition().contains("plugin=\""));
        metrics.operation_finished(Operation::PostgresSave, Duration::from_millis(3), true);
        metrics.operation_finished(Operation::PostgresSave, Duration::from_millis(3), false);
        metrics.batched(BackendKind::Postgres, 30);
        metrics.pooled(BackendKind::Postgres, PoolState::InUse, 2);
        metrics.pooled(BackendKind::Postgres, PoolState::InUse, -1);
        let text = metrics.exposition();
        let expected = [
            "meerkat_plugin_operations_total{plugin=\"postgres\",operation=\"save\"} 2",
            "meerkat_plugin_operations_total{plugin=\"postgres\",operation=\"read\"} 0",
            "meerkat_plugin_errors_total{plugin=\"postgres\",operation=\"save\"} 1",
            "meerkat_plugin_operation_duration_seconds_bucket{le=\"0.005\",plugin=\"postgres\",operation=\"save\"} 2",
            "meerkat_plugin_batch_items_sum{plugin=\"postgres\"} 30.0",
            "meerkat_plugin_connections{plugin=\"postgres\",state=\"in_use\"} 1",
        ];
        for line in expected {
            assert!(
                text.lines().any(|found| found == line),
                "{line}\nis not in\n{text}"
            );
        }
        assert!(!text.contains("plugin=\"redis\""));
    }
}
