//! Tells the membership which files a node's departure affects (delivery: handover).

use cluster::NodeId;
use meerkat_base::future::Fut;
use meerkat_membership::{ActionError, Departure};
use meerkat_storage::disk::Disk;
use meerkat_storage::replicated_blobs::{FileList, UploadPages};
use meerkat_storage::{BlobKind, BlobLocation, BlobName, ColdFile, StoreError};
use tokio::time::Instant;

use super::Node;
use super::shared_directories::SharedDirectory::{ColdArchive, Uploads};

/// The number of cold files read from the store per query.
const COLD_PAGE: usize = 500;

impl Node {
    /// Hands over this node's data unless `discard_data` is set, and leaves the cluster.
    pub fn leave_cluster(&self, discard_data: bool) -> Fut<'_, Result<String, ActionError>> {
        Box::pin(async move {
            let departure = self.departure(self.router.node(), discard_data).await?;
            // Once this node has left, no session can move (delivery: invisible-restart).
            self.hand_over_hibernating(Instant::now() + self.drain_time())
                .await;
            self.membership.leave(departure).await
        })
    }

    /// Does the same for another node, given by name or id. A node that is up needs `force`.
    pub fn remove_from_cluster<'a>(
        &'a self,
        node: &'a str,
        force: bool,
        discard_data: bool,
    ) -> Fut<'a, Result<String, ActionError>> {
        Box::pin(async move {
            let (id, _) = self.membership.removable(node, force)?;
            let departure = self.departure(id, discard_data).await?;
            self.membership.remove(node, force, departure).await
        })
    }

    async fn departure(
        &self,
        departing: NodeId,
        discard_data: bool,
    ) -> Result<Departure<'_>, StoreError> {
        let mut unshared = FileList::default();
        match self.list_unshared(departing, &mut unshared).await {
            Err(error) if discard_data => {
                tracing::warn!(%error, "failed to list the files in unshared directories");
            }
            listed => listed?,
        }
        Ok(Departure {
            uploads: self.uploads.backends.replicated().map(|blobs| &**blobs),
            unshared,
            discard_data,
        })
    }

    /// Lists the files in directories that the nodes neither share nor replicate.
    async fn list_unshared(
        &self,
        departing: NodeId,
        lost: &mut FileList,
    ) -> Result<(), StoreError> {
        let store = self.router.store();
        let is_own = departing == self.router.node();
        if store.replica().is_none()
            && let Some(directory) = self.directory_if_unshared(Uploads, departing).await?
        {
            let disk = Disk::new(directory);
            let mut pages = UploadPages::default();
            while let Some(blobs) = pages.next_page(store).await? {
                record_lost(&disk, is_own, blobs, lost).await?;
            }
        }
        if let Some(catalogue) = store.catalogue()
            && let Some(directory) = self.directory_if_unshared(ColdArchive, departing).await?
        {
            let disk = Disk::new(directory);
            let mut after = 0;
            loop {
                let files = catalogue.cold_files(after, false, COLD_PAGE).await?;
                let Some(last) = files.last() else { break };
                after = last.number;
                let blobs = files.iter().filter_map(stored_on_disk).collect();
                record_lost(&disk, is_own, blobs, lost).await?;
            }
        }
        Ok(())
    }
}

/// This node departs with the files that it has. Another node may have any that this one lacks.
async fn record_lost(
    disk: &Disk,
    is_own: bool,
    blobs: Vec<(BlobName, u64)>,
    lost: &mut FileList,
) -> Result<(), StoreError> {
    let found = disk.has(blobs.clone()).await?;
    for ((name, size), is_here) in blobs.into_iter().zip(found) {
        if is_here == is_own {
            lost.record(&name, size);
        }
    }
    Ok(())
}

fn stored_on_disk(file: &ColdFile) -> Option<(BlobName, u64)> {
    let location = BlobLocation::parse(&file.place)?;
    (location.kind == BlobKind::Disk).then_some((location.name, file.bytes))
}
