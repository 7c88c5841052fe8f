//! `meerkatctl mnesia systemInfo` and `cets systemInfo`, with which scripts for MongooseIM list the
//! nodes of a cluster.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::shared::json_arg::Json;
use super::shared::text::{one_line, row};
use crate::rule::Rule;
use crate::{Admin, Dispatcher, ItemSender, Refusal};

const ALL_NODES: &str = "db_nodes";
const RUNNING_NODES: &str = "running_db_nodes";

/// CETS commands, for scripts that were written for MongooseIM.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum CetsCommand {
    /// List the nodes of the cluster by their state
    SystemInfo {},
}

pub(super) const RULES: &[Rule] = &[
    Rule::monitor("cets/systemInfo", &[]).ad_hoc(false),
    Rule::monitor("mnesia/systemInfo", &[]).ad_hoc(false),
];

/// Arguments of `mnesia systemInfo`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct MnesiaKeys {
    /// An array with "db_nodes", "running_db_nodes" or both; both if omitted
    #[arg(long, value_name = "JSON")]
    pub keys: Option<Json<Vec<String>>>,
}

/// An entry of `mnesia systemInfo`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct MnesiaValue {
    key: String,
    /// The names of the nodes; null for a key that is not supported.
    result: Option<Vec<String>>,
}

impl fmt::Display for MnesiaValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.result {
            Some(nodes) => write!(f, "{}  {}", self.key, nodes.join(", ")),
            None => write!(f, "{}  not supported", one_line(&self.key)),
        }
    }
}

/// The result of `cets systemInfo`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct NodesByState {
    /// All known nodes.
    discovered_nodes: Vec<String>,
    /// The nodes that are not down.
    available_nodes: Vec<String>,
    /// The nodes that are down.
    unavailable_nodes: Vec<String>,
    /// The nodes that are up and have joined the cluster.
    joined_nodes: Vec<String>,
    /// Whether this node is in a cluster with quorum, or runs alone.
    discovery_works: bool,
}

impl fmt::Display for NodesByState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (joined, all) = (self.joined_nodes.len(), self.discovered_nodes.len());
        write!(f, "{joined} of {all} nodes have joined")?;
        row(f, "joined", self.joined_nodes.join(", "))?;
        if !self.unavailable_nodes.is_empty() {
            row(f, "down", self.unavailable_nodes.join(", "))?;
        }
        Ok(())
    }
}

impl CetsCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::SystemInfo {} => to.single(nodes_by_state),
        }
    }
}

async fn nodes_by_state(admin: &Admin) -> Result<NodesByState, Refusal> {
    let membership = &admin.node.membership;
    let nodes = membership
        .list(admin.node.router.local_sessions().len())
        .await;
    let names = |has_state: fn(&str) -> bool| {
        let nodes = nodes.iter().filter(|node| has_state(&node.state));
        nodes.map(|node| node.node.clone()).collect()
    };
    let report = membership.local_report();
    Ok(NodesByState {
        discovered_nodes: names(|_| true),
        available_nodes: names(|state| state != "down"),
        unavailable_nodes: names(|state| state == "down"),
        joined_nodes: names(|state| state == "up"),
        discovery_works: report.quorum || report.state == "alone",
    })
}

pub(super) async fn mnesia(
    admin: &Admin,
    MnesiaKeys { keys }: MnesiaKeys,
    mut items: ItemSender<'_, MnesiaValue>,
) -> Result<(), Refusal> {
    let nodes = nodes_by_state(admin).await?;
    let all_keys = || vec![ALL_NODES.to_owned(), RUNNING_NODES.to_owned()];
    for key in keys.map_or_else(all_keys, |Json(keys)| keys) {
        let result = match key.as_str() {
            ALL_NODES => Some(nodes.discovered_nodes.clone()),
            RUNNING_NODES => Some(nodes.available_nodes.clone()),
            _ => None,
        };
        items.send(MnesiaValue { key, result }).await?;
    }
    Ok(())
}
