//! Tests that the write-ahead log stays bounded without blocking commits.

use std::os::unix::fs::FileExt;

use meerkat_storage::SaveCondition;
use meerkat_storage::idempotency::{KeyHash, NewKey};

use super::*;
use crate::sqlite::open::suffixed;
use crate::sqlite::wal::CHECKPOINT_BYTES;

/// The size of a message in bytes, and rounded up to whole pages.
const BYTES: usize = 60_000;
const STORED_BYTES: usize = 60 << 10;

/// The salt changes each time the log restarts (<https://www.sqlite.org/fileformat2.html#walformat>).
fn wal_salt(place: &TestDir) -> [u8; 8] {
    let mut salt = [0; 8];
    let log = std::fs::File::open(suffixed(&place.path(), "-wal")).expect("a log");
    log.read_exact_at(&mut salt, 16).expect("a header");
    salt
}

fn wal_bytes(place: &TestDir) -> u64 {
    let log = suffixed(&place.path(), "-wal");
    log.metadata().expect("a log").len()
}

#[tokio::test]
async fn index_pages_of_idempotency_keys_count_towards_a_checkpoint() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    let mut scattered = (0..u64::MAX).map(|number| NewKey {
        hash: KeyHash(number.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 1),
        expires: 0,
        value: "result".into(),
    });
    let first = wal_salt(&place);
    while wal_salt(&place) == first {
        let bytes = wal_bytes(&place);
        assert!(bytes < 6 * CHECKPOINT_BYTES, "the log has {bytes} bytes");
        let keys = scattered.by_ref().take(1_000).collect();
        let saved = store.save_if(drafts(romeo, 0..1, 100), keys, SaveCondition::Always);
        saved.await.expect("saves");
    }
}

#[tokio::test]
async fn long_wal_is_checkpointed_in_the_background_and_restarts() {
    let place = TestDir::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    let first = wal_salt(&place);
    let mut saved = 0;
    while wal_salt(&place) == first {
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
    let first = wal_salt(&place);
    let mut saved = 0;
    while wal_salt(&place) == first {
        assert!(wal_bytes(&place) < CHECKPOINT_BYTES, "{saved} commits");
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
