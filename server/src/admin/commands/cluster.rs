//! `meerkatctl cluster ...`, and `mnesia running_db_nodes` for scripts that know it: the nodes, and what is done to them.

use std::sync::Arc;

use meerkat_config::NodeName;
use meerkat_router::peers::Drain;
use serde::{Deserialize, Serialize};

use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, Answer, done};
use crate::ctl::db::Place;
use crate::membership::{ActError, NodeReport};
use crate::node::Drained;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "kebab-case")]
#[command(rename_all = "kebab-case")]
pub enum ClusterCommand {
    /// Each node: its role, its state, how many sessions it has
    List {},
    /// The cluster as this node sees it: who leads, whether there is a majority, how far its log is, which version it has
    Status {},
    /// Join the cluster of another node. The server stops for it, and starts once more
    Join(Join),
    /// Take this node out of the cluster: its clients go to the others
    Leave(Leave),
    /// Take another node out of the cluster
    Remove(Remove),
    /// Every session of the cluster, and on which node it is
    Sessions(Sessions),
    /// Have another node lead, before this one is stopped
    TransferLeader(TransferLeader),
    /// Take no clients here any more, and send those that are here to the other nodes. The node stays in its cluster,
    /// and is not ready
    Drain(DrainNode),
    /// Raise the cluster's version after an upgrade of its servers, which happens by itself once the database's upgrade is
    /// finished. Servers of the last release cannot come back then
    Upgrade {},
    /// Pack up this node's log of the cluster
    Snapshot {},
    /// Where most disks are lost and no majority will ever be there again: this node begins the cluster anew, alone, and
    /// the others join it as new nodes. Of a stopped server too
    Bootstrap(Bootstrap),
    /// Make a node's certificate in a folder, and the authority if there is none. No server is asked
    Certificate(Certificate),
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Join {
    /// Its name, as meerkat@meerkat-0
    #[arg(value_name = "NODE")]
    pub node: String,
    /// Ask nothing (as nothing ever is; scripts say it)
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Leave {
    /// Ask nothing (as nothing ever is; scripts say it)
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Remove {
    /// Its name or its id
    #[arg(value_name = "NODE")]
    pub node: String,
    /// Even if it is up
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Sessions {
    /// Only those of this node, by its name or its id
    #[arg(long, value_name = "NODE")]
    #[serde(default)]
    pub node: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct TransferLeader {
    /// Its name or its id [default: a node that is up, a voter first]
    #[arg(value_name = "NODE")]
    #[serde(default)]
    pub node: Option<String>,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DrainNode {
    /// Then stop the server
    #[arg(long)]
    #[serde(default)]
    pub stop: bool,
    /// Then take it out of the cluster, for good
    #[arg(long, conflicts_with = "stop")]
    #[serde(default)]
    pub leave: bool,
    /// As the preStop of a pod: wait until no balancer sends clients here, and leave the cluster only where the StatefulSet
    /// is scaled down
    #[arg(long, conflicts_with_all = ["stop", "leave"])]
    #[serde(skip)]
    pub kubernetes: bool,
}

/// What a drain came to.
#[derive(Serialize)]
struct DrainedNode {
    node: String,
    sessions: usize,
    /// So many of them go on on other nodes.
    fetched: usize,
    left: usize,
    message: String,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Bootstrap {
    /// Do it; without, only say what would be done
    #[arg(short, long)]
    #[serde(default)]
    pub force: bool,
    #[command(flatten)]
    #[serde(skip)]
    pub place: Place,
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Certificate {
    /// Its name, as meerkat@meerkat-0
    #[arg(value_name = "NODE")]
    pub node: String,
    /// Where ca.crt and ca.key are, or are to be
    #[arg(long, value_name = "DIR", default_value = ".")]
    pub folder: String,
    /// How long it is valid
    #[arg(long, value_name = "DAYS", default_value_t = 3650, value_parser = clap::value_parser!(u32).range(1..=36500))]
    pub days: u32,
}

/// What scripts ask of another server's database.
#[derive(Serialize, Deserialize, clap::Subcommand)]
pub enum MnesiaCommand {
    /// The names of the nodes that are up, as Erlang writes a list: this one last
    #[serde(rename = "running_db_nodes")]
    #[command(name = "running_db_nodes")]
    RunningDbNodes {},
}

impl MnesiaCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>) -> Answer {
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
    ) -> Answer {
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
            ClusterCommand::Leave(_) => told(membership.leave().await),
            ClusterCommand::Remove(Remove { node, force }) => {
                told(membership.remove(&node, force).await)
            }
            ClusterCommand::Sessions(Sessions { node }) => {
                for session in membership.sessions(node.as_deref()) {
                    output.item(&session).await?;
                }
                crate::admin::listed()
            }
            ClusterCommand::TransferLeader(TransferLeader { node }) => told(
                membership
                    .transfer_leader(node.as_deref(), &admin.node.staying().await)
                    .await,
            ),
            ClusterCommand::Drain(DrainNode { leave, .. }) => drain(admin, leave).await,
            ClusterCommand::Bootstrap(Bootstrap { force, .. }) => bootstrap(admin, force).await,
            ClusterCommand::Upgrade {} => told(membership.upgrade().await),
            ClusterCommand::Snapshot {} => told(membership.snapshot().await),
            ClusterCommand::Certificate(_) => Err(Refusal::new(
                Code::BadRequest,
                "the tool makes certificates itself",
            )),
        }
    }
}

/// Whether a node takes clients it says itself.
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
            Some(router.peers.drain.is())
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

async fn drain(admin: &Admin, leaves: bool) -> Answer {
    let (membership, router) = (&admin.node.membership, &admin.node.router);
    let here = membership.here();
    if router.is_alone() {
        let why = format!(
            "no other node is up that could take the clients of {}",
            here.node
        );
        return Err(Refusal::new(Code::BadRequest, why));
    }
    if !router.cluster.hears_leader() {
        let why = "no majority of the nodes can be reached: the clients could log in nowhere else";
        return Err(Refusal::new(Code::Unavailable, why));
    }
    tracing::info!("an operator drains this node");
    let drained = admin.node.empty().await;
    if leaves {
        membership.leave().await.map_err(refused)?;
    }
    let Drained {
        sessions,
        fetched,
        left,
    } = drained;
    let (node, has_left) = (
        here.node,
        if leaves {
            ", and has left the cluster"
        } else {
            ""
        },
    );
    let message = match left {
        0 => format!(
            "{node} is drained of {sessions} sessions; {fetched} go on on other nodes{has_left}"
        ),
        _ => format!(
            "{node} is drained of {sessions} sessions; {left} did not end in time{has_left}"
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

async fn bootstrap(admin: &Admin, force: bool) -> Answer {
    let membership = &admin.node.membership;
    let names = membership.names();
    // Those that are gone do not answer. One that is there and cut off from this node only may know of a leader.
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
        .map_err(refused)?;
    tracing::warn!(message, "an operator has the cluster begun anew");
    admin.node.begin_anew_when_stopped();
    done(message)
}

async fn join(admin: &Admin, node: &str) -> Answer {
    let name: NodeName = node.parse().map_err(|()| {
        Refusal::new(
            Code::BadAddress,
            format!("{node:?} is no node's name, as meerkat@meerkat-0"),
        )
    })?;
    let (running, config) = (&admin.node, admin.node.config());
    let joins = running
        .membership
        .join(
            &running.data_dir,
            &config.cluster,
            &*running.router.store,
            &name,
        )
        .await;
    let joins = joins.map_err(refused)?;
    tracing::info!(node, "an operator tells this node to join");
    if joins.begins_anew {
        admin.node.begin_anew_when_stopped();
    }
    done(joins.message)
}

fn told(outcome: Result<String, ActError>) -> Answer {
    let message = outcome.map_err(refused)?;
    tracing::info!(message, "an operator changed the cluster");
    done(message)
}

fn refused(error: ActError) -> Refusal {
    let code = match &error {
        ActError::NotFound(_) => Code::NotFound,
        ActError::Refused(_) => Code::BadRequest,
        ActError::Unavailable(_) => Code::Unavailable,
    };
    Refusal::new(code, error.to_string())
}
