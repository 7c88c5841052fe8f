//! Unavailable presence of sessions on other nodes is delivered exactly once, and updates missed
//! during a partition are recovered.

use std::time::Duration;

use cluster::NodeId;
use meerkat_base::task::Task;

use crate::testing::{Client, TestCluster};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const UNAVAILABLE: &str =
    "<presence from='romeo@example.com/orchard' to='juliet@example.com' type='unavailable'/>";

async fn received_text(client: &mut Client) -> String {
    client.received().await.concat()
}

fn count_unavailable(received: &[String]) -> usize {
    received
        .iter()
        .filter(|stanza| stanza.contains("type='unavailable'"))
        .count()
}

/// The client binds on another node before the failure is detected, and sends no presence there. By
/// the time of detection, the lost session is no longer in the table.
#[tokio::test(start_paused = true)]
async fn session_replaced_before_failure_detection_becomes_unavailable_once() {
    let cluster = TestCluster::new(3).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
    let mut tablet = cluster.login(2, "juliet@example.com/tablet").await;
    let mut nurse = cluster.login(0, "nurse@example.com/hall").await;
    let romeo = cluster.login(1, "romeo@example.com/orchard").await;
    romeo.send("<presence to='nurse@example.com/hall'/>").await;
    cluster.settle().await;
    for client in [&mut juliet, &mut tablet, &mut nurse] {
        assert!(
            received_text(client).await.contains("orchard"),
            "{}",
            client.session.jid
        );
    }
    cluster.kill(1).await;
    let again = cluster.nodes[2].bind("romeo@example.com/orchard").await;
    cluster.until_failure_detected().await;
    for client in [&mut juliet, &mut tablet, &mut nurse] {
        let received = client.received().await;
        assert_eq!(
            (received.len(), count_unavailable(&received)),
            (1, 1),
            "{}: {received:?}",
            client.session.jid
        );
    }
    // The new session then behaves like any other.
    again.send("<presence/>").await;
    cluster.settle().await;
    for client in [&mut juliet, &mut tablet] {
        assert_eq!(count_unavailable(&client.received().await), 0);
    }
    again.end().await;
    cluster.settle().await;
    assert_eq!(
        (
            received_text(&mut juliet).await,
            received_text(&mut tablet).await
        ),
        (UNAVAILABLE.into(), UNAVAILABLE.into())
    );
    cluster.until_failure_detected().await;
    assert_eq!(
        received_text(&mut juliet).await
            + &received_text(&mut tablet).await
            + &received_text(&mut nurse).await,
        ""
    );
}

/// The log reports the session as unavailable, and the peer message with the presence is lost or
/// arrives much later.
#[tokio::test(start_paused = true)]
async fn unavailable_presence_lost_on_a_link_is_delivered_once() {
    for dies in [false, true] {
        let cluster = TestCluster::new(3).await;
        cluster.nodes[0].befriend(ROMEO, JULIET).await;
        let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
        let romeo = cluster.login(1, "romeo@example.com/orchard").await;
        let phone = cluster.login(1, "romeo@example.com/phone").await;
        cluster.settle().await;
        received_text(&mut juliet).await;
        cluster.network.fill(NodeId(2), NodeId(1), true);
        phone.send("<presence type='unavailable'/>").await;
        romeo.end().await;
        if dies {
            cluster.kill(1).await;
        }
        cluster.until_failure_detected().await;
        let received = juliet.received().await;
        assert_eq!(
            (received.len(), count_unavailable(&received)),
            (2, 2),
            "{received:?}"
        );
        if !dies {
            cluster.network.fill(NodeId(2), NodeId(1), false);
            cluster.until_failure_detected().await;
            assert_eq!(received_text(&mut juliet).await, "");
        }
    }
}

/// The session stays available when its old node fails, and becomes unavailable when its new node
/// fails too.
#[tokio::test(start_paused = true)]
async fn transferred_session_becomes_unavailable_only_when_its_new_node_fails() {
    let cluster = TestCluster::new(5).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
    let mut nurse = cluster.login(0, "nurse@example.com/hall").await;
    let romeo = cluster.login(1, "romeo@example.com/orchard").await;
    romeo.send("<presence to='nurse@example.com/hall'/>").await;
    cluster.settle().await;
    received_text(&mut juliet).await;
    received_text(&mut nurse).await;
    let successor = cluster.nodes[2].router.cluster();
    let to = successor.next_session();
    successor
        .take_over(&romeo.session.jid, to, romeo.session.id)
        .await
        .expect("the session is in the table");
    cluster.kill(1).await;
    cluster.until_failure_detected().await;
    assert_eq!(
        received_text(&mut juliet).await + &received_text(&mut nurse).await,
        ""
    );
    cluster.kill(2).await;
    cluster.until_failure_detected().await;
    assert_eq!(received_text(&mut juliet).await, UNAVAILABLE);
    assert_eq!(count_unavailable(&nurse.received().await), 1);
}

/// A client on a partitioned node ends up with the same roster and block list as the others.
#[tokio::test(start_paused = true)]
async fn pushes_missed_during_a_partition_are_sent_after_it() {
    let cluster = TestCluster::new(3).await;
    for contact in ["nurse@example.com", "tybalt@example.com", JULIET] {
        cluster.nodes[0].befriend(ROMEO, contact).await;
    }
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut idle = cluster.nodes[0].bind("romeo@example.com/idle").await;
    let phone = cluster.login(1, "romeo@example.com/phone").await;
    romeo
        .send("<iq type='get' id='b'><blocklist xmlns='urn:xmpp:blocking'/></iq>")
        .await;
    cluster.settle().await;
    received_text(&mut romeo).await;
    received_text(&mut idle).await;
    cluster.partition(&[0]);
    cluster.until_failure_detected().await;
    received_text(&mut romeo).await;
    let set = |item: &str| {
        format!("<iq type='set' id='r'><query xmlns='jabber:iq:roster'>{item}</query></iq>")
    };
    phone
        .send(&set("<item jid='nurse@example.com' name='Angelica'/>"))
        .await;
    phone
        .send(&set(
            "<item jid='tybalt@example.com' subscription='remove'/>",
        ))
        .await;
    let block = "<block xmlns='urn:xmpp:blocking'><item jid='paris@example.com'/></block>";
    phone
        .send(&format!("<iq type='set' id='p'>{block}</iq>"))
        .await;
    cluster.settle().await;
    assert_eq!(received_text(&mut romeo).await, "");
    cluster.network.heal();
    tokio::time::sleep(Duration::from_secs(10)).await;
    let received = romeo.received().await;
    for push in [
        "name='Angelica'",
        "jid='tybalt@example.com' subscription='remove'",
        "jid='paris@example.com'",
    ] {
        let pushed = received
            .iter()
            .filter(|iq| iq.starts_with("<iq") && iq.contains(push))
            .count();
        assert_eq!(pushed, 1, "{push}: {received:?}");
    }
    assert_eq!(
        received
            .iter()
            .filter(|stanza| stanza.starts_with("<iq"))
            .count(),
        3,
        "{received:?}"
    );
    assert!(
        !received_text(&mut idle).await.contains("<iq"),
        "the client never requested the lists"
    );
    // Later pushes work as usual.
    phone
        .send(&set("<item jid='nurse@example.com' name='Nurse'/>"))
        .await;
    cluster.settle().await;
    let received = received_text(&mut romeo).await;
    assert_eq!(received.matches("name='Nurse'").count(), 1, "{received}");
}

/// Presence from the new node arrives before the old session's unavailable presence, while the
/// table lists only the old session.
#[tokio::test(start_paused = true)]
async fn client_that_changed_nodes_stays_available_despite_a_stale_table() {
    let cluster = TestCluster::new(4).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(3, "juliet@example.com/balcony").await;
    let romeo = cluster.login(1, "romeo@example.com/orchard").await;
    cluster.settle().await;
    received_text(&mut juliet).await;
    // Juliet's node receives only from the third node, which is not the leader.
    let isolate_except = |others: &[u32]| {
        cluster.network.heal();
        (1..=3).for_each(|node| cluster.network.cut_one_way(NodeId(4), NodeId(node)));
        others
            .iter()
            .for_each(|node| cluster.network.cut_one_way(NodeId(*node), NodeId(4)));
    };
    isolate_except(&[1, 2]);
    let again = cluster.nodes[2].bind("romeo@example.com/orchard").await;
    romeo.end().await;
    // Spawned, because the presence probe to Juliet's node gets no reply.
    let visible = Task::isolated("test").spawn(async move {
        again.send("<presence><show>chat</show></presence>").await;
        again
    });
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert!(received_text(&mut juliet).await.contains("<show>chat"));
    isolate_except(&[1]);
    tokio::time::sleep(Duration::from_millis(200)).await;
    let known = cluster.nodes[3]
        .router
        .cluster()
        .find(&crate::testing::bare(ROMEO));
    assert_eq!(known[0].session.node, NodeId(2), "the table is stale");
    cluster.network.heal();
    cluster.until_failure_detected().await;
    assert_eq!(received_text(&mut juliet).await, "");
    visible.await.expect("a client").end().await;
    cluster.until_failure_detected().await;
    assert_eq!(received_text(&mut juliet).await, UNAVAILABLE);
}
