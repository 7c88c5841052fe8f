//! Messages from and to a component whose commit is in doubt (delivery: unanswered-commit).
//! Federation uses the same code path.

use std::time::Duration;

use meerkat_tests::client::Client;
use meerkat_tests::postgres::PostgresServer;
use meerkat_tests::proxy::{Fault, Proxy, Route};
use sha1::{Digest, Sha1};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};
use xmpp_core::xml::Frame;

use crate::live::{GATEWAY, GATEWAY_SECRET, Live, next_with};
use crate::pair::login;

const TIMEOUT: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_committed_message_from_a_component_is_delivered_once() {
    from_the_component(Fault::SwallowReply).await;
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
    juliet.send(&message("unanswered")).await;
    let answer = juliet
        .until(|frame| matches!(frame, Frame::Stanza(stanza) if stanza.is_error()))
        .await;
    assert!(answer.is_none(), "the sender got an error");
    proxy.route(Route::To(PostgresServer::shared().port()));

    gateway.read_until("unanswered").await;
    login(live.address, "juliet")
        .await
        .send(&message("the end"))
        .await;
    assert!(!gateway.read_until("the end").await.contains("unanswered"));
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
    gateway.send(&message("unanswered")).await;
    until_in_doubt(&live).await;
    proxy.route(Route::To(PostgresServer::shared().port()));
    next_with(&mut juliet, "unanswered").await;

    gateway.send(&message("the end")).await;
    assert!(next_with(&mut juliet, "<body>").await.contains("the end"));
    // The answer to a ping follows every error for the stanzas before it.
    let ping = "<ping xmlns='urn:xmpp:ping'/>";
    gateway
        .send(&format!(
            "<iq from='{GATEWAY}' to='localhost' type='get' id='last'>{ping}</iq>"
        ))
        .await;
    let received = gateway.read_until("id='last'").await;
    assert!(!received.contains("type='error'"), "{received}");
}

async fn until_in_doubt(live: &Live) {
    let reported = async {
        while live.node.router.metrics().commits_in_doubt.value() == 0 {
            sleep(Duration::from_millis(50)).await;
        }
    };
    timeout(TIMEOUT, reported)
        .await
        .expect("a commit is reported as in doubt");
}

struct Fixture {
    proxy: Proxy,
    live: Live,
    juliet: Client,
    gateway: Component,
}

impl Fixture {
    async fn start() -> Fixture {
        let proxy = Proxy::start(PostgresServer::shared().port());
        let live = Live::start(&proxy.url(&PostgresServer::prepared().await)).await;
        live.account("juliet").await;
        let mut juliet = login(live.address, "juliet").await;
        juliet.send("<presence/>").await;
        next_with(&mut juliet, "<presence").await;
        let gateway = Component::connect(&live).await;
        Fixture {
            proxy,
            live,
            juliet,
            gateway,
        }
    }
}

struct Component {
    stream: TcpStream,
    unread: String,
}

impl Component {
    /// Connects and performs the handshake (XEP-0114 section 3).
    async fn connect(live: &Live) -> Component {
        let stream = TcpStream::connect(live.component_address)
            .await
            .expect("connects");
        let mut component = Component {
            stream,
            unread: String::new(),
        };
        let namespaces =
            "xmlns='jabber:component:accept' xmlns:stream='http://etherx.jabber.org/streams'";
        component
            .send(&format!("<stream:stream {namespaces} to='{GATEWAY}'>"))
            .await;
        component.read_until(" id='").await;
        let id = component.read_until("'").await;
        let digest = Sha1::new()
            .chain_update(id)
            .chain_update(GATEWAY_SECRET)
            .finalize();
        let digest: String = digest.iter().map(|byte| format!("{byte:02x}")).collect();
        component
            .send(&format!("<handshake>{digest}</handshake>"))
            .await;
        component.read_until("<handshake/>").await;
        component
    }

    async fn send(&mut self, text: &str) {
        self.stream
            .write_all(text.as_bytes())
            .await
            .expect("writes");
    }

    /// Consumes the stream up to and including `end`, and returns the text before it.
    async fn read_until(&mut self, end: &str) -> String {
        loop {
            if let Some((before, after)) = self.unread.split_once(end) {
                let before = before.to_owned();
                self.unread = after.to_owned();
                return before;
            }
            let mut buffer = [0; 4096];
            match timeout(TIMEOUT, self.stream.read(&mut buffer)).await {
                Ok(Ok(read @ 1..)) => self
                    .unread
                    .push_str(&String::from_utf8_lossy(&buffer[..read])),
                _ => panic!("no {end} in {}", self.unread),
            }
        }
    }
}
