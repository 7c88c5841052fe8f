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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn closed_handshake_beside_a_slow_one_refuses_no_save() {
    let mut node = Node::start().await;
    node.proxy.route_next(&[Route::Silent, Route::Closed]);
    node.run(
        "CREATE TEMPORARY VIEW monitor AS SELECT pid FROM pg_stat_activity
             WHERE datname = current_database() AND application_name = 'meerkat'
                 AND query LIKE '%FROM lineage%';
         CREATE TEMPORARY TABLE ended (pid integer)",
    )
    .await;
    node.save_until(
        "WITH found AS (INSERT INTO ended SELECT pid FROM monitor RETURNING pid)
         SELECT coalesce(bool_or(pg_terminate_backend(pid)), false) FROM found",
    )
    .await;
    node.save_until("SELECT EXISTS (TABLE monitor EXCEPT TABLE ended)")
        .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn connections_that_end_during_a_switch_refuse_no_save() {
    let mut node = Node::start().await;
    node.run(
        "CREATE SEQUENCE switches;
         CREATE FUNCTION end_first_switch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
             PERFORM pg_terminate_backend(pg_backend_pid()) WHERE nextval('switches') = 1;
             RETURN NEW;
         END $$;
         CREATE TRIGGER end_first_switch BEFORE UPDATE ON lineage FOR EACH ROW
             WHEN (OLD.instance IS NULL) EXECUTE FUNCTION end_first_switch()",
    )
    .await;
    node.proxy.route_next(&[Route::Closed; 3]);
    node.run(FORGET_RUN).await;
    node.save_until(HAS_RUN).await;
    assert!(node.holds("SELECT last_value > 1 FROM switches").await);
}

/// A store behind a proxy, and a direct connection to its database.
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
        let store = Postgres::open(options(&proxy.url(&url))).await;
        let store = store.expect("the store opens");
        Node {
            owner: create(&store, "romeo@example.com").await.expect("creates"),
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
