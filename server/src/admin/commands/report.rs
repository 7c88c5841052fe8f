//! `meerkatctl report ...`

use meerkat_router::account_cache::reports;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::date::format_utc;

use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed, refusals};

const MAX_LISTED: u32 = 10_000;

#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum ReportCommand {
    /// List the latest spam and abuse reports, oldest first
    List {
        /// Only reports about this JID, or about any JID of this domain
        #[arg(long)]
        jid: Option<String>,
        /// The number of reports to list
        #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=i64::from(MAX_LISTED)))]
        limit: u32,
    },
    /// Delete the reports about a JID; block lists do not change
    Delete {
        /// The reported JID, or a domain for all of its JIDs
        #[arg(long)]
        jid: String,
    },
}

impl ReportCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        let store = &*admin.node.router.store;
        match self {
            ReportCommand::List { jid, limit } => {
                let about = jid.as_deref().map(refusals::address).transpose()?;
                let limit = limit.min(MAX_LISTED) as usize;
                for (reporter, report) in reports::newest(store, about.as_ref(), limit).await? {
                    let item = json!({
                        "time": format_utc(report.time),
                        "reporter": reporter.as_str(),
                        "jid": report.jid.as_str(),
                        "reason": report.reason,
                        "text": report.text,
                        "stanzaIds": report.stanza_ids,
                    });
                    output.item(item).await?;
                }
                listed()
            }
            ReportCommand::Delete { jid } => {
                match reports::delete(store, &refusals::address(&jid)?).await? {
                    0 => Err(Refusal::new(
                        Code::NotFound,
                        format!("there is no report about {jid}"),
                    )),
                    count => done(
                        json!({ "deleted": count, "message": format!("Reports deleted: {count}") }),
                    ),
                }
            }
        }
    }
}
