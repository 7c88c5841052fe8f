//! Presence that a link delays must not outlast its session (delivery: one-server).

use std::time::Duration;

use cluster::NodeId;
use xmpp_core::{Type, ns};

use super::{Client, SETTLED, Servers, pause};

const ROMEO: usize = 2;

/// Returns Romeo, and Juliet's session on `node`. Her previous session's last presence is still on
/// the cut link to his node.
async fn scene(node: usize) -> (Servers, Client, Client) {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let (romeo, _) = servers.log_in(ROMEO, "romeo", "orchard").await;
    let (old, _) = servers.log_in(1, "juliet", "balcony").await;
    servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
    old.send("<presence><status>old</status></presence>").await;
    pause(10).await;
    // The old node learns of its session's end together with the successor's presence, so it sends
    // no unavailable presence.
    servers.cluster.disks[1].set_flush_delay(Duration::from_millis(400));
    let (new, _) = servers.log_in(node, "juliet", "balcony").await;
    new.send("<presence><status>new</status></presence>").await;
    pause(10).await;
    (servers, romeo, new)
}

/// Returns Juliet's status as Romeo last received it, or `None` if she is unavailable.
async fn last_status(romeo: &mut Client) -> Option<String> {
    pause(SETTLED).await;
    let mut last = Some("no news".to_owned());
    while let Some(stanza) = romeo.stanza().await {
        if stanza.from.as_ref().and_then(|from| from.local()) == Some("juliet") {
            let status = stanza.payload.text_of("status", ns::CLIENT);
            last = (stanza.type_ == Type::None).then(|| status.unwrap_or_default());
        }
    }
    last
}

#[tokio::test(start_paused = true)]
async fn successor_on_any_node_has_the_last_word() {
    for node in [0, ROMEO] {
        let (servers, mut romeo, juliet) = scene(node).await;
        pause(1_000).await;
        servers.cluster.network.heal();
        let status = last_status(&mut romeo).await;
        assert_eq!(status.as_deref(), Some("new"), "on node {node}");
        juliet.send("</stream:stream>").await;
        assert_eq!(last_status(&mut romeo).await, None, "on node {node}");
    }
}

#[tokio::test(start_paused = true)]
async fn successor_has_the_last_word_after_it_has_moved_to_the_same_node() {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(ROMEO, "romeo", "orchard").await;
    let (old, _) = servers.log_in(1, "juliet", "balcony").await;
    servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
    old.send("<presence><status>old</status></presence></stream:stream>")
        .await;
    pause(10).await;
    let (mut new, id) = servers.log_in(0, "juliet", "balcony").await;
    new.send("<presence><status>new</status></presence>").await;
    new.all().await;
    let _resumed = servers
        .resume(1, "juliet", &id, new.h)
        .await
        .expect("resumed");
    pause(1_500).await;
    servers.cluster.network.heal();
    assert_eq!(last_status(&mut romeo).await.as_deref(), Some("new"));
}

#[tokio::test(start_paused = true)]
async fn contact_stays_offline_if_its_successor_has_ended_too() {
    for node in [0, ROMEO] {
        let (servers, mut romeo, juliet) = scene(node).await;
        pause(500).await;
        juliet.send("</stream:stream>").await;
        pause(2_200).await;
        servers.cluster.network.heal();
        assert_eq!(last_status(&mut romeo).await, None, "on node {node}");
    }
}

/// Romeo's node checks Juliet's JID two seconds after her logout, against a table that lags.
#[tokio::test(start_paused = true)]
async fn check_of_an_ended_session_spares_its_successor() {
    let servers = Servers::new(3).await;
    servers.befriend().await;
    let (mut romeo, _) = servers.log_in(ROMEO, "romeo", "orchard").await;
    let (old, _) = servers.log_in(1, "juliet", "balcony").await;
    servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
    old.send("</stream:stream>").await;
    pause(1_500).await;
    servers.cluster.network.heal();
    servers.cluster.disks[ROMEO].set_flush_delay(Duration::from_millis(900));
    let (new, _) = servers.log_in(1, "juliet", "balcony").await;
    new.send("<presence><status>new</status></presence>").await;
    assert_eq!(last_status(&mut romeo).await.as_deref(), Some("new"));
}
