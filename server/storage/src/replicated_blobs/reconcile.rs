//! The background job that makes a node's directory follow the file rows.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::job;
use tokio::time::Instant;

use super::{ReplicatedBlobs, ownership};
use crate::{BlobKind, BlobName, BlobStore, Store, StoreError, UploadedFile};

/// The pause after a pass is this multiple of its duration, within the two limits below, so that a
/// large directory does not keep the disk busy.
const PAUSE_FACTOR: u32 = 10;
const MIN_PAUSE: Duration = Duration::from_secs(60);
const MAX_PAUSE: Duration = Duration::from_secs(15 * 60);
/// Younger blobs are never deleted. The test blob of `meerkatctl upload test` has no row.
const MIN_ORPHAN_AGE: Duration = Duration::from_secs(5 * 60);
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
}

impl ReplicatedBlobs {
    /// Fetches missing blobs and deletes those that no row refers to, at once and then
    /// periodically, until the task is dropped.
    pub async fn run(self: Arc<Self>, store: Arc<dyn Store>) {
        // Reads during startup may be stale, and a missing row would cause a deletion. The job
        // therefore waits for the replica, and its first pass deletes nothing.
        if let Some(replica) = store.replica() {
            replica.until_ready().await;
        }
        let mut min_age = Duration::MAX;
        let mut was_missing = 0;
        loop {
            let begun = Instant::now();
            match self.reconcile(&*store, min_age).await {
                Ok(PassReport {
                    fetched,
                    removed,
                    set_aside,
                    missing,
                    ..
                }) => {
                    if set_aside > 0 {
                        let path = Path::new(&self.disk.location()).join(ownership::ORPHANED);
                        tracing::warn!(
                            files = set_aside, path = %path.display(),
                            "kept uploads that the cluster's database does not list"
                        );
                    }
                    if fetched > 0 || removed > 0 {
                        tracing::debug!(fetched, removed, "synchronized the upload directory");
                    }
                    if missing > 0 && missing != was_missing {
                        tracing::warn!(missing, "failed to fetch uploads from other nodes");
                    }
                    was_missing = missing;
                }
                Err(error) => {
                    job::record_error(&error);
                    tracing::warn!(%error, "failed to synchronize the upload directory");
                }
            }
            min_age = MIN_ORPHAN_AGE;
            let pause = begun.elapsed().saturating_mul(PAUSE_FACTOR);
            tokio::time::sleep(pause.clamp(MIN_PAUSE, MAX_PAUSE)).await;
        }
    }

    /// Compares each page of rows with the blobs in the same range of names, and fetches one blob
    /// at a time. A failed read of the store ends the pass.
    ///
    /// Nothing is deleted until a complete pass has left no blob of unknown origin, and has marked
    /// the directory as this cluster's.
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
        let mut after = String::new();
        loop {
            let rows = store.files(None, &after, PAGE).await?;
            // The last page also covers all names after its last row.
            let last = rows.get(PAGE - 1).map(|row| row.name.clone());
            let mut local = self.disk.list(after, last.clone()).await?;
            for row in &rows {
                let Some(name) = stored_on_disk(row) else {
                    continue;
                };
                if local.remove(&name).map(|blob| blob.size) == Some(row.size) {
                    continue;
                }
                match self.fetch(&name, row.size).await {
                    Ok(()) => report.fetched += 1,
                    Err(error) => {
                        job::record_error(&error);
                        tracing::debug!(%name, %error, "failed to fetch an upload");
                        report.missing += 1;
                    }
                }
            }
            for (name, blob) in &local {
                if !is_orphan(store, name).await? {
                    continue;
                }
                if blob.age < min_age {
                    report.deferred += u64::from(!is_owned);
                } else if is_owned {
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
        if let Some(begun) = begun
            && !is_owned
            && report.deferred == 0
        {
            ownership::mark_owned(&self.disk, begun).await?;
        }
        Ok(report)
    }
}

/// Returns whether no row needs a blob that was listed before this call.
async fn is_orphan(store: &dyn Store, name: &BlobName) -> Result<bool, StoreError> {
    // A row exists before its blobs, so this read, which follows the listing, finds it unless the
    // file was deleted. The page of rows is older than the listing.
    let row = store.file(name.file()).await?;
    Ok(!row.is_some_and(|row| may_need(&row, name)))
}

/// Returns the name of the file's blob, if its upload is complete and did not go to S3.
fn stored_on_disk(row: &UploadedFile) -> Option<BlobName> {
    let location = row.location()?;
    (row.stored && location.kind == BlobKind::Disk).then_some(location.name)
}

/// Returns false if the row records a different attempt. Until then, any attempt can still win.
fn may_need(row: &UploadedFile, name: &BlobName) -> bool {
    !row.stored || row.location().is_none_or(|stored| stored.name == *name)
}
