//! Tests with SQLite. Those with PostgreSQL and MariaDB are in tests/interop/migration.

use std::assert_matches;
use std::time::Duration;

use sqlx::sqlite::SqliteConnectOptions;
use sqlx::{ConnectOptions, Connection as _, Executor};
use tempfile::TempDir;
use xmpp_core::{Element, ns};

use super::*;
use crate::record::ArchivedMessage;
use crate::{ArchivePosition, ArchiveRead, FileWatch, RowError};

/// Seven messages share each time, so a page ends between two of them.
const ARCHIVE: &str = "CREATE TABLE log AS WITH RECURSIVE n (id) AS \
    (SELECT 1 UNION ALL SELECT id + 1 FROM n LIMIT 1200) SELECT id, id / 7 AS at, 'a' AS owner FROM n";

fn execute(directory: &TempDir, sql: &'static str) {
    let options = SqliteConnectOptions::new().filename(directory.path().join("old"));
    let runtime = Builder::new_current_thread().build().unwrap();
    runtime.block_on(async {
        let mut connection = options.create_if_missing(true).connect().await.unwrap();
        connection.execute(sql).await.unwrap();
        connection.close().await.unwrap();
    });
}

fn open(sql: &'static str) -> (TempDir, Database) {
    let directory = TempDir::new().unwrap();
    execute(&directory, sql);
    let database = reopen(&directory, FileWatch::new(true));
    (directory, database)
}

fn reopen(directory: &TempDir, watch: FileWatch) -> Database {
    let options = SourceOptions {
        watch,
        temporary_directory: directory.path().into(),
        ..SourceOptions::default()
    };
    let database = Database::open(directory.path().join("old").to_str().unwrap(), &options);
    database.unwrap().unwrap()
}

/// Returns `None` if the archive has changed.
fn ids_after(database: &Database, id: Option<u64>) -> Option<Vec<u64>> {
    let query = ArchiveQuery {
        table: "log",
        columns: "id, at",
        owner: "owner = ?",
        parameters: &["a".into()],
        order: "at",
        tie_breaker: Some("id"),
    };
    let position = id.map(|rows| ArchivePosition {
        id: rows.to_string(),
        rows,
    });
    let mut ids = Vec::new();
    let outcome = database.read_archive(
        &query,
        position.as_ref(),
        &mut |row| {
            ids.push(row.unwrap().0.id.parse().unwrap());
            Ok(())
        },
        |row| {
            Ok(ArchivedMessage {
                id: row.text("id")?.to_owned(),
                time: 0,
                stanza: Element::new("message", ns::CLIENT),
                real_sender: None,
            })
        },
    );
    (outcome.unwrap() == ArchiveRead::Complete).then_some(ids)
}

#[test]
fn archive_resumes_unless_earlier_rows_changed() {
    let (directory, database) = open(ARCHIVE);
    assert_eq!(ids_after(&database, None), Some((1..=1200).collect()));
    assert_eq!(ids_after(&database, Some(10)), Some((11..=1200).collect()));
    assert_eq!(ids_after(&database, Some(1200)), Some(Vec::new()));
    execute(&directory, "DELETE FROM log WHERE id = 3");
    assert_eq!(ids_after(&database, Some(10)), None);
    assert_eq!(ids_after(&database, Some(1200)), None);
}

#[test]
fn old_server_can_write_while_rows_are_visited() {
    let (directory, database) = open(ARCHIVE);
    let outcome = database.scan("log", |_| {
        execute(&directory, "DELETE FROM log");
        assert_eq!(database.count("log")?, 0);
        Err(SourceError::Stopped)
    });
    assert_matches!(outcome, Err(SourceError::Stopped));
}

#[test]
fn live_file_is_read_from_an_unlinked_copy() {
    let (directory, _) = open(ARCHIVE);
    let database = reopen(&directory, FileWatch::new(false));
    execute(&directory, "DELETE FROM log");
    assert_eq!(database.count("log").unwrap(), 1200);
    assert_eq!(directory.path().read_dir().unwrap().count(), 1);
}

#[tokio::test]
async fn file_with_uncommitted_pages_is_not_copied() {
    let directory = TempDir::new().unwrap();
    let path = directory.path().join("old");
    let copy = || snapshot::create(&path, directory.path(), Duration::ZERO);
    let options = SqliteConnectOptions::new().filename(&path);
    let mut writer = options.create_if_missing(true).connect().await.unwrap();
    let spill = "PRAGMA journal_mode = PERSIST; PRAGMA cache_size = 1; CREATE TABLE t (data); \
        BEGIN; INSERT INTO t VALUES (zeroblob(500000))";
    writer.execute(spill).await.unwrap();
    assert_matches!(copy(), Err(SqlError::Busy));
    writer.execute("COMMIT").await.unwrap();
    let copied = std::fs::read(copy().unwrap()).unwrap();
    assert!(copied == std::fs::read(&path).unwrap());
}

#[test]
fn reads_each_type_and_leaves_no_files() {
    let (directory, database) = open(
        "PRAGMA journal_mode = WAL; CREATE TABLE t AS SELECT 1.5 AS real, NULL AS absent, \
         '' AS empty, CAST(x'ff' AS TEXT) AS broken, '1970-01-01 00:00:02' AS at, \
         zeroblob(5000000) AS large",
    );
    let row = &database.rows("t", "SELECT * FROM t", &[]).unwrap()[0];
    assert_eq!(row.text("real").unwrap(), "1.5");
    assert_eq!(row.optional("absent", Row::text).unwrap(), None);
    assert_eq!(row.optional("empty", Row::text).unwrap(), Some(""));
    assert_matches!(row.text("broken"), Err(RowError::NotUtf8(_)));
    assert_eq!(row.time("at").unwrap(), 2000);
    assert_eq!(row.bytes("large").unwrap().len(), 5_000_000);
    assert_eq!(directory.path().read_dir().unwrap().count(), 1);
}
