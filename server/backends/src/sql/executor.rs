//! The interface through which the shared statements run on either database.
//!
//! Statements write their parameters as `$1`, `$2` and so on, which both databases accept. Values
//! never appear in a statement's text, because prepared statements are cached by their text.
//!
//! The executors are trait objects, so that the shared code is compiled once.

use std::borrow::Cow;
use std::error::Error;
use std::sync::LazyLock;

use meerkat_base::future::Fut;
use meerkat_storage::{StoreError, StoreFut};

use super::routing::RoutingStatements;
use super::value::{InvalidRow, SqlRow, SqlValue};

/// The differences between SQLite and PostgreSQL.
pub struct Dialect {
    /// Builds the condition that a text is an element of the JSON array in this parameter.
    pub one_of: fn(&str) -> String,
    /// Builds a table with the column `value` from that array.
    pub table_of: fn(&str) -> String,
    /// Like `table_of`, for an array of arrays.
    pub table_of_arrays: fn(&str) -> String,
    /// Builds a join that looks up the rows of a table by a condition, once for each outer row.
    pub lookup: fn(&str, &str) -> String,
    /// Like `one_of`, for an integer and an array of integers.
    pub one_of_numbers: fn(&str) -> String,
    /// Builds the value of a time column from a parameter that is a [`SqlValue::Time`].
    pub to_time: fn(&str) -> String,
    /// Builds the expression that selects a time column for [`SqlRow::time`].
    pub from_time: fn(&str) -> String,
    /// Builds the condition that a boolean column is false, as the partial indexes spell it.
    pub is_false: fn(&str) -> String,
    /// Combines statements that change different rows into one round trip.
    pub together: fn(&[&str]) -> String,
    /// The clause that locks the selected rows. Empty for SQLite, which has only one writer.
    pub for_update: &'static str,
    /// Like `for_update`, but other transactions may still insert references to the rows.
    pub for_no_key_update: &'static str,
    /// Locks the account `$1` and then the PubSub node `$2` until the transaction ends. Its third
    /// column is the generation.
    pub lock_pubsub_node: Option<&'static str>,
    /// The table or subquery with the items of all PubSub nodes.
    pub pubsub_items: &'static str,
    /// The counters of the PubSub node `n`, including all those items.
    pub pubsub_counters: &'static str,
    /// Locks the account with the JID `$1` and those of its contacts, in the order of their numbers.
    pub lock_contacts: Option<&'static str>,
    /// Locks and selects the room `$1` if its epoch is `$2`. `None` if accounts have no epochs.
    pub lock_room: Option<&'static str>,
    /// Locks the collection `$1` of shared items, which have no account to lock.
    pub lock_collection: Option<&'static str>,
    /// Sets the shared item (`$1`, `$2`) to `$3`, and makes it the newest of its collection.
    pub replace_shared_item: &'static str,
    /// Deletes up to `$2` of the oldest idempotency keys that expired before `$1`.
    pub expire_keys: &'static str,
    /// The condition and order for the accounts of the domain `$1` after the JID `$2`.
    pub page_of_domain: &'static str,
    /// The expression for the epoch of an account's roster.
    pub roster_epoch: &'static str,
    /// The statements that read a routing record.
    pub routing: &'static LazyLock<RoutingStatements>,
}

/// Runs single statements that read committed data.
pub trait SqlReader: Send + Sync {
    /// Returns the database's dialect.
    fn dialect(&self) -> &'static Dialect;
    /// Returns the rows of a statement.
    fn rows(&self, sql: Cow<'static, str>, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>>;
    /// Returns the error for an invalid row, with advice for the operator.
    fn damaged(&self, error: InvalidRow) -> StoreError;
}

/// Runs the statements of a write inside its transaction.
///
/// A write must finish its checks before it changes a row, because SQLite's writes share a commit
/// without savepoints.
pub trait SqlTransaction: Send {
    /// Returns the database's dialect.
    fn dialect(&self) -> &'static Dialect;
    /// Returns the rows of a statement.
    fn rows<'a>(&'a mut self, sql: &'a str, values: &'a [SqlValue]) -> Statements<'a, Vec<SqlRow>>;
    /// Runs a statement, and returns the number of rows that it changed.
    fn run<'a>(&'a mut self, sql: &'a str, values: &'a [SqlValue]) -> Statements<'a, u64>;
}

/// The future of some statements in a transaction.
pub type Statements<'a, T> = Fut<'a, Result<T, Failure>>;

/// The reason why the statements of a write failed.
#[derive(Debug, thiserror::Error)]
pub enum Failure<E = Box<dyn Error + Send + Sync>> {
    /// The write was rejected and had no effect.
    #[error(transparent)]
    Refused(#[from] StoreError),
    /// The write read an invalid row.
    #[error(transparent)]
    Damaged(#[from] InvalidRow),
    /// The driver failed. Only the database's own code knows the type of the error.
    #[error("{0}")]
    Driver(E),
}

impl Failure {
    /// Wraps an error of the driver.
    pub fn driver(error: impl Error + Send + Sync + 'static) -> Failure {
        Failure::Driver(Box::new(error))
    }

    /// Restores the type of the driver's error. `other` converts an error of another type.
    pub fn downcast<E: Error + 'static>(
        self,
        other: fn(Box<dyn Error + Send + Sync>) -> E,
    ) -> Failure<E> {
        match self {
            Failure::Refused(error) => Failure::Refused(error),
            Failure::Damaged(row) => Failure::Damaged(row),
            Failure::Driver(error) => {
                Failure::Driver(error.downcast().map_or_else(other, |it| *it))
            }
        }
    }
}

/// The shared reads of a database. Each store wraps this, and adds its message path.
pub struct SqlReads(pub Box<dyn SqlReader>);

/// Converts a row to a storage type.
pub type Parse<T> = fn(&mut SqlRow) -> Result<T, InvalidRow>;

impl SqlReads {
    /// Returns the database's dialect.
    pub fn dialect(&self) -> &'static Dialect {
        self.0.dialect()
    }

    /// Returns all rows of a statement.
    pub fn all<T: 'static>(
        &self,
        sql: impl Into<Cow<'static, str>>,
        values: impl Into<Vec<SqlValue>>,
        parse: Parse<T>,
    ) -> StoreFut<'_, Vec<T>> {
        self.parsed(self.0.rows(sql.into(), values.into()), parse, parse_all)
    }

    /// Returns the row of a statement that selects at most one.
    pub fn optional<T: 'static>(
        &self,
        sql: impl Into<Cow<'static, str>>,
        values: impl Into<Vec<SqlValue>>,
        parse: Parse<T>,
    ) -> StoreFut<'_, Option<T>> {
        self.parsed(
            self.0.rows(sql.into(), values.into()),
            parse,
            parse_optional,
        )
    }

    /// Returns the row of a statement that always selects one, such as an aggregate.
    pub fn one<T: 'static>(
        &self,
        sql: impl Into<Cow<'static, str>>,
        values: impl Into<Vec<SqlValue>>,
        parse: Parse<T>,
    ) -> StoreFut<'_, T> {
        self.parsed(self.0.rows(sql.into(), values.into()), parse, parse_one)
    }

    /// Converts the rows of a statement. `convert` is no closure, so this is not compiled per call.
    pub fn parsed<'a, A: Send + 'static, T: 'static>(
        &'a self,
        rows: StoreFut<'a, Vec<SqlRow>>,
        argument: A,
        convert: fn(Vec<SqlRow>, A) -> Result<T, InvalidRow>,
    ) -> StoreFut<'a, T> {
        Box::pin(
            async move { convert(rows.await?, argument).map_err(|error| self.0.damaged(error)) },
        )
    }
}

/// Converts all rows. The loop compiles to a fraction of the code of `collect`.
fn parse_all<T>(rows: Vec<SqlRow>, parse: Parse<T>) -> Result<Vec<T>, InvalidRow> {
    let mut parsed = Vec::with_capacity(rows.len());
    for mut row in rows {
        parsed.push(parse(&mut row)?);
    }
    Ok(parsed)
}

fn parse_optional<T>(mut rows: Vec<SqlRow>, parse: Parse<T>) -> Result<Option<T>, InvalidRow> {
    rows.last_mut().map(parse).transpose()
}

fn parse_one<T>(mut rows: Vec<SqlRow>, parse: Parse<T>) -> Result<T, InvalidRow> {
    parse(rows.last_mut().ok_or(InvalidRow::Missing)?)
}
