//! The SQLite dialect and executor for the statements in `sql/pubsub/mod.rs`.

use std::sync::Arc;

use meerkat_storage::StoreFut;
use sqlx::query::QueryAs;
use sqlx::sqlite::{SqliteArguments, SqliteRow};
use sqlx::{AssertSqlSafe, FromRow, Row, SqliteConnection, TypeInfo, ValueRef};

use super::failure::{ErrorContext, WriteFailure};
use super::read::all;
use super::readers::Readers;
use crate::sql::pubsub::{Dialect, SqlReader, SqlRow, SqlTransaction, SqlValue};

pub struct PubsubReader {
    pub readers: Arc<Readers>,
    pub named: ErrorContext,
}

impl SqlReader for PubsubReader {
    const DIALECT: Dialect = Dialect {
        one_of: |array| format!("IN (SELECT value FROM json_each({array}))"),
        table_of: |array| format!("json_each({array})"),
        together: |statements| statements.join("; "),
        lock: None,
    };

    fn rows(&self, sql: String, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>> {
        Box::pin(async move { all(&self.readers, &self.named, query(&sql, &values)).await })
    }
}

impl SqlTransaction for SqliteConnection {
    const DIALECT: Dialect = PubsubReader::DIALECT;
    type Failure = WriteFailure;

    async fn rows(&mut self, sql: &str, values: &[SqlValue]) -> Result<Vec<SqlRow>, WriteFailure> {
        Ok(query(sql, values).fetch_all(self).await?)
    }
}

fn query<'q>(
    sql: &str,
    values: &'q [SqlValue],
) -> QueryAs<'q, sqlx::Sqlite, SqlRow, SqliteArguments> {
    values.iter().fold(
        sqlx::query_as(AssertSqlSafe(sql)),
        |query, value| match value {
            SqlValue::Null => query.bind(None::<i64>),
            SqlValue::Number(number) => query.bind(i64::try_from(*number).unwrap_or(i64::MAX)),
            SqlValue::Text(text) => query.bind(text.as_str()),
            SqlValue::Blob(bytes) => query.bind(&**bytes),
        },
    )
}

impl FromRow<'_, SqliteRow> for SqlRow {
    fn from_row(row: &SqliteRow) -> Result<SqlRow, sqlx::Error> {
        let mut values = Vec::with_capacity(row.len());
        for column in 0..row.len() {
            let raw = row.try_get_raw(column)?;
            values.push(match raw.type_info().name() {
                _ if raw.is_null() => SqlValue::Null,
                "TEXT" => SqlValue::Text(row.try_get_unchecked(column)?),
                "BLOB" => SqlValue::Blob(row.try_get_unchecked::<Vec<u8>, _>(column)?.into()),
                _ => SqlValue::Number(row.try_get::<i64, _>(column)? as u64),
            });
        }
        Ok(SqlRow(values.into_iter()))
    }
}
