//! Two and three nodes over one store: what clients of different nodes notice of it, which is nothing.

mod invariants;
mod missed_pushes;
mod node_down;
mod remote_presence;
mod stale_table;
mod unsaved;
mod upgrade;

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
    let got = juliet.received().await;
    assert_eq!(got.len(), 1, "{got:?}");
    assert!(
        got[0].contains("<body>hi</body>") && got[0].contains("stanza-id"),
        "{got:?}"
    );
    assert!(nurse.received().await.concat().contains("<received"));
    assert!(tablet.received().await.concat().contains("<sent"));
    assert!(romeo.received().await.is_empty());
}

#[tokio::test(start_paused = true)]
async fn presence_is_shown_across_nodes_and_taken_back() {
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
    // A client that comes later sees who is there.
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
async fn an_iq_is_answered_by_the_other_nodes_client_and_never_left_alone() {
    let cluster = TestCluster::new(2).await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let ask = "<iq to='juliet@example.com/balcony' type='get' id='v'><query xmlns='jabber:iq:version'/></iq>";
    romeo.send(ask).await;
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
    // The session is gone, but its node does not know yet.
    cluster.nodes[1].router.sessions.remove(juliet.session.id);
    romeo.send(ask).await;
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
async fn what_waits_is_given_on_whatever_node_and_nobody_is_left_waiting() {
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
    let got = juliet.received().await.concat();
    assert!(got.contains("early") && got.contains("<delay"), "{got}");
}

#[tokio::test(start_paused = true)]
async fn a_change_of_a_roster_or_a_block_list_is_known_on_the_other_node_when_it_is_answered() {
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
async fn an_operator_is_told_what_another_node_knows_of_its_sessions_and_that_one_does_not_answer()
{
    let cluster = TestCluster::new(2).await;
    let _juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let router = &cluster.nodes[0].router;
    let entries = router.sessions_elsewhere();
    assert_eq!(
        entries.iter().map(|e| e.jid.as_str()).collect::<Vec<_>>(),
        ["juliet@example.com/balcony"]
    );
    let there = entries[0].session;
    let ended = SessionId {
        number: there.number + 1000,
        ..there
    };
    let mut describing = RemoteDetails::default();
    router
        .describe_elsewhere(&[there, ended], &mut describing)
        .await;
    assert!(matches!(describing.of(there), Described::Known(known) if known.priority == Some(0)));
    assert!(matches!(describing.of(ended), Described::Gone));
    let takes = Readiness {
        drain: Drain::No,
        hears_leader: true,
    };
    assert_eq!(
        router.readiness_of_peers().await,
        [(there.node, Some(takes))]
    );

    cluster.cut_off(&[0]);
    let asked = tokio::time::Instant::now();
    router.describe_elsewhere(&[there], &mut describing).await;
    assert!(matches!(describing.of(there), Described::Silent));
    router.describe_elsewhere(&[there], &mut describing).await;
    assert!(
        asked.elapsed() < Duration::from_secs(3),
        "it is waited for once"
    );
}

/// The log has told it so, and not yet of its return: its own table has the other node alone.
#[tokio::test(start_paused = true)]
async fn a_node_of_two_that_was_declared_down_goes_on_sending_to_the_other() {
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
