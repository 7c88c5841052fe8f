//! Fetches a copy from another node, and replaces this node's file with it.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use futures_util::{StreamExt, stream};
use meerkat_base::task::job;
use meerkat_storage::replica::{CopyStage, PeerService, ReplicaParts};
use meerkat_storage::{Store, StoreError};
use sha2::{Digest, Sha256};
use tokio::fs::{self, File};
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, sleep, timeout};
use xmpp_core::backoff::Backoff;

use super::{BLOCK_BYTES, CopyOffer, CopyRequest, codec_error, file_error, incoming_path};
use crate::replicated::{QUORUM_TIMEOUT, ReplicatedStore, since_epoch};
use crate::sqlite::{Sqlite, backup, suffixed};

const CALL_TIMEOUT: Duration = Duration::from_secs(20);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The time that a source gets to write its copy.
const PREPARE_TIMEOUT: Duration = Duration::from_hours(1);
/// The number of attempts for one block, so that a broken connection does not restart the copy.
const BLOCK_ATTEMPTS: u32 = 5;
/// The number of blocks that are requested at a time. With one, a round trip of 150 ms would limit
/// a copy to 7 MB/s.
const CONCURRENT_BLOCKS: usize = 4;
const RETRY: Backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(5));

impl ReplicatedStore {
    /// Replaces the file, however long that takes. A damaged file is kept under another name.
    pub(in crate::replicated) async fn replace_file(
        &self,
        cluster: &ReplicaParts,
        is_damaged: bool,
    ) {
        self.status.lock().is_copying = true;
        self.position.send_replace(0);
        let mut backoff = RETRY;
        while let Err(error) = self.copy_from_any(cluster, is_damaged).await {
            let _ = fs::remove_file(incoming_path(&self.options)).await;
            if backoff.peek() >= RETRY.limit() / 4 {
                let reason = Some(error.reason());
                if std::mem::replace(&mut self.status.lock().error, reason.clone()) != reason {
                    job::record_error(&error);
                    tracing::warn!(%error, "failed to fetch a copy of the database, retrying");
                }
            }
            sleep(backoff.next_delay()).await;
        }
        self.record_copy();
    }

    /// Makes one attempt to replace a damaged file that is still usable.
    pub(in crate::replicated) async fn try_replace_file(&self, cluster: &ReplicaParts) {
        self.status.lock().is_copying = true;
        self.position.send_replace(0);
        match self.copy_from_any(cluster, true).await {
            Ok(()) => self.record_copy(),
            Err(error) => {
                let _ = fs::remove_file(incoming_path(&self.options)).await;
                job::record_error(&error);
                tracing::warn!(%error, "failed to fetch a copy of the database, keeping the damaged one");
                self.status.lock().is_copying = false;
            }
        }
    }

    fn record_copy(&self) {
        self.proposals.forget_awaited();
        let mut status = self.status.lock();
        (status.is_copying, status.error) = (false, None);
        status.copies += 1;
    }

    async fn copy_from_any(
        &self,
        cluster: &ReplicaParts,
        is_damaged: bool,
    ) -> Result<(), StoreError> {
        // The log must continue from the copy, so let it catch up first, perhaps by a snapshot.
        let index = timeout(QUORUM_TIMEOUT, self.read_index()).await;
        let index = index.ok().flatten().unwrap_or_default();
        let mut result = Err(StoreError::Unavailable(format!(
            "no other node is up to provide a copy of {}: start one, or restore a backup (`meerkatctl db restore`)",
            self.options.path.display()
        )));
        if cluster.log.committed() < index {
            let caught_up = async {
                while cluster.log.committed() < index {
                    sleep(POLL_INTERVAL).await;
                }
            };
            let _ = timeout(CALL_TIMEOUT, caught_up).await;
        }
        let position = cluster.log.committed();
        for source in cluster.calls.peers() {
            let begun = Instant::now();
            result = async {
                let bytes = self.download(cluster, source, position).await?;
                self.install(is_damaged).await?;
                let millis = begun.elapsed().as_millis() as u64;
                tracing::info!(
                    from = source.0,
                    bytes,
                    millis,
                    "installed a copy of the database"
                );
                Ok(())
            }
            .await;
            self.status.lock().copy_stage = None;
            if result.is_ok() {
                break;
            }
        }
        result
    }

    /// Writes a verified copy to the incoming path, and returns its size.
    async fn download(
        &self,
        cluster: &ReplicaParts,
        source: NodeId,
        position: u64,
    ) -> Result<u64, StoreError> {
        self.status.lock().copy_stage = Some(CopyStage::Preparing);
        let offered = timeout(PREPARE_TIMEOUT, until_offered(cluster, source, position)).await;
        let offer = offered.map_err(|_| failed("was not written in time"))??;
        let path = incoming_path(&self.options);
        let error = |error: std::io::Error| file_error(&path, &error);
        let mut private = File::options();
        private.write(true).create(true).truncate(true).mode(0o600);
        let mut file = private.open(&path).await.map_err(error)?;
        let (mut hash, mut offset) = (Sha256::new(), 0);
        let mut blocks = stream::iter((0..offer.bytes).step_by(BLOCK_BYTES))
            .map(|offset| read_block(cluster, source, offer, offset))
            .buffered(CONCURRENT_BLOCKS);
        while offset < offer.bytes {
            self.status.lock().copy_stage = Some(CopyStage::Receiving(offset * 100 / offer.bytes));
            let block = blocks.next().await.ok_or_else(|| failed("ended early"))??;
            hash.update(&block);
            file.write_all(&block).await.map_err(error)?;
            offset += block.len() as u64;
            // One large sync at the end would delay the Raft log's.
            if offset % backup::SYNC_BYTES == 0 {
                file.flush().await.map_err(error)?;
                file.sync_data().await.map_err(error)?;
            }
        }
        self.status.lock().copy_stage = Some(CopyStage::Installing);
        file.flush().await.map_err(error)?;
        file.sync_all().await.map_err(error)?;
        if <[u8; 32]>::from(hash.finalize()) != offer.sum {
            return Err(failed("has the wrong checksum"));
        }
        let copy = crate::sqlite::Options::new(&path);
        backup::validate(&copy).await?;
        Ok(offer.bytes)
    }

    async fn install(&self, is_damaged: bool) -> Result<(), StoreError> {
        let path = &self.options.path;
        if is_damaged && path.exists() {
            let kept = self.move_file_aside("damaged").await?;
            tracing::warn!(path = %kept.display(), "kept the damaged database file");
        }
        self.close_file().await;
        // The old file goes first, because it is not valid without its WAL.
        for suffix in ["", "-wal", "-shm"] {
            let old = suffixed(path, suffix);
            ignore_missing(fs::remove_file(&old).await, &old)?;
        }
        sync_directory(path).await?;
        let renamed = fs::rename(incoming_path(&self.options), path).await;
        renamed.map_err(|error| file_error(path, &error))?;
        sync_directory(path).await?;
        self.reopen_file().await
    }

    /// Closes the file and renames it, with its WAL. Returns the new path.
    pub(in crate::replicated) async fn move_file_aside(
        &self,
        label: &str,
    ) -> Result<PathBuf, StoreError> {
        self.close_file().await;
        let path = &self.options.path;
        let kept = suffixed(path, &format!(".{label}-{}", since_epoch().as_millis()));
        for suffix in ["", "-wal", "-shm"] {
            let old = suffixed(path, suffix);
            ignore_missing(fs::rename(&old, suffixed(&kept, suffix)).await, &old)?;
        }
        Ok(kept)
    }

    pub(in crate::replicated) async fn reopen_file(&self) -> Result<(), StoreError> {
        let file = Sqlite::open(self.options.clone()).await?;
        self.file.store(Some(Arc::new(file)));
        Ok(())
    }

    pub(in crate::replicated) async fn close_file(&self) {
        self.scans.cancel();
        if let Some(file) = self.file.swap(None) {
            file.close().await;
        }
    }
}

async fn until_offered(
    cluster: &ReplicaParts,
    source: NodeId,
    position: u64,
) -> Result<CopyOffer, StoreError> {
    loop {
        let response = call(cluster, source, &CopyRequest::Prepare { position }).await?;
        if let Some(offer) = postcard::from_bytes(&response).map_err(codec_error)? {
            return Ok(offer);
        }
        // A node that is isolated from the quorum never reaches the position.
        if !cluster.calls.peers().contains(&source) {
            return Err(failed("was not written before its node went down"));
        }
        sleep(POLL_INTERVAL).await;
    }
}

async fn read_block(
    cluster: &ReplicaParts,
    source: NodeId,
    offer: CopyOffer,
    offset: u64,
) -> Result<Bytes, StoreError> {
    let sum = offer.sum;
    let mut attempt = 1;
    loop {
        match call(cluster, source, &CopyRequest::Read { sum, offset }).await {
            Ok(block) if block.is_empty() => return Err(failed("ended early")),
            Err(error) if is_replaceable(cluster, source) => return Err(error),
            Err(_) if attempt < BLOCK_ATTEMPTS => sleep(RETRY.delay_after(attempt + 1)).await,
            block => return block,
        }
        attempt += 1;
    }
}

/// Returns whether the source is down, while another node is up.
fn is_replaceable(cluster: &ReplicaParts, source: NodeId) -> bool {
    let peers = cluster.calls.peers();
    !peers.is_empty() && !peers.contains(&source)
}

async fn call(
    cluster: &ReplicaParts,
    source: NodeId,
    request: &CopyRequest,
) -> Result<Bytes, StoreError> {
    let request = postcard::to_vec(request).map_err(codec_error)?;
    let service = PeerService::DatabaseCopy;
    let calls = &cluster.calls;
    calls
        .call(source, service, request.into(), CALL_TIMEOUT)
        .await
}

async fn sync_directory(of: &Path) -> Result<(), StoreError> {
    let parent = of.parent().filter(|parent| !parent.as_os_str().is_empty());
    let directory = parent.unwrap_or(Path::new("."));
    let synced = async { File::open(directory).await?.sync_all().await };
    synced.await.map_err(|error| file_error(directory, &error))
}

fn ignore_missing(result: std::io::Result<()>, path: &Path) -> Result<(), StoreError> {
    match result {
        Err(error) if error.kind() != ErrorKind::NotFound => Err(file_error(path, &error)),
        _ => Ok(()),
    }
}

fn failed(problem: &str) -> StoreError {
    StoreError::Unavailable(format!("the copy of the database {problem}"))
}
