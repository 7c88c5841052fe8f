//! A database that aborts transactions: killed connections, deadlocks and serialisation failures.

use std::time::Duration;

use meerkat_tests::services::postgres::PostgresServer;
use sqlx::Connection;
use sqlx::postgres::PgConnection;
use tokio::time::{Instant, sleep};

use crate::outages::live::Live;
use crate::outages::load::Load;

const LONG: Duration = Duration::from_secs(4);
const KILLS_OF_ONE_COMMIT: i64 = 4;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_killed_in_mid_transaction_are_overcome_in_time() {
    let postgres = PostgresServer::start("");
    let url = postgres.url("postgres");
    let live = Live::start(&url).await;
    let load = Load::start(&live).await;
    let mut killer = PgConnection::connect(&url).await.expect("connects");
    let started = Instant::now();
    let mut killed = 0;
    let mut arrived = load.arrived();
    let mut in_a_row = 0;
    // Allow more time on a busy machine.
    while started.elapsed() < LONG || (killed < 10 && started.elapsed() < 8 * LONG) {
        sleep(Duration::from_millis(30)).await;
        // A commit is attempted eight times. A slow one would be killed every time and correctly
        // rejected.
        if in_a_row >= KILLS_OF_ONE_COMMIT && load.arrived() == arrived {
            continue;
        }
        // Kill the connections that are saving, writing, or looking up the outcome of a commit.
        let ended: i64 = sqlx::query_scalar(
            "SELECT count(*) FILTER (WHERE pg_terminate_backend(pid)) FROM pg_stat_activity
             WHERE application_name = 'meerkat' AND state <> 'idle' AND query LIKE '%meerkat_%'",
        )
        .fetch_one(&mut killer)
        .await
        .expect("kills");
        killed += ended;
        if std::mem::replace(&mut arrived, load.arrived()) != arrived {
            in_a_row = 0;
        }
        in_a_row += ended;
    }
    load.until_flowing().await;
    let account = load.settle(&live).await;
    println!("{killed} connections killed");
    assert!(
        killed >= 10 && account.acknowledged > 100,
        "{killed} killed, {account}"
    );
    assert_eq!(account.refused, 0, "the store should reconnect");
}

/// A second program takes the same locks in a different order, a trigger raises random
/// serialisation failures, and the role's default isolation level is `serializable`.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deadlocks_and_serialisation_failures_are_overcome_in_time() {
    let postgres = PostgresServer::start("deadlock_timeout = 20ms");
    let url = postgres.url("postgres");
    postgres
        .execute(
            "postgres",
            "ALTER ROLE meerkat SET default_transaction_isolation = 'serializable'",
        )
        .await;
    let live = Live::start(&url).await;
    let load = Load::start(&live).await;
    postgres
        .execute(
            "postgres",
            "CREATE SEQUENCE provoked;
             CREATE FUNCTION provoke() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
                 IF random() < 0.1 THEN
                     PERFORM nextval('provoked');
                     RAISE EXCEPTION 'provoked' USING ERRCODE = '40001';
                 END IF;
                 RETURN NULL;
             END $$;
             CREATE TRIGGER provoke AFTER INSERT ON message FOR EACH STATEMENT EXECUTE FUNCTION provoke()",
        )
        .await;
    let mut rival = PgConnection::connect(&url).await.expect("connects");
    let started = Instant::now();
    let mut count = (0, 0);
    let is_enough = |(provoked, deadlocks)| provoked > 5 && deadlocks > 5;
    // Allow more time on a busy machine.
    while started.elapsed() < LONG || (!is_enough(count) && started.elapsed() < 8 * LONG) {
        let sql = "BEGIN; LOCK TABLE waiting IN SHARE ROW EXCLUSIVE MODE; SELECT pg_sleep(0.01);
                   SELECT pg_advisory_xact_lock(19819, 1); ROLLBACK";
        if sqlx::raw_sql(sql).execute(&mut rival).await.is_err() {
            // This connection was chosen as the deadlock victim.
            sqlx::raw_sql("ROLLBACK")
                .execute(&mut rival)
                .await
                .expect("goes on");
        }
        count = conflicts(&mut rival).await;
        sleep(Duration::from_millis(100)).await;
    }
    load.until_flowing().await;
    let account = load.settle(&live).await;
    println!("{} serialisation failures, {} deadlocks", count.0, count.1);
    assert!(is_enough(count), "{count:?}");
    assert_eq!(
        account.refused, 0,
        "every conflict should be retried: {account}"
    );
}

/// Returns the numbers of provoked serialisation failures and of deadlocks.
async fn conflicts(rival: &mut PgConnection) -> (i64, i64) {
    let counts =
        "SELECT last_value, (SELECT sum(deadlocks)::bigint FROM pg_stat_database) FROM provoked";
    sqlx::query_as(counts)
        .fetch_one(rival)
        .await
        .expect("counts")
}
