//! The tables that the message path writes. Each database has its own statements for them.

use meerkat_storage::EntryKind;

use super::{Ownership, Table, Transfer, Type};

/// The tables of messages and events.
pub const TABLES: &[Table] = &[
    Table::new(
        "message",
        Ownership::Entries,
        Transfer::Messages,
        &[
            ("id", Type::Integer),
            ("time", Type::Time),
            ("stanza", Type::Blob),
        ],
    )
    .in_sqlite(&[("owners", Type::Blob)])
    .in_postgres(&[("owners", Type::Native("bigint[]"))]),
    Table::new(
        "waiting",
        Ownership::Explicit("owner"),
        Transfer::Messages,
        &[("owner", Type::Integer), ("id", Type::Integer)],
    )
    .in_sqlite(&[("alone", Type::Boolean)])
    .in_postgres(&[("bond", Type::Integer)]),
    Table::new(
        "archive",
        Ownership::Explicit("owner"),
        Transfer::Messages,
        &[
            ("owner", Type::Integer),
            ("id", Type::Integer),
            ("sent", Type::Boolean),
            ("peer", Type::Integer),
        ],
    ),
    Table::new("run", Ownership::Explicit("owner"), Transfer::Messages, &[]).in_sqlite(&[
        ("owner", Type::Integer),
        ("peer", Type::Integer),
        ("first", Type::Integer),
        ("last", Type::Integer),
    ]),
    // SQLite has this table only while full-text search is enabled (`sqlite/text.rs`).
    Table::new("message_text", Ownership::Entries, Transfer::Messages, &[])
        .in_postgres(&[("id", Type::Integer), ("words", Type::Native("tsvector"))]),
    // Rows are deleted once the event stream has confirmed them, or after `outbox.max_days`.
    Table::new(
        "outbox",
        Ownership::Unowned,
        Transfer::Outbox,
        &[
            ("place", Type::Serial),
            ("first", Type::Integer),
            ("written", Type::Time),
            ("events", Type::Integer),
            ("content", Type::Blob),
        ],
    )
    .in_postgres(&[("published", Type::Integer)]),
];

/// Returns the name of the table with this kind of entries.
pub fn entry_table(kind: EntryKind) -> &'static str {
    match kind {
        EntryKind::Archived => "archive",
        EntryKind::Queued => "waiting",
    }
}
