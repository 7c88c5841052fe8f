//! Uploads on disk in a cluster with a replicated store: each node has its own directory, and the
//! nodes copy blobs from each other.
//!
//! Blobs never change, so any copy is as good as another. A `put` returns once a second node has
//! the blob, if one is up. A `read` of a blob that this node lacks is served from another node.
//! Deletions are local. [`ReplicatedBlobs::run`] makes each directory follow the file rows, which
//! creates the remaining copies and deletes the obsolete ones.

mod checkpoint;
mod copying;
mod handover;
mod hedging;
mod ownership;
mod pages;
mod peer_reader;
mod reconcile;
mod wire;

pub use handover::{FileList, UploadHandoverError};
pub use ownership::MARKER;
pub use pages::UploadPages;

use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use futures_util::StreamExt;
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;
use parking_lot::Mutex;
use tokio::sync::{Semaphore, mpsc};

use crate::disk::Disk;
use crate::replica::{PeerCallHandler, PeerCalls, PeerService};
use crate::{BlobHeaders, BlobKind, BlobName, BlobStore, Content, PutError, StoreError, StoreFut};
use peer_reader::PeerReader;
use wire::Request;

/// The maximum number of new blobs that other nodes copy from this node at a time.
const MAX_COPIES: usize = 8;
/// The maximum number of new blobs that await further copies. The others wait for a pass.
const MAX_QUEUED: usize = 4_096;

/// A directory of uploads that is kept equal to those of the other nodes.
pub struct ReplicatedBlobs {
    own: NodeId,
    disk: Disk,
    calls: Arc<dyn PeerCalls>,
    /// Limits the copies of new blobs, each of which holds a block in memory on both nodes.
    copies: Semaphore,
    /// The new blobs that not all nodes have yet, with their sizes.
    new_blobs: mpsc::Sender<(BlobName, u64)>,
    /// Taken by the background job when it starts.
    new_blobs_receiver: Mutex<Option<mpsc::Receiver<(BlobName, u64)>>>,
    /// The checkpoint after this process's last pass that left no blob of unknown origin.
    verified_checkpoint: Mutex<Option<Millis>>,
    /// The number of listed uploads that the directory lacks.
    missing: AtomicU64,
}

impl ReplicatedBlobs {
    /// Wraps `disk`, and answers the requests of other nodes until the result is dropped.
    pub fn new(own: NodeId, disk: Disk, calls: Arc<dyn PeerCalls>) -> Arc<ReplicatedBlobs> {
        let (new_blobs, receiver) = mpsc::channel(MAX_QUEUED);
        let blobs = Arc::new(ReplicatedBlobs {
            own,
            disk,
            calls,
            copies: Semaphore::new(MAX_COPIES),
            new_blobs,
            new_blobs_receiver: Mutex::new(Some(receiver)),
            verified_checkpoint: Mutex::default(),
            missing: AtomicU64::new(0),
        });
        let handler = Arc::downgrade(&blobs);
        blobs.calls.serve(PeerService::Uploads, handler);
        blobs
    }

    /// Copies a blob of exactly `size` bytes into this node's directory, from the files that this
    /// node has set aside or from another node.
    async fn fetch(&self, name: &BlobName, size: u64) -> Result<(), StoreError> {
        let kept = ownership::read_set_aside(&self.disk, name, size).await;
        if let Some(content) = kept
            && self.store_copy(name, size, content).await.is_ok()
        {
            return Ok(());
        }
        let Some(content) = self.read_from_peers(name, 0..size).await? else {
            return Err(StoreError::Unavailable(format!(
                "no reachable node has the upload {name}"
            )));
        };
        self.store_copy(name, size, content).await
    }

    async fn store_copy(
        &self,
        name: &BlobName,
        size: u64,
        content: Content,
    ) -> Result<(), StoreError> {
        // A directory stores no headers.
        let headers = BlobHeaders {
            media_type: None,
            disposition: String::new(),
        };
        match self.disk.put(name, size, &headers, content).await {
            Ok(()) => Ok(()),
            Err(PutError::Store(error)) => Err(error),
            Err(PutError::Incomplete(reason)) => Err(StoreError::Unavailable(reason)),
        }
    }

    async fn read_from_peers(
        &self,
        name: &BlobName,
        range: Range<u64>,
    ) -> Result<Option<Content>, StoreError> {
        let reader = PeerReader::new(self.calls.clone(), name.clone(), range);
        reader.open().await
    }

    /// Reads a block for another node. It never asks a third node, so requests cannot loop.
    async fn read_block(&self, name: &BlobName, range: Range<u64>) -> Result<Bytes, StoreError> {
        let Some(mut content) = self.disk.read(name, range).await? else {
            return Ok(Bytes::new());
        };
        let mut response = vec![wire::FOUND];
        while let Some(part) = content.next().await {
            let part = part.map_err(|error| {
                StoreError::Unavailable(format!("failed to read the upload {name}: {error}"))
            })?;
            response.extend_from_slice(&part);
        }
        Ok(Bytes::from(response))
    }
}

impl BlobStore for ReplicatedBlobs {
    fn kind(&self) -> BlobKind {
        self.disk.kind()
    }

    fn location(&self) -> String {
        self.disk.location()
    }

    fn health<'a>(&'a self) -> StoreFut<'a, ()> {
        self.disk.health()
    }

    fn put<'a>(
        &'a self,
        name: &'a BlobName,
        size: u64,
        headers: &'a BlobHeaders,
        content: Content,
    ) -> Fut<'a, Result<(), PutError>> {
        Box::pin(async move {
            self.disk.put(name, size, headers, content).await?;
            let replicated = self.replicate(name, size).await;
            if replicated.is_err() {
                // If this fails too, the blob is deleted with its slot.
                let _ = self.disk.remove(name).await;
            }
            replicated.map_err(PutError::Store)
        })
    }

    fn read<'a>(&'a self, name: &'a BlobName, range: Range<u64>) -> StoreFut<'a, Option<Content>> {
        Box::pin(async move {
            if let Some(content) = self.disk.read(name, range.clone()).await? {
                return Ok(Some(content));
            }
            self.read_from_peers(name, range).await
        })
    }

    fn remove<'a>(&'a self, name: &'a BlobName) -> StoreFut<'a, ()> {
        self.disk.remove(name)
    }

    fn clear<'a>(&'a self, file: &'a BlobName) -> StoreFut<'a, ()> {
        self.disk.clear(file)
    }

    fn remove_partial<'a>(&'a self, older_than: Duration) -> StoreFut<'a, u64> {
        self.disk.remove_partial(older_than)
    }
}

impl PeerCallHandler for ReplicatedBlobs {
    fn answer(self: Arc<Self>, request: Bytes) -> StoreFut<'static, Bytes> {
        Box::pin(async move {
            match Request::decode(&request) {
                Some(Request::Read(name, range)) => self.read_block(&name, range).await,
                Some(Request::Fetch(name, size)) => {
                    self.fetch(&name, size).await.map(|()| Bytes::new())
                }
                Some(Request::Has(blobs)) => {
                    let found = self.disk.has(blobs).await?;
                    Ok(found.into_iter().map(u8::from).collect::<Bytes>())
                }
                None => Err(StoreError::Unavailable(
                    "invalid request for an upload".to_owned(),
                )),
            }
        })
    }
}

#[cfg(test)]
mod tests;
