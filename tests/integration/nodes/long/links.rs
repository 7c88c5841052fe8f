//! Session transfer over a link that is delayed or full.

use cluster::NodeId;

use crate::nodes::{SETTLED, assert_all, bodies, pause, resume_or_bind, scene, send, sessions};

/// The link delivers the session after a delay, either before or after the resumption has timed
/// out.
#[tokio::test(start_paused = true)]
async fn delayed_snapshot_is_used_only_before_the_timeout() {
    for (cut, in_time) in [(3_000, true), (7_000, false)] {
        let (servers, romeo, id, h) = scene().await;
        servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
        let healed = async {
            pause(cut).await;
            servers.cluster.network.heal();
        };
        let ((mut juliet, is_resumed), ()) =
            tokio::join!(resume_or_bind(&servers, 2, &id, h), healed);
        assert_eq!(is_resumed, in_time);
        pause(SETTLED).await;
        send(&romeo, 3..5).await;
        assert_all(&bodies(juliet.all().await), 5, &format!("{cut} ms"));
        assert_eq!(sessions(&servers, &[0, 1, 2]), 1);
    }
}

/// The link breaks while the snapshot is in transit.
#[tokio::test(start_paused = true)]
async fn snapshot_that_times_out_loses_no_messages() {
    for lag in 1..5 {
        let (servers, romeo, id, h) = scene().await;
        let broken = async {
            pause(lag).await;
            servers.cluster.network.cut_one_way(NodeId(2), NodeId(3));
            send(&romeo, 3..5).await;
            pause(7_000).await;
            servers.cluster.network.heal();
        };
        let ((mut juliet, is_resumed), ()) =
            tokio::join!(resume_or_bind(&servers, 2, &id, h), broken);
        pause(SETTLED).await;
        assert_all(
            &bodies(juliet.all().await),
            5,
            &format!("{lag} ms, resumed: {is_resumed}"),
        );
        assert_eq!(sessions(&servers, &[0, 1, 2]), 1);
    }
}

/// The requesting node has long given up, and the client has resumed on the session's original
/// node.
#[tokio::test(start_paused = true)]
async fn late_transfer_request_has_no_effect() {
    let (servers, romeo, id, h) = scene().await;
    servers.cluster.network.cut_one_way(NodeId(3), NodeId(2));
    assert!(servers.resume(2, "juliet", &id, h).await.is_err());
    let mut juliet = servers.resume(1, "juliet", &id, h).await.expect("resumed");
    servers.cluster.network.heal();
    pause(SETTLED).await;
    send(&romeo, 3..5).await;
    assert_all(&bodies(juliet.all().await), 5, "on the existing connection");
    assert_eq!(sessions(&servers, &[1]), 1);
}

#[tokio::test(start_paused = true)]
async fn full_link_does_not_prevent_a_new_login() {
    for (from, to) in [(2, 3), (3, 2)] {
        let (servers, romeo, id, h) = scene().await;
        servers.cluster.network.fill(NodeId(from), NodeId(to), true);
        let (mut juliet, is_resumed) = resume_or_bind(&servers, 2, &id, h).await;
        assert!(!is_resumed);
        send(&romeo, 3..5).await;
        pause(SETTLED).await;
        servers
            .cluster
            .network
            .fill(NodeId(from), NodeId(to), false);
        pause(SETTLED).await;
        assert_all(&bodies(juliet.all().await), 5, &format!("{from} to {to}"));
        assert_eq!(sessions(&servers, &[0, 1, 2]), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn session_blocked_by_a_full_link_can_be_resumed_on_another_node() {
    for (from, to) in [(2, 3), (3, 2)] {
        let (servers, romeo, id, h) = scene().await;
        servers.cluster.network.fill(NodeId(from), NodeId(to), true);
        assert!(servers.resume(2, "juliet", &id, h).await.is_err());
        send(&romeo, 3..5).await;
        let (mut juliet, is_resumed) = resume_or_bind(&servers, 0, &id, h).await;
        assert!(is_resumed, "{from} to {to}");
        assert_all(&bodies(juliet.all().await), 5, &format!("{from} to {to}"));
    }
}

#[tokio::test(start_paused = true)]
async fn large_mailbox_is_transferred_in_parts_and_in_order() {
    let (servers, romeo, id, h) = scene().await;
    let filling = "x".repeat(50_000);
    for number in 0..15 {
        romeo
            .message("juliet@localhost", &format!("body {number} {filling}"))
            .await;
        pause(20).await;
    }
    let mut juliet = servers.resume(2, "juliet", &id, h).await.expect("resumed");
    let got = bodies(juliet.all().await);
    let numbers: Vec<&str> = got
        .iter()
        .filter_map(|body| body.split(' ').nth(1))
        .collect();
    let expected: Vec<String> = (0..3)
        .chain(0..15)
        .map(|number| number.to_string())
        .collect();
    assert_eq!(numbers, expected);
    assert!(got.iter().skip(3).all(|body| body.ends_with(&filling)));
}

/// A notice for each returned message would flood the link to the account's remaining session.
#[tokio::test(start_paused = true)]
async fn returned_messages_of_one_account_cause_one_read_of_its_backlog() {
    const MESSAGES: usize = 200;
    let (servers, romeo, ..) = scene().await;
    let (mut juliet, _) = servers.log_in(2, "juliet", "garden").await;
    servers.kill(1).await;
    send(&romeo, 3..MESSAGES).await;
    pause(500).await;
    let mut received = bodies(juliet.all().await);
    assert!(!servers.is_down(1), "the messages have returned too early");
    servers.cluster.take_peer_messages();

    pause(SETTLED).await;
    assert!(servers.is_down(1));
    let counts = servers.cluster.take_peer_messages();
    assert!(
        counts.iter().all(|(_, count)| *count < MESSAGES / 2),
        "{counts:?}"
    );
    received.extend(bodies(juliet.all().await));
    assert_eq!(received.len(), MESSAGES);
}
