//! Servers of two releases that use one database at the same time (docs/operate/upgrade.md), which
//! only PostgreSQL allows.

use std::assert_matches;
use std::sync::Arc;
use std::time::Duration;

use cluster::{Boot, SingleNode};
use meerkat_backends::postgres::{Postgres, tools};
use meerkat_storage::{Capabilities, Capability, Finish, SchemaStatus, Store, StoreError, Upgrade};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::{released, wait_until};
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use tokio::task::JoinSet;

use crate::postgres::fixture::{create, open, options, save, waiting};

/// Creates a database with the schema of the first release.
async fn released() -> String {
    let url = PostgresServer::shared().database().await;
    execute(&mut connect(&url).await, &released::postgres()).await;
    url
}

async fn connect(url: &str) -> PgConnection {
    PgConnection::connect(url).await.expect("connects")
}

async fn execute(connection: &mut PgConnection, sql: &str) {
    sqlx::raw_sql(AssertSqlSafe(sql.to_owned()))
        .execute(connection)
        .await
        .expect("valid SQL");
}

async fn version(connection: &mut PgConnection) -> i32 {
    let version = sqlx::query_scalar("SELECT version FROM meerkat_schema")
        .fetch_one(connection)
        .await;
    version.expect("reads")
}

#[tokio::test]
async fn concurrent_starts_prepare_the_schema_once() {
    let url = released().await;
    let mut starts = JoinSet::new();
    for _ in 0..8 {
        let url = url.clone();
        starts.spawn(async move { open(&url).await });
    }
    for store in starts.join_all().await {
        let schema = store.schema().await.expect("reads");
        assert_eq!((schema.version, schema.prepared), (9, schema.newest));
    }
    assert_eq!(version(&mut connect(&url).await).await, 9);
}

/// The table is locked as by a backup. A start that is aborted meanwhile, as by a kill, leaves no
/// changes behind.
#[tokio::test]
async fn migration_waits_for_table_locks_and_can_be_aborted() {
    let url = released().await;
    let mut backup = connect(&url).await;
    execute(
        &mut backup,
        "BEGIN; LOCK TABLE meerkat_schema IN ACCESS SHARE MODE",
    )
    .await;
    let start = tokio::spawn({
        let url = url.clone();
        async move { open(&url).await }
    });
    let mut second = connect(&url).await;
    let is_blocked =
        "SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND relation = 'meerkat_schema'::regclass
        AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))";
    while !sqlx::query_scalar::<_, bool>(is_blocked)
        .fetch_one(&mut second)
        .await
        .expect("reads")
    {
        tokio::task::yield_now().await;
    }
    // Readers get through between the attempts to take the lock.
    assert_eq!(version(&mut second).await, 9);
    start.abort();
    assert!(start.await.is_err_and(|error| error.is_cancelled()));
    execute(&mut backup, "COMMIT").await;
    let untouched = tools::schema_status(&options(&url)).await.expect("reads");
    assert_eq!((untouched.version, untouched.prepared), (9, 9));

    let schema = open(&url).await.schema().await.expect("reads");
    assert_eq!((schema.version, schema.prepared), (9, schema.newest));
}

#[tokio::test]
async fn upgrade_cannot_be_finished_while_an_older_server_runs() {
    let url = released().await;
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    // The first release records a write probe every few seconds.
    let mut older = connect(&url).await;
    let older = tokio::spawn(async move {
        for number in 1..i32::MAX {
            execute(
                &mut older,
                &format!("SELECT meerkat_note(77, 1, 'chat2', {number}, NULL)"),
            )
            .await;
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    });
    while tools::status(&options(&url))
        .await
        .expect("reads")
        .servers
        .iter()
        .all(|server| server.name != "chat2")
    {
        tokio::task::yield_now().await;
    }
    let Err(StoreError::Conflict(message)) = store.finish_schema(Finish::Now).await else {
        panic!("the upgrade was finished despite an older server")
    };
    assert!(
        message.contains("an older Meerkat on chat2, which supports schemas up to 9"),
        "{message}"
    );
    let message = tools::finish(&options(&url)).await;
    assert_matches!(message, Err(StoreError::Conflict(_)));

    older.abort();
    assert!(older.await.is_err_and(|error| error.is_cancelled()));
    execute(
        &mut connect(&url).await,
        "UPDATE committed SET time = time - interval '1 minute' WHERE boot = 77",
    )
    .await;
    tools::finish(&options(&url)).await.expect("finishes");
    // The running server notices the change and keeps working.
    assert!(store.schema().await.expect("reads").is_finished());
    save(&store, &[romeo], "one").await.expect("saves");
    assert_eq!(waiting(&store, romeo).await.len(), 1);
}

/// The user's privileges were granted before the upgrade added its tables.
#[tokio::test]
async fn read_only_user_can_query_the_schema_status() {
    let url = released().await;
    let reader = url
        .rsplit('/')
        .next()
        .and_then(|rest| rest.split('?').next())
        .expect("a database");
    let rights = format!(
        "CREATE ROLE \"{reader}\" LOGIN PASSWORD 'secret'; GRANT SELECT ON ALL TABLES IN SCHEMA public TO \"{reader}\""
    );
    execute(&mut connect(&url).await, &rights).await;
    let reading = options(&url.replacen("meerkat:", &format!("{reader}:"), 1));
    let before = tools::status(&reading).await.expect("reads");
    assert_eq!((before.schema, before.prepared_schema), (9, 9));
    let store = open(&url).await;
    store.health().await.expect("writes");
    let after = tools::status(&reading).await.expect("reads");
    assert_eq!(after.schema_status(), store.schema().await.expect("reads"));
    assert!(after.schema_status().can_be_finished());
    // The user cannot run a server on the database.
    let refused = Postgres::open(reading).await.map(|_| ());
    assert_matches!(refused, Err(StoreError::Unavailable(_)));
    let SchemaStatus { version, .. } = store.schema().await.expect("reads");
    assert_eq!(version, 9);
}

#[tokio::test]
async fn restore_of_an_earlier_schema_withdraws_a_capability() {
    let url = PostgresServer::prepared().await;
    let node = Capabilities::new(open(&url).await, Arc::new(SingleNode::new(Boot(1))));
    assert_eq!(node.check(Capability::Groups).await, Ok(true));
    // The data now seems to come from another server.
    let restore = "UPDATE meerkat_schema SET version = 18; UPDATE lineage SET instance = 'backup'";
    execute(&mut connect(&url).await, restore).await;
    wait_until!(
        TIMEOUT,
        node.check(Capability::Groups).await == Ok(false),
        "the node notices the restore"
    );
    assert_eq!(node.check(Capability::PrivacyLists).await, Ok(true));
}
