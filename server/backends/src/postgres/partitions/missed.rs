//! Recovery when monthly partitions were not created in time.
//!
//! Messages without a partition for their month are in `rest`, which must become a bounded
//! partition without blocking saves (`ddl.rs`):
//!
//! ```text
//!   [ 2026_10 | rest ...................     1. constrain `rest` to end with next month
//!   [ 2026_10 | rest ............. )         2. validate the constraint, however long it takes
//!   [ 2026_10 | 2026_12 .......... | rest    3. attach it as a partition, under a brief lock
//! ```
//!
//! While the constraint of step 1 exists, nothing can be saved from the month after next on.

use std::time::Duration;

use meerkat_storage::StoreError;
use sqlx::postgres::PgConnection;

use super::Partition;
use super::ddl::{self, DdlSession, SESSION_TIMEOUT};
use crate::postgres::connect;
use crate::postgres::pool::Pool;

const TABLES: [&str; 3] = ["message", "archive", "message_text"];
/// If `rest` is not empty, selects the partition that it becomes.
const REST: &str =
    "SELECT (meerkat_month(meerkat_now(), 0)).name, first, (meerkat_month(meerkat_now(), 2)).first
    FROM part WHERE name = 'rest' AND EXISTS (SELECT FROM message_rest)";

/// Turns `rest` into a bounded partition and returns its name. Returns `None` if `rest` is empty or
/// another job is changing the partitions.
pub async fn convert_rest(pool: &Pool) -> Result<Option<String>, StoreError> {
    let Some(mut session) = DdlSession::try_begin(pool).await? else {
        return Ok(None);
    };
    let limit = pool.options.statement_timeout;
    let backend = session.pooled.backend;
    let converting = convert(&mut session.pooled.connection, limit);
    let outcome = pool
        .primary
        .supervise(backend, SESSION_TIMEOUT, converting)
        .await;
    session.end(outcome).await
}

async fn convert(
    connection: &mut PgConnection,
    limit: Duration,
) -> Result<Option<String>, sqlx::Error> {
    let rest = sqlx::query_as(REST).fetch_optional(&mut *connection);
    let Some(Partition {
        name,
        first,
        upper_bound: behind,
    }) = connect::with_timeout(limit, rest).await?
    else {
        return Ok(None);
    };
    for table in TABLES {
        ddl::prove_bounds(connection, &format!("{table}_rest"), first..behind, limit).await?;
    }
    let change = |table: &str| {
        format!(
            "ALTER TABLE {table} DETACH PARTITION {table}_rest;
             ALTER TABLE {table}_rest RENAME TO {table}_{name};
             ALTER TABLE {table} ATTACH PARTITION {table}_{name} FOR VALUES FROM ({first}) TO ({behind});
             ALTER TABLE {table}_{name} DROP CONSTRAINT meerkat_ends;\n"
        )
    };
    // Another node may have done this already.
    let changes = format!(
        "DO $$ BEGIN
             PERFORM pg_advisory_xact_lock(19819, 3);
             LOCK TABLE ONLY message, ONLY archive, ONLY message_text IN ACCESS EXCLUSIVE MODE;
             UPDATE part SET name = '{name}', behind = {behind} WHERE name = 'rest' AND first = {first};
             IF FOUND THEN
                 {}
                 PERFORM meerkat_make_part('rest', {behind}, 9223372036854775807);
             END IF;
         END $$",
        TABLES.map(change).concat()
    );
    ddl::run_with_lock_timeout(connection, &changes, limit).await?;
    Ok(Some(name))
}
