//! The barrier before a read. One request for the leader's read index is in flight at a time, and
//! the reads that arrive meanwhile share the next.

use cluster::RecordLog;
use meerkat_storage::StoreError;
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot};
use tokio::time::timeout;

use super::codec::may_have_changes;
use super::{QUORUM_TIMEOUT, RETRY_DELAY, ReplicatedStore};

/// The maximum number of reads that wait for a read index.
const MAX_WAITING: usize = 65_536;
/// The maximum number of unapplied entries that a read searches for changes.
const MAX_SCANNED: u64 = 256;

/// The committed writes that can affect a read.
#[derive(Clone, Copy)]
pub enum Awaited {
    AllWrites,
    /// All but saved and acknowledged messages. These are most of the applier's backlog under load,
    /// so a login does not wait for them.
    Changes,
}

#[derive(Default)]
pub struct Barriers {
    waiting: Mutex<Vec<oneshot::Sender<u64>>>,
    added: Notify,
}

impl ReplicatedStore {
    /// Waits until the file reflects the `awaited` writes that were committed before this call.
    pub(super) async fn wait_for_commits(&self, awaited: Awaited) -> Result<(), StoreError> {
        let applied = async {
            let committed = self.read_index().await?;
            let index = match awaited {
                Awaited::AllWrites => committed,
                Awaited::Changes => self.last_change(committed).await.unwrap_or(committed),
            };
            let mut position = self.position.subscribe();
            let reached = position.wait_for(|position| *position >= index).await;
            reached.is_ok().then_some(())
        };
        let applied = timeout(QUORUM_TIMEOUT, applied).await.ok().flatten();
        applied.ok_or_else(|| self.unavailable())
    }

    /// Returns an index after which no entry up to `committed` has changes.
    async fn last_change(&self, committed: u64) -> Option<u64> {
        let log = &self.cluster.get()?.log;
        let applied = *self.position.borrow();
        if applied == 0 || committed > applied + MAX_SCANNED {
            return None;
        }
        let (mut scanned, mut last) = (applied, applied);
        while scanned < committed {
            let page = log.read(scanned).await.ok()?;
            let mut records = page.records.iter().rev();
            let change =
                records.find(|(index, record)| *index <= committed && may_have_changes(record));
            last = change.map_or(last, |(index, _)| *index);
            scanned = page.end;
        }
        Some(last)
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
