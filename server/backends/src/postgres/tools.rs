//! Operator commands for PostgreSQL. They work whether or not a server is running.

use bytes::Bytes;
use meerkat_storage::{Finish, Lineage, SchemaStatus, Store, StoreError};
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use xmpp_core::BareJid;

use super::connect::{self, OpenError};
use super::failure::is_out_of_locks;
use super::locks::LockTable;
use super::primary::{State, history};
use super::{Options, Postgres, Purpose, leases, schema, upgrade};
use crate::maintenance::status::{AcceptedDatabase, AccessChanges, DatabaseStatus};
use crate::sql::carry_over;
use crate::sql::items::ITEMS_BY_JID;

/// Returns the database's schema versions, size, row counts, running nodes and leases.
pub async fn status(options: &Options) -> Result<DatabaseStatus, StoreError> {
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    let error = |error: sqlx::Error| options.context.error(&error);
    let schema = schema::read_status(&mut connection).await.map_err(error)?;
    let (software, bytes): (String, i64) = sqlx::query_as(
        "SELECT 'PostgreSQL ' || current_setting('server_version'), pg_database_size(current_database())",
    )
    .fetch_one(&mut connection)
    .await
    .map_err(error)?;
    let mut counts = [0i64; 3];
    let (mut leases, mut servers) = (Vec::new(), Vec::new());
    let mut unindexed: Option<i64> = None;
    if schema.version > 0 {
        let tables = [
            "account WHERE domain <> 'meerkat.invalid'
                AND NOT EXISTS (SELECT 1 FROM item WHERE owner = number AND collection = 'room')",
            "message",
            "waiting WHERE NOT EXISTS (SELECT FROM account_removed WHERE number = owner)",
        ]
        .map(|table| format!("(SELECT count(*) FROM {table})"));
        let sql = sqlx::AssertSqlSafe(format!("SELECT ARRAY[{}]", tables.join(", ")));
        let found: Vec<i64> = sqlx::query_scalar(sql)
            .fetch_one(&mut connection)
            .await
            .map_err(error)?;
        counts
            .iter_mut()
            .zip(found)
            .for_each(|(count, found)| *count = found);
        leases = leases::held(&mut connection).await.map_err(error)?;
        servers = upgrade::servers(&mut connection).await.map_err(error)?;
        let sql = "SELECT (SELECT count(*) FROM message WHERE id > indexed) FROM text_progress";
        let count = sqlx::query_scalar(sql).fetch_optional(&mut connection);
        unindexed = count.await.map_err(error)?;
    }
    let mut new_since = None;
    if !servers.is_empty() && schema.can_be_finished() {
        new_since = upgrade::new_since(&mut connection).await.map_err(error)?;
    }
    let [accounts, messages, waiting] = counts.map(|count| count as u64);
    Ok(DatabaseStatus {
        store: "postgres",
        place: options.context.place.clone(),
        software,
        schema: schema.version.into(),
        newest_schema: schema.newest.into(),
        prepared_schema: schema.prepared.into(),
        new_since,
        finishes: None,
        servers,
        bytes: bytes as u64,
        wal_bytes: None,
        wal_backlog_bytes: None,
        accounts,
        messages,
        waiting,
        unindexed: unindexed.map(|count| count as u64),
        leases,
    })
}

/// Creates or migrates the schema, as a starting node does.
pub async fn migrate(options: &Options) -> Result<(), StoreError> {
    let connection = connect::connect(options).await.map_err(OpenError::error)?;
    schema::migrate(connection, &options.context)
        .await
        .map(|_| ())
        .map_err(OpenError::error)
}

/// Like [`migrate`], but finishes all migrations. Fails while a node that lacks one uses the database.
pub async fn finish(options: &Options) -> Result<(), StoreError> {
    upgrade::finish(options, Finish::Now).await?;
    migrate(options).await
}

/// Makes the nodes use this database, whichever they used before.
pub async fn accept(options: &Options) -> Result<AcceptedDatabase, StoreError> {
    let mut others = connect::find_primaries(options)
        .await
        .map_err(OpenError::error)?;
    let mut session = others.remove(0);
    if let Some(other) = others.iter().find(|other| other.server != session.server) {
        return Err(StoreError::Conflict(format!(
            "both {} and {} are writable primaries: shut down the one that the nodes must not use",
            options.address(session.host),
            options.address(other.host)
        )));
    }
    let server = session
        .server
        .ok_or_else(|| connect::read_only(&options.context))?;
    session.connection = schema::migrate(session.connection, &options.context)
        .await
        .map_err(OpenError::error)?;
    // The file only guards against a clock that is far behind, and the command may run on any
    // machine.
    let known = State::load(options).unwrap_or_default().lineage.generation;
    let accepted = history::accept(&mut session.connection, server, known).await;
    let Lineage {
        system,
        timeline,
        generation,
        ..
    } = accepted.map_err(|error| options.context.error(&error))?;
    Ok(AcceptedDatabase {
        host: options.address(session.host),
        system: system.to_string(),
        timeline,
        generation,
    })
}

/// Changes the access in a restored database to that in the replaced one.
pub async fn carry_over(
    replaced: Option<Options>,
    own: Options,
) -> Result<AccessChanges, StoreError> {
    let open = |options: Options| {
        let options = Options {
            full_text: own.full_text,
            outbox: None,
            state_file: None,
            ..options
        };
        Box::pin(Postgres::open_now(options, Purpose::Serve))
    };
    let replaced = async {
        let options = replaced.ok_or_else(|| carry_over::unusable("--replaced names none"))?;
        // Opening an empty database would create a schema in it.
        if schema_status(&options).await?.version == 0 {
            return Err(carry_over::unusable("it is empty"));
        }
        open(options).await.map_err(OpenError::error)
    };
    let replaced = replaced.await;
    let store = open(own.clone()).await.map_err(OpenError::error)?;
    let reads = replaced.as_ref().map(|it| &it.sql).map_err(Clone::clone);
    let changes = carry_over::carry_over(reads, &store.sql, &store).await;
    store.close().await;
    if let Ok(replaced) = replaced {
        replaced.close().await;
    }
    changes
}

/// Returns the schema versions without counting any rows.
pub async fn schema_status(options: &Options) -> Result<SchemaStatus, StoreError> {
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    schema::read_status(&mut connection)
        .await
        .map_err(|error| options.context.error(&error))
}

/// Returns the size of the database.
pub async fn size_bytes(options: &Options) -> Result<u64, StoreError> {
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    let query = sqlx::query_scalar("SELECT pg_database_size(current_database())");
    let bytes: Result<i64, _> = query.fetch_one(&mut connection).await;
    Ok(bytes
        .map_err(|error| options.context.error(&error))?
        .unsigned_abs())
}

/// Reads the items of a collection.
pub async fn read_items(
    options: &Options,
    owner: &BareJid,
    collection: &str,
) -> Result<Vec<(String, Bytes)>, StoreError> {
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    let query = sqlx::query_as(ITEMS_BY_JID)
        .bind(owner.as_str())
        .bind(collection);
    let rows = query.fetch_all(&mut connection).await;
    let rows: Vec<(String, Vec<u8>)> = rows.map_err(|error| options.context.error(&error))?;
    Ok(Vec::from_iter(
        rows.into_iter().map(|(key, value)| (key, value.into())),
    ))
}

/// Returns all inconsistencies in one snapshot of the database. Nodes may keep writing meanwhile.
pub async fn check(options: &Options) -> Result<Vec<String>, StoreError> {
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    let error = |error: sqlx::Error| options.context.error(&error);
    let schema = schema::read_status(&mut connection).await.map_err(error)?;
    if schema.prepared < schema.newest || schema.is_too_new() {
        return Ok(vec![format!(
            "the schema is {}, and {} is the newest",
            schema.version, schema.newest
        )]);
    }
    let locks = LockTable::query(&mut connection).await.map_err(error)?;
    let locks = locks
        .shortage()
        .map(|(seen, advice)| format!("{seen}: {advice}"));
    match find(&mut connection).await {
        Ok(mut findings) => {
            findings.extend(unsafe_settings(&mut connection).await.map_err(error)?);
            findings.extend(locks);
            Ok(findings)
        }
        // The check itself locks all partitions.
        Err(found) if is_out_of_locks(&found) && locks.is_some() => Ok(locks.into_iter().collect()),
        Err(found) => Err(error(found)),
    }
}

/// Like [`check`], but ignores the schema version and the database server's settings.
pub async fn check_data(options: &Options) -> Result<Vec<String>, StoreError> {
    let mut connection = connect::connect(options).await.map_err(OpenError::error)?;
    let findings = find(&mut connection).await;
    findings.map_err(|error| options.context.error(&error))
}

async fn unsafe_settings(connection: &mut PgConnection) -> Result<Vec<String>, sqlx::Error> {
    let mut findings = Vec::new();
    for (setting, why) in SETTINGS {
        let value: String = sqlx::query_scalar("SELECT current_setting($1)")
            .bind(setting)
            .fetch_one(&mut *connection)
            .await?;
        if value == "off" {
            findings.push(format!("{setting} is off: {why}"));
        }
    }
    Ok(findings)
}

async fn find(connection: &mut PgConnection) -> Result<Vec<String>, sqlx::Error> {
    let mut findings = Vec::new();
    let mut reading = connection
        .begin_with("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY")
        .await?;
    let settings = "SET LOCAL statement_timeout = 0; SET LOCAL enable_seqscan = on";
    sqlx::raw_sql(settings).execute(&mut *reading).await?;
    for (what, sql) in CONSISTENCY_CHECKS {
        let count: i64 = sqlx::query_scalar(sql).fetch_one(&mut *reading).await?;
        if count > 0 {
            findings.push(format!("{count} {what}"));
        }
    }
    reading.rollback().await?;
    Ok(findings)
}

/// The PostgreSQL settings that must not be `off`, each with the consequence.
pub const SETTINGS: [(&str, &str); 2] = [
    (
        "fsync",
        "a power failure loses messages that were acknowledged, or all of them",
    ),
    (
        "full_page_writes",
        "a power failure may damage the database",
    ),
];

/// The consistency checks: a description, and a query that counts the offending rows.
const CONSISTENCY_CHECKS: [(&str, &str); 10] = [
    (
        "messages that no entry refers to",
        "SELECT count(*) FROM message WHERE NOT EXISTS (SELECT FROM waiting WHERE waiting.id = message.id)
         AND NOT EXISTS (SELECT FROM archive WHERE archive.id = message.id)",
    ),
    (
        "entries whose message is missing",
        "SELECT count(*) FROM (SELECT id FROM waiting UNION ALL SELECT id FROM archive) AS entry
         WHERE NOT EXISTS (SELECT FROM message WHERE message.id = entry.id)",
    ),
    (
        "entries of removed accounts that are not scheduled for deletion",
        "SELECT count(*) FROM (SELECT owner FROM waiting UNION ALL SELECT owner FROM archive) AS entry
         WHERE NOT EXISTS (SELECT FROM account WHERE number = owner)
         AND NOT EXISTS (SELECT FROM account_removed WHERE number = owner)",
    ),
    (
        "messages whose list of owners does not match their entries",
        "SELECT count(*) FROM message JOIN waiting USING (id)
         WHERE (bond = 0) <> (owners IS NULL) OR NOT coalesce(owner = ANY (owners), true)",
    ),
    (
        "messages with an id that will be reused",
        "SELECT count(*) FROM message WHERE id > (SELECT last_value FROM message_id)",
    ),
    (
        "accounts with a number that will be reused",
        "SELECT count(*) FROM account WHERE number > (SELECT last_value FROM account_number_seq)",
    ),
    (
        "messages whose monthly partition was not created in time: a node creates it within a day, if its user may create tables",
        "SELECT count(*) FROM message_rest",
    ),
    (
        "future monthly partitions that are missing: a node creates them within a day, if its user may create tables",
        "SELECT count(*) FROM generate_series(1, 2) AS ahead
         WHERE (SELECT first FROM part WHERE name = 'rest') <= (SELECT first FROM meerkat_month(meerkat_now(), ahead))",
    ),
    (
        "full-text index rows whose message is missing",
        "SELECT count(*) FROM message_text WHERE NOT EXISTS (SELECT FROM message WHERE message.id = message_text.id)",
    ),
    // The partition job builds `waiting_by_id`, and builds it again after an interruption.
    (
        "indexes that are not valid: REINDEX them",
        "SELECT count(*) FROM pg_index JOIN pg_class ON pg_class.oid = indexrelid
         WHERE relnamespace = current_schema()::regnamespace AND NOT indisvalid AND relname <> 'waiting_by_id'",
    ),
];
