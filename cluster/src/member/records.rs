//! The Raft log as a service for the application: it appends opaque records, and every node reads
//! the committed ones back in the same order. No bind waits for the reader.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use tokio::sync::watch;
use tokio::time::{Instant, timeout};

use super::Inner;
use crate::envelope::{LeaderReply, LeaderRequest};
use crate::raft::{LogMark, ReadError, RecordPage};
use crate::transport::TransportError;
use crate::{Fut, NodeId};

/// The maximum size of a record. An entry must fit into one frame of a link.
pub const RECORD_MAX_BYTES: usize = 12 << 20;
/// Timeout of one request to the leader.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(1);

/// A member's access to the records in its log. See
/// [`Member::start_with_records`](super::Member::start_with_records).
#[derive(Clone)]
pub struct RecordLog(pub(super) Arc<Inner>);

/// The reason why a record is not known to be committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum AppendError {
    /// No leader has accepted the record, so this attempt can never commit it.
    #[error("no leader is reachable")]
    NoLeader,
    /// The record may be in the log, and may still be committed.
    #[error("the leader did not confirm the record")]
    Unconfirmed,
}

/// The state of the application's reader, which limits purging.
pub(super) struct RecordReader {
    pub keep_bytes: u64,
    /// The entries up to this index are no longer needed on this node.
    pub released: AtomicU64,
    pub is_ready: watch::Sender<bool>,
    /// The highest index that another node has reported as committed.
    pub observed: AtomicU64,
}

impl RecordReader {
    pub fn new(keep_bytes: u64) -> RecordReader {
        RecordReader {
            keep_bytes,
            released: AtomicU64::new(0),
            is_ready: watch::Sender::new(false),
            observed: AtomicU64::new(0),
        }
    }
}

impl RecordLog {
    /// Makes one attempt to commit a record of at most [`RECORD_MAX_BYTES`]. A record that is sent
    /// again may be in the log twice, so its reader must recognize duplicates.
    pub fn append(&self, record: Bytes) -> Fut<'_, Result<(), AppendError>> {
        Box::pin(async move {
            match self.ask_leader(LeaderRequest::Append(record)).await? {
                LeaderReply::Done => Ok(()),
                LeaderReply::NotLeader(_) | LeaderReply::Removed => Err(AppendError::NoLeader),
                LeaderReply::RetryLater | LeaderReply::Index(_) | LeaderReply::Decision { .. } => {
                    Err(AppendError::Unconfirmed)
                }
            }
        })
    }

    /// Makes one attempt to learn an index at or after every entry committed before this call.
    pub fn read_index(&self) -> Fut<'_, Option<u64>> {
        Box::pin(self.ask_for_index(LeaderRequest::ReadIndex))
    }

    /// Like [`RecordLog::read_index`], but also covers the entries that the leader has accepted and
    /// not committed yet. The log may never reach the index if the leader changes.
    pub fn end_index(&self) -> Fut<'_, Option<u64>> {
        Box::pin(self.ask_for_index(LeaderRequest::EndIndex))
    }

    /// Returns the latest time at which this node has proposed a change of the session table that it
    /// has since applied. [`RecordLog::committed`] covers every entry that was committed by then.
    pub fn current_as_of(&self) -> Option<Instant> {
        *self.0.current_as_of.lock()
    }

    /// Returns the highest index that was passed to
    /// [`Cluster::observe_position`](crate::Cluster::observe_position).
    pub fn observed(&self) -> u64 {
        let reader = self.0.record_reader.as_ref();
        reader.map_or(0, |reader| reader.observed.load(Ordering::SeqCst))
    }

    /// Returns the version in which records are encoded, as [`Cluster::version`](crate::Cluster::version)
    /// does.
    pub fn version(&self) -> u8 {
        self.0.table.application_version()
    }

    /// Waits until this node knows that an entry after `index` is committed. A follower learns that
    /// of another node's record with the next entry or heartbeat, unless it asks for an index.
    pub fn until_committed_after(&self, index: u64) -> Fut<'_, u64> {
        Box::pin(self.0.log_observer.until_applied_after(index))
    }

    /// Waits until an entry after `after` is committed, and returns the next records.
    pub fn read(&self, after: u64) -> Fut<'_, Result<RecordPage, ReadError>> {
        Box::pin(async move {
            let last = self.0.log_observer.until_applied_after(after).await;
            self.0.raft.read_records(after, last).await
        })
    }

    /// Returns the index of the last entry that this node knows to be committed.
    pub fn committed(&self) -> u64 {
        self.0.log_observer.applied_index()
    }

    /// Returns the mark of an entry, which the application stores with the entry's effect.
    pub fn mark(&self, index: u64) -> Option<LogMark> {
        self.0.raft.guard.mark(index)
    }

    /// Returns whether this log has the committed entry with a stored mark, or `None` until it has
    /// caught up with that index.
    pub fn verify(&self, committed: LogMark) -> Option<bool> {
        self.0.raft.guard.verify(committed)
    }

    /// Returns this node's current view of the cluster.
    pub fn cluster_status(&self) -> super::ClusterStatus {
        super::status::status(&self.0)
    }

    /// Allows the entries up to `index` to be purged, because their effect is durable.
    pub fn release(&self, index: u64) {
        if let Some(reader) = &self.0.record_reader {
            reader.released.store(index, Ordering::Relaxed);
        }
    }

    /// Lets this node come up in the session table. Until then it has no sessions, and is not
    /// promoted to voter.
    pub fn mark_ready(&self) {
        if let Some(reader) = &self.0.record_reader {
            reader.is_ready.send_replace(true);
        }
    }

    /// Waits before a retry: until the leader may have changed, or `limit` has passed.
    pub fn wait_for_leader_change(&self, limit: Duration) -> Fut<'_, ()> {
        Box::pin(self.0.raft.wait_for_leader_change(limit))
    }

    async fn ask_for_index(&self, request: LeaderRequest) -> Option<u64> {
        match self.ask_leader(request).await {
            Ok(LeaderReply::Index(index)) => Some(index),
            _ => None,
        }
    }

    async fn ask_leader(&self, request: LeaderRequest) -> Result<LeaderReply, AppendError> {
        let inner = &self.0;
        let leader = inner.raft.leader().ok_or(AppendError::NoLeader)?;
        let asking = async {
            if leader == inner.id {
                return Ok(inner.handle_leader_request(inner.id, None, request).await);
            }
            let request = request.encode(inner.table.version());
            let reply = inner
                .raft
                .guard
                .ask_leader(leader, request, ATTEMPT_TIMEOUT);
            match reply.await {
                Ok(reply) => LeaderReply::decode(reply).map_err(|_| AppendError::Unconfirmed),
                Err(TransportError::Unreachable) => Err(AppendError::NoLeader),
                Err(TransportError::TimedOut) => Err(AppendError::Unconfirmed),
            }
        };
        let reply = timeout(ATTEMPT_TIMEOUT, asking).await;
        let reply = reply.unwrap_or(Err(AppendError::Unconfirmed))?;
        if reply == LeaderReply::Removed {
            inner.log_observer.mark_removed();
        }
        Ok(reply)
    }
}

impl Inner {
    /// Appends a record; runs on the leader.
    pub(super) async fn append_record(&self, from: NodeId, record: &[u8]) -> LeaderReply {
        // Without a quorum the entry would be in doubt. Refusing it gives its sender a clear error.
        let is_isolated = !self.raft.has_quorum(&self.settings);
        if self.record_reader.is_none() || record.len() > RECORD_MAX_BYTES || is_isolated {
            return LeaderReply::NotLeader(None);
        }
        let entry = crate::raft::records::to_entry(record);
        match self.propose_locally(from, entry).await {
            LeaderReply::Done => LeaderReply::Done,
            // An entry that this node drops after losing its leadership may survive on another.
            _ => LeaderReply::RetryLater,
        }
    }

    /// Waits until the application's reader, if there is one, has caught up.
    pub(super) async fn until_records_are_read(&self) {
        if let Some(reader) = &self.record_reader {
            // Cannot fail: `self` owns the sender.
            let _ = reader.is_ready.subscribe().wait_for(|ready| *ready).await;
        }
    }
}
