//! Serves Raft RPCs from other nodes.

use std::io::{self, Write};

use openraft::raft::TransferLeaderRequest;
use parking_lot::Mutex;

use super::message::{Answer, Piece, Request};
use super::node::Raft;
use super::snapshots::{SnapshotStore, SnapshotWriter};
use super::{Types, Vote};
use crate::NodeId;

/// Receives snapshots, one at a time. A new transfer replaces the one in progress.
pub struct Incoming {
    snapshots: SnapshotStore,
    partial: Mutex<Option<PartialSnapshot>>,
}

struct PartialSnapshot {
    from: NodeId,
    transfer: u64,
    next: u64,
    bytes: SnapshotWriter,
}

impl Incoming {
    pub fn new(place: SnapshotStore) -> Incoming {
        Incoming {
            snapshots: place,
            partial: Mutex::default(),
        }
    }

    /// Stores a chunk. Returns the complete snapshot after the last chunk, and `None` if more are
    /// needed or the chunk is out of sequence.
    fn write_chunk(&self, from: NodeId, piece: &Piece) -> io::Result<Option<PartialSnapshot>> {
        let mut growing = self.partial.lock();
        let mut part = match growing.take() {
            before if piece.offset == 0 => {
                before.into_iter().for_each(|before| before.bytes.discard());
                // Use a distinct file name, because the previous snapshot may still be being
                // installed.
                let bytes = self
                    .snapshots
                    .begin(&format!("snapshot.{}.{}", from.0, piece.transfer))?;
                PartialSnapshot {
                    from,
                    transfer: piece.transfer,
                    next: 0,
                    bytes,
                }
            }
            Some(part)
                if (part.from, part.transfer, part.next)
                    == (from, piece.transfer, piece.offset) =>
            {
                part
            }
            // A late chunk of another transfer must not disturb the current one.
            other => {
                *growing = other;
                return Ok(None);
            }
        };
        part.bytes.write_all(&piece.bytes)?;
        part.next += piece.bytes.len() as u64;
        if piece.is_last {
            return Ok(Some(part));
        }
        *growing = Some(part);
        Ok(None)
    }

    fn has_accepted(&self, from: NodeId, piece: &Piece) -> bool {
        let after = piece.offset + piece.bytes.len() as u64;
        let growing = self.partial.lock();
        growing.as_ref().is_some_and(|part| {
            (part.from, part.transfer, part.next) == (from, piece.transfer, after)
        })
    }
}

pub async fn serve(raft: &Raft, incoming: &Incoming, from: NodeId, request: Request) -> Answer {
    match request {
        Request::Append(append) => raft
            .append_entries(append)
            .await
            .map_or(Answer::Failed, Answer::Append),
        Request::Vote(vote) => raft.vote(vote).await.map_or(Answer::Failed, Answer::Vote),
        Request::PreVote(vote) => raft
            .pre_vote(vote)
            .await
            .map_or(Answer::Failed, Answer::Vote),
        Request::Snapshot(piece) => handle_chunk(raft, incoming, from, piece).await,
        Request::TransferLeader(transfer) => transfer_leader(raft, transfer).await,
    }
}

async fn handle_chunk(raft: &Raft, incoming: &Incoming, from: NodeId, piece: Piece) -> Answer {
    match incoming.write_chunk(from, &piece) {
        Ok(Some(whole)) => match install(raft, piece.vote, whole.bytes).await {
            Ok(vote) => Answer::Installed(vote),
            Err(error) => {
                tracing::error!(%error, "failed to install a snapshot from another node");
                Answer::Failed
            }
        },
        Ok(None) if incoming.has_accepted(from, &piece) => Answer::More,
        Ok(None) => Answer::Again,
        Err(error) => {
            tracing::error!(%error, "failed to write a snapshot from another node");
            Answer::Failed
        }
    }
}

async fn install(raft: &Raft, vote: Vote, growing: SnapshotWriter) -> io::Result<Vote> {
    let snapshot = growing.finish()?.into_snapshot()?;
    let answer = raft
        .install_full_snapshot(vote, snapshot)
        .await
        .map_err(io::Error::other)?;
    Ok(answer.vote)
}

async fn transfer_leader(raft: &Raft, transfer: TransferLeaderRequest<Types>) -> Answer {
    match raft.handle_transfer_leader(transfer).await {
        Ok(Ok(())) => Answer::Transferred,
        _ => Answer::Failed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A new leader may start a transfer while the previous leader's snapshot is being installed.
    #[test]
    fn two_transfers_do_not_disturb_each_other() {
        let folder = tempfile::TempDir::new().expect("a temporary directory");
        let incoming = Incoming::new(SnapshotStore::Folder(folder.path().to_owned()));
        let piece = |transfer, bytes: &'static [u8], is_last| Piece {
            vote: Vote::new(1, 1),
            transfer,
            offset: 0,
            bytes: bytes.into(),
            is_last,
        };
        let first = incoming
            .write_chunk(NodeId(1), &piece(1, b"the first", true))
            .expect("written")
            .expect("whole");
        assert!(
            incoming
                .write_chunk(NodeId(2), &piece(1, b"the sec", false))
                .expect("written")
                .is_none()
        );
        let first = first.bytes.finish().expect("on the disk");
        assert_eq!(first.read_at(0, 100).expect("reads"), "the first");
        // A retry starts a new transfer from the beginning.
        let second = incoming
            .write_chunk(NodeId(2), &piece(2, b"the second", true))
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
