//! A dedicated thread for Raft, so that load elsewhere never delays a heartbeat.

use std::sync::Once;

use meerkat_base::task::{RuntimeThread, Task, supervise_threads};
use tokio::runtime::{Handle, RuntimeFlavor};

const NAME: &str = "raft";
/// The thread on which the crate `cluster` writes the log.
const LOG_THREAD_NAME: &str = "raft-log";

pub struct RaftThread(RuntimeThread);

impl RaftThread {
    pub fn start() -> std::io::Result<RaftThread> {
        static SUPERVISION: Once = Once::new();
        if Handle::current().runtime_flavor() != RuntimeFlavor::CurrentThread {
            SUPERVISION.call_once(|| supervise_threads(&[NAME, LOG_THREAD_NAME]));
        }
        RuntimeThread::start(NAME).map(RaftThread)
    }

    pub fn handle(&self) -> &Handle {
        &self.0.handle
    }

    /// Runs a future on the Raft thread. Returns `None` if the thread has exited.
    pub async fn run<T: Send + 'static>(
        &self,
        work: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        Task::isolated("Raft call")
            .spawn_on(self.handle(), work)
            .await
            .ok()
    }
}
