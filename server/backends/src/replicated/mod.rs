//! The replicated store: every node of a cluster has the whole SQLite file.
//!
//! ```text
//! write -> proposer -> Raft log -> applier (on every node) -> SQLite -> result (on the proposer)
//! read  -> barrier: wait until the applier has reached the leader's commit index -> SQLite
//! ```
//!
//! The rest of the server thus sees one store, in which every commit is visible at once. This
//! module contains no SQL: `sqlite/replica` applies the entries.
//!
//! Timeouts allow for round trips of 150 ms. A write takes one round trip on the leader and two
//! elsewhere, a read one, and a call on a new connection four. A machine that has lost its network
//! resets no connection, so a call ends when its node is declared down, and nodes whose link is
//! silent are asked last.

mod acks;
mod applier;
mod barrier;
mod codec;
mod comparison;
mod copies;
#[cfg(test)]
mod format_tests;
mod life_cycle;
mod proposer;
mod reads;
#[cfg(test)]
mod tests;
mod writes;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use arc_swap::ArcSwapOption;
use meerkat_storage::replica::{ReplicaParts, ReplicaStatus};
use meerkat_storage::{StoreError, StoreFut};
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::task::JoinHandle;

use crate::sqlite::{Options, Sqlite};
use acks::PendingAcks;
use barrier::{Awaited, Barriers};
use comparison::Scans;
use copies::CopySource;
use proposer::Proposals;

/// The time for which a read or a write waits for a quorum. It covers two elections.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(3);
/// The pause before a request to the leader is repeated. A leader change ends it early.
const RETRY_DELAY: Duration = Duration::from_millis(50);

/// This node's copy of the replicated store. It needs `Replica::start` before it can write.
pub struct ReplicatedStore {
    this: Weak<ReplicatedStore>,
    options: Options,
    /// `None` if the file is too damaged to open, and while it is being replaced.
    file: ArcSwapOption<Sqlite>,
    cluster: OnceLock<ReplicaParts>,
    /// The index of the last log entry that `file` reflects, or 0 if it is of no use.
    position: watch::Sender<u64>,
    /// Whether this process has committed its first batch.
    is_ready: watch::Sender<bool>,
    /// Whether reads may be stale (`Replica::end_startup`).
    is_starting: AtomicBool,
    is_closed: watch::Sender<bool>,
    /// The fields of the status that the applier sets.
    status: Mutex<ReplicaStatus>,
    /// Notifies the applier that a read has found corruption.
    damage_suspected: Notify,
    proposals: Proposals,
    barriers: Barriers,
    acks: PendingAcks,
    copy_source: CopySource,
    scans: Scans,
    tasks: Mutex<Vec<JoinHandle<()>>>,
}

impl ReplicatedStore {
    /// Opens or creates the file. A corrupt file is no error, because another node can replace it.
    pub fn open(options: Options) -> StoreFut<'static, Arc<ReplicatedStore>> {
        let options = Options {
            is_replica: true,
            ..options
        };
        Box::pin(async move {
            let mut status = ReplicaStatus::default();
            let file = match Sqlite::open(options.clone()).await {
                Ok(file) => Some(Arc::new(file)),
                Err(StoreError::Corrupt(reason)) => {
                    status.error = Some(reason);
                    None
                }
                Err(error) => return Err(error),
            };
            copies::remove_leftovers(&options).await;
            Ok(Arc::new_cyclic(|this| ReplicatedStore {
                this: this.clone(),
                file: ArcSwapOption::new(file),
                cluster: OnceLock::new(),
                position: watch::Sender::new(0),
                is_ready: watch::Sender::new(false),
                is_starting: AtomicBool::new(true),
                is_closed: watch::Sender::new(false),
                status: Mutex::new(status),
                damage_suspected: Notify::new(),
                proposals: Proposals::new(&options),
                barriers: Barriers::default(),
                acks: PendingAcks::default(),
                copy_source: CopySource::default(),
                scans: Scans::default(),
                tasks: Mutex::default(),
                options,
            }))
        })
    }

    /// Returns the file as it is, which may lack recent commits.
    fn local(&self) -> Result<Arc<Sqlite>, StoreError> {
        self.file.load_full().ok_or_else(|| self.unavailable())
    }

    /// Returns the file once it reflects all writes that were committed before this call.
    async fn current(&self) -> Result<Arc<Sqlite>, StoreError> {
        self.after(Awaited::AllWrites).await
    }

    async fn after(&self, awaited: Awaited) -> Result<Arc<Sqlite>, StoreError> {
        if !self.is_starting.load(Ordering::Relaxed) {
            self.wait_for_commits(awaited).await?;
        }
        self.local()
    }

    /// Passes on the result of a read, and has the file checked if it reports corruption.
    fn watched<T>(&self, read: Result<T, StoreError>) -> Result<T, StoreError> {
        if let Err(StoreError::Corrupt(_)) = read {
            self.damage_suspected.notify_one();
        }
        read
    }

    /// Returns the error for an operation that cannot complete now.
    fn unavailable(&self) -> StoreError {
        if *self.is_closed.borrow() {
            return StoreError::closed();
        }
        let status = self.status.lock();
        StoreError::Unavailable(match &status.error {
            Some(error) => format!("this node cannot apply the cluster's writes: {error}"),
            None if status.is_copying => "this node is fetching a copy of the database".to_owned(),
            None => "the cluster has no quorum, or this node is too far behind".to_owned(),
        })
    }
}

fn since_epoch() -> Duration {
    let now = SystemTime::now();
    now.duration_since(UNIX_EPOCH).unwrap_or_default()
}
