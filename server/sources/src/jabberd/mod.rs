//! The encodings that ejabberd shares with MongooseIM, which began as its fork.

pub mod node;
pub mod privacy;
pub mod room;
pub mod roster;

use crate::TableSize;
use crate::erlang::{Dump, Term};

/// The Mnesia tables that are seldom empty and seldom shrink, unlike queues and caches.
const MAIN_TABLES: [&str; 8] = [
    "archive_msg",
    "muc_room",
    "passwd",
    "private_storage",
    "pubsub_item",
    "pubsub_node",
    "roster",
    "vcard",
];

pub fn table_sizes(dump: &Dump) -> Vec<TableSize> {
    let size = |name| TableSize {
        name,
        rows: dump.count(name),
        is_complete: dump.has_rows_after(name),
    };
    let declared = MAIN_TABLES.into_iter().filter(|name| dump.has_table(name));
    declared.map(size).collect()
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
