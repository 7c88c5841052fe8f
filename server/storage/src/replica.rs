//! A store of which every cluster node has a complete copy, kept equal through the Raft log.
//!
//! A shared database exists before its cluster does. A replica instead needs the cluster to work,
//! so the server controls its life cycle through [`Replica`].

use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use cluster::{LogMark, NodeId, RecordLog, StoredLog};
use meerkat_base::future::Fut;
use meerkat_base::time::Millis;

use crate::StoreFut;
use crate::comparison::{Comparison, ScanSpeed};

/// The collection of shared items in which each node records its Raft log position, by its id.
pub const LOG_POSITIONS: &str = "cluster log";

/// The life cycle of this node's copy of a replicated store.
pub trait Replica: Send + Sync {
    /// Returns the current state. Reads local memory only.
    fn status(&self) -> ReplicaStatus;
    /// Returns the requests to other nodes, or `None` before [`Replica::start`].
    fn calls(&self) -> Option<Arc<dyn PeerCalls>>;
    /// Returns whether another node's copy has reached `position`. Fails if it is not usable.
    fn has_applied(&self, node: NodeId, position: u64) -> StoreFut<'_, bool>;
    /// Returns what the database file holds.
    fn content(&self) -> StoreFut<'_, ReplicaContent>;
    /// Returns whether the cluster has ever had user data. Only `false` needs a quorum.
    fn has_user_data(&self) -> StoreFut<'_, bool>;
    /// Returns a shared item without waiting for a quorum. The value may be outdated.
    fn local_shared_item<'a>(
        &'a self,
        collection: &'a str,
        key: &'a str,
    ) -> StoreFut<'a, Option<Bytes>>;
    /// Makes the file, with all its data, the first copy of a new cluster. Returns this node's id.
    fn create_cluster<'a>(
        &'a self,
        identity: &'a str,
        name: &'a str,
        address: &'a str,
    ) -> StoreFut<'a, NodeId>;
    /// Renames the file, so that this node fetches a copy. Returns the new path.
    fn set_aside(&self) -> StoreFut<'_, PathBuf>;
    /// Returns how far the file has followed its cluster, if it is a copy. Reads local memory only.
    fn progress(&self) -> Option<FileProgress>;
    /// Applies the rest of a stopped node's log. Returns `false` if the log is damaged, or does not
    /// continue the file.
    fn apply_stored_log<'a>(&'a self, log: &'a StoredLog) -> StoreFut<'a, bool>;
    /// Gives the file's cluster a new identity and an empty log, and makes this node its only member.
    /// Returns the node's new id.
    fn recreate_cluster<'a>(
        &'a self,
        identity: &'a str,
        name: &'a str,
        address: &'a str,
    ) -> StoreFut<'a, NodeId>;
    /// Starts applying the log and proposing writes.
    fn start(&self, parts: ReplicaParts);
    /// Waits until the file has caught up with the cluster, and writes are possible.
    fn until_ready(&self) -> Fut<'_, ()>;
    /// Makes reads linearizable. Until this call they need no quorum, so that a server without one
    /// can start and answer its operator.
    fn end_startup(&self);
    /// Compares the copies of all members at a log position after all earlier commits, and stores
    /// the result. Fails if this node cannot write. A difference stops no node.
    fn compare_copies(&self, speed: ScanSpeed) -> StoreFut<'_, Comparison>;
    /// Returns the last result that any member has stored, without waiting for a quorum.
    fn last_comparison(&self) -> StoreFut<'_, Option<Comparison>>;
}

/// The arguments of [`Replica::start`].
pub struct ReplicaParts {
    /// This node's id.
    pub node: NodeId,
    /// The identity of the cluster. A file of any other cluster is never used.
    pub identity: String,
    /// The log that carries the writes.
    pub log: RecordLog,
    /// The requests to other nodes.
    pub calls: Arc<dyn PeerCalls>,
}

/// The place of a copy in the history of its cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FileProgress {
    /// The identity of the cluster.
    pub identity: String,
    /// When an operator last re-created the cluster, or 0.
    pub recreated: Millis,
    /// The last log entry that the file reflects.
    pub applied: LogMark,
    /// The latest time of any applied write.
    pub written: Millis,
}

/// The contents of a node's database file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReplicaContent {
    /// No user data.
    Empty,
    /// The data of a standalone server, or of a restored backup.
    Standalone,
    /// A copy of the database of the cluster with this identity.
    Cluster(String),
    /// The file is corrupt, with this description.
    Damaged(String),
}

/// The state of this node's copy, for metrics and diagnostics.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ReplicaStatus {
    /// The index of the last log entry that the file reflects.
    pub position: u64,
    /// The index of the last log entry that this node knows to be committed.
    pub committed: u64,
    /// Whether the node is fetching a copy of the database, or waiting for one.
    pub is_copying: bool,
    /// The stage of the current attempt to fetch a copy; `None` between attempts.
    pub copy_stage: Option<CopyStage>,
    /// The number of copies that this process has installed.
    pub copies: u64,
    /// The reason why entries cannot be applied at the moment.
    pub error: Option<String>,
    /// Describes how the file differs from the cluster's data. The node must then stop serving.
    pub divergence: Option<String>,
}

/// The stage of an attempt to fetch a copy of the database.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CopyStage {
    /// The source is writing the copy.
    Preparing,
    /// This percentage has been received.
    Receiving(u64),
    /// The copy is being verified and installed.
    Installing,
}

/// The receivers of requests between nodes. The discriminants are sent on the wire.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[repr(u8)]
pub enum PeerService {
    /// Admission of new nodes.
    Membership = b'M',
    /// Copies of the database file.
    DatabaseCopy = b'C',
    /// Digests of the database's tables.
    Digests = b'D',
    /// Copies of uploaded files.
    Uploads = b'U',
}

/// Requests to the other members. They use their own connections, so that large transfers delay
/// neither Raft nor stanzas. A request or a response may have up to 4 MiB.
pub trait PeerCalls: Send + Sync {
    /// Returns the other members that are up. The leader comes last, except for members whose
    /// link has fallen silent.
    fn peers(&self) -> Vec<NodeId>;
    /// Returns whether a member is known to have another history than this node.
    fn has_diverged(&self, _node: NodeId) -> bool {
        false
    }
    /// Sends a request. Fails with `Unavailable` on a timeout, or with the handler's description if
    /// it fails.
    fn call(
        &self,
        node: NodeId,
        service: PeerService,
        request: Bytes,
        limit: Duration,
    ) -> StoreFut<'_, Bytes>;
    /// Sets the handler of a service. Requests fail while it has none.
    fn serve(&self, service: PeerService, handler: Weak<dyn PeerCallHandler>);
}

/// The receiving side of a [`PeerService`].
pub trait PeerCallHandler: Send + Sync {
    /// Returns the response to an authenticated node's request.
    fn answer(self: Arc<Self>, request: Bytes) -> StoreFut<'static, Bytes>;
}
