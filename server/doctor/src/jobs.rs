//! Reports the background jobs that keep failing.

use meerkat_base::finding::Finding;
use meerkat_base::task::job::{self, JobStatus};
use meerkat_base::time::{Clock, Millis};
use meerkat_node::{alerts, backups};

const CHECK: &str = "jobs";
const MIN_FAILURES: u32 = 3;
/// Longer than the delay of a retry. An older error is that of a job that another node runs now.
const ERROR_MAX_AGE: Millis = 60 * 60 * 1_000;
/// These jobs' failures have a finding or a log message of their own.
const REPORTED_ELSEWHERE: [&str; 3] = [alerts::JOB, backups::JOB, "store health"];

pub(super) fn diagnose() -> Vec<Finding> {
    let now = Clock::System.now();
    let finding = |job: JobStatus| {
        let (name, failures) = (job.name, job.history.failures);
        let (time, error) = job.history.last_error?;
        let is_failing = job.is_active && failures >= MIN_FAILURES && time + ERROR_MAX_AGE > now;
        (is_failing && !REPORTED_ELSEWHERE.contains(&name)).then(|| {
            let seen = format!("the last {failures} runs of the job \"{name}\" failed: {error}");
            Finding::warning(CHECK, seen, "see the log, and `meerkatctl server jobs`")
        })
    };
    job::all().into_iter().filter_map(finding).collect()
}
