//! A subscription request whose commit is in doubt (delivery: unanswered-commit).

use meerkat_tests::proxy::{Fault, Proxy, Route};
use meerkat_tests::services::postgres::PostgresServer;
use xmpp_core::xml::Frame;

use crate::outages::live::{Live, next_with};
use crate::outages::pair::login;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_request_that_turns_out_committed_reaches_the_contact() {
    let port = PostgresServer::shared().port();
    let proxy = Proxy::start(port);
    let live = Live::start(&proxy.url(&PostgresServer::prepared().await)).await;
    live.account("romeo").await;
    live.account("juliet").await;
    let mut romeo = login(live.address, "romeo").await;
    let mut juliet = login(live.address, "juliet").await;
    juliet.send("<presence/>").await;
    next_with(&mut juliet, "<presence").await;

    let request = proxy.arm_after(
        "wherefore",
        "COMMIT",
        Fault::SwallowReply,
        Some(Route::Closed),
    );
    romeo
        .send("<presence type='subscribe' to='juliet@localhost'><status>wherefore</status></presence>")
        .await;
    request.triggered().await;
    let answer = romeo.until(|frame| matches!(frame, Frame::Stanza(_))).await;
    assert!(answer.is_none(), "the sender got an answer");
    proxy.route(Route::To(port));
    assert!(
        next_with(&mut juliet, "type='subscribe'")
            .await
            .contains("wherefore")
    );
}
