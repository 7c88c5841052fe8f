//! Answers the enrollments and greetings of other nodes.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use cluster::NodeId;
use meerkat_storage::replica::{PeerCallHandler, PeerCalls, PeerService};
use meerkat_storage::{Finish, NodeRow, NodeState, Store, StoreError, StoreFut};
use meerkat_telemetry::health::Condition;
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::Instant;

use super::calls::Calls;
use super::greeting;
use super::protocol::{
    Applicant, Enrollment, Greeting, Location, MembershipRequest, Standing, decode, encode,
};
use crate::{ClusterNode, JoinProgress, log_position};

/// Timeout for probing a member that an applicant would replace.
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
/// An older cluster that has sent no greeting for this long counts as stopped.
const OTHER_CLUSTER_SILENCE: Duration = Duration::from_secs(10);

pub struct MembershipService {
    pub calls: Arc<Calls>,
    store: Arc<dyn Store>,
    /// The last greeting that arrived while this node was in no cluster.
    pub invitation: watch::Sender<Option<Greeting>>,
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
            })
        })
    }
}

impl MembershipService {
    pub fn start(
        calls: Arc<Calls>,
        store: Arc<dyn Store>,
        only_cluster: Condition,
    ) -> Arc<MembershipService> {
        only_cluster.good();
        let service = Arc::new(MembershipService {
            calls,
            store,
            invitation: watch::Sender::new(None),
            only_cluster,
            older_cluster_seen: Mutex::default(),
        });
        let handler = Arc::<MembershipService>::downgrade(&service);
        service.calls.serve(PeerService::Membership, handler);
        service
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
        let node = node.filter(|node| *node.progress.borrow() == JoinProgress::Up);
        let (Some(node), Some(cluster)) = (node, self.store.cluster().await?) else {
            return Err(unavailable("the node is not a member of a cluster yet"));
        };
        if !self.only_cluster.is_good() {
            return Err(unavailable("the node has met another cluster"));
        }
        if applicant.begun.is_some_and(|begun| begun != cluster.begun) {
            return Ok(Enrollment::OtherCluster);
        }
        let mut members = self.store.nodes().await?;
        members.retain(|row| row.state == NodeState::Member);
        if let Some(at) = members.iter().position(|row| row.name == applicant.name) {
            let same_name = members.remove(at);
            if is_running(&node, &same_name).await {
                return Ok(Enrollment::DuplicateName(same_name.address));
            }
        }
        // A renamed node replaces its previous identity, unless its data directory is a copy.
        let is_predecessor =
            |row: &NodeRow| applicant.predecessor == Some((cluster.identity.clone(), row.id));
        if let Some(at) = members.iter().position(is_predecessor)
            && !is_running(&node, &members[at]).await
        {
            let NodeRow { id, address, .. } = members.remove(at);
            let removing = self.store.update_node(id, &address, NodeState::Removed);
            removing.await?;
        }
        // The applicant joins through the first member, and any other may be down.
        members.sort_by_key(|row| row.id != node.id.0);
        // An earlier release would ignore the other copies, so it must not open this one again.
        self.store.finish_schema(Finish::Now).await?;
        let Applicant { name, address, .. } = applicant;
        let id = self.store.register_node(&name, &address).await?;
        tracing::info!(node = name, id, address, "enrolled a new node");
        Ok(Enrollment::Accepted {
            id,
            cluster,
            members,
        })
    }

    async fn standing(&self, greeting: Greeting) -> Result<Standing, StoreError> {
        if self.calls.node().is_none() {
            self.invitation.send_replace(Some(greeting.clone()));
        }
        let Some(cluster) = self.store.cluster().await? else {
            return Ok(Standing::default());
        };
        let rows = self.store.nodes().await?;
        if greeting.begun != cluster.begun {
            if greeting.begun < cluster.begun {
                let members = rows.iter().filter(|row| row.state == NodeState::Member);
                self.report_older_cluster(&greeting, members.count());
            }
            return Ok(Standing::default());
        }
        let mut locations = Vec::new();
        if let Some(node) = self.calls.node() {
            let Greeting {
                id, name, address, ..
            } = greeting.clone();
            greeting::follow(&node, Location { id, name, address });
            locations = greeting::locations(&node);
            let mut positions = greeting.log_positions.iter();
            if let Some((_, recorded)) = positions.find(|(id, _)| *id == node.id.0) {
                log_position::stop_if_restored(&node, *recorded).await;
            }
        }
        let row = rows.iter().find(|row| row.id == greeting.id);
        Ok(Standing {
            is_removed: row.is_some_and(|row| row.state == NodeState::Removed),
            log_position: log_position::recorded(&*self.store, greeting.id).await?,
            locations,
        })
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

async fn is_running(node: &ClusterNode, member: &NodeRow) -> bool {
    let probed = node.links.probe(&member.address, PROBE_TIMEOUT).await;
    member.id == node.id.0 || probed.is_ok_and(|peer| peer.id == Some(NodeId(member.id)))
}

fn unavailable(reason: &str) -> StoreError {
    StoreError::Unavailable(reason.to_owned())
}
