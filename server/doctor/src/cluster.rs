//! Checks the cluster configuration, this node's advertised address, and connectivity to the other
//! nodes.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use futures_util::future::join_all;
use meerkat_base::finding::{Finding, Level};
use meerkat_config::Config;
use meerkat_membership::{
    ClusterPlan, ClusterReport, LinkReport, NodeReport, PeerNode, Plan, Role,
};
use meerkat_node::Node;
use meerkat_node::clocks::TOLERATED_OFFSET_MS;

use super::ServerState;

const CHECK: &str = "cluster";
const LINK_CHECK: &str = "cluster link";
/// The supported round trip of 150 ms, with a margin for the noise of one measurement.
const SLOW_ROUND_TRIP_MS: f64 = 200.0;
/// The lag at which logins begin to fail.
const HIGH_LAG_MS: u64 = 2_000;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// The maximum number of addresses of `cluster.dns` that are probed.
const MAX_DISCOVERED: usize = 64;
const SET_COOKIE: &str =
    "set CLUSTER_COOKIE (or cluster.cookie) to the same long random secret on all nodes";

pub(super) async fn diagnose(
    config: &Config,
    data_dir: &Path,
    node: Option<&Node>,
    state: ServerState,
) -> Vec<Finding> {
    let Plan {
        name,
        cluster: part,
        ..
    } = match meerkat_membership::read_plan(&config.cluster, data_dir) {
        Ok(plan) => plan,
        Err(error) => {
            return vec![Finding::failed(
                CHECK,
                error.to_string(),
                "correct this setting: the server cannot start with it",
            )];
        }
    };
    let Some(part) = part else { return Vec::new() };
    let (is_shared, can_replicate) = {
        let backend = meerkat_backends::backend(config, data_dir);
        (backend.is_shared(), backend.can_replicate())
    };
    let mut findings = Vec::new();
    if let Err(error) = meerkat_membership::refuse_older_nodes(config, data_dir).await {
        let advice = "this release does not start until then (docs/operate/upgrade.md)";
        findings.push(Finding::failed(CHECK, error.to_string(), advice));
    }
    if part.is_cookie_well_known {
        let seen = if can_replicate {
            "the cluster cookie is a well-known default, so a host that gets a numbered sibling's name in DNS can \
             join and copy the whole database"
        } else {
            "the cluster cookie is a well-known default, so only private addresses are allowed as peers"
        };
        findings.push(Finding::warning(CHECK, seen, SET_COOKIE));
    }
    if !is_shared && !can_replicate {
        findings.push(Finding::warning(
            CHECK,
            format!(
                "{name} uses neither a shared nor a replicated database (storage.main), so no other node can join it"
            ),
            "set storage.main to \"sqlite\" or \"postgres\" on all nodes",
        ));
    }
    if can_replicate && let Some(node) = node {
        let report = node.membership.local_report();
        if report.state == "alone" && part.is_cookie_well_known {
            // This replaces the warning above, which does not apply to a server that admits no node.
            findings = vec![Finding::warning(
                CHECK,
                format!(
                    "the cluster cookie is a well-known default and the database was created outside a cluster, so \
                     {name} runs alone and admits no node"
                ),
                SET_COOKIE,
            )];
        } else if report.nodes == 2 {
            findings.push(Finding::warning(
                CHECK,
                "a cluster of two nodes has no failover: only one node votes, and the other cannot use the database \
                 without it",
                "add a third node",
            ));
        }
    }
    findings.extend(meerkat_membership::own_chain_warning(config).map(|seen| {
        let advice = "correct cluster.ca or cluster.certificate (docs/configure/trusted-cas.md)";
        Finding::warning(CHECK, seen, advice)
    }));
    let mut configured = others(&part);
    let mut links = Vec::new();
    let mut is_outside = !matches!(state, ServerState::Stopped | ServerState::Running);
    if let Some(node) = node {
        let report = node.cluster_report().await;
        is_outside = report.reason.is_some();
        findings.extend(check_membership(&report));
        links = report.links.iter().map(check_link).collect();
        // An isolated node sees healthy members as down, and must not recommend their removal.
        let members = if is_outside && report.advice.is_none() {
            Vec::new()
        } else {
            node.membership.list(0).await
        };
        for member in members.iter().filter(|member| !member.own) {
            if member.state == "down" {
                configured.retain(|other| other.address != member.address);
                findings.push(down_member(member));
            }
        }
    }
    findings.extend(check_advertised_address(&part).await);
    if is_outside && let Some(dns) = &part.dns {
        match discover(dns, &part.address).await {
            Ok(found) => configured.extend(found),
            Err(finding) => findings.push(finding),
        }
    }
    let mut probes = Vec::new();
    for other in &configured {
        probes.push(check_peer(other));
    }
    let mut peers = join_all(probes).await;
    peers.retain(|finding| is_outside || finding.level != Level::Ok);
    findings.extend(peers);
    if findings.is_empty() && links.iter().all(|link: &Finding| link.level == Level::Ok) {
        let verified = match node {
            Some(_) => "all known nodes are reachable",
            None if configured.is_empty() => "the settings are valid; no other node was probed",
            None => "the configured nodes accept a connection; their credentials were not checked",
        };
        let seen = format!("{name} at {}: {verified}", part.address);
        findings.push(Finding::ok(CHECK, seen));
    }
    findings.extend(links);
    findings
}

/// Checks only what changes in operation: this node's membership, and the nodes that are down. Each
/// of those is a check of its own.
pub(super) async fn availability(node: &Node) -> Vec<Finding> {
    if node.membership.is_standalone() {
        return Vec::new();
    }
    let report = node.cluster_report().await;
    let mut findings = check_membership(&report);
    // An isolated node sees healthy members as down.
    if report.reason.is_none() && report.quorum {
        let members = node.membership.list(0).await;
        let down = members.iter().filter(|it| !it.own && it.state == "down");
        findings.extend(down.map(|member| Finding {
            check: format!("{CHECK} {}", member.node),
            ..down_member(member)
        }));
    }
    findings
}

fn check_link(link: &LinkReport) -> Finding {
    let advice = match link.round_trip_ms {
        None => "check the network between the two nodes, and the load of both",
        Some(_) if link.has_offset_above(TOLERATED_OFFSET_MS) => {
            "synchronize the clocks of all nodes with NTP: messages get their time from the node that receives them"
        }
        Some(round_trip) if round_trip > SLOW_ROUND_TRIP_MS => {
            "the default timeouts are for round trips of up to 150 ms: check the network and the load of both nodes"
        }
        Some(_) => return Finding::ok(LINK_CHECK, link.to_string()),
    };
    Finding::warning(LINK_CHECK, link.to_string(), advice)
}

fn check_membership(report: &ClusterReport) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(reason) = &report.reason {
        let seen = match report.state.as_str() {
            "joining" => "this node has not joined its cluster",
            "up" => "this node conflicts with other nodes",
            _ => "this node takes no part in the cluster",
        };
        findings.push(Finding::failed(CHECK, seen, reason));
    }
    if let Some(reason) = &report.out_of_service {
        let advice = "fix the cause; the node then returns by itself";
        let seen = format!("this node serves no clients: {reason}");
        findings.push(Finding::failed(CHECK, seen, advice));
    } else if report.lag_ms >= HIGH_LAG_MS {
        let seen = format!("this node is {} ms behind the cluster's log", report.lag_ms);
        let advice = "check the latency of its disk, and its load";
        findings.push(Finding::warning(CHECK, seen, advice));
    }
    if let Some(advice) = &report.advice {
        findings.push(Finding::failed(CHECK, "this node has no quorum", advice));
    }
    findings
}

fn down_member(member: &NodeReport) -> Finding {
    let NodeReport { node, address, .. } = member;
    if member.running {
        return Finding::warning(
            CHECK,
            format!("{node} is running, but is starting or out of service"),
            "run `meerkatctl doctor` on it for the reason; it returns by itself once that is gone",
        );
    }
    Finding::warning(
        CHECK,
        format!("{node} is down or unreachable at {address}"),
        format!(
            "check that it is running and that the firewall allows its port, and run `meerkatctl doctor` on it; if \
             it is permanently lost, run `meerkatctl cluster remove {node}`"
        ),
    )
}

/// Checks that other nodes can use the advertised address.
async fn check_advertised_address(part: &ClusterPlan) -> Option<Finding> {
    let found: Vec<IpAddr> = match meerkat_membership::lookup(&part.address).await {
        Ok(found) => found.iter().map(SocketAddr::ip).collect(),
        Err(error) => {
            return Some(Finding::warning(
                CHECK,
                format!(
                    "failed to resolve the advertised address {}: {error}",
                    part.address
                ),
                "set cluster.advertise (or NODE_HOST) to a name that all nodes can resolve",
            ));
        }
    };
    // Debian's installer maps the machine's own name to this address, and only in its own hosts
    // file. That says nothing about what other machines resolve.
    let is_own_name = part.address.parse::<SocketAddr>().is_err()
        && found.contains(&Ipv4Addr::new(127, 0, 1, 1).into());
    let is_local = found
        .iter()
        .all(|address| address.is_loopback() || address.is_unspecified());
    (is_local && !is_own_name).then(|| {
        Finding::warning(
            CHECK,
            format!(
                "the advertised address {} is not reachable from other machines",
                part.address
            ),
            "set cluster.advertise to an address of this machine",
        )
    })
}

fn others(part: &ClusterPlan) -> Vec<PeerNode> {
    let with = match &part.role {
        Role::Joins(other) => Some(other.clone()),
        Role::Primary | Role::Any | Role::NeverJoins => None,
    };
    with.into_iter().chain(part.seeds.iter().cloned()).collect()
}

/// Returns the other nodes that `cluster.dns` resolves to.
async fn discover(dns: &str, own_address: &str) -> Result<Vec<PeerNode>, Finding> {
    let own = meerkat_membership::lookup(own_address)
        .await
        .unwrap_or_default();
    let mut found = meerkat_membership::lookup(dns).await.map_err(|error| {
        Finding::warning(
            CHECK,
            format!("failed to resolve {dns}: {error}"),
            "start the other nodes, or correct cluster.dns",
        )
    })?;
    found.retain(|address| !own.contains(address));
    let peers = found.iter().take(MAX_DISCOVERED).map(|address| PeerNode {
        name: None,
        address: address.to_string(),
    });
    Ok(peers.collect())
}

async fn check_peer(other: &PeerNode) -> Finding {
    let name = other.name.as_ref();
    let name = name.map_or_else(|| "a peer".to_owned(), ToString::to_string);
    let connecting = meerkat_membership::connect_tcp(&other.address);
    let error = match tokio::time::timeout(CONNECT_TIMEOUT, connecting).await {
        Ok(Ok(_)) => {
            return Finding::ok(
                CHECK,
                format!("{name} accepts a connection at {}", other.address),
            );
        }
        Ok(Err(error)) => error.to_string(),
        Err(_) => format!("no response within {} s", CONNECT_TIMEOUT.as_secs()),
    };
    Finding::warning(
        CHECK,
        format!("{name} is unreachable at {}: {error}", other.address),
        "if that node should be up, check that it is running and that the firewall allows its port",
    )
}
