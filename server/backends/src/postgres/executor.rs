//! The PostgreSQL dialect and executor for the shared statements (`sql/executor.rs`).

use std::borrow::Cow;
use std::sync::Arc;

use meerkat_storage::{StoreError, StoreFut};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::QueryAs;
use sqlx::{AssertSqlSafe, Executor, FromRow, PgConnection, Row, TypeInfo, ValueRef};

use super::failure::WriteFailure;
use super::pool::Pool;
use crate::sql::executor::{Dialect, SqlReader, SqlTransaction};
use crate::sql::value::{InvalidRow, SqlRow, SqlValue};

const DIALECT: Dialect = Dialect {
    one_of: |array| format!("= ANY (ARRAY(SELECT json_array_elements_text({array}::json)))"),
    table_of: |array| format!("json_array_elements_text({array}::json)"),
    one_of_numbers: |array| {
        format!("= ANY (ARRAY(SELECT json_array_elements_text({array}::json)::bigint))")
    },
    to_time: |millis| format!("'epoch'::timestamptz + {millis} * interval '1 millisecond'"),
    from_time: |column| format!("(extract(epoch FROM {column}) * 1000)::bigint"),
    is_false: |column| format!("NOT {column}"),
    together: |statements| {
        let parts: Vec<_> = statements
            .iter()
            .enumerate()
            .map(|(at, part)| format!("part{at} AS ({part})"))
            .collect();
        format!("WITH {} SELECT", parts.join(", "))
    },
    for_update: "FOR UPDATE",
    for_no_key_update: "FOR NO KEY UPDATE",
    lock_pubsub_node: Some(
        "SELECT (SELECT number FROM account WHERE number = $1 FOR NO KEY UPDATE),
            (SELECT number FROM pubsub_node WHERE number = $2 FOR NO KEY UPDATE),
            (SELECT generation FROM lineage WHERE one)",
    ),
};

impl SqlReader for Arc<Pool> {
    const DIALECT: Dialect = DIALECT;

    fn rows(&self, sql: Cow<'static, str>, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>> {
        Box::pin(async move { self.all(|| query(&sql, &values)).await })
    }

    fn damaged(&self, error: InvalidRow) -> StoreError {
        self.context().damaged(error)
    }
}

impl SqlTransaction for PgConnection {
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
) -> QueryAs<'q, sqlx::Postgres, SqlRow, PgArguments> {
    values.iter().fold(
        sqlx::query_as(AssertSqlSafe(sql)),
        |query, value| match value {
            SqlValue::Null => query.bind(None::<i64>),
            SqlValue::NullText => query.bind(None::<&str>),
            SqlValue::NullBlob => query.bind(None::<&[u8]>),
            SqlValue::Number(number) => query.bind(i64::try_from(*number).unwrap_or(i64::MAX)),
            SqlValue::Boolean(boolean) => query.bind(*boolean),
            SqlValue::Time(time) => query.bind(*time as i64),
            SqlValue::Text(text) => query.bind(text.as_str()),
            SqlValue::Blob(bytes) => query.bind(&**bytes),
        },
    )
}

impl FromRow<'_, PgRow> for SqlRow {
    fn from_row(row: &PgRow) -> Result<SqlRow, sqlx::Error> {
        let mut values = Vec::with_capacity(row.len());
        for column in 0..row.len() {
            let raw = row.try_get_raw(column)?;
            values.push(match raw.type_info().name() {
                _ if raw.is_null() => SqlValue::Null,
                "TEXT" => SqlValue::Text(row.try_get_unchecked(column)?),
                "BYTEA" => SqlValue::Blob(row.try_get_unchecked::<Vec<u8>, _>(column)?.into()),
                "BOOL" => SqlValue::Number(row.try_get_unchecked::<bool, _>(column)?.into()),
                "INT2" | "INT4" => {
                    SqlValue::Number(row.try_get_unchecked::<i64, _>(column)? as u64)
                }
                _ => SqlValue::Number(row.try_get::<i64, _>(column)? as u64),
            });
        }
        Ok(SqlRow(values.into_iter()))
    }
}
