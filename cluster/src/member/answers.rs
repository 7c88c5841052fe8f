//! What this node answers to others.

use std::sync::Arc;

use bytes::Bytes;

use super::{Inner, leader_duties, upgrade};
use crate::envelope::{self, LeaderReply, LeaderRequest, Received};
use crate::transport::Answers;
use crate::{Batch, Command, Fut, NodeAddress, NodeId};

impl Answers for Inner {
    fn answer(self: Arc<Self>, from: NodeId, request: Bytes) -> Fut<'static, Bytes> {
        Box::pin(async move {
            let answer = match envelope::read_request(request) {
                Ok(Received::Raft(reader)) => self.raft.serve(from, reader).await,
                Ok(Received::Ask(ask)) => Ok(self
                    .answer_request(from, ask)
                    .await
                    .encode(self.table.version())),
                Err(malformed) => Err(malformed),
            };
            answer.unwrap_or_else(|_| {
                tracing::warn!(
                    node = from.0,
                    "a request from another node that cannot be read"
                );
                LeaderReply::NotNow.encode(self.table.version())
            })
        })
    }
}

impl Inner {
    pub(super) async fn answer_request(&self, from: NodeId, ask: LeaderRequest) -> LeaderReply {
        // Who leaves asks until everything of it is done, of which the end of its id is the first part.
        let is_leaving = matches!(ask, LeaderRequest::Remove { node } if node == from);
        if !is_leaving && self.table.node(from).is_some_and(|seen| seen.is_removed) {
            return LeaderReply::Removed;
        }
        let leader = self.raft.leader();
        if leader != Some(self.id) {
            return LeaderReply::NotLeader(leader);
        }
        match ask {
            LeaderRequest::Propose(batch) => {
                let Some(number) = number_of_own(from, &batch) else {
                    return LeaderReply::NotNow;
                };
                let _coming = if number == 0 {
                    Some(self.coming.read().await)
                } else {
                    None
                };
                self.propose_here(batch).await
            }
            LeaderRequest::Join { node, peer } => self.add_node(node, peer).await,
            LeaderRequest::Remove { node } => leader_duties::remove(self, node).await,
            LeaderRequest::Lead { node } => self.hand_leadership(node).await,
            LeaderRequest::Upgrade { version } => upgrade::raise(self, version).await,
        }
    }

    async fn add_node(&self, node: NodeId, peer: NodeAddress) -> LeaderReply {
        let _coming = self.coming.read().await;
        let members = self.raft.status().members;
        if members.get(&node) == Some(&peer) {
            return LeaderReply::Done;
        }
        // Its disk was lost, and with it the id that it had.
        let before = members
            .iter()
            .find(|(other, known)| **other != node && known.name == peer.name);
        if let Some((before, _)) = before {
            tracing::info!(
                name = peer.name,
                old = before.0,
                new = node.0,
                "a node comes with a new id"
            );
            if leader_duties::remove(self, *before).await != LeaderReply::Done {
                return LeaderReply::NotNow;
            }
        }
        let taken = match members.contains_key(&node) {
            true => self.raft.set_node(node, peer).await,
            false => self.raft.add_learner(node, peer).await,
        };
        match taken {
            Ok(()) => LeaderReply::Done,
            Err(_) => LeaderReply::NotNow,
        }
    }

    /// Done when this node leads no more.
    async fn hand_leadership(&self, node: NodeId) -> LeaderReply {
        if node == self.id {
            return LeaderReply::Done;
        }
        match leader_duties::transfer_leadership(self, node).await {
            Some(leader) if leader == node => LeaderReply::Done,
            other => LeaderReply::NotLeader(other),
        }
    }
}

/// What goes into the log is read by every node: it is whole, and its node's own. Only the leader
/// declares others down, takes them out, or raises the version. Its number, if all that is so.
fn number_of_own(from: NodeId, batch: &Bytes) -> Option<u64> {
    let is_leaders = |command: &Command| {
        matches!(
            command,
            Command::NodeDown { .. } | Command::Remove { .. } | Command::Upgrade { .. }
        )
    };
    let batch = Batch::decode(batch.clone()).ok()?;
    let is_allowed = batch.node == from && !batch.commands.iter().any(is_leaders);
    is_allowed.then_some(batch.number)
}
