//! Metrics of backups.

use std::fmt;

use meerkat_base::time::Millis;
use prometheus_client::metrics::MetricType;
use prometheus_client::registry::Unit;

use crate::instruments::Gauge;
use crate::page::Page;

/// The state of this node's backups, as of the last run of their job.
#[derive(Debug, Default)]
pub struct BackupMetrics {
    daily: Gauge,
    manual: Gauge,
    failures: Gauge,
}

impl BackupMetrics {
    /// Sets the times of the last daily backup, and of the last one that the operator has taken.
    pub fn set_times(&self, daily: Option<Millis>, manual: Option<Millis>) {
        for (gauge, time) in [(&self.daily, daily), (&self.manual, manual)] {
            gauge.set((time.unwrap_or(0) / 1_000) as i64);
        }
    }

    /// Counts a failed attempt, or ends a series of them.
    pub fn record_attempt(&self, has_failed: bool) {
        if has_failed {
            self.failures.add(1);
        } else {
            self.failures.set(0);
        }
    }

    pub(crate) fn write_metrics(&self, page: &mut Page) -> fmt::Result {
        let help = "Consecutive failed attempts to take the daily backup.";
        page.gauge("meerkat_backup_failures", help, None, self.failures.value())?;
        let name = "meerkat_backup_timestamp";
        let help = "Time of this node's last backup, in seconds since the Unix epoch, or 0.";
        let mut family = page.family(name, help, Some(&Unit::Seconds), MetricType::Gauge)?;
        for (kind, time) in [("daily", &self.daily), ("manual", &self.manual)] {
            family
                .encode_family(&[("kind", kind)])?
                .encode_gauge(&time.value())?;
        }
        Ok(())
    }
}
