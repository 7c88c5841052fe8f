//! Deletes uploads that are due. The blob is deleted before the row, so that no blob is orphaned.
//!
//! One node does this for all nodes that share a store. Every node removes the remains of
//! interrupted uploads from its own backends.

use std::sync::Arc;

use meerkat_base::task::{JobBuilder, NextStep, StepError, StepResult};
use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::jobs::leased::LeasedWorker;
use meerkat_storage::{AccountNumber, BlobName, Lease, StoreError, Write};

use super::{UPLOAD_TIMEOUT, Uploads};

/// The number of passes between two searches for interrupted uploads.
const PARTIAL_CLEANUP_PASSES: u32 = 120;
/// The number of due files read from the store per query.
const PAGE: usize = 100;

struct Cleanup {
    passes: u32,
}

impl LeasedWorker<Uploads> for Cleanup {
    async fn step(&mut self, uploads: &Arc<Uploads>, lease: &mut JobLease) -> StepResult {
        let removed = uploads.cleanup_pass(lease).await;
        match &removed {
            Ok(0) => {}
            Ok(removed) => tracing::info!(removed, "removed expired uploads"),
            Err(error) => tracing::warn!(%error, "failed to remove expired uploads"),
        }
        let partial = self.stand_by(uploads).await;
        removed?;
        partial.map(|()| NextStep::Regular)
    }

    /// Removes the remains of interrupted uploads.
    async fn stand_by(&mut self, uploads: &Arc<Uploads>) -> Result<(), StepError> {
        let is_due = self.passes == 0;
        self.passes = (self.passes + 1) % PARTIAL_CLEANUP_PASSES;
        let mut outcome = Ok(());
        if is_due {
            for blobs in uploads.backends.all() {
                if let Err(error) = blobs.remove_partial(2 * UPLOAD_TIMEOUT).await {
                    tracing::warn!(%error, "failed to clean up interrupted uploads");
                    outcome = Err(StepError::from(error));
                }
            }
        }
        outcome
    }
}

impl Uploads {
    /// Spawns the job that runs cleanup passes periodically, and after an account is deleted.
    pub fn spawn_cleanup(self: &Arc<Self>, job: JobBuilder, lease: JobLease) {
        lease.spawn(job.at_start().on(&self.due), self, Cleanup { passes: 0 });
    }

    /// Runs one pass. Direct uploads are finalized first, so that their slots are not deleted as
    /// unused.
    async fn cleanup_pass(&self, job_lease: &mut JobLease) -> Result<u64, StoreError> {
        let _renewal = job_lease.renew_in_background();
        self.finalize_all(job_lease).await?;
        self.remove_due(job_lease).await
    }

    /// Removes the files that are due, while this node holds the lease. Returns their number.
    pub async fn remove_due(&self, job_lease: &mut JobLease) -> Result<u64, StoreError> {
        let mut removed = 0;
        while job_lease.acquire().await?.is_some() {
            let names = self.store.files_due(self.expiry.now(), PAGE).await?;
            for name in &names {
                let Some(lease) = job_lease.acquire().await? else {
                    return Ok(removed);
                };
                self.remove(name, Some(lease)).await?;
                removed += 1;
            }
            if names.len() < PAGE {
                break;
            }
        }
        Ok(removed)
    }

    /// Removes a file, whether or not it is due. Returns false if it does not exist.
    pub async fn remove_file(&self, name: &str) -> Result<bool, StoreError> {
        let found = self.store.file(name).await?.is_some();
        if found {
            self.remove(name, None).await?;
        }
        Ok(found)
    }

    /// Removes the account's unused slots, and returns their number. Its files are kept.
    pub(crate) async fn cancel_slots(&self, owner: AccountNumber) -> Result<u64, StoreError> {
        let (mut after, mut cancelled) = (String::new(), 0);
        loop {
            let page = self.store.files(Some(owner), &after, PAGE).await?;
            let Some(last) = page.last() else {
                return Ok(cancelled);
            };
            after = last.name.clone();
            for file in page.into_iter().filter(|file| !file.stored) {
                // A direct upload may be complete without being recorded yet.
                let file = match BlobName::parse(&file.name) {
                    Some(name) => self.finalize(&name, file).await?,
                    None => file,
                };
                if !file.stored {
                    self.remove(&file.name, None).await?;
                    cancelled += 1;
                }
            }
        }
    }

    /// Removes a file, including the blobs of unsuccessful attempts, which are in the main backend.
    async fn remove(&self, name: &str, lease: Option<Lease>) -> Result<(), StoreError> {
        if let Some(blob) = BlobName::parse(name) {
            // Skip backends that cannot hold the file, because they may be unavailable.
            let kept = self
                .store
                .file(name)
                .await?
                .filter(|file| file.stored)
                .and_then(|file| file.location());
            let main = self.backends.main().kind();
            let may_contain = |kind| {
                kept.as_ref()
                    .is_none_or(|kept| kept.kind == kind || main == kind)
            };
            for blobs in self
                .backends
                .all()
                .filter(|blobs| may_contain(blobs.kind()))
            {
                blobs.clear(&blob).await?;
            }
        }
        let write = Write::RemoveFile {
            name: name.to_owned(),
        };
        let write = match lease {
            Some(lease) => Write::WithLease {
                lease,
                write: Box::new(write),
            },
            None => write,
        };
        self.store.write(write).await.map(drop)
    }
}
