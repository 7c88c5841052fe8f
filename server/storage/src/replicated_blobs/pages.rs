//! Lists the uploads that belong in an upload directory.

use super::reconcile::PAGE;
use crate::{BlobKind, BlobName, Store, StoreError, UploadedFile};

/// A cursor over the complete uploads that are stored on disk.
#[derive(Default)]
pub struct UploadPages {
    after: String,
}

impl UploadPages {
    /// Returns the next blobs with their sizes, or `None` at the end. A page may be empty.
    pub async fn next_page(
        &mut self,
        store: &dyn Store,
    ) -> Result<Option<Vec<(BlobName, u64)>>, StoreError> {
        let rows = store.files(None, &self.after, PAGE).await?;
        let Some(last) = rows.last() else {
            return Ok(None);
        };
        self.after.clone_from(&last.name);
        let blobs = rows
            .iter()
            .filter_map(|row| stored_on_disk(row).map(|name| (name, row.size)));
        Ok(Some(blobs.collect()))
    }
}

/// Returns the name of the file's blob, if its upload is complete and did not go to S3.
pub(super) fn stored_on_disk(row: &UploadedFile) -> Option<BlobName> {
    let location = row.location()?;
    (row.stored && location.kind == BlobKind::Disk).then_some(location.name)
}
