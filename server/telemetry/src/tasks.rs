//! Background tasks that the server cannot do without.

use meerkat_base::future::Fut;
use tokio::sync::watch;

/// Spawns named tasks, and reports when one of them panics. Clones share their state.
///
/// Unlike a `JoinSet`, it never aborts a task: each one has its own stop signal, and some must keep
/// running while the server stops.
#[derive(Debug, Clone, Default)]
pub struct Tasks {
    /// The name of the first task that panicked.
    panicked: watch::Sender<Option<&'static str>>,
}

impl Tasks {
    /// Spawns a task, and logs its name if it panics. A task that returns is not a failure.
    pub fn spawn(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        self.spawn_boxed(name, Box::pin(task));
    }

    /// Not generic, because Tokio's task code is compiled four times for each type of future.
    fn spawn_boxed(&self, name: &'static str, task: Fut<'static, ()>) {
        let task = tokio::spawn(task);
        let panicked = self.panicked.clone();
        tokio::spawn(async move {
            if let Err(error) = task.await
                && error.is_panic()
            {
                tracing::error!(task = name, %error, "a background task panicked");
                panicked.send_modify(|first| *first = first.or(Some(name)));
            }
        });
    }

    /// Waits until a task has panicked, and returns the name of the first that did.
    pub async fn until_panic(&self) -> &'static str {
        let mut panicked = self.panicked.subscribe();
        loop {
            if let Some(name) = *panicked.borrow_and_update() {
                return name;
            }
            // This cannot fail, because `self` holds a sender.
            let _ = panicked.changed().await;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::sync::oneshot;
    use tokio::time::{sleep, timeout};

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[tokio::test(start_paused = true)]
    async fn first_panic_is_reported_with_the_name_of_its_task() {
        let tasks = Tasks::default();
        for (name, delay) in [("second", 2 * SECOND), ("first", SECOND)] {
            tasks.spawn(name, async move {
                sleep(delay).await;
                panic!("a bug");
            });
        }
        assert_eq!(tasks.until_panic().await, "first");
        sleep(2 * SECOND).await;
        assert_eq!(tasks.until_panic().await, "first", "a late caller sees it");
    }

    #[tokio::test(start_paused = true)]
    async fn task_that_returns_is_not_a_failure() {
        let tasks = Tasks::default();
        tasks.spawn("short", async {});
        assert!(timeout(SECOND, tasks.until_panic()).await.is_err());
    }

    #[tokio::test(start_paused = true)]
    async fn dropping_the_handle_does_not_abort_a_task() {
        let (finished, result) = oneshot::channel();
        Tasks::default().spawn("slow", async move {
            sleep(SECOND).await;
            let _ = finished.send(());
        });
        assert!(result.await.is_ok());
    }
}
