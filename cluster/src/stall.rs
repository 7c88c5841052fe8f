//! A process that stands still and goes on, as by SIGSTOP or in a machine that sleeps: for simulations.
//!
//! The tasks of a node that was started within `Stall::scope` are not polled while it stalls. Its timers go
//! off together when it goes on: to itself, the clock has jumped.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until};

tokio::task_local! {
    static HERE: Stall;
}

/// One process. Clones are the same.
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
    /// What is started in this future belongs to the process.
    pub async fn scope<F: Future>(&self, within: F) -> F::Output {
        HERE.scope(self.clone(), within).await
    }

    /// It stands still from now on, for so long.
    pub fn stall(&self, time: Duration) {
        let until = Instant::now() + time;
        {
            let mut state = self.state.lock();
            state.until = Some(state.until.map_or(until, |other| other.max(until)));
        }
        let stall = self.clone();
        tokio::spawn(async move {
            sleep_until(until).await;
            stall.go_on();
        });
    }

    fn go_on(&self) {
        let mut state = self.state.lock();
        if state.until.is_some_and(|until| until <= Instant::now()) {
            state.until = None;
            state.waiting.drain(..).for_each(Waker::wake);
        }
    }

    /// Polls what belongs to the process only while it goes on.
    pub(crate) fn gate<F: Future>(&self, future: F) -> Gated<F> {
        Gated {
            stall: self.clone(),
            future: Box::pin(future),
        }
    }

    fn poll_passes(&self, context: &Context<'_>) -> bool {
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
        match self.stall.poll_passes(context) {
            true => self.future.as_mut().poll(context),
            false => Poll::Pending,
        }
    }
}

/// As tokio's, and the task belongs to the process that starts it. Outside of a simulation there is none.
pub(crate) fn spawn<F>(future: F) -> JoinHandle<F::Output>
where
    F: Future + Send + 'static,
    F::Output: Send + 'static,
{
    match HERE.try_with(Stall::clone) {
        Ok(stall) => tokio::spawn(HERE.scope(stall.clone(), stall.gate(future))),
        Err(_) => tokio::spawn(future),
    }
}
