//! `meerkatctl server ...`, and `status`, `version` and `stop`, which need no category.

use std::path::PathBuf;
use std::sync::Arc;

use meerkat_config::LogLevel;
use meerkat_storage::Finish;
use serde::{Deserialize, Serialize};

use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done};
use crate::doctor;
use crate::membership::ClusterReport;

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
    /// Finish the database upgrade; earlier releases cannot use the database afterwards
    FinishUpgrade {},
    /// Write pending in-memory changes to the SQLite database, for example before a disk snapshot
    Flush {},
    /// Stop gracefully, and start again in the same process with the current configuration
    Restart {},
    /// Stop gracefully: close all streams and flush pending writes
    Stop {},
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct SetLoglevel {
    /// none, error, warning, info, debug or all
    #[arg(long, value_parser = parse_level)]
    #[serde(with = "as_word")]
    pub level: LogLevel,
}

#[derive(Serialize, Deserialize)]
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
    pub clients: Vec<Listener>,
    #[serde(default)]
    pub http: Vec<Listener>,
    #[serde(default)]
    pub servers: Vec<Listener>,
    #[serde(default)]
    pub components: Vec<String>,
    pub metrics: Vec<String>,
    pub sessions: usize,
    /// Whether all `conditions` are good.
    pub ready: bool,
    /// The readiness conditions, one line each, such as `store: good`.
    pub conditions: Vec<String>,
    /// The cluster status; also present for a single node.
    #[serde(default)]
    pub cluster: Option<ClusterReport>,
}

#[derive(Serialize, Deserialize)]
pub struct Listener {
    pub address: String,
    /// A value of `listen.c2s.tls` or `listen.http.tls`.
    pub tls: String,
}

#[derive(Serialize, Deserialize)]
pub struct Version {
    pub version: String,
}

/// The result of a reload.
#[derive(Serialize, Deserialize, Default)]
#[serde(rename_all = "camelCase")]
pub struct ReloadResult {
    pub applied: Vec<ChangedSetting>,
    /// Changes that apply only to new connections and sessions.
    pub new_connections: Vec<ChangedSetting>,
    pub need_restart: Vec<ChangedSetting>,
    /// One error message per change that could not be applied. The previous values stay in use.
    pub refused: Vec<String>,
}

#[derive(Serialize, Deserialize)]
pub struct ChangedSetting {
    /// The key, such as `general.log_level`.
    pub key: String,
    /// The value as TOML; `None` if the key is unset.
    pub old: Option<String>,
    pub new: Option<String>,
}

impl ServerCommand {
    pub(crate) async fn run(self, admin: &Arc<Admin>) -> CommandResult {
        match self {
            ServerCommand::Status {} => done(status(admin)),
            ServerCommand::Version {} => done(Version {
                version: env!("CARGO_PKG_VERSION").to_owned(),
            }),
            ServerCommand::GetLoglevel {} => done(level_name(admin.logging.level())),
            ServerCommand::SetLoglevel(SetLoglevel { level }) => {
                admin.logging.set_level(level);
                tracing::info!(%level, "operator set the log level");
                done(format!("The log level is {level}"))
            }
            ServerCommand::Reload {} => match admin.reload().await {
                Ok(reloaded) => done(reloaded),
                Err(problems) => Err(Refusal::new(Code::BadConfiguration, problems.to_string())),
            },
            ServerCommand::Doctor {} => {
                let config = admin.config_option.as_deref();
                let data = admin.data_option.as_deref();
                done(
                    doctor::check_running_server(&admin.node, &admin.listening, config, data).await,
                )
            }
            ServerCommand::FinishUpgrade {} => {
                let schema = admin.node.router.store.finish_schema(Finish::Now).await;
                let schema =
                    schema.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
                done(format!("The schema is {schema}"))
            }
            ServerCommand::Flush {} => {
                let flushed = admin.node.router.store.flush().await;
                flushed.map_err(|error| Refusal::new(Code::Unavailable, error.to_string()))?;
                done("All pending changes were written to the database")
            }
            ServerCommand::Restart {} => {
                let file = config_file(admin);
                let loaded = meerkat_config::load(
                    Some(file.as_path()).filter(|file| file.exists()),
                    &meerkat_config::environment(),
                );
                loaded.map_err(|problems| {
                    Refusal::new(Code::BadConfiguration, problems.to_string())
                })?;
                admin.node.request_restart();
                done("The server is restarting")
            }
            // The connection handler stops the node after it has sent this reply.
            ServerCommand::Stop {} => done("The server is stopping"),
        }
    }
}

fn status(admin: &Admin) -> Status {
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
    Status {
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
            .map(|(address, tls)| Listener {
                address: address.to_string(),
                tls: tls.to_string(),
            })
            .collect(),
        http: http
            .map(|(address, tls)| Listener {
                address: address.to_string(),
                tls: tls.to_string(),
            })
            .collect(),
        servers: admin
            .listening
            .s2s
            .iter()
            .map(|(address, tls)| Listener {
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
        metrics: admin
            .listening
            .metrics
            .iter()
            .map(|address| address.to_string())
            .collect(),
        sessions: node.router.sessions.len(),
        ready: node.health.is_ready(),
        conditions: node.health.report().lines().map(str::to_owned).collect(),
        cluster: Some(node.membership.local_report()),
    }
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

/// Parses a level name of the configuration or of MongooseIM. A MongooseIM level without an
/// equivalent maps to the next less severe level.
pub fn parse_level(text: &str) -> Result<LogLevel, String> {
    let level = match text.to_ascii_lowercase().as_str() {
        "none" => LogLevel::None,
        "emergency" | "alert" | "critical" | "error" => LogLevel::Error,
        "warning" | "warn" => LogLevel::Warn,
        "notice" | "info" => LogLevel::Info,
        "debug" => LogLevel::Debug,
        "all" | "trace" => LogLevel::Trace,
        _ => return Err("valid levels are none, error, warning, info, debug and all".to_owned()),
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
