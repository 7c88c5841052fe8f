//! Files that clients upload directly to the blob backend. Such an upload is finalized when the
//! file is first requested, or otherwise within a minute. It is served only after it has been
//! finalized and found to match its slot.

use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::*;

use super::{Uploads, blob_headers, file_names, is_media_type};

/// The page size for listing pending uploads in the backend.
const PAGE: usize = 200;
/// The maximum number of files finalized concurrently. A node never finalizes the same file twice
/// at once.
pub(super) const FINALIZE_LOCKS: usize = 16;

impl Uploads {
    /// Finalizes all pending direct uploads while this node holds the lease. Discards uploads to
    /// slots that are used or deleted.
    pub async fn finalize_all(&self, job_lease: &mut JobLease) -> Result<(), StoreError> {
        let Some(direct) = self.backends.main().direct_uploads() else {
            return Ok(());
        };
        let mut from = None;
        while job_lease.acquire().await?.is_some() {
            let page = direct.pending_uploads(from, PAGE).await?;
            for name in &page.files {
                if job_lease.acquire().await?.is_none() {
                    break;
                }
                match self.store.file(name.as_str()).await? {
                    Some(file) if !file.stored && file.owner.is_some() => {
                        _ = self.finalize(name, file).await?
                    }
                    _ => direct.discard(name).await?,
                }
            }
            from = page.next;
            if from.is_none() {
                break;
            }
        }
        Ok(())
    }

    /// Finalizes the file's direct upload, if there is one, and returns the current record.
    pub(super) async fn finalize(
        &self,
        name: &BlobName,
        file: UploadedFile,
    ) -> Result<UploadedFile, StoreError> {
        let blobs = self.backends.main();
        let Some(direct) = blobs.direct_uploads() else {
            return Ok(file);
        };
        let _permit = self.finalize_locks[lock_index(name)].lock().await;
        let Some(arrival) = direct.pending_upload(name).await? else {
            return self.reload(name, file).await;
        };
        if let Some(reason) = mismatch(&file, &arrival) {
            tracing::warn!(%name, reason, "discarding a direct upload that does not match its slot");
            direct.discard(name).await?;
            return Ok(file);
        }
        let declared_type = arrival
            .media_type
            .clone()
            .filter(|text| is_media_type(text));
        let headers = blob_headers(
            &file.title,
            file.media_type.clone().or_else(|| declared_type.clone()),
        );
        let blob = name.attempt(rand::random());
        if !direct.finalize(&arrival, &blob, &headers).await? {
            return self.reload(name, file).await;
        }
        let location = BlobLocation {
            kind: blobs.kind(),
            name: blob,
        };
        let stored = Write::StoreFile {
            name: file.name.clone(),
            blob: location.to_string(),
            media_type: declared_type,
        };
        match self.store.write(stored).await {
            Ok(_) => {
                tracing::debug!(%name, size = file.size, "a file was uploaded directly to the backend")
            }
            // Another node has finalized the upload, or its owner was deleted.
            Err(StoreError::Conflict(_)) => blobs.remove(&location.name).await?,
            // The row may refer to the blob, so keep it. It is deleted with the row.
            Err(error) => return Err(error),
        }
        direct.discard(name).await?;
        self.reload(name, file).await
    }

    async fn reload(
        &self,
        name: &BlobName,
        file: UploadedFile,
    ) -> Result<UploadedFile, StoreError> {
        Ok(self.store.file(name.as_str()).await?.unwrap_or(file))
    }
}

fn lock_index(name: &BlobName) -> usize {
    name.as_str()
        .bytes()
        .fold(0, |sum, byte| sum + usize::from(byte))
        % FINALIZE_LOCKS
}

/// Returns the way in which an upload differs from its slot. The backend should reject such
/// uploads, but might not.
fn mismatch(file: &UploadedFile, arrival: &PendingUpload) -> Option<&'static str> {
    if arrival.size != file.size {
        return Some("size mismatch");
    }
    let agrees = |slot: &str| {
        arrival
            .media_type
            .as_deref()
            .is_some_and(|upload| file_names::media_types_match(slot, upload))
    };
    (!file.media_type.as_deref().is_none_or(agrees)).then_some("media type mismatch")
}
