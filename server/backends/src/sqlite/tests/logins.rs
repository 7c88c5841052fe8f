//! Tests of the number of statements that a login takes, and of the caches behind that number.

use std::sync::atomic::{AtomicUsize, Ordering};

use futures_util::FutureExt;
use meerkat_storage::routing::WithRoster;
use xmpp_core::sasl::{ScramHash, ScramSecret};

use super::*;

const ROMEO: &str = "romeo@example.com";

#[tokio::test]
async fn repeated_logins_take_no_statements() {
    let place = TestDir::new();
    let reads = Arc::new(Reads::default());
    let options = Options {
        watch: reads.clone(),
        ..Options::new(place.path())
    };
    let store = Sqlite::open(options).await.expect("opens");
    let owner = account(&store, ROMEO).await;
    let romeo = BareJid::parse(ROMEO).expect("a JID");
    let mut statements = Vec::new();
    for _ in 0..3 {
        store.cached_secrets(&romeo).await.expect("reads");
        assert_eq!(bodies(&store, owner).await, [0; 0]);
        statements.push(reads.take());
    }
    assert_eq!(statements, [2, 0, 0]);
    // A stranger's lookup always takes the time of a statement.
    store.secrets(&romeo).await.expect("reads");
    assert_eq!(reads.take(), 1);

    store
        .routing_record(&romeo, WithRoster::Always)
        .await
        .expect("reads");
    assert_eq!(reads.take(), 1);
    store.roster(owner).await.expect("reads");
    assert_eq!(reads.take(), 1);
}

#[tokio::test]
async fn queue_that_was_empty_shows_new_messages_before_and_after_indexing() {
    let place = TestDir::new();
    let store = place.open().await;
    let owner = account(&store, ROMEO).await;
    assert_eq!(bodies(&store, owner).await, [0; 0]);
    let first = save(&store, owner, 0..1).await[0];
    assert_eq!(bodies(&store, owner).await, [0]);
    save(&store, owner, 1..2_100).await;
    work_until(&store, |state| state.tail().indexed() >= first).await;
    assert_eq!(bodies(&store, owner).await, Vec::from_iter(0..2_100));
}

#[tokio::test]
async fn cached_credentials_follow_every_change_at_once() {
    let place = TestDir::new();
    let store = place.open().await;
    let jid = BareJid::parse(ROMEO).expect("a JID");
    let secret = |password| {
        vec![ScramSecret::derive(ScramHash::Sha1, password, b"salt", 1).expect("a password")]
    };
    // Checks the result three times, which leaves it in the cache.
    let expect = async |expected: Option<(Vec<ScramSecret>, bool)>| {
        for _ in 0..3 {
            let found = store.cached_secrets(&jid).await.expect("reads");
            assert_eq!(found.map(|found| (found.by_hash, found.banned)), expected);
        }
    };
    expect(None).await;
    account(&store, ROMEO).await;
    expect(Some((vec![], false))).await;

    let set = Write::SetSecrets {
        jid: jid.clone(),
        secrets: secret("one"),
    };
    store.write(set).await.expect("writes");
    expect(Some((secret("one"), false))).await;

    let swap = Write::SwapSecrets {
        jid: jid.clone(),
        expected: secret("one")[0].stored_key.clone(),
        secrets: secret("two"),
    };
    store.write(swap).await.expect("writes");
    expect(Some((secret("two"), false))).await;

    // The caller of this write is cancelled, and lookups race with its commit.
    let ban = Write::SetBan {
        jid: jid.clone(),
        reason: Some("spam".to_owned()),
    };
    assert!(store.write(ban).now_or_never().is_none());
    for _ in 0..3 {
        store.cached_secrets(&jid).await.expect("reads");
    }
    store.health().await.expect("writes");
    expect(Some((secret("two"), true))).await;

    store
        .write(Write::RemoveAccount { jid: jid.clone() })
        .await
        .expect("writes");
    expect(None).await;
}

/// Counts the statements on read connections.
#[derive(Debug, Default)]
struct Reads(AtomicUsize);

impl Reads {
    fn take(&self) -> usize {
        self.0.swap(0, Ordering::Relaxed)
    }
}

impl StoreObserver for Reads {
    fn operation_finished(&self, operation: Operation, _: Duration, _: bool) {
        if matches!(operation, Operation::SqliteRead) {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }

    fn committed(&self, _: usize, _: Duration) {}

    fn failed(&self, _: &StoreError) {}

    fn queue_full(&self, _: QueueFull) {}
}
