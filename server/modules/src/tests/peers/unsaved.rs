//! Messages that are delivered without being saved, to sessions that end without acknowledging them
//! (delivery: session-end). No message is lost silently, no session receives one twice, and no
//! sender gets a spurious error.

use meerkat_router::Save;
use meerkat_router::session::End;

use crate::testing::{Client, TestCluster};

const BALCONY: &str = "juliet@example.com/balcony";
const NO_STORE: &str = "<no-store xmlns='urn:xmpp:hints'/>";

async fn cluster(save: Save) -> TestCluster {
    TestCluster::configured(2, save, |_| {}).await
}

async fn send_message(romeo: &Client, to: &str, more: &str) {
    romeo
        .send(&format!(
            "<message to='{to}' type='chat' id='1'><body>o speak</body>{more}</message>"
        ))
        .await;
}

async fn count_received(client: &mut Client) -> usize {
    client
        .received()
        .await
        .concat()
        .matches("<body>o speak")
        .count()
}

/// The session has ended on its node, but is still in the session table.
#[tokio::test(start_paused = true)]
async fn message_for_an_ending_session_is_stored_offline() {
    for (to, priority) in [(BALCONY, 0), (BALCONY, -1), ("juliet@example.com", 0)] {
        let cluster = cluster(Save::UnlessDelivered).await;
        let romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let juliet = cluster.login(1, BALCONY).await;
        juliet
            .send(&format!(
                "<presence><priority>{priority}</priority></presence>"
            ))
            .await;
        cluster.settle().await;
        juliet.session.end(End::Lost);
        send_message(&romeo, to, "").await;
        cluster.settle().await;
        juliet.end().await;
        let mut juliet = cluster.nodes[0].bind(BALCONY).await;
        juliet.send("<presence/>").await;
        cluster.settle().await;
        assert_eq!(count_received(&mut juliet).await, 1, "{to} {priority}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_store_message_for_an_ending_session_is_bounced() {
    let cluster = cluster(Save::Always).await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let juliet = cluster.login(1, BALCONY).await;
    juliet.session.end(End::Lost);
    send_message(&romeo, BALCONY, NO_STORE).await;
    cluster.settle().await;
    assert!(
        romeo
            .received()
            .await
            .concat()
            .contains("<service-unavailable")
    );
}

/// The remaining session receives the backlog when the other ends, and recognizes earlier messages
/// by their IDs.
#[tokio::test(start_paused = true)]
async fn message_acknowledged_on_another_node_is_not_redelivered() {
    for (first, carbons) in [(0, false), (1, false), (0, true), (1, true)] {
        let cluster = cluster(Save::UnlessDelivered).await;
        let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let phone = cluster.login(first, "juliet@example.com/phone").await;
        let mut laptop = cluster.login(1 - first, BALCONY).await;
        if carbons {
            laptop
                .send("<iq type='set' id='c'><enable xmlns='urn:xmpp:carbons:2'/></iq>")
                .await;
            laptop.received().await;
        }
        let to = if carbons {
            "juliet@example.com/phone"
        } else {
            "juliet@example.com"
        };
        send_message(&romeo, to, "").await;
        cluster.settle().await;
        assert_eq!(count_received(&mut laptop).await, 1);
        phone.end().await;
        cluster.settle().await;
        assert_eq!(count_received(&mut laptop).await, 0, "{first} {carbons}");
        assert_eq!(cluster.store.count_messages(), 0);
        assert!(romeo.received().await.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn message_is_not_bounced_if_a_session_on_another_node_received_it() {
    for first in [0, 1] {
        let cluster = cluster(Save::Always).await;
        let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let phone = cluster.login(first, "juliet@example.com/phone").await;
        let mut laptop = cluster.login(1 - first, BALCONY).await;
        send_message(&romeo, "juliet@example.com", NO_STORE).await;
        cluster.settle().await;
        assert_eq!(count_received(&mut laptop).await, 1);
        phone.end().await;
        cluster.settle().await;
        assert!(romeo.received().await.is_empty(), "{first}");
    }
}
