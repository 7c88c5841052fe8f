//! The barrier before a read. One request for the leader's read index is in flight at a time, and
//! the reads that arrive meanwhile share the next.
//!
//! A read needs no request if a barrier began after its stanza reached the node. The changes of the
//! session table that this node proposes are barriers too. Reads stay linearizable without clocks,
//! because a later write can concern the read only if this node has learned of it: as its own, from
//! the log, or from a peer message, which has its sender's position.
//!
//! The leader confirms its leadership with a heartbeat before it answers. With up to three voters,
//! a voter's own request is that confirmation, because it shows that the voter's log has no entry
//! of a later leader.

use std::time::Duration;

use cluster::RecordLog;
use meerkat_storage::{StoreError, request_time};
use parking_lot::Mutex;
use tokio::sync::{Notify, oneshot, watch};
use tokio::time::{Instant, timeout};

use super::codec::may_have_changes;
use super::{QUORUM_TIMEOUT, RETRY_DELAY, ReplicatedStore};

/// The maximum number of reads that wait for a read index.
const MAX_WAITING: usize = 65_536;
/// The maximum number of unapplied entries that a read searches for changes.
const MAX_SCANNED: u64 = 256;
/// The age at which a barrier is no longer reused, so that a node without a quorum stops reading.
const MAX_AGE: Duration = Duration::from_secs(1);
/// The time limit for reaching the end of the leader's log, which a new leader may have dropped.
const END_TIMEOUT: Duration = Duration::from_secs(1);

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
    /// The start of the latest barrier, and its index.
    latest: Mutex<Option<(Instant, u64)>>,
    /// The highest index that a read has waited for.
    pub awaited: watch::Sender<u64>,
}

impl ReplicatedStore {
    /// Waits until the file reflects the `awaited` writes that were committed before this call.
    pub(super) async fn wait_for_commits(&self, awaited: Awaited) -> Result<(), StoreError> {
        let applied = async {
            let committed = match self.known_index() {
                Some(index) => index,
                None => self.read_index().await?,
            };
            let index = match awaited {
                Awaited::AllWrites => committed,
                Awaited::Changes => self.last_change(committed).await.unwrap_or(committed),
            };
            self.until_applied(index).await
        };
        let applied = timeout(QUORUM_TIMEOUT, applied).await.ok().flatten();
        applied.ok_or_else(|| self.unavailable())
    }

    /// Waits until the file reflects every write that the leader has accepted. Returns `false` if that
    /// fails or takes long.
    pub(super) async fn reach_end_of_log(&self) -> bool {
        let reached = async {
            let begun = Instant::now();
            let index = self.cluster.get()?.log.end_index().await?;
            self.until_applied(index).await?;
            self.barriers.record(begun, index);
            Some(())
        };
        *self.is_ready.borrow() && timeout(END_TIMEOUT, reached).await == Ok(Some(()))
    }

    async fn until_applied(&self, index: u64) -> Option<()> {
        if *self.position.borrow() >= index {
            return Some(());
        }
        let awaited = &self.barriers.awaited;
        awaited.send_if_modified(|known| std::mem::replace(known, index.max(*known)) < index);
        let mut position = self.position.subscribe();
        let reached = position.wait_for(|position| *position >= index).await;
        reached.is_ok().then_some(())
    }

    /// Returns the read index for the current request, if an earlier barrier has determined it.
    fn known_index(&self) -> Option<u64> {
        let (received, log) = (request_time::current()?, &self.cluster.get()?.log);
        let latest = *self.barriers.latest.lock();
        let begun = log.current_as_of().max(latest.map(|(begun, _)| begun))?;
        let index = log.committed().max(latest.map_or(0, |(_, index)| index));
        let is_current = received < begun && begun.elapsed() < MAX_AGE;
        (is_current && log.observed() <= index).then_some(index)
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
    fn record(&self, begun: Instant, index: u64) {
        let mut latest = self.latest.lock();
        *latest = (*latest).max(Some((begun, index)));
    }

    pub async fn run(&self, log: &RecordLog) {
        let mut served = Vec::new();
        loop {
            served.append(&mut self.waiting.lock());
            served.retain(|reply| !reply.is_closed());
            if served.is_empty() {
                self.added.notified().await;
                continue;
            }
            let begun = Instant::now();
            match log.read_index().await {
                Some(index) => {
                    self.record(begun, index);
                    served.drain(..).for_each(|reply| _ = reply.send(index));
                }
                None => log.wait_for_leader_change(RETRY_DELAY).await,
            }
        }
    }
}
