//! `cluster leave` and `cluster remove`. A node departs only once its data is on the remaining
//! nodes (delivery: handover).
//!
//! On a shared database, a node has no data of its own except for files in unshared directories.
//! With a replicated store, `handover.rs` runs first, for one node at a time (`lock.rs`).
//!
//! The handover takes a lock in the database, has the remaining nodes fetch the listed uploads,
//! waits until they have applied the log, and moves the leadership. Only then is the node marked as
//! removed, and removed from Raft. An upload that is listed in the meantime checks its second copy
//! after it has written its row, and is acknowledged only then.

mod handover;
mod lock;
mod loss;

use cluster::NodeId;
use meerkat_storage::NodeState;
use meerkat_storage::replicated_blobs::{FileList, ReplicatedBlobs};

use crate::operator_actions::{CHANGE_TIMEOUT, find_node};
use crate::{ActionError, ClusterNode, Membership};
use handover::Handover;
pub use loss::{HandoverError, Loss};

/// The files that a departure affects, and the operator's choice.
#[derive(Default)]
pub struct Departure<'a> {
    /// This node's upload directory, if the nodes replicate their uploads.
    pub uploads: Option<&'a ReplicatedBlobs>,
    /// The files in directories that the departing node should share with the others, but does not.
    pub unshared: FileList,
    /// Whether to skip the handover.
    pub discard_data: bool,
}

impl Membership {
    /// Removes this node from the cluster. It serves no clients afterwards.
    pub async fn leave(&self, departure: Departure<'_>) -> Result<String, ActionError> {
        let inner = self.inner()?;
        if inner
            .member
            .status()
            .nodes
            .iter()
            .filter(|node| node.node != inner.id)
            .count()
            == 0
        {
            return Err(ActionError::OnlyNode(self.name.clone()));
        }
        let member = inner.member.clone();
        let id = inner.id;
        let note = inner
            .prepare_departure(id, self.name.as_str(), departure)
            .await?;
        // A replica cannot write once it has left.
        let is_replica = inner.store.replica().is_some();
        if is_replica {
            inner.forget(id).await?;
        }
        let is_complete = inner
            .thread
            .run(async move { member.remove(id, CHANGE_TIMEOUT).await })
            .await
            == Some(true);
        // The id may be retired although the rest of the removal timed out. The leader then
        // completes it, based on the database.
        if !is_complete && !inner.member.is_removed() {
            return Err(if is_replica {
                ActionError::RemovalPending(self.name.to_string(), note)
            } else {
                ActionError::NoQuorum
            });
        }
        if !is_replica {
            inner.forget(id).await?;
        }
        let cluster_directory = &inner.directory;
        let forgotten = cluster_directory
            .set_join_target(None)
            .and_then(|()| std::fs::remove_file(cluster_directory.path().join("node.json")));
        if let Err(error) = forgotten {
            tracing::warn!(%error, "failed to remove the node's identity from the data directory");
        }
        inner.mark_removed("has left the cluster");
        Ok(format!("{} has left the cluster{note}", self.name))
    }

    /// Removes another node, given by name or id.
    pub async fn remove(
        &self,
        node: &str,
        force: bool,
        departure: Departure<'_>,
    ) -> Result<String, ActionError> {
        let inner = self.inner()?;
        let (id, name) = self.removable(node, force)?;
        let note = inner.prepare_departure(id, &name, departure).await?;
        // Update the database first: a node that is down learns of its removal there, and no member
        // admits it again.
        inner.forget(id).await?;
        let member = inner.member.clone();
        if inner
            .thread
            .run(async move { member.remove(id, CHANGE_TIMEOUT).await })
            .await
            != Some(true)
        {
            return Err(ActionError::RemovalPending(name, note));
        }
        inner.links.removed(id);
        Ok(format!("{name} was removed from the cluster{note}"))
    }

    /// Returns the id and the name of the node that [`Membership::remove`] would remove.
    pub fn removable(&self, node: &str, force: bool) -> Result<(NodeId, String), ActionError> {
        let inner = self.inner()?;
        let status = inner.member.status();
        let found = find_node(&status, node)?;
        let id = found.node;
        let name = found.peer.name.clone();
        if id == inner.id {
            return Err(ActionError::RemoveSelf(name));
        }
        if found.is_up && !force {
            return Err(ActionError::NodeIsUp(name));
        }
        if !status.has_quorum {
            return Err(ActionError::NoQuorum);
        }
        Ok((id, name))
    }
}

impl ClusterNode {
    /// Succeeds if the node may be removed now. Returns the end of the operator's message, which
    /// lists any discarded data.
    async fn prepare_departure(
        &self,
        id: NodeId,
        name: &str,
        departure: Departure<'_>,
    ) -> Result<String, ActionError> {
        let mut loss = Loss {
            files: departure.unshared,
            ..Loss::default()
        };
        if !loss.is_empty() && !departure.discard_data {
            return Err(HandoverError::Unshared.refuse(name, loss));
        }
        if let Some(replica) = self.store.replica() {
            let handover = Handover {
                node: self,
                replica,
                uploads: departure.uploads,
                departing: id,
                name,
                is_skipped: departure.discard_data,
            };
            loss = Box::pin(handover.run(loss)).await?;
        }
        if !departure.discard_data {
            return Ok(String::new());
        }
        tracing::warn!(node = name, %loss, "removing a node without a handover");
        Ok(format!(" without a handover, which loses {loss}"))
    }

    async fn forget(&self, id: NodeId) -> Result<(), ActionError> {
        let address = if id == self.id {
            self.part.address.clone()
        } else {
            String::new()
        };
        self.store
            .update_node(id.0, &address, NodeState::Removed)
            .await?;
        Ok(())
    }
}
