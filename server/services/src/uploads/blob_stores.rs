//! The blob backends for uploads, with metrics for their operations.

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_storage::replicated_blobs::ReplicatedBlobs;
use meerkat_storage::*;
use meerkat_telemetry::blobs::{BlobDirection, BlobOperation, BlobResult};
use meerkat_telemetry::metrics::Metrics;

/// The main backend, which receives new uploads, and any others that hold older files.
pub struct BlobStores {
    main: Arc<dyn BlobStore>,
    others: Vec<Arc<dyn BlobStore>>,
    /// The disk backend among the above, if each node of the cluster has its own directory.
    replicated: Option<Arc<ReplicatedBlobs>>,
}

impl BlobStores {
    /// Wraps the backends so that their operations are counted. New uploads go to `main`.
    pub fn new(
        main: Arc<dyn BlobStore>,
        others: Vec<Arc<dyn BlobStore>>,
        metrics: &Arc<Metrics>,
    ) -> BlobStores {
        let counted = |blobs| {
            Arc::new(Counted {
                blobs,
                metrics: metrics.clone(),
            }) as Arc<dyn BlobStore>
        };
        BlobStores {
            main: counted(main),
            others: others.into_iter().map(counted).collect(),
            replicated: None,
        }
    }

    /// Records that the disk backend is `replicated`, for the job that synchronizes it.
    pub fn with_replicated(self, replicated: Option<Arc<ReplicatedBlobs>>) -> BlobStores {
        BlobStores { replicated, ..self }
    }

    /// Returns the disk backend, if the nodes copy its files from each other.
    pub fn replicated(&self) -> Option<&Arc<ReplicatedBlobs>> {
        self.replicated.as_ref()
    }

    /// Returns the backend that receives new uploads.
    pub fn main(&self) -> &dyn BlobStore {
        &*self.main
    }

    /// Returns all backends, the main one first.
    pub fn all(&self) -> impl Iterator<Item = &dyn BlobStore> {
        [&self.main]
            .into_iter()
            .chain(&self.others)
            .map(|blobs| &**blobs)
    }

    /// Returns the backend that holds a stored file, and the name of its blob.
    pub fn of(&self, file: &UploadedFile) -> Result<(&dyn BlobStore, BlobName), StoreError> {
        let location = file.location();
        let location = location.ok_or_else(|| {
            StoreError::Corrupt(format!(
                "the file {} has an invalid blob location",
                file.name
            ))
        })?;
        let blobs = self.all().find(|blobs| blobs.kind() == location.kind);
        let blobs = blobs.ok_or_else(|| {
            let kind = location.kind;
            StoreError::Unavailable(format!(
                "the file {} is stored in {kind}: set storage.{kind}",
                file.name
            ))
        })?;
        Ok((blobs, location.name))
    }
}

/// A backend wrapper that records metrics.
struct Counted {
    blobs: Arc<dyn BlobStore>,
    metrics: Arc<Metrics>,
}

impl Counted {
    fn ended(&self, operation: BlobOperation, result: BlobResult) {
        self.metrics
            .blobs
            .record_operation(self.kind(), operation, result);
    }

    fn counted(&self, content: Content, direction: BlobDirection) -> Content {
        let kind = self.kind();
        let metrics = self.metrics.clone();
        Box::pin(content.inspect(move |part| {
            if let Ok(part) = part {
                metrics.blobs.bytes(kind, direction, part.len() as u64);
            }
        }))
    }
}

impl BlobStore for Counted {
    fn kind(&self) -> BlobKind {
        self.blobs.kind()
    }

    fn location(&self) -> String {
        self.blobs.location()
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        self.blobs.health()
    }

    fn put<'a>(
        &'a self,
        name: &'a BlobName,
        size: u64,
        headers: &'a BlobHeaders,
        content: Content,
    ) -> Fut<'a, Result<(), PutError>> {
        Box::pin(async move {
            let put = self
                .blobs
                .put(
                    name,
                    size,
                    headers,
                    self.counted(content, BlobDirection::In),
                )
                .await;
            let result = match &put {
                Ok(()) => BlobResult::Done,
                Err(PutError::Incomplete(_)) => BlobResult::Incomplete,
                Err(PutError::Store(_)) => BlobResult::Failed,
            };
            self.ended(BlobOperation::Put, result);
            put
        })
    }

    fn read<'a>(&'a self, name: &'a BlobName, range: Range<u64>) -> StoreFut<'a, Option<Content>> {
        Box::pin(async move {
            let read = self.blobs.read(name, range).await;
            self.ended(BlobOperation::Read, (&read).into());
            Ok(read?.map(|content| self.counted(content, BlobDirection::Out)))
        })
    }

    fn remove<'a>(&'a self, name: &'a BlobName) -> StoreFut<'a, ()> {
        Box::pin(async move {
            let removed = self.blobs.remove(name).await;
            self.ended(BlobOperation::Remove, (&removed).into());
            removed
        })
    }

    fn clear<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()> {
        Box::pin(async move {
            let cleared = self.blobs.clear(file).await;
            self.ended(BlobOperation::Remove, (&cleared).into());
            cleared
        })
    }

    fn remove_partial<'a>(&'a self, older_than: Duration) -> StoreFut<'a, u64> {
        self.blobs.remove_partial(older_than)
    }

    fn diagnose<'a>(&'a self) -> Fut<'a, Vec<Finding>> {
        self.blobs.diagnose()
    }

    fn direct_uploads(&self) -> Option<&dyn DirectUploads> {
        self.blobs
            .direct_uploads()
            .map(|_| self as &dyn DirectUploads)
    }
}

impl Counted {
    /// Returns the inner backend's direct transfer interface. It exists, because otherwise
    /// `direct_uploads` returns `None`.
    fn inner(&self) -> Result<&dyn DirectUploads, StoreError> {
        self.blobs.direct_uploads().ok_or_else(StoreError::closed)
    }
}

impl DirectUploads for Counted {
    fn put_url<'a>(
        &'a self,
        file: &'a BlobName,
        size: u64,
        media_type: Option<&'a str>,
        valid: Duration,
    ) -> StoreFut<'a, Option<String>> {
        Box::pin(async move { self.inner()?.put_url(file, size, media_type, valid).await })
    }

    fn read_url<'a>(
        &'a self,
        name: &'a BlobName,
        headers: &'a BlobHeaders,
        valid: Duration,
    ) -> StoreFut<'a, Option<String>> {
        Box::pin(async move { self.inner()?.read_url(name, headers, valid).await })
    }

    fn pending_uploads<'a>(
        &'a self,
        from: Option<String>,
        limit: usize,
    ) -> StoreFut<'a, PendingUploadPage> {
        Box::pin(async move { self.inner()?.pending_uploads(from, limit).await })
    }

    fn pending_upload<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, Option<PendingUpload>> {
        Box::pin(async move { self.inner()?.pending_upload(file).await })
    }

    fn finalize<'a>(
        &'a self,
        arrival: &'a PendingUpload,
        blob: &'a BlobName,
        headers: &'a BlobHeaders,
    ) -> StoreFut<'a, bool> {
        Box::pin(async move {
            let taken = self.inner()?.finalize(arrival, blob, headers).await;
            self.ended(BlobOperation::Take, (&taken).into());
            taken
        })
    }

    fn discard<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()> {
        Box::pin(async move { self.inner()?.discard(file).await })
    }
}
