//! `meerkatctl turn ...`: the built-in STUN and TURN server of each node.

use std::fmt;

use meerkat_node::commands::REPORT_RELAY;
use serde::{Deserialize, Serialize};

use super::shared::text::{attributes, field, one_line};
use crate::rule::Effect::Read;
use crate::rule::Rule;
use crate::{Admin, Dispatcher, ItemSender, Refusal};

/// The commands of `meerkatctl turn`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum TurnCommand {
    /// Show the addresses and the used relay ports of each node that has the server enabled
    Status {},
}

pub(super) const RULES: &[Rule] = &[Rule::manage("turn/status", Read, &[])];

/// An entry of `turn status`.
#[derive(Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct RelayStatus {
    node: String,
    /// The name or address that clients get. Empty if the node did not respond.
    host: String,
    port: u16,
    tls_port: Option<u16>,
    /// The addresses that allocations get.
    addresses: Vec<String>,
    /// The number of relay ports that are in use.
    allocations: usize,
    /// The number of relay ports.
    capacity: usize,
    error: Option<String>,
}

impl fmt::Display for RelayStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let error = self.error.as_deref().map(one_line);
        if self.host.is_empty() {
            return write!(f, "{}  {}", self.node, error.unwrap_or_default());
        }
        let attributes = attributes([
            field("port", &self.port.to_string()),
            self.tls_port.map(|port| format!("TLS port {port}")),
            field("relays at", &self.addresses.join(" and ")),
            Some(format!(
                "{} of {} ports in use",
                self.allocations, self.capacity
            )),
            error,
        ]);
        write!(f, "{}  {}, {attributes}", self.node, self.host)
    }
}

impl TurnCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Status {} => to.list(status),
        }
    }
}

async fn status(admin: &Admin, mut items: ItemSender<'_, RelayStatus>) -> Result<(), Refusal> {
    for (node, answer) in admin.node.command_all(REPORT_RELAY, &()).await {
        let status = match answer {
            Some(Some(report)) => RelayStatus {
                node,
                host: report.host,
                port: report.port,
                tls_port: report.tls_port,
                addresses: (report.addresses.relay.iter().map(ToString::to_string)).collect(),
                allocations: report.allocations,
                capacity: report.relay_ports.len(),
                error: report.addresses.error,
            },
            Some(None) => continue,
            None => RelayStatus {
                node,
                error: Some("the node did not respond".to_owned()),
                ..RelayStatus::default()
            },
        };
        items.send(status).await?;
    }
    Ok(())
}
