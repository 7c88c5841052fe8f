//! Tests that the write-ahead log stays bounded without blocking commits.

use std::os::unix::fs::FileExt;

use super::*;
use crate::sqlite::open::suffixed;
use crate::sqlite::wal::CHECKPOINT_BYTES;

/// The size of a message in bytes, and rounded up to whole pages.
const BYTES: usize = 60_000;
const STORED_BYTES: usize = 60 << 10;

#[tokio::test]
async fn long_wal_is_checkpointed_in_the_background_and_restarts() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    // The salt changes each time the log restarts
    // (https://www.sqlite.org/fileformat2.html#walformat).
    let salt = || std::fs::read(suffixed(&place.path(), "-wal")).expect("a log")[16..24].to_vec();
    let first = salt();
    let mut saved = 0;
    while salt() == first {
        assert!(
            saved * STORED_BYTES < 10 * CHECKPOINT_BYTES as usize,
            "the log has grown by {saved} messages"
        );
        store
            .save(drafts(romeo, saved..saved + 10, BYTES))
            .await
            .expect("saves");
        saved += 10;
    }
    assert!(
        saved * STORED_BYTES >= CHECKPOINT_BYTES as usize,
        "the log was checkpointed after only {saved} messages"
    );
    assert_eq!(bodies(&store, romeo).await.len(), saved);
    store.close().await;
    assert!(
        !suffixed(&place.path(), "-wal").exists(),
        "closing the last connection deletes the log"
    );
}

#[tokio::test]
async fn small_commits_reuse_a_short_wal_which_recovers_every_commit() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    let wal = suffixed(&place.path(), "-wal");
    let length = || wal.metadata().expect("a log").len();
    let salt = || {
        let mut salt = [0; 8];
        let log = std::fs::File::open(&wal).expect("a log");
        log.read_exact_at(&mut salt, 16).expect("a header");
        salt
    };
    let first = salt();
    let mut saved = 0;
    while salt() == first {
        assert!(length() < CHECKPOINT_BYTES, "{saved} commits");
        save(&store, romeo, saved..saved + 1).await;
        saved += 1;
    }
    save(&store, romeo, saved..saved + 1).await;

    // A copy of the files is what a crash leaves.
    let crashed = TestDir::new();
    std::fs::copy(place.path(), crashed.path()).expect("copies");
    std::fs::copy(&wal, suffixed(&crashed.path(), "-wal")).expect("copies");
    let recovered = crashed.open().await;
    assert_eq!(bodies(&recovered, romeo).await, Vec::from_iter(0..=saved));
}
