//! Greets the members that have no link to this node. Such a member may have returned with an empty
//! disk, and must learn that the cluster exists before it creates another. Its response also shows
//! whether this node was removed. The configured first node is greeted even if it is no member,
//! because its replacement would create a cluster too.
//!
//! A node without a quorum greets all members and all configured nodes. Both sides thus learn
//! changed addresses, which cannot be written to the database without a quorum.

use std::sync::Arc;
use std::time::Duration;

use cluster::{NodeAddress, NodeId};
use futures_util::future::join_all;

use super::answering::MembershipService;
use super::calls::Calls;
use super::protocol::{Greeting, Location, MembershipRequest, Standing};
use crate::addresses::is_working;
use crate::joining::join_candidates;
use crate::{ClusterNode, JoinProgress, PeerNode, Role, log_position};

/// Several greetings fit into the time for which an empty primary listens.
const INTERVAL: Duration = Duration::from_millis(400);
const TIMEOUT: Duration = Duration::from_secs(1);

/// Runs until this node is removed or stops.
pub async fn run(node: Arc<ClusterNode>, service: Arc<MembershipService>) {
    let greeting = async {
        loop {
            tokio::time::sleep(INTERVAL).await;
            service.forget_silent_cluster();
            if greet_unlinked(&node, &service.calls).await.is_removed {
                node.mark_removed("was removed from the cluster");
            }
        }
    };
    tokio::select! {
        () = node.until_over() => {}
        () = greeting => {}
    }
}

async fn greet_unlinked(node: &ClusterNode, calls: &Calls) -> Standing {
    let has_quorum = node.member.status().has_quorum;
    let links = node.links.status().into_iter();
    let greeted = links.filter(|link| !has_quorum || !is_working(link));
    let addresses: Vec<String> = greeted.filter_map(|link| link.address).collect();
    let mut others = Vec::from_iter(absent_first_node(node));
    if !has_quorum {
        let configured = join_candidates(&node.part, &[]).await.into_iter();
        others = configured.map(|other| other.address).collect();
    }
    others.retain(|other| !addresses.contains(other));
    if addresses.is_empty() && others.is_empty() {
        return Standing::default();
    }
    let Ok(Some(cluster)) = node.store.cluster().await else {
        return Standing::default();
    };
    let log_positions = log_position::recorded_for_members(&*node.store);
    let greeting = Greeting {
        id: node.id.0,
        name: node.name.to_string(),
        address: node.part.address.clone(),
        begun: cluster.begun,
        log_positions: log_positions.await.unwrap_or_default(),
        has_quorum,
    };
    let (mut standing, from_others) = tokio::join!(
        greet(calls, greeting.clone(), &addresses),
        greet(calls, greeting, &others)
    );
    for location in standing.locations.drain(..).chain(from_others.locations) {
        follow(node, location);
    }
    // Only a member's response counts: any other node's database may be outdated.
    standing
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

/// Returns the address of the configured first node, if it is not a member.
fn absent_first_node(node: &ClusterNode) -> Option<String> {
    if *node.progress.borrow() != JoinProgress::Up {
        return None;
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
    first.filter(is_absent).map(|other| other.address.clone())
}

/// Greets these nodes concurrently, and combines the responses that arrive in time.
pub async fn greet(calls: &Calls, greeting: Greeting, addresses: &[String]) -> Standing {
    let request = MembershipRequest::Greet(greeting);
    let ask = addresses
        .iter()
        .map(|address| calls.ask::<Standing>(address, &request, TIMEOUT));
    let responses = join_all(ask).await.into_iter().flatten();
    responses.fold(Standing::default(), |all, one| Standing {
        is_removed: all.is_removed || one.is_removed,
        log_position: all.log_position.max(one.log_position),
        locations: all.locations.into_iter().chain(one.locations).collect(),
    })
}
