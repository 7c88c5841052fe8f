//! The tables and columns that a database has.

use std::collections::BTreeSet;

use super::Database;
use super::error::SqlError;
use crate::SourceError;

/// A table, or a view in its place, such as one that maps an application's accounts to `users`.
#[derive(Default)]
pub struct Relation {
    columns: BTreeSet<String>,
    is_view: bool,
}

impl Database {
    pub fn has_table(&self, table: &str) -> bool {
        self.schema.contains_key(table)
    }

    pub fn has_column(&self, table: &str, column: &str) -> bool {
        let relation = self.schema.get(table);
        relation.is_some_and(|relation| relation.columns.contains(column))
    }

    /// Fails unless the table exists and has all of the columns.
    pub fn require(&self, table: &str, columns: &[&str]) -> Result<(), SourceError> {
        let error = match columns.iter().find(|name| !self.has_column(table, name)) {
            _ if !self.has_table(table) => SqlError::MissingTable(table.to_owned()),
            Some(&column) => SqlError::MissingColumn {
                table: table.to_owned(),
                column: column.to_owned(),
            },
            None => return Ok(()),
        };
        Err(SourceError::at(self.location(), error))
    }

    /// Lists the tables, without the views, which hold no data of their own.
    pub(super) fn tables(&self) -> impl Iterator<Item = &str> {
        let tables = self.schema.iter().filter(|(_, relation)| !relation.is_view);
        tables.map(|(name, _)| name.as_str())
    }

    pub(super) fn load_schema(&mut self) -> Result<(), SqlError> {
        let spool = self.fetch(self.endpoint.columns_query(), &[])?;
        for row in spool.into_rows(String::new())? {
            let row = row?;
            let [table, column, is_view] = ["relation", "attribute", "is_view"]
                .map(|name| String::from_utf8_lossy(row.cell(name).unwrap_or_default()));
            let relation = self.schema.entry(table.into_owned()).or_default();
            relation.columns.insert(column.into_owned());
            relation.is_view = is_view == "1";
        }
        Ok(())
    }
}
