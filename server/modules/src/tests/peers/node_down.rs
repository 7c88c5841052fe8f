//! The effects on clients when nodes fail or are partitioned, are declared down, and return.

use std::assert_matches;

use cluster::{Entry, Events, LostSession, NodeId, Presence, SessionId};
use meerkat_router::peers::Departure;
use meerkat_router::session::{End, Session};
use meerkat_storage::{NewMessage, Owner, Store, Subscription};
use xmpp_core::Jid;

use crate::testing::{Client, TestCluster, TestServer};

const ROMEO: &str = "romeo@example.com";
const JULIET: &str = "juliet@example.com";
const UNAVAILABLE: &str =
    "<presence from='romeo@example.com/orchard' to='juliet@example.com' type='unavailable'/>";

async fn received_text(client: &mut Client) -> String {
    client.received().await.concat()
}

fn message(to: &str, body: &str) -> String {
    format!("<message to='{to}' type='chat'><body>{body}</body></message>")
}

#[tokio::test(start_paused = true)]
async fn node_failure_sends_unavailable_once_to_contacts_and_directed_recipients() {
    let cluster = TestCluster::new(3).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let mut tablet = cluster.login(2, "juliet@example.com/tablet").await;
    let mut nurse = cluster.login(1, "nurse@example.com/hall").await;
    let mut paris = cluster.login(2, "paris@example.com/street").await;
    let mut own = cluster.login(2, "romeo@example.com/phone").await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    cluster.nodes[0].bind("romeo@example.com/silent").await;
    romeo.send("<presence to='nurse@example.com/hall'/>").await;
    romeo
        .send("<presence to='juliet@example.com/balcony'/>")
        .await;
    cluster.settle().await;
    for client in [&mut juliet, &mut tablet, &mut nurse, &mut own] {
        assert!(
            received_text(client).await.contains("orchard"),
            "{}",
            client.session.jid
        );
    }
    received_text(&mut paris).await;
    cluster.kill(0).await;
    cluster.until_failure_detected().await;
    for client in [&mut juliet, &mut tablet, &mut nurse, &mut own] {
        let received = received_text(client).await;
        assert_eq!(
            received.matches("type='unavailable'").count(),
            1,
            "{}: {received}",
            client.session.jid
        );
        assert!(
            received.contains("romeo@example.com/orchard") && !received.contains("silent"),
            "{received}"
        );
    }
    assert_eq!(received_text(&mut paris).await, "");
    for node in [1, 2] {
        let entries = cluster.nodes[node]
            .router
            .cluster()
            .find(&crate::testing::bare(ROMEO));
        assert!(
            entries.iter().all(|entry| entry.session.node.0 != 1),
            "{entries:?}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn node_failure_sends_no_presence_to_blocked_contacts() {
    let cluster = TestCluster::new(3).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    romeo.send("<iq type='set' id='b'><block xmlns='urn:xmpp:blocking'><item jid='juliet@example.com'/></block></iq>").await;
    cluster.settle().await;
    received_text(&mut juliet).await;
    cluster.kill(0).await;
    cluster.until_failure_detected().await;
    assert_eq!(received_text(&mut juliet).await, "");
}

#[tokio::test(start_paused = true)]
async fn requests_to_a_dead_node_are_answered_once() {
    let cluster = TestCluster::new(3).await;
    let mut romeo = cluster.login(1, "romeo@example.com/orchard").await;
    let _juliet = cluster.login(0, "juliet@example.com/balcony").await;
    let query = |id: &str| {
        format!(
            "<iq to='juliet@example.com/balcony' type='get' id='{id}'><query xmlns='jabber:iq:version'/></iq>"
        )
    };
    romeo.send(&query("arrived")).await;
    cluster.settle().await;
    cluster.kill(0).await;
    // This request never arrives.
    romeo.send(&query("lost")).await;
    cluster.until_failure_detected().await;
    let received = received_text(&mut romeo).await;
    for id in ["arrived", "lost"] {
        assert_eq!(
            received.matches(&format!("id='{id}'")).count(),
            1,
            "{received}"
        );
    }
    assert_eq!(
        received.matches("service-unavailable").count(),
        2,
        "{received}"
    );
    // The session is no longer in the table.
    romeo.send(&query("late")).await;
    assert!(
        received_text(&mut romeo)
            .await
            .contains("service-unavailable")
    );
}

#[tokio::test(start_paused = true)]
async fn node_failure_redelivers_unacknowledged_and_unannounced_messages() {
    let cluster = TestCluster::new(3).await;
    // The phone is the first eligible session, and the balcony the second.
    let _phone = cluster.login(0, "juliet@example.com/phone").await;
    let mut balcony = cluster.login(1, "juliet@example.com/balcony").await;
    let romeo = cluster.login(2, "romeo@example.com/orchard").await;
    let paris = cluster.login(0, "paris@example.com/street").await;
    romeo
        .send(&message("juliet@example.com/phone", "one"))
        .await;
    cluster.settle().await;
    assert_eq!(received_text(&mut balcony).await, "");
    // The message "three" is saved, but its peer message is not delivered.
    cluster.network.cut_one_way(NodeId(1), NodeId(2));
    romeo
        .send(&message("juliet@example.com/phone", "two"))
        .await;
    romeo.session.inbound.until_empty().await;
    paris
        .send(&message("juliet@example.com/balcony", "three"))
        .await;
    cluster.settle().await;
    cluster.kill(0).await;
    cluster.network.heal();
    cluster.until_failure_detected().await;
    let mut received = balcony.received().await;
    received.retain(|stanza| stanza.starts_with("<message"));
    let bodies = ["one", "two", "three"];
    assert_eq!(received.len(), 3, "{received:?}");
    assert!(
        received
            .iter()
            .zip(bodies)
            .all(|(stanza, body)| stanza.contains(&format!("<body>{body}"))),
        "{received:?}"
    );
}

#[tokio::test(start_paused = true)]
async fn restarted_node_loses_its_sessions_and_accepts_new_logins() {
    let mut cluster = TestCluster::new(3).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let _romeo = cluster.login(0, "romeo@example.com/orchard").await;
    cluster.settle().await;
    received_text(&mut juliet).await;
    // Restart before the failure is detected.
    cluster.kill(0).await;
    cluster.restart(0).await;
    cluster.until_failure_detected().await;
    assert_eq!(received_text(&mut juliet).await, UNAVAILABLE);
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let received = received_text(&mut juliet).await;
    assert!(
        received.contains("orchard") && !received.contains("unavailable"),
        "{received}"
    );
    juliet.send(&message("romeo@example.com", "welcome")).await;
    cluster.settle().await;
    assert!(received_text(&mut romeo).await.contains("welcome"));
}

#[tokio::test(start_paused = true)]
async fn partitioned_node_returns_with_its_sessions_and_both_sides_resync() {
    let cluster = TestCluster::new(3).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    cluster.nodes[0].befriend(ROMEO, "nurse@example.com").await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let nurse = cluster.login(1, "nurse@example.com/hall").await;
    let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
    romeo
        .send("<presence to='juliet@example.com/balcony'/>")
        .await;
    cluster.settle().await;
    received_text(&mut juliet).await;
    received_text(&mut romeo).await;
    cluster.partition(&[0]);
    cluster.until_failure_detected().await;
    assert_eq!(
        received_text(&mut juliet)
            .await
            .matches("unavailable")
            .count(),
        1
    );
    // Both sides continue. Presence from the partitioned node has an outdated boot.
    romeo.send("<presence><show>away</show></presence>").await;
    romeo
        .send(&message("juliet@example.com", "from behind"))
        .await;
    juliet
        .send(&message("romeo@example.com", "are you there"))
        .await;
    juliet.send("<presence><show>dnd</show></presence>").await;
    nurse.end().await;
    tokio::time::sleep(std::time::Duration::from_secs(2)).await;
    let early = juliet.received().await;
    let is_from_romeo = |stanza: &&String| stanza.contains("from='romeo@");
    let from_romeo = Vec::from_iter(early.iter().filter(is_from_romeo));
    assert_matches!(from_romeo[..], [message] if message.contains("from behind"),
        "{early:?}"
    );
    cluster.network.heal();
    tokio::time::sleep(std::time::Duration::from_secs(10)).await;
    let received = received_text(&mut juliet).await;
    assert_eq!(received.matches("<presence").count(), 1, "{received}");
    assert!(
        received.contains("away")
            && !received.contains("from behind")
            && !received.contains("unavailable"),
        "{received}"
    );
    let received = received_text(&mut romeo).await;
    assert!(
        received.contains("are you there") && received.contains("dnd"),
        "{received}"
    );
    assert_eq!(
        received.matches(
            "<presence from='nurse@example.com/hall' to='romeo@example.com' type='unavailable'/>"
        )
        .count(),
        1,
        "{received}"
    );
    assert_eq!(received.matches("unavailable").count(), 1, "{received}");
}

#[tokio::test(start_paused = true)]
async fn session_bound_during_a_partition_replaces_the_partitioned_one() {
    let cluster = TestCluster::new(3).await;
    cluster.nodes[0].befriend(ROMEO, JULIET).await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let lagging = cluster.login(0, "romeo@example.com/orchard").await;
    cluster.settle().await;
    received_text(&mut juliet).await;
    cluster.partition(&[0]);
    cluster.until_failure_detected().await;
    let mut romeo = cluster.login(2, "romeo@example.com/orchard").await;
    cluster.settle().await;
    let received = juliet.received().await;
    assert_eq!(received.len(), 2, "{received:?}");
    assert!(
        received[0] == UNAVAILABLE && !received[1].contains("unavailable"),
        "{received:?}"
    );
    cluster.network.heal();
    tokio::time::sleep(std::time::Duration::from_secs(10)).await;
    assert_eq!(lagging.session.ended(), Some(End::Replaced));
    lagging.end().await;
    cluster.settle().await;
    assert_eq!(
        received_text(&mut juliet).await,
        "",
        "the new session stays available"
    );
    juliet
        .send(&message("romeo@example.com/orchard", "you"))
        .await;
    cluster.settle().await;
    assert!(received_text(&mut romeo).await.contains("you"));
}

#[tokio::test(start_paused = true)]
async fn contacts_that_log_in_simultaneously_see_each_other() {
    for seed in 0..20 {
        let cluster = TestCluster::new(2).await;
        cluster.nodes[0].befriend(ROMEO, JULIET).await;
        let mut romeo = cluster.nodes[0].bind("romeo@example.com/orchard").await;
        let mut juliet = cluster.nodes[1].bind("juliet@example.com/balcony").await;
        let late = std::time::Duration::from_micros(seed * 150);
        tokio::join!(romeo.send("<presence/>"), async {
            tokio::time::sleep(late).await;
            juliet.send("<presence/>").await
        });
        cluster.settle().await;
        assert!(
            received_text(&mut romeo)
                .await
                .contains("juliet@example.com/balcony"),
            "{seed}"
        );
        assert!(
            received_text(&mut juliet)
                .await
                .contains("romeo@example.com/orchard"),
            "{seed}"
        );
    }
}

/// The work yields between batches, so that other tasks are not blocked.
#[tokio::test(start_paused = true)]
async fn failure_of_a_node_with_many_sessions_is_handled_in_batches() {
    const SESSIONS: usize = 2_000;
    const VIEWERS: usize = 10;
    let server = TestServer::new().await;
    let mut viewers = Vec::new();
    for viewer in 0..VIEWERS {
        viewers.push(
            server
                .login(&format!("viewer{viewer}@example.com/hall"))
                .await,
        );
    }
    let mut lost = Vec::with_capacity(SESSIONS);
    for number in 0..SESSIONS {
        let account = format!("dead{number}@example.com");
        server
            .put_item(
                &account,
                &format!("viewer{}@example.com", number % VIEWERS),
                Subscription::From,
            )
            .await;
        let session = SessionId {
            node: NodeId(2),
            number: number as u64,
        };
        let jid = Jid::parse(&format!("{account}/r")).expect("an address");
        let entry = Entry {
            jid,
            session,
            presence: Presence::Willing,
            willing_since: cluster::Since::new(1),
        };
        server
            .router
            .peers()
            .record_available_on(&entry.jid, NodeId(2));
        lost.push(LostSession {
            entry,
            next_willing: None,
        });
    }
    let ends = server.router.peers().begin_node_down(NodeId(2), &lost);
    server
        .router
        .peers()
        .handle_node_down(NodeId(2), Departure::Crash, lost.clone(), ends)
        .await;
    // A repeated failure event sends no duplicate presence.
    let ends = server.router.peers().begin_node_down(NodeId(2), &lost);
    server
        .router
        .peers()
        .handle_node_down(NodeId(2), Departure::Crash, lost, ends)
        .await;
    for viewer in &mut viewers {
        assert_eq!(viewer.received().await.len(), SESSIONS / VIEWERS);
    }
}

#[tokio::test(start_paused = true)]
async fn stanzas_for_a_full_link_are_delivered_after_it_drains_or_its_node_fails() {
    for dies in [false, true] {
        let cluster = TestCluster::new(3).await;
        cluster.nodes[0].befriend(ROMEO, JULIET).await;
        let mut phone = cluster.login(2, "juliet@example.com/phone").await;
        phone.send("<presence type='unavailable'/>").await;
        let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
        let mut tablet = cluster.login(1, "romeo@example.com/tablet").await;
        let mut romeo = cluster.login(0, "romeo@example.com/orchard").await;
        cluster.settle().await;
        for client in [&mut juliet, &mut tablet, &mut romeo, &mut phone] {
            received_text(client).await;
        }
        cluster.network.fill(NodeId(1), NodeId(2), true);
        romeo.send(&message("juliet@example.com", "one")).await;
        romeo.send("<presence><show>away</show></presence>").await;
        romeo.send("<presence><show>dnd</show></presence>").await;
        romeo.send("<iq to='juliet@example.com/balcony' type='get' id='v'><query xmlns='jabber:iq:version'/></iq>").await;
        romeo.send("<iq type='set' id='r'><query xmlns='jabber:iq:roster'><item jid='nurse@example.com'/></query></iq>").await;
        romeo.send(&message("juliet@example.com", "two")).await;
        cluster.settle().await;
        assert!(
            received_text(&mut romeo)
                .await
                .contains("service-unavailable")
        );
        assert_eq!(
            received_text(&mut juliet).await + &received_text(&mut tablet).await,
            ""
        );
        if dies {
            phone.send("<presence/>").await;
            cluster.settle().await;
            cluster.kill(1).await;
            cluster.until_failure_detected().await;
            let received = received_text(&mut phone).await;
            assert!(
                received.contains("one") && received.contains("two"),
                "{received}"
            );
            continue;
        }
        cluster.network.fill(NodeId(1), NodeId(2), false);
        cluster.settle().await;
        let received = received_text(&mut juliet).await;
        assert!(
            received.contains("dnd") && !received.contains("away"),
            "only the newest presence: {received}"
        );
        let bodies = received.find("<body>one").zip(received.find("<body>two"));
        assert!(bodies.is_some_and(|(one, two)| one < two), "{received}");
        assert_eq!(received.matches("<body>").count(), 2, "{received}");
        assert!(
            received_text(&mut tablet)
                .await
                .contains("nurse@example.com")
        );
        romeo.send(&message("juliet@example.com", "three")).await;
        cluster.settle().await;
        assert!(
            received_text(&mut juliet).await.contains("three"),
            "the retry queue is drained"
        );
    }
}

/// A peer message delayed by a partition arrives long after its message was delivered from the
/// store.
#[tokio::test(start_paused = true)]
async fn long_delayed_peer_message_is_not_delivered_twice() {
    let cluster = TestCluster::new(2).await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(1, "juliet@example.com/balcony").await;
    let message = |n: usize| {
        format!("<message to='juliet@example.com' type='chat'><body>{n}</body></message>")
    };
    let nurse = cluster.login(1, "nurse@example.com/kitchen").await;
    let from = NodeId(1);
    let to = NodeId(2);
    cluster.network.cut_one_way(from, to);
    romeo.send(&message(0)).await;
    cluster.settle().await;
    // Deliver the message from the store, as when the sender's node is declared down.
    cluster.nodes[1].router.deliver_backlog(&juliet.session);
    cluster.settle().await;
    assert!(juliet.received().await.concat().contains("<body>0</body>"));
    for n in 1..=1_100 {
        nurse.send(&message(n)).await;
        if n % 100 == 0 {
            juliet.received().await;
        }
    }
    cluster.network.heal();
    cluster.settle().await;
    assert!(
        !juliet.received().await.concat().contains("<body>0</body>"),
        "the session received the message twice"
    );
}

/// Saves a message for Juliet that only a check of the backlogs can find.
async fn save_unannounced(cluster: &TestCluster, juliet: &Session) {
    let unannounced = NewMessage {
        time: 1,
        owners: [Owner::queued(juliet.account)].into_iter().collect(),
        stanza: message(JULIET, "unannounced").into(),
    };
    let saved = cluster.store.save(vec![unannounced]).await;
    saved.expect("saves");
}

#[tokio::test(start_paused = true)]
async fn notice_of_a_stop_covers_the_next_start_but_no_later_crash() {
    for is_absence_noticed in [true, false] {
        let mut cluster = TestCluster::new(3).await;
        let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
        save_unannounced(&cluster, &juliet.session).await;
        cluster.nodes[2].router.peers().announce_stop().await;
        cluster.kill(2).await;
        if is_absence_noticed {
            cluster.until_failure_detected().await;
        }
        cluster.restart(2).await;
        cluster.until_failure_detected().await;
        assert_eq!(cluster.nodes[0].router.cluster().nodes().len(), 3);
        assert_eq!(received_text(&mut juliet).await, "");

        cluster
            .login(2, "romeo@example.com/orchard")
            .await
            .end()
            .await;
        cluster.kill(2).await;
        cluster.until_failure_detected().await;
        assert!(received_text(&mut juliet).await.contains("unannounced"));
    }
}

/// The snapshot may have skipped a restart, so the notice may belong to an earlier process.
#[tokio::test(start_paused = true)]
async fn notice_of_a_stop_does_not_outlast_a_raft_snapshot() {
    let cluster = TestCluster::new(3).await;
    let mut juliet = cluster.login(0, "juliet@example.com/balcony").await;
    save_unannounced(&cluster, &juliet.session).await;
    cluster.nodes[2].router.peers().announce_stop().await;
    for receiver in &cluster.receivers[..2] {
        receiver.snapshot_installed();
    }
    cluster.kill(2).await;
    cluster.until_failure_detected().await;
    assert!(received_text(&mut juliet).await.contains("unannounced"));
}
