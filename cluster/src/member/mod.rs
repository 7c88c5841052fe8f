//! A node of a cluster: what a `SingleNode` is, with others to agree with.
//!
//! Every node asks for what it wants through its own `proposer`, one batch after the other, and learns
//! what became of it from its own table, when the log's entry is applied here: who is answered can also
//! `find` what he was answered. The leader's `duties` notices nodes that are silent and chooses voters.

mod answers;
mod leader_duties;
mod log_observer;
mod proposer;
mod rejoin;
mod status;
mod upgrade;
mod voters;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use xmpp_core::{BareJid, Jid};

use crate::envelope::{LeaderReply, LeaderRequest};
use crate::raft::{Parts, RaftNode};
use crate::transport::{Answers, Transport};
use crate::{
    AccountSessions, Boot, Cluster, ClusterError, Command, Disk, EncodedMessage, Entry, Fut,
    LostSession, MessageSender, NodeAddress, NodeId, Opened, Presence, Reply, SessionId,
    SessionTable, Settings, StartError, WillingChange, stall,
};
use log_observer::LogObserver;
use proposer::{Overflow, PendingCommand, Proposer};
pub use status::{ClusterStatus, NodeStatus, Role};
pub use upgrade::UpgradeError;

/// Commands that may wait for the proposer. Others wait for quieter times, or are refused.
const QUEUE_MAX: usize = 16 * 1024;

/// What a node is told that nobody asked for. Called where the log is applied: it must not wait.
/// Nothing has a default: who passes events on could leave one out, and nobody would see it.
pub trait Events: Send + Sync {
    /// A session of this node lost its address to another one, which is in the table by now: end it with
    /// `conflict`; or it goes on as that one.
    fn replaced(&self, session: SessionId);
    /// A node went, or came anew, and took these sessions with it.
    fn node_down(&self, node: NodeId, gone: &[LostSession]);
    /// A session of the address is shown no more, on whatever node: it is unavailable, closed, or another one has
    /// taken the address.
    fn unavailable(&self, jid: &Jid);
    /// A session goes on on another node.
    fn moved(&self, jid: &Jid, to: SessionId);
    /// A snapshot took the table's place: what `unavailable` and `moved` would have told was not read.
    fn snapshot_installed(&self);
    /// This node had been declared down and is back under this boot, with the sessions that were not
    /// replaced. Their ids are what they were.
    fn rejoined(&self, boot: Boot, kept: &[SessionId]);
    /// A session of a watched account has become willing (`Cluster::find_or_watch`), or the first that is, on
    /// whatever node: each one that does within the minute, since the first to appear may be gone already on
    /// its node.
    /// When a snapshot took the table's place, every willing session of a watched account.
    fn became_willing(&self, entry: &Entry);
    /// This node was taken out of the cluster: it never comes back under its id. Told once.
    fn removed(&self);
    /// A session's presence, or its end, whose caller had been told `NoQuorum`, has reached the table after all.
    fn applied_late(&self, session: SessionId, first: WillingChange);
}

/// For those who need no events.
pub struct NoEvents;

impl Events for NoEvents {
    fn replaced(&self, _session: SessionId) {}
    fn node_down(&self, _node: NodeId, _gone: &[LostSession]) {}
    fn unavailable(&self, _jid: &Jid) {}
    fn moved(&self, _jid: &Jid, _to: SessionId) {}
    fn snapshot_installed(&self) {}
    fn rejoined(&self, _boot: Boot, _kept: &[SessionId]) {}
    fn became_willing(&self, _entry: &Entry) {}
    fn removed(&self) {}
    fn applied_late(&self, _session: SessionId, _first: WillingChange) {}
}

pub struct MemberParts {
    pub id: NodeId,
    pub peer: NodeAddress,
    pub disk: Disk,
    pub transport: Arc<dyn Transport>,
    pub sender: Arc<dyn MessageSender>,
    pub settings: Settings,
    /// Chance: the same seed, the same elections.
    pub seed: u64,
    /// Greater than at every earlier start of this node, by more than the sessions of a process:
    /// microseconds since 1970. It is the first session's number, too.
    pub start: u64,
    pub table: Arc<SessionTable>,
    pub events: Arc<dyn Events>,
}

pub struct Member {
    inner: Arc<Inner>,
    tasks: Mutex<Vec<JoinHandle<()>>>,
}

/// What the tasks of a member share.
struct Inner {
    id: NodeId,
    peer: NodeAddress,
    settings: Settings,
    table: Arc<SessionTable>,
    transport: Arc<dyn Transport>,
    sender: Arc<dyn MessageSender>,
    raft: RaftNode,
    log_observer: Arc<LogObserver>,
    events: Arc<dyn Events>,
    queue: mpsc::Sender<PendingCommand>,
    /// What must not be lost and found the queue full.
    overflow: Overflow,
    numbers: AtomicU64,
    /// Held by each node that is taken in or comes up, while this one leads. Who raises the version has it alone.
    coming: tokio::sync::RwLock<()>,
}

impl Member {
    /// Starts, from what its disk holds. A node that is in no cluster waits to be taken into one.
    pub fn start(parts: MemberParts) -> Fut<'static, Result<Member, StartError>> {
        Box::pin(Member::start_now(parts))
    }

    async fn start_now(parts: MemberParts) -> Result<Member, StartError> {
        let MemberParts {
            id,
            peer,
            disk,
            transport,
            sender: message_sender,
            settings,
            seed,
            start,
            table,
            events,
        } = parts;
        let local = Arc::new(LogObserver::new(
            id,
            table.clone(),
            events.clone(),
            message_sender.clone(),
            transport.clone(),
        ));
        let raft_parts = Parts {
            id,
            disk,
            transport: transport.clone(),
            table: table.clone(),
            applied: local.clone(),
            seed,
        };
        let raft = RaftNode::start(&settings, raft_parts).await?;
        let (queue, asked) = mpsc::channel(QUEUE_MAX);
        let (overflow, numbers) = (Overflow::default(), AtomicU64::new(start));
        let inner = Arc::new(Inner {
            id,
            peer,
            settings,
            table,
            transport,
            sender: message_sender,
            raft,
            log_observer: local,
            events,
            queue,
            overflow,
            numbers,
            coming: Default::default(),
        });
        let proposer = stall::spawn(Proposer::new(inner.clone(), asked, start).run());
        let duties = stall::spawn(leader_duties::run(inner.clone()));
        let rejoin = stall::spawn(rejoin::run(inner.clone()));
        let telling = stall::spawn(upgrade::tell(inner.clone()));
        Ok(Member {
            inner,
            tasks: Mutex::new(vec![proposer, duties, rejoin, telling]),
        })
    }

    /// What answers the other nodes: to be attached to the transport.
    pub fn answers(&self) -> Arc<impl Answers + use<>> {
        self.inner.clone()
    }

    /// Makes a cluster of this node alone, in the newest version that it reads. Who may do this is settled elsewhere: only
    /// one node ever may.
    pub fn bootstrap(&self) -> Fut<'_, Result<(), String>> {
        Box::pin(async {
            self.inner.raft.bootstrap(self.inner.peer.clone()).await?;
            upgrade::begin(&self.inner).await;
            Ok(())
        })
    }

    /// Raises the cluster's version to the newest that all members read, and gives it.
    pub fn upgrade(&self, limit: Duration) -> Fut<'_, Result<u8, UpgradeError>> {
        Box::pin(upgrade::upgrade(&self.inner, limit))
    }

    /// Whether this node was ever in a cluster.
    pub fn is_in_cluster(&self) -> Fut<'_, bool> {
        Box::pin(self.inner.raft.is_initialized())
    }

    /// Asks to be taken in, by way of a member whom the transport knows. Another member of the same name,
    /// which is this node before its disk was lost, is taken out first. `false`: not in this time, or never,
    /// because this id was taken out of the cluster (`ClusterStatus::is_removed`).
    pub async fn join(&self, by: NodeId, limit: Duration) -> bool {
        let ask = LeaderRequest::Join {
            node: self.inner.id,
            peer: self.inner.peer.clone(),
        };
        self.inner.ask_leader(by, &ask, limit).await
    }

    /// Takes a node out of the cluster, this one or another. Its id never comes again. `false`: not in
    /// this time.
    pub async fn remove(&self, node: NodeId, limit: Duration) -> bool {
        self.inner
            .ask_leader(self.inner.id, &LeaderRequest::Remove { node }, limit)
            .await
    }

    /// Asks the leader to let that node lead, which must be there: it is given a vote where it has none. `false`: not in
    /// this time.
    pub async fn transfer_leader(&self, to: NodeId, limit: Duration) -> bool {
        self.inner
            .ask_leader(self.inner.id, &LeaderRequest::Lead { node: to }, limit)
            .await
    }

    /// Before this node goes while it leads: has that one lead, or whomever the others choose, and waits until they can
    /// do without this one. `false`: not within a few elections.
    pub async fn give_up_leadership(&self, to: NodeId) -> bool {
        let inner = &self.inner;
        let given_up = async {
            leader_duties::transfer_leadership(inner, to).await;
            loop {
                let status = inner.raft.status();
                // Two votes are one too many, which the new leader takes back: until then it needs this one.
                let is_needed = status.voters.len() == 2 && status.voters.contains(&inner.id);
                if status.leader.is_some_and(|leader| leader != inner.id) && !is_needed {
                    return;
                }
                tokio::time::sleep(inner.settings.heartbeat).await;
            }
        };
        tokio::time::timeout(4 * inner.settings.election_max, given_up)
            .await
            .is_ok()
    }

    pub fn snapshot(&self) -> Fut<'_, ()> {
        Box::pin(self.inner.raft.snapshot())
    }

    /// Whether this node was taken out of the cluster.
    pub fn is_removed(&self) -> bool {
        self.inner.log_observer.is_removed()
    }

    /// Whether this node takes part, waiting for it so long.
    pub async fn is_up_within(&self, limit: Duration) -> bool {
        tokio::time::timeout(limit, self.inner.log_observer.until_up())
            .await
            .is_ok()
    }

    pub fn status(&self) -> ClusterStatus {
        status::status(&self.inner)
    }

    pub fn table(&self) -> &SessionTable {
        &self.inner.table
    }

    /// Ends everything. Its sessions stay in the others' tables until it is missed.
    pub fn stop(&self) -> Fut<'_, ()> {
        self.end_tasks();
        Box::pin(self.inner.raft.stop())
    }

    fn end_tasks(&self) {
        self.tasks.lock().drain(..).for_each(|task| task.abort());
    }

    async fn ask<T>(
        &self,
        command: Command,
        expect: impl FnOnce(Reply) -> Option<T>,
    ) -> Result<T, ClusterError> {
        let reply = self.inner.ask(command)?;
        match tokio::time::timeout(self.inner.settings.quorum_wait, reply).await {
            Ok(Ok(Some(reply))) => expect(reply).ok_or(ClusterError::Unknown),
            // Declared down meanwhile: who binds is to come again.
            Ok(Ok(None)) | Err(_) => Err(ClusterError::NoQuorum),
            Ok(Err(_)) => Err(ClusterError::Stopped),
        }
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        self.end_tasks();
    }
}

impl Cluster for Member {
    /// Boot 0 until the node was up for the first time.
    fn this_node(&self) -> (NodeId, Boot) {
        (self.inner.id, self.inner.log_observer.boot())
    }

    fn next_session(&self) -> SessionId {
        SessionId {
            node: self.inner.id,
            number: self.inner.numbers.fetch_add(1, Ordering::Relaxed),
        }
    }

    fn open<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Opened, ClusterError>> {
        let command = Command::Open {
            jid: jid.clone(),
            session,
        };
        Box::pin(self.ask(command, |reply| match reply {
            Reply::Opened(opened) => Some(opened),
            _ => None,
        }))
    }

    fn claim<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<bool, ClusterError>> {
        let command = Command::Reopen {
            jid: jid.clone(),
            session,
            presence,
        };
        Box::pin(self.ask(command, Reply::claimed))
    }

    fn take_over<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        from: SessionId,
    ) -> Fut<'a, Result<(), ClusterError>> {
        let command = Command::Move {
            jid: jid.clone(),
            session,
            from,
        };
        Box::pin(self.ask(command, |reply| match reply {
            Reply::Moved => Some(()),
            _ => None,
        }))
    }

    fn presence<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
        presence: Presence,
    ) -> Fut<'a, Result<WillingChange, ClusterError>> {
        let command = Command::Presence {
            jid: jid.clone(),
            session,
            presence,
        };
        Box::pin(self.ask(command, |reply| match reply {
            Reply::Presence(first) => Some(first),
            _ => None,
        }))
    }

    fn close<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>> {
        let command = Command::Close {
            jid: jid.clone(),
            session,
        };
        Box::pin(self.ask(command, |reply| match reply {
            Reply::Closed { next_willing } => Some(next_willing),
            _ => None,
        }))
    }

    fn find(&self, account: &BareJid) -> AccountSessions {
        self.inner.table.find(account)
    }

    fn find_or_watch(&self, account: &BareJid) -> AccountSessions {
        self.inner.table.find_or_watch(account)
    }

    fn watch(&self, account: &BareJid) {
        self.inner.table.watch(account);
    }

    fn nodes(&self) -> Arc<[NodeId]> {
        self.inner.table.nodes_up()
    }

    fn hears_leader(&self) -> bool {
        self.status().has_quorum
    }

    fn version(&self) -> u8 {
        self.inner.table.version()
    }

    fn until_version(&self, version: u8) -> Fut<'_, ()> {
        Box::pin(async move {
            // The sender is in the table, which is here.
            let _ = self
                .inner
                .table
                .watch_version()
                .wait_for(|now| *now >= version)
                .await;
        })
    }

    fn node(&self, node: NodeId) -> Option<crate::NodeRecord> {
        self.inner.table.node(node)
    }

    fn sessions_on(&self, node: NodeId) -> Vec<crate::Entry> {
        let mut entries = self.inner.table.sessions_of(node);
        entries.retain(|entry| !crate::is_claim(&entry.jid));
        entries
    }

    fn send(&self, node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        self.inner.sender.send(node, message)
    }
}

impl Inner {
    /// Asks the leader for a change of members, by whoever knows him.
    async fn ask_leader(&self, by: NodeId, ask: &LeaderRequest, limit: Duration) -> bool {
        let mut next = by;
        let asking = async {
            loop {
                match self.ask_one(next, ask).await {
                    Some(LeaderReply::Done) => return true,
                    Some(LeaderReply::Removed) => {
                        self.log_observer.removed();
                        return false;
                    }
                    Some(LeaderReply::NotLeader(Some(leader))) if leader != next => next = leader,
                    _ => {
                        next = by;
                        tokio::time::sleep(Duration::from_millis(200)).await;
                    }
                }
            }
        };
        tokio::time::timeout(limit, asking).await.unwrap_or(false)
    }

    /// Another node, or this one.
    async fn ask_one(&self, node: NodeId, ask: &LeaderRequest) -> Option<LeaderReply> {
        const LIMIT: Duration = Duration::from_secs(5);
        if node == self.id {
            return tokio::time::timeout(LIMIT, self.answer_request(self.id, ask.clone()))
                .await
                .ok();
        }
        let answer = self
            .transport
            .request(node, ask.encode(self.table.version()), LIMIT)
            .await
            .ok()?;
        LeaderReply::decode(answer).ok()
    }
}
