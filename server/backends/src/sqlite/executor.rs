//! The SQLite dialect and executor for the shared statements (`sql/executor.rs`).

use std::borrow::Cow;
use std::sync::Arc;

use meerkat_storage::{StoreError, StoreFut};
use sqlx::query::QueryAs;
use sqlx::sqlite::{SqliteArguments, SqliteRow};
use sqlx::{AssertSqlSafe, Executor, FromRow, Row, SqliteConnection, TypeInfo, ValueRef};
use xmpp_core::date::format_utc;

use super::failure::ErrorContext;
use super::read::{ROUTING, all};
use super::readers::Readers;
use crate::sql::executor::{Dialect, Failure, SqlReader, SqlTransaction, Statements};
use crate::sql::value::{InvalidRow, SqlRow, SqlValue};

pub static DIALECT: Dialect = Dialect {
    one_of: |array| format!("IN (SELECT value FROM json_each({array}))"),
    table_of: |array| format!("json_each({array})"),
    table_of_arrays: |array| format!("json_each({array})"),
    lookup: |table, condition| format!("CROSS JOIN {table} ON {condition}"),
    one_of_numbers: |array| format!("IN (SELECT value FROM json_each({array}))"),
    to_time: str::to_owned,
    from_time: str::to_owned,
    is_false: |column| format!("{column} = 0"),
    together: |statements| statements.join("; "),
    for_update: "",
    for_no_key_update: "",
    lock_pubsub_node: None,
    lock_contacts: None,
    lock_room: None,
    lock_collection: None,
    replace_shared_item: "INSERT OR REPLACE INTO shared_item (collection, key, value) VALUES ($1, $2, $3)",
    page_of_domain: "domain = $1 AND jid > $2 ORDER BY jid",
    roster_epoch: "roster_epoch",
    routing: &ROUTING,
};

/// Runs the shared reads on the pool of read connections.
pub struct PooledReader {
    pub readers: Arc<Readers>,
    pub context: ErrorContext,
}

impl SqlReader for PooledReader {
    fn dialect(&self) -> &'static Dialect {
        &DIALECT
    }

    fn rows(&self, sql: Cow<'static, str>, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>> {
        Box::pin(async move { all(&self.readers, &self.context, query(&sql, &values)).await })
    }

    fn damaged(&self, error: InvalidRow) -> StoreError {
        self.context.damaged(error)
    }
}

impl SqlTransaction for SqliteConnection {
    fn dialect(&self) -> &'static Dialect {
        &DIALECT
    }

    fn rows<'a>(&'a mut self, sql: &'a str, values: &'a [SqlValue]) -> Statements<'a, Vec<SqlRow>> {
        Box::pin(async move {
            query(sql, values)
                .fetch_all(self)
                .await
                .map_err(Failure::driver)
        })
    }

    fn run<'a>(&'a mut self, sql: &'a str, values: &'a [SqlValue]) -> Statements<'a, u64> {
        Box::pin(async move {
            let done = self.execute(query(sql, values)).await;
            Ok(done.map_err(Failure::driver)?.rows_affected())
        })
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
            SqlValue::Signed(number) => query.bind(*number),
            SqlValue::Texts(texts) => query.bind(serde_json::json!(texts).to_string()),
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
