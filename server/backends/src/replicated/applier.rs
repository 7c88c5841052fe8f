//! Reads committed entries from the local Raft log, and applies them to the file in order. Entries
//! for which nothing on this node waits accumulate briefly, and share a transaction.
//!
//! An error of the machine, such as a full disk, is no result: the node stays at the entry and
//! tries again. If the file or the log cannot continue, it fetches a copy.
//!
//! A write that meets an unreadable row is rejected. The row may be damaged on this node or on all,
//! so the node makes one attempt to fetch a copy, and otherwise continues. A cluster's only member
//! has no source for a copy, and rejects such writes like a standalone server.

use std::sync::Arc;
use std::time::Duration;

use cluster::{LogMark, ReadError, RecordLog, RecordPage};
use meerkat_base::task::job;
use meerkat_storage::StoreError;
use meerkat_storage::replica::ReplicaParts;
use tokio::time::{Instant, sleep, sleep_until};

use super::ReplicatedStore;
use super::codec::{DecodeError, decode};
use crate::sqlite::Sqlite;
use crate::sqlite::replica::Rewrite;
use crate::sqlite::replica::entry::LogEntry;

/// The interval between syncs of the file, each of which lets the log be purged further.
const SYNC_INTERVAL: Duration = Duration::from_secs(2);
/// The minimum interval between two transactions, unless a read or a write of this node waits.
const BATCH_INTERVAL: Duration = Duration::from_millis(100);
const AFTER_ERROR: Duration = Duration::from_millis(500);
/// The minimum interval between two checks of the whole file.
const CHECK_INTERVAL: Duration = Duration::from_mins(1);
/// The minimum interval between two copies because of damaged rows, which all nodes may have.
const REPAIR_INTERVAL: Duration = Duration::from_hours(24);

/// The reason why applying cannot continue.
#[derive(Debug, thiserror::Error)]
pub enum ApplyError {
    #[error("this node has no copy of the cluster's database")]
    NoCopy,
    #[error(transparent)]
    Log(#[from] ReadError),
    #[error("failed to decode entry {0} of the Raft log: {1}")]
    Entry(u64, DecodeError),
    #[error("{}", .0.reason())]
    File(#[from] StoreError),
    /// The entry is applied, but one of its writes met an unreadable row.
    #[error("{0}")]
    DamagedRow(String),
    #[error(
        "its database is not part of the history in its Raft log, as after only one of the two was restored"
    )]
    OtherHistory,
}

impl ApplyError {
    pub(super) fn needs_copy(&self) -> bool {
        matches!(
            self,
            ApplyError::NoCopy
                | ApplyError::OtherHistory
                | ApplyError::Log(ReadError::Purged | ReadError::Disk(_))
                | ApplyError::Entry(_, DecodeError::Checksum)
                | ApplyError::File(StoreError::Corrupt(_))
        )
    }
}

pub async fn run(store: &ReplicatedStore, cluster: &ReplicaParts) {
    let mut last_logged = String::new();
    let mut next_repair = Instant::now();
    loop {
        let Err(error) = store.follow_log(cluster).await;
        if matches!(error, ApplyError::Log(ReadError::Stopped)) {
            return;
        }
        let reason = error.to_string();
        // A copy that this process has fetched has no writes of its own, and can be replaced.
        if matches!(error, ApplyError::OtherHistory) && store.status.lock().copies == 0 {
            store.position.send_replace(0);
            let mut status = store.status.lock();
            (status.error, status.divergence) = (Some(reason.clone()), Some(reason));
            return;
        }
        if let ApplyError::DamagedRow(_) = error {
            if Instant::now() >= next_repair && !cluster.calls.peers().is_empty() {
                tracing::warn!(reason, "fetching a copy of the database from another node");
                store.try_replace_file(cluster).await;
                next_repair = Instant::now() + REPAIR_INTERVAL;
            }
            continue;
        }
        if error.needs_copy() {
            tracing::info!(reason, "fetching a copy of the database from another node");
            let is_damaged = matches!(error, ApplyError::File(_)) || store.file.load().is_none();
            store.replace_file(cluster, is_damaged).await;
            continue;
        }
        job::record_error(&error);
        if reason != last_logged {
            tracing::error!(%error, "failed to apply the cluster's writes, retrying");
            last_logged.clone_from(&reason);
        }
        store.status.lock().error = Some(reason);
        sleep(AFTER_ERROR).await;
    }
}

impl ReplicatedStore {
    async fn follow_log(
        &self,
        cluster: &ReplicaParts,
    ) -> Result<std::convert::Infallible, ApplyError> {
        let file = self.file.load_full().ok_or(ApplyError::NoCopy)?;
        let state = file.replica_state();
        let state = state.filter(|state| state.identity == cluster.identity);
        let mut applied = state.ok_or(ApplyError::NoCopy)?.applied;
        self.verify(&cluster.log, applied).await?;
        let mut position = applied.index.max(*self.position.borrow());
        self.position.send_replace(position);
        let mut synced = None;
        let mut is_lowered = false;
        let mut sync = std::pin::pin!(sleep(SYNC_INTERVAL));
        let mut next_check = Instant::now();
        let mut next_batch = None;
        loop {
            tokio::select! {
                biased;
                () = &mut sync, if synced != Some(position) => {
                    file.rewrite(Rewrite::Advance(self.mark(position))).await?;
                    cluster.log.release(position);
                    synced = Some(position);
                    // A starting node catches up at the normal priority.
                    if !is_lowered && *self.is_ready.borrow() {
                        file.lower_priority().await?;
                        is_lowered = true;
                    }
                    sync.as_mut().reset(Instant::now() + SYNC_INTERVAL);
                }
                () = self.damage_suspected.notified() => {
                    // Without another node there is no copy, and the intact part remains usable.
                    if Instant::now() >= next_check && !cluster.calls.peers().is_empty() {
                        file.quick_check().await?;
                        next_check = Instant::now() + CHECK_INTERVAL;
                    }
                }
                (page, committed) = self.next_page(&cluster.log, position, next_batch) => {
                    // Any other history would give account numbers to other users, and a copy of it
                    // would replace acknowledged writes (delivery: one-history).
                    assert_eq!(cluster.log.verify(applied), Some(true), "the log does not continue the file");
                    let page = page?;
                    let damage = self.apply_page(&file, &page, &|index| cluster.log.mark(index)).await?;
                    position = page.end;
                    let is_current = position >= committed && *self.is_ready.borrow();
                    next_batch = is_current.then(|| Instant::now() + BATCH_INTERVAL);
                    applied = self.mark(position);
                    self.position.send_replace(position);
                    if let Some(reason) = damage {
                        return Err(ApplyError::DamagedRow(reason));
                    }
                }
            }
            self.status.lock().error = None;
        }
    }

    /// Reads the entries after `position` once they are awaited or `due`. Also returns the commit index
    /// from before the read, which the page does not reach if it is full.
    async fn next_page(
        &self,
        log: &RecordLog,
        position: u64,
        due: Option<Instant>,
    ) -> (Result<RecordPage, ReadError>, u64) {
        if let Some(due) = due {
            let mut read = self.barriers.awaited.subscribe();
            let mut sent_after = self.proposals.sent_after.subscribe();
            let write = async {
                let sent_after = sent_after
                    .wait_for(Option::is_some)
                    .await
                    .map(|index| *index);
                log.until_committed_after(sent_after.ok().flatten().unwrap_or(0))
                    .await;
            };
            tokio::select! {
                biased;
                _ = read.wait_for(|awaited| *awaited > position) => {}
                () = write => {}
                () = sleep_until(due) => {}
            }
        }
        let committed = log.until_committed_after(position).await;
        (log.read(position).await, committed)
    }

    /// Waits until the log is known to continue the file (delivery: one-history).
    async fn verify(&self, log: &RecordLog, applied: LogMark) -> Result<(), ApplyError> {
        loop {
            if let Some(is_present) = log.verify(applied) {
                return is_present.then_some(()).ok_or(ApplyError::OtherHistory);
            }
            if self
                .read_index()
                .await
                .is_some_and(|committed| committed < applied.index)
            {
                return Err(ApplyError::OtherHistory);
            }
            sleep(super::RETRY_DELAY).await;
        }
    }

    /// Returns the mark of an applied entry.
    pub(super) fn mark(&self, index: u64) -> LogMark {
        let known = self
            .cluster
            .get()
            .and_then(|cluster| cluster.log.mark(index));
        known.unwrap_or(unhashed(index))
    }

    /// Returns the description of a damaged row, if a write has met one.
    pub(super) async fn apply_page(
        &self,
        file: &Sqlite,
        page: &RecordPage,
        mark_of: &(dyn Fn(u64) -> Option<LogMark> + Sync),
    ) -> Result<Option<String>, ApplyError> {
        let mut damage = None;
        let mut transactions: Vec<Vec<LogEntry>> = Vec::new();
        for (index, record) in &page.records {
            let batch = decode(record).map_err(|error| ApplyError::Entry(*index, error))?;
            let entry = LogEntry {
                mark: mark_of(*index).unwrap_or(unhashed(*index)),
                batch,
            };
            match transactions.last_mut() {
                Some(entries) if can_share_transaction(entries, &entry) => entries.push(entry),
                _ => transactions.push(vec![entry]),
            }
        }
        for entries in transactions {
            let entries: Arc<[LogEntry]> = entries.into();
            let outcomes = file.apply_entries(entries.clone()).await?;
            self.scan_at_marker(&entries).await;
            for (entry, outcome) in entries.iter().zip(outcomes) {
                damage = damage.or_else(|| outcome.damage());
                self.proposals.applied(entry.batch.id, outcome);
            }
        }
        Ok(damage)
    }
}

/// Returns the mark of an entry that is too old to be compared.
pub(super) fn unhashed(index: u64) -> LogMark {
    LogMark {
        index,
        ..LogMark::default()
    }
}

/// A marker ends its transaction, so that a snapshot can be taken at its position.
fn can_share_transaction(earlier: &[LogEntry], next: &LogEntry) -> bool {
    !next.reads_archives() && earlier.last().and_then(LogEntry::marker).is_none()
}
