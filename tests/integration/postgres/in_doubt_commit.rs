//! Commits whose request or reply is lost (delivery: unanswered-commit).

use std::assert_matches;
use std::sync::Arc;

use meerkat_backends::postgres::{Options, Postgres};
use meerkat_storage::in_doubt::Outcome;
use meerkat_storage::{AccountNumber, InDoubtCommit, Store, StoreError, Users};
use meerkat_tests::proxy::{Fault, Proxy, Route};
use meerkat_tests::services::postgres::PostgresServer;

use crate::postgres::fixture::{bare, create, eventually, save, waiting};

/// Two nodes on one database, the first one behind a proxy.
pub struct Pair {
    pub proxy: Proxy,
    pub proxied: Arc<Postgres>,
    pub direct: Arc<Postgres>,
    pub romeo: AccountNumber,
}

impl Pair {
    pub async fn new() -> Pair {
        let url = PostgresServer::prepared().await;
        let proxy = Proxy::start(PostgresServer::shared().port());
        // Use the default timeouts, so that no test passes because of a timeout.
        let open = async |url: &str| {
            Postgres::open(Options::new(url).expect("a URL"))
                .await
                .expect("opens")
        };
        let proxied = Arc::new(open(&proxy.url(&url)).await);
        let direct = Arc::new(open(&url).await);
        let romeo = create(&direct, "romeo@example.com").await.expect("creates");
        Pair {
            proxy,
            proxied,
            direct,
            romeo,
        }
    }

    pub fn reconnect(&self) {
        self.proxy.route(Route::To(PostgresServer::shared().port()));
    }

    async fn save_in_doubt(&self, body: &str) -> InDoubtCommit {
        match save(&self.proxied, &[self.romeo], body).await {
            Err(StoreError::InDoubt(doubt)) => doubt,
            other => panic!("{other:?}"),
        }
    }

    pub async fn bodies(&self) -> Vec<String> {
        waiting(&self.direct, self.romeo)
            .await
            .into_keys()
            .collect()
    }
}

#[tokio::test]
async fn a_commit_that_another_node_has_seen_is_never_undone() {
    let pair = Pair::new().await;
    pair.proxy
        .arm("unanswered", Fault::SwallowReply, Some(Route::Closed));
    let doubt = pair.save_in_doubt("unanswered").await;
    let seen = waiting(&pair.direct, pair.romeo).await["unanswered"];
    let refused = save(&pair.proxied, &[pair.romeo], "refused").await;
    assert_matches!(refused, Err(StoreError::Unavailable(_)));

    pair.reconnect();
    assert_eq!(doubt.outcome().await, Outcome::Committed(vec![seen]));
    save(&pair.proxied, &[pair.romeo], "later")
        .await
        .expect("saves");
    assert_eq!(pair.bodies().await, ["later", "unanswered"]);
}

#[tokio::test]
async fn a_lost_reply_alone_is_no_error() {
    let pair = Pair::new().await;
    let trap = pair.proxy.arm("unanswered", Fault::SwallowReply, None);
    let id = save(&pair.proxied, &[pair.romeo], "unanswered")
        .await
        .expect("it is looked up");
    assert!(trap.is_triggered());
    assert_eq!(
        waiting(&pair.direct, pair.romeo).await,
        [("unanswered".to_owned(), id)].into()
    );
}

mod long {
    use super::*;

    /// By then its sender may have saved the message through another node.
    #[tokio::test]
    async fn a_request_that_arrives_after_it_was_reported_in_doubt_is_not_committed() {
        let pair = Pair::new().await;
        let trap = pair.proxy.arm("belated", Fault::Delay, Some(Route::Closed));
        let doubt = pair.save_in_doubt("belated").await;
        trap.release().await;
        assert_eq!(pair.bodies().await, [""; 0]);
        pair.reconnect();
        assert_eq!(doubt.outcome().await, Outcome::Aborted);
    }

    #[tokio::test]
    async fn another_write_without_a_reply_is_in_doubt_and_stays() {
        let pair = Pair::new().await;
        pair.proxy
            .arm("COMMIT", Fault::SwallowReply, Some(Route::Closed));
        let created = create(&pair.proxied, "juliet@example.com").await;
        assert_matches!(created, Err(StoreError::InDoubt(_)));
        pair.reconnect();
        eventually(async || pair.proxied.health().await).await;
        assert!(
            pair.proxied
                .account(&bare("juliet@example.com"))
                .await
                .expect("reads")
                .is_some()
        );
    }
}
