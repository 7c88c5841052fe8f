//! `meerkatctl report ...`

use std::collections::BTreeMap;
use std::fmt;

use meerkat_router::account_cache::reports;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::BareJid;
use xmpp_core::date::format_utc;

use super::shared::args;
use super::shared::text::display_fields;
use crate::rule::Effect::{Change, Read};
use crate::rule::Rule;
use crate::rule::Target::{Peer, Scope};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

const MAX_LISTED: u32 = 10_000;

/// The commands of `meerkatctl report`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum ReportCommand {
    /// List the latest spam and abuse reports, oldest first
    List {
        /// Only reports about this JID, or about any JID of this domain
        #[arg(long)]
        jid: Option<String>,
        /// Only reports by accounts of this domain
        #[arg(long)]
        #[serde(default, skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
        /// The number of reports to list
        #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_LISTED)))]
        limit: u32,
    },
    /// Delete the reports about a JID; block lists do not change
    Delete {
        /// The reported JID, or a domain for all of its JIDs
        #[arg(long)]
        jid: String,
        /// Only reports by accounts of this domain
        #[arg(long)]
        #[serde(default, skip_serializing_if = "Option::is_none")]
        domain: Option<String>,
    },
}

pub(super) const RULES: &[Rule] = &[
    Rule::manage("report/list", Read, &[Peer("jid"), Scope("domain")]).on_site(),
    Rule::manage("report/delete", Change, &[Peer("jid"), Scope("domain")]).on_site(),
];

/// An entry of `report list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct ReportEntry {
    time: String,
    reporter: String,
    jid: String,
    reason: String,
    text: String,
    stanza_ids: Vec<String>,
    /// The room of each stanza ID that belongs to a local room: the `archive` for `message/get`.
    /// For other IDs, use the reporter.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    rooms: BTreeMap<String, String>,
}

impl fmt::Display for ReportEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}  {} reported {}", self.time, self.reporter, self.jid)?;
        // The reporter's text is quoted, so that it cannot forge further fields or reports.
        if !self.reason.is_empty() {
            write!(f, ", reason {}", json!(self.reason))?;
        }
        if !self.text.is_empty() {
            write!(f, ", text {}", json!(self.text))?;
        }
        if !self.stanza_ids.is_empty() {
            write!(f, ", stanza IDs {}", json!(self.stanza_ids))?;
        }
        Ok(())
    }
}

/// The result of `report delete`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct DeletedReports {
    deleted: usize,
    message: String,
}

display_fields!(DeletedReports: message);

impl ReportCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List { jid, domain, limit } => {
                to.list(move |admin, items| list(admin, jid, domain, limit, items))
            }
            Self::Delete { jid, domain } => to.single(|admin| delete(admin, jid, domain)),
        }
    }
}

async fn list(
    admin: &Admin,
    jid: Option<String>,
    domain: Option<String>,
    limit: u32,
    mut items: ItemSender<'_, ReportEntry>,
) -> Result<(), Refusal> {
    let store = admin.node.router.store();
    let about = jid.as_deref().map(args::address).transpose()?;
    let domain = domain.as_deref().map(args::domain).transpose()?;
    let limit = limit.min(MAX_LISTED) as usize;
    for (reporter, report) in
        reports::newest(store, about.as_ref(), domain.as_deref(), limit).await?
    {
        let rooms = report.rooms.into_iter();
        let entry = ReportEntry {
            time: format_utc(report.time),
            reporter: reporter.to_string(),
            jid: report.jid.to_string(),
            reason: report.reason,
            text: report.text,
            stanza_ids: report.stanza_ids,
            rooms: rooms.map(|(id, room)| (id, room.to_string())).collect(),
        };
        items.send(entry).await?;
    }
    Ok(())
}

/// Returns whether a report that `list` can show cites this message.
pub(crate) async fn cites(admin: &Admin, archive: &BareJid, id: &str) -> Result<bool, Refusal> {
    let store = admin.node.router.store();
    let all = reports::newest(store, None, None, MAX_LISTED as usize).await?;
    Ok(all.iter().any(|(reporter, report)| {
        report.stanza_ids.iter().any(|cited| cited == id)
            && report.rooms.get(id).unwrap_or(reporter) == archive
    }))
}

async fn delete(
    admin: &Admin,
    jid: String,
    domain: Option<String>,
) -> Result<DeletedReports, Refusal> {
    let store = admin.node.router.store();
    let domain = domain.as_deref().map(args::domain).transpose()?;
    let deleted = reports::delete(store, &args::address(&jid)?, domain.as_deref()).await?;
    if deleted == 0 {
        let why = format!("there is no report about {jid}");
        return Err(Refusal::new(Code::NotFound, why));
    }
    Ok(DeletedReports {
        deleted,
        message: format!("Reports deleted: {deleted}"),
    })
}
