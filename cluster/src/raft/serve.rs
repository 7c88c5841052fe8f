//! Serves Raft RPCs from other nodes.

use std::io::{self, Write};
use std::sync::Arc;

use openraft::async_runtime::watch::WatchReceiver;
use openraft::raft::{AppendEntriesRequest, AppendError, TransferLeaderRequest, VoteRequest};
use parking_lot::Mutex;

use super::message::{AppendOutcome, Request, Response, SnapshotChunk};
use super::node::Raft;
use super::snapshots::{SnapshotStore, SnapshotWriter};
use super::{Snapshot, Types};
use crate::NodeId;

/// Receives snapshots, one at a time. A new transfer replaces the one in progress.
pub struct SnapshotReceiver {
    snapshots: SnapshotStore,
    partial: Mutex<Option<PartialSnapshot>>,
}

struct PartialSnapshot {
    from: NodeId,
    transfer: u64,
    next: u64,
    bytes: SnapshotWriter,
}

/// The outcome of receiving a chunk.
enum Progress {
    /// The snapshot is complete and on disk.
    Complete(Box<Snapshot>),
    Incomplete,
    OutOfSequence,
}

impl SnapshotReceiver {
    pub fn new(store: SnapshotStore) -> SnapshotReceiver {
        SnapshotReceiver {
            snapshots: store,
            partial: Mutex::default(),
        }
    }

    /// Stores a chunk, and syncs the snapshot after the last one. Blocks on the disk.
    fn receive(&self, from: NodeId, chunk: &SnapshotChunk) -> io::Result<Progress> {
        Ok(match self.write_chunk(from, chunk)? {
            Some(whole) => Progress::Complete(Box::new(whole.bytes.finish()?.into_snapshot()?)),
            None if self.has_accepted(from, chunk) => Progress::Incomplete,
            None => Progress::OutOfSequence,
        })
    }

    /// Stores a chunk. Returns the complete snapshot after the last chunk, and `None` if more are
    /// needed or the chunk is out of sequence.
    fn write_chunk(
        &self,
        from: NodeId,
        chunk: &SnapshotChunk,
    ) -> io::Result<Option<PartialSnapshot>> {
        let mut writer = self.partial.lock();
        let mut part = match writer.take() {
            before if chunk.offset == 0 => {
                before.into_iter().for_each(|before| before.bytes.discard());
                // Use a distinct file name, because the previous snapshot may still be being
                // installed.
                let bytes = self
                    .snapshots
                    .begin(&format!("snapshot.{}.{}", from.0, chunk.transfer))?;
                PartialSnapshot {
                    from,
                    transfer: chunk.transfer,
                    next: 0,
                    bytes,
                }
            }
            Some(part)
                if (part.from, part.transfer, part.next)
                    == (from, chunk.transfer, chunk.offset) =>
            {
                part
            }
            // A late chunk of another transfer must not disturb the current one.
            other => {
                *writer = other;
                return Ok(None);
            }
        };
        part.bytes.write_all(&chunk.bytes)?;
        part.next += chunk.bytes.len() as u64;
        if chunk.is_last {
            return Ok(Some(part));
        }
        *writer = Some(part);
        Ok(None)
    }

    fn has_accepted(&self, from: NodeId, chunk: &SnapshotChunk) -> bool {
        let after = chunk.offset + chunk.bytes.len() as u64;
        let writer = self.partial.lock();
        writer.as_ref().is_some_and(|part| {
            (part.from, part.transfer, part.next) == (from, chunk.transfer, after)
        })
    }
}

pub async fn serve(
    raft: &Raft,
    incoming: &Arc<SnapshotReceiver>,
    from: NodeId,
    request: Request,
) -> Response {
    match request {
        Request::Append(request) => append(raft, request).await,
        Request::Vote(candidacy) => {
            let own = raft.server_metrics().borrow_watched().vote;
            let answer = raft.vote(candidacy.for_voter(own)).await;
            answer.map_or(Response::Failed, Response::Vote)
        }
        Request::PreVote(candidacy) => raft
            .pre_vote(VoteRequest::new(candidacy.vote, candidacy.last_log_id))
            .await
            .map_or(Response::Failed, Response::Vote),
        Request::Snapshot(chunk) => handle_chunk(raft, incoming, from, chunk).await,
        Request::TransferLeader(transfer) => transfer_leader(raft, transfer).await,
    }
}

async fn append(raft: &Raft, request: AppendEntriesRequest<Types>) -> Response {
    let last = request.last_log_id();
    Response::Append(match raft.append_entries(request).await {
        Ok(Ok(accepted)) if accepted == last => AppendOutcome::Success,
        Ok(Ok(accepted)) => AppendOutcome::PartialSuccess(accepted),
        Ok(Err(AppendError::Conflict { .. })) => AppendOutcome::Conflict,
        Ok(Err(AppendError::HigherVote(vote))) => AppendOutcome::HigherVote(vote),
        Err(_) => return Response::Failed,
    })
}

async fn handle_chunk(
    raft: &Raft,
    incoming: &Arc<SnapshotReceiver>,
    from: NodeId,
    chunk: SnapshotChunk,
) -> Response {
    let vote = chunk.vote;
    let receiver = incoming.clone();
    let receive = move || receiver.receive(from, &chunk);
    match incoming.snapshots.offload(receive).await {
        Ok(Progress::Complete(snapshot)) => {
            match raft.install_full_snapshot(vote, *snapshot).await {
                Ok(answer) => Response::Installed(answer.vote),
                Err(error) => {
                    tracing::error!(%error, "failed to install a snapshot from another node");
                    Response::Failed
                }
            }
        }
        Ok(Progress::Incomplete) => Response::NextChunk,
        Ok(Progress::OutOfSequence) => Response::RestartTransfer,
        Err(error) => {
            tracing::error!(%error, "failed to write a snapshot from another node");
            Response::Failed
        }
    }
}

async fn transfer_leader(raft: &Raft, transfer: TransferLeaderRequest<Types>) -> Response {
    match raft.handle_transfer_leader(transfer).await {
        Ok(Ok(())) => Response::Transferred,
        _ => Response::Failed,
    }
}

#[cfg(test)]
mod tests {
    use super::super::Vote;
    use super::*;

    /// A new leader may start a transfer while the previous leader's snapshot is being installed.
    #[test]
    fn two_transfers_do_not_disturb_each_other() {
        let folder = tempfile::TempDir::new().expect("a temporary directory");
        let incoming = SnapshotReceiver::new(SnapshotStore::Folder(folder.path().to_owned()));
        let chunk = |transfer, bytes: &'static [u8], is_last| SnapshotChunk {
            vote: Vote::new(1, 1),
            transfer,
            offset: 0,
            bytes: bytes.into(),
            is_last,
        };
        let first = incoming
            .write_chunk(NodeId(1), &chunk(1, b"the first", true))
            .expect("written")
            .expect("whole");
        assert!(
            incoming
                .write_chunk(NodeId(2), &chunk(1, b"the sec", false))
                .expect("written")
                .is_none()
        );
        let first = first.bytes.finish().expect("on the disk");
        assert_eq!(first.read_at(0, 100).expect("reads"), "the first");
        // A retry starts a new transfer from the beginning.
        let second = incoming
            .write_chunk(NodeId(2), &chunk(2, b"the second", true))
            .expect("written")
            .expect("whole");
        assert_eq!(
            second
                .bytes
                .finish()
                .expect("on the disk")
                .read_at(0, 100)
                .expect("reads"),
            "the second"
        );
        assert_eq!(
            std::fs::read_dir(folder.path())
                .expect("a directory")
                .count(),
            2
        );
    }
}
