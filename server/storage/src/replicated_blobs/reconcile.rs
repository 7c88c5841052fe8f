//! The background job that makes a node's directory follow the file rows.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, UNIX_EPOCH};

use meerkat_base::task::{JobBuilder, NextStep, StepResult, Task, Worker};
use meerkat_base::time::Clock;
use tokio::time::Instant;

use super::pages::stored_on_disk;
use super::{ReplicatedBlobs, UploadPages, checkpoint, ownership};
use crate::{BlobName, BlobStore, Store, StoreError, UploadedFile};

/// The pause after a pass is this multiple of its duration, within the two limits below, so that a
/// large directory does not keep the disk busy.
const PAUSE_FACTOR: u32 = 10;
const MIN_PAUSE: Duration = Duration::from_mins(1);
const MAX_PAUSE: Duration = Duration::from_mins(15);
/// Younger blobs are never deleted. The test blob of `meerkatctl upload test` has no row.
const MIN_ORPHAN_AGE: Duration = Duration::from_mins(5);
/// The number of rows read from the store per query.
pub(super) const PAGE: usize = 500;

/// The numbers of blobs that one pass handled.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct PassReport {
    pub(super) fetched: u64,
    pub(super) removed: u64,
    /// The blobs without a row that were moved, because they may belong to a previous database.
    pub(super) set_aside: u64,
    /// The blobs that a later pass must set aside, because they are still too young.
    pub(super) deferred: u64,
    /// The blobs that are still missing, because fetching them failed.
    pub(super) missing: u64,
    last_fetch_error: Option<StoreError>,
}

struct Passes {
    store: Arc<dyn Store>,
    /// The end of the first pass.
    first_end: Option<Instant>,
    was_missing: u64,
}

impl Worker<ReplicatedBlobs> for Passes {
    async fn step(&mut self, blobs: &Arc<ReplicatedBlobs>) -> StepResult {
        // Reads during startup may be stale, and a missing row would cause a deletion. The job
        // therefore waits for the replica, and deletes nothing until a pause after its first pass.
        if self.first_end.is_none() {
            if let Some(replica) = self.store.replica() {
                replica.until_ready().await;
            }
            // The first pass of a new node is long, and the count shows its progress.
            let _ = blobs.count_missing(&*self.store).await;
        }
        let min_age = match self.first_end {
            Some(end) if end.elapsed() >= MIN_PAUSE => MIN_ORPHAN_AGE,
            _ => Duration::MAX,
        };
        let begun = Instant::now();
        let error = match blobs.reconcile(&*self.store, min_age).await {
            Ok(report) => {
                blobs.log(&report, self.was_missing);
                self.was_missing = report.missing;
                report.last_fetch_error
            }
            Err(error) => {
                tracing::warn!(%error, "failed to synchronize the upload directory");
                Some(error)
            }
        };
        self.first_end.get_or_insert_with(Instant::now);
        let pause = begun.elapsed().saturating_mul(PAUSE_FACTOR);
        NextStep::After(pause.clamp(MIN_PAUSE, MAX_PAUSE)).despite(error)
    }
}

impl ReplicatedBlobs {
    /// Starts to distribute new blobs, and spawns the job that fetches missing ones and deletes
    /// those that no row refers to.
    pub fn spawn_job(self: &Arc<Self>, job: JobBuilder, store: Arc<dyn Store>) {
        let blobs = self.clone();
        Task::essential("upload distribution")
            .spawn(async move { blobs.distribute_new_blobs().await });
        job.at_start().spawn_worker(
            self,
            Passes {
                store,
                first_end: None,
                was_missing: 0,
            },
        );
    }

    /// Returns the number of uploads that this node lacked at its last pass, or at its start, and
    /// has not fetched since.
    pub fn missing(&self) -> u64 {
        self.missing.load(Relaxed)
    }

    fn log(&self, report: &PassReport, was_missing: u64) {
        let (fetched, removed, missing) = (report.fetched, report.removed, report.missing);
        if report.set_aside > 0 {
            let path = Path::new(&self.disk.location()).join(ownership::ORPHANED);
            tracing::warn!(
                files = report.set_aside, path = %path.display(),
                "kept uploads that the cluster's database does not list"
            );
        }
        if fetched > 0 || removed > 0 {
            tracing::debug!(fetched, removed, "synchronized the upload directory");
        }
        if missing > 0 && missing != was_missing {
            tracing::warn!(missing, "failed to fetch uploads from other nodes");
        }
    }

    /// Compares each page of rows with the blobs in the same range of names, and fetches one blob
    /// at a time. A failed read of the store ends the pass.
    ///
    /// Nothing is deleted until a complete pass has left no blob of unknown origin, and has marked
    /// the directory as this cluster's. After a start, the same holds for the blobs that are newer
    /// than the checkpoint.
    pub(super) async fn reconcile(
        &self,
        store: &dyn Store,
        min_age: Duration,
    ) -> Result<PassReport, StoreError> {
        let mut report = PassReport::default();
        let begun = store.cluster().await?.map(|cluster| cluster.begun);
        let is_owned = match begun {
            Some(begun) => ownership::is_owned(&self.disk, begun).await?,
            None => false,
        };
        let now = Clock::System.now();
        let recorded = checkpoint::read(store, self.own).await?;
        let is_verified = *self.verified_checkpoint.lock() == Some(recorded);
        let listed_until = UNIX_EPOCH + Duration::from_millis(recorded);
        let mut has_newer_blobs = false;
        let mut after = String::new();
        loop {
            let rows = store.files(None, &after, PAGE).await?;
            // The last page also covers all names after its last row.
            let last = rows.get(PAGE - 1).map(|row| row.name.clone());
            let mut local = self.disk.list(after, last.clone()).await?;
            has_newer_blobs |= local.values().any(|blob| blob.written >= listed_until);
            for row in &rows {
                let Some(name) = stored_on_disk(row) else {
                    continue;
                };
                if local.remove(&name).map(|blob| blob.size) == Some(row.size) {
                    continue;
                }
                match self.fetch(&name, row.size).await {
                    Ok(()) => {
                        report.fetched += 1;
                        self.missing
                            .store(self.missing().saturating_sub(1), Relaxed);
                    }
                    Err(error) => {
                        tracing::debug!(%name, %error, "failed to fetch an upload");
                        report.missing += 1;
                        report.last_fetch_error = Some(error);
                    }
                }
            }
            for (name, blob) in &local {
                if !is_orphan(store, name).await? {
                    continue;
                }
                let was_listed = is_owned && (is_verified || blob.written < listed_until);
                if blob.age < min_age {
                    report.deferred += u64::from(!was_listed);
                } else if was_listed {
                    self.disk.remove(name).await?;
                    report.removed += 1;
                } else {
                    ownership::set_aside(&self.disk, name).await?;
                    report.set_aside += 1;
                }
            }
            match last {
                Some(last) => after = last,
                None => break,
            }
        }
        self.missing.store(report.missing, Relaxed);
        if let Some(begun) = begun
            && report.deferred == 0
        {
            if !is_owned {
                ownership::mark_owned(&self.disk, begun).await?;
            }
            if has_newer_blobs {
                checkpoint::write(store, self.own, now).await?;
            }
            *self.verified_checkpoint.lock() = Some(if has_newer_blobs { now } else { recorded });
        }
        Ok(report)
    }

    async fn count_missing(&self, store: &dyn Store) -> Result<(), StoreError> {
        let mut pages = UploadPages::default();
        while let Some(blobs) = pages.next_page(store).await? {
            let lacking = self.lacking(self.own, &blobs).await?;
            self.missing.fetch_add(lacking.len() as u64, Relaxed);
        }
        Ok(())
    }
}

/// Returns whether no row needs a blob that was listed before this call.
async fn is_orphan(store: &dyn Store, name: &BlobName) -> Result<bool, StoreError> {
    // A row exists before its blobs, so this read, which follows the listing, finds it unless the
    // file was deleted. The page of rows is older than the listing.
    let row = store.file(name.file()).await?;
    Ok(!row.is_some_and(|row| may_need(&row, name)))
}

/// Returns false if the row records a different attempt. Until then, any attempt can still win.
fn may_need(row: &UploadedFile, name: &BlobName) -> bool {
    !row.stored || row.location().is_none_or(|stored| stored.name == *name)
}
