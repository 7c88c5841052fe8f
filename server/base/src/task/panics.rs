//! Catches the panics of tasks and threads, and applies their policy.

use std::any::Any;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::path::PathBuf;
use std::pin::Pin;
use std::sync::LazyLock;
use std::task::{Context, Poll};

use pin_project_lite::pin_project;
use tokio::sync::SetOnce;

use super::{OnPanic, Task};

/// The name of the first essential task that panicked.
static FATAL: SetOnce<&str> = SetOnce::const_new();

/// Waits until an essential task has panicked, and returns its name. Nothing restarts the task, so
/// the process must then exit.
pub async fn until_fatal_panic() -> &'static str {
    FATAL.wait().await
}

/// Returns the name of the first essential task that has panicked.
pub fn fatal_panic() -> Option<&'static str> {
    FATAL.get().copied()
}

/// Makes every panic on a thread with one of these names fatal, even if a runtime catches it. This
/// covers the tasks that libraries spawn there. Call it once.
pub fn supervise_threads(names: &'static [&'static str]) {
    let previous = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        previous(panic);
        let thread = std::thread::current();
        if let Some(name) = names.iter().find(|name| thread.name() == Some(name)) {
            Task::essential(name).report(panic.payload());
        }
    }));
}

/// A panic that has been caught and logged.
#[derive(Debug)]
pub struct Panicked(Box<dyn Any + Send>);

pin_project! {
    /// The future of [`Task::catch`]. An `async fn` would need twice the memory of `work`.
    pub struct Catch<F> {
        task: Task,
        #[pin]
        work: F,
    }
}

impl<F> Catch<F> {
    pub(super) fn new(task: Task, work: F) -> Catch<F> {
        Catch { task, work }
    }
}

impl<F: Future> Future for Catch<F> {
    type Output = Result<F::Output, Panicked>;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        let mut this = self.project();
        let mut polled = Poll::Pending;
        this.task
            .step(&mut || polled = this.work.as_mut().poll(context))?;
        polled.map(Ok)
    }
}

pin_project! {
    /// The future of a spawned task, which passes a panic on to the `JoinHandle`.
    pub(super) struct Supervised<F> {
        #[pin]
        work: Catch<F>,
    }
}

impl<F> Supervised<F> {
    pub(super) fn new(work: Catch<F>) -> Supervised<F> {
        Supervised { work }
    }
}

impl<F: Future> Future for Supervised<F> {
    type Output = F::Output;

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        match std::task::ready!(self.project().work.poll(context)) {
            Ok(output) => Poll::Ready(output),
            Err(Panicked(panic)) => resume_unwind(panic),
        }
    }
}

impl Task {
    /// Not generic, so that it is compiled once.
    fn step(&self, poll: &mut dyn FnMut()) -> Result<(), Panicked> {
        let step = AssertUnwindSafe(|| {
            panic_on_request(self.name);
            poll();
        });
        catch_unwind(step).map_err(|panic| {
            self.report(&*panic);
            Panicked(panic)
        })
    }

    #[cold]
    fn report(&self, panic: &(dyn Any + Send)) {
        let formatted = panic.downcast_ref::<String>().map(String::as_str);
        let error = formatted.or(panic.downcast_ref::<&str>().copied());
        match self.on_panic {
            OnPanic::EndTask => tracing::error!(
                task = self.name,
                error,
                "a task panicked; the server continues"
            ),
            OnPanic::StopServer => {
                tracing::error!(task = self.name, error, "a background task panicked");
                let _ = FATAL.set(self.name);
            }
        }
    }
}

/// Panics once if a test has created a file of this name in the directory `MEERKAT_TESTS_PANICS`.
/// Every task calls it with its name when it wakes up. Only debug builds contain it.
#[inline]
pub fn panic_on_request(name: &str) {
    static REQUESTS: LazyLock<Option<PathBuf>> =
        LazyLock::new(|| std::env::var_os("MEERKAT_TESTS_PANICS").map(PathBuf::from));
    if cfg!(debug_assertions)
        && let Some(directory) = &*REQUESTS
        && std::fs::remove_file(directory.join(name)).is_ok()
    {
        panic!("a test requested this panic");
    }
}
