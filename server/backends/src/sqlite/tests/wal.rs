//! The write-ahead log does not grow without end, and nobody waits for that.

use super::*;
use crate::sqlite::open::suffixed;
use crate::sqlite::wal::LONG;

/// Of a message, and how many pages it takes.
const BYTES: usize = 60_000;
const PAGES: usize = 15;

#[tokio::test]
async fn a_long_log_goes_into_the_file_beside_the_commits_and_begins_anew() {
    let place = TestFolder::new();
    let store = place.open().await;
    let romeo = account(&store, "romeo@example.com").await;
    // Each life of the log has a salt of its own (https://www.sqlite.org/fileformat2.html#walformat).
    let salt = || std::fs::read(suffixed(&place.path(), "-wal")).expect("a log")[16..24].to_vec();
    let (first, mut saved) = (salt(), 0);
    while salt() == first {
        assert!(
            saved * PAGES < 10 * LONG as usize,
            "the log has grown by {saved} messages"
        );
        store
            .save(drafts(romeo, saved..saved + 10, BYTES))
            .await
            .expect("saves");
        saved += 10;
    }
    assert!(
        saved * PAGES >= LONG as usize,
        "it was folded after {saved} messages"
    );
    assert_eq!(bodies(&store, romeo).await.len(), saved);
    store.close().await;
    assert!(
        !suffixed(&place.path(), "-wal").exists(),
        "who closes the file last takes the log along"
    );
}
