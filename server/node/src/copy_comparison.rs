//! The job that compares the copies of a replicated store. The leader starts each comparison, and
//! every node exports the stored result.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult, Worker};
use meerkat_base::time::Millis;
use meerkat_storage::comparison::{Comparison, ScanSpeed};
use tokio::time::{Instant, sleep};

use super::Node;

/// The interval at which the stored result and the configuration are read.
const POLL_INTERVAL: Duration = Duration::from_secs(5);
/// The time without a comparison after a start and after an attempt, unless the interval is shorter.
const MIN_PAUSE: Duration = Duration::from_mins(10);

impl Node {
    pub(super) fn watch_copies(self: &Arc<Self>, job: JobBuilder) {
        let watch = CopyWatch {
            attempted: Instant::now(),
            interval: Duration::MAX,
        };
        let job = job.cancel_on(self.until_stop_requested());
        job.at_start().spawn_worker(self, watch);
    }
}

struct CopyWatch {
    attempted: Instant,
    /// The configured interval between comparisons.
    interval: Duration,
}

impl Worker<Node> for CopyWatch {
    async fn until_triggered(&mut self) {
        sleep(self.interval.min(POLL_INTERVAL)).await;
    }

    async fn is_due(&mut self, node: &Arc<Node>) -> Result<bool, StepError> {
        let seconds = node.config().cluster.compare_seconds.at_most();
        self.interval = seconds.map_or(Duration::MAX, Duration::from_secs);
        // The read fails while the node fetches a copy, which has its own metric.
        if let Some(replica) = node.router.store().replica()
            && let Ok(last) = replica.last_comparison().await
        {
            node.metrics.replica.set_comparison(last.as_ref());
            return Ok(seconds.is_some()
                && self.attempted.elapsed() >= self.interval.min(MIN_PAUSE)
                && is_due(last.as_ref(), self.interval, node.router.now())
                && node.membership.leads());
        }
        Ok(false)
    }

    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let Some(replica) = node.router.store().replica() else {
            return Ok(NextStep::Never);
        };
        let compared = replica.compare_copies(ScanSpeed::Throttled).await;
        self.attempted = Instant::now();
        compared.inspect_err(|error| {
            tracing::warn!(%error, "failed to compare the copies of the database");
        })?;
        Ok(NextStep::Regular)
    }
}

/// A result from the future, after a clock error, is as outdated as an old one.
fn is_due(last: Option<&Comparison>, interval: Duration, now: Millis) -> bool {
    last.is_none_or(|last| Duration::from_millis(now.abs_diff(last.time)) >= interval)
}
