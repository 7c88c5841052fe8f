//! The loop of a background job. A job supplies one step and its triggers. The runner waits, stops,
//! backs off after errors, and records runs and errors for `meerkatctl server jobs`.
//!
//! The runner logs nothing: a step logs its own errors, so that they have its module's target.

#[cfg(test)]
mod tests;

use std::fmt::Display;
use std::future::{pending, ready};
use std::sync::{Arc, LazyLock, Weak};
use std::time::Duration;

use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;
use tokio::time::Instant;

use super::{Task, job};
use crate::future::Fut;

/// Jobs whose intervals are multiples of this, or at least a second, share their wake-ups.
const BEAT: Duration = Duration::from_millis(200);

/// The result of one step of a job.
pub type StepResult = Result<NextStep, StepError>;

/// The time of a job's next step. Another trigger can make it earlier.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NextStep {
    /// After the job's interval, if it has one.
    Regular,
    /// After this delay.
    After(Duration),
    /// After this delay, which a notification does not shorten.
    Pause(Duration),
    /// The job is complete.
    Never,
}

impl NextStep {
    /// Fails the step if there is an error, but keeps this time instead of backing off. It suits a
    /// step that continues after an error, or that computes its own delay.
    pub fn despite(self, error: Option<impl Display>) -> StepResult {
        let failure = error.map(|error| StepError(error.to_string(), Some(self)));
        failure.map_or(Ok(self), Err)
    }
}

/// The error of a step, as the list of jobs shows it. `?` converts any error.
#[derive(Debug)]
pub struct StepError(String, Option<NextStep>);

impl<E: Display> From<E> for StepError {
    fn from(error: E) -> StepError {
        StepError(error.to_string(), None)
    }
}

/// A job that keeps state between its steps. It should hold no strong reference to its owner `O`.
pub trait Worker<O>: Send + 'static {
    /// Performs one step, which counts as a run.
    fn step(&mut self, owner: &Arc<O>) -> impl Future<Output = StepResult> + Send;

    /// Decides whether a trigger leads to a step. If not, the job waits for its regular interval.
    fn is_due(&mut self, _owner: &Arc<O>) -> impl Future<Output = Result<bool, StepError>> + Send {
        ready(Ok(true))
    }

    /// Waits for a trigger that is neither an interval nor a `Notify`. It must be cancel safe.
    fn until_triggered(&mut self) -> impl Future<Output = ()> + Send {
        pending()
    }

    /// Cleans up after the last step.
    fn finish(&mut self) -> impl Future<Output = ()> + Send {
        ready(())
    }
}

/// Runs the jobs of one node or store. They end when it is stopped or dropped.
#[derive(Debug)]
pub struct JobRunner {
    origin: Instant,
    is_stopped: watch::Sender<bool>,
    recoveries: watch::Sender<()>,
    /// Separate from `recoveries`, whose receivers `shut_down` waits for.
    recovered: Notify,
}

impl Default for JobRunner {
    fn default() -> JobRunner {
        JobRunner {
            origin: common_origin(),
            is_stopped: watch::Sender::default(),
            recoveries: watch::Sender::default(),
            recovered: Notify::new(),
        }
    }
}

impl JobRunner {
    /// Begins the declaration of a job. `meerkatctl server jobs` lists it under this name.
    pub fn job(&self, name: &'static str) -> JobBuilder {
        let mut is_stopped = self.is_stopped.subscribe();
        JobBuilder {
            name,
            schedule: Schedule {
                origin: self.origin,
                first: NextStep::Regular,
                interval: None,
                retry: None,
                notify: None,
                debounce: Duration::ZERO,
                recoveries: self.recoveries.subscribe(),
                end: Box::pin(pending()),
            },
            cancellation: Box::pin(async move { _ = is_stopped.wait_for(|it| *it).await }),
        }
    }

    /// Retries every job whose last step failed. Call it when the database or the quorum returns.
    pub fn retry_failed(&self) {
        self.recoveries.send_replace(());
        self.recovered.notify_waiters();
    }

    /// Resolves at the first `retry_failed` after this call, for a backoff outside of a job.
    pub fn next_recovery(&self) -> impl Future<Output = ()> + Send + '_ {
        self.recovered.notified()
    }

    /// Ends all jobs, and cancels the steps in progress.
    pub fn stop(&self) {
        self.is_stopped.send_replace(true);
    }

    /// Stops the jobs, and waits until no step is in progress.
    pub async fn shut_down(&self) {
        self.stop();
        self.recoveries.closed().await;
    }
}

/// The declaration of a job that is about to be spawned.
#[must_use]
pub struct JobBuilder {
    name: &'static str,
    schedule: Schedule,
    /// Ends the job even during a step.
    cancellation: Fut<'static, ()>,
}

struct Schedule {
    /// The time from which regular steps are counted.
    origin: Instant,
    first: NextStep,
    interval: Option<Duration>,
    /// The first and the longest delay after errors.
    retry: Option<(Duration, Duration)>,
    notify: Option<Arc<Notify>>,
    debounce: Duration,
    recoveries: watch::Receiver<()>,
    /// Ends the job between two steps.
    end: Fut<'static, ()>,
}

impl JobBuilder {
    /// Runs a step this long after the start, and after the end of each step.
    pub fn every(mut self, interval: Duration) -> JobBuilder {
        self.schedule.interval = Some(interval);
        self
    }

    /// Runs the first step at once.
    pub fn at_start(self) -> JobBuilder {
        self.first_after(Duration::ZERO)
    }

    /// Replaces the delay before the first step.
    pub fn first_after(mut self, delay: Duration) -> JobBuilder {
        self.schedule.first = NextStep::After(delay);
        self
    }

    /// Runs a step after `notify_one`, also during a backoff. Any number of notifications during a
    /// step cause one more step.
    pub fn on(mut self, notify: &Arc<Notify>) -> JobBuilder {
        self.schedule.notify = Some(notify.clone());
        self
    }

    /// Delays the step after a notification, so that it handles related events together.
    pub fn debounce(mut self, delay: Duration) -> JobBuilder {
        self.schedule.debounce = delay;
        self
    }

    /// Retries a failed step after `first`, and doubles the delay up to `limit`. By default, the
    /// job waits for its interval.
    pub fn backoff(mut self, first: Duration, limit: Duration) -> JobBuilder {
        self.schedule.retry = Some((first, limit));
        self
    }

    /// Starts no more steps once `end` resolves. A step in progress continues.
    pub fn until(mut self, end: impl Future<Output = ()> + Send + 'static) -> JobBuilder {
        self.schedule.end = Box::pin(end);
        self
    }

    /// Ends the job once `end` resolves, and cancels a step in progress.
    pub fn cancel_on(mut self, end: impl Future<Output = ()> + Send + 'static) -> JobBuilder {
        self.cancellation = Box::pin(first_of(self.cancellation, Box::pin(end)));
        self
    }

    /// Spawns a job without state. It holds `owner` only during a step, and ends at the first
    /// trigger after the owner has been dropped.
    pub fn spawn<O, F>(
        self,
        owner: &Arc<O>,
        step: impl FnMut(Arc<O>) -> F + Send + 'static,
    ) -> JoinHandle<()>
    where
        O: Send + Sync + 'static,
        F: Future<Output = StepResult> + Send + 'static,
    {
        self.spawn_worker(owner, Stateless(step))
    }

    /// Spawns a job with state, like [`JobBuilder::spawn`].
    pub fn spawn_worker<O: Send + Sync + 'static>(
        self,
        owner: &Arc<O>,
        worker: impl Worker<O>,
    ) -> JoinHandle<()> {
        let task = Task::scheduled_job(self.name);
        task.spawn(self.run(Arc::downgrade(owner), worker))
    }

    async fn run<O: Send + Sync + 'static>(self, owner: Weak<O>, mut worker: impl Worker<O>) {
        let steps = self.schedule.run(owner, &mut worker);
        first_of(self.cancellation, Box::pin(steps)).await;
        worker.finish().await;
    }
}

impl Schedule {
    async fn run<O: Send + Sync + 'static>(mut self, owner: Weak<O>, worker: &mut impl Worker<O>) {
        let (mut next, mut failures) = (self.first, 0_u32);
        while self
            .wait(next, failures > 0, Box::pin(worker.until_triggered()))
            .await
        {
            let Some(owner) = owner.upgrade() else { return };
            // A recovery during the step still counts, because the step may have failed before it.
            self.recoveries.mark_unchanged();
            let outcome = match worker.is_due(&owner).await {
                Ok(true) => {
                    job::record_run();
                    let outcome = worker.step(&owner).await;
                    job::record_outcome(outcome.is_err());
                    outcome
                }
                Ok(false) => Ok(NextStep::Regular),
                Err(error) => Err(error),
            };
            (next, failures) = match outcome {
                Ok(next) => (next, 0),
                Err(StepError(error, next)) => {
                    job::record_error(&error);
                    let next = next.unwrap_or_else(|| self.retry_after(failures));
                    (next, failures.saturating_add(1))
                }
            };
            drop(owner);
            // A step that never waits must not occupy its thread.
            tokio::task::coop::consume_budget().await;
        }
    }

    fn retry_after(&self, earlier_failures: u32) -> NextStep {
        let factor = 2_u32.saturating_pow(earlier_failures);
        self.retry.map_or(NextStep::Regular, |(first, limit)| {
            NextStep::After(first.saturating_mul(factor).min(limit))
        })
    }

    /// Waits for the next trigger. Returns false if the job must end.
    fn wait<'a>(
        &'a mut self,
        next: NextStep,
        has_failed: bool,
        triggered: Fut<'a, ()>,
    ) -> Fut<'a, bool> {
        let (delay, notify) = match next {
            NextStep::Regular => (self.until_regular_step(), self.notify.as_deref()),
            NextStep::After(delay) => (Some(delay), self.notify.as_deref()),
            NextStep::Pause(delay) => (Some(delay), None),
            NextStep::Never => return Box::pin(ready(false)),
        };
        let (end, recoveries, debounce) = (&mut self.end, &mut self.recoveries, self.debounce);
        Box::pin(async move {
            let notified = async {
                match notify {
                    Some(notify) => notify.notified().await,
                    None => pending().await,
                }
                sleep_for(Some(debounce)).await;
            };
            tokio::select! {
                biased;
                () = end => false,
                () = notified => true,
                () = triggered => true,
                recovery = recoveries.changed(), if has_failed => recovery.is_ok(),
                () = sleep_for(delay) => true,
            }
        })
    }

    /// Jobs keep in step, so that an idle node wakes up less often.
    fn until_regular_step(&self) -> Option<Duration> {
        let interval = self.interval?;
        if interval.is_zero() {
            return Some(interval);
        }
        let unit = if interval < Duration::from_secs(1) {
            interval
        } else {
            BEAT
        };
        let latest = interval + unit / 2;
        let excess = (self.origin.elapsed() + latest).as_nanos() % unit.as_nanos();
        Some(latest - Duration::from_nanos(excess as u64))
    }
}

/// Turns a job's minutes into fifths of a second if a test has set `MEERKAT_TESTS_SHORT_MINUTES`. Only
/// debug builds do so.
pub fn shortened_in_tests(interval: Duration) -> Duration {
    if cfg!(debug_assertions) && std::env::var_os("MEERKAT_TESTS_SHORT_MINUTES").is_some() {
        interval / 300
    } else {
        interval
    }
}

/// Returns the same time for all runners of a server. A runtime with one thread may have a simulated
/// clock, whose schedule must not depend on the real time.
fn common_origin() -> Instant {
    static ORIGIN: LazyLock<Instant> = LazyLock::new(Instant::now);
    match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => *ORIGIN,
        _ => Instant::now(),
    }
}

/// A zero delay sets no timer, which would fire only at the next millisecond.
async fn sleep_for(delay: Option<Duration>) {
    match delay {
        Some(delay) if delay.is_zero() => {}
        Some(delay) => tokio::time::sleep(delay).await,
        None => pending().await,
    }
}

async fn first_of(preferred: Fut<'_, ()>, other: Fut<'_, ()>) {
    tokio::select! {
        biased;
        () = preferred => {}
        () = other => {}
    }
}

struct Stateless<S>(S);

impl<O, S, F> Worker<O> for Stateless<S>
where
    S: FnMut(Arc<O>) -> F + Send + 'static,
    F: Future<Output = StepResult> + Send + 'static,
{
    fn step(&mut self, owner: &Arc<O>) -> impl Future<Output = StepResult> + Send {
        (self.0)(owner.clone())
    }
}
