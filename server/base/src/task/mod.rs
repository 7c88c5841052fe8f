//! Supervised tasks. Each has a name, and a policy for its panics. `server/clippy.toml` forbids the
//! other ways to spawn one.
//!
//! The state is global because the policy concerns the process: nodes that share one, as in tests,
//! share the list of jobs.

#![expect(clippy::disallowed_methods, reason = "this is the supervised spawn")]

pub mod job;
mod panics;
mod runner;
mod runtime_thread;
#[cfg(test)]
mod tests;

use tokio::runtime::Handle;
use tokio::task::{JoinHandle, JoinSet};

use crate::future::Fut;
use job::Runs;
use panics::Supervised;
pub use panics::{
    Catch, Panicked, fatal_panic, panic_on_request, supervise_threads, until_fatal_panic,
};
pub use runner::{
    JobBuilder, JobRunner, NextStep, StepError, StepResult, Worker, shortened_in_tests,
};
pub use runtime_thread::RuntimeThread;

/// The name and the panic policy of a task that is about to be spawned. Every panic is logged with
/// the name, and reaches the task's `JoinHandle`. A task that returns has not failed.
#[derive(Debug, Clone, Copy)]
#[must_use]
pub struct Task {
    name: &'static str,
    on_panic: OnPanic,
    /// `None` unless the task is in the list of jobs.
    runs: Option<Runs>,
}

#[derive(Debug, Clone, Copy)]
enum OnPanic {
    EndTask,
    StopServer,
}

impl Task {
    /// A task for one connection, room or request. A panic ends only this task.
    pub fn isolated(name: &'static str) -> Task {
        Task {
            name,
            on_panic: OnPanic::EndTask,
            runs: None,
        }
    }

    /// A task that the whole server depends on. A panic stops the server.
    pub fn essential(name: &'static str) -> Task {
        Task {
            name,
            on_panic: OnPanic::StopServer,
            runs: None,
        }
    }

    /// A listener or writer that `meerkatctl server jobs` lists. It has its own loop, and each
    /// wake-up counts as a run. Other jobs use a [`JobRunner`].
    pub fn job(name: &'static str) -> Task {
        Task {
            runs: Some(Runs::AtWakeUp),
            ..Task::essential(name)
        }
    }

    /// A job that reports its runs with `job::record_run`, as those of a [`JobRunner`] do.
    fn scheduled_job(name: &'static str) -> Task {
        Task {
            runs: Some(Runs::Reported),
            ..Task::essential(name)
        }
    }

    /// Spawns the task on the current runtime. Dropping the handle does not abort it.
    pub fn spawn<T: Send + 'static>(
        self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        tokio::spawn(self.supervise(work))
    }

    /// Spawns the task on another runtime, or from outside one.
    pub fn spawn_on<T: Send + 'static>(
        self,
        runtime: &Handle,
        work: impl Future<Output = T> + Send + 'static,
    ) -> JoinHandle<T> {
        runtime.spawn(self.supervise(work))
    }

    /// Spawns the task into a set, which aborts it when it is dropped.
    pub fn spawn_in<T: Send + 'static>(
        self,
        set: &mut JoinSet<T>,
        work: impl Future<Output = T> + Send + 'static,
    ) {
        set.spawn(self.supervise(work));
    }

    /// Runs `work` within the current task, which can then clean up after a panic.
    pub fn catch<F: Future>(self, work: F) -> Catch<F> {
        Catch::new(self, work)
    }

    /// Boxes the future, because Tokio's task code is compiled four times for each type of future.
    fn supervise<T: 'static>(
        self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Fut<'static, T> {
        let work = Box::pin(Supervised::new(self.catch(work)));
        match self.runs {
            Some(runs) => job::register(self.name, runs, work),
            None => work,
        }
    }
}
