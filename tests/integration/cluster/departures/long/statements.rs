//! The statements that a departure causes in PostgreSQL, as `pg_stat_statements` counts them.

use std::sync::Arc;

use futures_util::future::join_all;
use meerkat_backends::postgres::{Options, Postgres};
use meerkat_base::time::Clock;
use meerkat_storage::{AccountNumber, Store};
use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tokio::time::sleep;

use crate::cluster::departures::nodes::{NODES, Nodes, SETTLED, receives};
use crate::cluster::departures::{JULIET, NOTIFICATION, ROMEO};

/// Creates $1 accounts that have the push registration of the account $2.
const CREATE: &str = "WITH created AS (
        INSERT INTO account (jid, domain, created, roster_epoch)
        SELECT 'user' || n || '@localhost', 'localhost', now(), 1 FROM generate_series(1, $1) AS n
        RETURNING number, jid
    ), registered AS (
        INSERT INTO item SELECT number, collection, key, value FROM created, item WHERE owner = $2
    )
    SELECT number, jid FROM created";
/// Counts the statements that read an offline queue, and all statements.
const COUNT: &str = "SELECT coalesce(sum(calls) FILTER (WHERE query ~ 'FROM waiting'), 0)::bigint,
    coalesce(sum(calls), 0)::bigint FROM pg_stat_statements";
/// Health checks and background jobs add statements in proportion to the time that passes.
const ALL_STATEMENTS: i64 = 900;

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn statements_do_not_grow_with_sessions() {
    let few = queue_reads(1_000).await;
    let many = queue_reads(10_000).await;
    assert_eq!(few, many);
    assert_eq!(many.after_stop, 0);
}

#[derive(Debug, PartialEq)]
struct QueueReads {
    after_stop: i64,
    after_crash: i64,
}

async fn queue_reads(sessions: i32) -> QueueReads {
    let settings = "fsync = off\nshared_preload_libraries = 'pg_stat_statements'";
    let server = PostgresServer::start(settings);
    let extension = "CREATE EXTENSION pg_stat_statements";
    server.execute("postgres", extension).await;
    let url = server.url("postgres");
    let mut database = PgConnection::connect(&url).await.expect("connects");
    let mut stores = Vec::<Arc<dyn Store>>::new();
    for _ in 0..NODES {
        let store = Postgres::open(Options::new(&url).expect("a URL")).await;
        stores.push(Arc::new(store.expect("opens")));
    }
    let nodes = Nodes::start(stores, Clock::System).await;
    let (romeo, service) = (nodes.log_in(ROMEO).await, nodes.push_service().await);
    let juliet = nodes.create_with_push("juliet").await;
    let create = sqlx::query_as(CREATE).bind(sessions).bind(juliet.0 as i64);
    let accounts: Vec<(i64, String)> = create.fetch_all(&mut database).await.expect("creates");
    for slice in accounts.chunks(200) {
        let add = async |(number, jid): &(i64, String)| {
            let account = AccountNumber(*number as u64);
            nodes.add_session(&format!("{jid}/desk"), account).await
        };
        join_all(slice.iter().map(add)).await;
    }
    nodes.save_unannounced(romeo.account, ROMEO).await;
    nodes.save_unannounced(juliet, JULIET).await;

    take_counts(&mut database).await;
    nodes.stop(4).await;
    nodes.until_down(4).await;
    sleep(SETTLED).await;
    let (after_stop, all_after_stop) = take_counts(&mut database).await;

    nodes.cluster.kill(3).await;
    receives(&romeo, "hello").await;
    receives(&service, NOTIFICATION).await;
    let (after_crash, all_after_crash) = take_counts(&mut database).await;
    println!(
        "{sessions} sessions: {after_stop} queue reads in {all_after_stop} statements after a stop, \
         {after_crash} in {all_after_crash} after a crash"
    );
    assert!(all_after_stop.max(all_after_crash) < ALL_STATEMENTS);
    for node in 0..NODES - 2 {
        nodes.cluster.kill(node).await;
    }
    QueueReads {
        after_stop,
        after_crash,
    }
}

/// Returns the counts of `COUNT` since the last call.
async fn take_counts(database: &mut PgConnection) -> (i64, i64) {
    let counts = sqlx::query_as(COUNT).fetch_one(&mut *database).await;
    let reset = sqlx::query("SELECT pg_stat_statements_reset()::text");
    reset.execute(database).await.expect("resets");
    counts.expect("counts")
}
