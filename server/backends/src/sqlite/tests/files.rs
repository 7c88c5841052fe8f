//! Tests of opening the file: permissions, locking, application id, schema version and integrity.

use std::assert_matches;
use std::os::unix::fs::PermissionsExt;

use super::*;
use crate::sqlite::open::suffixed;

#[tokio::test]
async fn files_are_readable_only_by_their_owner() {
    let place = TestDir::new();
    // A file that was copied with loose permissions is made private again.
    std::fs::write(place.path(), b"").expect("writes");
    std::fs::set_permissions(place.path(), std::fs::Permissions::from_mode(0o644)).expect("sets");
    let store = place.open().await;
    account(&store, "romeo@example.com").await;
    for suffix in ["", "-wal", "-shm", ".lock"] {
        let metadata = suffixed(&place.path(), suffix)
            .metadata()
            .expect("the file exists");
        assert_eq!(
            metadata.permissions().mode() & 0o777,
            0o600,
            "meerkat.db{suffix}"
        );
    }
}

#[tokio::test]
async fn missing_directory_is_created() {
    let place = TestDir::new();
    let path = place.folder.path().join("a/b/meerkat.db");
    Sqlite::open(Options::new(&path))
        .await
        .expect("opens")
        .close()
        .await;
    let mode = path
        .parent()
        .expect("a directory")
        .metadata()
        .expect("the directory exists")
        .permissions()
        .mode();
    assert_eq!(mode & 0o777, 0o700);
}

#[tokio::test]
async fn only_one_server_can_open_the_file() {
    let place = TestDir::new();
    let store = place.open().await;
    let StoreError::Unavailable(sentence) = place.open_error().await else {
        panic!("unexpected error kind")
    };
    assert!(
        sentence.contains(&format!("process {} is already using", std::process::id())),
        "{sentence}"
    );
    assert!(
        sentence.contains("meerkat.db") && sentence.contains("storage.sqlite.path"),
        "{sentence}"
    );
    store.close().await;
    place.open().await.close().await;
}

#[tokio::test]
async fn newer_schema_is_rejected_and_unchanged() {
    let place = TestDir::new();
    place.open().await.close().await;
    place.sql("PRAGMA user_version = 999").await;
    let StoreError::Unavailable(sentence) = place.open_error().await else {
        panic!("unexpected error kind")
    };
    assert!(
        sentence.contains("schema 999") && sentence.contains("newer"),
        "{sentence}"
    );
    assert_eq!(place.sql("PRAGMA user_version").await, 999);
}

#[tokio::test]
async fn interrupted_upgrade_leaves_the_previous_schema() {
    let place = TestDir::new();
    std::fs::write(place.path(), b"").expect("writes");
    let released = format!(
        "BEGIN; {} PRAGMA application_id = 0x4d6b4442; PRAGMA user_version = 9; COMMIT; VACUUM",
        STEPS.released()
    );
    place.sql(&released).await;
    // There is no space for even one more table.
    let max_bytes = Some(place.path().metadata().expect("exists").len());
    let refused = Sqlite::open(Options {
        max_bytes,
        ..Options::new(place.path())
    })
    .await
    .map(|_| ());
    assert_matches!(refused, Err(StoreError::OutOfSpace(_)));
    assert_eq!(place.sql("PRAGMA user_version").await, 9);
    assert_eq!(
        place
            .sql("SELECT count(*) FROM sqlite_schema WHERE name = 'meerkat_schema'")
            .await,
        0
    );
    #[expect(clippy::disallowed_methods, reason = "tests the status")]
    let schema = place.open().await.schema().await.expect("reads");
    assert_eq!(
        (schema.version, schema.prepared),
        (meerkat_storage::schema::OLDEST, schema.newest)
    );
}

#[tokio::test]
async fn foreign_database_is_rejected_and_unchanged() {
    let place = TestDir::new();
    std::fs::write(place.path(), b"").expect("writes");
    place.sql("CREATE TABLE cookies (id)").await;
    let StoreError::Unavailable(sentence) = place.open_error().await else {
        panic!("unexpected error kind")
    };
    assert!(sentence.contains("another program"), "{sentence}");
    assert_eq!(place.sql("SELECT count(*) FROM sqlite_schema").await, 1);
}

#[tokio::test]
async fn non_database_file_is_reported_as_damaged() {
    let place = TestDir::new();
    std::fs::write(
        place.path(),
        "Two households, both alike in dignity. ".repeat(200),
    )
    .expect("writes");
    let StoreError::Corrupt(sentence) = place.open_error().await else {
        panic!("unexpected error kind")
    };
    assert!(
        sentence.contains("meerkat.db") && sentence.contains("backup"),
        "{sentence}"
    );
}

#[tokio::test]
async fn times_are_stored_as_utc_text() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    save(&store, romeo, 0..1).await;
    store.close().await;
    let written =
        "SELECT count(*) FROM message JOIN account WHERE time = '1970-01-01T00:00:00.001Z'
                   AND created = time";
    assert_eq!(place.sql(written).await, 1);
}
