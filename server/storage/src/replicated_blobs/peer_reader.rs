//! Reads a blob from other nodes, one block at a time.

use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use futures_util::{StreamExt, stream};

use super::hedging::{PATIENCE, ask_any};
use super::wire::{BLOCK_BYTES, FOUND, Request};
use crate::replica::{PeerCalls, PeerService};
use crate::{BlobName, Content, StoreError};

/// The time that a node has to return one block.
const BLOCK_TIMEOUT: Duration = Duration::from_secs(10);
/// The time after which another node is asked too, once a node has returned a block.
const SOURCE_PATIENCE: Duration = Duration::from_secs(3);

/// A read in progress. If its source fails, it continues with another node that has the blob.
pub(super) struct PeerReader {
    calls: Arc<dyn PeerCalls>,
    name: BlobName,
    /// The bytes that remain to be read.
    range: Range<u64>,
    /// The node that returned the last block, and is asked first for the next.
    source: Option<NodeId>,
}

impl PeerReader {
    pub(super) fn new(calls: Arc<dyn PeerCalls>, name: BlobName, range: Range<u64>) -> PeerReader {
        PeerReader {
            calls,
            name,
            range,
            source: None,
        }
    }

    /// Reads the first block and returns the whole range as a stream, or `None` if every node that
    /// is up lacks the blob.
    pub(super) async fn open(mut self) -> Result<Option<Content>, StoreError> {
        let Some(first) = self.read_block().await? else {
            return Ok(None);
        };
        let first = stream::iter([Ok::<Bytes, io::Error>(first)]);
        let rest = stream::try_unfold(self, PeerReader::advance);
        let content: Content = Box::pin(first.chain(rest));
        Ok(Some(content))
    }

    async fn advance(mut self) -> io::Result<Option<(Bytes, PeerReader)>> {
        if self.range.is_empty() {
            return Ok(None);
        }
        let block = self.read_block().await;
        match block {
            Ok(Some(block)) => Ok(Some((block, self))),
            Ok(None) => Err(io::ErrorKind::NotFound.into()),
            Err(error) => Err(io::Error::other(error.reason())),
        }
    }

    async fn read_block(&mut self) -> Result<Option<Bytes>, StoreError> {
        let start = self.range.start;
        let length = self.range.end.saturating_sub(start).min(BLOCK_BYTES);
        let request = Request::Read(self.name.clone(), start..start + length).encode();
        let mut nodes = self.calls.peers();
        nodes.sort_by_key(|node| Some(*node) != self.source);
        let patience = self.source.map_or(PATIENCE, |_| SOURCE_PATIENCE);
        let (calls, request) = (&*self.calls, &request);
        let read = |node: NodeId| async move {
            let service = PeerService::Uploads;
            let bytes = calls.call(node, service, request.clone(), BLOCK_TIMEOUT);
            match bytes.await? {
                bytes if bytes.is_empty() => Ok(None),
                bytes if bytes.starts_with(&[FOUND]) && bytes.len() as u64 == length + 1 => {
                    Ok(Some(bytes.slice(1..)))
                }
                _ => Err(StoreError::Unavailable(format!(
                    "node {} sent an invalid block",
                    node.0
                ))),
            }
        };
        let found = ask_any(nodes, patience, read).await.map_err(|error| {
            StoreError::Unavailable(format!(
                "failed to read the upload {} from another node: {}",
                self.name,
                error.reason()
            ))
        })?;
        Ok(found.map(|(node, block)| {
            self.source = Some(node);
            self.range.start += length;
            block
        }))
    }
}
