//! Databases that a server or an import must not use.

use meerkat_storage::StoreError;
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection, Executor, PgConnection};
use tempfile::TempDir;

use super::database::*;

on_both_databases!(
    server_starts_only_after_the_import_is_finished,
    import_needs_a_store_without_accounts,
    import_excludes_a_running_server_and_another_import,
);

#[track_caller]
fn assert_refused<T>(opened: Result<T, StoreError>, reason: &str) {
    let error = opened.map(drop).expect_err("is refused").to_string();
    assert!(error.contains(reason), "{error}");
}

async fn server_starts_only_after_the_import_is_finished(database: Database) {
    let target = database.import().await.expect("begins");
    target.importer.close().await;
    assert_refused(database.serve().await, "unfinished import");
    let target = database.import().await.expect("resumes");
    database.finish(target).await.close().await;
    assert_refused(database.import().await, "finished import");
}

async fn import_needs_a_store_without_accounts(database: Database) {
    let store = database.serve().await.expect("opens");
    create(&*store, ROMEO).await;
    store.close().await;
    assert_refused(database.import().await, "already has data");
    let store = database.serve().await.expect("is unchanged");
    assert_eq!(meerkat_storage::import::border(&*store).await, Ok(None));
}

async fn import_excludes_a_running_server_and_another_import(database: Database) {
    let store = database.serve().await.expect("opens");
    assert_refused(database.import().await, "is already using");
    store.close().await;
    let target = database.import().await.expect("begins");
    assert_refused(database.import().await, "is already using");
    target.importer.close().await;
}

#[tokio::test]
async fn sqlite_file_of_another_server_is_left_unchanged() {
    let folder = TempDir::new().expect("a temporary directory");
    let path = sqlite_options(folder.path()).path;
    let file = SqliteConnectOptions::new()
        .filename(&path)
        .create_if_missing(true);
    let mut connection = file.connect().await.expect("opens");
    connection
        .execute("CREATE TABLE prosody (host TEXT)")
        .await
        .expect("creates");
    connection.close().await.expect("closes");
    let snapshot = || {
        (
            std::fs::read(&path).expect("reads"),
            path.metadata().expect("exists").permissions(),
        )
    };
    let before = snapshot();
    let database = Database::Sqlite(folder);
    assert_refused(database.serve().await, "another program");
    assert_refused(database.import().await, "another program");
    assert!(snapshot() == before);
}

#[tokio::test]
async fn postgres_database_of_another_server_is_left_unchanged() {
    let url = PostgresServer::shared().database().await;
    let mut connection = PgConnection::connect(&url).await.expect("connects");
    connection
        .execute("CREATE TABLE rosterusers (jid text)")
        .await
        .expect("creates");
    let database = Database::Postgres(url);
    assert_refused(database.serve().await, "another XMPP server");
    assert_refused(database.import().await, "another XMPP server");
    let tables = connection.fetch_all("SELECT FROM pg_tables WHERE schemaname = 'public'");
    assert_eq!(tables.await.expect("reads").len(), 1);
}
