//! The uploads of a node that leaves its cluster or is removed (delivery: handover). Any node can
//! run these steps. The caller ensures that only one node departs at a time.

use std::fmt;

use cluster::NodeId;

use super::{ReplicatedBlobs, UploadPages};
use crate::{BlobName, Store, StoreError};

/// The number of files that a message names. The log names all.
const MAX_NAMED: usize = 20;

/// The reason why the remaining nodes may lack uploads.
#[derive(Debug, PartialEq, Eq)]
pub enum UploadHandoverError {
    /// The list of uploads could not be read.
    Store(StoreError),
    /// This node did not respond, or failed to store a copy.
    Node(NodeId, StoreError),
}

/// The files that a cluster loses with a node.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FileList {
    count: usize,
    bytes: u64,
    first_names: Vec<String>,
}

impl ReplicatedBlobs {
    /// Copies every upload to each of the `remaining` nodes, except for those that are lost
    /// already. After an error, the next call copies only what is still missing.
    pub async fn hand_over(
        &self,
        store: &dyn Store,
        departing: NodeId,
        remaining: &[NodeId],
    ) -> Result<(), UploadHandoverError> {
        use UploadHandoverError::Node;
        let mut pages = UploadPages::default();
        while let Some(blobs) = pages
            .next_page(store)
            .await
            .map_err(UploadHandoverError::Store)?
        {
            for &node in remaining {
                let lacking = self.lacking(node, &blobs).await;
                for (name, size) in lacking.map_err(|error| Node(node, error))? {
                    if self.copy_to(node, &name, size).await.is_ok() {
                        continue;
                    }
                    let has = self.has_one(departing, &name, size).await;
                    // The departing node may still have the blob among the files that it set aside.
                    if has.map_err(|error| Node(departing, error))?
                        || self.copy_to(departing, &name, size).await.is_ok()
                    {
                        let copied = self.copy_to(node, &name, size).await;
                        copied.map_err(|error| Node(node, error))?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Adds to `lost` the uploads that none of the `remaining` nodes reports, unless the departing
    /// node reports that it lacks them too. Copies nothing.
    pub async fn list_loss(
        &self,
        store: &dyn Store,
        departing: NodeId,
        remaining: &[NodeId],
        lost: &mut FileList,
    ) -> Result<(), StoreError> {
        let mut responding = remaining.to_vec();
        responding.sort_by_key(|node| *node != self.own);
        if departing == self.own || self.calls.peers().contains(&departing) {
            responding.push(departing);
        }
        let mut pages = UploadPages::default();
        while let Some(mut blobs) = pages.next_page(store).await? {
            for node in std::mem::take(&mut responding) {
                let Ok(lacking) = self.lacking(node, &blobs).await else {
                    continue;
                };
                responding.push(node);
                if node == departing {
                    blobs.retain(|blob| !lacking.contains(blob));
                } else {
                    blobs = lacking;
                }
            }
            for (name, size) in &blobs {
                lost.record(name, *size);
            }
        }
        Ok(())
    }
}

impl FileList {
    /// Adds a file of `size` bytes, and logs it.
    pub fn record(&mut self, name: &BlobName, size: u64) {
        tracing::info!(%name, size, "found no copy of a file on the remaining nodes");
        self.count += 1;
        self.bytes += size;
        if self.first_names.len() < MAX_NAMED {
            self.first_names.push(name.file().to_owned());
        }
    }

    /// Returns true if the list has no file.
    pub fn is_empty(&self) -> bool {
        self.count == 0
    }
}

impl fmt::Display for FileList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (count, bytes) = (self.count, self.bytes);
        let files = if count == 1 { "file" } else { "files" };
        let names = self.first_names.join(", ");
        let rest = if count > MAX_NAMED {
            "; the server's log names the rest"
        } else {
            ""
        };
        write!(f, "{count} {files} of {bytes} bytes ({names}{rest})")
    }
}
