//! A primary that was made read-only, as managed services do when the disk is nearly full.

use meerkat_tests::client::Client;
use meerkat_tests::services::postgres::PostgresServer;

use crate::outages::live::{Live, next_with};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn logins_and_rosters_work_while_messages_are_refused() {
    let postgres = PostgresServer::shared();
    let url = PostgresServer::prepared().await;
    let database = url.split(['/', '?']).nth(3).expect("a database");
    let live = Live::start(&url).await;
    live.account("romeo").await;
    live.account("juliet").await;
    let read_only = format!(
        "ALTER DATABASE \"{database}\" SET default_transaction_read_only = on;
         COMMIT;
         SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE datname = '{database}'"
    );
    postgres.execute("postgres", &read_only).await;
    live.until_health("read-only").await;

    let mut romeo = Client::login(live.address, "romeo").await.expect("logs in");
    romeo
        .send("<iq type='get' id='roster'><query xmlns='jabber:iq:roster'/></iq><presence/>")
        .await;
    assert!(
        next_with(&mut romeo, "id='roster'")
            .await
            .contains("type='result'")
    );
    romeo
        .send(
            "<message to='juliet@localhost' type='chat' id='refused'><body>Hello</body></message>",
        )
        .await;
    assert!(
        next_with(&mut romeo, "id='refused'")
            .await
            .contains("type='wait'")
    );
}
