//! Simulates a process that is suspended and resumed, as by SIGSTOP or a sleeping machine.
//!
//! The tasks of a node started within `Stall::scope` are not polled during a stall. When it
//! resumes, its expired timers fire together, so the node observes a clock jump.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

tokio::task_local! {
    static CURRENT_PROCESS: Stall;
}

/// A handle for suspending one simulated process. Clones refer to the same process.
#[derive(Clone, Default)]
pub struct Stall {
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    until: Option<Instant>,
    waiting: Vec<Waker>,
}

impl Stall {
    /// Runs a future so that the cluster tasks it spawns belong to this process.
    pub async fn scope<F: Future>(&self, within: F) -> F::Output {
        CURRENT_PROCESS.scope(self.clone(), within).await
    }

    /// Suspends the process for `time`, starting now.
    pub fn stall(&self, time: Duration) {
        let until = Instant::now() + time;
        {
            let mut state = self.state.lock();
            state.until = Some(state.until.map_or(until, |other| other.max(until)));
        }
        let stall = self.clone();
        tokio::spawn(async move {
            sleep_until(until).await;
            stall.resume();
        });
    }

    fn resume(&self) {
        let mut state = self.state.lock();
        if state.until.is_some_and(|until| until <= Instant::now()) {
            state.until = None;
            state.waiting.drain(..).for_each(Waker::wake);
        }
    }

    /// Wraps a future so that it is polled only while the process is running.
    pub(crate) fn gate<F: Future>(&self, future: F) -> Gated<F> {
        Gated {
            stall: self.clone(),
            future: Box::pin(future),
        }
    }

    fn is_running_or_register(&self, context: &Context<'_>) -> bool {
        let mut state = self.state.lock();
        if state.until.is_some() {
            state.waiting.push(context.waker().clone());
        }
        state.until.is_none()
    }
}

pub(crate) struct Gated<F> {
    stall: Stall,
    future: Pin<Box<F>>,
}

impl<F: Future> Future for Gated<F> {
    type Output = F::Output;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<F::Output> {
        if self.stall.is_running_or_register(context) {
            self.future.as_mut().poll(context)
        } else {
            Poll::Pending
        }
    }
}

/// Like `tokio::spawn`, but in a simulation the task belongs to the process that spawns it.
pub(crate) fn spawn<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    spawn_boxed(Box::pin(future))
}

/// Tokio's task code is compiled four times for each type of future.
fn spawn_boxed<T: Send + 'static>(
    mut future: Pin<Box<dyn Future<Output = T> + Send>>,
) -> JoinHandle<T> {
    if let Ok(stall) = CURRENT_PROCESS.try_with(Stall::clone) {
        future = Box::pin(CURRENT_PROCESS.scope(stall.clone(), stall.gate(future)));
    }
    tokio::spawn(future)
}
