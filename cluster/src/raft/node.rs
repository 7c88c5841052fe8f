//! The local Raft node, as used by the rest of the crate.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use openraft::async_runtime::watch::WatchReceiver;
use openraft::errors::{ClientWriteError, InitializeError, RaftError};
use openraft::storage::RaftLogStorage;
use openraft::{ChangeMembers, Config, RaftMetrics, ReadPolicy, SnapshotPolicy};
use parking_lot::Mutex;
use tokio::time::Instant;

use super::announcements::AwaitedCommits;
use super::beat::Beat;
use super::history::guard::{HistoryGuard, Presented};
use super::log::{Log, Storage};
use super::log_redb::{FlushProgress, find_damage};
use super::machine::{ApplyObserver, StateMachine};
use super::message::{AppendOutcome, Request, Response};
use super::network::RaftNetwork;
use super::private_files::create_private_dir;
use super::read_index::{Leadership, confirms};
use super::records::{ReadError, RecordPage};
use super::serve::{SnapshotReceiver, serve};
use super::slow_followers::SlowFollowers;
use super::snapshots::SnapshotStore;
use super::{LogError, NodeAddress, Proposal, RedbLog, Runtime, Types};
use crate::transport::Transport;
use crate::wire::{Malformed, Reader};
use crate::{BadSetting, Disk, NodeId, SessionTable, Settings, envelope};

pub(super) type Raft = openraft::Raft<Types, StateMachine>;
type WriteError = RaftError<Types, ClientWriteError<Types>>;

/// The reason why a cluster could not be created. The Raft library's errors are boxed, so that its
/// types are not part of this crate's interface.
#[derive(Debug, thiserror::Error)]
pub enum BootstrapError {
    /// The node already has a Raft log or has voted.
    #[error(transparent)]
    AlreadyInitialized(Box<dyn std::error::Error + Send + Sync>),
    /// Raft has stopped, or failed to write its log.
    #[error(transparent)]
    Raft(Box<dyn std::error::Error + Send + Sync>),
}

/// The reason why a node failed to start.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// A setting is out of range.
    #[error("cluster: {}", (.0).0)]
    Setting(BadSetting),
    /// The log could not be opened. The error names the file.
    #[error("{0}")]
    Log(LogError),
    /// The snapshot could not be read, or written by `force_new_cluster`. The error names the file.
    #[error("failed to read or write the Raft snapshot: {0}")]
    Snapshot(io::Error),
    /// Raft failed to initialize.
    #[error("failed to start Raft: {0}")]
    Raft(String),
}

/// The reason why a proposal failed. Except for `NotLeader`, it may still have been applied.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProposeError {
    NotLeader(Option<NodeId>),
    /// Leadership was lost before the entry was committed.
    Unknown,
    Stopped,
}

pub(crate) struct RaftNode {
    raft: Raft,
    /// Every request to and from other nodes passes through this.
    pub guard: Arc<HistoryGuard>,
    pub beat: Beat,
    /// On the leader, the commits that each follower must learn of at once.
    pub awaited: Arc<AwaitedCommits>,
    slow: Arc<SlowFollowers>,
    incoming: Arc<SnapshotReceiver>,
    snapshots: SnapshotStore,
    /// Provides the version in which responses are encoded.
    table: Arc<SessionTable>,
    /// When this node last received an append or snapshot RPC from a leader.
    last_leader_contact: Mutex<Instant>,
    /// `None` in simulations, which use an in-memory log.
    on_disk: Option<FlushProgress>,
    /// `None` once the node has stopped, because a reader keeps the log's file open.
    reader: Mutex<Option<Log>>,
}

pub(crate) struct RaftParts {
    pub id: NodeId,
    pub disk: Disk,
    pub transport: Arc<dyn Transport>,
    pub table: Arc<SessionTable>,
    pub applied: Arc<dyn ApplyObserver>,
    pub seed: u64,
    /// The start number of this process.
    pub start: u64,
}

/// This node's current view of the Raft cluster.
#[derive(Debug, Clone)]
pub(crate) struct RaftStatus {
    pub leader: Option<NodeId>,
    pub term: u64,
    pub voters: BTreeSet<NodeId>,
    pub members: BTreeMap<NodeId, NodeAddress>,
    /// Index of the entry with the current membership.
    pub membership_index: u64,
    pub is_membership_committed: bool,
    /// Whether the membership is in joint consensus, where a commit needs a quorum of both the old
    /// and the new voters.
    pub is_joint_consensus: bool,
    pub last_log: u64,
    pub applied: u64,
    /// Index of the last entry that is both committed and on this node's disk. It never decreases,
    /// even after a crash.
    pub durable: u64,
    pub snapshot: u64,
    /// On the leader, when each other node last responded. Heartbeats do not count while its disk
    /// holds up an append.
    pub last_contact: BTreeMap<NodeId, Instant>,
    /// Time since the last contact with a leader or, on the leader, since the last acknowledgement
    /// by a quorum.
    pub since_leader_contact: Duration,
    /// Whether Raft has stopped, after a disk failure or a shutdown.
    pub is_dead: bool,
}

impl RaftStatus {
    /// Returns whether there was recent contact with a leader or, on the leader, with a quorum.
    pub fn has_quorum(&self, settings: &Settings) -> bool {
        self.leader.is_some() && is_recent(self.since_leader_contact, settings)
    }

    /// On the leader `own`, returns the other voter that has responded most recently.
    pub fn last_responding_voter(&self, own: NodeId) -> Option<NodeId> {
        let voters = self.voters.iter().filter(|id| **id != own);
        let responding = voters.filter_map(|id| Some((self.last_contact.get(id)?, *id)));
        responding.max().map(|(_, id)| id)
    }
}

impl RaftNode {
    pub async fn start(settings: &Settings, parts: RaftParts) -> Result<RaftNode, StartError> {
        settings.check().map_err(StartError::Setting)?;
        let config = Arc::new(config(settings)?);
        let RaftParts {
            id,
            disk,
            transport,
            table,
            applied,
            seed,
            start,
        } = parts;
        let own_table = table.clone();
        let raft_id = u64::from(id.0);
        let store = match &disk {
            Disk::Memory(disk) => SnapshotStore::Memory(disk.snapshot.clone()),
            Disk::Folder(folder) => SnapshotStore::Folder(folder.clone()),
        };
        let stop = |error: &dyn std::fmt::Display| StartError::Raft(error.to_string());
        let (storage, on_disk) = match disk {
            Disk::Memory(disk) => (Storage::Memory(disk.log.clone()), None),
            Disk::Folder(folder) => {
                let log = open_log(folder).await?;
                let progress = log.flush_progress();
                (Storage::Disk(log), Some(progress))
            }
        };
        let (log, _) = Log::open(storage, &store, seed ^ start.rotate_left(32)).await?;
        let history = log.history.clone();
        let quorum_lifetime = Duration::from_secs(1).max(2 * settings.election_max);
        let guard = Arc::new(HistoryGuard::new(
            history.clone(),
            transport.clone(),
            quorum_lifetime,
        ));
        let awaited = Arc::<AwaitedCommits>::default();
        let slow = Arc::<SlowFollowers>::default();
        let links = RaftNetwork {
            slow: slow.clone(),
            awaited: awaited.clone(),
            transport,
            guard: guard.clone(),
            table: table.clone(),
            transfers: Arc::default(),
            snapshots: store.clone(),
            heartbeat_timeout: settings.election_max / 2,
        };
        let reader = log.clone();
        let machine = StateMachine::open(table, store.clone(), history, applied)
            .map_err(StartError::Snapshot)?;
        let started = Runtime::scope(seed, Raft::new(raft_id, config, links, log, machine)).await;
        let raft = started.map_err(|error| stop(&error))?;
        let incoming = Arc::new(SnapshotReceiver::new(store.clone()));
        let led = Mutex::new(Instant::now());
        Ok(RaftNode {
            raft,
            guard,
            beat: Beat::new(settings),
            awaited,
            slow,
            incoming,
            snapshots: store,
            table: own_table,
            last_leader_contact: led,
            on_disk,
            reader: Mutex::new(Some(reader)),
        })
    }

    /// Initializes a cluster with this node as its only member. Call at most once per cluster.
    pub async fn bootstrap(&self, peer: NodeAddress) -> Result<(), BootstrapError> {
        let members = BTreeMap::from([(*self.raft.node_id(), peer)]);
        self.raft
            .initialize(members)
            .await
            .map_err(|error| match error {
                RaftError::APIError(InitializeError::NotAllowed(_)) => {
                    BootstrapError::AlreadyInitialized(error.into())
                }
                _ => BootstrapError::Raft(error.into()),
            })
    }

    /// Sends the heartbeats while this node leads. It never returns.
    pub async fn run_timers(&self) {
        self.beat.run(&self.raft).await;
    }

    pub async fn is_initialized(&self) -> bool {
        self.raft.is_initialized().await.unwrap_or(false)
    }

    /// Commits an entry, and returns its index.
    pub async fn propose(&self, batch: Bytes) -> Result<u64, ProposeError> {
        match self.raft.client_write(Proposal(batch)).await {
            Ok(written) => Ok(written.log_id.index),
            Err(error) => Err(propose_error(&error)),
        }
    }

    /// Confirms with a quorum that this node is the leader, and returns an index at or after every
    /// entry committed so far (section 6.4 of Ongaro's dissertation).
    pub async fn read_index(&self) -> Option<u64> {
        let linearizer = self.raft.get_read_linearizer(ReadPolicy::ReadIndex).await;
        Some(linearizer.ok()?.read_log_id().index())
    }

    /// Like [`RaftNode::read_index`], but sends nothing. Returns `None` unless the follower's request
    /// confirms this leader.
    pub async fn read_index_for(&self, follower: NodeId, last_leader: Leadership) -> Option<u64> {
        let linearizer = self.raft.get_read_linearizer(ReadPolicy::LeaseRead).await;
        let read = *linearizer.ok()?.read_log_id().log_id();
        let watched = self.raft.server_metrics();
        let metrics = watched.borrow_watched();
        let is_settled = metrics.vote.leader_id == read.leader_id
            && metrics.committed_membership_config == metrics.membership_config;
        let voters = metrics.membership_config.membership().get_joint_config();
        let own = (read.leader_id.term, read.leader_id.node_id);
        (is_settled && confirms(follower, last_leader, own, voters)).then_some(read.index)
    }

    /// Reads the next records after `after`, up to the committed entry `last`.
    pub async fn read_records(&self, after: u64, last: u64) -> Result<RecordPage, ReadError> {
        let reader = self.reader.lock().clone().ok_or(ReadError::Stopped)?;
        reader.page(after, last).await
    }

    /// Adds a node as a learner, without waiting for it to catch up.
    pub async fn add_learner(&self, node: NodeId, peer: NodeAddress) -> Result<(), ProposeError> {
        let added = self.raft.add_learner(u64::from(node.0), peer, false).await;
        added.map(drop).map_err(|error| propose_error(&error))
    }

    /// Updates a member's name and address.
    pub async fn set_node(&self, node: NodeId, peer: NodeAddress) -> Result<(), ProposeError> {
        let nodes = BTreeMap::from([(u64::from(node.0), peer)]);
        let changed = self
            .raft
            .change_membership(ChangeMembers::SetNodes(nodes), true)
            .await;
        changed.map(drop).map_err(|error| propose_error(&error))
    }

    /// Replaces the set of voters. Demoted voters remain as learners.
    pub async fn set_voters(&self, voters: &BTreeSet<NodeId>) -> Result<(), ProposeError> {
        let voters: BTreeSet<u64> = voters.iter().map(|node| u64::from(node.0)).collect();
        let changed = self
            .raft
            .change_membership(ChangeMembers::ReplaceAllVoters(voters), true)
            .await;
        changed.map(drop).map_err(|error| propose_error(&error))
    }

    /// Removes a learner from the membership.
    pub async fn remove_learner(&self, node: NodeId) -> Result<(), ProposeError> {
        let nodes = BTreeSet::from([u64::from(node.0)]);
        let changed = self
            .raft
            .change_membership(ChangeMembers::RemoveNodes(nodes), false)
            .await;
        changed.map(drop).map_err(|error| propose_error(&error))
    }

    pub async fn transfer_leader(&self, to: NodeId) {
        // Has no effect unless this node is the leader.
        let _ = self.raft.trigger().transfer_leader(u64::from(to.0)).await;
    }

    pub async fn snapshot(&self) {
        let _ = self.raft.trigger().snapshot().await;
    }

    /// Returns the size of the current snapshot in bytes, or 0 if there is none.
    pub fn snapshot_bytes(&self) -> u64 {
        self.snapshots.current_bytes()
    }

    /// Deletes the log entries up to and including `index`, as far as the snapshot covers them.
    pub async fn purge_log(&self, index: u64) {
        let _ = self.raft.trigger().purge_log(index).await;
    }

    pub async fn serve(
        &self,
        from: NodeId,
        presented: Option<&Presented>,
        mut reader: Reader,
    ) -> Result<Bytes, Malformed> {
        let request = Request::read(&mut reader)?;
        reader.end()?;
        if let Some(rejection) = self.guard.rejection(from, request.sender_role(), presented) {
            return Ok(rejection);
        }
        if matches!(request, Request::Append(_) | Request::Snapshot(_)) {
            *self.last_leader_contact.lock() = Instant::now();
        }
        let answer = serve(&self.raft, &self.incoming, from, request).await;
        if let Response::Append(AppendOutcome::Success) = answer {
            self.beat.record();
        }
        Ok(envelope::encode_raft(self.table.version(), |out| {
            answer.put(out)
        }))
    }

    pub fn leader(&self) -> Option<NodeId> {
        self.raft
            .server_metrics()
            .borrow_watched()
            .current_leader
            .and_then(to_node_id)
    }

    pub fn acknowledged_by(&self, node: NodeId) -> Option<u64> {
        let watched = self.raft.metrics();
        let metrics = watched.borrow_watched();
        let matching = metrics.replication.as_ref()?.get(&u64::from(node.0))?;
        matching.map(|id| id.index)
    }

    pub fn status(&self) -> RaftStatus {
        let watched = self.raft.metrics();
        let metrics = watched.borrow_watched();
        let membership = metrics.membership_config.membership();
        let index = |id: Option<super::LogId>| id.map_or(0, |id| id.index);
        let last_contact = metrics.heartbeat.iter().flatten();
        let applied = index(metrics.last_applied);
        RaftStatus {
            leader: metrics.current_leader.and_then(to_node_id),
            term: metrics.current_term,
            voters: membership.voter_ids().filter_map(to_node_id).collect(),
            members: membership
                .nodes()
                .filter_map(|(id, peer)| Some((to_node_id(*id)?, peer.clone())))
                .collect(),
            membership_index: index(*metrics.membership_config.log_id()),
            is_membership_committed: metrics.committed_membership_config
                == metrics.membership_config,
            is_joint_consensus: membership.get_joint_config().len() > 1,
            last_log: metrics.last_log_index.unwrap_or(0),
            applied,
            // Entries can be committed and applied before they are flushed to the local disk.
            durable: self
                .on_disk
                .as_ref()
                .map_or(applied, |on_disk| on_disk.last().min(applied)),
            snapshot: index(metrics.snapshot),
            last_contact: last_contact
                .filter_map(|(id, at)| Some((to_node_id(*id)?, tokio_instant(at.as_ref()?))))
                .map(|(id, at)| (id, self.slow.slow_since(id).unwrap_or(at)))
                .collect(),
            since_leader_contact: self.since_leader_contact(&metrics),
            is_dead: metrics.running_state.is_err(),
        }
    }

    /// Like [`RaftStatus::has_quorum`], without the cost of a whole status.
    pub fn has_quorum(&self, settings: &Settings) -> bool {
        let watched = self.raft.metrics();
        let metrics = watched.borrow_watched();
        metrics.current_leader.is_some() && is_recent(self.since_leader_contact(&metrics), settings)
    }

    fn since_leader_contact(&self, metrics: &RaftMetrics<Types>) -> Duration {
        let membership = metrics.membership_config.membership();
        let acknowledged = metrics.last_quorum_acked.as_ref().map(tokio_instant);
        let leads = metrics.current_leader == Some(metrics.id);
        match acknowledged.filter(|_| leads) {
            // A sole voter is its own quorum, but the metric is updated only when another node
            // responds.
            _ if leads && membership.voter_ids().eq([metrics.id]) => Duration::ZERO,
            Some(at) => {
                let voters = membership.voter_ids().filter_map(to_node_id);
                at.elapsed().max(self.slow.without_quorum_for(voters))
            }
            None => self.last_leader_contact.lock().elapsed(),
        }
    }

    /// Waits until the leader may have changed, or until `limit` expires.
    pub async fn wait_for_leader_change(&self, limit: Duration) {
        let mut watched = self.raft.server_metrics();
        // The caller has already seen the current state.
        drop(watched.borrow_and_update());
        let changed = async {
            // Once Raft has stopped, returning at once would make a caller's retry loop spin.
            if watched.changed().await.is_err() {
                std::future::pending().await
            }
        };
        let _ = tokio::time::timeout(limit, changed).await;
    }

    pub async fn stop(&self) {
        let _ = self.raft.shutdown().await;
        self.reader.lock().take();
    }
}

fn config(settings: &Settings) -> Result<Config, StartError> {
    let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    let config = Config {
        cluster_name: "meerkat".to_owned(),
        heartbeat_interval: millis(settings.heartbeat),
        // An append replaces a heartbeat. The previous heartbeat must not, so this is shorter.
        heartbeat_min_interval: Some(millis(settings.heartbeat * 3 / 4)),
        election_timeout_min: millis(settings.election_min),
        election_timeout_max: millis(settings.election_max),
        // `Beat` triggers the heartbeats.
        enable_tick: false,
        enable_pre_vote: Some(true),
        // Entries are replicated before they reach the leader's own disk. If a leader lost them in
        // a crash and resumed leading in the same term, it would reuse their indexes for other
        // entries, and the tables would silently diverge.
        enable_leader_restore: Some(false),
        // A follower's reverted disk must not stop its leader (delivery: healthy-quorum).
        allow_log_reversion: Some(true),
        install_snapshot_timeout: 60_000,
        max_payload_entries: 256,
        // openraft's policies count entries, which vary in size. `member/compaction.rs` triggers
        // snapshots and purges instead.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: u64::MAX,
        replication_lag_threshold: 4096,
        ..Config::default()
    };
    config
        .validate()
        .map_err(|error| StartError::Raft(error.to_string()))
}

/// Returns the index of the last log entry stored in a directory. The node must be stopped.
pub async fn last_log(folder: PathBuf) -> Result<u64, StartError> {
    let mut log = open_log(folder).await?;
    let state = log
        .get_log_state()
        .await
        .map_err(|error| StartError::Raft(error.to_string()))?;
    Ok(state.last_log_id.map_or(0, |id| id.index))
}

/// Describes the damage if the log in `folder` is corrupt and cannot be opened.
pub async fn log_damage(folder: PathBuf) -> Option<String> {
    let inspect = move || find_damage(&folder.join("raft.redb"));
    match tokio::task::spawn_blocking(inspect).await {
        Ok(damage) => damage,
        // redb panics on some corrupt pages.
        Err(error) => error.is_panic().then(|| error.to_string()),
    }
}

pub(super) async fn open_log(folder: PathBuf) -> Result<RedbLog, StartError> {
    let open = move || {
        let path = folder.join("raft.redb");
        create_private_dir(&folder).map_err(|error| LogError {
            path: folder.clone(),
            reason: error.to_string(),
        })?;
        RedbLog::open(&path)
    };
    let opened = tokio::task::spawn_blocking(open).await;
    opened
        .map_err(|error| StartError::Raft(error.to_string()))?
        .map_err(StartError::Log)
}

fn propose_error(error: &WriteError) -> ProposeError {
    match error {
        RaftError::APIError(ClientWriteError::ForwardToLeader(forward)) => {
            ProposeError::NotLeader(forward.leader_id.and_then(to_node_id))
        }
        RaftError::APIError(_) => ProposeError::Unknown,
        RaftError::Fatal(_) => ProposeError::Stopped,
    }
}

pub(super) fn to_node_id(id: u64) -> Option<NodeId> {
    u32::try_from(id).ok().map(NodeId)
}

fn is_recent(since_contact: Duration, settings: &Settings) -> bool {
    since_contact < 2 * settings.election_max
}

fn tokio_instant(at: &openraft::alias::SerdeInstantOf<Types>) -> Instant {
    // openraft stores Tokio instants, but exposes only the elapsed time.
    use openraft::Instant as _;
    Instant::now() - at.elapsed()
}
