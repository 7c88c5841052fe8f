//! `meerkatctl stat ...`: the counts that MongooseIM reports, whose "online users" are sessions,
//! and `usage`.

mod usage;

use std::fmt;

use meerkat_node::commands::REPORT_STREAMS;
use serde::{Deserialize, Serialize};

use super::account::DomainArgs;
use super::session;
use super::shared::account_data::hosted_domains;
use super::shared::args;
use super::shared::text::duration;
use crate::rule::Rule;
use crate::rule::Target::Scope;
use crate::{Admin, Dispatcher, Refusal};

/// The commands of `meerkatctl stat`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum StatCommand {
    /// Show the uptime, and count the accounts, sessions and federation streams of all domains
    GlobalStats {},
    /// Count the accounts and sessions of a domain
    DomainStats(DomainArgs),
    /// Count the active users of all domains, and show the size of the database and the uploads
    Usage {},
}

pub(super) const RULES: &[Rule] = &[
    Rule::monitor("stat/globalStats", &[]),
    Rule::monitor("stat/domainStats", &[Scope("domain")]),
    Rule::monitor("stat/usage", &[]).on_site(),
];

/// The result of `globalStats`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct GlobalStats {
    /// The uptime of this node.
    uptime_seconds: u64,
    registered_users: u64,
    /// The number of sessions on this node.
    online_users_node: usize,
    /// The number of sessions on all nodes.
    online_users: usize,
    /// The number of open incoming federation streams, on all nodes that responded.
    #[serde(rename = "incomingS2S")]
    incoming_s2s: usize,
    /// The number of open outgoing federation streams, on all nodes that responded.
    #[serde(rename = "outgoingS2S")]
    outgoing_s2s: usize,
}

impl fmt::Display for GlobalStats {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "uptime      {}", duration(self.uptime_seconds))?;
        writeln!(f, "accounts    {}", self.registered_users)?;
        let (all, own) = (self.online_users, self.online_users_node);
        writeln!(f, "sessions    {all}, {own} on this node")?;
        let (incoming, outgoing) = (self.incoming_s2s, self.outgoing_s2s);
        write!(f, "federation  {incoming} incoming, {outgoing} outgoing")
    }
}

/// The result of `domainStats`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct DomainStats {
    registered_users: u64,
    /// The number of sessions on all nodes.
    online_users: usize,
}

impl fmt::Display for DomainStats {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "accounts  {}", self.registered_users)?;
        write!(f, "sessions  {}", self.online_users)
    }
}

impl StatCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::GlobalStats {} => to.single(global),
            Self::Usage {} => to.single(usage::measure),
            Self::DomainStats(DomainArgs { domain }) => to.single(|admin| of_domain(admin, domain)),
        }
    }
}

async fn global(admin: &Admin) -> Result<GlobalStats, Refusal> {
    let node = &admin.node;
    let mut registered_users = 0;
    for domain in hosted_domains(admin) {
        registered_users += node.router.store().count_accounts(&domain).await?;
    }
    let reports = node.command_all(REPORT_STREAMS, &None).await;
    let streams = |direction: &str| {
        let all = reports.iter().flat_map(|(_, reports)| reports).flatten();
        all.filter(|report| report.direction == direction && report.state == "open")
            .count()
    };
    Ok(GlobalStats {
        uptime_seconds: node.started.elapsed().as_secs(),
        registered_users,
        online_users_node: node.router.local_sessions().len(),
        online_users: session::all(admin, None)?.len(),
        incoming_s2s: streams("in"),
        outgoing_s2s: streams("out"),
    })
}

async fn of_domain(admin: &Admin, domain: String) -> Result<DomainStats, Refusal> {
    let domain = args::served_domain(admin, &domain)?;
    let registered_users = admin.node.directory.count(&domain).await?;
    Ok(DomainStats {
        registered_users,
        online_users: session::all(admin, Some(&domain))?.len(),
    })
}
