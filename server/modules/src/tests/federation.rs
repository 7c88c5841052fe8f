use std::sync::Arc;
use std::time::Duration;

use meerkat_base::time::DAY;
use meerkat_router::Router;
use meerkat_router::federation::*;
use meerkat_router::hooks::{MaybeReady, OnReceived, RoutedStanza, Verdict};
use meerkat_storage::Users;
use parking_lot::Mutex;
use xmpp_core::Stanza;

use crate::testing::{TestServer, settle};

/// A hook that records the ID of each stanza, and delays the one with the ID `slow` by a second.
#[derive(Default)]
struct IdRecorder(Mutex<Vec<String>>);

impl OnReceived for IdRecorder {
    fn on_received<'a>(
        &'a self,
        routed: &'a mut RoutedStanza,
        _: &'a Arc<Router>,
    ) -> MaybeReady<'a, Verdict> {
        let id = routed.stanza.id.as_deref().unwrap_or("end").to_owned();
        MaybeReady::later(async move {
            if id == "slow" {
                tokio::time::sleep(Duration::from_secs(1)).await;
            }
            self.0.lock().push(id);
            Verdict::Done
        })
    }
}

async fn with_recorder() -> (TestServer, Arc<IdRecorder>) {
    let notes = Arc::new(IdRecorder::default());
    (
        TestServer::hooked(|modules| modules.received.insert(0, ("notes", notes.clone()))).await,
        notes,
    )
}

fn arrive(inbound: &Arc<RemoteInbound>, server: &TestServer, xml: &str) {
    inbound.submit(
        &server.router,
        Stanza::read_trusted(xml.as_bytes()).unwrap(),
        None,
    );
}

#[tokio::test(start_paused = true)]
async fn slow_stanza_blocks_only_its_own_lane_and_h() {
    let (server, notes) = with_recorder().await;
    let inbound = RemoteInbound::new(Arc::default(), None);
    let others = (1..=8).map(|sender| ("other", sender));
    for (id, sender) in [("slow", 0), ("behind", 0)].into_iter().chain(others) {
        arrive(
            &inbound,
            &server,
            &format!("<message id='{id}' from='{sender}@far.example' to='example.com'/>"),
        );
    }
    settle().await;
    assert_eq!(
        (notes.0.lock()[0].as_str(), inbound.handled()),
        ("other", 0)
    );
    tokio::time::sleep(Duration::from_secs(2)).await;
    notes.0.lock().retain(|id| id != "other");
    assert_eq!(
        (notes.0.lock().join(" ").as_str(), inbound.handled()),
        ("slow behind", 10)
    );
}

#[tokio::test(start_paused = true)]
async fn a_busy_room_does_not_end_a_session_that_reads_its_backlog() {
    let server = TestServer::new().await;
    let inbound = RemoteInbound::new(Arc::default(), None);
    let mut juliet = server.login("juliet@example.com/balcony").await;
    juliet.session.begin_backlog();
    for _ in 0..2000 {
        arrive(
            &inbound,
            &server,
            "<message type='groupchat' from='hall@far.example/a' to='juliet@example.com/balcony'/>",
        );
    }
    assert_eq!(
        (juliet.stanzas().await.len(), juliet.session.ended()),
        (2000, None)
    );
}

#[tokio::test(start_paused = true)]
async fn sweep_opens_routes_with_queued_stanzas_and_removes_unused_accounts() {
    let server = TestServer::new().await;
    let router = &server.router;
    let mut opened = server.router.federation().enable();
    let [unused, used] =
        ["old.example", "far.example"].map(|theirs| route_address("example.com", theirs).unwrap());
    for address in [&unused, &used] {
        server.account(address.bare_str()).await;
    }
    assert!(
        router.now() > 30 * DAY,
        "both accounts were created in 1970"
    );
    server
        .login("juliet@example.com/a")
        .await
        .send("<message to='a@far.example'><body>a</body></message>")
        .await;
    opened.recv().await.unwrap();
    router.federation().forget_routes();

    router.federation().sweep_routes(router.jobs().job("test"));
    tokio::time::sleep(Duration::from_secs(200)).await;
    assert_eq!(opened.try_recv().unwrap().address, used);
    assert!(
        server
            .store
            .account(&used.bare())
            .await
            .unwrap()
            .is_some_and(|account| account.banned.is_none())
    );
    assert!(
        server
            .store
            .account(&unused.bare())
            .await
            .unwrap()
            .is_none()
    );
}
