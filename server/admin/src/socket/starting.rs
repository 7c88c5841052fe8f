//! The responses of a server that has no node yet, and so cannot run commands.

use std::path::Path;
use std::sync::Arc;

use meerkat_config::Config;
use meerkat_doctor::WaitingServer;
use meerkat_node::JoiningNode;
use meerkat_storage::replica::{CopyStage, ReplicaContent};

use super::protocol::COPY_IN_PROGRESS;
use crate::commands::cluster::ClusterCommand;
use crate::commands::server::ServerCommand;
use crate::commands::server::doctor_report::Report;
use crate::{AdminCommand, Code, Completion, Refusal};

/// A server that is waiting to start.
pub struct StartingServer<'a> {
    pub wait: StartupWait,
    pub data_dir: &'a Path,
    /// The value of `--config`.
    pub config_option: Option<&'a Path>,
    /// The value of `--data`.
    pub data_option: Option<&'a Path>,
}

/// The event that a starting server is waiting for.
pub enum StartupWait {
    /// Admission to the cluster, and a copy of the database.
    Cluster(JoiningNode),
    /// Free space for the Raft log, after a node with this configuration has stopped.
    DiskSpace(Arc<Config>),
}

impl StartingServer<'_> {
    /// Accepts `stop` and `doctor`, and refuses any other command with the reason for the wait.
    pub(super) async fn respond(&self, command: &AdminCommand) -> Result<Completion, Refusal> {
        let reason = match command {
            AdminCommand::Server(ServerCommand::Stop {}) => {
                return Ok(Completion::Single("The server is stopping".into()));
            }
            AdminCommand::Server(ServerCommand::Doctor {}) => {
                let report = serde_json::to_value(self.diagnose().await);
                return Ok(Completion::Single(report.unwrap_or_default()));
            }
            AdminCommand::Cluster(ClusterCommand::Bootstrap(_)) => {
                self.bootstrap_refusal().await.to_owned()
            }
            _ => format!("the server is starting: {}", self.reason()),
        };
        Err(Refusal::new(Code::Unavailable, reason))
    }

    fn reason(&self) -> String {
        let StartupWait::Cluster(node) = &self.wait else {
            return "disk: the Raft log has failed; waiting for free space".to_owned();
        };
        // During a copy, the conditions may still have the error of an earlier attempt.
        let stage = match node
            .store
            .replica()
            .and_then(|replica| replica.status().copy_stage)
        {
            Some(CopyStage::Preparing) => "another node is writing it".to_owned(),
            Some(CopyStage::Receiving(percent)) => format!("{percent} % received"),
            Some(CopyStage::Installing) => "verifying and installing it".to_owned(),
            None => return node.health.unmet().join(", "),
        };
        format!("{COPY_IN_PROGRESS}: {stage}")
    }

    async fn diagnose(&self) -> Report {
        let (config, needs_disk_space) = match &self.wait {
            StartupWait::Cluster(node) => (node.config.as_ref(), false),
            StartupWait::DiskSpace(config) => (config.as_ref(), true),
        };
        let server = WaitingServer {
            config,
            data_dir: self.data_dir,
            config_option: self.config_option,
            data_option: self.data_option,
            reason: self.reason(),
            needs_disk_space,
        };
        Report::new(meerkat_doctor::check_waiting_server(server).await)
    }

    /// Omits the reason for the wait, which may itself recommend `cluster bootstrap`.
    async fn bootstrap_refusal(&self) -> &'static str {
        let StartupWait::Cluster(node) = &self.wait else {
            return "this node cannot re-create the cluster while its disk is full: free some space, \
                    and wait until the node has restarted";
        };
        let content = match node.store.replica() {
            Some(replica) => replica.content().await.ok(),
            None => None,
        };
        match content {
            Some(ReplicaContent::Empty | ReplicaContent::Damaged(_)) => {
                "this node has no usable copy of the database, so it cannot re-create the cluster: \
                 run this command on a node that has data or, if there is none, stop all nodes and \
                 restore a backup on the first node (`meerkatctl db restore`)"
            }
            _ => {
                "this node is still starting: to re-create the cluster from its database, stop it \
                 (`meerkatctl stop`), and run this command on the stopped node"
            }
        }
    }
}
