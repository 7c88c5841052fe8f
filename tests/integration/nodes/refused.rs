//! Resumptions that another node rejects: the error, and the effect on the session.

use std::time::Duration;

use cluster::NodeId;
use futures_util::future::join_all;
use meerkat_storage::StoreError;
use xmpp_core::sm::SmId;
use xmpp_core::{Frame, Kind, ns};

use super::{Client, SETTLED, Servers, assert_all, bare, bodies, pause, scene, send, sessions};

#[tokio::test(start_paused = true)]
async fn unknown_session_is_rejected_immediately() {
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
async fn abandoned_transfer_ends_the_session_and_queues_its_messages() {
    let servers = Servers::new(2).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(0, "romeo", "orchard").await;
    let (juliet, id) = servers.log_in(1, "juliet", "balcony").await;
    romeo.all().await;
    romeo.message("juliet@localhost", "one").await;
    pause(50).await;
    // Simulate a requesting node that fails after receiving the whole session.
    let router = &servers.nodes[0].router;
    let to = router.cluster().next_session();
    let fetched = router
        .peers()
        .fetch_session(
            &bare("juliet"),
            &id,
            Some(juliet.h),
            to,
            Duration::from_secs(5),
        )
        .await;
    let fetched = fetched.expect("the complete session");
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
        "the session is in transit"
    );
    pause(6_000).await;
    assert_eq!(romeo.all().await, ["Unavailable juliet@localhost/balcony"]);
    let late = router
        .cluster()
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

/// The node already has 4,096 incoming transfers.
#[tokio::test(start_paused = true)]
async fn node_at_its_transfer_limit_rejects_and_the_session_stays() {
    let (servers, romeo, id, h) = scene().await;
    servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
    let router = &servers.nodes[2].router;
    let juliet = bare("juliet");
    let nobodys = SmId::new(2, 1, 77, &mut |bytes| bytes.fill(7)).encode();
    let others = join_all((0..4_096).map(|_| {
        let to = router.cluster().next_session();
        router
            .peers()
            .fetch_session(&juliet, &nobodys, Some(0), to, Duration::from_secs(2))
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
    servers.cluster.network.heal();
    // The session is unchanged, and the node is below its limit again.
    send(&romeo, 3..5).await;
    let mut juliet = servers.resume(2, "juliet", &id, h).await.expect("resumed");
    assert_all(&bodies(juliet.all().await), 5, "later");
}

/// During the outage, the node cannot check whether the account still exists.
#[tokio::test(start_paused = true)]
async fn resumption_succeeds_during_a_short_store_outage() {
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
    assert_all(&bodies(juliet.all().await), 5, "after the outage");
}

/// XEP-0198 section 6. The error is the same on every node.
#[tokio::test(start_paused = true)]
async fn too_high_h_gives_the_same_stream_error_on_every_node() {
    let mut errors = Vec::new();
    for node in [1, 2] {
        let (servers, romeo, id, h) = scene().await;
        let mut juliet = servers.authenticate(node, "juliet").await;
        juliet
            .send(&format!(
                "<resume xmlns='{}' previd='{id}' h='{}'/>",
                ns::SM,
                h + 100
            ))
            .await;
        errors.push(error_of(&mut juliet).await);
        pause(100).await;
        assert_eq!(sessions(&servers, &[0, 1, 2]), 0, "the session ends");
        send(&romeo, 3..5).await;
        let (mut juliet, _) = servers.log_in(0, "juliet", "balcony").await;
        assert_all(
            &bodies(juliet.all().await),
            5,
            "no message counts as acknowledged",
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
