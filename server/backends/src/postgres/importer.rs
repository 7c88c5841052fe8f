//! PostgreSQL's part of an import from another server (`sql/import`). `import.rs` is for `db copy`.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::future::Fut;
use meerkat_storage::import::{ImportTarget, ImportedMessage};
use meerkat_storage::{MessageId, NewMessage, StoreError, StoreFut};
use sqlx::{AssertSqlSafe, Connection, PgConnection};

use super::batch::Batch;
use super::connect::{self, OpenError};
use super::failure::{ErrorContext, WriteFailure};
use super::partitions::past;
use super::{Options, Postgres, Purpose, schema, writer};
use crate::sql::executor::{Failure, Statements};
use crate::sql::import::{self, ImportBorder, ImportConnection, ImportDialect, status};

/// The sessions of a process that has just exited take a moment to end.
const ATTEMPTS: u32 = 30;
const PAUSE: Duration = Duration::from_millis(100);

const TRY_LOCK: &str = "SELECT pg_try_advisory_lock(19819, 18)";
/// Selects whether no node is running. Nodes commit a probe every five seconds. Sessions alone prove
/// nothing, because a pooler keeps them open.
const HAS_NO_NODE: &str = "SELECT
    coalesce(greatest((SELECT max(time) FROM committed), (SELECT max(started) FROM server_start))
        < clock_timestamp() - interval '20 seconds', true)
    OR NOT EXISTS (SELECT FROM pg_stat_activity
        WHERE datname = current_database() AND application_name = 'meerkat' AND pid <> pg_backend_pid())
    FROM pg_stat_clear_snapshot()";

impl Postgres {
    /// Opens the database for a pass of an import. See `Backend::open_for_import`.
    pub fn open_for_import(mut options: Options) -> StoreFut<'static, ImportTarget> {
        options.outbox = None;
        // The index advances by id, so the server builds it after the import.
        options.full_text = false;
        // A trial import must not tie the data directory to its database.
        options.state_file = None;
        // No client is waiting, and the importer keeps the database busy.
        options.acquire_timeout = import::TRANSACTION_TIMEOUT;
        options.statement_timeout = options.statement_timeout.max(Duration::from_mins(1));
        Box::pin(async move { open_target(options).await.map_err(OpenError::error) })
    }
}

async fn open_target(mut options: Options) -> Result<ImportTarget, OpenError> {
    let named = options.context.clone();
    let connection = connect::connect(&options).await?;
    let mut connection = schema::migrate(connection, &named).await?;
    schema::refuse_unfinished_copy(&mut connection, &named).await?;
    let begun = begin(&mut connection, &named.place).await;
    let border = begun.map_err(|failure| open_error(failure, &named))?;
    // Each commit of the importer also makes the earlier writes durable, and a crash of the database
    // closes the importer's connection, so a pass cannot succeed without them.
    options.is_durable = false;
    let store = Box::pin(Postgres::open_now(options, Purpose::Import)).await?;
    let explain = Box::new(move |failure: Failure| open_error(failure, &named).error());
    Ok(import::target(
        Arc::new(store),
        Box::new(connection),
        explain,
        border,
    ))
}

async fn begin(connection: &mut PgConnection, place: &str) -> Result<ImportBorder, WriteFailure> {
    if !becomes_true(connection, TRY_LOCK).await? {
        let why = format!("another import is already using {place}: wait until it has ended");
        return Err(StoreError::Unavailable(why).into());
    }
    let mut transaction = connection.begin().await?;
    let is_first_pass = !status::is_unfinished(&mut *transaction).await?;
    if is_first_pass {
        // A starting node registers before it checks for an import, so one of the two sees the other.
        let lock = sqlx::query("LOCK TABLE server_start IN SHARE MODE");
        lock.execute(&mut *transaction).await?;
        if !becomes_true(&mut transaction, HAS_NO_NODE).await? {
            let why =
                format!("a server is already using {place}: stop it, then run this command again");
            return Err(StoreError::Unavailable(why).into());
        }
    }
    let border = status::begin(&mut *transaction, place, writer::now()).await?;
    // Without statistics, the planner might scan all messages to delete those of one owner.
    let settings = format!(
        "SET statement_timeout = {}; SET enable_hashjoin = off; SET enable_mergejoin = off",
        import::TRANSACTION_TIMEOUT.as_millis()
    );
    sqlx::raw_sql(AssertSqlSafe(settings))
        .execute(&mut *transaction)
        .await?;
    transaction.commit().await?;
    Ok(border)
}

async fn becomes_true(
    connection: &mut PgConnection,
    sql: &'static str,
) -> Result<bool, sqlx::Error> {
    for _ in 0..ATTEMPTS {
        if sqlx::query_scalar(sql).fetch_one(&mut *connection).await? {
            return Ok(true);
        }
        tokio::time::sleep(PAUSE).await;
    }
    Ok(false)
}

/// Returns the import border. Rejects an unfinished import, unless the caller continues it.
pub(super) async fn check(
    connection: &mut PgConnection,
    named: &ErrorContext,
    purpose: Purpose,
) -> Result<Option<ImportBorder>, OpenError> {
    let error = |failure| open_error(failure, named);
    if purpose != Purpose::Import {
        status::refuse_unfinished(connection, &named.place)
            .await
            .map_err(error)?;
    }
    status::read_border(connection).await.map_err(error)
}

fn open_error(failure: impl Into<WriteFailure>, named: &ErrorContext) -> OpenError {
    match failure.into() {
        WriteFailure::Refused(error) => OpenError::Permanent(error),
        WriteFailure::Damaged(row) => OpenError::Permanent(named.damaged(row)),
        WriteFailure::Driver(error) => OpenError::of(error, named),
    }
}

const IMPORT_DIALECT: ImportDialect = ImportDialect {
    begin: "BEGIN",
    is_unfinished: "SELECT EXISTS (SELECT FROM pg_class WHERE relname = 'meerkat_import' AND pg_table_is_visible(oid))",
    set_up: &[
        "CREATE TABLE import_archive (owner bigint PRIMARY KEY, last bigint, checkpoint bytea)",
        past::RESTORE_FIRST,
    ],
    reserve_ids:
        "SELECT setval('message_id', greatest(last_value, $1)) FROM message_id",
    insert_former_ids: "INSERT INTO former_id (owner, id, hash)
        SELECT (value -> 0)::bigint, (value -> 1)::bigint, (value -> 2)::bigint FROM jsonb_array_elements($1::jsonb)",
    insert_contacts:
        "INSERT INTO roster (owner, contact, name, groups, subscription, ask, approved, request, listed, changed)
         SELECT (value -> 0)::bigint, value ->> 1, value ->> 2, ARRAY(SELECT jsonb_array_elements_text(value -> 3)),
             value ->> 4, (value -> 5)::boolean, (value -> 6)::boolean, decode(value ->> 7, 'hex'),
             (value -> 8)::boolean, 0
         FROM jsonb_array_elements($1::jsonb) ON CONFLICT DO NOTHING",
    clear_archive: &[],
    // The partitions are left to autovacuum: analyzing them would lengthen the downtime, and the
    // plans of archive queries do not depend on statistics.
    finish: "ANALYZE account, secret, roster, blocked, item, file, former_id, pubsub_node, pubsub_item, pubsub_entity",
};

impl ImportConnection for PgConnection {
    fn import_dialect(&self) -> &'static ImportDialect {
        &IMPORT_DIALECT
    }

    fn prepare_ids(&mut self, lowest: MessageId) -> Statements<'_, ()> {
        Box::pin(async move {
            past::create_months(self, lowest)
                .await
                .map_err(Failure::driver)
        })
    }

    fn insert_messages(&mut self, rows: Vec<(MessageId, ImportedMessage)>) -> Statements<'_, ()> {
        let ids: Vec<i64> = rows.iter().map(|(id, _)| id.0 as i64).collect();
        let drafts = rows.into_iter().map(|(_, message)| NewMessage {
            time: message.time,
            owners: [message.owner].into(),
            stanza: message.stanza,
        });
        let batch = Batch::new(drafts.collect::<Vec<_>>().iter());
        Box::pin(async move { batch.copy(self, &ids).await.map_err(Failure::driver) })
    }

    fn disconnect(self: Box<Self>) -> Fut<'static, ()> {
        Box::pin(async move { drop(self.close().await) })
    }
}
