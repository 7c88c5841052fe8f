//! The encodings that ejabberd shares with MongooseIM, which began as its fork.

pub mod node;
pub mod privacy;
pub mod room;
pub mod roster;

use crate::TableSize;
use crate::erlang::{Dump, Term};

/// The Mnesia tables that seldom shrink, unlike queues and caches.
const STABLE_TABLES: &[&str] = &[
    "archive_msg",
    "archive_prefs",
    "last_activity",
    "mam_prefs",
    "muc_light_blocking",
    "muc_light_room",
    "muc_registered",
    "muc_room",
    "passwd",
    "privacy",
    "private_storage",
    "pubsub_item",
    "pubsub_node",
    "pubsub_state",
    "roster",
    "sr_group",
    "sr_user",
    "vcard",
];

pub fn table_sizes(dump: &Dump) -> Vec<TableSize> {
    let size = |(name, rows): (&str, u64)| TableSize {
        name: name.to_owned(),
        rows,
        is_complete: dump.has_rows_after(name),
        is_stable: STABLE_TABLES.contains(&name),
    };
    dump.tables().map(size).collect()
}

/// Converts an option to the values of a form field. An unreadable option has none.
fn form_values(option: &Term) -> Vec<String> {
    if let Some(is_set) = option.boolean() {
        return vec![u8::from(is_set).to_string()];
    }
    match option {
        Term::Integer(number) => vec![number.to_string()],
        Term::List(items) if items.first().and_then(Term::integer).is_none() => {
            items.iter().flat_map(form_values).collect()
        }
        Term::Tuple(_) => option.jid().iter().map(ToString::to_string).collect(),
        _ => option.text().map(String::from).into_iter().collect(),
    }
}
