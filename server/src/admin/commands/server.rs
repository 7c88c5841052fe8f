//! `meerkatctl server ...`, and `status`, `version` and `stop`, which need no category.

use std::fmt;
use std::net::SocketAddr;
use std::path::PathBuf;

use meerkat_config::{Config, HttpTls, LogLevel};
use meerkat_storage::Finish;
use serde::{Deserialize, Serialize};

use super::text::{duration, row};
use super::{cluster, host_types};
use crate::admin::rule::Effect::{Change, Read};
use crate::admin::rule::Rule;
use crate::admin::rule::Target::Recorded;
use crate::admin::{Admin, CheckResult, Code, Dispatcher, Refusal};
use crate::banner::{describe_address, describe_tls, local_address, url};
use crate::doctor;
use crate::membership::ClusterReport;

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
    /// Reload the configuration, and report which changes were applied and which need a restart
    Reload {},
    /// Check the installation and suggest fixes
    Doctor {},
    /// Show the main counters and gauges of every node
    Counters {},
    /// Print a link to the web console, with an admin token that is valid for eight hours
    Console {},
    /// Finish the database upgrade; earlier releases cannot use the database afterwards
    FinishUpgrade {},
    /// Write pending in-memory changes to the SQLite database, for example before a disk snapshot
    Flush {},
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
    Rule::monitor("server/status", &[]),
    Rule::monitor("server/version", &[]),
    Rule::monitor("server/getLoglevel", &[]),
    Rule::admin("server/setLoglevel", Change, &[Recorded("level")]).ad_hoc(true),
    Rule::admin("server/reload", Change, &[]),
    Rule::admin("server/doctor", Read, &[]),
    Rule::monitor("server/counters", &[]),
    Rule::admin("server/console", Change, &[]),
    Rule::admin("server/finishUpgrade", Change, &[]),
    Rule::admin("server/flush", Read, &[]),
    Rule::admin("server/restart", Change, &[]),
    Rule::admin("server/stop", Change, &[]),
    Rule::monitor("server/hostTypes", &[]).ad_hoc(false),
    Rule::admin("server/joinCluster", Change, &[Recorded("node")]),
    Rule::admin("server/leaveCluster", Change, &[]),
    Rule::admin("server/removeFromCluster", Change, &[Recorded("node")]),
    Rule::admin("server/removeNode", Change, &[Recorded("node")]),
];

/// Arguments of `setLoglevel`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetLoglevel {
    /// none, error, warning, info, debug or all
    #[arg(long, value_parser = parse_level)]
    #[serde(with = "as_word")]
    pub level: LogLevel,
}

/// Arguments of `joinCluster`, `removeFromCluster` and `removeNode`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct NodeOption {
    /// The node's name, such as meerkat@meerkat-0
    #[arg(long)]
    pub node: String,
}

/// The result of `status`. Earlier releases omit the fields that have a default.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
    #[serde(default)]
    pub config_file: Option<String>,
    pub clients: Vec<ListenerStatus>,
    #[serde(default)]
    pub http: Vec<ListenerStatus>,
    #[serde(default)]
    pub servers: Vec<ListenerStatus>,
    #[serde(default)]
    pub components: Vec<String>,
    /// The listeners of the admin API.
    #[serde(default)]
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
    #[serde(default)]
    pub cluster: Option<ClusterReport>,
}

/// The memory budget and its use.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct MemoryStatus {
    pub used_bytes: u64,
    pub budget_bytes: u64,
    /// The stage of load shedding, such as `normal`.
    pub stage: String,
}

/// A listener and its TLS mode.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
        if let Some(report) = &self.cluster
            && report.state != "alone"
        {
            row(f, "cluster", cluster::summary(report))?;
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct VersionResult {
    version: String,
}

impl fmt::Display for VersionResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "meerkat {}", self.version)
    }
}

/// The result of `getLoglevel`. JSON has MongooseIM's name for the level, and the text has the
/// configuration's.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
struct CurrentLevel(
    #[serde(with = "as_word")]
    #[cfg_attr(test, schemars(with = "String"))]
    LogLevel,
);

impl fmt::Display for CurrentLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// The result of a reload.
#[derive(Serialize, Deserialize, Default)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct ReloadResult {
    pub applied: Vec<ChangedSetting>,
    /// Changes that apply only to new connections and sessions.
    pub new_connections: Vec<ChangedSetting>,
    pub need_restart: Vec<ChangedSetting>,
    /// One error message per change that could not be applied. The previous values stay in use.
    pub refused: Vec<String>,
}

/// A setting that a reload found changed.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ChangedSetting {
    /// The key, such as `general.log_level`.
    pub key: String,
    /// The value as TOML; `None` if the key is unset.
    pub old: Option<String>,
    pub new: Option<String>,
}

impl fmt::Display for ReloadResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let groups = [
            ("Applied:", &self.applied),
            ("Applied to new connections:", &self.new_connections),
            ("Needs a restart:", &self.need_restart),
        ];
        let mut lines = Vec::new();
        for (title, changes) in groups {
            if !changes.is_empty() {
                lines.push(title.to_owned());
                lines.extend(changes.iter().map(|change| format!("  {change}")));
            }
        }
        if lines.is_empty() {
            return f.write_str("The configuration was reloaded; nothing has changed");
        }
        f.write_str(&lines.join("\n"))
    }
}

impl fmt::Display for ChangedSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let old = self.old.as_deref().unwrap_or("(unset)");
        let new = self.new.as_deref().unwrap_or("(unset)");
        write!(f, "{}: {old} -> {new}", self.key)
    }
}

impl CheckResult for ReloadResult {
    const HAS_DETAILS: bool = true;

    fn failure(&self) -> Option<String> {
        (!self.refused.is_empty()).then(|| self.refused.join("\n"))
    }
}

impl ServerCommand {
    pub(super) fn dispatch<'a, D: Dispatcher<'a>>(self, to: D) -> D::Return {
        match self {
            Self::Status {} => to.single(status),
            Self::Version {} => to.single(|_| version()),
            Self::GetLoglevel {} => to.single(log_level),
            Self::SetLoglevel(SetLoglevel { level }) => {
                to.single(|admin| set_log_level(admin, level))
            }
            Self::Reload {} => to.check(reload),
            Self::Doctor {} => to.single(diagnose),
            Self::Counters {} => to.list(super::counters::list),
            Self::Console {} => to.single(super::console::create_link),
            Self::FinishUpgrade {} => to.single(finish_upgrade),
            Self::Flush {} => to.single(flush),
            Self::Restart {} => to.single(restart),
            Self::Stop {} => to.single(|_| stop()),
            Self::HostTypes {} => to.list(host_types::list),
            Self::JoinCluster(NodeOption { node }) => {
                to.single(|admin| cluster::join(admin, node, false))
            }
            Self::LeaveCluster {} => to.single(cluster::leave),
            Self::RemoveFromCluster(NodeOption { node }) => {
                to.single(|admin| cluster::remove(admin, cluster::RemoveNode { node, force: true }))
            }
            Self::RemoveNode(NodeOption { node }) => to
                .single(|admin| cluster::remove(admin, cluster::RemoveNode { node, force: false })),
        }
    }
}

async fn version() -> Result<VersionResult, Refusal> {
    Ok(VersionResult {
        version: env!("CARGO_PKG_VERSION").to_owned(),
    })
}

async fn log_level(admin: &Admin) -> Result<CurrentLevel, Refusal> {
    Ok(CurrentLevel(admin.logging.level()))
}

async fn set_log_level(admin: &Admin, level: LogLevel) -> Result<String, Refusal> {
    admin.logging.set_level(level);
    tracing::info!(%level, "operator set the log level");
    Ok(format!("The log level is {level}"))
}

async fn reload(admin: &Admin) -> Result<ReloadResult, Refusal> {
    let reloaded = admin.reload().await;
    reloaded.map_err(|problems| Refusal::new(Code::BadConfiguration, problems.to_string()))
}

async fn diagnose(admin: &Admin) -> Result<doctor::Report, Refusal> {
    let config = admin.config_option.as_deref();
    let data = admin.data_option.as_deref();
    Ok(doctor::check_running_server(&admin.node, &admin.listening, config, data).await)
}

async fn finish_upgrade(admin: &Admin) -> Result<String, Refusal> {
    let schema = admin.node.router.store().finish_schema(Finish::Now).await;
    let schema = schema.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    Ok(format!("The schema is {schema}"))
}

async fn flush(admin: &Admin) -> Result<String, Refusal> {
    let flushed = admin.node.router.store().flush().await;
    flushed.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
    Ok("All pending changes were written to the database".to_owned())
}

async fn restart(admin: &Admin) -> Result<String, Refusal> {
    let file = config_file(admin);
    let loaded = meerkat_config::load(
        Some(file.as_path()).filter(|file| file.exists()),
        &meerkat_config::environment(),
    );
    let config =
        loaded.map_err(|problems| Refusal::new(Code::BadConfiguration, problems.to_string()))?;
    check_files(&config)?;
    admin.node.request_restart();
    Ok("The server is restarting".to_owned())
}

/// Fails if the configuration names a file that the next start could not read. For `--check` that
/// is only a warning, but this process has the same user and file system as its successor.
fn check_files(config: &Config) -> Result<(), Refusal> {
    let unreadable = meerkat_config::unreadable_files(config);
    if unreadable.is_empty() {
        return Ok(());
    }
    let reasons: Vec<String> = unreadable.iter().map(ToString::to_string).collect();
    Err(Refusal::new(Code::BadConfiguration, reasons.join("\n")))
}

/// `Admin::run` stops the node after this command: see `stops_server`.
async fn stop() -> Result<String, Refusal> {
    Ok("The server is stopping".to_owned())
}

async fn status(admin: &Admin) -> Result<Status, Refusal> {
    let node = &admin.node;
    let stopping = node.is_stopping();
    let name = node.membership.name.to_string();
    let state = if stopping {
        "is stopping"
    } else {
        "is running"
    };
    let clients = admin.listening.c2s.iter();
    let http = admin.listening.http.iter();
    let data_dir = std::path::absolute(&node.data_dir).unwrap_or_else(|_| node.data_dir.clone());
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
        config_file: Some(config_file(admin).display().to_string()),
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
        sessions: node.router.sessions().len(),
        memory: node.memory_report().map(|report| MemoryStatus {
            used_bytes: report.used_bytes,
            budget_bytes: report.budget_bytes,
            stage: report.stage.as_str().to_owned(),
        }),
        ready: node.health.is_ready(),
        conditions: node.health.report().lines().map(str::to_owned).collect(),
        cluster: Some(node.membership.local_report()),
    })
}

fn config_file(admin: &Admin) -> PathBuf {
    let data = admin.data_option.as_deref();
    let environment = meerkat_config::environment();
    let file = meerkat_config::config_file(admin.config_option.as_deref(), data, &environment);
    let file = file.unwrap_or_else(|| meerkat_config::generated_config_file(data, &environment));
    std::path::absolute(&file).unwrap_or(file)
}

/// Returns `mongooseimctl`'s name for a level. Scripts compare these names.
fn level_name(level: LogLevel) -> &'static str {
    match level {
        LogLevel::None => "NONE",
        LogLevel::Error => "ERROR",
        LogLevel::Warn => "WARNING",
        LogLevel::Info => "INFO",
        LogLevel::Debug => "DEBUG",
        LogLevel::Trace => "ALL",
    }
}

#[derive(Debug, thiserror::Error)]
#[error("valid levels are none, error, warning, info, debug and all")]
struct UnknownLevel;

/// Parses a level name of the configuration or of MongooseIM. A MongooseIM level without an
/// equivalent maps to the next less severe level.
fn parse_level(text: &str) -> Result<LogLevel, UnknownLevel> {
    let level = match text.to_ascii_lowercase().as_str() {
        "none" => LogLevel::None,
        "emergency" | "alert" | "critical" | "error" => LogLevel::Error,
        "warning" | "warn" => LogLevel::Warn,
        "notice" | "info" => LogLevel::Info,
        "debug" => LogLevel::Debug,
        "all" | "trace" => LogLevel::Trace,
        _ => return Err(UnknownLevel),
    };
    Ok(level)
}

mod as_word {
    use serde::{Deserialize, Deserializer, Serializer};

    use super::{LogLevel, level_name, parse_level};

    pub fn serialize<S: Serializer>(level: &LogLevel, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(level_name(*level))
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<LogLevel, D::Error> {
        let text = String::deserialize(deserializer)?;
        parse_level(&text).map_err(serde::de::Error::custom)
    }
}
