//! Which session is on which node, and peer messages between nodes.
//!
//! The doors that pass through agreement (`open`, `presence`, `close`) are futures and rare; the
//! doors on a message's path (`find`, `send`) are not, so that they can never wait for it. This crate
//! knows addresses and sessions; it never looks inside a peer message, and knows no accounts, rooms or XEPs.

mod command;
mod envelope;
pub mod links;
mod member;
mod messages;
mod owner_node;
mod raft;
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
    ClusterStatus, Events, Member, MemberParts, NoEvents, NodeStatus, Role, UpgradeError,
};
pub use messages::{MessageReceiver, MessageSender};
pub use owner_node::{CANDIDATES, RESERVED_DOMAIN, is_claim, rendezvous};
pub use raft::{LogError, MemoryDisk, NodeAddress, StartError, force_new_cluster, last_log};
pub use settings::{BadSetting, Settings};
pub use single::SingleNode;
pub use stall::Stall;
pub use table::{BatchReply, Frozen, NodeRecord, SessionTable, SnapshotError};
pub use wire::Malformed;

/// Where a node keeps its log and its snapshots.
#[derive(Clone)]
pub enum Disk {
    /// For simulations.
    Memory(MemoryDisk),
    /// A folder of its own, made when it is not there.
    Folder(std::path::PathBuf),
}

/// A future on the heap. Functions that others rarely call give one instead of being `async`: the code of an `async`
/// function is compiled where it is first polled, and so again in each program that calls it.
pub type Fut<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NodeId(pub u32);

/// Grows with each start of a node and with each return after it was declared down.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Boot(pub u64);

/// Names a session for ever: a later session of the same address has another id, and a node gives no
/// number twice (a process counts from the time of its start). A session that outlives its node's
/// return under a new boot keeps its id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct SessionId {
    pub node: NodeId,
    pub number: u64,
}

/// What a session's presence means to the table: who gets presence, and who gets messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Presence {
    /// No presence yet, or unavailable.
    None,
    /// Available with a negative priority: presence yes, messages to the bare address no.
    Present,
    /// Available with a priority of zero or more.
    Willing,
}

/// One session of an account, as every node sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    pub jid: Jid,
    pub session: SessionId,
    pub presence: Presence,
    /// When it became willing: the smallest one is given what waits.
    pub willing_since: Since,
}

/// A place in the table's order of commands, in seven bytes: an entry has 48. The order is a time in
/// microseconds and goes on so for two thousand years.
#[derive(Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord, Default)]
pub struct Since([u8; 7]);

impl Since {
    pub fn new(place: u64) -> Since {
        let [_, place @ ..] = place.to_be_bytes();
        Since(place)
    }

    pub fn place(self) -> u64 {
        self.0
            .iter()
            .fold(0, |place, byte| place << 8 | u64::from(*byte))
    }
}

impl std::fmt::Debug for Since {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}", self.place())
    }
}

/// The sessions of an account, in the order of their binding. Shared, never changed in place.
pub type AccountSessions = Arc<[Entry]>;

/// The answer to `open`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Opened {
    /// The session that had this full address until now. It is to end with `conflict`.
    pub replaced: Option<SessionId>,
}

/// The answer to `presence`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WillingChange {
    /// The session has just become the first willing one of its account: what waits is for it.
    pub first_willing: bool,
    /// It was the first willing one and is willing no more: this one is to be given what waits.
    pub next_willing: Option<SessionId>,
}

/// Bytes from one node's router to another's.
#[derive(Debug, Clone)]
pub struct EncodedMessage(pub Bytes);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ClusterError {
    /// No majority of nodes can be reached: a new bind waits, open sessions go on.
    NoQuorum,
    /// The session is not in the table (any more).
    Unknown,
    /// The node is stopping.
    Stopped,
}

pub trait Cluster: Send + Sync {
    /// This node, and this start of it.
    fn this_node(&self) -> (NodeId, Boot);
    /// A session id of this node that was never given before.
    fn next_session(&self) -> SessionId;
    /// Binds. Idempotent by session id.
    fn open<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Opened, ClusterError>>;
    /// Takes an address of [`RESERVED_DOMAIN`] unless somebody has it: false then. Idempotent by session id. After an error
    /// the claim may still come about, so that its caller asks again or closes it. The `willing_since` of a claim that is
    /// willing is its epoch: that of each later holder is greater.
    fn claim<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<bool, ClusterError>>;

    /// Goes on here, as `session`, with what was `from` on another node: its presence and its place stay as they
    /// are, and nobody is replaced. `Unknown`: `from` has ended, or another session has its address.
    fn take_over<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        from: SessionId,
    ) -> Fut<'a, Result<(), ClusterError>>;
    fn presence<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<WillingChange, ClusterError>>;
    /// Takes the session out. The answer names the session that is now the first willing one, if this
    /// one was: it is to be given what waits.
    fn close<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>>;
    /// Everybody who is there, willing or not. From memory.
    fn find(&self, account: &BareJid) -> AccountSessions;
    /// As `find`. When nobody of the account is willing, it is watched for a minute, in one step with the
    /// look: sessions that become willing are told through `Events::became_willing`.
    fn find_or_watch(&self, account: &BareJid) -> AccountSessions;
    /// The account is watched for a minute, though somebody be willing by this table, which may be behind.
    fn watch(&self, account: &BareJid);
    /// The nodes that are up, this one too, in the order of their ids. From memory.
    fn nodes(&self) -> Arc<[NodeId]>;
    /// Whether a leader was heard lately, so that what passes through agreement can come to pass.
    fn hears_leader(&self) -> bool {
        true
    }
    /// The version in which everything between nodes is written, the lowest that all of them read (`wire.rs` says what
    /// each has). What needs a later one is not sent until it is there. From memory, and cheap.
    fn version(&self) -> u8 {
        wire::READS
    }
    /// Resolves when the version is this one or a later one.
    fn until_version(&self, _version: u8) -> Fut<'_, ()> {
        Box::pin(std::future::ready(()))
    }
    /// What the table knows of a node. From memory.
    fn node(&self, _node: NodeId) -> Option<NodeRecord> {
        None
    }
    /// The sessions of a node without its claims, in no order. From memory.
    fn sessions_on(&self, _node: NodeId) -> Vec<Entry> {
        Vec::new()
    }
    /// The node that does what one node is to do for this account: one of the [`CANDIDATES`], or without any, one of those
    /// that are up. The same answer on every node whose table is as far.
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

    /// Gives the peer message back when the link's queue is full or the node is not known.
    fn send(&self, node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage>;
}
