//! Resources of other nodes are seen to go once, and what was missed behind a cut is made up for.

use std::time::Duration;

use cluster::NodeId;

use crate::testing::{Client, TestCluster};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const GONE: &str =
    "<presence from='romeo@example.com/orchard' to='juliet@example.com' type='unavailable'/>";

async fn told(client: &mut Client) -> String {
    client.received().await.concat()
}

fn ends(got: &[String]) -> usize {
    got.iter()
        .filter(|stanza| stanza.contains("type='unavailable'"))
        .count()
}

/// Its client is quicker on another node than the cluster in missing the node, and says nothing there: the
/// session that went with the node is in the table no more by then.
#[tokio::test(start_paused = true)]
async fn who_was_replaced_elsewhere_before_its_dead_node_was_missed_is_seen_to_go_once() {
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
            told(client).await.contains("orchard"),
            "{}",
            client.session.jid
        );
    }
    cluster.kill(1).await;
    let again = cluster.nodes[2].bind("romeo@example.com/orchard").await;
    cluster.until_missed().await;
    for client in [&mut juliet, &mut tablet, &mut nurse] {
        let got = client.received().await;
        assert_eq!(
            (got.len(), ends(&got)),
            (1, 1),
            "{}: {got:?}",
            client.session.jid
        );
    }
    // And once more as any other.
    again.send("<presence/>").await;
    cluster.settle().await;
    for client in [&mut juliet, &mut tablet] {
        assert_eq!(ends(&client.received().await), 0);
    }
    again.end().await;
    cluster.settle().await;
    assert_eq!(
        (told(&mut juliet).await, told(&mut tablet).await),
        (GONE.into(), GONE.into())
    );
    cluster.until_missed().await;
    assert_eq!(
        told(&mut juliet).await + &told(&mut tablet).await + &told(&mut nurse).await,
        ""
    );
}

/// The log says that it went, and the peer message that tells it is lost or comes much later.
#[tokio::test(start_paused = true)]
async fn whose_end_a_link_did_not_bring_is_seen_to_go_once() {
    for dies in [false, true] {
        let cluster = TestCluster::new(3).await;
        cluster.nodes[0].befriend(ROMEO, JULIET).await;
        let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
        let romeo = cluster.login(1, "romeo@example.com/orchard").await;
        let phone = cluster.login(1, "romeo@example.com/phone").await;
        cluster.settle().await;
        told(&mut juliet).await;
        cluster.network.fill(NodeId(2), NodeId(1), true);
        phone.send("<presence type='unavailable'/>").await;
        romeo.end().await;
        if dies {
            cluster.kill(1).await;
        }
        cluster.until_missed().await;
        let got = juliet.received().await;
        assert_eq!((got.len(), ends(&got)), (2, 2), "{got:?}");
        if !dies {
            cluster.network.fill(NodeId(2), NodeId(1), false);
            cluster.until_missed().await;
            assert_eq!(told(&mut juliet).await, "");
        }
    }
}

/// Whoever takes a session over tells of its end, even when both its nodes die.
#[tokio::test(start_paused = true)]
async fn a_session_that_moved_goes_with_the_node_that_has_it() {
    let cluster = TestCluster::new(5).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
    let mut nurse = cluster.login(0, "nurse@example.com/hall").await;
    let romeo = cluster.login(1, "romeo@example.com/orchard").await;
    romeo.send("<presence to='nurse@example.com/hall'/>").await;
    cluster.settle().await;
    told(&mut juliet).await;
    told(&mut nurse).await;
    let taker = &cluster.nodes[2].router.cluster;
    let to = taker.next_session();
    taker
        .take_over(&romeo.session.jid, to, romeo.session.id)
        .await
        .expect("it is there");
    cluster.kill(1).await;
    cluster.until_missed().await;
    assert_eq!(told(&mut juliet).await + &told(&mut nurse).await, "");
    cluster.kill(2).await;
    cluster.until_missed().await;
    assert_eq!(told(&mut juliet).await, GONE);
    assert_eq!(ends(&nurse.received().await), 1);
}

/// Roster and block list of a client whose node was cut off are what they are for the others.
#[tokio::test(start_paused = true)]
async fn what_was_pushed_during_a_cut_is_pushed_on_the_return() {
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
    told(&mut romeo).await;
    told(&mut idle).await;
    cluster.cut_off(&[0]);
    cluster.until_missed().await;
    told(&mut romeo).await;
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
    assert_eq!(told(&mut romeo).await, "");
    cluster.network.heal();
    tokio::time::sleep(Duration::from_secs(10)).await;
    let got = romeo.received().await;
    for push in [
        "name='Angelica'",
        "jid='tybalt@example.com' subscription='remove'",
        "jid='paris@example.com'",
    ] {
        let pushed = got
            .iter()
            .filter(|iq| iq.starts_with("<iq") && iq.contains(push))
            .count();
        assert_eq!(pushed, 1, "{push}: {got:?}");
    }
    assert_eq!(
        got.iter()
            .filter(|stanza| stanza.starts_with("<iq"))
            .count(),
        3,
        "{got:?}"
    );
    assert!(!told(&mut idle).await.contains("<iq"), "it never asked");
    // And from now on as always.
    phone
        .send(&set("<item jid='nurse@example.com' name='Nurse'/>"))
        .await;
    cluster.settle().await;
    let got = told(&mut romeo).await;
    assert_eq!(got.matches("name='Nurse'").count(), 1, "{got}");
}

/// The presence on his new node comes before the end of his old session, and the table knows only that one.
#[tokio::test(start_paused = true)]
async fn who_went_to_another_node_is_not_seen_to_go_where_the_table_is_behind() {
    let cluster = TestCluster::new(4).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(3, "juliet@example.com/balcony").await;
    let romeo = cluster.login(1, "romeo@example.com/orchard").await;
    cluster.settle().await;
    told(&mut juliet).await;
    // Hers hears only the third one, which does not lead.
    let only_hears = |others: &[u32]| {
        cluster.network.heal();
        (1..=3).for_each(|node| cluster.network.cut_one_way(NodeId(4), NodeId(node)));
        others
            .iter()
            .for_each(|node| cluster.network.cut_one_way(NodeId(*node), NodeId(4)));
    };
    only_hears(&[1, 2]);
    let again = cluster.nodes[2].bind("romeo@example.com/orchard").await;
    romeo.end().await;
    // It asks whom it sees there, and has no answer.
    let shown = tokio::spawn(async move {
        again.send("<presence><show>chat</show></presence>").await;
        again
    });
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert!(told(&mut juliet).await.contains("<show>chat"));
    only_hears(&[1]);
    tokio::time::sleep(Duration::from_millis(200)).await;
    let known = cluster.nodes[3]
        .router
        .cluster
        .find(&crate::testing::bare(ROMEO));
    assert_eq!(known[0].session.node, NodeId(2), "the table is behind");
    cluster.network.heal();
    cluster.until_missed().await;
    assert_eq!(told(&mut juliet).await, "");
    shown.await.expect("a client").end().await;
    cluster.until_missed().await;
    assert_eq!(told(&mut juliet).await, GONE);
}
