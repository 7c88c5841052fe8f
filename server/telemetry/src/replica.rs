//! Metrics of this node's copy of a replicated store. Other stores expose none of them.

use std::fmt;

use meerkat_storage::comparison::Comparison;
use meerkat_storage::replica::ReplicaStatus;
use parking_lot::Mutex;

use crate::page::Page;

/// The latest status of the replica, for the metrics page.
#[derive(Debug, Default)]
pub struct ReplicaMetrics {
    status: Mutex<Option<ReplicaStatus>>,
    missing_uploads: Mutex<u64>,
    comparison: Mutex<Comparison>,
}

impl ReplicaMetrics {
    /// Replaces the status, which is `None` unless the store is replicated.
    pub fn set(&self, status: Option<ReplicaStatus>) {
        *self.status.lock() = status;
    }

    /// Sets the number of uploads that this node's directory lacks.
    pub fn set_missing_uploads(&self, count: u64) {
        *self.missing_uploads.lock() = count;
    }

    /// Replaces the result of the cluster's last comparison.
    pub fn set_comparison(&self, last: Option<&Comparison>) {
        *self.comparison.lock() = last.cloned().unwrap_or_default();
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let Some(status) = self.status.lock().clone() else {
            return Ok(());
        };
        let comparison = self.comparison.lock().clone();
        let gauges: [(&str, &str, u64); 7] = [
            (
                "meerkat_replica_differing_copies",
                "Copies of the database that differed or were corrupt in the cluster's last comparison.",
                comparison.faults().len() as u64,
            ),
            (
                "meerkat_replica_uncompared_copies",
                "Copies of the database that the cluster's last comparison could not include.",
                comparison.omissions().len() as u64,
            ),
            (
                "meerkat_replica_comparison_timestamp_seconds",
                "Time of the cluster's last comparison of its database copies, or 0 if there was none.",
                comparison.time / 1_000,
            ),
            (
                "meerkat_replica_position",
                "Index of the last Raft log entry that this node's database reflects.",
                status.position,
            ),
            (
                "meerkat_replica_lag_entries",
                "Committed Raft log entries that this node's database does not reflect yet.",
                // A new copy can be ahead of this node's log.
                status.committed.saturating_sub(status.position),
            ),
            (
                "meerkat_replica_copying",
                "1 if this node is fetching a copy of the database, or waiting for one.",
                status.is_copying.into(),
            ),
            (
                "meerkat_replica_stalled",
                "1 if an error prevents this node from applying entries to its database.",
                status.error.is_some().into(),
            ),
        ];
        for (name, help, value) in gauges {
            page.gauge(name, help, None, i64::try_from(value).unwrap_or(i64::MAX))?;
        }
        let help = "Uploads that the database lists, and that this node has not fetched yet.";
        let missing = i64::try_from(*self.missing_uploads.lock()).unwrap_or(i64::MAX);
        page.gauge("meerkat_replica_missing_uploads", help, None, missing)?;
        let help = "Copies of the database that this node has fetched and installed.";
        page.counter("meerkat_replica_copies", help, None, status.copies)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::metrics::Metrics;

    #[test]
    fn only_a_replicated_store_has_replica_metrics() {
        let metrics = Arc::new(Metrics::default());
        assert!(!metrics.text().contains("meerkat_replica_"));
        for (committed, lag) in [(12, "lag_entries 5"), (3, "lag_entries 0")] {
            metrics.replica.set(Some(ReplicaStatus {
                position: 7,
                committed,
                is_copying: false,
                copies: 2,
                error: Some("the disk is full".to_owned()),
                ..ReplicaStatus::default()
            }));
            let text = metrics.text();
            for sample in [
                "position 7",
                lag,
                "copying 0",
                "copies_total 2",
                "stalled 1",
            ] {
                assert!(
                    text.contains(&format!("\nmeerkat_replica_{sample}\n")),
                    "{sample}"
                );
            }
        }
    }
}
