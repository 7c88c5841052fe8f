//! Detects missing tables and rows from the relations between the tables of a dump.

use crate::erlang::Dump;

/// The tables that are usable only together. `dump_table` separates them.
const TABLE_GROUPS: [&[&str]; 2] = [
    &["pubsub_node", "pubsub_state", "pubsub_item"],
    &["sr_group", "sr_user"],
];

/// Each row of the first table implies a row of the second, up to the given number of rows. ejabberd
/// writes both in one transaction. `pubsub_index` has the counter of nodes, which is never deleted.
const IMPLICATIONS: [(&str, &str, u64); 5] = [
    ("vcard_search", "vcard", u64::MAX),
    ("pubsub_node", "pubsub_state", 1),
    ("pubsub_node", "pubsub_index", 1),
    ("pubsub_state", "pubsub_index", 1),
    ("pubsub_item", "pubsub_index", 1),
];

#[derive(Debug, thiserror::Error)]
pub enum IncompleteDump {
    #[error("table {0} is unusable without table {1}; create one dump that has both")]
    SplitTables(&'static str, &'static str),
    #[error(
        "the dump is truncated: table {0} needs rows of table {1} that are missing at its end; \
         create it again"
    )]
    Truncated(&'static str, &'static str),
}

pub fn check(dump: &Dump) -> Result<(), IncompleteDump> {
    for group in TABLE_GROUPS {
        let filled = group.iter().find(|table| dump.count(table) > 0);
        let absent = group.iter().find(|table| !dump.has_table(table));
        if let (Some(filled), Some(absent)) = (filled, absent) {
            return Err(IncompleteDump::SplitTables(filled, absent));
        }
    }
    for (table, implied, limit) in IMPLICATIONS {
        let is_at_end = dump.has_table(implied) && !dump.has_rows_after(implied);
        if is_at_end && dump.count(implied) < dump.count(table).min(limit) {
            return Err(IncompleteDump::Truncated(table, implied));
        }
    }
    Ok(())
}
