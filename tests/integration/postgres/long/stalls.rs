//! Dead nodes, silent hosts and background jobs do not stall writes (delivery: no-stall).

use std::assert_matches;
use std::time::{Duration, Instant};

use meerkat_storage::{OfflineQueue, Store, StoreError};
use meerkat_tests::proxy::{Fault, Route};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::speed;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{create, eventually, open, save, waiting};
use crate::postgres::in_doubt_commit::Pair;

/// PostgreSQL commits a save when it reads its final `Sync` message.
const SYNC_BYTES: usize = 5;

#[tokio::test]
async fn a_node_that_dies_holding_an_owner_lock_does_not_stall_the_others() {
    let pair = Pair::new().await;
    let trap = pair.proxy.arm(
        "truncated",
        Fault::Truncate(SYNC_BYTES),
        Some(Route::Silent),
    );
    let dead = pair.proxied.clone();
    let romeo = pair.romeo;
    tokio::spawn(async move { save(&dead, &[romeo], "truncated").await });
    trap.triggered().await;
    for body in ["first", "second"] {
        eventually(async || save(&pair.direct, &[romeo], body).await).await;
    }
    assert_eq!(pair.bodies().await, ["first", "second"]);
}

#[tokio::test]
async fn a_node_that_dies_in_a_transaction_does_not_stall_the_others() {
    let pair = Pair::new().await;
    let trap = pair
        .proxy
        .arm("COMMIT", Fault::Truncate(SYNC_BYTES), Some(Route::Silent));
    let dead = pair.proxied.clone();
    tokio::spawn(async move { create(&dead, "juliet@example.com").await });
    trap.triggered().await;
    eventually(async || create(&pair.direct, "juliet@example.com").await).await;
}

#[tokio::test]
async fn a_truncated_request_is_sent_again_on_a_new_connection() {
    let pair = Pair::new().await;
    let trap = pair
        .proxy
        .arm("truncated", Fault::Truncate(SYNC_BYTES), None);
    save(&pair.proxied, &[pair.romeo], "truncated")
        .await
        .expect("saves");
    assert!(trap.is_triggered());
    assert_eq!(pair.bodies().await, ["truncated"]);
}

/// The sweep takes minutes here, and the acknowledgements never pause.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn acknowledgements_and_the_sweep_of_removed_accounts_do_not_starve_each_other() {
    const REMOVED: i64 = 100_000;
    let url = PostgresServer::prepared().await;
    let mut database = PgConnection::connect(&url).await.expect("connects");
    let remove = "INSERT INTO account_removed SELECT 1000 + n, now() - interval '1 hour' FROM generate_series(1, $1) AS n";
    sqlx::query(remove)
        .bind(REMOVED)
        .execute(&mut database)
        .await
        .expect("valid SQL");
    let store = open(&url).await;
    let other = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    let started = Instant::now();
    let mut acknowledged_during_sweep = 0;
    while acknowledged_during_sweep < 5 {
        assert!(
            started.elapsed() < Duration::from_mins(1),
            "the sweep does not start"
        );
        store.acknowledged(romeo, save(&store, &[romeo], "read").await.expect("saves"));
        eventually(async || {
            waiting(&other, romeo)
                .await
                .is_empty()
                .then_some(())
                .ok_or("still queued")
        })
        .await;
        let left = sqlx::query_scalar("SELECT count(*) FROM account_removed")
            .fetch_one(&mut database)
            .await;
        acknowledged_during_sweep += usize::from((1..REMOVED).contains(&left.expect("valid SQL")));
    }
}

/// As with one DNS name or virtual address that moves to the new primary.
#[tokio::test]
async fn a_silent_primary_fails_the_health_check_and_its_replacement_is_used_in_time() {
    let pair = Pair::new().await;
    pair.proxy.route(Route::Silent);
    let store = pair.proxied.clone();
    let romeo = pair.romeo;
    let pending = tokio::spawn(async move { save(&store, &[romeo], "pending").await });
    let health = pair.proxied.health().await;
    assert_matches!(health, Err(StoreError::Unavailable(_)));

    pair.proxy.route(Route::To(PostgresServer::shared().port()));
    let replaced = Instant::now();
    eventually(async || save(&pair.proxied, &[romeo], "saved").await).await;
    create(&pair.proxied, "juliet@example.com")
        .await
        .expect("the pool has dropped its connections too");
    // Less than the statement timeout. `tests/faults/failover` checks the tighter target.
    speed::assert_under("the switch", replaced.elapsed(), Duration::from_secs(7));
    let _ = pending.await;
    eventually(async || pair.proxied.health().await).await;
}
