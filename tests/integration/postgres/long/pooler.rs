//! PgBouncer, with its default settings, between the server and its database.

use std::time::Duration;

use meerkat_tests::services::pgbouncer::PgBouncer;
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::wait_until;

use crate::postgres::fixture::{create, open_with_short_timeouts, save, waiting};

/// Allows for PgBouncer retrying an unreachable server only every 15 seconds.
const TIMEOUT: Duration = Duration::from_mins(1);

/// By default PgBouncer rejects the startup parameters that most drivers send. It also returns its
/// own errors while the database restarts.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn store_survives_a_database_restart_behind_pgbouncer() {
    let server = PostgresServer::start("fsync = off");
    let pooler = PgBouncer::before(&server);
    let store = open_with_short_timeouts(&pooler.url("postgres")).await;
    let romeo = create(&store, "romeo@example.com").await.expect("creates");
    save(&store, &[romeo], "before").await.expect("saves");

    server.control("stop");
    let url = pooler.url("postgres");
    let second = tokio::spawn(async move { open_with_short_timeouts(&url).await });
    wait_until!(
        TIMEOUT,
        pooler.log().contains("server login has been failing"),
        "PgBouncer has not rejected a login: {}",
        pooler.log()
    );
    assert!(!second.is_finished());
    server.control("start");
    let second = tokio::time::timeout(TIMEOUT, second)
        .await
        .expect("the database is available again")
        .expect("it opens");
    save(&second, &[romeo], "by the second")
        .await
        .expect("saves");
    wait_until!(
        TIMEOUT,
        save(&store, &[romeo], "by the first").await,
        "nothing is saved"
    );
    let bodies = waiting(&second, romeo).await.into_keys();
    assert_eq!(
        bodies.collect::<Vec<_>>(),
        ["before", "by the first", "by the second"]
    );
}
