//! PubSub nodes, with their items, affiliations and subscriptions.

pub mod read;
mod write;

use super::tables::{Ownership, Table, Transfer, Type};
pub use write::{apply, entity_row, item_row};

/// The tables of PubSub.
pub const TABLES: &[Table] = &[
    Table::new(
        "pubsub_node",
        Ownership::Cascade("account"),
        Transfer::ByRowid,
        &[
            ("number", Type::Serial),
            ("service", Type::Text),
            ("name", Type::Text),
            ("account", Type::Integer),
            ("version", Type::Integer),
            ("sequence", Type::Integer),
            ("audience", Type::Integer),
            ("items", Type::Integer),
            ("subscribers", Type::Integer),
            ("bytes", Type::Integer),
            ("sends_last", Type::Integer),
            ("expires", Type::Integer),
            ("config", Type::Text),
        ],
    ),
    Table::new(
        "pubsub_item",
        Ownership::Parent("node"),
        Transfer::ByRowid,
        &[
            ("node", Type::Integer),
            ("id", Type::Text),
            ("sequence", Type::Integer),
            ("published", Type::Integer),
            ("publisher", Type::Text),
            ("bytes", Type::Integer),
            ("payload", Type::Blob),
        ],
    ),
    Table::new(
        "read_position",
        Ownership::Parent("node"),
        Transfer::AsPubsubItems,
        &[],
    )
    .in_sqlite(&[
        ("node", Type::Integer),
        ("id", Type::Text),
        ("sequence", Type::Integer),
        ("published", Type::Integer),
        ("publisher", Type::Text),
        ("bytes", Type::Integer),
        ("payload", Type::Blob),
    ]),
    Table::new(
        "pubsub_entity",
        Ownership::Parent("node"),
        Transfer::ByRowid,
        &[
            ("node", Type::Integer),
            ("relation", Type::Integer),
            ("jid", Type::Text),
            ("bare", Type::Text),
            ("state", Type::Text),
        ],
    ),
    Table::new(
        "pubsub_usage",
        Ownership::Cascade("account"),
        Transfer::ByRowid,
        &[
            ("account", Type::Integer),
            ("nodes", Type::Integer),
            ("bytes", Type::Integer),
        ],
    ),
];
