//! Compares histories before a request takes effect. Nodes whose logs conflict are thus partitioned
//! from each other, and neither can disturb the other's Raft (delivery: healthy-quorum).
//!
//! ```text
//! request:   version | H | is the history complete | the sender's history | request
//! rejection: version | H | the receiver's history
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::{LogHistory, LogMark, QuorumRank, SharedHistory, sealing};
use crate::NodeId;
use crate::raft::message::Request;
use crate::raft::read_index::Leadership;
use crate::transport::{Transport, TransportError};
use crate::wire::{HASHED, Malformed, Reader, put_bytes};

const PREFIX: [u8; 2] = [HASHED, b'H'];
/// A conflict ends if the other node is silent for this long.
const CONFLICT_LIFETIME: Duration = Duration::from_secs(10);

/// Another node whose log conflicts with this node's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Conflict {
    /// The other node.
    pub node: NodeId,
    /// The quorum to which that node belongs, if any.
    pub quorum: Option<QuorumRank>,
    /// When the logs were last compared.
    pub seen: Instant,
    /// Whether one process has written both histories, because its memory was reverted too. Only
    /// recent hashes show that, so a later process may not find the conflict again.
    pub is_within_epoch: bool,
}

/// The role in which a node sends a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SenderRole {
    Leader,
    Candidate,
    /// Any node, with a request to its leader.
    Follower,
}

/// The history that came with a request.
pub(crate) struct Presented {
    history: Arc<LogHistory>,
    is_complete: bool,
}

impl Presented {
    /// Returns the leader of the last entry that the sender's log had when it sent the request.
    pub fn last_leader(&self) -> Option<Leadership> {
        self.history.epochs.last().map(|epoch| epoch.leader)
    }
}

pub(crate) struct HistoryGuard {
    own: SharedHistory,
    transport: Arc<dyn Transport>,
    /// The time for which a confirmation of the quorum is valid.
    quorum_lifetime: Duration,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    quorum: Option<(QuorumRank, Instant)>,
    conflicts: BTreeMap<NodeId, Conflict>,
    /// The nodes with a conflict that `is_within_epoch`.
    within_epoch: BTreeSet<NodeId>,
    /// The highest commit index that another node has reported. Only a reverted majority would
    /// elect a node whose log ends before it.
    reported_commit: Option<(u64, NodeId)>,
    /// A leader's request that Raft is still handling, and which may commit further entries.
    in_progress: Option<(NodeId, Weak<LogHistory>)>,
}

impl HistoryGuard {
    pub fn new(
        own: SharedHistory,
        transport: Arc<dyn Transport>,
        quorum_lifetime: Duration,
    ) -> HistoryGuard {
        HistoryGuard {
            own,
            transport,
            quorum_lifetime,
            state: Mutex::default(),
        }
    }

    pub fn history(&self) -> LogHistory {
        self.outline(0)
    }

    pub fn mark(&self, index: u64) -> Option<LogMark> {
        self.own.lock().mark(index)
    }

    /// See `RecordLog::verify`.
    pub fn verify(&self, committed: LogMark) -> Option<bool> {
        let mut own = self.own.lock();
        let is_present = own.contains(committed);
        // After a crash, the log's own commit index can be behind.
        if is_present && committed.epoch != 0 {
            own.commit(committed.index);
        }
        (committed.index <= own.committed).then_some(is_present)
    }

    pub fn conflicts(&self) -> Vec<Conflict> {
        let conflicts = &mut self.state.lock().conflicts;
        conflicts.retain(|_, conflict| conflict.seen.elapsed() < CONFLICT_LIFETIME);
        conflicts.values().copied().collect()
    }

    /// Returns a node that has committed entries beyond the end of this node's log.
    pub fn node_ahead(&self) -> Option<NodeId> {
        let (committed, node) = self.state.lock().reported_commit?;
        (committed > self.own.lock().last).then_some(node)
    }

    /// Records, on the leader, whether a quorum of this membership has responded recently.
    pub fn set_quorum(&self, is_reachable: bool, voters: usize, membership_index: u64) {
        let rank = QuorumRank {
            voters: voters as u64,
            membership_index,
            epoch: self.own.lock().epochs.last().map_or(0, |epoch| epoch.id),
        };
        self.state.lock().quorum = is_reachable.then(|| (rank, Instant::now()));
    }

    /// Records what another node's history shows. Returns `false` if it conflicts with this one's.
    pub fn compare(&self, node: NodeId, theirs: &LogHistory) -> bool {
        let own = self.own.lock();
        let mut state = self.state.lock();
        if own.conflicts_with(theirs) || state.within_epoch.contains(&node) {
            if own.differs_within_epoch(theirs) {
                state.within_epoch.insert(node);
            }
            let is_within_epoch = state.within_epoch.contains(&node);
            let (quorum, seen) = (theirs.quorum, Instant::now());
            state.conflicts.insert(
                node,
                Conflict {
                    node,
                    quorum,
                    seen,
                    is_within_epoch,
                },
            );
            return false;
        }
        if theirs.mark(own.committed.min(theirs.committed)).is_some() {
            state.conflicts.remove(&node);
            state.reported_commit = state.reported_commit.max(Some((theirs.committed, node)));
        }
        true
    }

    /// Sends a request to the leader.
    pub async fn ask_leader(
        &self,
        to: NodeId,
        request: Bytes,
        limit: Duration,
    ) -> Result<Bytes, TransportError> {
        let answer = self.send(to, self.outline(u64::MAX), &request, limit);
        answer.await?.map_err(|_| TransportError::Unreachable)
    }

    /// Sends a Raft RPC. A node that rejects it counts as unreachable.
    pub(in crate::raft) async fn send_rpc(
        &self,
        to: NodeId,
        rpc: &Request,
        encoded: Bytes,
        limit: Duration,
    ) -> Result<Bytes, TransportError> {
        if rpc.sender_role() == SenderRole::Candidate && self.node_ahead().is_some() {
            return Err(TransportError::Unreachable);
        }
        let outline = self.outline_for(rpc, u64::MAX);
        let known_from = outline.known_from;
        let mut answer = self.send(to, outline, &encoded, limit).await?;
        if answer
            .as_ref()
            .is_err_and(|committed| *committed < known_from)
        {
            answer = self
                .send(to, self.outline_for(rpc, 0), &encoded, limit)
                .await?;
        }
        answer.map_err(|_| TransportError::Unreachable)
    }

    /// Sends a Raft RPC that needs no response. The next one that has a response finds any conflict.
    pub(in crate::raft) fn notify(&self, to: NodeId, rpc: &Request, encoded: &Bytes) {
        let request = self.wrap(to, self.outline_for(rpc, u64::MAX), encoded);
        self.transport.notify(to, request);
    }

    fn wrap(&self, to: NodeId, outline: LogHistory, request: &Bytes) -> Bytes {
        // The log of a new cluster, or of an earlier release, has no hash until its version is raised.
        let is_understood = outline.is_hashed() || self.state.lock().conflicts.contains_key(&to);
        if !is_understood {
            return request.clone();
        }
        let mut out = Vec::with_capacity(request.len() + 256);
        out.extend(PREFIX);
        out.push(u8::from(outline.known_from <= self.own.lock().known_from));
        outline.put(&mut out);
        put_bytes(&mut out, request);
        out.into()
    }

    /// The inner error is a rejection, with the other node's commit index.
    async fn send(
        &self,
        to: NodeId,
        outline: LogHistory,
        request: &Bytes,
        limit: Duration,
    ) -> Result<Result<Bytes, u64>, TransportError> {
        let request = self.wrap(to, outline, request);
        let answer = self.transport.request(to, request, limit).await?;
        if !answer.starts_with(&PREFIX) {
            return Ok(Ok(answer));
        }
        let theirs = LogHistory::decode(answer.slice(PREFIX.len()..));
        let theirs = theirs.map_err(|Malformed| TransportError::Unreachable)?;
        self.compare(to, &theirs);
        Ok(Err(theirs.committed))
    }

    /// Separates a request from its sender's history.
    pub fn unwrap(request: Bytes) -> Result<(Option<Presented>, Bytes), Malformed> {
        if !request.starts_with(&PREFIX) {
            return Ok((None, request));
        }
        let mut reader = Reader::new(request.slice(PREFIX.len()..));
        let presented = Presented {
            is_complete: reader.flag()?,
            history: Arc::new(LogHistory::read(&mut reader)?),
        };
        Ok((Some(presented), reader.bytes()?))
    }

    /// Returns the response to a request that must not be handled. The caller keeps `presented`
    /// until it has handled any other.
    pub fn rejection(
        &self,
        from: NodeId,
        role: SenderRole,
        presented: Option<&Presented>,
    ) -> Option<Bytes> {
        let is_admitted = match presented {
            Some(theirs) => self.compare(from, &theirs.history) && self.admit(from, role, theirs),
            None => {
                let own = self.own.lock();
                role == SenderRole::Follower || own.epochs_up_to(own.committed).is_empty()
            }
        };
        (!is_admitted).then(|| [&PREFIX[..], &self.history().encode()].concat().into())
    }

    /// Enforces Leader Completeness (figure 3.2 of Ongaro's dissertation), which Raft only assumes.
    fn admit(&self, from: NodeId, role: SenderRole, presented: &Presented) -> bool {
        let theirs = &presented.history;
        let own = self.own.lock();
        if role == SenderRole::Follower {
            return own.continues(theirs);
        }
        let is_comparable = presented.is_complete || theirs.mark(own.committed).is_some();
        if !is_comparable || !theirs.continues(&own) {
            return false;
        }
        let mut state = self.state.lock();
        if role == SenderRole::Candidate {
            return state
                .reported_commit
                .is_none_or(|(committed, _)| theirs.last >= committed);
        }
        if let Some((leader, request)) = &state.in_progress
            && *leader != from
            && request
                .upgrade()
                .is_some_and(|other| !theirs.continues(&other))
        {
            return false;
        }
        state.in_progress = Some((from, Arc::downgrade(theirs)));
        if let Some(rank) = theirs.quorum {
            state.quorum = Some((rank, Instant::now()));
            state.reported_commit = Some((theirs.committed, from));
        }
        true
    }

    fn outline(&self, from: u64) -> LogHistory {
        let mut outline = self.own.lock().outline(from);
        let quorum = self.state.lock().quorum;
        let current = quorum.filter(|(_, confirmed)| confirmed.elapsed() < self.quorum_lifetime);
        outline.quorum = current.map(|(rank, _)| rank);
        outline
    }

    /// Includes the hashes of the entries that the receiver may take for its own.
    fn outline_for(&self, rpc: &Request, from: u64) -> LogHistory {
        let Request::Append(append) = rpc else {
            return self.history();
        };
        let previous = append.prev_log_id.map_or(0, |id| id.index);
        let mut outline = self.outline(from.min(previous));
        let mut sample = self.own.lock().sample(previous);
        let mut add = |id: Option<crate::raft::LogId>, sample| {
            // A deposed leader's log may have other entries by now.
            let is_current = id.is_some_and(|id| {
                let epoch = outline.epochs_up_to(id.index).last();
                epoch.is_some_and(|epoch| epoch.leader == (id.leader_id.term, id.leader_id.node_id))
            });
            if is_current {
                outline.add_sample(sample);
            }
        };
        add(append.prev_log_id, sample);
        for entry in &append.entries {
            let hash = sealing::hash_of(entry, sample.map(|(_, hash)| hash));
            sample = hash.map(|hash| (entry.log_id.index, hash));
            add(Some(entry.log_id), sample);
        }
        outline
    }
}
