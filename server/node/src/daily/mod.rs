//! The jobs that one node of a cluster runs once a day.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult};
use meerkat_base::time::Millis;
use meerkat_config::Config;
use meerkat_services::accounts::names;
use meerkat_services::archive::retention;
use meerkat_services::offline_retention;
use meerkat_storage::archive::MaintenanceReport;
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::jobs::leased::LeasedWorker;
use meerkat_storage::{AccountNumber, Job, StoreError, Write, WriteResult, idempotency, jobs};
use strum::VariantArray;
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::Node;

/// The steps of [`Job::Retention`], in order.
#[derive(Clone, Copy, VariantArray)]
enum Step {
    Events,
    Rooms,
    PubsubItems,
    Devices,
    SignIns,
    Invitations,
    DeletedNames,
    IdempotencyKeys,
    OfflineQueues,
    Archives,
}

impl Step {
    /// Returns the name under which the job's cursor stores this step.
    fn name(self) -> &'static str {
        match self {
            Step::Events => "events",
            Step::Rooms => "rooms",
            Step::PubsubItems => "pubsub",
            Step::Devices => "devices",
            Step::SignIns => "sign-ins",
            Step::Invitations => "invitations",
            Step::DeletedNames => "names",
            Step::IdempotencyKeys => "keys",
            Step::OfflineQueues => offline_retention::STEP,
            Step::Archives => retention::STEP,
        }
    }
}

struct Daily {
    kind: Job,
    next: Instant,
}

impl LeasedWorker<Node> for Daily {
    fn is_due(&self) -> bool {
        self.next <= Instant::now()
    }

    async fn step(&mut self, node: &Arc<Node>, turn: &mut JobLease) -> StepResult {
        self.next = Instant::now() + jobs::DAILY_INTERVAL;
        node.run_daily(turn, self.kind).await.inspect_err(|error| {
            self.next = Instant::now() + jobs::RETRY_DELAY;
            tracing::warn!(%error, job = self.kind.name(), "failed to run a daily job");
        })?;
        Ok(NextStep::Regular)
    }

    async fn stand_by(&mut self, _: &Arc<Node>) -> Result<(), StepError> {
        self.next = Instant::now();
        Ok(())
    }
}

impl Node {
    /// Runs the job once a day, and soon after this node acquires its lease. Retries sooner after
    /// an error.
    pub(super) fn daily(self: &Arc<Self>, job: JobBuilder, kind: Job) -> JoinHandle<()> {
        let (job, next) = (job.first_after(jobs::STARTUP_DELAY), Instant::now());
        self.job_lease(kind).spawn(job, self, Daily { kind, next })
    }

    async fn run_daily(&self, turn: &mut JobLease, job: Job) -> Result<(), StoreError> {
        let config = self.config.load_full();
        let now = self.expiry.now();
        let _renewal = turn.renew_in_background();
        if job != Job::Partitions {
            return self.expire_all(turn, &config, now).await;
        }
        let deletion = self.rooms.pages.begin_deletion(&self.router);
        let tended = retention::maintain_partitions(turn, &config, now).await?;
        deletion.end(!tended.dropped.is_empty()).await;
        if tended != MaintenanceReport::default() {
            let MaintenanceReport {
                created: made,
                dropped,
                still_queued: still_waiting,
            } = tended;
            tracing::info!(
                ?made,
                ?dropped,
                still_waiting,
                "updated the archive partitions"
            );
        }
        Ok(())
    }

    /// Runs the retention steps, resuming where the last lease holder stopped. A failed step does
    /// not prevent later ones from running.
    async fn expire_all(
        &self,
        turn: &mut JobLease,
        config: &Config,
        now: Millis,
    ) -> Result<(), StoreError> {
        let resumed = turn.load_cursor().await?;
        let first = Step::VARIANTS
            .iter()
            .position(|step| Some(step.name()) == resumed.as_deref())
            .unwrap_or(0);
        let mut outcome = Ok(());
        let mut last = Ok(());
        for step in &Step::VARIANTS[first..] {
            outcome = outcome.and(last);
            let position = turn.position(step.name()).unwrap_or_default().to_owned();
            if !turn.advance(step.name(), &position).await? {
                return outcome;
            }
            last = self.expire(*step, turn, config, now).await;
        }
        // If the last step failed, leave the cursor there.
        last?;
        turn.clear_cursor().await?;
        outcome
    }

    async fn expire(
        &self,
        step: Step,
        turn: &mut JobLease,
        config: &Config,
        now: Millis,
    ) -> Result<(), StoreError> {
        match step {
            Step::Events => self.discard_old_events(config).await,
            Step::Rooms => self.rooms.sweep(&self.router).await?,
            Step::PubsubItems => self.pubsub.remove_expired(now, &self.router).await?,
            Step::Devices | Step::SignIns => {
                let next_page = |after| match step {
                    Step::SignIns => self.access.expire_sign_ins(now, after),
                    _ => Box::pin(self.devices.remove_expired(now, after)),
                };
                let resumed = turn
                    .position(step.name())
                    .and_then(|number| number.parse().ok());
                let mut after = AccountNumber(resumed.unwrap_or(0));
                while let Some(last) = next_page(after).await?
                    && turn.advance(step.name(), &last.0.to_string()).await?
                {
                    after = last;
                }
            }
            Step::Invitations => {
                _ = self
                    .invites
                    .remove(|_, invite| !invite.is_open(now))
                    .await?
            }
            Step::DeletedNames => {
                names::remove_expired_tombstones(&self.router, config, now).await?
            }
            Step::IdempotencyKeys => idempotency::remove_expired(self.router.store(), now).await?,
            Step::OfflineQueues => {
                let expired = offline_retention::expire_queues(turn, config, now).await?;
                if expired > 0 {
                    tracing::info!(expired, "removed expired messages from offline queues");
                }
            }
            Step::Archives => {
                let deletion = self.rooms.pages.begin_deletion(&self.router);
                let dropped = retention::expire_archives(turn, config, now).await?;
                deletion.end(dropped > 0).await;
                if dropped > 0 {
                    tracing::info!(dropped, "deleted expired messages from archives");
                }
            }
        }
        Ok(())
    }

    /// Discards expired events that an earlier configuration left in the outbox. They contain
    /// message bodies, and must expire even without an event stream.
    async fn discard_old_events(&self, config: &Config) {
        const BATCH: u32 = 256;
        let oldest_kept =
            Duration::from_secs(u64::from(config.outbox.max_days) * 86_400).as_millis() as u64;
        let before = self.expiry.now().saturating_sub(oldest_kept);
        while self.events.is_none() {
            let discard = Write::DiscardEvents {
                bytes: 0,
                before,
                limit: BATCH,
            };
            match self.router.store().write(discard).await {
                Ok(WriteResult::Deleted(deleted)) if deleted.rows > 0 => {
                    tracing::warn!(
                        events = deleted.events,
                        "discarded expired outbox events: no event stream is configured"
                    );
                }
                _ => return,
            }
        }
    }
}

#[cfg(test)]
mod tests;
