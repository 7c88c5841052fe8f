//! PubSub storage in SQL. SQLite and PostgreSQL have the same tables and share the statements, and
//! each has its own executor.

mod read;
mod write;

use bytes::Bytes;
use meerkat_storage::{StoreError, StoreFut};

pub use write::apply;

/// The differences between SQLite and PostgreSQL.
pub struct Dialect {
    /// Builds the condition that a text is an element of the JSON array in this parameter.
    pub one_of: fn(&str) -> String,
    /// Builds a table with the column `value` from that array.
    pub table_of: fn(&str) -> String,
    /// Combines statements that change different rows into one round trip.
    pub together: fn(&[&str]) -> String,
    /// Locks the account `$1` and then the PubSub node `$2` until the transaction ends. Its third
    /// column is the generation.
    pub lock: Option<&'static str>,
}

/// The PubSub reads of a database.
pub struct SqlPubsub<S>(pub S);

pub trait SqlReader: Send + Sync {
    const DIALECT: Dialect;
    fn rows(&self, sql: String, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>>;
}

pub trait SqlTransaction: Send {
    const DIALECT: Dialect;
    type Failure: From<StoreError>;
    fn rows(
        &mut self,
        sql: &str,
        values: &[SqlValue],
    ) -> impl Future<Output = Result<Vec<SqlRow>, Self::Failure>> + Send;
}

pub enum SqlValue {
    /// Only in results.
    Null,
    Number(u64),
    Text(String),
    Blob(Bytes),
}

/// A result row, whose columns are read in order. NULL reads as 0 or as empty, as outer joins
/// require.
#[derive(Default)]
pub struct SqlRow(pub std::vec::IntoIter<SqlValue>);

fn text(text: impl ToString) -> SqlValue {
    SqlValue::Text(text.to_string())
}

fn list(texts: &[impl serde::Serialize]) -> SqlValue {
    SqlValue::Text(serde_json::to_string(texts).unwrap_or_default())
}

impl SqlRow {
    fn number(&mut self) -> Result<u64, StoreError> {
        match self.0.next() {
            Some(SqlValue::Number(number)) => Ok(number),
            Some(SqlValue::Null) => Ok(0),
            other => Err(unexpected("an integer", other)),
        }
    }

    fn text(&mut self) -> Result<String, StoreError> {
        match self.0.next() {
            Some(SqlValue::Text(text)) => Ok(text),
            Some(SqlValue::Null) => Ok(String::new()),
            other => Err(unexpected("text", other)),
        }
    }

    fn blob(&mut self) -> Result<Bytes, StoreError> {
        match self.0.next() {
            Some(SqlValue::Blob(bytes)) => Ok(bytes),
            Some(SqlValue::Null) => Ok(Bytes::new()),
            other => Err(unexpected("a blob", other)),
        }
    }
}

fn unexpected(expected: &str, found: Option<SqlValue>) -> StoreError {
    let found = match found {
        None => "no column",
        Some(SqlValue::Null) => "NULL",
        Some(SqlValue::Number(_)) => "an integer",
        Some(SqlValue::Text(_)) => "text",
        Some(SqlValue::Blob(_)) => "a blob",
    };
    StoreError::Corrupt(format!(
        "invalid row in a PubSub table: expected {expected}, found {found}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn row(value: SqlValue) -> SqlRow {
        SqlRow(vec![value].into_iter())
    }

    #[test]
    fn a_missing_or_mistyped_column_is_an_error() {
        let error = row(text("seven")).number().unwrap_err().to_string();
        assert!(error.contains("expected an integer, found text"), "{error}");
        assert!(row(SqlValue::Number(7)).text().is_err());
        assert!(row(text("<item/>")).blob().is_err());
        assert!(SqlRow::default().number().is_err());
    }

    #[test]
    fn null_reads_as_zero_or_empty() {
        assert_eq!(row(SqlValue::Null).number(), Ok(0));
        assert_eq!(row(SqlValue::Null).text(), Ok(String::new()));
        assert_eq!(row(SqlValue::Null).blob(), Ok(Bytes::new()));
    }
}
