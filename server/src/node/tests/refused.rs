//! Resumptions that another node refuses: what it says, and what becomes of the session.

use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_storage::StoreError;
use xmpp_core::sm::SmId;
use xmpp_core::{Frame, Kind, ns};

use super::{Client, SETTLED, Servers, assert_all, bare, bodies, pause, scene, send, sessions};

#[tokio::test(start_paused = true)]
async fn what_no_node_has_is_refused_at_once() {
    let servers = Servers::new(2).await;
    let (_juliet, id) = servers.log_in(0, "juliet", "balcony").await;
    let begun = tokio::time::Instant::now();
    let refused = servers
        .resume(1, "romeo", &id, 0)
        .await
        .err()
        .expect("refused");
    assert!(
        refused[0].contains("item-not-found") && !refused[0].contains("h="),
        "{refused:?}"
    );
    assert!(begun.elapsed() < Duration::from_millis(100));
}

#[tokio::test(start_paused = true)]
async fn a_session_that_nobody_takes_over_ends_and_what_it_had_waits() {
    let servers = Servers::new(2).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    romeo.all().await;
    romeo.message("juliet@localhost", "one").await;
    pause(50).await;
    // The asking node dies with all that it was given.
    let router = &servers.nodes[0].router;
    let to = router.cluster.next_session();
    let fetched = router
        .fetch_session(&bare("juliet"), &id, juliet.h, to, Duration::from_secs(5))
        .await;
    let fetched = fetched.expect("all of it");
    assert!(
        fetched
            .deliveries
            .iter()
            .any(|delivery| delivery.stanza.kind == Kind::Message)
    );
    romeo.message("juliet@localhost", "two").await;
    pause(1_000).await;
    assert!(
        servers.resume(1, "juliet", &id, juliet.h).await.is_err(),
        "it is on its way"
    );
    pause(6_000).await;
    assert_eq!(romeo.all().await, ["Unavailable juliet@localhost/balcony"]);
    let late = router
        .cluster
        .take_over(&fetched.snapshot.jid, to, fetched.snapshot.from)
        .await;
    assert!(late.is_err(), "too late");
    let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
    let got: Vec<String> = juliet
        .all()
        .await
        .into_iter()
        .filter(|got| got.len() < 10)
        .collect();
    assert_eq!(got, ["one", "two"]);
}

/// 4096 sessions are on their way to a node already.
#[tokio::test(start_paused = true)]
async fn a_node_without_room_refuses_and_the_session_stays_where_it_is() {
    let (servers, romeo, id, h) = scene().await;
    servers.network.cut_one_way(NodeId(2), NodeId(3));
    let router = &servers.nodes[2].router;
    let (juliet, nobodys) = (
        bare("juliet"),
        SmId::new(2, 1, 77, &mut |bytes| bytes.fill(7)).encode(),
    );
    let others = join_all((0..4_096).map(|_| {
        let to = router.cluster.next_session();
        router.fetch_session(&juliet, &nobodys, 0, to, Duration::from_secs(2))
    }));
    let refused = async {
        pause(100).await;
        servers
            .resume(2, "juliet", &id, h)
            .await
            .err()
            .expect("refused")
    };
    let (_, refused) = tokio::join!(others, refused);
    assert!(refused[0].contains("item-not-found"), "{refused:?}");
    servers.network.heal();
    // It was not touched, and there is room again.
    send(&romeo, 3..5).await;
    let mut juliet = servers.resume(2, "juliet", &id, h).await.expect("resumed");
    assert_all(&bodies(juliet.all().await), 5, "later");
}

/// Whether its account is still there nobody can tell then.
#[tokio::test(start_paused = true)]
async fn a_session_goes_on_where_the_store_cannot_be_read_for_a_moment() {
    let (servers, romeo, id, h) = scene().await;
    let client = servers.authenticate(2, "juliet").await;
    pause(10).await;
    servers
        .store
        .fail_reads(StoreError::Unavailable("a test".into()));
    let mut juliet = servers.resume_as(client, &id, h).await.expect("resumed");
    servers.store.heal();
    send(&romeo, 3..5).await;
    pause(SETTLED).await;
    assert_all(&bodies(juliet.all().await), 5, "behind a pause");
}

/// XEP-0198 section 6: the same on whatever node.
#[tokio::test(start_paused = true)]
async fn an_h_that_is_too_high_ends_the_stream_with_the_same_error() {
    let mut errors = Vec::new();
    for node in [1, 2] {
        let (servers, romeo, id, h) = scene().await;
        let mut juliet = servers.authenticate(node, "juliet").await;
        juliet
            .say(&format!(
                "<resume xmlns='{}' previd='{id}' h='{}'/>",
                ns::SM,
                h + 100
            ))
            .await;
        errors.push(error_of(&mut juliet).await);
        pause(100).await;
        assert_eq!(sessions(&servers, &[0, 1, 2]), 0, "it ends");
        send(&romeo, 3..5).await;
        let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
        assert_all(
            &bodies(juliet.all().await),
            5,
            "nothing of it counts as taken",
        );
    }
    assert!(errors[0].contains("handled-count-too-high"), "{errors:?}");
    assert_eq!(errors[0], errors[1]);
}

async fn error_of(client: &mut Client) -> String {
    while let Some(frame) = client.frame(Duration::from_millis(500)).await {
        if let Frame::Element(element) = frame
            && element.name() == "error"
        {
            return element.to_xml();
        }
    }
    String::new()
}
