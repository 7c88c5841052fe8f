//! The job that compares the copies of a replicated store. The leader starts each comparison, and
//! every node exports the stored result.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::job;
use meerkat_base::time::Millis;
use meerkat_storage::comparison::{Comparison, ScanSpeed};
use meerkat_storage::replica::Replica;
use tokio::time::{Instant, sleep};

use super::Node;

/// The interval at which the stored result and the configuration are read.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// The time without a comparison after a start and after an attempt, unless the interval is shorter.
const MIN_PAUSE: Duration = Duration::from_secs(10 * 60);

impl Node {
    pub(super) async fn watch_copies(self: Arc<Self>) {
        let Some(replica) = self.router.store().replica() else {
            return;
        };
        tokio::select! {
            () = self.until_stop_requested() => {}
            () = self.compare_when_due(replica) => {}
        }
    }

    async fn compare_when_due(&self, replica: &dyn Replica) {
        let mut attempted = Instant::now();
        loop {
            let seconds = self.config().cluster.compare_seconds.at_most();
            let interval = seconds.map_or(Duration::MAX, Duration::from_secs);
            // The read fails while the node fetches a copy, which has its own metric.
            if let Ok(last) = replica.last_comparison().await {
                self.metrics.replica.set_comparison(last.as_ref());
                if seconds.is_some()
                    && attempted.elapsed() >= interval.min(MIN_PAUSE)
                    && is_due(last.as_ref(), interval, self.router.now())
                    && self.membership.leads()
                {
                    job::record_run();
                    if let Err(error) = replica.compare_copies(ScanSpeed::Throttled).await {
                        job::record_error(&error);
                        tracing::warn!(%error, "failed to compare the copies of the database");
                    }
                    attempted = Instant::now();
                }
            }
            sleep(interval.min(POLL_INTERVAL)).await;
        }
    }
}

/// A result from the future, after a clock error, is as outdated as an old one.
fn is_due(last: Option<&Comparison>, interval: Duration, now: Millis) -> bool {
    last.is_none_or(|last| Duration::from_millis(now.abs_diff(last.time)) >= interval)
}
