//! `server logs`: the recent log lines of all nodes.

use std::cmp::Reverse;
use std::fmt;

use meerkat_node::commands::READ_LOG;
use meerkat_telemetry::logging::recent::{LogLine, LogQuery, Severity};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use crate::commands::shared::text::one_line;
use crate::{Admin, Code, Refusal};

/// Arguments of `logs`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ReadLogs {
    /// Only the lines of this node, such as meerkat@meerkat-0
    #[arg(long)]
    node: Option<String>,
    /// Only lines of this level or a more severe one
    #[arg(long, default_value = "info")]
    level: LevelOption,
    /// Only lines that contain this text, ignoring case
    #[arg(long)]
    filter: Option<String>,
    /// The maximum number of lines
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    limit: u32,
}

#[derive(Clone, Copy, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
enum LevelOption {
    Error,
    Warning,
    Info,
}

/// The result of `logs`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(super) struct RecentLog {
    /// The lines, newest first.
    lines: Vec<LogEntry>,
    /// The nodes that did not respond.
    missing_nodes: Vec<String>,
}

/// A log line.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct LogEntry {
    time: String,
    node: String,
    /// `error`, `warning` or `info`.
    level: String,
    /// The module that logged the line.
    target: String,
    /// The message, followed by its fields. It is truncated at 1,024 bytes.
    message: String,
}

impl fmt::Display for RecentLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let lines = self.lines.iter().map(|line| {
            let (time, node, level) = (&line.time, &line.node, &line.level);
            format!(
                "{time}  {node}  {level}  {}: {}",
                line.target,
                one_line(&line.message)
            )
        });
        let missing = self.missing_nodes.iter();
        let missing = missing.map(|node| format!("{node} did not respond"));
        f.write_str(&lines.chain(missing).collect::<Vec<_>>().join("\n"))
    }
}

pub(super) async fn read(admin: &Admin, arguments: ReadLogs) -> Result<RecentLog, Refusal> {
    let limit = arguments.limit as usize;
    let query = LogQuery {
        severity: match arguments.level {
            LevelOption::Error => Severity::Error,
            LevelOption::Warning => Severity::Warning,
            LevelOption::Info => Severity::Info,
        },
        text: arguments.filter.unwrap_or_default(),
        limit,
    };
    let mut pending = admin.node.membership.names();
    let results: Vec<(String, Option<Vec<LogLine>>)> = match arguments.node {
        None => admin.node.command_all(READ_LOG, &query).await,
        Some(wanted) => {
            pending.retain(|(_, name)| *name == wanted);
            let unknown = || Refusal::new(Code::NotFound, format!("there is no node {wanted}"));
            let id = pending.first().ok_or_else(unknown)?.0;
            vec![(wanted, admin.node.command_on(id, READ_LOG, &query).await)]
        }
    };
    let mut lines = Vec::new();
    for (node, result) in &results {
        pending.retain(|(_, name)| name != node || result.is_none());
        lines.extend(result.iter().flatten().map(|line| (node, line)));
    }
    lines.sort_by_key(|(_, line)| Reverse(line.time));
    let newest = lines.into_iter().take(limit);
    Ok(RecentLog {
        lines: newest.map(|(node, line)| describe(node, line)).collect(),
        missing_nodes: pending.into_iter().map(|(_, name)| name).collect(),
    })
}

fn describe(node: &str, line: &LogLine) -> LogEntry {
    let level = match line.severity {
        Severity::Error => "error",
        Severity::Warning => "warning",
        Severity::Info => "info",
    };
    LogEntry {
        time: format_utc(line.time),
        node: node.to_owned(),
        level: level.to_owned(),
        target: line.target.clone(),
        message: line.message.clone(),
    }
}
