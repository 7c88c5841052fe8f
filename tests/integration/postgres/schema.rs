//! The schema is created once by the first server to start, is never changed by an older server,
//! and matches the files in `priv/`.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use meerkat_backends::postgres::{Postgres, pgsql};
use meerkat_backends::sqlite;
use meerkat_base::testing::in_checkout;
use meerkat_storage::{Finish, Store, StoreError, Upgrade, Users};
use meerkat_tests::released;
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::postgres::PgConnection;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{AssertSqlSafe, ConnectOptions, Connection};

use crate::postgres::fixture::{bare, create, open, options};

#[tokio::test]
async fn a_newer_schema_stops_the_start() {
    let server = PostgresServer::shared();
    let url = server.database().await;
    let newest = open(&url).await.schema().await.expect("reads").newest;
    execute(&url, "UPDATE meerkat_schema SET version = 999").await;
    let message = refused(&url).await;
    let expected = format!(
        "schema 999, created by a newer Meerkat; this release supports schemas up to {newest}: start the newer one"
    );
    assert!(message.contains(&expected), "{message}");
    assert!(message.contains("storage.postgres.url"), "{message}");
}

#[tokio::test]
async fn another_programs_tables_are_left_alone() {
    let url = PostgresServer::shared().database().await;
    execute(&url, "CREATE TABLE account (name text)").await;
    let message = refused(&url).await;
    assert!(
        message.contains("holds tables of another program"),
        "{message}"
    );
    assert_eq!(
        rows(
            &url,
            "SELECT count(*)::text FROM pg_tables WHERE schemaname = 'public'"
        )
        .await,
        ["1"]
    );
}

#[tokio::test]
async fn wrong_credentials_and_a_wrong_database_stop_the_start() {
    let server = PostgresServer::shared();
    let url = server.database().await;
    let message = refused(&url.replace("secret", "sesame")).await;
    assert!(
        message.contains("password authentication failed"),
        "{message}"
    );
    assert!(
        message.contains(&format!(
            "127.0.0.1:{} (storage.postgres.url)",
            server.port()
        )),
        "{message}"
    );
    assert!(!message.contains("sesame"), "{message}");
    let message = refused(&server.url("nowhere")).await;
    assert!(
        message.contains("database \"nowhere\" does not exist"),
        "{message}"
    );
}

#[tokio::test]
async fn certificate_from_an_unknown_ca_is_rejected() {
    let server = PostgresServer::shared();
    let url = server.database_over_tls().await;
    drop(open(&url).await);
    let (url, _) = url.split_once("&sslrootcert").expect("it names the CA");
    let message = refused(url).await;
    assert!(
        message.contains("TLS") && message.contains("storage.postgres.url"),
        "{message}"
    );
}

#[tokio::test]
async fn each_connection_reads_the_current_ca_file() {
    let url = PostgresServer::shared().database_over_tls().await;
    let (url, authority) = url.split_once("&sslrootcert=").expect("it names the CA");
    let copy = tempfile::NamedTempFile::new().expect("a file");
    std::fs::copy(authority, copy.path()).expect("copies");
    let options = options(&format!("{url}&sslrootcert={}", copy.path().display()));
    Postgres::open(options.clone())
        .await
        .expect("opens")
        .close()
        .await;

    std::fs::write(copy.path(), "").expect("writes");
    let error = Postgres::open(options)
        .await
        .map(drop)
        .expect_err("the CA is no longer trusted");
    assert!(error.to_string().contains("TLS"), "{error}");
}

async fn refused(url: &str) -> String {
    match Postgres::open(options(url)).await.map(|_| ()) {
        Err(StoreError::Unavailable(message)) => message,
        other => panic!("{other:?}"),
    }
}

/// `MEERKAT_WRITE_SCHEMA=1 tests/run --cargo test --workspace --test integration postgres::schema::`
/// regenerates the files.
#[test]
fn the_files_in_priv_are_the_schemas() {
    for (file, sql) in [("pgsql.sql", pgsql()), ("sqlite.sql", sqlite::schema())] {
        if std::env::var_os("MEERKAT_WRITE_SCHEMA").is_some() {
            std::fs::write(in_checkout("priv").join(file), &sql).expect("writes");
            continue;
        }
        let written = std::fs::read_to_string(in_priv(file)).expect("a file");
        assert_eq!(
            written, sql,
            "{file} is out of date: run this test with MEERKAT_WRITE_SCHEMA=1"
        );
    }
}

#[tokio::test]
async fn database_created_with_psql_is_identical_and_accepted() {
    let server = PostgresServer::shared();
    let by_psql = server.database().await;
    let by_server = server.database().await;
    let created = Command::new("psql")
        .args(["-X", "-q", "-v", "ON_ERROR_STOP=1", "-f"])
        .arg(in_priv("pgsql.sql"))
        .arg(&by_psql)
        .stdout(Stdio::null())
        .status();
    assert!(created.expect("psql starts").success());
    drop(open(&by_server).await);
    let one = catalogue(&by_psql).await;
    let other = catalogue(&by_server).await;
    assert!(one.len() > 80, "{one:#?}");
    let differ = |one: &[String], other: &[String]| -> Vec<String> {
        one.iter()
            .filter(|line| !other.contains(line))
            .cloned()
            .collect()
    };
    assert_eq!(
        (differ(&one, &other), differ(&other, &one)),
        (vec![], vec![])
    );

    let store = open(&by_psql).await;
    create(&store, "romeo@example.com").await.expect("creates");
}

/// An upgrade runs the migrations in a different order: first all additive steps, then all
/// finishing steps.
#[tokio::test]
async fn finished_upgrade_has_the_same_schema_as_a_new_database() {
    let server = PostgresServer::shared();
    let new = server.database().await;
    let upgraded = server.database().await;
    drop(open(&new).await);
    let mut connection = PgConnection::connect(&upgraded).await.expect("connects");
    sqlx::raw_sql(AssertSqlSafe(released::postgres()))
        .execute(&mut connection)
        .await
        .expect("valid SQL");
    open(&upgraded)
        .await
        .finish_schema(Finish::Now)
        .await
        .expect("finishes");
    assert_eq!(catalogue(&new).await, catalogue(&upgraded).await);

    let folder = tempfile::TempDir::new().expect("a temporary directory");
    let new = folder.path().join("new.db");
    let upgraded = folder.path().join("upgraded.db");
    sqlite::Sqlite::open(sqlite::Options::new(&new))
        .await
        .expect("opens")
        .close()
        .await;
    execute_sqlite(&upgraded, released::sqlite()).await;
    let store = sqlite::Sqlite::open(sqlite::Options::new(&upgraded))
        .await
        .expect("opens");
    store.finish_schema(Finish::Now).await.expect("finishes");
    store.close().await;
    assert_eq!(
        sqlite_catalogue(&new).await,
        sqlite_catalogue(&upgraded).await
    );
}

/// Describes the columns, constraints, indexes, sequences, functions, table options and schema
/// version.
async fn catalogue(url: &str) -> Vec<String> {
    rows(
        url,
        "SELECT format('column %s.%s %s %s %s %s', table_name, column_name, data_type, is_nullable,
             column_default, collation_name)
         FROM information_schema.columns WHERE table_schema = 'public'
         UNION ALL SELECT format('constraint %s %s', conrelid::regclass, pg_get_constraintdef(oid))
         FROM pg_constraint WHERE connamespace = 'public'::regnamespace
         UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'
         UNION ALL SELECT format('sequence %s %s %s', sequencename, start_value, min_value)
         FROM pg_sequences WHERE schemaname = 'public'
         UNION ALL SELECT pg_get_functiondef(oid) FROM pg_proc WHERE pronamespace = 'public'::regnamespace
         UNION ALL SELECT format('table %s %s', relname, reloptions)
         FROM pg_class WHERE relnamespace = 'public'::regnamespace
         UNION ALL SELECT format('version %s %s', version, prepared) FROM meerkat_schema
         ORDER BY 1",
    )
    .await
}

#[tokio::test]
async fn manually_created_sqlite_file_is_identical_and_accepted() {
    use sqlite::{Options, Sqlite};
    let folder = tempfile::TempDir::new().expect("a temporary directory");
    let by_hand = folder.path().join("hand.db");
    let by_server = folder.path().join("server.db");
    execute_sqlite(
        &by_hand,
        std::fs::read_to_string(in_priv("sqlite.sql")).expect("a file"),
    )
    .await;
    Sqlite::open(Options::new(&by_server))
        .await
        .expect("opens")
        .close()
        .await;
    assert_eq!(
        sqlite_catalogue(&by_hand).await,
        sqlite_catalogue(&by_server).await
    );
    Sqlite::open(Options::new(&by_hand))
        .await
        .expect("it is taken")
        .close()
        .await;
}

async fn execute_sqlite(path: &Path, sql: String) {
    let options = SqliteConnectOptions::new()
        .filename(path)
        .create_if_missing(true);
    let mut connection = options.connect().await.expect("makes");
    sqlx::raw_sql(AssertSqlSafe(sql))
        .execute(&mut connection)
        .await
        .expect("valid SQL");
    connection.close().await.expect("closes");
}

async fn sqlite_catalogue(path: &Path) -> Vec<(String, String, Option<String>)> {
    let mut connection = SqliteConnectOptions::new()
        .filename(path)
        .connect()
        .await
        .expect("opens");
    let marks: (i64, i64) = sqlx::query_as(
        "SELECT (SELECT application_id FROM pragma_application_id), (SELECT user_version FROM pragma_user_version)",
    )
    .fetch_one(&mut connection)
    .await
    .expect("reads");
    let mut rows: Vec<(String, String, Option<String>)> =
        sqlx::query_as("SELECT type, name, sql FROM sqlite_schema ORDER BY 1, 2")
            .fetch_all(&mut connection)
            .await
            .expect("reads");
    assert!(rows.len() > 10);
    rows.push((marks.0.to_string(), marks.1.to_string(), None));
    rows
}

async fn rows(url: &str, sql: &'static str) -> Vec<String> {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    sqlx::query_scalar(sql)
        .fetch_all(&mut connection)
        .await
        .expect("valid SQL")
}

async fn execute(url: &str, sql: &'static str) {
    let mut connection = PgConnection::connect(url).await.expect("connects");
    sqlx::raw_sql(sql)
        .execute(&mut connection)
        .await
        .expect("valid SQL");
}

fn in_priv(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../priv")
        .join(file)
}

mod long {
    use super::*;

    #[tokio::test]
    async fn many_servers_start_on_an_empty_database_at_once() {
        let url = PostgresServer::shared().database().await;
        let mut starts = tokio::task::JoinSet::new();
        for _ in 0..8 {
            let url = url.clone();
            starts.spawn(async move { open(&url).await });
        }
        let stores = starts.join_all().await;
        let number = create(&stores[0], "romeo@example.com")
            .await
            .expect("creates");
        let account = stores[7]
            .account(&bare("romeo@example.com"))
            .await
            .expect("reads");
        assert_eq!(account.map(|account| account.number), Some(number));
        assert_eq!(
            rows(&url, "SELECT count(*)::text FROM meerkat_schema").await,
            ["1"]
        );
    }
}
