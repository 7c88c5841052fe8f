//! Tests that the migrations create exactly the declared tables.

use std::collections::BTreeSet;

use super::*;
use crate::sql::tables::{self, Database, Transfer, Type};

const COLUMNS: &str = "SELECT t.name || '.' || c.name || ' ' || c.type
        || iif(c.pk AND t.sql LIKE '%AUTOINCREMENT%', ' AUTOINCREMENT', '')
    FROM sqlite_schema t, pragma_table_info(t.name) c
    WHERE t.type = 'table' AND t.name NOT LIKE 'sqlite_%'";

#[tokio::test]
async fn declarations_match_the_migrations() {
    let place = TestDir::new();
    place.open().await.close().await;
    let mut undeclared = BTreeSet::from_iter(place.texts(COLUMNS).await);
    for table in tables::of(Database::Sqlite) {
        let name = table.name;
        for (column, kind) in table.columns_in(Database::Sqlite) {
            let column = format!("{name}.{column} {}", type_name(kind));
            assert!(undeclared.remove(&column), "no migration creates {column}");
        }
        if let Some(column) = table.cascading_column() {
            let cascading = format!(
                r#"SELECT "from" FROM pragma_foreign_key_list('{name}') WHERE on_delete = 'CASCADE'"#
            );
            let cascading = place.texts(&cascading).await;
            assert!(
                cascading.iter().any(|found| found == column),
                "{name}.{column} lacks ON DELETE CASCADE"
            );
        }
        if table.transfer == Transfer::ByRowid {
            let without_rowid = format!("SELECT wr FROM pragma_table_list('{name}')");
            assert_eq!(place.sql(&without_rowid).await, 0, "{name} has no row id");
        }
    }
    assert!(undeclared.is_empty(), "not declared: {undeclared:?}");
}

fn type_name(kind: Type) -> &'static str {
    match kind {
        Type::Integer | Type::Boolean => "INTEGER",
        Type::Serial => "INTEGER AUTOINCREMENT",
        Type::Time | Type::Text | Type::TextArray => "TEXT",
        Type::Blob => "BLOB",
        Type::Native(name) => name,
    }
}
