//! The errors of starting a cluster node and of cluster operations, with messages for the operator.

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;

use cluster::links::{LinksError, Reason};
use meerkat_config::NodeName;
use meerkat_net::tls::CertificateErrorKind;
use meerkat_storage::StoreError;

use super::cluster_directory::ClusterDirectory;
use super::departure::{HandoverError, Loss};
use super::plan::PlanError;

/// An error that prevents a node from starting.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The node is configured to join another, but cannot share its store.
    #[error(transparent)]
    UnsharedStore(#[from] UnsharedStore),
    /// The cluster directory and the database have different cluster identities.
    #[error(
        "{directory} belongs to a different cluster than the database: check \
         storage.postgres.url, or run `meerkatctl db forgetCluster` to join the database's \
         cluster as a new node"
    )]
    OtherCluster { directory: PathBuf },
    /// The node would join a cluster whose database replaces its own.
    #[error(
        "{name} cannot join {with}: it has its own accounts or other data in {file}, which the \
         cluster's database would replace; move that file away to join, or, to keep the data, \
         make this node the first node and empty the data directories of the others"
    )]
    OwnData {
        name: NodeName,
        with: String,
        file: PathBuf,
    },
    /// A member has rejected this node's credentials or address, or their versions do not fit.
    #[error("{name} cannot join {with}: {reason}; {}", .reason.check())]
    Rejected {
        name: NodeName,
        with: String,
        reason: Reason,
    },
    /// The node was removed before it had a copy of the database.
    #[error(
        "{0} was removed from the cluster before it had a copy of the database: make sure that no other node has \
         its name, run `meerkatctl db forgetCluster`, and start it again"
    )]
    RemovedWithoutCopy(NodeName),
    /// The node was refused, for this reason, before it had a copy of the database.
    #[error("{0}")]
    NotAdmitted(String),
    /// The node has given up its identity while it was starting, for this reason.
    #[error("{0}")]
    MustRestart(String),
    /// Raft has stopped before the node had a copy of the database.
    #[error("the Raft log in {0} failed: check that disk, and start the node again")]
    LogFailed(PathBuf),
    /// The log of a cluster's only member is corrupt.
    #[error(
        "the Raft log {file} is damaged ({reason}), and no other node has a copy: move that file \
         away to start from the database, which may lack the last two seconds before a power loss"
    )]
    DamagedLog { file: PathBuf, reason: String },
    /// A running node has this node's name.
    #[error(
        "another node named {name} is running at {address}: node names must be unique \
         (cluster.node, NODE_NAME), so give a clone a name of its own"
    )]
    DuplicateName { name: NodeName, address: String },
    /// The file with the cookie cannot be read.
    #[error(transparent)]
    CookieFile(#[from] CookieFileError),
    /// The cluster settings are invalid.
    #[error(transparent)]
    Plan(#[from] PlanError),
    /// The node's identity could not be read from the database.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The cluster directory cannot be read or written.
    #[error("failed to access {directory}: {source}")]
    Directory {
        directory: PathBuf,
        source: io::Error,
    },
    /// The CA certificate, the node certificate or the key cannot be used.
    #[error("cluster.{key}: {file} {source}")]
    Certificate {
        key: &'static str,
        file: PathBuf,
        source: CertificateErrorKind,
    },
    /// The links to other nodes could not be started.
    #[error("cluster.listen ({listen}): {source}")]
    Links {
        listen: SocketAddr,
        source: LinksError,
    },
    /// Raft could not be started, or its log or snapshot is unusable.
    #[error(transparent)]
    Raft(#[from] cluster::StartError),
    /// The Raft thread could not be spawned.
    #[error("failed to start the Raft thread: {0}")]
    SpawnThread(#[source] io::Error),
    /// The Raft thread exited while the node was starting.
    #[error("the Raft thread has exited")]
    ThreadExited,
    /// The node was to re-create the cluster, but its Raft log is empty.
    #[error(
        "{log} has no data to re-create the cluster from: remove {directory}, and join as a new \
         node"
    )]
    EmptyLog { log: PathBuf, directory: PathBuf },
}

impl OpenError {
    /// Returns true if the node cannot be a member of this cluster, and a restart will not change
    /// that.
    pub fn is_refusal(&self) -> bool {
        matches!(
            self,
            OpenError::UnsharedStore(_)
                | OpenError::OtherCluster { .. }
                | OpenError::OwnData { .. }
                | OpenError::Rejected { .. }
                | OpenError::NotAdmitted(_)
                | OpenError::RemovedWithoutCopy(_)
                | OpenError::DuplicateName { .. }
        )
    }

    /// Returns true if `meerkatctl db migrate --finish` removes the cause.
    pub fn is_unfinished_upgrade(&self) -> bool {
        matches!(
            self,
            OpenError::Rejected {
                reason: Reason::Unfinished,
                ..
            }
        )
    }

    pub(super) fn directory(directory: &ClusterDirectory, source: io::Error) -> OpenError {
        OpenError::Directory {
            directory: directory.path().into(),
            source,
        }
    }
}

/// The reason why an operator's cluster operation failed.
#[derive(Debug, thiserror::Error)]
pub enum ActionError {
    #[error("{0} is a single node, not a member of a cluster")]
    SingleNode(NodeName),
    /// The node has left its cluster, was removed or was refused, for this reason.
    #[error("{0}")]
    NotMember(String),
    #[error("the cluster has no quorum: no permanent change was made")]
    NoQuorum,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error("{directory}: {source}")]
    Directory {
        directory: PathBuf,
        source: io::Error,
    },

    // Joining.
    #[error("{0} is this node")]
    JoinSelf(NodeName),
    #[error(transparent)]
    UnsharedStore(#[from] UnsharedStore),
    #[error(
        "{name} is in a cluster that {with} is not a member of: a database can have only one \
         cluster"
    )]
    InOtherCluster { name: NodeName, with: NodeName },
    #[error(
        "{0} has its own data or belongs to another cluster, and joining replaces its database: to \
         join anyway and keep the file under another name, run the command again with --discard"
    )]
    NeedsDiscard(NodeName),
    #[error(transparent)]
    CookieFile(#[from] CookieFileError),
    #[error(transparent)]
    Plan(PlanError),
    #[error("joining is disabled by the environment of {0}: start it without JOIN_CLUSTER=false")]
    JoinDisabled(NodeName),
    #[error(
        "the nodes have no credentials to authenticate each other: set cluster.cookie (or \
         CLUSTER_COOKIE) to the same secret on each of them"
    )]
    NoCredentials,
    #[error(
        "{with} is not responding at {}, so {name} was left unchanged; check the name, or start \
         that node first",
        .addresses.join(", ")
    )]
    TargetUnreachable {
        name: NodeName,
        with: NodeName,
        addresses: Vec<String>,
    },
    #[error(
        "{0} has no quorum, so this node was left unchanged: name a node that serves, or recover that cluster first"
    )]
    TargetWithoutQuorum(NodeName),

    // Leaving, and removing a node.
    #[error("{0} is the only node of its cluster")]
    OnlyNode(NodeName),
    #[error(
        "the other nodes would have no quorum without {0}: start those that are down, or remove them \
         first (`meerkatctl cluster remove`)"
    )]
    StillNeeded(String),
    #[error(
        "{name} remains a member: {cause}. With --discard-data, `meerkatctl cluster leave` and \
         `cluster remove` skip the handover, which loses {loss}"
    )]
    HandoverFailed {
        name: String,
        cause: Box<HandoverError>,
        loss: Loss,
    },
    #[error("{0} is still handing over its data: try again when it has left")]
    OtherDeparture(String),
    #[error("a later command has replaced this handover: check `meerkatctl cluster list`")]
    DepartureSuperseded,
    #[error("there is no node {0} in the cluster")]
    UnknownNode(String),
    #[error("{0} is this node: use `meerkatctl cluster leave` to remove it")]
    RemoveSelf(String),
    #[error(
        "{0} is up: run `meerkatctl cluster leave` on that node, or use --force to remove it from \
         here"
    )]
    NodeIsUp(String),
    #[error(
        "{0} is marked as removed in the database{1}, and has stopped serving clients; it will \
         disappear from the list when the cluster has quorum again"
    )]
    RemovalPending(String, String),

    // Transferring leadership.
    #[error("no suitable node is available to become the leader")]
    NoCandidate,
    #[error("{0} cannot become the leader: it is not responding, or is drained")]
    CandidateUnavailable(String),
    #[error("failed to transfer leadership to {0}")]
    TransferFailed(String),

    // Raising the cluster version.
    #[error(
        "the cluster version remains {version}: the upgrade is waiting for {}",
        .blockers.join("; and for ")
    )]
    UpgradeBlocked { version: u8, blockers: Vec<String> },
    #[error(
        "no quorum was reached in time, or a node was joining: check `meerkatctl cluster status`, \
         and try again"
    )]
    UpgradeTimedOut,

    // Re-creating the cluster.
    #[error(
        "the cluster has quorum and {leader} is its leader, so it need not be re-created; \
         `meerkatctl cluster remove` removes nodes that will not come back"
    )]
    HasQuorum { leader: String },
    #[error(
        "{witness} is in contact with a leader: the cluster is running, and this node is \
         partitioned from it"
    )]
    Partitioned { witness: String },
    #[error(
        "{0} has a quorum: to continue with its data, run `meerkatctl cluster join {0} --discard` here; to \
         continue with this node's data, stop all nodes of that quorum first"
    )]
    OtherHasQuorum(String),
    #[error(
        "{0} has no usable copy of a cluster's database: run the command on a node that has one, or restore a \
         backup (`meerkatctl db restore`)"
    )]
    NoCopy(String),
    #[error(
        "{name} would become the only node of the cluster. Writes that it lacks would be lost, and the other nodes \
         would be removed and must rejoin:{copies}\nTo confirm, run `meerkatctl cluster bootstrap --force` on the \
         node whose data you want to keep"
    )]
    UnconfirmedLoss { name: String, copies: String },
    #[error("there is no cluster yet: the primary node creates it")]
    NoCluster,
    #[error("{0} is responding and still has its disk: re-create the cluster on that node instead")]
    OtherHasDisk(String),
    #[error(
        "{name} is responding at {address}, and a stopped server cannot check whether it has a \
         leader: start this server and run the command again, or stop that node"
    )]
    OtherResponds { name: String, address: String },
    #[error("another node has already re-created the cluster: this node will join it")]
    AlreadyRecreated,
    #[error(
        "{directory} has no Raft log of {name}: re-create the cluster on a node that still has \
         its disk; if there is none, start this server and run the command again"
    )]
    NoLog { name: String, directory: PathBuf },
    #[error(
        "the database belongs to a different cluster than {directory}, perhaps one that another \
         node has re-created: to join it, run `meerkatctl cluster join` on the running server, or \
         start the server without that directory"
    )]
    OtherDatabase { directory: PathBuf },
    #[error("{0} was removed from the cluster")]
    Removed(String),
    #[error(
        "{name} would become the only node of the cluster, and these nodes would be removed \
         permanently and must rejoin with empty disks ({directory}): {}; sessions are closed; \
         only if their disks are lost, run the \
         command again with --force",
        list_or_none(.others)
    )]
    NeedsForce {
        name: String,
        directory: PathBuf,
        others: Vec<String>,
    },
    #[error(transparent)]
    Recreate(#[from] OpenError),
}

/// The class of an [`ActionError`], which determines the command's error code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ActionErrorKind {
    /// There is no such node.
    NotFound,
    /// The operation is invalid for this node or in its current state.
    Refused,
    /// The cluster or the database is currently unavailable.
    Unavailable,
}

impl ActionError {
    /// Returns the class of the error.
    pub fn kind(&self) -> ActionErrorKind {
        use ActionError::*;
        match self {
            UnknownNode(_) | NoCandidate => ActionErrorKind::NotFound,
            NoQuorum
            | Store(_)
            | Directory { .. }
            | RemovalPending(..)
            | OtherDeparture(_)
            | TransferFailed(_)
            | UpgradeTimedOut
            | Recreate(_) => ActionErrorKind::Unavailable,
            _ => ActionErrorKind::Refused,
        }
    }

    pub(super) fn directory(directory: &ClusterDirectory, source: io::Error) -> ActionError {
        ActionError::Directory {
            directory: directory.path().into(),
            source,
        }
    }
}

/// A node cannot join another, because its main store is local.
#[derive(Debug, thiserror::Error)]
#[error(
    "{name} cannot join {with}: storage.main is not a shared store, so each node would keep its \
     own accounts and messages; set storage.main = \"sqlite\", or \"postgres\" with storage.postgres.url, \
     on all nodes"
)]
pub struct UnsharedStore {
    pub(super) name: NodeName,
    pub(super) with: String,
}

/// The file that `CLUSTER_COOKIE_FILE` names cannot be read.
#[derive(Debug, thiserror::Error)]
#[error("CLUSTER_COOKIE_FILE: failed to read {file}: {source}")]
pub struct CookieFileError {
    pub(super) file: String,
    pub(super) source: io::Error,
}

fn list_or_none(names: &[String]) -> String {
    if names.is_empty() {
        "none".to_owned()
    } else {
        names.join(", ")
    }
}
