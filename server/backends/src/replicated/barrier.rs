//! The barrier before a read. One request for the leader's read index is in flight at a time, and
//! the reads that arrive meanwhile share the next.

use cluster::RecordLog;
use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::timeout;

use super::{QUORUM_TIMEOUT, RETRY_DELAY, ReplicatedStore};

/// The maximum number of reads that wait for a read index.
const MAX_WAITING: usize = 65_536;

#[derive(Default)]
pub struct Barriers {
    waiting: Mutex<Vec<oneshot::Sender<u64>>>,
    added: Notify,
}

impl ReplicatedStore {
    /// Waits until the file reflects all writes that were committed before this call.
    pub(super) async fn wait_for_commits(&self) -> Result<(), StoreError> {
        let applied = async {
            let index = self.read_index().await?;
            let mut position = self.position.subscribe();
            let reached = position.wait_for(|position| *position >= index).await;
            reached.is_ok().then_some(())
        };
        let applied = timeout(QUORUM_TIMEOUT, applied).await.ok().flatten();
        applied.ok_or_else(|| self.unavailable())
    }

    /// Waits without a timeout. Returns `None` if the store is not running, or is overloaded.
    pub(super) async fn read_index(&self) -> Option<u64> {
        if self.cluster.get().is_none() || *self.is_closed.borrow() {
            return None;
        }
        let (reply, index) = oneshot::channel();
        {
            let mut waiting = self.barriers.waiting.lock();
            if waiting.len() >= MAX_WAITING {
                return None;
            }
            waiting.push(reply);
        }
        self.barriers.added.notify_one();
        index.await.ok()
    }
}

impl Barriers {
    pub async fn run(&self, log: &RecordLog) {
        let mut served = Vec::new();
        loop {
            served.append(&mut self.waiting.lock());
            served.retain(|reply| !reply.is_closed());
            if served.is_empty() {
                self.added.notified().await;
                continue;
            }
            match log.read_index().await {
                Some(index) => served.drain(..).for_each(|reply| _ = reply.send(index)),
                None => log.wait_for_leader_change(RETRY_DELAY).await,
            }
        }
    }
}
