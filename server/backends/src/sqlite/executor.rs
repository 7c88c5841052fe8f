//! The SQLite dialect and executor for the shared statements (`sql/executor.rs`).

use std::borrow::Cow;
use std::sync::Arc;

use meerkat_storage::{StoreError, StoreFut};
use sqlx::query::QueryAs;
use sqlx::sqlite::{SqliteArguments, SqliteRow};
use sqlx::{AssertSqlSafe, Executor, FromRow, Row, SqliteConnection, TypeInfo, ValueRef};
use xmpp_core::date::format_utc;

use super::failure::{ErrorContext, WriteFailure};
use super::read::all;
use super::readers::Readers;
use crate::sql::executor::{Dialect, SqlReader, SqlTransaction};
use crate::sql::value::{InvalidRow, SqlRow, SqlValue};

const DIALECT: Dialect = Dialect {
    one_of: |array| format!("IN (SELECT value FROM json_each({array}))"),
    table_of: |array| format!("json_each({array})"),
    one_of_numbers: |array| format!("IN (SELECT value FROM json_each({array}))"),
    to_time: str::to_owned,
    from_time: str::to_owned,
    is_false: |column| format!("{column} = 0"),
    together: |statements| statements.join("; "),
    for_update: "",
    for_no_key_update: "",
    lock_pubsub_node: None,
};

/// Runs the shared reads on the pool of read connections.
pub struct PooledReader {
    pub readers: Arc<Readers>,
    pub context: ErrorContext,
}

impl SqlReader for PooledReader {
    const DIALECT: Dialect = DIALECT;

    fn rows(&self, sql: Cow<'static, str>, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>> {
        Box::pin(async move { all(&self.readers, &self.context, query(&sql, &values)).await })
    }

    fn damaged(&self, error: InvalidRow) -> StoreError {
        self.context.damaged(error)
    }
}

impl SqlTransaction for SqliteConnection {
    const DIALECT: Dialect = DIALECT;
    type Failure = WriteFailure;

    async fn rows(&mut self, sql: &str, values: &[SqlValue]) -> Result<Vec<SqlRow>, WriteFailure> {
        Ok(query(sql, values).fetch_all(self).await?)
    }

    async fn run(&mut self, sql: &str, values: &[SqlValue]) -> Result<u64, WriteFailure> {
        Ok(self.execute(query(sql, values)).await?.rows_affected())
    }
}

fn query<'q>(
    sql: &str,
    values: &'q [SqlValue],
) -> QueryAs<'q, sqlx::Sqlite, SqlRow, SqliteArguments> {
    values.iter().fold(
        sqlx::query_as(AssertSqlSafe(sql)),
        |query, value| match value {
            SqlValue::Null | SqlValue::NullText | SqlValue::NullBlob => query.bind(None::<i64>),
            SqlValue::Number(number) => query.bind(i64::try_from(*number).unwrap_or(i64::MAX)),
            SqlValue::Boolean(boolean) => query.bind(*boolean),
            SqlValue::Time(time) => query.bind(format_utc(*time)),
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
