//! Cluster status reports for operators, from this node's point of view.

use std::fmt;
use std::time::Duration;

use cluster::links::LinkStatus;
use cluster::{Cluster, ClusterStatus, NodeId, Presence, Role};
use meerkat_base::build_info::BuildInfo;
use meerkat_storage::NodeState;
use meerkat_telemetry::cluster::{ClusterReading, LinkTotals};
use serde::{Deserialize, Serialize};

use super::{ClusterMode, ClusterNode, JoinProgress, Membership, running_db_nodes};

/// A running node answers a ping at least twice in this time.
const RECENT_CONTACT: Duration = Duration::from_millis(1_500);

/// The status of one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct NodeReport {
    pub id: u32,
    pub node: String,
    /// `leader`, `voter` or `learner`; `none` while the node is not a member.
    pub role: String,
    /// `up`, `down`, `joining` or `out`. `cluster list` also reports `draining` and `drained`.
    pub state: String,
    /// Whether the node's process responds. A node that is `down` and running is starting, or is
    /// out of service.
    pub running: bool,
    pub sessions: u64,
    /// The software version; `None` if it is unknown. Releases 0.1 to 0.4 all report 0.1.0.
    pub version: Option<String>,
    /// The commit from which the node's program was built; absent if it is unknown.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub commit: Option<String>,
    pub boot: u64,
    /// Milliseconds since the last contact; `None` for this node, and for a node that was never in
    /// contact.
    pub last_contact_ms: Option<u64>,
    pub address: String,
    /// Whether this is the node that ran the command.
    pub own: bool,
    /// The error message if the node's address does not resolve from here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
}

/// The status of the cluster, as this node sees it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ClusterReport {
    pub node: String,
    /// `None` for a single node.
    pub id: Option<u32>,
    /// `alone`, `joining`, `up`, `refused`, `dead`, `out` or `stopped`.
    pub state: String,
    /// The reason why this node takes no part in the cluster, or conflicts with other nodes.
    pub reason: Option<String>,
    pub identity: Option<String>,
    pub leader: Option<String>,
    /// Whether this node is in contact with a leader, which logins require.
    pub quorum: bool,
    pub voters: u64,
    pub nodes: u64,
    pub nodes_up: u64,
    pub term: u64,
    pub log: u64,
    pub applied: u64,
    pub snapshot: u64,
    /// Number of leader changes that this node has observed.
    pub leader_changes: u64,
    /// Number of terms that this node has seen start.
    pub elections: u64,
    /// Number of peer messages queued for other nodes. `queued_bytes` is their size.
    #[serde(rename = "queuedParcels")]
    pub queued_messages: u64,
    pub queued_bytes: u64,
    /// The wire version used between nodes; `None` while this node is not a member.
    pub cluster_version: Option<u8>,
    /// The members, each with the newest wire version that it reads.
    pub members: Vec<MemberReport>,
    /// The reasons why the cluster version cannot be raised yet. Set only by `cluster status`.
    pub upgrade_waits_for: Vec<String>,
    /// Advice on restoring logins when there is no quorum. Set only by `cluster status`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub advice: Option<String>,
    /// Number of uploads that this node has not fetched yet. Set only by `cluster status`, on SQLite.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub missing_uploads: Option<u64>,
    /// Milliseconds by which this node is behind the committed log.
    pub lag_ms: u64,
    /// The reason why this node serves no clients at the moment. Set only by `cluster status`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub out_of_service: Option<String>,
    /// The links to the other nodes that are up. Set only by `cluster status`.
    pub links: Vec<LinkReport>,
}

/// One measurement of the link to another node.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct LinkReport {
    pub node: String,
    /// The round-trip time in milliseconds; `None` if the node did not respond within a second.
    pub round_trip_ms: Option<f64>,
    /// Milliseconds by which that node's clock is ahead of this one's; `None` if it did not say.
    pub clock_offset_ms: Option<i64>,
}

impl LinkReport {
    /// Returns whether the clocks certainly differ by more than `limit_ms`. The error of the
    /// measurement is at most half of the round trip.
    pub fn has_offset_above(&self, limit_ms: u64) -> bool {
        let error_ms = self.round_trip_ms.unwrap_or_default() as u64 / 2;
        self.clock_offset_ms
            .is_some_and(|offset| offset.unsigned_abs() > limit_ms + error_ms)
    }
}

impl fmt::Display for LinkReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(round_trip) = self.round_trip_ms else {
            return write!(f, "{}: no response", self.node);
        };
        write!(f, "{}: round trip {round_trip:.1} ms", self.node)?;
        match self.clock_offset_ms {
            Some(offset) => write!(f, ", clock offset {offset:+} ms"),
            None => Ok(()),
        }
    }
}

/// The newest wire version that a member reads, as it announced at its last start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct MemberReport {
    pub node: String,
    pub reads: u8,
}

/// One entry of the session table.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SessionReport {
    pub user: String,
    pub node: String,
    /// `none`, `present` (available with negative priority) or `willing` (available with
    /// non-negative priority).
    pub presence: String,
}

impl Membership {
    /// Returns the output of `mnesia running_db_nodes`: the nodes that are up, with this one last.
    pub fn running(&self) -> String {
        // A node that has left has only stale information about the others.
        let Ok(inner) = self.inner() else {
            return running_db_nodes(&[], self.name.as_str());
        };
        let status = inner.observed_status();
        let others = status
            .nodes
            .iter()
            .rev()
            .filter(|node| node.is_up && node.node != inner.id);
        let others: Vec<&str> = others.map(|node| node.peer.name.as_str()).collect();
        running_db_nodes(&others, self.name.as_str())
    }

    pub fn local_report(&self) -> ClusterReport {
        match &self.kind {
            ClusterMode::In(inner) => inner.local(),
            ClusterMode::Alone => self.outside("alone", None),
            ClusterMode::Out(out) => self.outside("out", Some(out.reason())),
        }
    }

    /// Like `local`, with the advice and the fields that need a database query.
    pub async fn status(&self) -> ClusterReport {
        let advice = self.inner().ok().and_then(ClusterNode::advice);
        ClusterReport {
            upgrade_waits_for: self.upgrade_waits_for().await,
            advice,
            ..self.local_report()
        }
    }

    fn outside(&self, state: &str, reason: Option<String>) -> ClusterReport {
        let is_alone = state == "alone";
        ClusterReport {
            node: self.name.to_string(),
            id: None,
            state: state.to_owned(),
            reason,
            identity: None,
            leader: is_alone.then(|| self.name.to_string()),
            quorum: is_alone,
            voters: 0,
            nodes: u64::from(is_alone),
            nodes_up: u64::from(is_alone),
            term: 0,
            log: 0,
            applied: 0,
            snapshot: 0,
            leader_changes: 0,
            elections: 0,
            queued_messages: 0,
            queued_bytes: 0,
            #[expect(clippy::disallowed_methods, reason = "reports the version")]
            cluster_version: is_alone.then(|| self.cluster.version()),
            members: Vec::new(),
            upgrade_waits_for: Vec::new(),
            advice: None,
            missing_uploads: None,
            lag_ms: 0,
            out_of_service: None,
            links: Vec::new(),
        }
    }

    /// Returns all nodes, sorted by id. `sessions` is this process's session count, which is used
    /// for a single node.
    pub async fn list(&self, sessions: usize) -> Vec<NodeReport> {
        let Ok(inner) = self.inner() else {
            let is_alone = self.is_standalone();
            let build = BuildInfo::current();
            return vec![NodeReport {
                id: 0,
                node: self.name.to_string(),
                role: if is_alone { "leader" } else { "none" }.to_owned(),
                state: if is_alone { "up" } else { "out" }.to_owned(),
                running: true,
                sessions: sessions as u64,
                version: Some(build.version.to_owned()),
                commit: build.commit.map(str::to_owned),
                boot: self.cluster.this_node().1.0,
                last_contact_ms: None,
                address: String::new(),
                own: true,
                trouble: None,
            }];
        };
        inner.list().await
    }

    /// Returns the status of the links to other nodes.
    pub fn links(&self) -> Vec<LinkStatus> {
        match &self.kind {
            ClusterMode::In(inner) => inner.links.status(),
            _ => Vec::new(),
        }
    }

    /// Returns the values for the cluster metrics.
    pub fn metrics_reading(&self) -> ClusterReading {
        let local = self.local_report();
        let links = self.links();
        let sum = |of: fn(&LinkStatus) -> u64| links.iter().map(of).sum();
        ClusterReading {
            nodes: local.nodes,
            nodes_up: local.nodes_up,
            is_joined: matches!(local.state.as_str(), "up" | "alone"),
            has_quorum: local.quorum,
            is_leader: local.leader.as_ref() == Some(&local.node),
            is_out_of_service: false,
            lag_ms: local.lag_ms,
            term: local.term,
            log: local.log,
            applied: local.applied,
            snapshot: local.snapshot,
            leader_changes: local.leader_changes,
            elections: local.elections,
            links: LinkTotals {
                up: sum(|link| u64::from(link.is_raft_connected && link.is_message_link_connected)),
                queued_messages: local.queued_messages,
                queued_bytes: local.queued_bytes,
                sent: sum(|link| link.sent),
                confirmed: sum(|link| link.confirmed),
                received: sum(|link| link.received),
                resent: sum(|link| link.resent),
                returned: sum(|link| link.came_back),
            },
        }
    }

    /// Returns the id and name of each node.
    pub fn names(&self) -> Vec<(NodeId, String)> {
        match &self.kind {
            ClusterMode::In(inner) => {
                let status = inner.member.status();
                status
                    .nodes
                    .into_iter()
                    .map(|node| (node.node, node.peer.name))
                    .collect()
            }
            _ => vec![(self.cluster.this_node().0, self.name.to_string())],
        }
    }

    /// Returns the entries of the session table, for one node or for all.
    pub fn sessions(&self, of: Option<&str>) -> Vec<SessionReport> {
        let ClusterMode::In(inner) = &self.kind else {
            return Vec::new();
        };
        let status = inner.member.status();
        let nodes = status
            .nodes
            .iter()
            .filter(|node| of.is_none_or(|of| matches_name_or_id(node, of)));
        let mut sessions = Vec::new();
        for node in nodes {
            sessions.extend(
                inner
                    .member
                    .sessions_on(node.node)
                    .into_iter()
                    .map(|entry| SessionReport {
                        user: entry.jid.to_string(),
                        node: node.peer.name.clone(),
                        presence: match entry.presence {
                            Presence::None => "none",
                            Presence::Present => "present",
                            Presence::Willing => "willing",
                        }
                        .to_owned(),
                    }),
            );
        }
        sessions.sort_by(|one, other| one.user.cmp(&other.user));
        sessions
    }
}

impl MemberReport {
    fn of(node: &cluster::NodeStatus) -> MemberReport {
        MemberReport {
            node: node.peer.name.clone(),
            reads: node.reads,
        }
    }
}

/// Returns whether `text` is the node's name or id.
pub(super) fn matches_name_or_id(node: &cluster::NodeStatus, text: &str) -> bool {
    node.peer.name == text || node.node.0.to_string() == text
}

impl ClusterNode {
    /// Without a quorum, the session table cannot record that a node is down, so the links decide.
    fn observed_status(&self) -> ClusterStatus {
        let mut status = self.member.status();
        if !self.has_quorum(&status) {
            let links = self.links.status();
            for node in status.nodes.iter_mut().filter(|node| node.node != self.id) {
                let link = links.iter().find(|link| link.node == node.node);
                node.is_up &= link.is_some_and(|link| link.is_raft_connected);
            }
        }
        status
    }

    fn local(&self) -> ClusterReport {
        let status = self.observed_status();
        let links = self.links.status();
        let progress = self.progress.borrow().clone();
        let (state, reason) = match progress {
            JoinProgress::Joining => ("joining", None),
            JoinProgress::Up => ("up", None),
            JoinProgress::Refused(message) => ("refused", Some(message)),
            JoinProgress::Dead(message) => ("dead", Some(message)),
            JoinProgress::Out(message) | JoinProgress::Restarting(message) => {
                ("out", Some(message))
            }
            JoinProgress::Stopped => ("stopped", None),
        };
        let is_member = status.nodes.iter().any(|node| node.node == self.id);
        ClusterReport {
            node: self.name.to_string(),
            id: Some(self.id.0),
            state: state.to_owned(),
            reason,
            identity: self.directory.read().ok().flatten().map(|mut marker| {
                // With such a cookie, the whole identity admits a peer.
                if self.part.is_cookie_well_known {
                    marker.identity = marker.identity.chars().take(8).collect();
                }
                marker.identity
            }),
            leader: status.leader.map(|leader| name_of(&status, leader)),
            quorum: self.has_quorum(&status) && is_member,
            voters: status
                .nodes
                .iter()
                .filter(|node| node.role != Role::Learner)
                .count() as u64,
            nodes: status.nodes.len() as u64,
            nodes_up: status.nodes.iter().filter(|node| node.is_up).count() as u64,
            term: status.term,
            log: status.last_log,
            applied: status.applied,
            snapshot: status.snapshot,
            leader_changes: self.leaders.lock().changes,
            elections: self.elections(status.term),
            queued_messages: links.iter().map(|link| link.queued_messages as u64).sum(),
            queued_bytes: links.iter().map(|link| link.queue_bytes as u64).sum(),
            cluster_version: is_member.then_some(status.version),
            members: status.nodes.iter().map(MemberReport::of).collect(),
            upgrade_waits_for: Vec::new(),
            advice: None,
            missing_uploads: None,
            lag_ms: self.member.service_status().lag.as_millis() as u64,
            out_of_service: None,
            links: Vec::new(),
        }
    }

    /// Returns advice on restoring quorum, naming the unreachable voters. A two-node cluster has
    /// only one voter, and a three-node cluster needs two.
    fn advice(&self) -> Option<String> {
        let status = self.member.status();
        if self.has_quorum(&status) || status.nodes.is_empty() {
            return None;
        }
        if let Some(advice) = self.advice_on_links(&status) {
            return Some(advice);
        }
        let missed = self.unreachable_voters(&status);
        (!missed.is_empty()).then(|| {
            format!(
                "check the network, or restart {}; only if no node has a quorum and {} permanently lost, run \
                 `meerkatctl cluster bootstrap --force` to let this node accept logins alone",
                missed.join(", "),
                if missed.len() == 1 { "its disk is" } else { "their disks are" }
            )
        })
    }

    /// Returns the advice for a node that has no leader, although it reaches enough voters. Their
    /// leader may be beyond a broken link, so `cluster bootstrap` would split a working cluster.
    pub(crate) fn advice_on_links(&self, status: &ClusterStatus) -> Option<String> {
        let missed = self.unreachable_voters(status);
        let voters = status.nodes.iter().filter(|it| it.role != Role::Learner);
        (!missed.is_empty() && 2 * missed.len() < voters.count()).then(|| {
            format!(
                "check the link to {}, or start it; the other nodes may have a quorum",
                missed.join(", ")
            )
        })
    }

    fn unreachable_voters<'a>(&self, status: &'a ClusterStatus) -> Vec<&'a str> {
        let links = self.links.status();
        let is_missed = |node: &&cluster::NodeStatus| {
            let link = links.iter().find(|link| link.node == node.node);
            node.node != self.id
                && node.role != Role::Learner
                && !link.is_some_and(|link| link.is_raft_connected)
        };
        let missed = status.nodes.iter().filter(is_missed);
        missed.map(|node| node.peer.name.as_str()).collect()
    }

    async fn list(&self) -> Vec<NodeReport> {
        let status = self.observed_status();
        let links = self.links.status();
        let mut nodes: Vec<NodeReport> = status
            .nodes
            .iter()
            .map(|node| {
                let own = node.node == self.id;
                let link = links.iter().find(|link| link.node == node.node);
                let build = if own {
                    Some(BuildInfo::current())
                } else {
                    link.filter(|link| !link.software.is_empty())
                        .map(|link| BuildInfo::from_semver(&link.software))
                };
                let last_contact = link.and_then(|link| link.last_contact);
                let address = match link.and_then(|link| link.address.as_ref()) {
                    _ if own => &self.part.address,
                    current => current.unwrap_or(&node.peer.address),
                };
                NodeReport {
                    id: node.node.0,
                    node: node.peer.name.clone(),
                    role: match node.role {
                        Role::Leader => "leader",
                        Role::Voter => "voter",
                        Role::Learner => "learner",
                    }
                    .to_owned(),
                    state: if node.is_up { "up" } else { "down" }.to_owned(),
                    running: own || link.is_some_and(responds),
                    sessions: node.sessions as u64,
                    version: build.map(|build| build.version.to_owned()),
                    commit: build.and_then(|build| build.commit).map(str::to_owned),
                    boot: node.boot.0,
                    last_contact_ms: last_contact
                        .filter(|_| !own)
                        .map(|silent| silent.as_millis() as u64),
                    address: address.clone(),
                    own,
                    trouble: None,
                }
            })
            .collect();
        // Also list nodes that have an id but have not joined yet, because an operator may be
        // waiting for them.
        let rows = self.store.nodes().await.unwrap_or_default();
        let joining = rows
            .into_iter()
            .filter(|row| row.state == NodeState::Joining);
        for row in joining {
            if nodes.iter().all(|node| node.id != row.id) {
                nodes.push(NodeReport {
                    id: row.id,
                    own: row.id == self.id.0,
                    node: row.name,
                    role: "none".to_owned(),
                    state: "joining".to_owned(),
                    running: row.id == self.id.0
                        || (links.iter()).any(|link| link.node.0 == row.id && responds(link)),
                    sessions: 0,
                    version: None,
                    commit: None,
                    boot: 0,
                    last_contact_ms: None,
                    address: row.address,
                    trouble: None,
                });
            }
        }
        nodes.sort_by_key(|node| node.id);
        for node in nodes
            .iter_mut()
            .filter(|node| !node.own && node.state != "up")
        {
            node.trouble = super::name_resolution::resolution_error(&node.address).await;
        }
        nodes
    }
}

fn responds(link: &LinkStatus) -> bool {
    link.is_raft_connected && link.last_contact.is_some_and(|age| age < RECENT_CONTACT)
}

pub(super) fn name_of(status: &ClusterStatus, node: NodeId) -> String {
    let known = status.nodes.iter().find(|other| other.node == node);
    known.map_or_else(|| format!("node {}", node.0), |node| node.peer.name.clone())
}
