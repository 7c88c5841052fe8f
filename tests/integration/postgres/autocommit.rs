//! Writes that take one statement: races with other writers, and lost requests and replies.

use futures_util::future::join_all;
use meerkat_backends::postgres::Postgres;
use meerkat_storage::in_doubt::Outcome;
use meerkat_storage::pubsub::{ItemFilter, NodeRef};
use meerkat_storage::{AccountNumber, Store, StoreError, Write, WriteResult};
use meerkat_tests::proxy::{Fault, Route};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{create, create_node, eventually, open, publish};
use crate::postgres::in_doubt_commit::Pair;

const BLOCKED: &str = "SELECT count(*) FROM pg_stat_activity
    WHERE datname = current_database() AND wait_event_type = 'Lock'";
const IS_CONSISTENT: &str = "SELECT bool_and(items <= 3 AND (items, n.bytes) = (
        SELECT count(*), coalesce(sum(bytes), 0) FROM pubsub_item WHERE node = number
    )) AND sum(n.bytes) = (SELECT bytes FROM pubsub_usage) FROM pubsub_node n";

async fn sequences(store: &Postgres, at: &NodeRef) -> Vec<u64> {
    let items = store.pubsub().find_items(ItemFilter::all(at.number)).await;
    items
        .expect("reads")
        .iter()
        .map(|item| item.sequence)
        .collect()
}

/// Both statements take their snapshots before either gets the account's lock.
#[tokio::test]
async fn racing_publishes_keep_the_counters_and_the_quota() {
    let url = PostgresServer::prepared().await;
    let store = open(&url).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    let feed = create_node(&store, romeo, "feed").await;
    let other = create_node(&store, romeo, "other").await;
    let mut holder = PgConnection::connect(&url).await.expect("connects");
    let mut observer = PgConnection::connect(&url).await.expect("connects");
    for (race, items, accepted) in [
        ("same new item", [(&feed, "a", 1), (&feed, "a", 2)], 2),
        ("same old item", [(&feed, "a", 9), (&feed, "a", 0)], 2),
        ("different items", [(&feed, "a", 3), (&feed, "b", 4)], 2),
        ("last place", [(&feed, "c", 5), (&feed, "d", 6)], 2),
        ("quota", [(&feed, "d", 500), (&other, "a", 500)], 1),
    ] {
        let lock = sqlx::raw_sql("BEGIN; SELECT FROM account FOR NO KEY UPDATE");
        lock.execute(&mut holder).await.expect("locks");
        let release = async {
            eventually(async || {
                let blocked = sqlx::query_scalar::<_, i64>(BLOCKED).fetch_one(&mut observer);
                match blocked.await {
                    Ok(2) => Ok(()),
                    fewer => Err(fewer),
                }
            })
            .await;
            let commit = sqlx::raw_sql("COMMIT").execute(&mut holder);
            commit.await.expect("commits");
        };
        let publishes = join_all(items.map(|(at, id, bytes)| publish(&store, at, id, bytes)));
        let (results, ()) = tokio::join!(publishes, release);
        assert_eq!(
            results.iter().flatten().count(),
            accepted,
            "{race}: {results:?}"
        );
        let check = sqlx::query_scalar::<_, bool>(IS_CONSISTENT).fetch_one(&mut observer);
        assert!(check.await.expect("reads"), "{race}");
    }
}

mod long {
    use super::*;

    #[tokio::test]
    async fn publish_without_a_reply_is_applied_once_and_returns_its_result() {
        let pair = Pair::new().await;
        let at = create_node(&pair.direct, pair.romeo, "feed").await;
        // The fourth item needs an eviction, so the statement whose reply is lost changes nothing.
        for number in 1..=4_u64 {
            let id = format!("unanswered{number}");
            let trap = pair.proxy.arm(&id, Fault::SwallowReply, None);
            let changed = publish(&pair.proxied, &at, &id, 1)
                .await
                .expect("publishes");
            assert!(trap.is_triggered());
            let stored = sequences(&pair.direct, &at).await;
            assert!(stored.is_sorted_by(|earlier, later| earlier + 2 == *later));
            assert_eq!(stored.last(), Some(&changed.counters.sequence));
            assert_eq!(changed.counters.items, number.min(3));
            assert_eq!(changed.evicted.len(), usize::from(number == 4));
        }
    }

    /// By then its sender may have published a newer item through another node.
    #[tokio::test]
    async fn publish_that_arrives_after_it_was_reported_in_doubt_is_not_committed() {
        let pair = Pair::new().await;
        let at = create_node(&pair.direct, pair.romeo, "feed").await;
        let trap = pair.proxy.arm("belated", Fault::Delay, Some(Route::Closed));
        let published = publish(&pair.proxied, &at, "belated", 1).await;
        let Err(StoreError::InDoubt(doubt)) = &published else {
            panic!("{published:?}")
        };
        trap.release().await;
        pair.reconnect();
        assert_eq!(doubt.outcome().await, Outcome::Aborted);
        assert!(sequences(&pair.direct, &at).await.is_empty());
    }

    #[tokio::test]
    async fn logout_without_a_reply_returns_its_result() {
        let pair = Pair::new().await;
        let missing = AccountNumber(u64::MAX >> 1);
        for (owner, expected) in [
            (pair.romeo, Ok(WriteResult::Done)),
            (missing, Err(StoreError::no_owner(missing))),
        ] {
            let trap = pair.proxy.arm("unanswered", Fault::SwallowReply, None);
            let write = Write::SetLastLogout {
                owner,
                time: 5,
                status: "unanswered".to_owned(),
            };
            assert_eq!(pair.proxied.write(write).await, expected);
            assert!(trap.is_triggered());
        }
    }
}
