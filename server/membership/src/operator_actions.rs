//! Cluster operations that an operator runs through this node.

use std::path::Path;
use std::time::Duration;

use cluster::{ClusterStatus, NodeId, NodeStatus, Role};
use futures_util::future::join_all;
use meerkat_config::NodeName;
use meerkat_storage::{NodeState, Store};

use super::environment::read_environment_with;
use super::error::UnsharedStore;
use super::opening::accepts_connections;
use super::plan::{self, Plan, PlanError};
use super::status_report::matches_name_or_id;
use super::{ActionError, ClusterMode, ClusterNode, JoinProgress, Membership};

/// Timeout for a membership change.
pub(super) const CHANGE_TIMEOUT: Duration = Duration::from_secs(20);

type Done = Result<String, ActionError>;

/// The outcome of a join request.
pub struct JoinOutcome {
    pub message: String,
    /// Whether the process must restart.
    pub needs_restart: bool,
}

impl Membership {
    /// Records the node to join. Joining needs a restart, so this first checks that it can succeed.
    pub async fn join(
        &self,
        data_dir: &Path,
        config: &meerkat_config::Config,
        store: &dyn Store,
        with: &NodeName,
        discard: bool,
    ) -> Result<JoinOutcome, ActionError> {
        if *with == self.name {
            return Err(ActionError::JoinSelf(with.clone()));
        }
        let can_replicate = meerkat_backends::backend(config, data_dir).can_replicate();
        if !store.is_shared() && !can_replicate {
            return Err(ActionError::UnsharedStore(UnsharedStore {
                name: self.name.clone(),
                with: with.to_string(),
            }));
        }
        let cluster_directory = super::ClusterDirectory::of(data_dir);
        let has_diverged = self.has_diverged();
        if has_diverged && !discard {
            return Err(ActionError::NeedsDiscard(self.name.clone()));
        }
        if let ClusterMode::In(inner) = &self.kind
            && !inner.progress.borrow().is_over()
            && !has_diverged
        {
            let status = inner.member.status();
            if status
                .nodes
                .iter()
                .any(|node| node.peer.name == with.as_str())
            {
                let message = format!("{} is already clustered with {with}", self.name);
                return Ok(JoinOutcome {
                    message,
                    needs_restart: false,
                });
            }
            if can_replicate && status.nodes.len() > 1 && !discard {
                return Err(ActionError::NeedsDiscard(self.name.clone()));
            }
            if !can_replicate && !status.nodes.is_empty() {
                return Err(ActionError::InOtherCluster {
                    name: self.name.clone(),
                    with: with.clone(),
                });
            }
        }
        self.would_join(&config.cluster, with)?;
        self.check_reachable(store, with, config.cluster.listen.port())
            .await?;
        let is_out = match &self.kind {
            ClusterMode::Alone => false,
            ClusterMode::In(inner) => inner.progress.borrow().is_over(),
            ClusterMode::Out(_) => true,
        };
        // A removed node's copy is normally that of the cluster which it joins again.
        let sets_database_aside = can_replicate && (discard || !is_out);
        if sets_database_aside && !discard && meerkat_backends::has_sqlite_data(config, data_dir) {
            return Err(ActionError::NeedsDiscard(self.name.clone()));
        }
        // The node joins as a new one. Until then, a replica's log may have the newest data.
        let cleared = match (is_out, can_replicate) {
            (true, true) => cluster_directory.retire(),
            (true, false) => cluster_directory.clear(),
            (false, _) => Ok(()),
        };
        cleared
            .and_then(|()| cluster_directory.set_join_target(Some(with)))
            .and_then(|()| cluster_directory.set_discard_requested(sets_database_aside))
            .map_err(|error| ActionError::directory(&cluster_directory, error))?;
        let message = format!("{} is restarting to join {with}", self.name);
        Ok(JoinOutcome {
            message,
            needs_restart: true,
        })
    }

    /// Checks that the next start would run as a cluster node.
    fn would_join(
        &self,
        config: &meerkat_config::Cluster,
        with: &NodeName,
    ) -> Result<(), ActionError> {
        let host_environment =
            read_environment_with(&meerkat_config::environment(), Some(with.clone()))?;
        match plan::plan(&host_environment, config) {
            Ok(Plan {
                cluster: Some(part),
                ..
            }) if part.role != plan::Role::NeverJoins => Ok(()),
            Ok(_) => Err(ActionError::JoinDisabled(self.name.clone())),
            Err(PlanError::NoCredentials { .. }) => Err(ActionError::NoCredentials),
            Err(error) => Err(ActionError::Plan(error)),
        }
    }

    /// Checks that the node responds or, if it is a member, that any member does. A mistyped name
    /// must not stop a running server.
    async fn check_reachable(
        &self,
        store: &dyn Store,
        with: &NodeName,
        port: u16,
    ) -> Result<(), ActionError> {
        let mut rows = store.nodes().await?;
        rows.retain(|row| row.state == NodeState::Member && row.name != self.name.as_str());
        let target = rows
            .iter()
            .find(|row| row.name == with.as_str())
            .map(|row| row.address.clone());
        let target = target.unwrap_or_else(|| meerkat_config::address(with.host(), port));
        if let Some(surveyor) = &self.surveyor
            && !surveyor.may_be_admitted_by(&[target]).await
        {
            return Err(ActionError::TargetWithoutQuorum(with.clone()));
        }
        let addresses: Vec<String> = if rows.iter().any(|row| row.name == with.as_str()) {
            rows.into_iter().map(|row| row.address).collect()
        } else {
            vec![meerkat_config::address(with.host(), port)]
        };
        if join_all(
            addresses
                .iter()
                .map(|cluster_directory| accepts_connections(cluster_directory)),
        )
        .await
        .contains(&true)
        {
            Ok(())
        } else {
            Err(ActionError::TargetUnreachable {
                name: self.name.clone(),
                with: with.clone(),
                addresses,
            })
        }
    }

    /// Transfers leadership to one of the available nodes in `candidates`. Without a name, prefers a
    /// voter.
    pub async fn transfer_leader(&self, to: Option<&str>, candidates: &[NodeId]) -> Done {
        let inner = self.inner()?;
        let status = inner.member.status();
        let leader = status.leader.ok_or(ActionError::NoQuorum)?;
        let found = match to {
            Some(to) => find_node(&status, to)?,
            None => next_leader(&status, candidates).ok_or(ActionError::NoCandidate)?,
        };
        let member = inner.member.clone();
        let id = found.node;
        let name = &found.peer.name;
        if id != leader && !candidates.contains(&id) {
            return Err(ActionError::CandidateUnavailable(name.clone()));
        }
        if inner
            .thread
            .run(async move { member.transfer_leader(id, CHANGE_TIMEOUT).await })
            .await
            != Some(true)
        {
            return Err(ActionError::TransferFailed(name.clone()));
        }
        Ok(format!("{name} is the leader"))
    }

    pub fn leads(&self) -> bool {
        self.inner()
            .is_ok_and(|inner| inner.member.status().leader == Some(inner.id))
    }

    /// Transfers leadership before this node stops. If no other node is available, there is no
    /// leader until it returns.
    pub async fn give_up_leadership(&self, candidates: &[NodeId]) {
        let Ok(inner) = self.inner() else { return };
        let Some(next) = next_leader(&inner.member.status(), candidates).map(|node| node.node)
        else {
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

    pub(super) fn inner(&self) -> Result<&ClusterNode, ActionError> {
        match &self.kind {
            ClusterMode::In(inner) => match &*inner.progress.borrow() {
                JoinProgress::Out(reason)
                | JoinProgress::Refused(reason)
                | JoinProgress::Restarting(reason)
                | JoinProgress::Dead(reason) => Err(ActionError::NotMember(reason.clone())),
                _ => Ok(inner),
            },
            ClusterMode::Alone => Err(ActionError::SingleNode(self.name.clone())),
            ClusterMode::Out(out) => Err(ActionError::NotMember(out.reason())),
        }
    }
}

/// Chooses the next leader among the available nodes, preferring a voter.
pub(super) fn next_leader<'a>(
    status: &'a ClusterStatus,
    candidates: &[NodeId],
) -> Option<&'a NodeStatus> {
    let others = status
        .nodes
        .iter()
        .filter(|node| status.leader != Some(node.node));
    others
        .filter(|node| candidates.contains(&node.node))
        .min_by_key(|node| node.role == Role::Learner)
}

pub(super) fn find_node<'a>(
    status: &'a ClusterStatus,
    node: &str,
) -> Result<&'a NodeStatus, ActionError> {
    let found = status
        .nodes
        .iter()
        .find(|other| matches_name_or_id(other, node));
    found.ok_or_else(|| ActionError::UnknownNode(node.to_owned()))
}
