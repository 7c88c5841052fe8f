//! Has other nodes copy blobs: one node before an upload is acknowledged, and the rest afterwards.

use std::time::Duration;

use cluster::NodeId;
use tokio::time::timeout;

use super::ReplicatedBlobs;
use super::hedging::{PATIENCE, ask_any};
use super::wire::{BLOCK_BYTES, FOUND, Request};
use crate::replica::PeerService::Uploads;
use crate::{BlobName, StoreError};

/// The time that another node has to copy a blob, plus one second for each block.
const COPY_TIMEOUT: Duration = Duration::from_secs(15);
/// The same for the time after which a further node is asked. Both then share this node's link.
const COPY_PATIENCE: Duration = Duration::from_secs(2);
/// The time in which an upload's second copy must be found. Otherwise it gets another.
const CONFIRM_TIMEOUT: Duration = Duration::from_secs(2);
/// The time that another node has to report which blobs it has.
const QUERY_TIMEOUT: Duration = Duration::from_secs(10);

impl ReplicatedBlobs {
    /// Completes an upload whose row has been written, and queues its remaining copies.
    ///
    /// A handover does not see a blob without a row, so the node that took the second copy may
    /// have left with it (delivery: handover).
    pub async fn confirm(&self, name: &BlobName, size: u64) -> Result<(), StoreError> {
        let _ = self.new_blobs.try_send((name.clone(), size));
        let has = |node| async move { Ok(self.has_one(node, name, size).await?.then_some(())) };
        let found = timeout(CONFIRM_TIMEOUT, ask_any(self.calls.peers(), PATIENCE, has));
        if let Ok(Ok(Some(_))) = found.await {
            return Ok(());
        }
        self.replicate(name, size).await
    }

    /// Has one other node copy a blob. Succeeds without a copy only if no other node is up.
    pub(super) async fn replicate(&self, name: &BlobName, size: u64) -> Result<(), StoreError> {
        let permit = self.copies.acquire().await;
        let _permit = permit.map_err(|_| StoreError::closed())?;
        match self.copy_to_any(name, size).await {
            Err(error) if !self.calls.peers().is_empty() => Err(StoreError::Unavailable(format!(
                "failed to copy the upload {name} to a second node: {}",
                error.reason()
            ))),
            _ => Ok(()),
        }
    }

    /// A large copy takes too long to show whether its node is silent, so a query precedes it.
    async fn copy_to_any(&self, name: &BlobName, size: u64) -> Result<(), StoreError> {
        let mut nodes = self.calls.peers();
        let has = |node| async move { self.has_one(node, name, size).await.map(Some) };
        let Some((responding, false)) = ask_any(nodes.clone(), PATIENCE, has).await? else {
            return Ok(());
        };
        nodes.sort_by_key(|node| *node != responding);
        let patience = COPY_PATIENCE + Duration::from_secs(size / BLOCK_BYTES);
        let copy = |node| async move { self.copy_to(node, name, size).await.map(Some) };
        ask_any(nodes, patience, copy).await.map(drop)
    }

    /// Copies each new blob to the nodes that lack it. A node's own pass makes up for a failure.
    pub(super) async fn distribute_new_blobs(&self) {
        let receiver = self.new_blobs_receiver.lock().take();
        let Some(mut receiver) = receiver else { return };
        while let Some((name, size)) = receiver.recv().await {
            for node in self.calls.peers() {
                if self.has_one(node, &name, size).await == Ok(false)
                    && let Err(error) = self.copy_to(node, &name, size).await
                {
                    tracing::debug!(%name, node = node.0, %error, "failed to copy an upload");
                }
            }
        }
    }

    /// Has a node, which may be this one, fetch a blob from wherever it finds it.
    pub(super) async fn copy_to(
        &self,
        node: NodeId,
        name: &BlobName,
        size: u64,
    ) -> Result<(), StoreError> {
        if node == self.own {
            return self.fetch(name, size).await;
        }
        let request = Request::Fetch(name.clone(), size).encode();
        let limit = COPY_TIMEOUT + Duration::from_secs(size / BLOCK_BYTES);
        self.calls
            .call(node, Uploads, request, limit)
            .await
            .map(drop)
    }

    pub(super) async fn has_one(
        &self,
        node: NodeId,
        name: &BlobName,
        size: u64,
    ) -> Result<bool, StoreError> {
        let lacking = self.lacking(node, &[(name.clone(), size)]).await?;
        Ok(lacking.is_empty())
    }

    /// Returns those of `blobs` that a node lacks, which may be this one.
    pub(super) async fn lacking(
        &self,
        node: NodeId,
        blobs: &[(BlobName, u64)],
    ) -> Result<Vec<(BlobName, u64)>, StoreError> {
        if blobs.is_empty() {
            return Ok(Vec::new());
        }
        let found = if node == self.own {
            self.disk.has(blobs.to_vec()).await?
        } else {
            let request = Request::Has(blobs.to_vec()).encode();
            let found = self.calls.call(node, Uploads, request, QUERY_TIMEOUT);
            found.await?.iter().map(|byte| *byte == FOUND).collect()
        };
        let mut found = found.into_iter();
        let mut lacking = blobs.to_vec();
        lacking.retain(|_| found.next() != Some(true));
        Ok(lacking)
    }
}
