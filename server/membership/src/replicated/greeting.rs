//! Greets the members that have no link to this node. Such a member may have returned with an empty
//! disk, and must learn that the cluster exists before it creates another. Its response also shows
//! whether this node was removed. The configured first node is greeted even if it is no member,
//! because its replacement would create a cluster too. So, less often, are the other seeds, on which
//! an operator may have re-created the cluster during a partition.
//!
//! A node without a quorum greets all members and all configured nodes. Both sides thus learn
//! changed addresses, which cannot be written to the database without a quorum.

use std::sync::Arc;
use std::time::Duration;

use cluster::links::ConnectError;
use cluster::{NodeAddress, NodeId};
use futures_util::future::join_all;
use meerkat_base::task::NextStep;

use super::answering::MembershipService;
use super::calls::CallError;
use super::protocol::{Greeting, Location, MembershipRequest, Standing};
use super::summary::{DataSummary, Relation};
use crate::addresses::is_working;
use crate::joining::{is_final, join_candidates};
use crate::{ClusterNode, JoinProgress, PeerNode, Role, log_position};

/// Several greetings fit into the time for which an empty primary listens.
const INTERVAL: Duration = Duration::from_millis(400);
const ROUNDS_PER_SEED_CHECK: u64 = 10;
const TIMEOUT: Duration = Duration::from_secs(1);

/// One node's response to a greeting.
pub struct Response {
    pub address: String,
    pub standing: Standing,
    pub relation: Relation,
}

impl Response {
    pub fn summary(&self) -> Option<&DataSummary> {
        self.standing.summary.as_ref()
    }

    pub fn name(&self) -> String {
        self.summary()
            .map_or(&self.address, |theirs| &theirs.name)
            .clone()
    }

    pub fn has_quorum(&self) -> bool {
        self.standing.has_quorum
    }

    pub fn has_copy(&self) -> bool {
        self.summary().is_some() || self.has_quorum()
    }

    pub fn is_conflicting(&self) -> bool {
        matches!(
            self.relation,
            Relation::Conflicting | Relation::ConflictingSuccessor
        )
    }

    /// Another history counts only if it has a quorum, or if it has replaced one that has none.
    pub fn shows_removal(&self, has_own_quorum: bool) -> bool {
        match self.relation {
            Relation::Same | Relation::Unknown => self.standing.is_removed,
            Relation::Conflicting => self.standing.is_removed && self.has_quorum(),
            Relation::Successor | Relation::ConflictingSuccessor => {
                self.has_quorum() || !has_own_quorum
            }
            Relation::Predecessor => false,
        }
    }
}

/// Runs until this node is removed or stops.
pub fn spawn(node: &Arc<ClusterNode>, service: Arc<MembershipService>) {
    let mut round = 0_u64;
    let job = node.job("peer greetings").cancel_on(node.until_over());
    job.every(INTERVAL).spawn(node, move |node| {
        round += 1;
        let (service, with_seeds) = (service.clone(), round.is_multiple_of(ROUNDS_PER_SEED_CHECK));
        async move {
            service.forget_silent_cluster();
            greet_unlinked(&node, &service, with_seeds).await;
            Ok(NextStep::Regular)
        }
    });
}

async fn greet_unlinked(node: &ClusterNode, service: &MembershipService, with_seeds: bool) {
    let has_quorum = node.member.status().has_quorum;
    let links = node.links.status().into_iter();
    let greeted = links.filter(|link| !has_quorum || !is_working(link));
    let members: Vec<String> = greeted.filter_map(|link| link.address).collect();
    let mut others = absent_nodes(node, with_seeds);
    if !has_quorum {
        let configured = join_candidates(&node.part, &[]).await.into_iter();
        others = configured.map(|other| other.address).collect();
    }
    others.retain(|other| !members.contains(other));
    let (responses, _) = greet(
        service,
        &node.part.address,
        &[&members[..], &others].concat(),
    )
    .await;
    for response in responses {
        service.compare_logs(response.summary());
        // Unless the histories were compared, any other node's database may be outdated.
        let counts = response.relation != Relation::Unknown || members.contains(&response.address);
        if counts && response.shows_removal(node.is_in_quorum()) {
            if matches!(response.relation, Relation::Same | Relation::Unknown) {
                return node.mark_removed("was removed from the cluster");
            }
            // It may still have a quorum in its own history.
            let reason = crate::opening::describe_removal(&node.name, node.id.0);
            return node.withdraw(JoinProgress::Out, reason).await;
        }
        let is_authoritative = response.has_quorum() || !has_quorum;
        for location in response.standing.locations {
            if location.id != node.id.0 {
                follow(node, location);
            } else if is_authoritative && location.address != node.part.address {
                node.exit_if_duplicate(location.address).await;
            }
        }
    }
}

/// Tries the reported address, if it is that of a member.
pub fn follow(node: &ClusterNode, location: Location) {
    let Location { id, name, address } = location;
    let mut members = node.member.status().nodes.into_iter();
    if members.any(|member| member.node == NodeId(id) && member.peer.name == name) {
        node.try_address(NodeId(id), &NodeAddress { name, address });
    }
}

/// Returns the addresses of this node and of the members that it can reach.
pub fn locations(node: &ClusterNode) -> Vec<Location> {
    let own = Location {
        id: node.id.0,
        name: node.name.to_string(),
        address: node.part.address.clone(),
    };
    let working = node.links.status().into_iter().filter(is_working);
    let others = working.filter_map(|link| {
        Some(Location {
            id: link.node.0,
            name: link.name,
            address: link.address?,
        })
    });
    others.chain([own]).collect()
}

/// Returns the addresses of the configured first node and perhaps the seeds, unless they are members.
fn absent_nodes(node: &ClusterNode, with_seeds: bool) -> Vec<String> {
    if !node.is_up() {
        return Vec::new();
    }
    let members = node.member.status().nodes;
    let is_absent = |other: &&PeerNode| {
        let name = other.name.as_ref().map(|name| name.as_str());
        members.iter().all(|member| {
            member.peer.address != other.address && Some(member.peer.name.as_str()) != name
        })
    };
    let first = match &node.part.role {
        Role::Joins(other) => Some(other),
        _ => node.part.seeds.iter().min_by_key(|seed| &seed.address),
    };
    let seeds = node
        .part
        .seeds
        .iter()
        .filter(|seed| with_seeds && Some(*seed) != first);
    let absent = first.into_iter().chain(seeds).filter(is_absent);
    absent.map(|other| other.address.clone()).collect()
}

/// Greets these nodes concurrently, if this node has a copy of the database. Returns the responses
/// that arrive in time, and the address of a node that rejects this one's credentials.
pub async fn greet(
    service: &MembershipService,
    own_address: &str,
    addresses: &[String],
) -> (Vec<Response>, Option<String>) {
    if addresses.is_empty() {
        return Default::default();
    }
    let (Some(own), Ok(Some(cluster))) = (service.summary(), service.store.cluster().await) else {
        return Default::default();
    };
    let log_positions = log_position::recorded_for_members(&*service.store);
    let request = MembershipRequest::Greet(Greeting {
        id: own.id,
        name: own.name.clone(),
        address: own_address.to_owned(),
        begun: cluster.begun,
        log_positions: log_positions.await.unwrap_or_default(),
        has_quorum: service.has_quorum(),
        summary: Some(own.clone()),
    });
    let ask = addresses
        .iter()
        .map(|address| service.calls.ask::<Standing>(address, &request, TIMEOUT));
    let replies = join_all(ask).await;
    let (mut responses, mut refused_by) = (Vec::new(), None);
    for (address, reply) in addresses.iter().cloned().zip(replies) {
        match reply {
            Ok(standing) => {
                let relation = own.relation_to(standing.summary.as_ref());
                responses.push(Response {
                    address,
                    standing,
                    relation,
                });
            }
            Err(CallError::Connect(ConnectError::Refused(reason))) if is_final(reason, false) => {
                refused_by = Some(address)
            }
            Err(_) => {}
        }
    }
    (responses, refused_by)
}
