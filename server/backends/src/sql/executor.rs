//! The interface through which the shared statements run on either database.
//!
//! Statements write their parameters as `$1`, `$2` and so on, which both databases accept. Values
//! never appear in a statement's text, because prepared statements are cached by their text.

use std::borrow::Cow;

use meerkat_storage::{StoreError, StoreFut};

use super::value::{InvalidRow, SqlRow, SqlValue};

/// The differences between SQLite and PostgreSQL.
pub struct Dialect {
    /// Builds the condition that a text is an element of the JSON array in this parameter.
    pub one_of: fn(&str) -> String,
    /// Builds a table with the column `value` from that array.
    pub table_of: fn(&str) -> String,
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
}

/// Runs single statements that read committed data.
pub trait SqlReader: Send + Sync {
    /// The database's dialect.
    const DIALECT: Dialect;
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
    /// The database's dialect.
    const DIALECT: Dialect;
    /// The reason why a write failed.
    type Failure: From<StoreError> + From<InvalidRow> + Send;
    /// Returns the rows of a statement.
    fn rows(
        &mut self,
        sql: &str,
        values: &[SqlValue],
    ) -> impl Future<Output = Result<Vec<SqlRow>, Self::Failure>> + Send;
    /// Runs a statement, and returns the number of rows that it changed.
    fn run(
        &mut self,
        sql: &str,
        values: &[SqlValue],
    ) -> impl Future<Output = Result<u64, Self::Failure>> + Send;
}

/// The shared reads of a database.
pub struct SqlReads<S>(pub S);

/// Converts a row to a storage type.
pub type Parse<T> = fn(&mut SqlRow) -> Result<T, InvalidRow>;

impl<S: SqlReader> SqlReads<S> {
    /// Returns the dialect, for code in which `S` has no name.
    pub fn dialect(&self) -> Dialect {
        S::DIALECT
    }

    /// Returns all rows of a statement.
    pub fn all<T: 'static>(
        &self,
        sql: impl Into<Cow<'static, str>>,
        values: impl Into<Vec<SqlValue>>,
        parse: Parse<T>,
    ) -> StoreFut<'_, Vec<T>> {
        let rows = self.0.rows(sql.into(), values.into());
        Box::pin(async move {
            let parsed: Result<_, _> = rows.await?.iter_mut().map(parse).collect();
            parsed.map_err(|error| self.0.damaged(error))
        })
    }

    /// Returns the row of a statement that selects at most one.
    pub fn optional<T: 'static>(
        &self,
        sql: impl Into<Cow<'static, str>>,
        values: impl Into<Vec<SqlValue>>,
        parse: Parse<T>,
    ) -> StoreFut<'_, Option<T>> {
        let rows = self.all(sql, values, parse);
        Box::pin(async move { Ok(rows.await?.pop()) })
    }

    /// Returns the row of a statement that always selects one, such as an aggregate.
    pub fn one<T: 'static>(
        &self,
        sql: impl Into<Cow<'static, str>>,
        values: impl Into<Vec<SqlValue>>,
        parse: Parse<T>,
    ) -> StoreFut<'_, T> {
        let row = self.optional(sql, values, parse);
        Box::pin(async move {
            let row = row.await?;
            row.ok_or_else(|| self.0.damaged(InvalidRow::Missing))
        })
    }
}
