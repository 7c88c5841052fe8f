//! The background job of the cold archive, run by one node for all nodes that share a store. It
//! moves old messages once a day, and removes deleted entries from their files within a minute.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult};
use meerkat_base::time::Millis;
use tokio::time::Instant;

use super::TieredStore;
use crate::StoreError;
use crate::jobs::lease::{JobLease, POLL_INTERVAL};
use crate::jobs::leased::LeasedWorker;
use crate::jobs::{DAILY_INTERVAL, RETRY_DELAY, STARTUP_DELAY};

/// The delay after an account removal, so that several removals are handled together.
const REMOVAL_DEBOUNCE: Duration = Duration::from_secs(1);

struct ColdJob<N, B> {
    now: N,
    before: B,
    next_move: Instant,
}

impl<N, B> LeasedWorker<TieredStore> for ColdJob<N, B>
where
    N: Fn() -> Millis + Send + 'static,
    B: Fn(Millis) -> Option<Millis> + Send + 'static,
{
    async fn step(&mut self, cold: &Arc<TieredStore>, turn: &mut JobLease) -> StepResult {
        let now = (self.now)();
        let (before, next_move) = ((self.before)(now), &mut self.next_move);
        let done = cold.run_maintenance(turn, now, before, next_move).await;
        cold.report_usage().await;
        done.inspect_err(
            |error| tracing::warn!(%error, "failed to run the cold archive job; will retry"),
        )?;
        Ok(NextStep::Regular)
    }

    async fn stand_by(&mut self, cold: &Arc<TieredStore>) -> Result<(), StepError> {
        cold.report_usage().await;
        Ok(())
    }
}

impl TieredStore {
    /// Spawns the job, which can be cancelled safely at any point.
    ///
    /// `now` returns the current time. `before` returns the cutoff time for moving messages, or
    /// `None` if moving is disabled.
    pub fn spawn_job(
        self: &Arc<TieredStore>,
        job: JobBuilder,
        lease: JobLease,
        now: impl Fn() -> Millis + Send + 'static,
        before: impl Fn(Millis) -> Option<Millis> + Send + 'static,
    ) {
        let next_move = Instant::now() + STARTUP_DELAY;
        let job = job
            .first_after(Duration::from_secs(1))
            .on(&self.removed)
            .debounce(REMOVAL_DEBOUNCE);
        let job = job.backoff(POLL_INTERVAL, 4 * POLL_INTERVAL);
        lease.spawn(
            job,
            self,
            ColdJob {
                now,
                before,
                next_move,
            },
        );
    }

    async fn report_usage(&self) {
        if let Ok(usage) = self.usage().await {
            self.observer.cold(usage);
        }
    }

    async fn run_maintenance(
        &self,
        turn: &mut JobLease,
        now: Millis,
        before: Option<Millis>,
        next_move: &mut Instant,
    ) -> Result<(), StoreError> {
        let tidied = self.compact(turn, now).await?;
        if tidied != Default::default() {
            let rewritten = tidied.rewritten;
            let removed = tidied.removed;
            tracing::info!(
                rewritten,
                removed,
                "removed deleted messages from the cold archive"
            );
        }
        let Some(before) = before.filter(|_| *next_move <= Instant::now()) else {
            return Ok(());
        };
        *next_move = Instant::now() + RETRY_DELAY;
        if let Some(moved) = self.move_before(turn, before, now).await? {
            *next_move = Instant::now() + DAILY_INTERVAL;
            if moved.files > 0 {
                let files = moved.files;
                let messages = moved.messages;
                let bytes = moved.bytes;
                tracing::info!(
                    files,
                    messages,
                    bytes,
                    "moved old messages to the cold archive"
                );
            }
        }
        Ok(())
    }
}
