//! A connection that ends while the monitor of the primary reconnects is not an outage.

use meerkat_backends::postgres::Postgres;
use meerkat_storage::AccountNumber;
use meerkat_tests::proxy::{Proxy, Route};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::wait::TIMEOUT;
use meerkat_tests::wait_until;
use sqlx::Connection;
use sqlx::postgres::PgConnection;

use crate::postgres::fixture::{create, options, save};

/// Makes the store select its primary again, as it does after a restart of the database.
const FORGET_RUN: &str = "UPDATE lineage SET instance = NULL";
const HAS_RUN: &str = "SELECT instance IS NOT NULL FROM lineage";
const IS_SWITCHING: &str = "SELECT EXISTS (TABLE switching)";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn closed_handshake_beside_a_slow_one_refuses_no_save() {
    let mut node = Node::start().await;
    node.run(
        "CREATE TEMPORARY VIEW monitor AS SELECT pid FROM pg_stat_activity
             WHERE datname = current_database() AND application_name = 'meerkat'
                 AND query LIKE '%FROM lineage%';
         CREATE TEMPORARY TABLE ended (pid integer)",
    )
    .await;
    node.save_until("SELECT EXISTS (TABLE monitor)").await;
    node.proxy.route_next(&[Route::Silent, Route::Closed]);
    node.save_until(
        "WITH found AS (INSERT INTO ended SELECT pid FROM monitor RETURNING pid)
         SELECT coalesce(bool_or(pg_terminate_backend(pid)), false) FROM found",
    )
    .await;
    node.save_until("SELECT EXISTS (TABLE monitor EXCEPT TABLE ended)")
        .await;
    assert_eq!(node.proxy.unused_routes(), 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_that_end_during_a_switch_refuse_no_save() {
    let mut node = Node::start().await;
    node.run(
        "CREATE FUNCTION hold_switch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
             PERFORM pg_advisory_xact_lock(7, 7);
             RETURN NEW;
         END $$;
         CREATE TRIGGER hold_switch BEFORE UPDATE ON lineage FOR EACH ROW
             WHEN (OLD.instance IS NULL) EXECUTE FUNCTION hold_switch();
         CREATE TEMPORARY VIEW switching AS SELECT pid FROM pg_stat_activity
             WHERE datname = current_database() AND wait_event = 'advisory'
                 AND query LIKE '%meerkat_adopt%';
         SELECT pg_advisory_lock(7, 7)",
    )
    .await;
    node.run(FORGET_RUN).await;
    wait_until!(TIMEOUT, node.holds(IS_SWITCHING).await, "no switch begins");

    node.proxy.route_next(&[Route::Closed; 3]);
    let end_switch = "SELECT pg_terminate_backend(pid, 30000) FROM switching;
                      SELECT pg_advisory_unlock(7, 7)";
    let owners = [node.owner];
    // The save starts first, and waits for the switch.
    let (saved, ended) = tokio::join!(
        save(&node.store, &owners, "hello"),
        sqlx::raw_sql(end_switch).execute(&mut node.database)
    );
    ended.expect("the statements run");
    saved.expect("the database is up");
    assert!(node.holds(HAS_RUN).await);
    assert_eq!(node.proxy.unused_routes(), 0);
}

/// A store behind a proxy, and a direct connection to its database. Only the store's monitor opens
/// further connections, so that nothing else can meet the faults of `Proxy::route_next`.
struct Node {
    proxy: Proxy,
    store: Postgres,
    owner: AccountNumber,
    database: PgConnection,
}

impl Node {
    async fn start() -> Node {
        let url = PostgresServer::prepared().await;
        let proxy = Proxy::start(PostgresServer::shared().port());
        // The pool cannot grow once it has its one connection.
        let mut options = options(&proxy.url(&url));
        options.connections = 1;
        let store = Postgres::open(options).await.expect("the store opens");
        let owner = create(&store, "romeo@example.com").await.expect("creates");
        save(&store, &[owner], "hello").await.expect("saves");
        // The regular check of the host's name now hangs until its timeout.
        proxy.route_next(&[Route::Silent]);
        wait_until!(TIMEOUT, proxy.unused_routes() == 0, "no name check");
        Node {
            owner,
            database: PgConnection::connect(&url).await.expect("connects"),
            proxy,
            store,
        }
    }

    async fn run(&mut self, sql: &'static str) {
        let ran = sqlx::raw_sql(sql).execute(&mut self.database).await;
        ran.expect("the statements run");
    }

    async fn holds(&mut self, condition: &'static str) -> bool {
        let row = sqlx::query_scalar(condition).fetch_one(&mut self.database);
        row.await.expect("the query runs")
    }

    async fn save_until(&mut self, condition: &'static str) {
        wait_until!(
            TIMEOUT,
            {
                let saved = save(&self.store, &[self.owner], "hello").await;
                saved.expect("the database is up");
                self.holds(condition).await
            },
            "{condition}"
        );
    }
}
