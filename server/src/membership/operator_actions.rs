//! Cluster operations that an operator runs through this node.

use std::path::Path;
use std::time::Duration;

use cluster::{ClusterStatus, NodeId, NodeStatus, Role};
use futures_util::future::join_all;
use meerkat_config::NodeName;
use meerkat_storage::{NodeState, Store};

use super::environment::read_environment_with;
use super::opening::{is_answered, keeps_for_itself};
use super::plan::{self, Plan, PlanError};
use super::status_report::is_called;
use super::{ClusterMode, ClusterNode, JoinProgress, Membership};

/// Timeout for a membership change.
const CHANGE: Duration = Duration::from_secs(20);

/// The error of a cluster operation, with a message for the operator.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ActError {
    /// There is no such node.
    NotFound(String),
    /// The operation is invalid for this node or in its current state.
    Refused(String),
    /// The cluster or the database is currently unavailable.
    Unavailable(String),
}

type Done = Result<String, ActError>;

/// The outcome of a join request.
pub struct Joins {
    pub message: String,
    /// Whether the process must restart.
    pub begins_anew: bool,
}

impl Membership {
    /// Records the node to join. Joining needs a restart, so this first checks that it can succeed.
    pub async fn join(
        &self,
        data_dir: &Path,
        config: &meerkat_config::Cluster,
        store: &dyn Store,
        with: &NodeName,
    ) -> Result<Joins, ActError> {
        if *with == self.name {
            return Err(ActError::Refused(format!("{with} is this node")));
        }
        if !store.is_shared() {
            return Err(ActError::Refused(keeps_for_itself(
                &self.name,
                with.as_str(),
            )));
        }
        if let ClusterMode::In(inner) = &self.kind
            && !inner.standing.borrow().is_over()
        {
            let status = inner.member.status();
            if status
                .nodes
                .iter()
                .any(|node| node.peer.name == with.as_str())
            {
                let message = format!("{} is already clustered with {with}", self.name);
                return Ok(Joins {
                    message,
                    begins_anew: false,
                });
            }
            if !status.nodes.is_empty() {
                return Err(ActError::Refused(format!(
                    "{} is in a cluster that {with} is not a member of: a database can have only one cluster",
                    self.name
                )));
            }
        }
        self.would_join(config, with)?;
        self.check_reachable(store, with, config.listen.port())
            .await?;
        let place = super::ClusterFolder::of(data_dir);
        let is_out = match &self.kind {
            ClusterMode::Alone => false,
            ClusterMode::In(inner) => inner.standing.borrow().is_over(),
            ClusterMode::Out(_) => true,
        };
        // Discard the previous identity, so that the node joins as a new one.
        let cleared = if is_out { place.clear() } else { Ok(()) };
        cleared
            .and_then(|()| place.set_with(Some(with)))
            .map_err(|error| {
                ActError::Unavailable(format!("{}: {error}", place.folder().display()))
            })?;
        let message = format!("{} is restarting to join {with}", self.name);
        Ok(Joins {
            message,
            begins_anew: true,
        })
    }

    /// Checks that the next start would run as a cluster node.
    fn would_join(
        &self,
        config: &meerkat_config::Cluster,
        with: &NodeName,
    ) -> Result<(), ActError> {
        let around = read_environment_with(&meerkat_config::environment(), Some(with.clone()))
            .map_err(ActError::Refused)?;
        match plan::plan(&around, config) {
            Ok(Plan { part: Some(part), .. }) if part.role != plan::Role::JoinsNobody => Ok(()),
            Ok(_) => Err(ActError::Refused(format!(
                "joining is disabled by the environment of {}: start it without JOIN_CLUSTER=false",
                self.name
            ))),
            Err(PlanError::NoProof { .. }) => Err(ActError::Refused(
                "the nodes have no credentials to authenticate each other: set cluster.cookie (or CLUSTER_COOKIE) to \
                 the same secret on each of them"
                    .to_owned(),
            )),
            Err(error) => Err(ActError::Refused(error.to_string())),
        }
    }

    /// Checks that the node responds or, if it is a member, that any member does. A mistyped name
    /// must not stop a running server.
    async fn check_reachable(
        &self,
        store: &dyn Store,
        with: &NodeName,
        port: u16,
    ) -> Result<(), ActError> {
        let mut rows = store
            .nodes()
            .await
            .map_err(|error| ActError::Unavailable(error.to_string()))?;
        rows.retain(|row| row.state == NodeState::Member && row.name != self.name.as_str());
        let places: Vec<String> = match rows.iter().any(|row| row.name == with.as_str()) {
            true => rows.into_iter().map(|row| row.address).collect(),
            false => vec![meerkat_config::address(with.host(), port)],
        };
        match join_all(places.iter().map(|place| is_answered(place)))
            .await
            .contains(&true)
        {
            true => Ok(()),
            false => Err(ActError::Refused(format!(
                "{with} is not responding at {}, so {} was left unchanged; check the name, or start that node first",
                places.join(", "),
                self.name
            ))),
        }
    }

    /// Removes this node from the cluster. It serves no clients afterwards.
    pub async fn leave(&self) -> Done {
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
            return Err(ActError::Refused(format!(
                "{} is the only node of its cluster",
                self.name
            )));
        }
        let (member, id) = (inner.member.clone(), inner.id);
        let is_whole = inner
            .thread
            .run(async move { member.remove(id, CHANGE).await })
            .await
            == Some(true);
        // The id may be retired although the rest of the removal timed out. The leader then
        // completes it, based on the database.
        if !is_whole && !inner.member.is_removed() {
            return Err(no_majority());
        }
        inner.forget(id).await?;
        let place = &inner.place;
        let forgotten = place
            .set_with(None)
            .and_then(|()| std::fs::remove_file(place.folder().join("node.json")));
        if let Err(error) = forgotten {
            tracing::warn!(%error, "failed to remove the node's identity from the data directory");
        }
        inner.mark_removed("has left the cluster");
        Ok(format!("{} has left the cluster", self.name))
    }

    /// Removes another node, given by name or id.
    pub async fn remove(&self, node: &str, force: bool) -> Done {
        let inner = self.inner()?;
        let status = inner.member.status();
        let found = status.nodes.iter().find(|other| is_called(other, node));
        let found = found
            .ok_or_else(|| ActError::NotFound(format!("there is no node {node} in the cluster")))?;
        let (id, name) = (found.node, found.peer.name.clone());
        if id == inner.id {
            return Err(ActError::Refused(format!(
                "{name} is this node: use `meerkatctl cluster leave` to remove it"
            )));
        }
        if found.is_up && !force {
            return Err(ActError::Refused(format!(
                "{name} is up: run `meerkatctl cluster leave` on that node, or use --force to remove it from here"
            )));
        }
        if !status.has_quorum {
            return Err(no_majority());
        }
        // Update the database first: a node that is down learns of its removal there, and no member
        // admits it again.
        inner.forget(id).await?;
        let member = inner.member.clone();
        if inner
            .thread
            .run(async move { member.remove(id, CHANGE).await })
            .await
            != Some(true)
        {
            return Err(ActError::Unavailable(format!(
                "{name} is marked as removed in the database and has stopped serving clients; it will disappear from the list when the \
                 cluster has quorum again"
            )));
        }
        inner.links.removed(id);
        Ok(format!("{name} was removed from the cluster"))
    }

    /// Transfers leadership to one of the available nodes in `there`. Without a name, prefers a
    /// voter.
    pub async fn transfer_leader(&self, to: Option<&str>, there: &[NodeId]) -> Done {
        let inner = self.inner()?;
        let status = inner.member.status();
        let leader = status.leader.ok_or_else(no_majority)?;
        let found = match to {
            Some(to) => status.nodes.iter().find(|node| is_called(node, to)),
            None => next_leader(&status, there),
        };
        let found = found.ok_or_else(|| {
            ActError::NotFound("no such node is available to become the leader".to_owned())
        })?;
        let (member, id, name) = (inner.member.clone(), found.node, &found.peer.name);
        if id != leader && !there.contains(&id) {
            return Err(ActError::Refused(format!(
                "{name} cannot become the leader: it is not responding, or is drained"
            )));
        }
        if inner
            .thread
            .run(async move { member.transfer_leader(id, CHANGE).await })
            .await
            != Some(true)
        {
            return Err(ActError::Unavailable(format!(
                "failed to transfer leadership to {name}"
            )));
        }
        Ok(format!("{name} is the leader"))
    }

    pub fn leads(&self) -> bool {
        self.inner()
            .is_ok_and(|inner| inner.member.status().leader == Some(inner.id))
    }

    /// Transfers leadership before this node stops. If no other node is available, there is no
    /// leader until it returns.
    pub async fn give_up_leadership(&self, there: &[NodeId]) {
        let Ok(inner) = self.inner() else { return };
        let Some(next) = next_leader(&inner.member.status(), there).map(|node| node.node) else {
            return tracing::info!(
                "stopping while leader: no other node is available to take over"
            );
        };
        let member = inner.member.clone();
        if inner
            .thread
            .run(async move { member.give_up_leadership(next).await })
            .await
            != Some(true)
        {
            tracing::warn!("stopping before another node has taken over as leader");
        }
    }

    /// Takes a Raft snapshot, and compacts this node's log.
    pub async fn snapshot(&self) -> Done {
        let inner = self.inner()?;
        let member = inner.member.clone();
        inner
            .thread
            .run(async move { member.snapshot().await })
            .await;
        Ok("Taking a snapshot of the session table".to_owned())
    }

    pub(super) fn inner(&self) -> Result<&ClusterNode, ActError> {
        match &self.kind {
            ClusterMode::In(inner) => match &*inner.standing.borrow() {
                JoinProgress::Out(why) | JoinProgress::Refused(why) | JoinProgress::Dead(why) => {
                    Err(ActError::Refused(why.clone()))
                }
                _ => Ok(inner),
            },
            ClusterMode::Alone => Err(ActError::Refused(format!(
                "{} is a single node, not a member of a cluster",
                self.name
            ))),
            ClusterMode::Out(out) => Err(ActError::Refused(out.why.clone())),
        }
    }
}

impl ClusterNode {
    async fn forget(&self, id: NodeId) -> Result<(), ActError> {
        let address = match id == self.id {
            true => self.part.address.clone(),
            false => String::new(),
        };
        let noted = self
            .store
            .note_node(id.0, &address, NodeState::Removed)
            .await;
        noted
            .map(drop)
            .map_err(|error| ActError::Unavailable(error.to_string()))
    }
}

/// Chooses the next leader among the available nodes, preferring a voter.
fn next_leader<'a>(status: &'a ClusterStatus, there: &[NodeId]) -> Option<&'a NodeStatus> {
    let others = status
        .nodes
        .iter()
        .filter(|node| status.leader != Some(node.node));
    others
        .filter(|node| there.contains(&node.node))
        .min_by_key(|node| node.role == Role::Learner)
}

fn no_majority() -> ActError {
    ActError::Unavailable("the cluster has no quorum: no permanent change was made".to_owned())
}

impl std::fmt::Display for ActError {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            ActError::NotFound(why) | ActError::Refused(why) | ActError::Unavailable(why) => {
                f.write_str(why)
            }
        }
    }
}

impl std::error::Error for ActError {}
