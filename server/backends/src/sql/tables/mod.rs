//! The declarations of all tables: their columns, their owner, and how they are copied.
//!
//! `db copy`, the restore of a backup and the tests of account removal work from [`all`]. The
//! migrations create the tables, and a test for each database compares them with the declarations.

mod internal;
mod messages;

use super::{accounts, cold, files, items, pubsub, small_tables};
pub use messages::entry_table;

/// Returns every table. A table follows those that it references and that are copied in the same
/// way.
pub fn all() -> impl Iterator<Item = &'static Table> {
    [
        cold::TABLES,
        messages::TABLES,
        accounts::TABLES,
        small_tables::TABLES,
        items::TABLES,
        files::TABLES,
        pubsub::TABLES,
        internal::TABLES,
    ]
    .into_iter()
    .flatten()
}

/// Returns the tables that the migrations create in one database.
pub fn of(database: Database) -> impl Iterator<Item = &'static Table> {
    all().filter(move |table| table.columns_in(database).next().is_some())
}

/// One of the two SQL databases.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Database {
    /// SQLite.
    Sqlite,
    /// PostgreSQL.
    Postgres,
}

/// The declaration of a table.
#[derive(Debug)]
pub struct Table {
    /// The name.
    pub name: &'static str,
    /// The columns that both databases have.
    pub columns: &'static [Column],
    /// The columns that only SQLite has. They are not copied.
    pub sqlite_columns: &'static [Column],
    /// The columns that only PostgreSQL has. They get their defaults in a copy.
    pub postgres_columns: &'static [Column],
    /// The effect of an account's removal on the rows.
    pub ownership: Ownership,
    /// How `db copy` transfers the rows.
    pub transfer: Transfer,
    /// A column of client-chosen keys, whose length earlier versions did not limit. `db copy` omits
    /// the rows whose key PostgreSQL cannot index.
    pub long_key: Option<&'static str>,
}

/// The name and the type of a column.
pub type Column = (&'static str, Type);

/// The type of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Type {
    /// `INTEGER` in SQLite, and usually `bigint` in PostgreSQL.
    Integer,
    /// An integer key that is never assigned twice: `AUTOINCREMENT` in SQLite, and an identity
    /// column in PostgreSQL. A copy and a restore advance its sequence.
    Serial,
    /// `INTEGER` in SQLite, and `boolean` in PostgreSQL.
    Boolean,
    /// ISO 8601 `TEXT` in SQLite, and `timestamptz` in PostgreSQL.
    Time,
    /// `TEXT` in both.
    Text,
    /// A JSON array as `TEXT` in SQLite, and `text[]` in PostgreSQL.
    TextArray,
    /// `BLOB` in SQLite, and `bytea` in PostgreSQL.
    Blob,
    /// A type that only one database has, by its name there.
    Native(&'static str),
}

/// The relation between a table's rows and accounts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ownership {
    /// The rows belong to no account.
    Unowned,
    /// This column is the account's number, and its foreign key deletes the rows with the account.
    Cascade(&'static str),
    /// This column references a row of another owned table, and its foreign key deletes the rows
    /// with that row.
    Parent(&'static str),
    /// This column is the account's number, and the store's own code deletes the rows.
    Explicit(&'static str),
    /// A row belongs to the accounts that have an entry for its message, and is deleted with the
    /// last entry.
    Entries,
}

/// The way in which `db copy` transfers a table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transfer {
    /// With each page of accounts. Rows without an owner follow the last page.
    WithAccounts,
    /// In one piece, for a small table.
    Whole,
    /// One cold archive file at a time. This column is the file's number.
    WithColdFile(&'static str),
    /// In pages, after all other tables. In SQLite, the table must not be `WITHOUT ROWID`.
    ByRowid,
    /// In small pages and without JSON, because the rows are large.
    Outbox,
    /// As messages with their entries, which each database stores in its own form.
    Messages,
    /// As rows of `pubsub_item`, to which the export first moves them.
    AsPubsubItems,
    /// Not at all, because the rows describe the database that they are in.
    Never,
}

impl Table {
    /// Declares a table that has the same columns in both databases.
    pub const fn new(
        name: &'static str,
        ownership: Ownership,
        transfer: Transfer,
        columns: &'static [Column],
    ) -> Table {
        Table {
            name,
            columns,
            sqlite_columns: &[],
            postgres_columns: &[],
            ownership,
            transfer,
            long_key: None,
        }
    }

    /// Adds the columns that only SQLite has.
    pub const fn in_sqlite(mut self, columns: &'static [Column]) -> Table {
        self.sqlite_columns = columns;
        self
    }

    /// Adds the columns that only PostgreSQL has.
    pub const fn in_postgres(mut self, columns: &'static [Column]) -> Table {
        self.postgres_columns = columns;
        self
    }

    /// Sets [`Table::long_key`].
    pub const fn with_long_key(mut self, column: &'static str) -> Table {
        self.long_key = Some(column);
        self
    }

    /// Returns the columns that the table has in a database.
    pub fn columns_in(&self, database: Database) -> impl Iterator<Item = Column> {
        let own = match database {
            Database::Sqlite => self.sqlite_columns,
            Database::Postgres => self.postgres_columns,
        };
        self.columns.iter().chain(own).copied()
    }

    /// Returns the column that holds the number of the owning account.
    pub fn owner(&self) -> Option<&'static str> {
        match self.ownership {
            Ownership::Cascade(column) | Ownership::Explicit(column) => Some(column),
            Ownership::Unowned | Ownership::Parent(_) | Ownership::Entries => None,
        }
    }

    /// Returns the column whose foreign key must be `ON DELETE CASCADE`.
    pub fn cascading_column(&self) -> Option<&'static str> {
        match self.ownership {
            Ownership::Cascade(column) | Ownership::Parent(column) => Some(column),
            Ownership::Unowned | Ownership::Explicit(_) | Ownership::Entries => None,
        }
    }

    /// Returns the [`Type::Serial`] column that both databases have.
    pub fn serial(&self) -> Option<&'static str> {
        let column = self.columns.iter().find(|column| column.1 == Type::Serial);
        column.map(|column| column.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unowned_table_has_no_column_that_suggests_an_owner() {
        for table in all().filter(|table| table.ownership == Ownership::Unowned) {
            let columns = table.columns_in(Database::Sqlite);
            for (column, _) in columns.chain(table.columns_in(Database::Postgres)) {
                assert!(
                    !["owner", "jid", "contact", "account", "domain", "user"].contains(&column),
                    "{}.{column} suggests that the table belongs to accounts",
                    table.name
                );
            }
        }
    }

    #[test]
    fn a_table_that_is_copied_with_accounts_has_an_owner_column() {
        for table in all().filter(|table| table.transfer == Transfer::WithAccounts) {
            assert!(table.owner().is_some(), "{}", table.name);
        }
    }

    #[test]
    fn account_data_is_always_copied() {
        for table in all().filter(|table| table.transfer == Transfer::Never) {
            assert_eq!(table.ownership, Ownership::Unowned, "{}", table.name);
        }
    }
}
