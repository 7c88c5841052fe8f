//! One of the two nodes cannot reach a quorum during a session transfer.

use cluster::NodeId;

use crate::nodes::{
    SETTLED, Servers, assert_all, bare, bodies, pause, resume_or_bind, scene, send, sessions,
};

/// Asserts that all nodes agree on Juliet's one session.
fn assert_agreed(servers: &Servers, when: &str) {
    let first = servers.nodes[0].router.cluster().find(&bare("juliet"));
    for node in &servers.nodes {
        assert_eq!(node.router.cluster().find(&bare("juliet")), first, "{when}");
    }
    assert_eq!(sessions(servers, &[0, 1, 2]), 1, "{when}");
}

#[tokio::test(start_paused = true)]
async fn partition_of_the_old_node_loses_no_messages() {
    for cut in [3_000, 10_000, 60_000] {
        let (servers, romeo, id, h) = scene().await;
        servers
            .cluster
            .network
            .partition(&[NodeId(2)], &[NodeId(1), NodeId(3)]);
        let healed = async {
            send(&romeo, 3..5).await;
            pause(cut).await;
            servers.cluster.network.heal();
        };
        let ((mut juliet, is_resumed), ()) =
            tokio::join!(resume_or_bind(&servers, 2, &id, h), healed);
        assert_eq!(is_resumed, cut <= 3_000, "{cut} ms");
        pause(SETTLED).await;
        send(&romeo, 5..6).await;
        assert_all(&bodies(juliet.all().await), 6, &format!("{cut} ms"));
        assert_agreed(&servers, &format!("{cut} ms"));
    }
}

/// The two nodes can reach each other, and the new node can reach the leader.
#[tokio::test(start_paused = true)]
async fn transfer_succeeds_when_the_old_node_cannot_reach_the_leader() {
    for cut in [1_000, 10_000, 60_000] {
        let (servers, romeo, id, _) = scene().await;
        servers.befriend().await;
        // An unsaved stanza must be neither delivered twice nor answered on the client's behalf.
        let (mut asking, _) = servers.log_in(1, "romeo", "garden").await;
        let ping = "<ping xmlns='urn:xmpp:ping'/>";
        asking
            .send(&format!(
                "<iq type='get' id='q' to='juliet@localhost/balcony'>{ping}</iq>"
            ))
            .await;
        asking.all().await;
        servers.cluster.network.cut(NodeId(1), NodeId(2));
        let mut juliet = servers.resume(2, "juliet", &id, 0).await.expect("resumed");
        send(&romeo, 3..5).await;
        juliet
            .send("<iq type='result' id='q' to='romeo@localhost/garden'/>")
            .await;
        pause(cut).await;
        servers.cluster.network.heal();
        pause(SETTLED).await;
        send(&romeo, 5..6).await;
        let got = juliet.all().await;
        assert_all(&bodies(got.clone()), 6, &format!("{cut} ms"));
        assert_eq!(
            got.iter()
                .filter(|got| got.starts_with("iq Some(\"q\")"))
                .count(),
            1,
            "{got:?}"
        );
        assert_agreed(&servers, &format!("{cut} ms"));
        let answers = asking.all().await;
        assert!(
            answers.iter().filter(|got| got.starts_with("iq")).count() <= 1,
            "{answers:?}"
        );
        assert!(
            !answers
                .iter()
                .any(|got| got == "Unavailable juliet@localhost/balcony"),
            "{answers:?}"
        );
    }
}

/// The new node has the whole session but cannot commit the transfer, so the session stays on the
/// old node and ends there.
#[tokio::test(start_paused = true)]
async fn transfer_fails_when_the_new_node_cannot_reach_the_leader() {
    let (servers, romeo, id, h) = scene().await;
    servers.cluster.network.cut(NodeId(1), NodeId(3));
    assert!(servers.resume(2, "juliet", &id, h).await.is_err());
    send(&romeo, 3..5).await;
    let (mut juliet, is_resumed) = resume_or_bind(&servers, 0, &id, h).await;
    assert!(!is_resumed, "the snapshot has already been taken");
    pause(SETTLED).await;
    assert_all(&bodies(juliet.all().await), 5, "during the partition");
    servers.cluster.network.heal();
    pause(SETTLED).await;
    send(&romeo, 5..6).await;
    assert_eq!(bodies(juliet.all().await), ["body 5"]);
    assert_agreed(&servers, "healed");
    assert_eq!(servers.nodes[2].router.local_sessions().len(), 0);
}

/// The transfer is committed, but the new node learns of it only after giving up. The session ends
/// there, its messages go to the account's other sessions, and its unavailable presence is
/// broadcast.
#[tokio::test(start_paused = true)]
async fn session_ends_when_the_new_node_learns_of_the_transfer_too_late() {
    let mut heard_too_late = 0;
    for (lag, healed_after) in (0..6).zip([3_200, 6_000].into_iter().cycle()) {
        let (servers, romeo, id, h) = scene().await;
        let (mut phone, _) = servers.log_in(0, "juliet", "phone").await;
        phone.all().await;
        for number in 3..6 {
            romeo
                .message("juliet@localhost/balcony", &format!("body {number}"))
                .await;
        }
        pause(50 + lag).await;
        assert!(bodies(phone.all().await).is_empty());
        let client = servers.authenticate(2, "juliet").await;
        let has_it = |node: usize| {
            let entries = servers.nodes[node].router.cluster().find(&bare("juliet"));
            entries.iter().any(|entry| entry.session.node == NodeId(3))
        };
        let cut = async {
            while !has_it(0) {
                pause(1).await;
            }
            servers.cluster.network.cut_one_way(NodeId(1), NodeId(3));
            servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
            pause(500).await;
            let is_unheard = !has_it(2);
            pause(healed_after - 500).await;
            servers.cluster.network.heal();
            is_unheard
        };
        let (resumed, is_unheard) = tokio::join!(servers.resume_as(client, &id, h), cut);
        pause(20_000).await;
        let when = format!("lag {lag}, healed after {healed_after} ms");
        assert_eq!(resumed.is_err(), is_unheard, "{when}");
        if !is_unheard {
            continue;
        }
        heard_too_late += 1;
        let got = phone.all().await;
        assert_all(&bodies(got.clone()), 6, &when);
        let ends = got
            .iter()
            .filter(|got| *got == "Unavailable juliet@localhost/balcony")
            .count();
        assert_eq!(ends, 1, "{when}: {got:?}");
        assert_agreed(&servers, &when);
        assert_eq!(servers.nodes[2].router.local_sessions().len(), 0, "{when}");
    }
    assert!(heard_too_late > 0);
}
