//! `meerkatctl server ...`, and `status`, `version` and `stop`, which need no category.

mod console;
mod copies;
mod counters;
pub mod doctor_report;
mod host_types;
mod jobs;
mod lifecycle;
mod logging;
mod logs;
mod maintenance;
mod reload;
mod status;

pub use meerkat_storage::comparison::Comparison;
use serde::{Deserialize, Serialize};

use super::cluster;
use crate::Dispatcher;
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::Recorded;
use lifecycle::{restart, stop};
pub use logging::SetLoglevel;
use logging::{log_level, set_log_level};
use maintenance::{diagnose, finish_upgrade, flush};
pub use reload::{ChangedSetting, ReloadResult};
pub use status::Status;

/// The commands of `meerkatctl server`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum ServerCommand {
    /// Show the server's domains, listeners and health
    Status {},
    /// Print the server's version
    Version {},
    /// Print the current log level
    GetLoglevel {},
    /// Set the log level until the next restart or reload
    SetLoglevel(SetLoglevel),
    /// Show the recent log lines of all nodes, newest first
    Logs(logs::ReadLogs),
    /// Reload the configuration, and report which changes were applied and which need a restart
    Reload {},
    /// Check the installation and suggest fixes
    Doctor {},
    /// Show the main counters and gauges of every node
    Counters {},
    /// List this node's background jobs, with their last run and last error
    Jobs {},
    /// Print a link to the web console, with an admin token that is valid for eight hours
    Console {},
    /// Finish the database upgrade; earlier releases cannot use the database afterwards
    #[command(hide = true)]
    FinishUpgrade {},
    /// Write pending in-memory changes to the SQLite database, for example before a disk snapshot
    Flush {},
    /// Compare the database copies of a cluster on SQLite; fails if any differs or cannot be compared
    #[command(hide = true)]
    CompareCopies {},
    /// Stop gracefully, and start again in the same process with the current configuration
    Restart {},
    /// Stop gracefully: close all streams and flush pending writes
    Stop {},
    /// List the host types of the domains, with the enabled modules under MongooseIM's names
    HostTypes {},
    /// Like `cluster join`, with MongooseIM's option
    JoinCluster(NodeOption),
    /// Like `cluster leave`
    LeaveCluster {},
    /// Like `cluster remove --force`, with MongooseIM's option
    RemoveFromCluster(NodeOption),
    /// Like `cluster remove`, with MongooseIM's option
    RemoveNode(NodeOption),
}

pub(super) const RULES: &[Rule] = &[
    Rule::monitor("server/status", &[]).on_site(),
    Rule::monitor("server/version", &[]),
    Rule::monitor("server/getLoglevel", &[]),
    Rule::admin("server/setLoglevel", Change, &[Recorded("level")])
        .ignores_key()
        .ad_hoc(true),
    Rule::admin("server/logs", Read, &[]),
    Rule::admin("server/reload", Change, &[]).ignores_key(),
    Rule::admin("server/doctor", Read, &[])
        .ad_hoc(true)
        .on_site(),
    Rule::monitor("server/counters", &[]),
    Rule::monitor("server/jobs", &[]),
    Rule::admin("server/console", Change, &[]).ignores_key(),
    Rule::admin("server/finishUpgrade", Change, &[]).ignores_key(),
    Rule::admin("server/flush", Read, &[]),
    Rule::admin("server/compareCopies", Read, &[]),
    Rule::admin("server/restart", Change, &[]).ignores_key(),
    Rule::admin("server/stop", Change, &[]).ignores_key(),
    Rule::monitor("server/hostTypes", &[]).ad_hoc(false),
    Rule::admin("server/joinCluster", Change, &[Recorded("node")]).ignores_key(),
    Rule::admin("server/leaveCluster", Change, &[]).ignores_key(),
    Rule::admin("server/removeFromCluster", Change, &[Recorded("node")]).ignores_key(),
    Rule::admin("server/removeNode", Change, &[Recorded("node")]).ignores_key(),
];

/// Arguments of `joinCluster`, `removeFromCluster` and `removeNode`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodeOption {
    /// The node's name, such as meerkat@meerkat-0
    #[arg(long)]
    pub node: String,
}

impl ServerCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Status {} => to.single(status::status),
            Self::Version {} => to.single(|_| status::version()),
            Self::GetLoglevel {} => to.single(log_level),
            Self::SetLoglevel(SetLoglevel { level }) => {
                to.single(move |admin| set_log_level(admin, level))
            }
            Self::Logs(arguments) => to.single(|admin| logs::read(admin, arguments)),
            Self::Reload {} => to.check(reload::reload),
            Self::Doctor {} => to.single(diagnose),
            Self::Counters {} => to.list(counters::list),
            Self::Jobs {} => to.list(|_, items| jobs::list(items)),
            Self::Console {} => to.single(console::create_link),
            Self::FinishUpgrade {} => to.single(finish_upgrade),
            Self::Flush {} => to.single(flush),
            Self::CompareCopies {} => to.check(copies::compare),
            Self::Restart {} => to.single(restart),
            Self::Stop {} => to.single(|_| stop()),
            Self::HostTypes {} => to.list(host_types::list),
            Self::JoinCluster(NodeOption { node }) => {
                to.single(|admin| cluster::join(admin, node, false))
            }
            Self::LeaveCluster {} => to.single(|admin| cluster::leave(admin, false)),
            Self::RemoveFromCluster(NodeOption { node }) => to.single(|admin| {
                cluster::remove(
                    admin,
                    cluster::RemoveNode {
                        node,
                        force: true,
                        discard_data: false,
                    },
                )
            }),
            Self::RemoveNode(NodeOption { node }) => to.single(|admin| {
                cluster::remove(
                    admin,
                    cluster::RemoveNode {
                        node,
                        force: false,
                        discard_data: false,
                    },
                )
            }),
        }
    }
}
