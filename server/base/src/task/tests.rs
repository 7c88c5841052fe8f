use tokio::sync::oneshot;

use super::job::{self, JobStatus};
use super::{Task, fatal_panic, until_fatal_panic};

fn status(name: &str) -> JobStatus {
    job::all().into_iter().find(|job| job.name == name).unwrap()
}

async fn bug() {
    panic!("a bug");
}

/// A single test, because the process has one fatal panic.
#[tokio::test]
async fn only_the_first_panic_of_an_essential_task_is_fatal() {
    Task::essential("short").spawn(async {}).await.unwrap();
    let aborted = Task::essential("aborted").spawn(std::future::pending::<()>());
    aborted.abort();
    assert!(aborted.await.unwrap_err().is_cancelled());
    assert!(
        Task::isolated("session")
            .spawn(bug())
            .await
            .unwrap_err()
            .is_panic()
    );
    assert!(Task::isolated("part").catch(bug()).await.is_err());
    assert_eq!(fatal_panic(), None);

    Task::job("first").spawn(bug());
    assert_eq!(until_fatal_panic().await, "first");
    assert!(Task::essential("second").spawn(bug()).await.is_err());
    assert_eq!(until_fatal_panic().await, "first", "a late caller sees it");
}

#[tokio::test]
async fn dropping_the_handle_does_not_abort_a_task() {
    let (finished, result) = oneshot::channel();
    drop(Task::isolated("slow").spawn(async move { finished.send(()) }));
    assert!(result.await.is_ok());
}

#[tokio::test]
async fn job_keeps_its_own_last_error_within_a_limit() {
    let running = Task::job("failing").spawn(async {
        job::record_error(&"earlier");
        job::record_error(&"€".repeat(400));
        let other = Task::isolated("other").spawn(async { job::record_error(&"not the job's") });
        other.await.unwrap();
    });
    assert!(status("failing").is_active);
    running.await.unwrap();
    let JobStatus {
        is_active, history, ..
    } = status("failing");
    assert!(!is_active && history.last_run.is_some());
    assert_eq!(history.last_error.unwrap().1, "€".repeat(333));
}

#[tokio::test]
async fn scheduled_job_has_run_only_if_it_reports_that() {
    let task = Task::scheduled_job("daily");
    task.spawn(async {}).await.unwrap();
    assert_eq!(status("daily").history.last_run, None);
    task.spawn(async { job::record_run() }).await.unwrap();
    assert!(status("daily").history.last_run.is_some());
}
