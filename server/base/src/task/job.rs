//! The background jobs of this process, with the last run and the last error of each.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::future::poll_fn;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::future::Fut;
use crate::time::{Clock, Millis};

const MAX_ERROR_BYTES: usize = 1_000;

/// Tasks of the same name share an entry, and each holds a reference to it while it runs.
static JOBS: Mutex<BTreeMap<&str, Arc<Mutex<History>>>> = Mutex::new(BTreeMap::new());

tokio::task_local! {
    static CURRENT: Arc<Mutex<History>>;
}

/// The state of a job.
#[derive(Debug)]
pub struct JobStatus {
    /// The name of its task.
    pub name: &'static str,
    /// False once the task has ended.
    pub is_active: bool,
    /// Its last run and last error.
    pub history: History,
}

/// The activity of a job since the process started.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// The start of the last run.
    pub last_run: Option<Millis>,
    /// The time and the text of the last error, which a later success does not clear.
    pub last_error: Option<(Millis, String)>,
    /// The number of consecutive failed steps. A job with its own loop has no steps.
    pub failures: u32,
}

/// The event that counts as a run of a job.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Runs {
    AtWakeUp,
    Reported,
}

/// Returns all jobs that have been spawned, ordered by name.
pub fn all() -> Vec<JobStatus> {
    let status = |(name, history): (&&'static str, &Arc<Mutex<History>>)| JobStatus {
        name,
        is_active: Arc::strong_count(history) > 1,
        history: history.lock().clone(),
    };
    let mut all: Vec<_> = JOBS.lock().iter().map(status).collect();
    all.sort_by_key(|job| job.name.to_lowercase());
    all
}

/// Records that the current job starts a run. Does nothing outside a job.
pub(super) fn record_run() {
    let _ = CURRENT.try_with(|history| history.lock().last_run = Some(Clock::System.now()));
}

/// Records whether a step of the current job has failed. Does nothing outside a job.
pub(super) fn record_outcome(has_failed: bool) {
    let _ = CURRENT.try_with(|history| {
        let failures = &mut history.lock().failures;
        *failures = if has_failed {
            failures.saturating_add(1)
        } else {
            0
        };
    });
}

/// Records an error of the current job, without logging it. Does nothing outside a job.
pub fn record_error(error: &dyn Display) {
    let _ = CURRENT.try_with(|history| {
        let mut text = error.to_string();
        text.truncate(text.floor_char_boundary(MAX_ERROR_BYTES));
        history.lock().last_error = Some((Clock::System.now(), text));
    });
}

pub(super) fn register<T: 'static>(
    name: &'static str,
    runs: Runs,
    mut work: Fut<'static, T>,
) -> Fut<'static, T> {
    let history = JOBS.lock().entry(name).or_default().clone();
    let recorded = poll_fn(move |context| {
        if runs == Runs::AtWakeUp {
            record_run();
        }
        work.as_mut().poll(context)
    });
    Box::pin(CURRENT.scope(history, recorded))
}
