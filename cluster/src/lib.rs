//! The replicated session table, which maps sessions to nodes, and peer messages between nodes.
//!
//! Operations that need consensus (`open`, `presence`, `close`) are asynchronous and rare.
//! Operations on the message path (`find`, `send`) are synchronous, so they can never wait for
//! consensus. This crate deals with JIDs and sessions only: it never inspects a peer message, and
//! has no notion of accounts, MUC rooms or XEPs.

#![warn(missing_docs)]

mod command;
mod envelope;
pub mod links;
mod member;
mod messages;
mod owner_node;
mod raft;
mod service;
mod settings;
mod single;
mod stall;
mod table;
pub mod transport;
pub mod wire;

use std::pin::Pin;
use std::sync::Arc;

use bytes::Bytes;
use xmpp_core::{BareJid, Jid};

pub use command::{BATCH_MAX_COMMANDS, Batch, Command, LostSession, Reply};
pub use member::{
    AppendError, ClusterStatus, Events, Member, MemberParts, NoEvents, NodeStatus,
    RECORD_MAX_BYTES, RecordLog, Role, UpgradeError,
};
pub use messages::{MessageReceiver, MessageSender};
pub use owner_node::{CANDIDATES, RESERVED_DOMAIN, is_claim, rendezvous};
pub use raft::{
    BootstrapError, Conflict, LogError, LogHistory, LogMark, MemoryDisk, NodeAddress, QuorumRank,
    ReadError, RecordPage, StartError, StoredLog, force_new_cluster, last_log, log_damage,
    read_stored_records,
};
pub use service::{Exclusion, NodeCondition, ServiceStatus};
pub use settings::{BadSetting, Settings};
pub use single::SingleNode;
pub use stall::Stall;
pub use table::{BatchReply, Frozen, NodeRecord, SessionTable, SnapshotError};
pub use wire::Malformed;

/// Storage for a node's Raft log and snapshots.
#[derive(Clone)]
pub enum Disk {
    /// In-memory storage, for simulations.
    Memory(MemoryDisk),
    /// A dedicated directory, created if it does not exist.
    Folder(std::path::PathBuf),
}

/// A boxed future.
///
/// Rarely called functions return this type instead of being `async`. The body of an `async`
/// function is compiled where it is first polled, and therefore again in every program that calls
/// it.
pub type Fut<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// The id of a cluster node. The id of a removed node is never reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u32);

/// Identifies one period in which a node is up. It increases each time the node starts, or rejoins
/// after being declared down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Boot(pub u64);

/// A session id that is never reused.
///
/// A later session with the same JID has a different id, and a node never issues a number twice,
/// because each process counts up from its start time. A session keeps its id when its node rejoins
/// with a new boot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SessionId {
    /// The node that hosts the session.
    pub node: NodeId,
    /// A number that is unique on that node.
    pub number: u64,
}

/// The part of a session's presence that routing needs: whether it receives presence and messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    /// The session has not sent initial presence, or is unavailable.
    None,
    /// Available with negative priority: receives presence, but no messages addressed to the bare
    /// JID.
    Present,
    /// Available with non-negative priority.
    Willing,
}

/// One session of an account, as recorded in the session table on every node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The session's full JID.
    pub jid: Jid,
    /// The session's id, which names its node.
    pub session: SessionId,
    /// The session's presence state.
    pub presence: Presence,
    /// When the session became [`Presence::Willing`]. The `Willing` session with the smallest value
    /// (the "first `Willing` session") receives the account's offline messages.
    pub willing_since: Since,
}

/// A position in the table's command order, stored in seven bytes so that an [`Entry`] fits in 48.
/// Positions are times in microseconds, for which seven bytes last 2,000 years.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default)]
pub struct Since([u8; 7]);

impl Since {
    /// Creates a position from the low seven bytes of `position`.
    pub fn new(position: u64) -> Since {
        let [_, position @ ..] = position.to_be_bytes();
        Since(position)
    }

    /// Returns the position as an integer.
    pub fn position(self) -> u64 {
        self.0
            .iter()
            .fold(0, |position, byte| position << 8 | u64::from(*byte))
    }
}

impl std::fmt::Debug for Since {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.position())
    }
}

/// The sessions of an account, in bind order. The list is shared and never modified in place.
pub type AccountSessions = Arc<[Entry]>;

/// The result of [`Cluster::open`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Opened {
    /// The session that previously held the full JID. It must be closed with `conflict`.
    pub replaced: Option<SessionId>,
}

/// The result of [`Cluster::presence`]: any change in which session receives the offline messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WillingChange {
    /// Whether the session has just become the first `Willing` session of its account, and so
    /// receives the offline messages.
    pub first_willing: bool,
    /// The session that takes over the offline messages, if this session was the first `Willing`
    /// one and has left that state.
    pub next_willing: Option<SessionId>,
}

/// An opaque peer message from one node's router to another's.
#[derive(Debug, Clone)]
pub struct EncodedMessage(pub Bytes);

/// The reason why a change to the session table failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClusterError {
    /// No quorum is reachable. New binds fail temporarily; existing sessions continue.
    NoQuorum,
    /// The session is not in the table.
    Unknown,
    /// The node is stopping.
    Stopped,
}

/// The cluster as the router uses it: the session table and peer messages. Implemented by
/// [`Member`] and [`SingleNode`].
pub trait Cluster: Send + Sync {
    /// Returns this node's id and current boot.
    fn this_node(&self) -> (NodeId, Boot);
    /// Allocates a new session id on this node.
    fn next_session(&self) -> SessionId;
    /// Binds `session` to `jid`, replacing any session that has this JID. Idempotent per session
    /// id.
    fn open<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Opened, ClusterError>>;
    /// Claims a JID in [`RESERVED_DOMAIN`]. Returns `false` if another session holds it. Idempotent
    /// per session id.
    ///
    /// After an error the claim may still take effect, so the caller must retry or close it. The
    /// `willing_since` of a `Willing` claim is its epoch: every later holder has a greater one.
    fn claim<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<bool, ClusterError>>;

    /// Transfers the session `from` of another node to this node, where it continues as `session`.
    /// Its presence and position are kept, and no session is replaced.
    ///
    /// Fails with [`ClusterError::Unknown`] if `from` has ended or another session holds its JID.
    fn take_over<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        from: SessionId,
    ) -> Fut<'a, Result<(), ClusterError>>;
    /// Sets the presence state of a session. The change is retried even after
    /// [`ClusterError::NoQuorum`]; see [`Events::applied_late`].
    fn presence<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<WillingChange, ClusterError>>;
    /// Removes the session. If it was the first `Willing` session, returns its successor, which
    /// receives the offline messages.
    fn close<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>>;
    /// Like [`Cluster::close`], but may wait up to 50 ms to share a log entry with another change.
    fn close_deferred<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>> {
        self.close(jid, session)
    }
    /// Returns a log index at or after every record that this node knows of, or 0 if the log carries
    /// no records. A node sends it with its messages, so that their receivers can see what it saw.
    fn position(&self) -> u64 {
        0
    }
    /// Records the [`Cluster::position`] of another node.
    fn observe_position(&self, _position: u64) {}
    /// Waits until the local table includes every change that was committed before this call. It adds
    /// nothing to the log.
    fn catch_up(&self) -> Fut<'_, Result<(), ClusterError>> {
        Box::pin(std::future::ready(Ok(())))
    }
    /// Returns all sessions of the account, in any presence state. Reads local memory only.
    fn find(&self, account: &BareJid) -> AccountSessions;
    /// Like `find`, but if the account has no `Willing` session, also watches it for a minute,
    /// atomically with the lookup. [`Events::became_willing`] then reports sessions that become
    /// `Willing`.
    fn find_or_watch(&self, account: &BareJid) -> AccountSessions;
    /// Watches the account for a minute even if the local table, which may be stale, shows a
    /// `Willing` session.
    fn watch(&self, account: &BareJid);
    /// Returns the nodes that are up, including this one, ordered by id. Reads local memory only.
    fn nodes(&self) -> Arc<[NodeId]>;
    /// Returns whether there was recent contact with a leader, so that changes can be committed.
    fn hears_leader(&self) -> bool {
        true
    }
    /// Describes the application's condition, which this node reports to the leader. Call it several
    /// times a second if it includes an applied index.
    fn set_condition(&self, _condition: NodeCondition) {}
    /// Returns this node's ability to serve clients. Reads local memory only.
    fn service_status(&self) -> ServiceStatus {
        ServiceStatus::default()
    }
    /// Returns the cluster version, in which all data between nodes is encoded. Cheap; reads local
    /// memory only.
    ///
    /// It is never below [`wire::OLDEST`], and every reachable node supports it. Do not send data that
    /// needs a later version until the cluster has reached it.
    fn version(&self) -> u8 {
        wire::READS
    }
    /// Returns whether a node is down, and has not been removed. Reads local memory only.
    fn has_down_node(&self) -> bool {
        false
    }
    /// Returns the table's record of a node. Reads local memory only.
    fn node(&self, _node: NodeId) -> Option<NodeRecord> {
        None
    }
    /// Returns the sessions of a node, excluding claims, in arbitrary order. Reads local memory
    /// only.
    fn sessions_on(&self, _node: NodeId) -> Vec<Entry> {
        Vec::new()
    }
    /// Returns the node responsible for the account's single-node tasks.
    ///
    /// The owner is chosen from the [`CANDIDATES`] or, if there are none, from the nodes that are
    /// up. All nodes that have applied the same log entries choose the same owner.
    fn owner_node(&self, account: &BareJid) -> NodeId {
        let candidates: Vec<NodeId> = self
            .find(&CANDIDATES)
            .iter()
            .map(|entry| entry.session.node)
            .collect();
        let owner = owner_node::owner_node(&candidates, account);
        owner
            .or_else(|| owner_node::owner_node(&self.nodes(), account))
            .unwrap_or(self.this_node().0)
    }

    /// Queues a peer message for `node`. Returns the message as the error if the link's queue is
    /// full or the node is unknown.
    fn send(&self, node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage>;

    /// Like [`Cluster::send`], but leaves no message queued for a node that is down. When the node
    /// is back, that message would overtake the earlier ones, which its link has returned.
    fn send_if_up(&self, node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        if !self.nodes().contains(&node) {
            return Err(message);
        }
        self.send(node, message)
    }
}
