//! `server status` and `server version`.

use std::fmt;
use std::net::SocketAddr;

use meerkat_config::HttpTls;
use meerkat_membership::ClusterReport;
use meerkat_node::listener_text::{describe_address, describe_tls, local_address, url};
use serde::{Deserialize, Serialize};

use super::lifecycle::config_file;
use crate::commands::cluster;
use crate::commands::shared::text::{duration, row};
use crate::{Admin, Refusal};

/// The result of `status`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// `RUNNING`, or `STOPPING` once a stop was requested.
    pub status_code: String,
    pub message: String,
    pub version: String,
    pub node: String,
    pub pid: u32,
    /// In seconds.
    pub uptime: u64,
    pub hosts: Vec<String>,
    pub data_dir: String,
    /// The file that a restart would read; it need not exist.
    pub config_file: String,
    /// The main store in use, as in `storage.main`.
    pub store: String,
    /// The path of the SQLite file, or the name and hosts of the PostgreSQL database.
    pub database: String,
    pub clients: Vec<ListenerStatus>,
    pub http: Vec<ListenerStatus>,
    pub servers: Vec<ListenerStatus>,
    pub components: Vec<String>,
    /// The listeners of the admin API.
    pub admin: Vec<ListenerStatus>,
    pub metrics: Vec<String>,
    pub sessions: usize,
    /// Absent if the server has no memory budget.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub memory: Option<MemoryStatus>,
    /// Whether all `conditions` are good.
    pub ready: bool,
    /// The readiness conditions, one line each, such as `store: good`.
    pub conditions: Vec<String>,
    /// The cluster status; also present for a single node.
    pub cluster: ClusterReport,
}

/// The memory budget and its use.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct MemoryStatus {
    pub used_bytes: u64,
    pub budget_bytes: u64,
    /// The stage of load shedding, such as `normal`.
    pub stage: String,
}

/// A listener and its TLS mode.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub struct ListenerStatus {
    pub address: String,
    /// A value of `listen.c2s.tls` or `listen.http.tls`.
    pub tls: String,
}

impl fmt::Display for Status {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{}, version {}, process {}, up {}",
            self.message,
            self.version,
            self.pid,
            duration(self.uptime)
        )?;
        row(f, "serves", self.hosts.join(", "))?;
        for (label, listeners) in [("clients", &self.clients), ("servers", &self.servers)] {
            for listener in listeners {
                let address = format_address(&listener.address, describe_address);
                let tls = listener
                    .tls
                    .parse()
                    .map(describe_tls)
                    .unwrap_or(&listener.tls);
                row(f, label, format!("{address} ({tls})"))?;
            }
        }
        for address in &self.components {
            row(f, "component", format_address(address, describe_address))?;
        }
        for (label, listeners) in [("HTTP", &self.http), ("admin", &self.admin)] {
            for listener in listeners {
                let tls = listener.tls.parse().unwrap_or(HttpTls::None);
                let url = format_address(&listener.address, |address| url(address, tls));
                row(f, label, url)?;
            }
        }
        for address in &self.metrics {
            let address = format_address(address, local_address);
            row(f, "metrics", format!("http://{address}/metrics"))?;
        }
        if self.cluster.state != "alone" {
            row(f, "cluster", cluster::summary(&self.cluster))?;
        }
        row(f, "data", &self.data_dir)?;
        row(f, "sessions", self.sessions)?;
        if let Some(memory) = &self.memory {
            let (used, budget) = (memory.used_bytes >> 20, memory.budget_bytes >> 20);
            row(
                f,
                "memory",
                format!("{used} of {budget} MiB, stage {}", memory.stage),
            )?;
        }
        row(f, "ready", if self.ready { "yes" } else { "no" })?;
        for condition in &self.conditions {
            if !condition.ends_with(": good") {
                row(f, "", condition)?;
            }
        }
        Ok(())
    }
}

fn format_address(text: &str, format: impl FnOnce(&SocketAddr) -> String) -> String {
    text.parse()
        .map_or_else(|_| text.to_owned(), |address| format(&address))
}

/// The result of `version`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct VersionResult {
    version: String,
}

impl fmt::Display for VersionResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "meerkat {}", self.version)
    }
}

pub(super) async fn version() -> Result<VersionResult, Refusal> {
    Ok(VersionResult {
        version: env!("CARGO_PKG_VERSION").to_owned(),
    })
}

pub(super) async fn status(admin: &Admin) -> Result<Status, Refusal> {
    let node = &admin.node;
    let stopping = node.is_stopping();
    let name = node.membership.name.to_string();
    let state = if stopping {
        "is stopping"
    } else {
        "is running"
    };
    let clients = admin.listening.c2s.iter();
    let http = admin.listening.bound_http();
    let http = http.iter();
    let data_dir = std::path::absolute(&node.data_dir).unwrap_or_else(|_| node.data_dir.clone());
    let config = node.config();
    let backend = meerkat_backends::backend(&config, &data_dir);
    Ok(Status {
        status_code: if stopping { "STOPPING" } else { "RUNNING" }.to_owned(),
        message: format!("The server {name} {state}"),
        version: env!("CARGO_PKG_VERSION").to_owned(),
        node: name,
        pid: std::process::id(),
        uptime: node.started.elapsed().as_secs(),
        hosts: node
            .config()
            .general
            .hosts
            .iter()
            .map(|host| host.as_str().to_owned())
            .collect(),
        data_dir: data_dir.display().to_string(),
        config_file: config_file(admin).display().to_string(),
        store: config.storage.main.to_string(),
        database: backend.place(),
        clients: clients
            .map(|(address, tls)| ListenerStatus {
                address: address.to_string(),
                tls: tls.to_string(),
            })
            .collect(),
        http: http
            .map(|(address, tls)| ListenerStatus {
                address: address.to_string(),
                tls: tls.to_string(),
            })
            .collect(),
        servers: admin
            .listening
            .s2s
            .iter()
            .map(|(address, tls)| ListenerStatus {
                address: address.to_string(),
                tls: tls.to_string(),
            })
            .collect(),
        components: admin
            .listening
            .component
            .iter()
            .map(|address| address.to_string())
            .collect(),
        admin: admin
            .listening
            .admin
            .iter()
            .map(|(address, listener)| ListenerStatus {
                address: address.to_string(),
                tls: listener.tls.to_string(),
            })
            .collect(),
        metrics: admin
            .listening
            .metrics
            .iter()
            .map(|address| address.to_string())
            .collect(),
        sessions: node.router.local_sessions().len(),
        memory: node.memory_report().map(|report| MemoryStatus {
            used_bytes: report.used_bytes,
            budget_bytes: report.budget_bytes,
            stage: report.stage.as_str().to_owned(),
        }),
        ready: node.health.is_ready(),
        conditions: node.health.report().lines().map(str::to_owned).collect(),
        cluster: node.membership.local_report(),
    })
}
