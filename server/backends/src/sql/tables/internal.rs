//! The tables in which a database keeps its own state.

use super::{Ownership, Table, Transfer, Type};

/// The tables that are never copied.
pub const TABLES: &[Table] = &[
    internal("meerkat_schema")
        .in_sqlite(&[
            ("one", Type::Boolean),
            ("prepared", Type::Integer),
            ("since", Type::Time),
            ("knows", Type::Integer),
            ("probed", Type::Time),
        ])
        .in_postgres(&[
            ("one", Type::Boolean),
            ("prepared", Type::Integer),
            ("since", Type::Time),
            ("version", Type::Integer),
            ("changed", Type::Time),
        ]),
    internal("account_removed")
        .in_sqlite(&[("number", Type::Integer)])
        .in_postgres(&[("number", Type::Integer), ("removed", Type::Time)]),
    internal("progress").in_sqlite(&[
        ("one", Type::Boolean),
        ("indexed", Type::Integer),
        ("dead", Type::Blob),
        ("probed", Type::Time),
    ]),
    // SQLite has this table only while full-text search is enabled (`sqlite/text.rs`).
    internal("text_progress").in_postgres(&[("one", Type::Boolean), ("indexed", Type::Integer)]),
    internal("committed").in_postgres(&[
        ("boot", Type::Integer),
        ("slot", Type::Integer),
        ("node", Type::Text),
        ("number", Type::Integer),
        ("void", Type::Boolean),
        ("first_id", Type::Integer),
        ("time", Type::Time),
    ]),
    internal("part").in_postgres(&[
        ("name", Type::Text),
        ("first", Type::Integer),
        ("behind", Type::Integer),
    ]),
    internal("lease").in_postgres(&[
        ("job", Type::Text),
        ("holder", Type::Text),
        ("epoch", Type::Integer),
        ("since", Type::Time),
        ("until", Type::Time),
    ]),
    internal("lineage").in_postgres(&[
        ("one", Type::Boolean),
        ("instance", Type::Text),
        ("generation", Type::Integer),
        ("accepted", Type::Integer),
    ]),
    internal("cluster").in_postgres(&[
        ("one", Type::Boolean),
        ("identity", Type::Text),
        ("begun_by", Type::Integer),
        ("begun", Type::Time),
    ]),
    internal("cluster_node").in_postgres(&[
        ("id", Type::Serial),
        ("name", Type::Text),
        ("address", Type::Text),
        ("state", Type::Text),
        ("changed", Type::Time),
    ]),
    internal("server_start").in_postgres(&[
        ("boot", Type::Integer),
        ("knows", Type::Integer),
        ("started", Type::Time),
    ]),
];

const fn internal(name: &'static str) -> Table {
    Table::new(name, Ownership::Unowned, Transfer::Never, &[])
}
