//! Handles requests from other nodes.

use std::sync::Arc;

use bytes::Bytes;
use tokio::time::Instant;

use super::{Inner, leader_duties, upgrade};
use crate::envelope::{self, IncomingRequest, LeaderReply, LeaderRequest};
use crate::raft::{HistoryGuard, Leadership, Presented, SenderRole};
use crate::transport::Answers;
use crate::{Batch, Command, Fut, Malformed, NodeAddress, NodeId};

impl Answers for Inner {
    fn answer(self: Arc<Self>, from: NodeId, request: Bytes) -> Fut<'static, Bytes> {
        Box::pin(async move {
            let answer = self.dispatch(from, request).await;
            answer.unwrap_or_else(|_| {
                tracing::warn!(
                    node = from.0,
                    "failed to decode a request from another node"
                );
                LeaderReply::RetryLater.encode(self.table.version())
            })
        })
    }
}

impl Inner {
    async fn dispatch(&self, from: NodeId, request: Bytes) -> Result<Bytes, Malformed> {
        let (presented, request) = HistoryGuard::unwrap(request)?;
        let presented = presented.as_ref();
        let request = match envelope::read_request(request)? {
            IncomingRequest::Raft(reader) => return self.raft.serve(from, presented, reader).await,
            IncomingRequest::Leader(request) => request,
        };
        if let Some(rejection) = self
            .raft
            .guard
            .rejection(from, SenderRole::Follower, presented)
        {
            return Ok(rejection);
        }
        let last_leader = presented.and_then(Presented::last_leader);
        let reply = self.handle_leader_request(from, last_leader, request).await;
        Ok(reply.encode(self.table.version()))
    }

    /// `last_leader` is that of the last entry in the sender's log, if the request has reported it.
    pub(super) async fn handle_leader_request(
        &self,
        from: NodeId,
        last_leader: Option<Leadership>,
        request: LeaderRequest,
    ) -> LeaderReply {
        // A leaving node retries until its removal is complete. Marking its id as removed is only
        // the first step, so its retries must not be rejected.
        let is_leaving = matches!(request, LeaderRequest::Remove { node } if node == from);
        if !is_leaving && self.table.node(from).is_some_and(|seen| seen.is_removed) {
            return LeaderReply::Removed;
        }
        let leader = self.raft.leader();
        if leader != Some(self.id) {
            return LeaderReply::NotLeader(leader);
        }
        if self.is_outdated() && !matches!(request, LeaderRequest::Upgrade { .. }) {
            return LeaderReply::NotLeader(None);
        }
        match request {
            LeaderRequest::Propose(batch) => {
                let Some(number) = validate_proposal(from, &batch) else {
                    return LeaderReply::RetryLater;
                };
                let _joining = if number == 0 {
                    Some(self.join_lock.read().await)
                } else {
                    None
                };
                self.propose_locally(from, batch).await
            }
            LeaderRequest::Join { node, peer } => self.add_node(node, peer).await,
            LeaderRequest::Remove { node } => leader_duties::remove(self, node).await,
            LeaderRequest::Lead { node } => self.handle_leadership_transfer(node).await,
            LeaderRequest::Upgrade { version } => upgrade::raise(self, version).await,
            LeaderRequest::Append(record) => self.append_record(from, &record).await,
            LeaderRequest::Report(report) => LeaderReply::Decision {
                exclusion: self.exclusions.lock().record(from, report, Instant::now()),
                committed: self.log_observer.applied_index(),
            },
            LeaderRequest::ReadIndex | LeaderRequest::EndIndex => {
                let Some(mut index) = self.read_index_for(from, last_leader).await else {
                    return LeaderReply::RetryLater;
                };
                if request == LeaderRequest::EndIndex {
                    index = index.max(self.raft.status().last_log);
                }
                self.raft.awaited.add(from, index);
                LeaderReply::Index(index)
            }
        }
    }

    async fn read_index_for(&self, from: NodeId, last_leader: Option<Leadership>) -> Option<u64> {
        if let Some(last) = last_leader
            && let Some(index) = self.raft.read_index_for(from, last).await
        {
            return Some(index);
        }
        self.raft.read_index().await
    }

    async fn add_node(&self, node: NodeId, peer: NodeAddress) -> LeaderReply {
        let _joining = self.join_lock.read().await;
        let members = self.raft.status().members;
        if members.get(&node) == Some(&peer) {
            return LeaderReply::Done;
        }
        // A member with the same name but another id is this node before it lost its disk.
        let before = members
            .iter()
            .find(|(other, known)| **other != node && known.name == peer.name);
        if let Some((before, _)) = before {
            tracing::info!(
                name = peer.name,
                old = before.0,
                new = node.0,
                "node is rejoining with a new id"
            );
            if leader_duties::remove(self, *before).await != LeaderReply::Done {
                return LeaderReply::RetryLater;
            }
        }
        let taken = if members.contains_key(&node) {
            self.raft.set_node(node, peer).await
        } else {
            self.raft.add_learner(node, peer).await
        };
        match taken {
            Ok(()) => LeaderReply::Done,
            Err(_) => LeaderReply::RetryLater,
        }
    }

    /// Transfers leadership to `node`. Replies `Done` once `node` is the leader.
    async fn handle_leadership_transfer(&self, node: NodeId) -> LeaderReply {
        if node == self.id {
            return LeaderReply::Done;
        }
        match leader_duties::transfer_leadership(self, node).await {
            Some(leader) if leader == node => LeaderReply::Done,
            other => LeaderReply::NotLeader(other),
        }
    }
}

/// Validates a proposed batch, and returns its number if it is acceptable.
///
/// Every node must be able to decode a log entry, so the batch must be well-formed. It must also
/// belong to the sender, and contain no commands reserved for the leader: declaring a node down,
/// removing a node, or raising the version.
fn validate_proposal(from: NodeId, batch: &Bytes) -> Option<u64> {
    let is_leader_only = |command: &Command| {
        matches!(
            command,
            Command::NodeDown { .. } | Command::Remove { .. } | Command::Upgrade { .. }
        )
    };
    let batch = Batch::decode(batch.clone()).ok()?;
    let is_allowed = batch.node == from && !batch.commands.iter().any(is_leader_only);
    is_allowed.then_some(batch.number)
}
