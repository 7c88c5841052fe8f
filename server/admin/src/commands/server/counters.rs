//! `meerkatctl server counters`

use std::fmt;

use meerkat_node::commands::REPORT_COUNTERS;
use meerkat_node::counters::Counters;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::{Admin, ItemSender, Refusal};

/// An entry of `server counters`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct NodeCounters {
    node: String,
    /// Null if the node did not respond.
    counters: Option<Counters>,
}

impl fmt::Display for NodeCounters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.node)?;
        let counters = json!(self.counters);
        let Some(counters) = counters.as_object() else {
            return f.write_str("  did not respond");
        };
        for (name, value) in counters.iter().filter(|(_, value)| !value.is_null()) {
            write!(f, "\n  {name:<23}{value}")?;
        }
        Ok(())
    }
}

pub(super) async fn list(
    admin: &Admin,
    mut items: ItemSender<'_, NodeCounters>,
) -> Result<(), Refusal> {
    for (node, counters) in admin.node.command_all(REPORT_COUNTERS, &()).await {
        items.send(NodeCounters { node, counters }).await?;
    }
    Ok(())
}
