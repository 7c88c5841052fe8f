//! A dedicated thread for Raft, so that load elsewhere never delays a heartbeat.

use std::sync::Once;

use meerkat_base::task::{Task, supervise_threads};
use parking_lot::Mutex;
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::oneshot;

const NAME: &str = "raft";
/// The thread on which the crate `cluster` writes the log.
const LOG_THREAD_NAME: &str = "raft-log";

pub struct RaftThread {
    pub handle: Handle,
    /// Dropping this stops the thread.
    _stop: Mutex<Option<oneshot::Sender<()>>>,
}

impl RaftThread {
    #[expect(
        clippy::disallowed_methods,
        reason = "the thread is supervised by its name"
    )]
    pub fn start() -> std::io::Result<RaftThread> {
        // A simulation controls the clock of its one thread.
        let handle = Handle::current();
        if handle.runtime_flavor() == RuntimeFlavor::CurrentThread {
            return Ok(RaftThread {
                handle,
                _stop: Mutex::new(None),
            });
        }
        static SUPERVISION: Once = Once::new();
        SUPERVISION.call_once(|| supervise_threads(&[NAME, LOG_THREAD_NAME]));
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()?;
        let handle = runtime.handle().clone();
        let (stop, stopped) = oneshot::channel();
        std::thread::Builder::new()
            .name(NAME.to_owned())
            .spawn(move || {
                // A stop signal and a dropped sender both stop the thread.
                let _ = runtime.block_on(stopped);
                runtime.shutdown_background();
            })?;
        Ok(RaftThread {
            handle,
            _stop: Mutex::new(Some(stop)),
        })
    }

    /// Runs a future on the Raft thread. Returns `None` if the thread has exited.
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        Task::isolated("Raft call")
            .spawn_on(&self.handle, work)
            .await
            .ok()
    }
}
