//! The PostgreSQL dialect and executor for the statements in `sql/pubsub/mod.rs`.

use std::sync::Arc;

use meerkat_storage::StoreFut;
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::QueryAs;
use sqlx::{AssertSqlSafe, FromRow, PgConnection, Row, TypeInfo, ValueRef};

use super::failure::WriteFailure;
use super::pool::Pool;
use crate::sql::pubsub::{Dialect, SqlReader, SqlRow, SqlTransaction, SqlValue};

impl SqlReader for Arc<Pool> {
    const DIALECT: Dialect = Dialect {
        one_of: |array| format!("= ANY (ARRAY(SELECT json_array_elements_text({array}::json)))"),
        table_of: |array| format!("json_array_elements_text({array}::json)"),
        together: |statements| {
            let parts: Vec<_> = statements
                .iter()
                .enumerate()
                .map(|(at, part)| format!("part{at} AS ({part})"))
                .collect();
            format!("WITH {} SELECT", parts.join(", "))
        },
        lock: Some(
            "SELECT (SELECT number FROM account WHERE number = $1 FOR NO KEY UPDATE),
                (SELECT number FROM pubsub_node WHERE number = $2 FOR NO KEY UPDATE),
                (SELECT generation FROM lineage WHERE one)",
        ),
    };

    fn rows(&self, sql: String, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>> {
        Box::pin(async move { self.all(|| query(&sql, &values)).await })
    }
}

impl SqlTransaction for PgConnection {
    const DIALECT: Dialect = <Arc<Pool>>::DIALECT;
    type Failure = WriteFailure;

    async fn rows(&mut self, sql: &str, values: &[SqlValue]) -> Result<Vec<SqlRow>, WriteFailure> {
        Ok(query(sql, values).fetch_all(self).await?)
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
            SqlValue::Number(number) => query.bind(i64::try_from(*number).unwrap_or(i64::MAX)),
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
                _ => SqlValue::Number(row.try_get_unchecked::<i64, _>(column)? as u64),
            });
        }
        Ok(SqlRow(values.into_iter()))
    }
}
