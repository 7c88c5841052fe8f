//! Brings a departing node's uploads and writes to the remaining nodes of a cluster on SQLite.
//!
//! The node serves clients meanwhile. Its later uploads get a second copy before they are
//! acknowledged, and its later writes go through the log of a leader that remains.

use std::time::Duration;

use cluster::{ClusterStatus, NodeId, Role};
use meerkat_storage::replica::Replica;
use meerkat_storage::replicated_blobs::{ReplicatedBlobs, UploadHandoverError};
use meerkat_storage::{NodeState, StoreError};
use tokio::time::{Instant, sleep};

use super::lock::DepartureLock;
use super::{HandoverError, Loss};
use crate::operator_actions::{CHANGE_TIMEOUT, next_leader};
use crate::{ActionError, ClusterNode};

/// The attempts outlast an election, and the time until a stopped node is declared down.
const ATTEMPTS: u32 = 12;
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The time that a remaining node has to apply the writes.
const APPLY_TIMEOUT: Duration = Duration::from_mins(5);
/// The same while the loss is listed.
const LISTING_TIMEOUT: Duration = Duration::from_secs(3);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub(super) struct Handover<'a> {
    /// The node that runs the command, which need not be the departing one.
    pub node: &'a ClusterNode,
    pub replica: &'a dyn Replica,
    pub uploads: Option<&'a ReplicatedBlobs>,
    pub departing: NodeId,
    /// The departing node's name.
    pub name: &'a str,
    /// Whether to list the loss instead of preventing it.
    pub is_skipped: bool,
}

impl Handover<'_> {
    /// Returns `loss`, with what a skipped handover adds to it. On success the lock remains held,
    /// and the caller must remove the node at once.
    pub(super) async fn run(&self, loss: Loss) -> Result<Loss, ActionError> {
        self.remaining().await?;
        let mut lock = DepartureLock::acquire(self.node, self.departing).await?;
        let outcome = tokio::select! {
            biased;
            outcome = Box::pin(self.complete(loss)) => outcome,
            error = lock.keep() => return Err(error),
        };
        if outcome.is_ok() {
            lock.renew().await?;
        } else {
            lock.release().await;
        }
        outcome
    }

    async fn complete(&self, mut loss: Loss) -> Result<Loss, ActionError> {
        let mut attempts = 0;
        let failure = loop {
            let remaining = self.remaining().await?;
            if self.is_skipped || !self.is_running() {
                break None;
            }
            attempts += 1;
            match self.attempt(&remaining).await {
                // A node may have failed during a long attempt.
                Ok(()) => return self.remaining().await.map(|_| loss),
                Err(
                    error @ (HandoverError::Lagging(_)
                    | HandoverError::Leadership
                    | HandoverError::Differs),
                ) => {
                    break Some(error);
                }
                Err(error) if attempts == ATTEMPTS => break Some(error),
                Err(_) => sleep(RETRY_DELAY).await,
            }
        };
        self.list_loss(&mut loss).await?;
        match failure {
            Some(error) => Err(error.refuse(self.name, loss)),
            None if self.is_skipped || loss.is_empty() => Ok(loss),
            None if loss.has_other_data => Err(HandoverError::Differs.refuse(self.name, loss)),
            None => Err(HandoverError::Down.refuse(self.name, loss)),
        }
    }

    async fn attempt(&self, remaining: &[NodeId]) -> Result<(), HandoverError> {
        if self.has_other_data(remaining).await? {
            return Err(HandoverError::Differs);
        }
        let store = &*self.node.store;
        if let Some(uploads) = self.uploads {
            let copied = uploads.hand_over(store, self.departing, remaining).await;
            copied.map_err(|error| match error {
                UploadHandoverError::Store(error) => HandoverError::Store(error),
                UploadHandoverError::Node(id, error) => {
                    HandoverError::Uploads(self.name_of(id), error)
                }
            })?;
        }
        store.flush().await?;
        let position = self.replica.status().committed;
        for &id in remaining {
            self.until_applied(id, position, APPLY_TIMEOUT).await?;
        }
        self.transfer_leadership(remaining).await
    }

    async fn until_applied(
        &self,
        id: NodeId,
        position: u64,
        limit: Duration,
    ) -> Result<(), HandoverError> {
        // This node proves its own copy by each write to the lock.
        if id == self.node.id {
            return Ok(());
        }
        let deadline = Instant::now() + limit;
        while Instant::now() < deadline {
            match self.replica.has_applied(id, position).await {
                Ok(true) => return Ok(()),
                Ok(false) => sleep(POLL_INTERVAL).await,
                Err(error) => return Err(HandoverError::Database(self.name_of(id), error)),
            }
        }
        Err(HandoverError::Lagging(self.name_of(id)))
    }

    /// The only voter of two nodes commits alone, so it must step down before its removal is final.
    async fn transfer_leadership(&self, remaining: &[NodeId]) -> Result<(), HandoverError> {
        let status = self.node.member.status();
        if status.leader != Some(self.departing) {
            return Ok(());
        }
        let next = next_leader(&status, remaining)
            .ok_or(HandoverError::Leadership)?
            .node;
        let member = self.node.member.clone();
        let transfer = async move { member.transfer_leader(next, CHANGE_TIMEOUT).await };
        match self.node.thread.run(transfer).await {
            Some(true) => Ok(()),
            _ => Err(HandoverError::Leadership),
        }
    }

    async fn list_loss(&self, loss: &mut Loss) -> Result<(), ActionError> {
        let remaining = self.remaining().await?;
        if let Some(uploads) = self.uploads {
            let store = &*self.node.store;
            uploads
                .list_loss(store, self.departing, &remaining, &mut loss.files)
                .await?;
        }
        let position = self.replica.status().committed;
        loss.has_other_data = self.has_other_data(&remaining).await?;
        loss.has_database = self.departing == self.node.id;
        for id in remaining {
            if loss.has_database {
                loss.has_database = self
                    .until_applied(id, position, LISTING_TIMEOUT)
                    .await
                    .is_err();
            }
        }
        Ok(())
    }

    /// Returns whether the node has another history, or the last copy that was found to be right.
    async fn has_other_data(&self, remaining: &[NodeId]) -> Result<bool, StoreError> {
        let differing = self
            .replica
            .last_comparison()
            .await?
            .unwrap_or_default()
            .differing;
        let differs = |id: &NodeId| differing.iter().any(|copy| copy.node == self.name_of(*id));
        Ok(self.node.has_diverged(self.departing)
            || (!differing.is_empty() && remaining.iter().all(differs)))
    }

    /// Returns the other members that are up. Fails unless they can complete the removal, whose
    /// mark in the database is final.
    async fn remaining(&self) -> Result<Vec<NodeId>, ActionError> {
        let mut removed = self.node.store.nodes().await?;
        removed.retain(|row| row.state == NodeState::Removed);
        let is_removed = |id: NodeId| removed.iter().any(|row| row.id == id.0);
        if is_removed(self.node.id) {
            let reason = format!("{} was removed from the cluster", self.node.name);
            return Err(ActionError::NotMember(reason));
        }
        let mut status = self.node.member.status();
        status
            .nodes
            .retain(|other| other.node != self.departing && !is_removed(other.node));
        if status.nodes.is_empty() {
            return Err(ActionError::OnlyNode(self.node.name.clone()));
        }
        if self.is_running() && !can_continue_without(&status, self.departing) {
            return Err(ActionError::StillNeeded(self.name.to_owned()));
        }
        let up = status.nodes.iter().filter(|other| other.is_up);
        Ok(up.map(|other| other.node).collect())
    }

    fn is_running(&self) -> bool {
        let members = self.node.member.status().nodes;
        self.departing == self.node.id
            || members
                .iter()
                .any(|other| other.node == self.departing && other.is_up)
    }

    fn name_of(&self, id: NodeId) -> String {
        let mut members = self.node.member.status().nodes.into_iter();
        let found = members.find(|other| other.node == id);
        found.map_or_else(|| format!("node {}", id.0), |other| other.peer.name)
    }
}

/// Returns whether a majority of the other voters is up or, if there are none, any other node.
fn can_continue_without(status: &ClusterStatus, id: NodeId) -> bool {
    let others = || status.nodes.iter().filter(|node| node.node != id);
    let voters = || others().filter(|node| node.role != Role::Learner);
    match voters().count() {
        0 => others().any(|node| node.is_up),
        count => 2 * voters().filter(|node| node.is_up).count() > count,
    }
}
