//! Runs password hashing, which takes milliseconds per password, on blocking threads with limited
//! concurrency.

use std::mem::DropGuard;
use std::panic::resume_unwind;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use tokio::sync::Semaphore;

/// A concurrency limiter with a bounded queue for password hashing jobs.
pub struct HashingPool {
    /// One permit per concurrent job. Waiters are served in FIFO order.
    threads: Arc<Semaphore>,
    waiting: AtomicUsize,
    waiting_max: usize,
}

/// The error returned when the hashing queue is full.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the password hashing queue is full")]
pub struct HashingQueueFull;

impl HashingPool {
    /// Creates a limiter that runs up to `threads` jobs concurrently and queues up to `queue` more.
    pub fn new(threads: usize, queue: usize) -> HashingPool {
        HashingPool {
            threads: Arc::new(Semaphore::new(threads.clamp(1, Semaphore::MAX_PERMITS))),
            waiting: AtomicUsize::new(0),
            waiting_max: queue,
        }
    }

    /// Runs a job once a thread is available. Dropping the future removes a queued job, but a job
    /// that has started runs to completion.
    pub async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, HashingQueueFull> {
        let permit = match self.threads.clone().try_acquire_owned() {
            Ok(permit) => permit,
            Err(_) => {
                let next = |count: usize| (count < self.waiting_max).then_some(count + 1);
                let entered = self.waiting.try_update(Relaxed, Relaxed, next);
                entered.map_err(|_| HashingQueueFull)?;
                let _slot = DropGuard::new(&self.waiting, |it| _ = it.fetch_sub(1, Relaxed));
                self.threads
                    .clone()
                    .acquire_owned()
                    .await
                    .map_err(|_| HashingQueueFull)?
            }
        };
        // Use the runtime's blocking pool instead of dedicated threads, so that paused time does
        // not advance while a job runs.
        let running = tokio::task::spawn_blocking(move || {
            let _permit = permit;
            job()
        });
        running.await.map_err(|error| match error.try_into_panic() {
            Ok(panic) => resume_unwind(panic),
            // The runtime is shutting down.
            Err(_) => HashingQueueFull,
        })
    }

    /// Returns the number of queued jobs.
    pub fn waiting(&self) -> usize {
        self.waiting.load(Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::{Receiver, Sender, channel};
    use std::time::Duration;

    use meerkat_base::task::Task;
    use tokio::task::{JoinHandle, yield_now};
    use tokio::time::Instant;

    use super::*;

    /// A job that signals when it starts and blocks until it is released.
    struct Gate {
        started: Receiver<()>,
        end: Sender<()>,
        running: JoinHandle<Result<u32, HashingQueueFull>>,
    }

    fn start(passwords: &Arc<HashingPool>, answer: u32) -> Gate {
        let (signal, started) = channel();
        let (end, may_end) = channel();
        let passwords = passwords.clone();
        let running = Task::isolated("test").spawn(async move {
            let job = move || {
                signal.send(()).unwrap();
                may_end.recv().unwrap();
                answer
            };
            passwords.run(job).await
        });
        Gate {
            started,
            end,
            running,
        }
    }

    #[tokio::test]
    async fn concurrency_and_queue_limits_are_enforced() {
        let passwords = Arc::new(HashingPool::new(2, 2));
        let mut gates: Vec<Gate> = Vec::new();
        for answer in 0..4 {
            gates.push(start(&passwords, answer));
            yield_now().await;
        }
        gates[0].started.recv().unwrap();
        gates[1].started.recv().unwrap();
        assert_eq!(passwords.waiting(), 2);
        assert_eq!(passwords.run(|| ()).await, Err(HashingQueueFull));
        assert!(gates[2].started.try_recv().is_err());

        // Queued jobs start in FIFO order.
        gates[1].end.send(()).unwrap();
        assert_eq!(gates.remove(1).running.await.unwrap(), Ok(1));
        yield_now().await;
        gates[1].started.recv().unwrap();
        assert!(gates[2].started.try_recv().is_err());
        for (gate, answer) in gates.into_iter().zip([0, 2, 3]) {
            gate.end.send(()).unwrap();
            assert_eq!(gate.running.await.unwrap(), Ok(answer));
        }
        assert_eq!(passwords.waiting(), 0);
        assert_eq!(passwords.run(|| 7).await, Ok(7));
    }

    #[tokio::test]
    async fn cancelled_job_leaves_the_queue() {
        let passwords = Arc::new(HashingPool::new(1, 1));
        let first = start(&passwords, 1);
        yield_now().await;
        first.started.recv().unwrap();
        let second = start(&passwords, 2);
        yield_now().await;
        assert_eq!(passwords.waiting(), 1);
        second.running.abort();
        assert!(second.running.await.is_err());
        assert_eq!(passwords.waiting(), 0);
        // Cancelling a running job does not free its permit until the job finishes.
        first.running.abort();
        assert!(first.running.await.is_err());
        let third = start(&passwords, 3);
        yield_now().await;
        assert_eq!(passwords.waiting(), 1);
        first.end.send(()).unwrap();
        third.end.send(()).unwrap();
        assert_eq!(third.running.await.unwrap(), Ok(3));
    }

    #[tokio::test]
    async fn panicking_job_releases_its_permit() {
        let passwords = Arc::new(HashingPool::new(1, 1));
        for _ in 0..3 {
            let failing = passwords.clone();
            let job = Task::isolated("test")
                .spawn(async move { failing.run(|| panic!("on purpose")).await });
            assert!(job.await.unwrap_err().is_panic());
        }
        assert_eq!(passwords.run(|| 7).await, Ok(7));
    }

    #[tokio::test(start_paused = true)]
    async fn paused_time_does_not_advance_while_a_job_runs() {
        let passwords = HashingPool::new(1, 1);
        let started = Instant::now();
        let work = || (0..5_000_000u64).fold(0, |sum, number| std::hint::black_box(sum ^ number));
        let timeout = Duration::from_millis(1);
        for _ in 0..3 {
            assert!(
                tokio::time::timeout(timeout, passwords.run(work))
                    .await
                    .is_ok()
            );
        }
        assert_eq!(started.elapsed(), Duration::ZERO);
    }
}
