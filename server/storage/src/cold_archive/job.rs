//! The background job of the cold archive, run by one node for all nodes that share a store. It
//! moves old messages once a day, and removes deleted entries from their files within a minute.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::job;
use meerkat_base::time::Millis;
use tokio::sync::watch;
use tokio::time::Instant;

use super::TieredStore;
use crate::StoreError;
use crate::jobs::lease::{self, JobLease};
use crate::jobs::{DAILY_INTERVAL, RETRY_DELAY, STARTUP_DELAY};

/// The delay after an account removal, so that several removals are handled together.
const REMOVAL_DEBOUNCE: Duration = Duration::from_secs(1);

impl TieredStore {
    /// Runs the job whenever this node holds the lease, until `stopping` becomes true.
    ///
    /// `now` returns the current time. `before` returns the cutoff time for moving messages, or
    /// `None` if moving is disabled.
    pub async fn run(
        self: Arc<TieredStore>,
        mut turn: JobLease,
        now: impl Fn() -> Millis + Send + 'static,
        before: impl Fn(Millis) -> Option<Millis> + Send + 'static,
        mut stopping: watch::Receiver<bool>,
    ) {
        let mut next_move = Instant::now() + STARTUP_DELAY;
        let mut pause = Duration::from_secs(1);
        loop {
            tokio::select! {
                () = wait_for_shutdown(&mut stopping) => break,
                // Further accounts may be removed shortly after this one.
                () = self.removed.notified() => tokio::time::sleep(REMOVAL_DEBOUNCE).await,
                () = tokio::time::sleep(pause) => {}
            }
            pause = lease::POLL_INTERVAL;
            if turn.acquire().await.is_ok_and(|lease| lease.is_some()) {
                job::record_run();
                let done = self.run_maintenance(&mut turn, now(), &before, &mut next_move);
                // The future is dropped at shutdown. The job can be interrupted safely after any
                // step.
                let done = tokio::select! {
                    done = done => done,
                    () = wait_for_shutdown(&mut stopping) => break,
                };
                if let Err(error) = done {
                    turn.invalidate();
                    job::record_error(&error);
                    tracing::warn!(%error, "failed to run the cold archive job; will retry");
                    pause = RETRY_DELAY.min(lease::POLL_INTERVAL * 4);
                }
            }
            if let Ok(usage) = self.usage().await {
                self.observer.cold(usage);
            }
        }
        turn.release().await;
    }

    async fn run_maintenance(
        &self,
        turn: &mut JobLease,
        now: Millis,
        before: &impl Fn(Millis) -> Option<Millis>,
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
        let Some(before) = before(now).filter(|_| *next_move <= Instant::now()) else {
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

async fn wait_for_shutdown(stopping: &mut watch::Receiver<bool>) {
    let _ = stopping.wait_for(|stopping| *stopping).await;
}
