//! The part of each table that the log determines, and that is therefore compared.

use crate::sql::tables::{self, Database};

enum Coverage {
    /// All rows, with the declared columns. After a rollback, the file may have more columns.
    Whole,
    /// The result of this query.
    Query(&'static str),
    /// The table depends on the progress of maintenance, which `messages.rs` factors out.
    Messages,
    /// Nothing, because the rows describe this node.
    Local,
}

const TABLES: &[(&str, Coverage)] = &[
    ("account", Coverage::Whole),
    // Each node works through this list at its own pace, but an existing account is never in it.
    (
        "account_removed",
        Coverage::Query("SELECT number FROM account_removed CROSS JOIN account USING (number)"),
    ),
    ("archive", Coverage::Messages),
    ("blocked", Coverage::Whole),
    ("cold_file", Coverage::Whole),
    ("cold_note", Coverage::Whole),
    ("cold_part", Coverage::Whole),
    ("file", Coverage::Whole),
    ("former_id", Coverage::Whole),
    ("idempotency_key", Coverage::Whole),
    ("item", Coverage::Whole),
    ("meerkat_schema", Coverage::Local),
    ("message", Coverage::Messages),
    // Full-text search is a setting of each node.
    ("message_text", Coverage::Local),
    ("outbox", Coverage::Whole),
    ("progress", Coverage::Messages),
    ("pubsub_entity", Coverage::Whole),
    ("pubsub_item", Coverage::Whole),
    ("pubsub_node", Coverage::Whole),
    ("pubsub_usage", Coverage::Whole),
    ("read_position", Coverage::Whole),
    (
        "replica",
        Coverage::Query("SELECT last_node, next_message FROM replica"),
    ),
    (
        "replica_lease",
        Coverage::Query("SELECT * FROM replica_lease"),
    ),
    (
        "replica_node",
        Coverage::Query("SELECT * FROM replica_node"),
    ),
    (
        "replica_room",
        Coverage::Query("SELECT * FROM replica_room"),
    ),
    ("roster", Coverage::Whole),
    ("roster_removed", Coverage::Whole),
    ("run", Coverage::Messages),
    ("secret", Coverage::Whole),
    ("shared_item", Coverage::Whole),
    ("shared_secret", Coverage::Whole),
    // It determines the number of the next account. A missing row means 0.
    (
        "sqlite_sequence",
        Coverage::Query("SELECT name, seq FROM sqlite_sequence WHERE seq <> 0"),
    ),
    ("text_progress", Coverage::Local),
    ("waiting", Coverage::Messages),
];

/// Returns the tables that one query covers, each with that query.
pub(super) fn queries() -> Vec<(&'static str, String)> {
    let mut queries = Vec::new();
    for (name, coverage) in TABLES {
        match coverage {
            Coverage::Whole => queries.push((*name, select_declared(name))),
            Coverage::Query(sql) => queries.push((*name, (*sql).to_owned())),
            Coverage::Messages | Coverage::Local => {}
        }
    }
    queries
}

fn select_declared(name: &str) -> String {
    let mut columns: Vec<&str> = tables::all()
        .filter(|table| table.name == name)
        .flat_map(|table| table.columns_in(Database::Sqlite))
        .map(|column| column.0)
        .collect();
    // Reordering a declaration must not change the digest.
    columns.sort_unstable();
    format!("SELECT {} FROM {name}", columns.join(", "))
}

#[cfg(test)]
mod tests {
    use meerkat_storage::Store;

    use super::*;
    use crate::sqlite::replica::{FirstNode, Rewrite};
    use crate::sqlite::{Options, Sqlite};

    #[tokio::test]
    async fn every_table_is_classified() {
        let folder = tempfile::tempdir().expect("a directory");
        let options = Options {
            is_replica: true,
            full_text: true,
            ..Options::new(folder.path().join("a.db"))
        };
        let file = Sqlite::open(options.clone()).await.expect("opens");
        let first = FirstNode {
            identity: "identity".into(),
            name: "meerkat@one".into(),
            address: "one:4369".into(),
        };
        assert_eq!(file.rewrite(Rewrite::CreateCluster(first)).await, Ok(true));
        file.close().await;

        let sql = "SELECT name FROM sqlite_schema
            WHERE type = 'table' AND name NOT GLOB 'message_text_*' ORDER BY name";
        let connection = options.connect().expect("connects");
        let found = connection.all(sql, &[]);
        let found: Vec<String> = found.expect("reads");
        let classified: Vec<&str> = TABLES.iter().map(|table| table.0).collect();
        assert_eq!(found, classified, "list each table in `TABLES`, in order");
    }
}
