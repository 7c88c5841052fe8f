//! Files that clients upload directly to the blob backend. Such an upload is finalized when the
//! file is first requested, or otherwise within a minute. It is served only after it has been
//! finalized and found to match its slot.

use meerkat_storage::jobs::lease::JobLease;
use meerkat_storage::*;

use super::{Uploads, file_names, is_media_type, shown};

/// The page size for listing pending uploads in the backend.
const PAGE: usize = 200;
/// The maximum number of files finalized concurrently. A node never finalizes the same file twice
/// at once.
pub(super) const NOTICED_AT_ONCE: usize = 16;

impl Uploads {
    /// Finalizes all pending direct uploads while this node holds the lease. Discards uploads to
    /// slots that are used or deleted.
    pub async fn notice_all(&self, turn: &mut JobLease) -> Result<(), StoreError> {
        let Some(around) = self.places.main().around() else {
            return Ok(());
        };
        let mut from = None;
        while turn.take().await?.is_some() {
            let page = around.arrivals(from, PAGE).await?;
            for name in &page.files {
                if turn.take().await?.is_none() {
                    break;
                }
                match self.store.file(name.as_str()).await? {
                    Some(file) if !file.stored && file.owner.is_some() => {
                        _ = self.notice(name, file).await?
                    }
                    _ => around.discard(name).await?,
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
    pub(super) async fn notice(&self, name: &BlobName, file: File) -> Result<File, StoreError> {
        let blobs = self.places.main();
        let Some(around) = blobs.around() else {
            return Ok(file);
        };
        let _turn = self.noticing[turn(name)].lock().await;
        let Some(arrival) = around.arrival(name).await? else {
            return self.again(name, file).await;
        };
        if let Some(why) = differs(&file, &arrival) {
            tracing::warn!(%name, why, "discarding a direct upload that does not match its slot");
            around.discard(name).await?;
            return Ok(file);
        }
        let said = arrival
            .media_type
            .clone()
            .filter(|text| is_media_type(text));
        let shown = shown(
            &file.title,
            file.media_type.clone().or_else(|| said.clone()),
        );
        let blob = name.attempt(rand::random());
        if !around.take(&arrival, &blob, &shown).await? {
            return self.again(name, file).await;
        }
        let place = BlobPlace {
            kind: blobs.kind(),
            name: blob,
        };
        let stored = Write::StoreFile {
            name: file.name.clone(),
            blob: place.to_string(),
            media_type: said,
        };
        match self.store.write(stored).await {
            Ok(_) => {
                tracing::debug!(%name, size = file.size, "a file was uploaded directly to the backend")
            }
            // Another node has finalized the upload, or its owner was deleted.
            Err(StoreError::Conflict(_)) => blobs.remove(&place.name).await?,
            // The row may refer to the blob, so keep it. It is deleted with the row.
            Err(error) => return Err(error),
        }
        around.discard(name).await?;
        self.again(name, file).await
    }

    async fn again(&self, name: &BlobName, file: File) -> Result<File, StoreError> {
        Ok(self.store.file(name.as_str()).await?.unwrap_or(file))
    }
}

fn turn(name: &BlobName) -> usize {
    name.as_str()
        .bytes()
        .fold(0, |sum, byte| sum + usize::from(byte))
        % NOTICED_AT_ONCE
}

/// Returns the way in which an upload differs from its slot. The backend should reject such
/// uploads, but might not.
fn differs(file: &File, arrival: &Arrival) -> Option<&'static str> {
    if arrival.size != file.size {
        return Some("size mismatch");
    }
    let agrees = |slot: &str| {
        arrival
            .media_type
            .as_deref()
            .is_some_and(|upload| file_names::agree(slot, upload))
    };
    (!file.media_type.as_deref().is_none_or(agrees)).then_some("media type mismatch")
}
