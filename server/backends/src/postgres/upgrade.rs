//! Rolling upgrades: tracks which releases use the database, and decides when the schema can be
//! finished.

use std::time::Duration;

use meerkat_base::time::Millis;
use meerkat_storage::schema::DatabaseClient;
use meerkat_storage::{Finish, SchemaStatus, StoreError, StoreFut, Upgrade, WriterId};
use sqlx::postgres::PgConnection;

use super::connect::{self, OpenError};
use super::failure::ErrorContext;
use super::schema::{self, MigrationPhase, STEPS};
use super::{Options, Postgres};
use crate::sql::migrations::RELEASED;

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
            let (gone_after, oldest) = (GONE_AFTER.as_secs_f64(), RELEASED as i32);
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
    let mut schema = schema::read_status(&mut connection).await.map_err(error)?;
    if schema.is_finished() {
        return Ok(schema);
    }
    match when {
        Finish::Now => wait_for_older_nodes(&mut connection, named).await?,
        // The database itself records the nodes of earlier releases.
        Finish::Later => return Ok(schema),
        Finish::After(time) => {
            if !is_new_for(&mut connection, time).await.map_err(error)? {
                return Ok(schema);
            }
        }
    }
    while !schema.is_finished() && schema.version < schema.prepared {
        schema = schema::change(&mut connection, MigrationPhase::Finish)
            .await
            .map_err(error)?;
    }
    Ok(schema)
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
    let starts = sqlx::query_as(SERVERS)
        .bind(GONE_AFTER.as_secs_f64())
        .bind(RELEASED as i32);
    starts.fetch_all(connection).await
}

/// Returns the running nodes, for the operator. Returns none if the user may not read the tables,
/// which happens if they were created after its privileges were granted.
pub async fn servers(connection: &mut PgConnection) -> Result<Vec<DatabaseClient>, sqlx::Error> {
    let may_read = "SELECT coalesce(has_table_privilege(to_regclass('server_start'), 'SELECT')
         AND has_table_privilege('committed', 'SELECT'), false)";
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

/// Waits until recently stopped nodes of older releases count as stopped. Fails as soon as such a
/// node proves to be running.
async fn wait_for_older_nodes(
    connection: &mut PgConnection,
    named: &ErrorContext,
) -> Result<(), StoreError> {
    let mut first: Option<Vec<Start>> = None;
    loop {
        let mut older = starts(connection)
            .await
            .map_err(|error| named.error(&error))?;
        older.retain(|(_, _, knows, _)| *knows < STEPS.newest() as i32);
        if older.is_empty() {
            return Ok(());
        }
        let first = first.get_or_insert_with(|| older.clone());
        if let Some((_, node, knows, _)) = older.iter().find(|start| !first.contains(start)) {
            return Err(StoreError::Conflict(format!(
                "{} is in use by an older Meerkat on {node}, which supports schemas up to {knows}: upgrade or stop it first",
                named.place
            )));
        }
        tokio::time::sleep(POLL_EVERY).await;
    }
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
        .bind(RELEASED as i32);
    let since: Option<i64> = since.fetch_optional(connection).await?;
    Ok(since.map(|since| since.max(0) as Millis))
}
