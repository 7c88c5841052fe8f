//! `meerkatctl audit ...`

use std::fmt;

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::audit::AuditRecord;
use crate::rule::Effect::Read;
use crate::rule::Rule;
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal};

/// Number of records that are read from the store at a time.
const BATCH: usize = 500;

/// The commands of `meerkatctl audit`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
pub enum AuditCommand {
    /// List the records of the audit log, newest first
    List {
        /// The maximum number of records
        #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..))]
        limit: u32,
        /// Continue after the record with this number
        #[arg(long, value_name = "NUMBER")]
        after: Option<String>,
    },
}

pub(super) const RULES: &[Rule] = &[Rule::admin("audit/list", Read, &[])];

/// An entry of `audit list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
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
            Self::List { limit, after } => {
                to.list(move |admin, items| list(admin, limit, after, items))
            }
        }
    }
}

async fn list(
    admin: &Admin,
    limit: u32,
    after: Option<String>,
    mut items: ItemSender<'_, AuditEntry>,
) -> Result<(), Refusal> {
    let invalid = |_| Refusal::new(Code::BadRequest, "after must be the number of a record");
    let before = after.map(|text| text.parse()).transpose();
    let mut before: Option<u64> = before.map_err(invalid)?;
    let mut left = limit as usize;
    loop {
        let batch = admin.audit.read(before, BATCH.min(left + 1)).await?;
        if batch.is_empty() {
            return Ok(());
        }
        for numbered in batch {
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
