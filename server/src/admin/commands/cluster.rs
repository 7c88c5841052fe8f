//! `meerkatctl cluster ...`: cluster status and membership changes. Also `mnesia running_db_nodes`,
//! for existing scripts.

use std::sync::Arc;

use meerkat_config::NodeName;
use meerkat_router::peers::Drain;
use serde::{Deserialize, Serialize};

use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done};
use crate::ctl::db::ConfigArgs;
use crate::membership::{ActionError, ActionErrorKind, NodeReport};
use crate::node::Drained;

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
    Remove(Remove),
    /// List all sessions in the cluster and the node that holds each
    Sessions(Sessions),
    /// Transfer leadership to another node, before stopping this one
    TransferLeader(TransferLeader),
    /// Stop accepting clients, and move connected clients to the other nodes. The node stays in the
    /// cluster but reports not ready
    Drain(DrainNode),
    /// Raise the cluster version after upgrading all nodes. This happens automatically once the
    /// database upgrade is finished. Nodes of the previous release cannot rejoin afterwards
    Upgrade {},
    /// Take a Raft snapshot and compact this node's log
    Snapshot {},
    /// Re-create the cluster with this node as its only member, after quorum is permanently lost
    /// with most nodes' disks. The other nodes join as new nodes. Also works on a stopped server
    Bootstrap(Bootstrap),
    /// Create a node certificate in a directory, and a CA if there is none. Needs no running server
    Certificate(Certificate),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Join {
    /// The node's name, such as meerkat@meerkat-0
    #[arg(value_name = "NODE")]
    pub node: String,
    /// No effect; accepted for compatibility with mongooseimctl
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Leave {
    /// No effect; accepted for compatibility with mongooseimctl
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Remove {
    /// The node's name or id
    #[arg(value_name = "NODE")]
    pub node: String,
    /// Remove the node even if it is up
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Sessions {
    /// List only the sessions of this node, given by name or id
    #[arg(long, value_name = "NODE")]
    #[serde(default)]
    pub node: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TransferLeader {
    /// The new leader's name or id [default: a node that is up, preferably a voter]
    #[arg(value_name = "NODE")]
    #[serde(default)]
    pub node: Option<String>,
}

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
    /// Run as a pod's preStop hook: wait until load balancers stop sending clients, and leave the
    /// cluster only if the StatefulSet is being scaled down
    #[arg(long, conflicts_with_all = ["stop", "leave"])]
    #[serde(skip)]
    pub kubernetes: bool,
}

/// The result of a drain.
#[derive(Serialize)]
struct DrainedNode {
    node: String,
    sessions: usize,
    /// Number of sessions that were resumed on other nodes.
    fetched: usize,
    left: usize,
    message: String,
}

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

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Certificate {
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
}

impl MnesiaCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>) -> CommandResult {
        match self {
            MnesiaCommand::RunningDbNodes {} => done(admin.node.membership.running()),
        }
    }
}

impl ClusterCommand {
    pub(crate) async fn run(
        self,
        admin: &Arc<Admin>,
        output: &mut crate::admin::socket::connection::Output,
    ) -> CommandResult {
        let membership = &admin.node.membership;
        match self {
            ClusterCommand::List {} => {
                for node in list(admin).await {
                    output.item(&node).await?;
                }
                crate::admin::listed()
            }
            ClusterCommand::Status {} => done(membership.status().await),
            ClusterCommand::Join(Join { node, .. }) => join(admin, &node).await,
            ClusterCommand::Leave(_) => log_outcome(membership.leave().await),
            ClusterCommand::Remove(Remove { node, force }) => {
                log_outcome(membership.remove(&node, force).await)
            }
            ClusterCommand::Sessions(Sessions { node }) => {
                for session in membership.sessions(node.as_deref()) {
                    output.item(&session).await?;
                }
                crate::admin::listed()
            }
            ClusterCommand::TransferLeader(TransferLeader { node }) => log_outcome(
                membership
                    .transfer_leader(node.as_deref(), &admin.node.available_nodes().await)
                    .await,
            ),
            ClusterCommand::Drain(DrainNode { leave, .. }) => drain(admin, leave).await,
            ClusterCommand::Bootstrap(Bootstrap { force, .. }) => bootstrap(admin, force).await,
            ClusterCommand::Upgrade {} => log_outcome(membership.upgrade().await),
            ClusterCommand::Snapshot {} => log_outcome(membership.snapshot().await),
            ClusterCommand::Certificate(_) => Err(Refusal::new(
                Code::BadRequest,
                "certificates are created by meerkatctl, not by the server",
            )),
        }
    }
}

/// Lists the nodes. The drain state of each node is queried from that node.
async fn list(admin: &Admin) -> Vec<NodeReport> {
    let router = &admin.node.router;
    let mut nodes = admin.node.membership.list(router.sessions.len()).await;
    let standings = router.readiness_of_peers().await;
    for node in nodes.iter_mut().filter(|node| node.state == "up") {
        let said = standings
            .iter()
            .find(|(id, _)| id.0 == node.id)
            .and_then(|(_, said)| *said);
        let is = if node.own {
            Some(router.peers.drain.get())
        } else {
            said.map(|standing| standing.drain)
        };
        match is {
            Some(Drain::Draining) => node.state = "draining".to_owned(),
            Some(Drain::Drained) => node.state = "drained".to_owned(),
            Some(Drain::No) | None => {}
        }
    }
    nodes
}

async fn drain(admin: &Admin, leaves: bool) -> CommandResult {
    let membership = &admin.node.membership;
    let router = &admin.node.router;
    let here = membership.local_report();
    if router.is_alone() {
        let why = format!(
            "cannot drain {}: no other node is up to take over its clients",
            here.node
        );
        return Err(Refusal::new(Code::BadRequest, why));
    }
    if !router.cluster.hears_leader() {
        let why = "cannot drain without quorum: clients could not log in on any other node";
        return Err(Refusal::new(Code::Unavailable, why));
    }
    tracing::info!("draining this node at an operator's request");
    let drained = admin.node.drain_clients().await;
    if leaves {
        membership.leave().await.map_err(to_refusal)?;
    }
    let Drained {
        sessions,
        transferred: fetched,
        left,
    } = drained;
    let (node, has_left) = (
        here.node,
        if leaves {
            "; the node has left the cluster"
        } else {
            ""
        },
    );
    let message = match left {
        0 => format!(
            "{node} was drained of {sessions} sessions; {fetched} resumed on other nodes{has_left}"
        ),
        _ => format!(
            "{node} was drained of {sessions} sessions; {left} did not close in time{has_left}"
        ),
    };
    done(DrainedNode {
        node,
        sessions,
        fetched,
        left,
        message,
    })
}

async fn bootstrap(admin: &Admin, force: bool) -> CommandResult {
    let membership = &admin.node.membership;
    let names = membership.names();
    // Lost nodes do not respond. A running node that is only partitioned from this one may still
    // see a leader.
    let led = admin
        .node
        .router
        .readiness_of_peers()
        .await
        .into_iter()
        .find_map(|(id, said)| {
            let name = names
                .iter()
                .find(|(node, _)| *node == id)
                .map(|(_, name)| name.clone());
            said.filter(|standing| standing.hears_leader).and(name)
        });
    let message = membership
        .force_new_cluster(force, led.as_deref())
        .await
        .map_err(to_refusal)?;
    tracing::warn!(message, "operator forced a new cluster");
    admin.node.request_restart();
    done(message)
}

async fn join(admin: &Admin, node: &str) -> CommandResult {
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
            &config.cluster,
            &*running.router.store,
            &name,
        )
        .await;
    let joins = joins.map_err(to_refusal)?;
    tracing::info!(node, "operator requested a cluster join");
    if joins.needs_restart {
        admin.node.request_restart();
    }
    done(joins.message)
}

fn log_outcome(outcome: Result<String, ActionError>) -> CommandResult {
    let message = outcome.map_err(to_refusal)?;
    tracing::info!(message, "operator changed the cluster");
    done(message)
}

fn to_refusal(error: ActionError) -> Refusal {
    let code = match error.kind() {
        ActionErrorKind::NotFound => Code::NotFound,
        ActionErrorKind::Refused => Code::BadRequest,
        ActionErrorKind::Unavailable => Code::Unavailable,
    };
    Refusal::new(code, error.to_string())
}
