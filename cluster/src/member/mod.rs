//! A cluster member: the counterpart of `SingleNode` that replicates its session table with Raft.
//!
//! Each node submits its commands through its own `proposer`, one batch at a time. The result comes
//! from the local table when the log entry is applied, so a caller that has a reply also sees the
//! change in `find`. On the leader, `leader_duties` detects failed nodes, excludes those that
//! cannot serve, and selects voters.
//!
//! A batch stays unchanged until its last command is answered. If it changed with each answer, the
//! answers would always be one number behind.

mod answers;
mod compaction;
mod exclusions;
mod history;
mod lag;
mod leader_duties;
mod log_observer;
mod proposer;
mod records;
mod rejoin;
mod reporting;
mod status;
mod upgrade;
mod voters;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::mpsc;
use tokio::task::JoinHandle;
use tokio::time::Instant;
use xmpp_core::{BareJid, Jid};

use crate::envelope::{LeaderReply, LeaderRequest};
use crate::raft::{RaftNode, RaftParts};
use crate::transport::{Answers, Transport};
use crate::{
    AccountSessions, Boot, BootstrapError, Cluster, ClusterError, Command, Disk, EncodedMessage,
    Entry, Fut, LostSession, MessageSender, NodeAddress, NodeCondition, NodeId, Opened, Presence,
    Reply, ServiceStatus, SessionId, SessionTable, Settings, StartError, WillingChange, stall,
};
use exclusions::Exclusions;
use log_observer::LogObserver;
use proposer::{Overflow, PendingCommand, Proposer};
use records::RecordReader;
pub use records::{AppendError, RECORD_MAX_BYTES, RecordLog};
use reporting::OwnCondition;
pub use status::{ClusterStatus, NodeStatus, Role};
pub use upgrade::UpgradeError;

/// Maximum number of commands queued for the proposer. Beyond it, `Presence` and `Close` go to the
/// overflow map, and other commands are rejected.
const QUEUE_MAX: usize = 16 * 1024;

/// Callbacks for unsolicited cluster events. They run while the log is applied and must not block.
/// Those for a node failure or an installed snapshot run on a thread of the blocking pool.
///
/// No event has a default implementation, so that a wrapper cannot silently fail to forward it. A
/// wrapper must also forward the query [`Events::has_announced_stop`], which has one.
pub trait Events: Send + Sync {
    /// Reports that another session, already in the table, has taken the JID of a local session.
    /// Either the local session must be closed with `conflict`, or it was transferred and continues
    /// as that session.
    fn replaced(&self, session: SessionId);
    /// Reports that a node went down or restarted, and that the sessions in `lost` were removed.
    fn node_down(&self, node: NodeId, lost: &[LostSession]);
    /// Reports that the session with this JID, on any node, became unavailable, was closed or was
    /// replaced.
    fn unavailable(&self, jid: &Jid);
    /// Reports that a session was transferred to another node.
    fn moved(&self, jid: &Jid, to: SessionId);
    /// Reports that a snapshot replaced the table. The `unavailable` and `moved` events of the
    /// skipped log entries are not emitted.
    fn snapshot_installed(&self);
    /// Returns whether the node has announced that it stops. Its silence is then expected, and is
    /// not logged as a warning.
    fn has_announced_stop(&self, _node: NodeId) -> bool {
        false
    }
    /// Reports that this node rejoined as `boot` after being declared down. `kept` lists the
    /// sessions that were not replaced; their ids are unchanged.
    fn rejoined(&self, boot: Boot, kept: &[SessionId]);
    /// Reports that a session of a watched account ([`Cluster::find_or_watch`]), on any node,
    /// became `Willing` or became the first `Willing` session.
    ///
    /// Called for every such session while the account is watched, because the first to appear may
    /// already have ended on its own node. After a snapshot is installed, called for every
    /// `Willing` session of a watched account.
    fn became_willing(&self, entry: &Entry);
    /// Reports that this node was removed from the cluster, and can never rejoin with its id.
    /// Called once.
    fn removed(&self);
    /// Reports that a presence change or close was applied after its caller had received
    /// `NoQuorum`.
    fn applied_late(&self, session: SessionId, first: WillingChange);
}

/// An [`Events`] implementation that ignores all events.
pub struct NoEvents;

impl Events for NoEvents {
    fn replaced(&self, _session: SessionId) {}
    fn node_down(&self, _node: NodeId, _lost: &[LostSession]) {}
    fn unavailable(&self, _jid: &Jid) {}
    fn moved(&self, _jid: &Jid, _to: SessionId) {}
    fn snapshot_installed(&self) {}
    fn rejoined(&self, _boot: Boot, _kept: &[SessionId]) {}
    fn became_willing(&self, _entry: &Entry) {}
    fn removed(&self) {}
    fn applied_late(&self, _session: SessionId, _first: WillingChange) {}
}

/// Arguments of [`Member::start`].
pub struct MemberParts {
    /// This node's id.
    pub id: NodeId,
    /// This node's name, and the address at which other nodes reach it.
    pub peer: NodeAddress,
    /// Storage for the Raft log and snapshots.
    pub disk: Disk,
    /// Carries Raft RPCs and requests to the leader.
    pub transport: Arc<dyn Transport>,
    /// Carries peer messages.
    pub sender: Arc<dyn MessageSender>,
    /// Timeouts and limits.
    pub settings: Settings,
    /// Seed for Raft's random election timeouts. The same seed produces the same elections.
    pub seed: u64,
    /// The start number, which is also the first session number. It must exceed that of every
    /// earlier start of this node by more than the number of sessions a process can create; use
    /// microseconds since the Unix epoch.
    pub start: u64,
    /// The session table to which the log is applied.
    pub table: Arc<SessionTable>,
    /// The receiver of cluster events.
    pub events: Arc<dyn Events>,
}

/// A node of a Raft cluster that replicates the session table.
pub struct Member {
    inner: Arc<Inner>,
    tasks: Mutex<Vec<JoinHandle<()>>>,
}

/// State shared by a member's tasks.
struct Inner {
    id: NodeId,
    peer: NodeAddress,
    settings: Settings,
    table: Arc<SessionTable>,
    sender: Arc<dyn MessageSender>,
    transport: Arc<dyn Transport>,
    raft: RaftNode,
    log_observer: Arc<LogObserver>,
    events: Arc<dyn Events>,
    queue: mpsc::Sender<PendingCommand>,
    /// Commands that did not fit in the queue but must not be lost.
    overflow: Overflow,
    next_session_number: AtomicU64,
    /// The last applied log index when [`Member::snapshot`] was last called. The log up to it is
    /// purged however recent it is.
    compaction_requested_at: AtomicU64,
    /// On the leader, read-locked while a node joins or comes up, and write-locked while the
    /// cluster version is raised.
    join_lock: tokio::sync::RwLock<()>,
    /// `None` if the log carries no records.
    record_reader: Option<RecordReader>,
    /// See [`RecordLog::current_as_of`].
    current_as_of: Mutex<Option<Instant>>,
    own_condition: OwnCondition,
    /// Empty unless this node is the leader.
    exclusions: Mutex<Exclusions>,
}

impl Member {
    /// Starts the node from the state on its disk. A node that is not in a cluster stays idle until
    /// it bootstraps or joins one.
    pub fn start(parts: MemberParts) -> Fut<'static, Result<Member, StartError>> {
        Box::pin(Member::start_unboxed(parts, None))
    }

    /// Like [`Member::start`], for a cluster whose log also carries the application's records.
    ///
    /// No entry is purged before [`RecordLog::release`], and up to `keep_bytes` more are kept for
    /// nodes that are down. The node comes up only after [`RecordLog::mark_ready`].
    pub fn start_with_records(
        parts: MemberParts,
        keep_bytes: u64,
    ) -> Fut<'static, Result<Member, StartError>> {
        let reader = RecordReader::new(keep_bytes);
        Box::pin(Member::start_unboxed(parts, Some(reader)))
    }

    /// Returns the records of a member that was started with [`Member::start_with_records`].
    pub fn records(&self) -> RecordLog {
        RecordLog(self.inner.clone())
    }

    async fn start_unboxed(
        parts: MemberParts,
        record_reader: Option<RecordReader>,
    ) -> Result<Member, StartError> {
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
        let raft_parts = RaftParts {
            id,
            disk,
            transport: transport.clone(),
            table: table.clone(),
            applied: local.clone(),
            seed,
            start,
        };
        let raft = RaftNode::start(&settings, raft_parts).await?;
        let (queue, pending) = mpsc::channel(QUEUE_MAX);
        let overflow = Overflow::default();
        let numbers = AtomicU64::new(start);
        let inner = Arc::new(Inner {
            id,
            peer,
            settings,
            table,
            sender: message_sender,
            transport,
            raft,
            log_observer: local,
            events,
            queue,
            overflow,
            next_session_number: numbers,
            compaction_requested_at: AtomicU64::new(0),
            join_lock: Default::default(),
            record_reader,
            current_as_of: Mutex::default(),
            own_condition: OwnCondition::default(),
            exclusions: Mutex::default(),
        });
        let proposer = stall::spawn(Proposer::new(inner.clone(), pending, start).run());
        let duties = stall::spawn(leader_duties::run(inner.clone()));
        let rejoin = stall::spawn(rejoin::run(inner.clone()));
        let announcing = stall::spawn(upgrade::announce_version(inner.clone()));
        let compaction = stall::spawn(compaction::run(inner.clone()));
        let reporting = stall::spawn(reporting::run(inner.clone()));
        let shared = inner.clone();
        let timers = stall::spawn(async move { shared.raft.run_timers().await });
        let tasks = vec![
            proposer, duties, rejoin, announcing, compaction, reporting, timers,
        ];
        Ok(Member {
            inner,
            tasks: Mutex::new(tasks),
        })
    }

    /// Returns the handler for requests from other nodes. Attach it to the transport.
    pub fn answers(&self) -> Arc<impl Answers + use<>> {
        self.inner.clone()
    }

    /// Creates a cluster with this node as its only member, at the newest version it supports. The
    /// caller must ensure that only one node ever does this.
    pub fn create_cluster(&self) -> Fut<'_, Result<(), BootstrapError>> {
        Box::pin(async {
            self.inner.raft.bootstrap(self.inner.peer.clone()).await?;
            upgrade::set_initial_version(&self.inner).await;
            Ok(())
        })
    }

    /// Raises the cluster version to the newest that all members support, and returns it.
    pub fn upgrade(&self, limit: Duration) -> Fut<'_, Result<u8, UpgradeError>> {
        Box::pin(upgrade::upgrade(&self.inner, limit))
    }

    /// Returns whether this node has ever been part of a cluster.
    pub fn is_in_cluster(&self) -> Fut<'_, bool> {
        Box::pin(self.inner.raft.is_initialized())
    }

    /// Joins the cluster through the member `by`, which must be known to the transport.
    ///
    /// An existing member with the same name is this node before it lost its disk, and is removed
    /// first. Returns `false` on a timeout, or if this id was removed from the cluster
    /// ([`ClusterStatus::is_removed`]), which is permanent.
    pub async fn join(&self, by: NodeId, limit: Duration) -> bool {
        let request = LeaderRequest::Join {
            node: self.inner.id,
            peer: self.inner.peer.clone(),
        };
        self.inner.request_from_leader(by, &request, limit).await
    }

    /// Removes this or another node from the cluster. Its id can never be used again. Returns
    /// `false` on a timeout.
    pub async fn remove(&self, node: NodeId, limit: Duration) -> bool {
        self.inner
            .request_from_leader(self.inner.id, &LeaderRequest::Remove { node }, limit)
            .await
    }

    /// Requests a leadership transfer to `to`, which must be a reachable member. A learner is
    /// promoted to voter first. Returns `false` on a timeout.
    pub async fn transfer_leader(&self, to: NodeId, limit: Duration) -> bool {
        self.inner
            .request_from_leader(self.inner.id, &LeaderRequest::Lead { node: to }, limit)
            .await
    }

    /// Gives up leadership before this node shuts down. Transfers it to `to`, or lets the other
    /// nodes elect a leader, and waits until they no longer need this node for a quorum. Returns
    /// `false` if that takes longer than a few election timeouts.
    pub async fn give_up_leadership(&self, to: NodeId) -> bool {
        let inner = &self.inner;
        let stepped_down = async {
            let mut term = inner.raft.status().term;
            leader_duties::transfer_leadership(inner, to).await;
            loop {
                let status = inner.raft.status();
                // If the successor does not respond, this node campaigns too, and may win.
                if status.leader == Some(inner.id)
                    && status.term > term
                    && let Some(other) = status.last_responding_voter(inner.id)
                {
                    term = status.term;
                    inner.raft.transfer_leader(other).await;
                }
                // With two voters, the new leader needs this node for a quorum until it has demoted
                // it.
                let is_needed = status.voters.len() == 2 && status.voters.contains(&inner.id);
                if status.leader.is_some_and(|leader| leader != inner.id) && !is_needed {
                    return;
                }
                tokio::time::sleep(inner.settings.heartbeat).await;
            }
        };
        tokio::time::timeout(4 * inner.settings.election_max, stepped_down)
            .await
            .is_ok()
    }

    /// Triggers a Raft snapshot and a purge of the log that it covers, without waiting for them.
    pub fn snapshot(&self) -> Fut<'_, ()> {
        Box::pin(compaction::request(&self.inner))
    }

    /// Returns whether this node was removed from the cluster.
    pub fn is_removed(&self) -> bool {
        self.inner.log_observer.is_removed()
    }

    /// Waits up to `limit` for this node to be up in the session table, and returns whether it is.
    pub async fn is_up_within(&self, limit: Duration) -> bool {
        tokio::time::timeout(limit, self.inner.log_observer.until_up())
            .await
            .is_ok()
    }

    /// Returns this node's current view of the cluster.
    pub fn status(&self) -> ClusterStatus {
        status::status(&self.inner)
    }

    /// Returns the local replica of the session table.
    pub fn table(&self) -> &SessionTable {
        &self.inner.table
    }

    /// Stops Raft and all tasks. This node's sessions stay in the other nodes' tables until it is
    /// declared down.
    pub fn stop(&self) -> Fut<'_, ()> {
        self.abort_tasks();
        Box::pin(self.inner.raft.stop())
    }

    fn abort_tasks(&self) {
        self.tasks.lock().drain(..).for_each(|task| task.abort());
    }

    async fn submit<T>(
        &self,
        command: Command,
        expect: impl FnOnce(Reply) -> Option<T>,
    ) -> Result<T, ClusterError> {
        self.submit_with(command, false, expect).await
    }

    async fn submit_close(
        &self,
        jid: &Jid,
        session: SessionId,
        is_deferrable: bool,
    ) -> Result<Option<SessionId>, ClusterError> {
        let jid = jid.clone();
        let next_willing = |reply| match reply {
            Reply::Closed { next_willing } => Some(next_willing),
            _ => None,
        };
        self.submit_with(Command::Close { jid, session }, is_deferrable, next_willing)
            .await
    }

    async fn submit_with<T>(
        &self,
        command: Command,
        is_deferrable: bool,
        expect: impl FnOnce(Reply) -> Option<T>,
    ) -> Result<T, ClusterError> {
        let reply = self.inner.enqueue(command, is_deferrable)?;
        match tokio::time::timeout(self.inner.settings.quorum_wait, reply).await {
            Ok(Ok(Some(reply))) => expect(reply).ok_or(ClusterError::Unknown),
            // The request timed out, or this node was declared down meanwhile. The client must
            // retry its bind.
            Ok(Ok(None)) | Err(_) => Err(ClusterError::NoQuorum),
            Ok(Err(_)) => Err(ClusterError::Stopped),
        }
    }
}

impl Drop for Member {
    fn drop(&mut self) {
        self.abort_tasks();
    }
}

impl Cluster for Member {
    /// The boot is 0 until the node is up for the first time.
    fn this_node(&self) -> (NodeId, Boot) {
        (self.inner.id, self.inner.log_observer.boot())
    }

    fn next_session(&self) -> SessionId {
        SessionId {
            node: self.inner.id,
            number: self
                .inner
                .next_session_number
                .fetch_add(1, Ordering::Relaxed),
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
        Box::pin(self.submit(command, |reply| match reply {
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
        Box::pin(self.submit(command, Reply::claimed))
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
        Box::pin(self.submit(command, |reply| match reply {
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
        Box::pin(self.submit(command, |reply| match reply {
            Reply::Presence(first) => Some(first),
            _ => None,
        }))
    }

    fn close<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>> {
        Box::pin(self.submit_close(jid, session, false))
    }

    fn close_deferred<'a>(
        &'a self,
        jid: &'a Jid,
        session: SessionId,
    ) -> Fut<'a, Result<Option<SessionId>, ClusterError>> {
        Box::pin(self.submit_close(jid, session, true))
    }

    fn position(&self) -> u64 {
        self.inner.record_reader.as_ref().map_or(0, |reader| {
            let observed = reader.observed.load(Ordering::SeqCst);
            observed.max(self.inner.log_observer.applied_index())
        })
    }

    fn observe_position(&self, position: u64) {
        if let Some(reader) = &self.inner.record_reader {
            reader.observed.fetch_max(position, Ordering::SeqCst);
        }
    }

    fn catch_up(&self) -> Fut<'_, Result<(), ClusterError>> {
        let log = RecordLog(self.inner.clone());
        let observer = &self.inner.log_observer;
        let applied = async move {
            let committed = log.read_index().await?;
            let before = committed.saturating_sub(1);
            Some(observer.until_applied_after(before).await)
        };
        Box::pin(async {
            match tokio::time::timeout(self.inner.settings.quorum_wait, applied).await {
                Ok(Some(_)) => Ok(()),
                _ if observer.is_removed() || self.inner.raft.status().is_dead => {
                    Err(ClusterError::Stopped)
                }
                _ => Err(ClusterError::NoQuorum),
            }
        })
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
        self.inner.raft.has_quorum(&self.inner.settings)
    }

    fn set_condition(&self, condition: NodeCondition) {
        *self.inner.own_condition.application.lock() = condition;
    }

    fn service_status(&self) -> ServiceStatus {
        reporting::service_status(&self.inner)
    }

    fn version(&self) -> u8 {
        self.inner.table.application_version()
    }

    fn has_down_node(&self) -> bool {
        let nodes = self.inner.table.nodes();
        (nodes.iter()).any(|(_, record)| !record.is_up && !record.is_removed)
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

    fn send_if_up(&self, node: NodeId, message: EncodedMessage) -> Result<(), EncodedMessage> {
        let is_up = || self.nodes().contains(&node);
        crate::messages::send_if_up(&*self.inner.sender, node, message, is_up)
    }
}

impl Inner {
    /// Sends a request to the leader, starting at `by` and following redirects. Retries until it
    /// succeeds or `limit` expires.
    async fn request_from_leader(
        &self,
        by: NodeId,
        request: &LeaderRequest,
        limit: Duration,
    ) -> bool {
        let mut next = by;
        let requesting = async {
            loop {
                match self.request_once(next, request).await {
                    Some(LeaderReply::Done) => return true,
                    Some(LeaderReply::Removed) => {
                        self.log_observer.mark_removed();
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
        tokio::time::timeout(limit, requesting)
            .await
            .unwrap_or(false)
    }

    /// Sends a request once to `node`, which may be this node.
    fn request_once<'a>(
        &'a self,
        node: NodeId,
        request: &'a LeaderRequest,
    ) -> Fut<'a, Option<LeaderReply>> {
        Box::pin(async move {
            const LIMIT: Duration = Duration::from_secs(5);
            if node == self.id {
                return tokio::time::timeout(
                    LIMIT,
                    self.handle_leader_request(self.id, None, request.clone()),
                )
                .await
                .ok();
            }
            let answer = self
                .raft
                .guard
                .ask_leader(node, request.encode(self.table.version()), LIMIT)
                .await
                .ok()?;
            LeaderReply::decode(answer).ok()
        })
    }
}
