//! The lease as the trigger of a job: all nodes poll it, and only its holder runs steps.

use std::sync::Arc;

use meerkat_base::task::{JobBuilder, StepError, StepResult, Worker};
use tokio::task::JoinHandle;

use super::lease::{JobLease, POLL_INTERVAL};

/// A job that one node runs for all nodes of a store. `O` is its owner, as for a [`Worker`].
pub trait LeasedWorker<O>: Send + 'static {
    /// Performs one step. This node has just acquired or renewed the lease.
    fn step(
        &mut self,
        owner: &Arc<O>,
        lease: &mut JobLease,
    ) -> impl Future<Output = StepResult> + Send;

    /// Replaces a step while this node does not hold the lease.
    fn stand_by(&mut self, owner: &Arc<O>) -> impl Future<Output = Result<(), StepError>> + Send;

    /// Returns false to skip a step. The node keeps the lease, so that no other one runs the job.
    fn is_due(&self) -> bool {
        true
    }
}

impl JobLease {
    /// Spawns a job that polls this lease at [`POLL_INTERVAL`], and releases it when the job ends.
    pub fn spawn<O: Send + Sync + 'static>(
        self,
        job: JobBuilder,
        owner: &Arc<O>,
        worker: impl LeasedWorker<O>,
    ) -> JoinHandle<()> {
        let leased = Leased {
            lease: self,
            worker,
        };
        job.every(POLL_INTERVAL).spawn_worker(owner, leased)
    }
}

struct Leased<W> {
    lease: JobLease,
    worker: W,
}

impl<O: Send + Sync + 'static, W: LeasedWorker<O>> Worker<O> for Leased<W> {
    async fn is_due(&mut self, owner: &Arc<O>) -> Result<bool, StepError> {
        let acquired = self.lease.acquire().await;
        if matches!(acquired, Ok(Some(_))) {
            return Ok(self.worker.is_due());
        }
        self.worker.stand_by(owner).await?;
        Ok(acquired.map(|_| false)?)
    }

    async fn step(&mut self, owner: &Arc<O>) -> StepResult {
        let outcome = self.worker.step(owner, &mut self.lease).await;
        outcome.inspect_err(|_| self.lease.invalidate())
    }

    async fn finish(&mut self) {
        self.lease.release().await;
    }
}
