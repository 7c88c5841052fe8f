//! Tests of writes and reads that arrive together.

use futures_util::future::join_all;

use super::*;

/// The message passes through another task, which yields as the router's commit task does.
#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_write_shares_the_commit_of_a_message_that_arrived_with_it() {
    let place = TestDir::new();
    let (store, seen) = place.open_observed().await;
    let store = Arc::new(store);
    let romeo = account(&store, "romeo@example.com").await;
    let session = Task::isolated("test").spawn(async move {
        let shared = store.clone();
        let saving = Task::isolated("test").spawn(async move {
            tokio::task::yield_now().await;
            save(&shared, romeo, 0..2).await
        });
        account(&store, "juliet@example.com").await;
        saving.await.expect("saves");
    });
    session.await.expect("writes");
    assert_eq!(*seen.0.lock(), [1, 3]);
}

#[tokio::test]
async fn reads_beyond_the_capacity_of_the_queue_wait_for_their_turn() {
    let place = TestDir::new();
    let store = place.open().await;
    let counts = join_all((0..2_000).map(|_| store.count_accounts("example.com"))).await;
    assert!(counts.iter().all(|count| *count == Ok(0)));
}
