//! Answers the enrollments and greetings of other nodes.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use meerkat_config::NodeName;
use meerkat_storage::replica::{PeerCallHandler, PeerCalls, PeerService};
use meerkat_storage::{NodeRow, NodeState, Store, StoreError, StoreFut};
use meerkat_telemetry::health::Condition;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;

use super::calls::Calls;
use super::greeting;
use super::local_state::LocalState;
use super::protocol::{
    Applicant, Enrollment, Greeting, Location, MembershipRequest, Newcomer, Recognition, Standing,
    decode, encode,
};
use super::summary::{DataSummary, Relation};
use crate::{ClusterNode, MembershipParts, log_position};

/// Timeout for probing a member that an applicant would replace.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// An older cluster that has sent no greeting for this long counts as stopped.
const OTHER_CLUSTER_SILENCE: Duration = Duration::from_secs(10);

pub struct MembershipService {
    pub calls: Arc<Calls>,
    pub store: Arc<dyn Store>,
    pub name: NodeName,
    /// Describes this node until its Raft runs.
    pub local: Mutex<LocalState>,
    /// The last greeting that arrived while this node was in no cluster.
    pub invitation: watch::Sender<Option<Greeting>>,
    enrolling: tokio::sync::Mutex<()>,
    only_cluster: Condition,
    older_cluster_seen: Mutex<Option<Instant>>,
}

impl PeerCallHandler for MembershipService {
    fn answer(self: Arc<Self>, request: Bytes) -> StoreFut<'static, Bytes> {
        Box::pin(async move {
            let request = decode(&request).map_err(|error| unavailable(&error.to_string()))?;
            Ok(match request {
                MembershipRequest::Enroll(applicant) => encode(&self.enroll(applicant).await?),
                MembershipRequest::Greet(greeting) => encode(&self.standing(greeting).await?),
                MembershipRequest::Recognize(newcomer) => encode(&self.recognize(newcomer).await?),
            })
        })
    }
}

impl Drop for MembershipService {
    /// The links and their handlers form a reference cycle.
    fn drop(&mut self) {
        self.calls.links.stop();
    }
}

impl MembershipService {
    pub fn start(
        opening: &MembershipParts<'_>,
        calls: Arc<Calls>,
        local: LocalState,
    ) -> Arc<MembershipService> {
        let only_cluster = opening.health.condition("cluster identity");
        only_cluster.good();
        let service = Arc::new(MembershipService {
            calls,
            store: opening.store.clone(),
            name: opening.plan.name.clone(),
            local: Mutex::new(local),
            invitation: watch::Sender::new(None),
            enrolling: Default::default(),
            only_cluster,
            older_cluster_seen: Mutex::default(),
        });
        let handler = Arc::<MembershipService>::downgrade(&service);
        service.calls.serve(PeerService::Membership, handler);
        service
    }

    /// Returns `None` if this node has no copy of a cluster's database.
    pub fn summary(&self) -> Option<DataSummary> {
        let (name, file) = (self.name.as_str(), self.store.replica()?.progress()?);
        if let Some(node) = self.calls.node() {
            return Some(DataSummary::new(
                name,
                node.id.0,
                file,
                Some(&node.member.history()),
            ));
        }
        let local = self.local.lock();
        let id = local.identity.as_ref().map_or(0, |own| own.id);
        let mut summary = DataSummary::new(name, id, file, local.history.as_ref());
        summary.is_diverged = local.divergence.is_some();
        Some(summary)
    }

    pub fn has_quorum(&self) -> bool {
        self.calls.node().is_some_and(|node| node.is_in_quorum())
    }

    /// Passes another node's history to Raft, which may have no link to that node.
    pub fn compare_logs(&self, theirs: Option<&DataSummary>) {
        let (Some(node), Some(own), Some(theirs)) = (self.calls.node(), self.summary(), theirs)
        else {
            return;
        };
        if own.relation_to(Some(theirs)) == Relation::Conflicting {
            node.record_diverged_peer(&theirs.name);
        }
        if let Some(history) = theirs.history_beside(&own).filter(|_| theirs.id != 0) {
            node.peer_names
                .lock()
                .insert(NodeId(theirs.id), theirs.name.clone());
            node.member.compare_history(NodeId(theirs.id), &history);
        }
    }

    /// Makes this node ready again once the older cluster has stopped.
    pub fn forget_silent_cluster(&self) {
        let mut seen = self.older_cluster_seen.lock();
        if seen
            .take_if(|at| at.elapsed() >= OTHER_CLUSTER_SILENCE)
            .is_some()
        {
            self.only_cluster.good();
        }
    }

    async fn enroll(&self, applicant: Applicant) -> Result<Enrollment, StoreError> {
        let node = self.calls.node();
        let node = node.filter(|node| node.is_up());
        let (Some(node), Some(cluster)) = (node, self.store.cluster().await?) else {
            return Err(unavailable("the node is not a member of a cluster yet"));
        };
        if !self.only_cluster.is_good() || !node.history_condition.is_good() {
            return Err(unavailable("the node has met another cluster"));
        }
        if applicant.begun.is_some_and(|begun| begun != cluster.begun) {
            return Ok(Enrollment::OtherCluster);
        }
        let _one_at_a_time = self.enrolling.lock().await;
        // A write that is committed later would remove an id that the applicant may use again by then.
        if node.member.records().read_index().await.is_none() {
            return Err(unavailable("the cluster has no quorum"));
        }
        let mut members = self.store.nodes().await?;
        members.retain(|row| row.state != NodeState::Removed);
        if let Some(at) = members.iter().position(|row| row.name == applicant.name) {
            let same_name = members.remove(at);
            if is_running(&node, &same_name, &applicant).await {
                return Ok(Enrollment::DuplicateName(same_name.address));
            }
        }
        members.retain(|row| row.state == NodeState::Member);
        // A renamed node replaces its previous identity, unless its data directory is a copy.
        let is_predecessor =
            |row: &NodeRow| applicant.predecessor == Some((cluster.identity.clone(), row.id));
        if let Some(at) = members.iter().position(is_predecessor)
            && !is_running(&node, &members[at], &applicant).await
        {
            let NodeRow { id, address, .. } = members.remove(at);
            let removing = self.store.update_node(id, &address, NodeState::Removed);
            removing.await?;
        }
        // The applicant joins through the first member, and any other may be down.
        members.sort_by_key(|row| row.id != node.id.0);
        let Applicant { name, address, .. } = applicant;
        let id = self.store.register_node(&name, &address).await?;
        tracing::info!(node = name, id, address, "enrolled a new node");
        Ok(Enrollment::Accepted {
            id,
            cluster,
            members,
        })
    }

    async fn recognize(&self, newcomer: Newcomer) -> Result<Recognition, StoreError> {
        let Some(node) = self.calls.node().filter(|node| node.is_in_quorum()) else {
            return Ok(Recognition::NoQuorum);
        };
        let is_its_row = |row: &NodeRow| {
            row.id == newcomer.id && row.name == newcomer.name && row.state != NodeState::Removed
        };
        let is_known = node.joined_as.identity == newcomer.identity
            && self.store.nodes().await?.iter().any(is_its_row);
        Ok(if is_known {
            Recognition::Known
        } else {
            Recognition::Unknown
        })
    }

    async fn standing(&self, greeting: Greeting) -> Result<Standing, StoreError> {
        // A configured address can lead to the sender itself, or to its clone.
        if greeting.name == self.name.as_str() {
            return Err(unavailable("the node has the same name"));
        }
        if self.calls.node().is_none() {
            self.invitation.send_replace(Some(greeting.clone()));
        }
        let unrelated = Standing {
            has_quorum: self.has_quorum(),
            ..Standing::default()
        };
        let Some(cluster) = self.store.cluster().await? else {
            return Ok(unrelated);
        };
        let rows = self.store.nodes().await?;
        if greeting.begun != cluster.begun {
            if greeting.begun < cluster.begun {
                let members = rows.iter().filter(|row| row.state == NodeState::Member);
                self.report_older_cluster(&greeting, members.count());
            }
            return Ok(unrelated);
        }
        let row = rows.iter().find(|row| row.id == greeting.id);
        let mut standing = Standing {
            is_removed: row
                .is_some_and(|row| row.state == NodeState::Removed && row.name == greeting.name),
            log_position: log_position::recorded(&*self.store, greeting.id).await?,
            summary: self.summary(),
            ..unrelated
        };
        let (Some(node), Some(own)) = (self.calls.node(), &standing.summary) else {
            return Ok(standing);
        };
        self.compare_logs(greeting.summary.as_ref());
        if matches!(
            own.relation_to(greeting.summary.as_ref()),
            Relation::Same | Relation::Unknown
        ) {
            let Greeting {
                id,
                name,
                address,
                log_positions,
                ..
            } = greeting;
            greeting::follow(&node, Location { id, name, address });
            if let Some((_, recorded)) = log_positions.iter().find(|(id, _)| *id == node.id.0) {
                log_position::stop_if_restored(&node, *recorded).await;
            }
            // A leader that needs the node for its quorum sends it the lost entries instead.
            let acknowledged = node
                .member
                .acknowledged_by(NodeId(id))
                .filter(|_| node.is_in_quorum());
            standing.log_position = standing.log_position.max(acknowledged);
        }
        standing.locations = greeting::locations(&node);
        Ok(standing)
    }

    /// `members` is the size of this node's cluster. A lone first node yields to any older cluster,
    /// but a larger cluster only to one that works: a leftover node must not cause an outage.
    fn report_older_cluster(&self, greeting: &Greeting, members: usize) {
        let member = &greeting.name;
        let last_seen = self.older_cluster_seen.lock().replace(Instant::now());
        if members > 1 && !greeting.has_quorum {
            if last_seen.is_none() {
                tracing::warn!(
                    "{member} belongs to an older cluster without a quorum: if its data is outdated, stop it and \
                     empty its data directory"
                );
            }
            return;
        }
        let reason = format!(
            "{member} belongs to another cluster, which is older and expects this node to join it: to keep this \
             node's data, stop the nodes of that cluster and empty their data directories; to keep that cluster's \
             data, back up this node (`meerkatctl db backup`) and run `meerkatctl cluster join {member} --discard` \
             here (with JOIN_CLUSTER=false, stop this node and empty its data directory instead)"
        );
        if self.only_cluster.is_good() {
            tracing::error!("{reason}");
        }
        self.only_cluster.bad(reason);
    }
}

async fn is_running(node: &ClusterNode, row: &NodeRow, applicant: &Applicant) -> bool {
    let probed = node.links.probe(&row.address, PROBE_TIMEOUT).await;
    // A node that has just enrolled does not present its id yet.
    let is_new = row.state == NodeState::Joining && row.address != applicant.address;
    row.id == node.id.0
        || probed
            .is_ok_and(|peer| peer.id == Some(NodeId(row.id)) || (is_new && peer.name == row.name))
}

fn unavailable(reason: &str) -> StoreError {
    StoreError::Unavailable(reason.to_owned())
}
