//! `meerkatctl audit ...`

use std::fmt;

use meerkat_base::time::Millis;
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::Jid;
use xmpp_core::date::parse_utc;

use super::shared::args;
use crate::audit::AuditRecord;
use crate::rule::Effect::Read;
use crate::rule::Rule;
use crate::rule::Target::Recorded;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// Number of records that are read from the store at a time.
const BATCH: usize = 500;

/// The commands of `meerkatctl audit`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum AuditCommand {
    /// List the records of the audit log, newest first
    ///
    /// A record has the time, the node, the caller and its IP address, the command, the first 16
    /// addresses among its arguments, and the outcome.
    ///
    /// Records are stored in the background, so the last ones before a crash, and all but 10,000
    /// during a database outage, are only in the server's log. So are the commands that send
    /// messages or presence. An IQ request or a subscription change is stored with its recipient,
    /// type and namespace.
    List {
        /// The maximum number of records
        #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
        limit: u32,
        /// Continue after the record with this number
        #[arg(long, value_name = "NUMBER")]
        after: Option<String>,
        #[command(flatten)]
        #[serde(flatten)]
        filter: AuditFilter,
    },
}

/// The records that `audit list` selects.
#[derive(Serialize, Deserialize, clap::Args)]
pub struct AuditFilter {
    /// Only records of this caller, such as token:billing, or only its name
    #[arg(long)]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    caller: Option<String>,
    /// Only records about this account or room, or about any JID of this domain
    #[arg(long, value_name = "JID")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    account: Option<String>,
    /// Only records from this time on, such as 2026-01-31 or 2026-01-31T12:00:00Z
    #[arg(long, value_name = "TIME")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    since: Option<String>,
    /// Only records before this time
    #[arg(long, value_name = "TIME")]
    #[serde(default, skip_serializing_if = "Option::is_none")]
    until: Option<String>,
}

pub(super) const RULES: &[Rule] = &[Rule::admin("audit/list", Read, &[Recorded("account")])];

/// An entry of `audit list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
struct AuditEntry {
    /// The record's position in the audit log, from 1.
    number: u64,
    #[serde(flatten)]
    record: AuditRecord,
}

impl fmt::Display for AuditEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let record = &self.record;
        write!(f, "{}  {}  {}", self.number, record.time, record.command)?;
        // The caller chose the targets. They are quoted, so that they cannot forge further fields.
        for target in &record.targets {
            write!(f, " {}", json!(target))?;
        }
        write!(f, "  {}, by {}", record.outcome, record.caller)?;
        if let Some(address) = record.address {
            write!(f, " from {address}")?;
        }
        write!(f, " over {}, on {}", record.interface, record.node)
    }
}

impl AuditCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::List {
                limit,
                after,
                filter,
            } => to.list(move |admin, items| list(admin, limit, after, filter, items)),
        }
    }
}

async fn list(
    admin: &Admin,
    limit: u32,
    after: Option<String>,
    filter: AuditFilter,
    mut items: ItemSender<'_, AuditEntry>,
) -> Result<(), Refusal> {
    let invalid = |_| Refusal::new(Code::BadRequest, "after must be the number of a record");
    let before = after.map(|text| text.parse()).transpose();
    let mut before: Option<u64> = before.map_err(invalid)?;
    let mut left = limit as usize;
    let is_selected = filter.parse(admin)?;
    let mut batch_size = BATCH.min(left + 1);
    loop {
        let batch = admin.audit.read(before, batch_size).await?;
        batch_size = BATCH;
        if batch.is_empty() {
            return Ok(());
        }
        for numbered in batch {
            if !is_selected(&numbered.record) {
                before = Some(numbered.number);
                continue;
            }
            if left == 0 {
                items.set_next_page(before.unwrap_or_default().to_string());
                return Ok(());
            }
            left -= 1;
            before = Some(numbered.number);
            let entry = AuditEntry {
                number: numbered.number,
                record: numbered.record,
            };
            items.send(entry).await?;
        }
    }
}

impl AuditFilter {
    fn parse(self, admin: &Admin) -> Result<impl Fn(&AuditRecord) -> bool, Refusal> {
        let account = self.account.as_deref().map(args::address).transpose()?;
        let since = self.since.as_deref().map_or(Ok(0), args::time)?;
        let until = self.until.as_deref().map_or(Ok(Millis::MAX), args::time)?;
        if since > until {
            return Err(Refusal::new(
                Code::BadRequest,
                "since must not be later than until",
            ));
        }
        Ok(move |record: &AuditRecord| {
            (since..until).contains(&parse_utc(&record.time).unwrap_or_default())
                && self.caller.as_ref().is_none_or(|name| is_by(record, name))
                && account
                    .as_ref()
                    .is_none_or(|jid| is_about(record, jid, admin))
        })
    }
}

fn is_by(record: &AuditRecord, caller: &str) -> bool {
    let name = record.caller.split_once(':').map(|(_, name)| name);
    record.caller == caller || name == Some(caller)
}

fn is_about(record: &AuditRecord, jid: &Jid, admin: &Admin) -> bool {
    let mut targets = record.targets.iter().filter_map(|it| Jid::parse(it).ok());
    targets.any(|target| {
        target.bare_str() == jid.bare_str()
            || (jid.is_domain() && admin.belongs_to(target.domain(), jid.domain()))
    })
}
