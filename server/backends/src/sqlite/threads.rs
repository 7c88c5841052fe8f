//! The threads on which statements run. A call wakes one thread, and its result wakes the caller.
//!
//! Tokio's blocking pool would share its threads, and thus their priority, with other work, and
//! would stop a simulated clock during each call.

use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::thread::{self, Thread};

use meerkat_storage::StoreError;
use parking_lot::{MappedMutexGuard, Mutex, MutexGuard};
use tokio::sync::oneshot;
use tracing::Span;

/// A connection, or a value that contains one, with the thread on which it is used and dropped.
pub struct ConnectionThread<S: Send + 'static> {
    thread: Threads,
    /// `None` once it is closed.
    state: Arc<Mutex<Option<S>>>,
}

/// Threads that start calls in the order of their arrival. The owner limits the number of calls in
/// progress. After a drop, the threads finish those calls and exit.
pub struct Threads {
    name: &'static str,
    queue: Arc<Mutex<Queue>>,
}

/// The result of a call, or its panic. The call completes even if this is dropped.
#[must_use]
pub struct Call<T>(oneshot::Receiver<thread::Result<T>>);

type Work = Box<dyn FnOnce(&Mutex<Queue>) + Send>;

#[derive(Default)]
struct Queue {
    calls: VecDeque<(Span, Work)>,
    /// The most recently used thread is last.
    idle: Vec<Thread>,
    /// The number of threads that may still be started.
    spare: usize,
    is_closed: bool,
}

impl<S: Send + 'static> ConnectionThread<S> {
    /// Starts the thread, and runs `open` on it.
    pub async fn open(
        name: &'static str,
        open: impl FnOnce() -> Result<S, StoreError> + Send + 'static,
    ) -> Result<ConnectionThread<S>, StoreError> {
        let thread = Threads::start(name, 1)?;
        let state = thread.call(|| open().map(|state| Arc::new(Mutex::new(Some(state)))));
        Ok(ConnectionThread {
            state: state.await?,
            thread,
        })
    }

    pub fn call<T: Send + 'static>(
        &mut self,
        work: impl FnOnce(&mut S) -> T + Send + 'static,
    ) -> Call<T> {
        let state = self.state.clone();
        self.thread.call(move || work(unclosed(&mut state.lock())))
    }

    /// Returns the value, to read its fields between calls. This blocks while a call is running.
    pub fn between_calls(&self) -> MappedMutexGuard<'_, S> {
        MutexGuard::map(self.state.lock(), unclosed)
    }

    /// Drops the value, and waits for that.
    pub async fn close(self) {
        self.drop_state().await;
    }

    /// Closing the last connection checkpoints the WAL, which must not block the runtime.
    fn drop_state(&self) -> Call<()> {
        let state = self.state.clone();
        self.thread.call(move || *state.lock() = None)
    }
}

impl<S: Send + 'static> Drop for ConnectionThread<S> {
    fn drop(&mut self) {
        drop(self.drop_state());
    }
}

fn unclosed<S>(state: &mut Option<S>) -> &mut S {
    state.as_mut().expect("closing is the last call")
}

impl Threads {
    /// Starts one thread. The others start when a call finds none idle.
    pub fn start(name: &'static str, max_threads: usize) -> Result<Threads, StoreError> {
        let threads = Threads {
            name,
            queue: Arc::default(),
        };
        threads.queue.lock().spare = max_threads.saturating_sub(1);
        threads.spawn().map_err(|error| {
            StoreError::Unavailable(format!("failed to start a thread for SQLite: {error}"))
        })?;
        Ok(threads)
    }

    /// Runs `work` on a thread, in the caller's span.
    pub fn call<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Call<T> {
        let (reply, result) = oneshot::channel();
        self.submit(Box::new(move |queue| {
            let outcome = catch_unwind(AssertUnwindSafe(work));
            // The caller may preempt this thread, and its next call should not wake another.
            queue.lock().update_idle();
            let _ = reply.send(outcome);
        }));
        Call(result)
    }

    fn submit(&self, work: Work) {
        let span = Span::current();
        let mut queue = self.queue.lock();
        queue.calls.push_back((span, work));
        if let Some(thread) = queue.idle.pop() {
            drop(queue);
            thread.unpark();
        } else if queue.spare > 0 {
            queue.spare -= 1;
            drop(queue);
            // After a failure, one of the running threads takes the call.
            if self.spawn().is_err() {
                self.queue.lock().spare += 1;
            }
        }
    }

    #[expect(
        clippy::disallowed_methods,
        reason = "a panic continues in the caller's task"
    )]
    fn spawn(&self) -> std::io::Result<()> {
        let queue = self.queue.clone();
        let builder = thread::Builder::new().name(self.name.to_owned());
        builder.spawn(move || serve(&queue)).map(drop)
    }
}

impl Drop for Threads {
    fn drop(&mut self) {
        let mut queue = self.queue.lock();
        queue.is_closed = true;
        queue.idle.iter().for_each(Thread::unpark);
    }
}

impl Queue {
    /// Lists the current thread as idle if no call is queued, and as busy otherwise.
    fn update_idle(&mut self) {
        let current = thread::current();
        self.idle.retain(|thread| thread.id() != current.id());
        if self.calls.is_empty() {
            self.idle.push(current);
        }
    }
}

fn serve(shared: &Mutex<Queue>) {
    loop {
        let mut queue = shared.lock();
        queue.update_idle();
        let (call, is_closed) = (queue.calls.pop_front(), queue.is_closed);
        drop(queue);
        match call {
            Some((span, work)) => span.in_scope(|| work(shared)),
            None if is_closed => return,
            None => thread::park(),
        }
    }
}

impl<T> Call<T> {
    pub fn is_finished(&self) -> bool {
        !self.0.is_empty()
    }

    /// Blocks until the call has finished. Must not be called on the runtime.
    pub fn wait(self) -> T {
        returned(self.0.blocking_recv())
    }
}

impl<T> Future for Call<T> {
    type Output = T;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<T> {
        Pin::new(&mut self.0).poll(context).map(returned)
    }
}

fn returned<T>(reply: Result<thread::Result<T>, oneshot::error::RecvError>) -> T {
    let outcome = reply.expect("the threads answer every call before they exit");
    outcome.unwrap_or_else(|panic| resume_unwind(panic))
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[tokio::test]
    async fn a_thread_outlives_cancelled_and_panicking_calls() {
        let mut thread = ConnectionThread::open("test", || Ok(0)).await.unwrap();
        drop(thread.call(|count| *count += 1));
        let failing = thread.call(|count| assert_eq!(*count, 0));
        assert!(AssertUnwindSafe(failing).catch_unwind().await.is_err());
        assert_eq!(thread.call(|count| *count).await, 1);
    }

    #[tokio::test]
    async fn a_slow_call_does_not_hold_up_the_others() {
        let threads = Threads::start("test", 2).unwrap();
        let (release, released) = oneshot::channel();
        let slow = threads.call(|| released.blocking_recv());
        threads.call(|| release.send(7)).await.unwrap();
        assert_eq!(slow.await, Ok(7));
    }
}
