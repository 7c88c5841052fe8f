//! Tests of several nodes that share one store. Clients must not notice that they are on different
//! nodes.

mod account_cache;
mod cache_leases;
mod invariants;
mod long_backlog;
mod missed_pushes;
mod node_down;
mod remote_presence;
mod stale_table;
mod unsaved;

use std::time::Duration;

use cluster::{Cluster, Command, NodeId, SessionId};
use meerkat_router::peers::*;

use crate::testing::TestCluster;

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";

#[tokio::test(start_paused = true)]
async fn a_message_reaches_the_other_node_and_carbons_go_to_both_sides() {
    let cluster = TestCluster::new(2).await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut tablet = cluster.login(1, "romeo@example.com/tablet").await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let mut nurse = cluster.login(0, "juliet@example.com/nurse").await;
    tablet
        .send("<iq type='set' id='e'><enable xmlns='urn:xmpp:carbons:2'/></iq>")
        .await;
    nurse
        .send("<iq type='set' id='e'><enable xmlns='urn:xmpp:carbons:2'/></iq>")
        .await;
    cluster.settle().await;
    for client in [&mut romeo, &mut tablet, &mut juliet, &mut nurse] {
        client.received().await;
    }
    romeo
        .send(
            "<message to='juliet@example.com/balcony' type='chat' id='1'><body>hi</body></message>",
        )
        .await;
    cluster.settle().await;
    let received = juliet.received().await;
    assert_eq!(received.len(), 1, "{received:?}");
    assert!(
        received[0].contains("<body>hi</body>") && received[0].contains("stanza-id"),
        "{received:?}"
    );
    assert!(nurse.received().await.concat().contains("<received"));
    assert!(tablet.received().await.concat().contains("<sent"));
    assert!(romeo.received().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn available_and_unavailable_presence_cross_nodes() {
    let cluster = TestCluster::new(2).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let juliet = cluster.nodes[1].login("juliet@example.com/balcony").await;
    cluster.settle().await;
    let seen = romeo.received().await;
    assert_eq!(
        seen,
        ["<presence from='juliet@example.com/balcony' to='romeo@example.com'/>"]
    );
    juliet.send("<presence><show>away</show></presence>").await;
    cluster.settle().await;
    assert!(romeo.received().await.concat().contains("away"));
    // A client that connects later receives the current presence.
    let mut phone = cluster.nodes[0].bind("romeo@example.com/phone").await;
    phone.send("<presence/>").await;
    cluster.settle().await;
    assert!(
        phone
            .received()
            .await
            .concat()
            .contains("juliet@example.com/balcony")
    );
    juliet.end().await;
    cluster.settle().await;
    assert!(
        romeo
            .received()
            .await
            .concat()
            .contains("type='unavailable'")
    );
}

#[tokio::test(start_paused = true)]
async fn iq_to_another_node_is_always_answered() {
    let cluster = TestCluster::new(2).await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let query = "<iq to='juliet@example.com/balcony' type='get' id='v'><query xmlns='jabber:iq:version'/></iq>";
    romeo.send(query).await;
    cluster.settle().await;
    assert!(
        juliet
            .received()
            .await
            .concat()
            .contains("jabber:iq:version")
    );
    juliet
        .send("<iq to='romeo@example.com/orchard' type='result' id='v'/>")
        .await;
    cluster.settle().await;
    assert!(romeo.received().await.concat().contains("type='result'"));
    // The session has ended, but is still in the session table.
    cluster.nodes[1]
        .router
        .local_sessions()
        .remove(juliet.session.id);
    romeo.send(query).await;
    cluster.settle().await;
    assert!(
        romeo
            .received()
            .await
            .concat()
            .contains("service-unavailable")
    );
}

#[tokio::test(start_paused = true)]
async fn offline_messages_are_delivered_on_any_node() {
    let cluster = TestCluster::new(2).await;
    cluster.nodes[0].account(JULIET).await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    romeo
        .send("<message to='juliet@example.com' type='chat'><body>early</body></message>")
        .await;
    cluster.settle().await;
    let mut juliet = cluster.nodes[1].bind("juliet@example.com/balcony").await;
    juliet.send("<presence/>").await;
    cluster.settle().await;
    let received = juliet.received().await.concat();
    assert!(
        received.contains("early") && received.contains("<delay"),
        "{received}"
    );
}

#[tokio::test(start_paused = true)]
async fn roster_and_block_list_changes_apply_on_all_nodes_before_the_reply() {
    let cluster = TestCluster::new(2).await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut tablet = cluster.login(1, "romeo@example.com/tablet").await;
    let juliet = cluster.login(1, "juliet@example.com/balcony").await;
    romeo.send("<iq type='set' id='r'><query xmlns='jabber:iq:roster'><item jid='juliet@example.com'/></query></iq>").await;
    cluster.settle().await;
    assert!(tablet.received().await.concat().contains("id='push'"));
    romeo.send("<iq type='set' id='b'><block xmlns='urn:xmpp:blocking'><item jid='juliet@example.com'/></block></iq>").await;
    romeo.received().await;
    juliet
        .send("<message to='romeo@example.com' type='chat'><body>no</body></message>")
        .await;
    cluster.settle().await;
    assert!(!tablet.received().await.concat().contains("<body>no"));
    assert!(!romeo.received().await.concat().contains("<body>no"));
}

#[tokio::test(start_paused = true)]
async fn operator_gets_remote_session_details_or_learns_that_the_node_is_unresponsive() {
    let cluster = TestCluster::new(2).await;
    let _juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let router = &cluster.nodes[0].router;
    let entries = router.peers().sessions_elsewhere();
    assert_eq!(
        entries.iter().map(|e| e.jid.as_str()).collect::<Vec<_>>(),
        ["juliet@example.com/balcony"]
    );
    let remote_session = entries[0].session;
    let ended = SessionId {
        number: remote_session.number + 1000,
        ..remote_session
    };
    let mut describing = RemoteDetails::default();
    router
        .peers()
        .describe_elsewhere(&[remote_session, ended], &mut describing)
        .await;
    assert!(
        matches!(describing.of(remote_session), DetailsLookup::Known(known) if known.priority == Some(0)
        )
    );
    assert!(matches!(describing.of(ended), DetailsLookup::Gone));
    let takes = Readiness {
        drain: Drain::No,
        hears_leader: true,
    };
    assert_eq!(
        router.peers().readiness_of_others().await,
        [(remote_session.node, Some(takes))]
    );

    cluster.partition(&[0]);
    let started = tokio::time::Instant::now();
    router
        .peers()
        .describe_elsewhere(&[remote_session], &mut describing)
        .await;
    assert!(matches!(
        describing.of(remote_session),
        DetailsLookup::NoReply
    ));
    router
        .peers()
        .describe_elsewhere(&[remote_session], &mut describing)
        .await;
    assert!(
        started.elapsed() < Duration::from_secs(3),
        "an unresponsive node is queried only once"
    );
}

/// The node has applied its own failure from the log, but not yet its return, so its table lists
/// only the other node.
#[tokio::test(start_paused = true)]
async fn node_declared_down_keeps_sending_to_its_only_peer() {
    let cluster = TestCluster::new(2).await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let (node, boot) = cluster.members[0].this_node();
    cluster.members[0]
        .table()
        .apply(Command::NodeDown { node, boot });
    assert_eq!(*cluster.members[0].nodes(), [NodeId(2)]);
    romeo
        .send("<message to='juliet@example.com/balcony' type='chat'><body>hi</body></message>")
        .await;
    cluster.settle().await;
    assert!(juliet.received().await.concat().contains("<body>hi</body>"));
}
