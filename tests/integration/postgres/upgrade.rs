//! Servers of two releases that use one database at the same time (docs/operate/upgrade.md), which
//! only PostgreSQL allows.

use std::assert_matches;
use std::time::Duration;

use meerkat_backends::postgres::{Postgres, tools};
use meerkat_storage::schema::OLDEST;
use meerkat_storage::{Store, StoreError, Upgrade};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::{released, wait_until};
use sqlx::postgres::PgConnection;
use sqlx::{AssertSqlSafe, Connection};
use tokio::task::{JoinHandle, JoinSet};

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
async fn concurrent_starts_migrate_the_schema_once() {
    let url = released().await;
    let mut starts = JoinSet::new();
    for _ in 0..8 {
        let url = url.clone();
        starts.spawn(async move { open(&url).await });
    }
    for store in starts.join_all().await {
        let schema = store.schema().await.expect("reads");
        assert_eq!((schema.version, schema.prepared), (OLDEST, schema.newest));
    }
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
    assert_eq!((schema.version, schema.prepared), (OLDEST, schema.newest));
}

/// Records a write probe every few moments, as a running node does, and waits for the first.
async fn run_older_node(url: &str) -> JoinHandle<()> {
    let mut older = connect(url).await;
    let probe = |number| format!("SELECT meerkat_note(77, 1, 'chat2', {number}, NULL)");
    execute(&mut older, &probe(1)).await;
    tokio::spawn(async move {
        for number in 2..i32::MAX {
            execute(&mut older, &probe(number)).await;
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    })
}

async fn refusal_of_start(url: &str) -> String {
    let before = tools::schema_status(&options(url)).await;
    let Err(StoreError::Conflict(message)) = Postgres::open(options(url)).await else {
        panic!("the database was opened despite an older node")
    };
    assert_eq!(
        tools::migrate(&options(url)).await,
        Err(StoreError::Conflict(message.clone()))
    );
    assert_eq!(tools::schema_status(&options(url)).await, before);
    message
}

#[tokio::test]
async fn database_is_migrated_only_once_the_nodes_of_an_old_release_have_stopped() {
    let url = released().await;
    let older = run_older_node(&url).await;
    let message = refusal_of_start(&url).await;
    assert!(
        message
            .contains("on chat2, which supports schemas up to 9: back up the data, stop all nodes"),
        "{message}"
    );
    assert_matches!(
        tools::finish(&options(&url)).await,
        Err(StoreError::Conflict(_))
    );

    older.abort();
    assert!(older.await.is_err_and(|error| error.is_cancelled()));
    let stopped = "UPDATE committed SET time = now() - interval '19 seconds'";
    execute(&mut connect(&url).await, stopped).await;
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    save(&store, &[romeo], "one").await.expect("saves");
    assert_eq!(waiting(&store, romeo).await.len(), 1);
}

#[tokio::test]
async fn node_starts_beside_the_previous_release_once_its_upgrade_is_finished() {
    let url = PostgresServer::prepared().await;
    let unfinished = format!(
        "UPDATE meerkat_schema SET version = 21; INSERT INTO server_start (boot, knows) VALUES (77, {OLDEST})"
    );
    execute(&mut connect(&url).await, &unfinished).await;
    let older = run_older_node(&url).await;
    let message = refusal_of_start(&url).await;
    assert!(
        message.contains("`meerkatctl db migrate --finish`"),
        "{message}"
    );
    tools::finish(&options(&url)).await.expect("finishes");
    open(&url).await.health().await.expect("writes");
    older.abort();
}

/// The user's privileges were granted before the migration added its tables.
#[tokio::test]
async fn read_only_user_can_query_the_schema_but_not_migrate_it() {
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
    let refused = tools::migrate(&reading)
        .await
        .expect_err("no rights")
        .reason();
    assert!(
        refused.contains("`meerkatctl db migrate` as the owner"),
        "{refused}"
    );
    let store = open(&url).await;
    store.health().await.expect("writes");
    let after = tools::status(&reading).await.expect("reads");
    assert_eq!(after.schema_status(), store.schema().await.expect("reads"));
    // The user cannot run a server on the database.
    let refused = Postgres::open(reading).await.map(|_| ());
    assert_matches!(refused, Err(StoreError::Unavailable(_)));
}

#[tokio::test]
async fn running_node_refuses_a_restored_schema_until_it_is_migrated() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let restore = "UPDATE meerkat_schema SET version = 18; UPDATE lineage SET instance = 'backup'";
    execute(&mut connect(&url).await, restore).await;
    let is_refusal = |error: StoreError| error.reason().contains("predates the upgrade");
    wait_until!(
        TIMEOUT,
        store.health().await.is_err_and(is_refusal),
        "the node notices the restore"
    );
    execute(
        &mut connect(&url).await,
        "UPDATE committed SET time = now() - interval '1 minute'",
    )
    .await;
    tools::accept(&options(&url)).await.expect("accepts");
    wait_until!(
        TIMEOUT,
        store.health().await.is_ok(),
        "the node uses the database"
    );
    assert_eq!(store.schema().await.expect("reads").version, OLDEST);
}
