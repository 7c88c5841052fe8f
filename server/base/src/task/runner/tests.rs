use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use super::*;
use crate::task::job::History;

const SECOND: Duration = Duration::from_secs(1);

/// The owner of a job. Its steps take `duration`, and then return the scripted results.
struct Probe {
    created: Instant,
    duration: Duration,
    script: Mutex<std::vec::IntoIter<StepResult>>,
    /// The second in which each step ended.
    ends: Mutex<Vec<u64>>,
}

impl Probe {
    fn new(duration: Duration, script: Vec<StepResult>) -> Arc<Probe> {
        Arc::new(Probe {
            created: Instant::now(),
            duration,
            script: Mutex::new(script.into_iter()),
            ends: Mutex::default(),
        })
    }

    async fn step(self: Arc<Self>) -> StepResult {
        sleep(self.duration).await;
        self.ends.lock().push(self.created.elapsed().as_secs());
        self.script.lock().next().unwrap_or(Ok(NextStep::Regular))
    }

    /// Waits until the middle of this second, and returns the ends of the steps so far.
    async fn ends_by(&self, second: u32) -> Vec<u64> {
        sleep_until(self.created + second * SECOND + SECOND / 2).await;
        self.ends.lock().clone()
    }
}

fn failures(count: usize) -> Vec<StepResult> {
    Vec::from_iter((1..=count).map(|number| Err(format_args!("failure {number}").into())))
}

fn history(name: &str) -> History {
    let status = job::all().into_iter().find(|job| job.name == name);
    status.unwrap().history
}

#[tokio::test(start_paused = true)]
async fn interval_counts_from_the_end_of_a_step() {
    let runner = JobRunner::default();
    let [late, early] = [(); 2].map(|()| Probe::new(SECOND, vec![]));
    let job = || runner.job("interval").every(10 * SECOND);
    job().spawn(&late, Probe::step);
    job().at_start().spawn(&early, Probe::step);
    assert_eq!(late.ends_by(30).await, [11, 22]);
    assert_eq!(early.ends_by(30).await, [1, 12, 23]);
}

#[tokio::test(start_paused = true)]
async fn step_chooses_the_next_delay_or_ends_the_job() {
    let runner = JobRunner::default();
    let script = [NextStep::After(SECOND), NextStep::Regular, NextStep::Never];
    let probe = Probe::new(Duration::ZERO, script.map(Ok).into());
    let job = runner.job("choosing").every(10 * SECOND);
    let task = job.first_after(2 * SECOND).spawn(&probe, Probe::step);
    assert_eq!(probe.ends_by(60).await, [2, 3, 13]);
    assert!(task.is_finished());
}

#[tokio::test(start_paused = true)]
async fn notifications_during_a_step_cause_one_more_step() {
    let (runner, notify) = (JobRunner::default(), Arc::new(Notify::new()));
    let probe = Probe::new(3 * SECOND, vec![]);
    let job = runner.job("notified").on(&notify);
    job.spawn(&probe, Probe::step);
    for second in [10, 11, 12] {
        assert!(probe.ends_by(second).await.is_empty());
        notify.notify_one();
    }
    assert_eq!(probe.ends_by(60).await, [13, 16]);
}

#[tokio::test(start_paused = true)]
async fn notification_is_debounced_and_does_not_shorten_a_pause() {
    let (runner, notify) = (JobRunner::default(), Arc::new(Notify::new()));
    let probe = Probe::new(Duration::ZERO, vec![Ok(NextStep::Pause(10 * SECOND))]);
    let job = runner.job("pausing").on(&notify).debounce(2 * SECOND);
    job.at_start().spawn(&probe, Probe::step);
    assert_eq!(probe.ends_by(1).await, [0]);
    notify.notify_one();
    assert_eq!(probe.ends_by(60).await, [0, 10, 12]);
}

#[tokio::test(start_paused = true)]
async fn failed_step_can_keep_its_own_delay() {
    let runner = JobRunner::default();
    let script = [Some("partly failed"), None].map(|it| NextStep::After(7 * SECOND).despite(it));
    let probe = Probe::new(Duration::ZERO, script.into());
    let job = runner.job("partial").at_start().backoff(SECOND, SECOND);
    job.spawn(&probe, Probe::step);
    assert_eq!(probe.ends_by(60).await, [0, 7, 14]);
    assert_eq!(history("partial").last_error.unwrap().1, "partly failed");
}

#[tokio::test(start_paused = true)]
async fn backoff_doubles_up_to_its_limit_until_a_success() {
    let runner = JobRunner::default();
    let mut script = failures(4);
    script.extend([Ok(NextStep::Regular), Err("last".into())]);
    let probe = Probe::new(Duration::ZERO, script);
    let job = runner.job("backoff").every(100 * SECOND).at_start();
    job.backoff(SECOND, 5 * SECOND).spawn(&probe, Probe::step);
    assert_eq!(probe.ends_by(200).await, [0, 1, 3, 7, 12, 112, 113]);
    assert_eq!(history("backoff").last_error.unwrap().1, "last");
}

#[tokio::test(start_paused = true)]
async fn recovery_retries_only_the_jobs_that_failed() {
    let runner = JobRunner::default();
    let [healthy, failed] = [0, 2].map(|count| Probe::new(Duration::ZERO, failures(count)));
    for probe in [&healthy, &failed] {
        let job = runner.job("recovery").every(60 * SECOND).at_start();
        job.spawn(probe, Probe::step);
    }
    assert_eq!(failed.ends_by(5).await, [0]);
    runner.retry_failed();
    assert_eq!(failed.ends_by(70).await, [0, 5, 65]);
    assert_eq!(healthy.ends_by(70).await, [0, 60]);
}

#[tokio::test(start_paused = true)]
async fn recovery_counts_during_a_failing_step_but_not_before_it() {
    let runner = JobRunner::default();
    let probe = Probe::new(2 * SECOND, failures(2));
    let job = runner.job("late recovery").every(60 * SECOND);
    job.spawn(&probe, Probe::step);
    runner.retry_failed();
    assert_eq!(probe.ends_by(123).await, [62]);
    runner.retry_failed();
    assert_eq!(probe.ends_by(150).await, [62, 124, 126]);
}

#[tokio::test(start_paused = true)]
async fn only_until_lets_a_step_finish() {
    let (running, stopped, dropped): (JobRunner, JobRunner, JobRunner) = Default::default();
    let jobs = [
        running.job("ending").until(sleep(SECOND)),
        running.job("ending").cancel_on(sleep(SECOND)),
        stopped.job("ending"),
        dropped.job("ending"),
    ];
    let probe = Probe::new(5 * SECOND, vec![]);
    let tasks = jobs.map(|job| job.every(SECOND).at_start().spawn(&probe, Probe::step));
    assert!(probe.ends_by(1).await.is_empty());
    stopped.shut_down().await;
    drop(dropped);
    assert!(probe.ends_by(2).await.is_empty());
    let finished = tasks.each_ref().map(JoinHandle::is_finished);
    assert_eq!(finished, [false, true, true, true]);
    assert_eq!(probe.ends_by(60).await, [5]);
    assert!(tasks[0].is_finished());
}

#[tokio::test(start_paused = true)]
async fn waiting_job_does_not_keep_its_owner_alive() {
    let runner = JobRunner::default();
    let probe = Probe::new(Duration::ZERO, vec![]);
    let job = runner.job("owned").every(10 * SECOND);
    let task = job.spawn(&probe, Probe::step);
    assert_eq!(probe.ends_by(15).await, [10]);
    assert!(Arc::into_inner(probe).is_some());
    task.await.unwrap();
}

/// Is due only after its own trigger.
struct Triggered {
    trigger: watch::Receiver<bool>,
    finished: Arc<Notify>,
}

impl Worker<Probe> for Triggered {
    async fn step(&mut self, probe: &Arc<Probe>) -> StepResult {
        probe.clone().step().await
    }

    async fn is_due(&mut self, _: &Arc<Probe>) -> Result<bool, StepError> {
        Ok(*self.trigger.borrow())
    }

    async fn until_triggered(&mut self) {
        self.trigger.changed().await.unwrap()
    }

    async fn finish(&mut self) {
        self.finished.notify_one()
    }
}

#[tokio::test(start_paused = true)]
async fn worker_has_run_only_when_it_was_due_and_finishes_after_a_stop() {
    let (runner, finished) = (JobRunner::default(), Arc::new(Notify::new()));
    let (is_due, trigger) = watch::channel(false);
    let worker = Triggered {
        trigger,
        finished: finished.clone(),
    };
    let probe = Probe::new(Duration::ZERO, vec![]);
    let job = runner.job("worker").every(10 * SECOND);
    job.spawn_worker(&probe, worker);
    assert!(probe.ends_by(25).await.is_empty());
    assert_eq!(history("worker").last_run, None);
    is_due.send_replace(true);
    assert_eq!(probe.ends_by(26).await, [25]);
    assert!(history("worker").last_run.is_some());
    runner.stop();
    let finishing = tokio::time::timeout(SECOND, finished.notified());
    assert!(finishing.await.is_ok());
}
