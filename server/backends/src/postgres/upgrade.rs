//! Rolling upgrades: tracks which releases use the database, and decides when the schema can be
//! finished.

use std::time::Duration;

use cluster::links::Reason;
use meerkat_base::time::Millis;
use meerkat_storage::schema::{DatabaseClient, OLDEST};
use meerkat_storage::{Finish, SchemaStatus, StoreError, StoreFut, Upgrade, WriterId};
use sqlx::AssertSqlSafe;
use sqlx::postgres::PgConnection;
use tokio::time::Instant;

use super::connect::{self, OpenError};
use super::failure::ErrorContext;
use super::schema::{self, STEPS};
use super::{Options, Postgres};

/// The schema of the first release, which has no table `server_start`.
const FIRST_RELEASE: i32 = 9;
/// A node counts as stopped after this long without a commit. Running nodes commit a probe every
/// five seconds.
const GONE_AFTER: Duration = Duration::from_secs(20);
const POLL_EVERY: Duration = Duration::from_millis(500);

impl Upgrade for Postgres {
    fn schema<'a>(&'a self) -> StoreFut<'a, SchemaStatus> {
        Box::pin(async move {
            let sql = "SELECT version, prepared FROM meerkat_schema";
            let row: Option<(i32, i32)> = self.pool.one(&|| sqlx::query_as(sql)).await?;
            let (version, prepared) =
                row.ok_or_else(|| self.pool.context().damaged("no schema version is recorded"))?;
            Ok(schema::STEPS.status(version.into(), prepared.into()))
        })
    }

    fn finish_schema<'a>(&'a self, when: Finish) -> StoreFut<'a, SchemaStatus> {
        Box::pin(finish(&self.pool.options, when))
    }

    fn servers<'a>(&'a self) -> StoreFut<'a, Vec<DatabaseClient>> {
        Box::pin(async move {
            let (gone_after, oldest) = (GONE_AFTER.as_secs_f64(), FIRST_RELEASE);
            let query = || sqlx::query_as(SERVERS).bind(gone_after).bind(oldest);
            let starts: Vec<Start> = self.pool.all(&query).await?;
            Ok(starts.into_iter().map(client).collect())
        })
    }
}

/// Finishes the schema upgrade. Uses a dedicated connection, because it may take longer than any
/// other statement.
pub async fn finish(options: &Options, when: Finish) -> Result<SchemaStatus, StoreError> {
    let named = &options.context;
    let error = |error: sqlx::Error| named.error(&error);
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    let schema = schema::read_status(&mut connection).await.map_err(error)?;
    if schema.is_finished() || schema.version == 0 {
        return Ok(schema);
    }
    match when {
        Finish::Now => {
            let older = find_older_node(&mut connection, schema.newest);
            if let Some(node) = older.await.map_err(error)? {
                return Err(in_use_by(&node, named));
            }
        }
        // The database itself records the nodes of earlier releases.
        Finish::Later => return Ok(schema),
        Finish::After(time) => {
            if !is_new_for(&mut connection, time).await.map_err(error)? {
                return Ok(schema);
            }
        }
    }
    let finished = schema::change(&mut connection, schema.newest, named).await;
    finished.map_err(OpenError::error)
}

/// Records the newest schema that this node supports, before the node writes anything else.
pub async fn register(connection: &mut PgConnection, boot: i64) -> Result<(), sqlx::Error> {
    // Restart the waiting period after downtime, because problems of the new release surface only
    // while a node runs.
    let since = "UPDATE meerkat_schema SET since = clock_timestamp()
         WHERE version < prepared AND NOT EXISTS (SELECT FROM committed WHERE time > now() - interval '1 hour')";
    sqlx::query(since).execute(&mut *connection).await?;
    let newest = STEPS.newest() as i32;
    let register = sqlx::query("INSERT INTO server_start (boot, knows) VALUES ($1, $2)");
    register
        .bind(boot)
        .bind(newest)
        .execute(&mut *connection)
        .await?;
    // Commit records are kept for seven days.
    let forget = "DELETE FROM server_start AS old WHERE started < now() - interval '8 days'
         AND NOT EXISTS (SELECT FROM committed WHERE committed.boot = old.boot)";
    sqlx::query(forget).execute(connection).await.map(|_| ())
}

/// One start of a node: boot id, host, newest supported schema, and time last seen in milliseconds
/// since the Unix epoch.
type Start = (i64, String, i32, i64);

/// Selects the running nodes. `$1` is the number of seconds without a commit after which a node
/// counts as stopped. `$2` is the schema version assumed for releases that predate `server_start`.
const SERVERS: &str =
    "SELECT boot, node, coalesce(knows, $2), (extract(epoch FROM max(time)) * 1000)::bigint
    FROM committed LEFT JOIN server_start USING (boot)
    GROUP BY boot, node, knows HAVING max(time) > clock_timestamp() - $1 * interval '1 second'
    ORDER BY node, boot";

async fn starts(connection: &mut PgConnection) -> Result<Vec<Start>, sqlx::Error> {
    let mut sql = SERVERS.to_owned();
    if schema::read_status(connection).await?.prepared <= FIRST_RELEASE as u32 {
        sql = format!("WITH server_start (boot, knows) AS (SELECT 0::bigint, 0 LIMIT 0) {sql}");
    }
    let starts = sqlx::query_as(AssertSqlSafe(sql))
        .bind(GONE_AFTER.as_secs_f64())
        .bind(FIRST_RELEASE);
    starts.fetch_all(connection).await
}

/// Returns the running nodes, for the operator. Returns none if the user may not read the tables,
/// which happens if they were created after its privileges were granted.
pub async fn servers(connection: &mut PgConnection) -> Result<Vec<DatabaseClient>, sqlx::Error> {
    let may_read =
        "SELECT coalesce(has_table_privilege(to_regclass('server_start'), 'SELECT'), true)
         AND has_table_privilege('committed', 'SELECT')";
    if !sqlx::query_scalar::<_, bool>(may_read)
        .fetch_one(&mut *connection)
        .await?
    {
        return Ok(Vec::new());
    }
    Ok(starts(connection).await?.into_iter().map(client).collect())
}

fn client((boot, name, knows, seen): Start) -> DatabaseClient {
    DatabaseClient {
        id: WriterId(boot as u64),
        name,
        knows: knows.max(0) as u32,
        seen: seen.max(0) as Millis,
    }
}

/// Returns a running node that does not support the schema `needed`. A node that has written recently
/// is watched until it writes again, or counts as stopped.
pub async fn find_older_node(
    connection: &mut PgConnection,
    needed: u32,
) -> Result<Option<DatabaseClient>, sqlx::Error> {
    let is_older = |(_, _, knows, _): &Start| i64::from(*knows) < i64::from(needed);
    let (before, deadline) = (starts(connection).await?, Instant::now() + GONE_AFTER);
    let mut is_recent = before.iter().any(is_older);
    if is_recent {
        tracing::info!(
            "checking that the nodes of the earlier release have stopped, for up to 20 s"
        );
    }
    while is_recent && Instant::now() < deadline {
        tokio::time::sleep(POLL_EVERY).await;
        let mut older = starts(connection).await?;
        older.retain(is_older);
        is_recent = !older.is_empty();
        if let Some(running) = older.into_iter().find(|start| !before.contains(start)) {
            return Ok(Some(client(running)));
        }
    }
    Ok(None)
}

/// Returns the error for a schema that cannot be finished while this node of an earlier release runs.
pub fn in_use_by(node: &DatabaseClient, named: &ErrorContext) -> StoreError {
    let (place, name, knows) = (&named.place, &node.name, node.knows);
    let advice = if knows < OLDEST {
        Reason::TooOld.check()
    } else if knows < STEPS.newest() {
        "upgrade or stop it first"
    } else {
        Reason::Unfinished.check()
    };
    StoreError::Conflict(format!(
        "{place} is in use by an older Meerkat on {name}, which supports schemas up to {knows}: {advice}"
    ))
}

/// Returns whether all nodes have supported this release's schema for at least `time`.
async fn is_new_for(connection: &mut PgConnection, time: Duration) -> Result<bool, sqlx::Error> {
    let since = new_since(connection).await?;
    let now: i64 =
        sqlx::query_scalar("SELECT (extract(epoch FROM clock_timestamp()) * 1000)::bigint")
            .fetch_one(connection)
            .await?;
    Ok(since.is_some_and(|since| {
        u128::from((now.max(0) as Millis).saturating_sub(since)) >= time.as_millis()
    }))
}

/// Returns the time since which all nodes have supported this release's schema, or `None` if that
/// schema is not prepared yet.
pub async fn new_since(connection: &mut PgConnection) -> Result<Option<Millis>, sqlx::Error> {
    let sql = "SELECT (extract(epoch FROM greatest(since, (
             SELECT max(time) FROM committed LEFT JOIN server_start USING (boot) WHERE coalesce(knows, $2) < $1
         ))) * 1000)::bigint FROM meerkat_schema WHERE prepared >= $1";
    let since = sqlx::query_scalar(sql)
        .bind(STEPS.newest() as i32)
        .bind(FIRST_RELEASE);
    let since: Option<i64> = since.fetch_optional(connection).await?;
    Ok(since.map(|since| since.max(0) as Millis))
}
