//! One of the two nodes cannot reach a majority while the session moves.

use cluster::NodeId;

use super::{SETTLED, Servers, assert_all, bare, bodies, come_back, pause, scene, send, sessions};

/// From no node another one is seen at the address.
fn assert_agreed(servers: &Servers, when: &str) {
    let first = servers.nodes[0].router.cluster.find(&bare("juliet"));
    for node in &servers.nodes {
        assert_eq!(node.router.cluster.find(&bare("juliet")), first, "{when}");
    }
    assert_eq!(sessions(servers, &[0, 1, 2]), 1, "{when}");
}

#[tokio::test(start_paused = true)]
async fn the_old_node_is_cut_off_altogether() {
    for cut in [3_000, 10_000, 60_000] {
        let (servers, romeo, id, h) = scene().await;
        servers
            .network
            .partition(&[NodeId(2)], &[NodeId(1), NodeId(3)]);
        let healed = async {
            send(&romeo, 3..5).await;
            pause(cut).await;
            servers.network.heal();
        };
        let ((mut juliet, is_resumed), ()) = tokio::join!(come_back(&servers, 2, &id, h), healed);
        assert_eq!(is_resumed, cut <= 3_000, "{cut} ms");
        pause(SETTLED).await;
        send(&romeo, 5..6).await;
        assert_all(&bodies(juliet.all().await), 6, &format!("{cut} ms"));
        assert_agreed(&servers, &format!("{cut} ms"));
    }
}

/// The two nodes reach each other, and the new one reaches the leader.
#[tokio::test(start_paused = true)]
async fn the_old_node_does_not_hear_the_leader() {
    for cut in [1_000, 10_000, 60_000] {
        let (servers, romeo, id, _) = scene().await;
        servers.befriend().await;
        // A stanza that is saved nowhere is neither delivered twice nor answered by somebody else.
        let (mut asking, _) = servers.log_in(1, "romeo", "garden").await;
        let ping = "<ping xmlns='urn:xmpp:ping'/>";
        asking
            .say(&format!(
                "<iq type='get' id='q' to='juliet@localhost/balcony'>{ping}</iq>"
            ))
            .await;
        asking.all().await;
        servers.network.cut(NodeId(1), NodeId(2));
        let mut juliet = servers.resume(2, "juliet", &id, 0).await.expect("resumed");
        send(&romeo, 3..5).await;
        juliet
            .say("<iq type='result' id='q' to='romeo@localhost/garden'/>")
            .await;
        pause(cut).await;
        servers.network.heal();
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

/// It has all of the session, and cannot say so: the session stays where it was, and ends there.
#[tokio::test(start_paused = true)]
async fn the_new_node_does_not_hear_the_leader() {
    let (servers, romeo, id, h) = scene().await;
    servers.network.cut(NodeId(1), NodeId(3));
    assert!(servers.resume(2, "juliet", &id, h).await.is_err());
    send(&romeo, 3..5).await;
    let (mut juliet, is_resumed) = come_back(&servers, 0, &id, h).await;
    assert!(!is_resumed, "it is packed");
    pause(SETTLED).await;
    assert_all(&bodies(juliet.all().await), 5, "while it is cut off");
    servers.network.heal();
    pause(SETTLED).await;
    send(&romeo, 5..6).await;
    assert_eq!(bodies(juliet.all().await), ["body 5"]);
    assert_agreed(&servers, "healed");
    assert_eq!(servers.nodes[2].router.sessions.len(), 0);
}

/// The table has the session on the new node, which hears so when it has given up: it ends there, what it had goes
/// to whom else there is, and everybody sees it go.
#[tokio::test(start_paused = true)]
async fn the_new_node_hears_too_late_that_it_has_the_session() {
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
            let entries = servers.nodes[node].router.cluster.find(&bare("juliet"));
            entries.iter().any(|entry| entry.session.node == NodeId(3))
        };
        let cut = async {
            while !has_it(0) {
                pause(1).await;
            }
            servers.network.cut_one_way(NodeId(1), NodeId(3));
            servers.network.cut_one_way(NodeId(2), NodeId(3));
            pause(500).await;
            let is_unheard = !has_it(2);
            pause(healed_after - 500).await;
            servers.network.heal();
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
        assert_eq!(servers.nodes[2].router.sessions.len(), 0, "{when}");
    }
    assert!(heard_too_late > 0);
}
