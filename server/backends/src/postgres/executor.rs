//! The PostgreSQL dialect and executor for the shared statements (`sql/executor.rs`).

use std::borrow::Cow;
use std::sync::Arc;

use meerkat_storage::{StoreError, StoreFut};
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::QueryAs;
use sqlx::{AssertSqlSafe, Executor, FromRow, PgConnection, Row, TypeInfo, ValueRef};

use super::pool::Pool;
use super::read::ROUTING;
use crate::sql::executor::{Dialect, Failure, SqlReader, SqlTransaction, Statements};
use crate::sql::value::{InvalidRow, SqlRow, SqlValue};

pub static DIALECT: Dialect = Dialect {
    one_of: |array| format!("= ANY (ARRAY(SELECT json_array_elements_text({array}::json)))"),
    table_of: |array| format!("json_array_elements_text({array}::json)"),
    table_of_arrays: |array| format!("json_array_elements({array}::json)"),
    lookup: |table, condition| format!("CROSS JOIN LATERAL (SELECT * FROM {table} WHERE {condition} OFFSET 0) AS {table}"),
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
    pubsub_items: "pubsub_item",
    pubsub_counters: crate::sql::pubsub::read::COUNTERS,
    lock_contacts: Some(
        "SELECT number FROM account
         WHERE jid = $1 OR jid IN (SELECT contact FROM roster WHERE owner = (SELECT number FROM account WHERE jid = $1))
         ORDER BY number FOR UPDATE",
    ),
    lock_room: Some("SELECT number FROM account WHERE number = $1 AND epoch = $2 FOR NO KEY UPDATE"),
    lock_collection: Some("SELECT pg_advisory_xact_lock(19820, hashtext($1))"),
    replace_shared_item: "INSERT INTO shared_item (collection, key, value) VALUES ($1, $2, $3)
        ON CONFLICT (collection, key) DO UPDATE SET value = $3, place = excluded.place",
    // Only the index `account_of_domain` has this order. With `domain = $1`, the generic plan may
    // use the index of JIDs, and read the accounts of all other domains.
    expire_keys: "DELETE FROM idempotency_key
        WHERE hash = ANY (ARRAY(SELECT hash FROM idempotency_key WHERE expires < $1 ORDER BY expires LIMIT $2))",
    page_of_domain: "(domain, jid) > ($1, $2) AND domain <= $1 ORDER BY domain, jid",
    roster_epoch: "roster_epoch # (SELECT generation FROM lineage WHERE one)",
    routing: &ROUTING,
};

impl SqlReader for Arc<Pool> {
    fn dialect(&self) -> &'static Dialect {
        &DIALECT
    }

    fn rows(&self, sql: Cow<'static, str>, values: Vec<SqlValue>) -> StoreFut<'_, Vec<SqlRow>> {
        Box::pin(async move { self.all(&|| query(&sql, &values)).await })
    }

    fn damaged(&self, error: InvalidRow) -> StoreError {
        self.context().damaged(error)
    }
}

impl SqlTransaction for PgConnection {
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
) -> QueryAs<'q, sqlx::Postgres, SqlRow, PgArguments> {
    values.iter().fold(
        sqlx::query_as(AssertSqlSafe(sql)),
        |query, value| match value {
            SqlValue::Null => query.bind(None::<i64>),
            SqlValue::NullText => query.bind(None::<&str>),
            SqlValue::NullBlob => query.bind(None::<&[u8]>),
            SqlValue::Number(number) => query.bind(i64::try_from(*number).unwrap_or(i64::MAX)),
            SqlValue::Signed(number) => query.bind(*number),
            SqlValue::Texts(texts) => query.bind(texts),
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
                "TEXT[]" => SqlValue::Texts(row.try_get_unchecked(column)?),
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
