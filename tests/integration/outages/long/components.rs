//! Messages from and to a component whose commit is in doubt (delivery: unanswered-commit).
//! Federation uses the same code path.

use std::time::Duration;

use meerkat_tests::client::Client;
use meerkat_tests::proxy::{Fault, Proxy, Route};
use meerkat_tests::services::postgres::PostgresServer;
use meerkat_tests::wait_until;
use tokio::time::timeout;
use xmpp_core::xml::Frame;

use crate::outages::live::{GATEWAY, GATEWAY_SECRET, Live, next_with};
use crate::outages::pair::login;

const TIMEOUT: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_committed_message_from_a_component_is_delivered_once() {
    from_the_component(Fault::SwallowReply).await;
}

async fn from_the_component(fault: Fault) {
    let Fixture {
        proxy,
        live,
        mut juliet,
        mut gateway,
    } = Fixture::start().await;
    let message = |body| {
        format!(
            "<message from='romeo@{GATEWAY}' to='juliet@localhost' type='chat'><body>{body}</body></message>"
        )
    };

    proxy.arm("unanswered", fault, Some(Route::Closed));
    gateway.must_send(&message("unanswered")).await;
    until_in_doubt(&live).await;
    proxy.route(Route::To(PostgresServer::shared().port()));
    next_with(&mut juliet, "unanswered").await;

    gateway.must_send(&message("the end")).await;
    assert!(next_with(&mut juliet, "<body>").await.contains("the end"));
    // The answer to a ping follows every error for the stanzas before it.
    let ping = "<ping xmlns='urn:xmpp:ping'/>";
    gateway
        .must_send(&format!(
            "<iq from='{GATEWAY}' to='localhost' type='get' id='last'>{ping}</iq>"
        ))
        .await;
    let received = read_until(&mut gateway, "id='last'").await;
    assert!(!received.contains("type='error'"), "{received}");
}

async fn until_in_doubt(live: &Live) {
    wait_until!(
        TIMEOUT,
        live.node.router.metrics().commits_in_doubt.value() != 0,
        "no commit is reported as in doubt"
    );
}

struct Fixture {
    proxy: Proxy,
    live: Live,
    juliet: Client,
    gateway: Client,
}

impl Fixture {
    async fn start() -> Fixture {
        let proxy = Proxy::start(PostgresServer::shared().port());
        let live = Live::start(&proxy.url(&PostgresServer::prepared().await)).await;
        live.account("juliet").await;
        let mut juliet = login(live.address, "juliet").await;
        juliet.must_send("<presence/>").await;
        next_with(&mut juliet, "<presence").await;
        let mut gateway = Client::connect(live.component_address)
            .await
            .expect("connects");
        let handshake = timeout(TIMEOUT, gateway.handshake(GATEWAY, GATEWAY_SECRET)).await;
        handshake.expect("an answer").expect("a handshake");
        Fixture {
            proxy,
            live,
            juliet,
            gateway,
        }
    }
}

async fn read_until(gateway: &mut Client, expected: &str) -> String {
    let text = timeout(TIMEOUT, gateway.read_until(expected)).await;
    text.expect(expected).expect("an open stream")
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_message_from_a_component_that_never_reached_the_database_is_saved_again() {
    from_the_component(Fault::Delay).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_committed_message_to_a_component_is_delivered_late_and_once() {
    let Fixture {
        proxy,
        live,
        mut juliet,
        mut gateway,
    } = Fixture::start().await;
    let message =
        |body| format!("<message to='romeo@{GATEWAY}' type='chat'><body>{body}</body></message>");

    proxy.arm("unanswered", Fault::SwallowReply, Some(Route::Closed));
    juliet.must_send(&message("unanswered")).await;
    let answer = juliet
        .until(|frame| matches!(frame, Frame::Stanza(stanza) if stanza.is_error()))
        .await;
    assert!(answer.is_none(), "the sender got an error");
    proxy.route(Route::To(PostgresServer::shared().port()));

    read_until(&mut gateway, "unanswered").await;
    login(live.address, "juliet")
        .await
        .must_send(&message("the end"))
        .await;
    assert!(
        !read_until(&mut gateway, "the end")
            .await
            .contains("unanswered")
    );
}
