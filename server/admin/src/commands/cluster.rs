//! `meerkatctl cluster ...`: cluster status and membership changes. Also `mnesia running_db_nodes`,
//! for existing scripts.

use std::fmt;

use meerkat_base::build_info::BuildInfo;
use meerkat_config::NodeName;
use meerkat_installation::paths::ConfigArgs;
use meerkat_membership::{
    ActionError, ActionErrorKind, ClusterReport, MemberReport, NodeReport, SessionReport,
};
use meerkat_node::Drained;
use meerkat_router::peers::Drain;
use serde::{Deserialize, Serialize};

use super::shared::text::{counted, display_fields, row};
use super::system_info::{self, MnesiaKeys};
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::Recorded;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl cluster`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "kebab-case")]
#[command(rename_all = "kebab-case")]
pub enum ClusterCommand {
    /// List the nodes with their role, state and number of sessions
    List {},
    /// Show this node's view of the cluster: leader, quorum, Raft log position and version
    Status {},
    /// Join the cluster of another node. This restarts the server
    Join(Join),
    /// Remove this node from the cluster; its clients move to the other nodes
    Leave(Leave),
    /// Remove another node from the cluster
    Remove(RemoveNode),
    /// List all sessions in the cluster and the node that holds each
    Sessions(SessionFilter),
    /// Transfer leadership to another node, before stopping this one
    TransferLeader(TransferLeader),
    /// Stop accepting clients, and move connected clients to the other nodes. The node stays in the
    /// cluster but reports not ready
    Drain(DrainNode),
    /// Raise the cluster version after upgrading all nodes. This happens automatically once the
    /// database upgrade is finished. Nodes of the previous release cannot rejoin afterwards
    #[command(hide = true)]
    Upgrade {},
    /// Take a Raft snapshot and compact this node's log
    Snapshot {},
    /// Re-create the cluster with this node as its only member, after quorum is permanently lost
    /// with most nodes' disks. The other nodes join as new nodes. Also works on a stopped server
    Bootstrap(Bootstrap),
    /// Create a node certificate in a directory, and a CA if there is none. Needs no running server
    Certificate(NodeCertificate),
}

pub(super) const RULES: &[Rule] = &[
    Rule::monitor("cluster/list", &[]),
    Rule::monitor("cluster/status", &[]),
    Rule::admin("cluster/join", Change, &[Recorded("node")]).ignores_key(),
    Rule::admin("cluster/leave", Change, &[]).ignores_key(),
    Rule::admin("cluster/remove", Change, &[Recorded("node")]).ignores_key(),
    Rule::manage("cluster/sessions", Read, &[]),
    Rule::admin("cluster/transfer-leader", Change, &[Recorded("node")]).ignores_key(),
    Rule::admin("cluster/drain", Change, &[]).ignores_key(),
    Rule::admin("cluster/upgrade", Change, &[]).ignores_key(),
    Rule::admin("cluster/snapshot", Change, &[]).ignores_key(),
    Rule::monitor("mnesia/running_db_nodes", &[]).ad_hoc(false),
];

/// Arguments of `join`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Join {
    /// The node's name, such as meerkat@meerkat-0
    #[arg(value_name = "NODE")]
    pub node: String,
    /// With SQLite, join although this node has its own accounts; its database file is renamed
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub discard: bool,
    /// No effect; accepted for compatibility with mongooseimctl
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

/// Arguments of `leave`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Leave {
    /// No effect; accepted for compatibility with mongooseimctl
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
    /// Skip the handover of the node's data, and list what is lost
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub discard_data: bool,
}

/// Arguments of `remove`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct RemoveNode {
    /// The node's name or id
    #[arg(value_name = "NODE")]
    pub node: String,
    /// Remove the node even if it is up
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
    /// Skip the handover of the node's data, and list what is lost
    #[arg(long)]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub discard_data: bool,
}

/// Arguments of `sessions`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SessionFilter {
    /// List only the sessions of this node, given by name or id
    #[arg(long, value_name = "NODE")]
    #[serde(default)]
    pub node: Option<String>,
}

/// Arguments of `transfer-leader`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TransferLeader {
    /// The new leader's name or id [default: a node that is up, preferably a voter]
    #[arg(value_name = "NODE")]
    #[serde(default)]
    pub node: Option<String>,
}

/// Arguments of `drain`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DrainNode {
    /// Stop the server after draining
    #[arg(long)]
    #[serde(default)]
    pub stop: bool,
    /// Leave the cluster permanently after draining
    #[arg(long, conflicts_with = "stop")]
    #[serde(default)]
    pub leave: bool,
    /// Skip the handover of the node's data, and list what is lost
    #[arg(long, requires = "leave", conflicts_with_all = ["stop", "kubernetes"])]
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub discard_data: bool,
    /// Run as a pod's preStop hook: wait until load balancers stop sending clients, and leave the
    /// cluster only if the StatefulSet is being scaled down
    #[arg(long, conflicts_with_all = ["stop", "leave"])]
    #[serde(skip)]
    pub kubernetes: bool,
}

/// Arguments of `bootstrap`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Bootstrap {
    /// Re-create the cluster; without this option, only describe what would be done
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
    #[command(flatten)]
    #[serde(skip)]
    pub place: ConfigArgs,
}

/// Arguments of `certificate`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodeCertificate {
    /// The node's name, such as meerkat@meerkat-0
    #[arg(value_name = "NODE")]
    pub node: String,
    /// The directory that contains ca.crt and ca.key, or in which to create them
    #[arg(long, value_name = "DIR", default_value = ".")]
    pub folder: String,
    /// The validity period
    #[arg(long, value_name = "DAYS", default_value_t = 3650, value_parser = clap::value_parser!(u32).range(1..=36500))]
    pub days: u32,
}

/// Mnesia commands, for scripts that were written for MongooseIM.
#[derive(Serialize, Deserialize, clap::Subcommand)]
pub enum MnesiaCommand {
    /// Print the names of the running nodes as an Erlang list, with this node last
    #[serde(rename = "running_db_nodes")]
    #[command(name = "running_db_nodes")]
    RunningDbNodes {},
    /// List all nodes of the cluster, and those that are running
    #[serde(rename = "systemInfo")]
    #[command(name = "systemInfo")]
    SystemInfo(MnesiaKeys),
}

/// The result of a drain.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct DrainedNode {
    node: String,
    sessions: usize,
    /// Number of sessions that were resumed on other nodes.
    fetched: usize,
    left: usize,
    message: String,
}

display_fields!(DrainedNode: message);

/// The result of `mnesia running_db_nodes`: an Erlang list and a line break.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct RunningNodes(String);

impl fmt::Display for RunningNodes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0.trim_end())
    }
}

// Adds the text to a report of `membership`. A doc comment would replace its OpenAPI description.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(transparent)]
struct Printed<T>(T);

impl fmt::Display for Printed<NodeReport> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Printed(report) = self;
        let build = BuildInfo {
            version: report.version.as_deref().unwrap_or("unknown"),
            commit: report.commit.as_deref(),
        };
        write!(
            f,
            "{}  {}, {}, {}, version {build}, id {}, boot {}",
            report.node,
            report.role,
            report.state,
            counted(report.sessions, "session"),
            report.id,
            report.boot
        )?;
        match report.last_contact_ms {
            _ if report.own => f.write_str(", this node")?,
            Some(millis) => write!(f, ", last contact {millis} ms ago")?,
            None => f.write_str(", no contact")?,
        }
        if report.state == "down" && report.running {
            f.write_str(", running, but starting or out of service")?;
        }
        if let Some(trouble) = &report.trouble {
            write!(f, ", {trouble}")?;
        }
        Ok(())
    }
}

impl fmt::Display for Printed<SessionReport> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Printed(report) = self;
        write!(f, "{}  {}, {}", report.user, report.node, report.presence)
    }
}

impl fmt::Display for Printed<ClusterReport> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Printed(report) = self;
        write!(f, "{}  {}", report.node, summary(report))?;
        if let Some(reason) = &report.reason {
            row(f, "reason", reason)?;
        }
        if let Some(id) = report.id {
            row(f, "id", id)?;
        }
        if let Some(identity) = &report.identity {
            row(f, "cluster", identity)?;
        }
        if report.id.is_none() {
            return Ok(());
        }
        let quorum = if report.quorum {
            "yes"
        } else {
            "no: logins are unavailable"
        };
        row(f, "quorum", quorum)?;
        if let Some(advice) = &report.advice {
            row(f, "advice", advice)?;
        }
        if let Some(reason) = &report.out_of_service {
            row(f, "service", format!("out of service, because {reason}"))?;
        }
        row(f, "voters", report.voters)?;
        let term = format!(
            "{}, {} elections and {} leader changes seen",
            report.term, report.elections, report.leader_changes
        );
        row(f, "term", term)?;
        let log = format!(
            "{}, applied {}, snapshot {}, lag {} ms",
            report.log, report.applied, report.snapshot, report.lag_ms
        );
        row(f, "log", log)?;
        let links = format!(
            "{} messages queued, {} bytes",
            report.queued_messages, report.queued_bytes
        );
        row(f, "links", links)?;
        for link in &report.links {
            row(f, "link", link)?;
        }
        if let Some(missing) = report.missing_uploads {
            row(f, "uploads", format!("{missing} missing on this node"))?;
        }
        if let Some(version) = report.cluster_version {
            row(f, "version", versions(version, &report.members))?;
        }
        for obstacle in &report.upgrade_waits_for {
            row(f, "upgrade", format!("waiting for {obstacle}"))?;
        }
        Ok(())
    }
}

/// Describes the state of the cluster in one line.
pub(super) fn summary(report: &ClusterReport) -> String {
    let leader = match &report.leader {
        Some(leader) => format!("leader {leader}"),
        None => "no leader".to_owned(),
    };
    format!(
        "{}, {} of {} nodes up, {leader}",
        report.state, report.nodes_up, report.nodes
    )
}

/// Formats the cluster version and the newest version that each member supports, abbreviated if
/// they are all equal.
fn versions(version: u8, members: &[MemberReport]) -> String {
    if members.iter().all(|member| member.reads == version) {
        return format!("{version}, supported by all members");
    }
    let each: Vec<String> = members
        .iter()
        .map(|member| format!("{} supports {}", member.node, member.reads))
        .collect();
    format!("{version}; {}", each.join(", "))
}

impl MnesiaCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::RunningDbNodes {} => to.single(running_nodes),
            Self::SystemInfo(keys) => {
                to.list(|admin, items| system_info::mnesia(admin, keys, items))
            }
        }
    }
}

impl ClusterCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List {} => to.list(list),
            Self::Status {} => to.single(status),
            Self::Join(Join { node, discard, .. }) => {
                to.single(move |admin| join(admin, node, discard))
            }
            Self::Leave(Leave { discard_data, .. }) => {
                to.single(move |admin| leave(admin, discard_data))
            }
            Self::Remove(arguments) => to.single(|admin| remove(admin, arguments)),
            Self::Sessions(SessionFilter { node }) => {
                to.list(|admin, items| sessions(admin, node, items))
            }
            Self::TransferLeader(TransferLeader { node }) => {
                to.single(|admin| transfer_leader(admin, node))
            }
            Self::Drain(DrainNode {
                leave,
                discard_data,
                ..
            }) => to.single(move |admin| drain(admin, leave, discard_data)),
            Self::Upgrade {} => to.single(upgrade),
            Self::Snapshot {} => to.single(snapshot),
            Self::Bootstrap(Bootstrap { force, .. }) => {
                to.single(move |admin| bootstrap(admin, force))
            }
            Self::Certificate(_) => to.single(|_| refuse_certificate()),
        }
    }
}

async fn running_nodes(admin: &Admin) -> Result<RunningNodes, Refusal> {
    Ok(RunningNodes(admin.node.membership.running()))
}

async fn status(admin: &Admin) -> Result<Printed<ClusterReport>, Refusal> {
    let mut report = admin.node.cluster_report().await;
    let uploads = admin.node.uploads.backends.replicated();
    report.missing_uploads = uploads.map(|blobs| blobs.missing());
    Ok(Printed(report))
}

pub(super) async fn leave(admin: &Admin, discard_data: bool) -> Result<String, Refusal> {
    log_outcome(admin.node.leave_cluster(discard_data).await)
}

pub(super) async fn remove(admin: &Admin, arguments: RemoveNode) -> Result<String, Refusal> {
    let RemoveNode {
        node,
        force,
        discard_data,
    } = arguments;
    log_outcome(
        admin
            .node
            .remove_from_cluster(&node, force, discard_data)
            .await,
    )
}

async fn sessions(
    admin: &Admin,
    node: Option<String>,
    mut items: ItemSender<'_, Printed<SessionReport>>,
) -> Result<(), Refusal> {
    for session in admin.node.membership.sessions(node.as_deref()) {
        items.send(Printed(session)).await?;
    }
    Ok(())
}

async fn transfer_leader(admin: &Admin, node: Option<String>) -> Result<String, Refusal> {
    let membership = &admin.node.membership;
    let available = admin.node.available_nodes().await;
    log_outcome(
        membership
            .transfer_leader(node.as_deref(), &available)
            .await,
    )
}

async fn upgrade(admin: &Admin) -> Result<String, Refusal> {
    log_outcome(admin.node.membership.upgrade().await)
}

async fn snapshot(admin: &Admin) -> Result<String, Refusal> {
    log_outcome(admin.node.membership.snapshot().await)
}

async fn refuse_certificate() -> Result<String, Refusal> {
    let why = "certificates are created by meerkatctl, not by the server";
    Err(Refusal::new(Code::BadRequest, why))
}

/// Lists the nodes. The drain state of each node is queried from that node.
async fn list(
    admin: &Admin,
    mut items: ItemSender<'_, Printed<NodeReport>>,
) -> Result<(), Refusal> {
    let router = &admin.node.router;
    let mut nodes = admin
        .node
        .membership
        .list(router.local_sessions().len())
        .await;
    let standings = router.peers().readiness_of_others().await;
    for node in nodes.iter_mut().filter(|node| node.state == "up") {
        let reply = standings
            .iter()
            .find(|(id, _)| id.0 == node.id)
            .and_then(|(_, reply)| *reply);
        let drain = if node.own {
            Some(router.peers().drain())
        } else {
            reply.map(|standing| standing.drain)
        };
        match drain {
            // Without a quorum, its own session table cannot record that.
            _ if node.own && router.is_out_of_service() => node.state = "down".to_owned(),
            Some(Drain::Draining) => node.state = "draining".to_owned(),
            Some(Drain::Drained) => node.state = "drained".to_owned(),
            Some(Drain::No) | None => {}
        }
    }
    for node in nodes {
        items.send(Printed(node)).await?;
    }
    Ok(())
}

async fn drain(admin: &Admin, leaves: bool, discard_data: bool) -> Result<DrainedNode, Refusal> {
    let membership = &admin.node.membership;
    let router = &admin.node.router;
    let here = membership.local_report();
    if router.peers().is_alone() {
        let why = format!(
            "cannot drain {}: no other node is up to take over its clients",
            here.node
        );
        return Err(Refusal::new(Code::BadRequest, why));
    }
    if !router.cluster().hears_leader() {
        let why = "cannot drain without quorum: clients could not log in on any other node";
        return Err(Refusal::new(Code::Unavailable, why));
    }
    tracing::info!("draining this node at an operator's request");
    let drained = admin.node.drain_clients().await;
    let has_left = if leaves {
        let message = leave(admin, discard_data).await.map_err(|mut refusal| {
            refusal.message += ". The node stays drained until it restarts";
            refusal
        })?;
        format!("; {}", message.replacen(&here.node, "the node", 1))
    } else {
        String::new()
    };
    let Drained {
        sessions,
        transferred: fetched,
        left,
    } = drained;
    let node = here.node;
    let outcome = match left {
        0 => format!("{fetched} moved to other nodes"),
        _ => format!("{left} did not close in time"),
    };
    let all = counted(sessions as u64, "session");
    let message = format!("{node} was drained of {all}; {outcome}{has_left}");
    Ok(DrainedNode {
        node,
        sessions,
        fetched,
        left,
        message,
    })
}

async fn bootstrap(admin: &Admin, force: bool) -> Result<String, Refusal> {
    let membership = &admin.node.membership;
    let names = membership.names();
    // Lost nodes do not respond. A running node that is only partitioned from this one may still
    // see a leader.
    let led = admin
        .node
        .router
        .peers()
        .readiness_of_others()
        .await
        .into_iter()
        .find_map(|(id, reply)| {
            let name = names
                .iter()
                .find(|(node, _)| *node == id)
                .map(|(_, name)| name.clone());
            reply.filter(|standing| standing.hears_leader).and(name)
        });
    let message = membership
        .force_new_cluster(force, led.as_deref())
        .await
        .map_err(to_refusal)?;
    tracing::warn!(message, "operator forced a new cluster");
    admin.node.request_restart();
    Ok(message)
}

pub(super) async fn join(admin: &Admin, node: String, discard: bool) -> Result<String, Refusal> {
    let name: NodeName = node.parse().map_err(|()| {
        Refusal::new(
            Code::BadAddress,
            format!("{node:?} is not a valid node name, such as meerkat@meerkat-0"),
        )
    })?;
    let running = &admin.node;
    let config = admin.node.config();
    let joins = running
        .membership
        .join(
            &running.data_dir,
            &config,
            running.router.store(),
            &name,
            discard,
        )
        .await;
    let joins = joins.map_err(to_refusal)?;
    tracing::info!(node, "operator requested a cluster join");
    if joins.needs_restart {
        admin.node.request_restart();
    }
    Ok(joins.message)
}

fn log_outcome(outcome: Result<String, ActionError>) -> Result<String, Refusal> {
    let message = outcome.map_err(to_refusal)?;
    tracing::info!(message, "operator changed the cluster");
    Ok(message)
}

fn to_refusal(error: ActionError) -> Refusal {
    let code = match error.kind() {
        ActionErrorKind::NotFound => Code::NotFound,
        ActionErrorKind::Refused => Code::BadRequest,
        ActionErrorKind::Unavailable => Code::Unavailable,
    };
    Refusal::new(code, error.to_string())
}
