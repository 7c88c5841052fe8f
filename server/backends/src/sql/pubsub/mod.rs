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
    Number(u64),
    Text(String),
    Blob(Bytes),
}

/// A row whose columns are consumed in order. NULL reads as 0 or as empty.
pub struct SqlRow(pub std::vec::IntoIter<SqlValue>);

fn text(text: impl ToString) -> SqlValue {
    SqlValue::Text(text.to_string())
}

fn list(texts: &[impl serde::Serialize]) -> SqlValue {
    SqlValue::Text(serde_json::to_string(texts).unwrap_or_default())
}

impl SqlRow {
    fn number(&mut self) -> u64 {
        if let Some(SqlValue::Number(number)) = self.0.next() {
            number
        } else {
            0
        }
    }

    fn text(&mut self) -> String {
        if let Some(SqlValue::Text(text)) = self.0.next() {
            text
        } else {
            String::new()
        }
    }

    fn blob(&mut self) -> Bytes {
        if let Some(SqlValue::Blob(bytes)) = self.0.next() {
            bytes
        } else {
            Bytes::new()
        }
    }
}
