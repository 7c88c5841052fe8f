//! Checks a server whose process runs, but has not finished starting.

use std::path::Path;

use meerkat_base::finding::Finding;
use meerkat_base::future::Fut;
use meerkat_config::Config;

use super::{ServerState, Subject, diagnose, settings};

const CHECK: &str = "startup";

/// A server that is waiting for its cluster or for disk space.
pub struct WaitingServer<'a> {
    /// The configuration that the server has loaded.
    pub config: &'a Config,
    /// The data directory.
    pub data_dir: &'a Path,
    /// The value of `--config`.
    pub config_option: Option<&'a Path>,
    /// The value of `--data`.
    pub data_option: Option<&'a Path>,
    /// Describes what the server is waiting for.
    pub reason: String,
    /// Whether it is waiting for disk space rather than for its cluster.
    pub needs_disk_space: bool,
}

/// Runs the checks in the waiting server, which has the environment that defines its cluster.
pub fn check_waiting_server(server: WaitingServer<'_>) -> Fut<'_, Vec<Finding>> {
    Box::pin(async move {
        let (state, advice) = if server.needs_disk_space {
            (
                ServerState::AwaitingDiskSpace,
                "free some space; the node then restarts by itself",
            )
        } else {
            (
                ServerState::AwaitingCluster,
                "see the `cluster` checks; the node starts by itself once it has joined and has the database",
            )
        };
        let seen = format!("the server is starting: {}", server.reason);
        let mut findings = vec![Finding::failed(CHECK, seen, advice)];
        findings.extend(settings::of_server(
            server.config,
            server.config_option,
            server.data_option,
            state,
        ));
        let subject = Subject {
            config: server.config,
            configured: server.config,
            data_dir: server.data_dir,
            state,
            listening: None,
            node: None,
        };
        findings.extend(diagnose(&subject).await);
        findings
    })
}

/// Reports a process that holds the data directory, but has no control socket.
pub(super) fn without_socket() -> Finding {
    Finding::failed(
        CHECK,
        "a server is starting and has no control socket yet, or another command is using the data directory",
        "a server waits for its database, for a migration or for disk space: see the other checks and its log",
    )
}
