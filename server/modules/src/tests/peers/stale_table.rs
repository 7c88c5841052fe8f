//! Routing with a stale session table: the session that a node finds has ended, and its successor
//! on another node is not listed yet. The message must still be delivered
//! (delivery: nobody-left-waiting).

use std::time::Duration;

use cluster::Cluster;
use meerkat_base::task::Task;
use meerkat_router::session::End;

use crate::testing::{Client, TestCluster, bare};

const BALCONY: &str = "juliet@example.com/balcony";

async fn received_text(client: &mut Client) -> String {
    client.received().await.concat()
}

/// Ends the session in the background, as its own task would, because that waits for the table.
fn end_in_background(client: Client) {
    client.session.end(End::Closed);
    Task::isolated("test").spawn(async move { client.end().await });
}

/// Exhausts every node's task limit for requests from other nodes.
pub(crate) fn keep_busy(cluster: &TestCluster) {
    cluster
        .receivers
        .iter()
        .for_each(|arrivals| while arrivals.spawn_bounded(std::future::pending()) {});
}

#[tokio::test(start_paused = true)]
async fn client_that_changed_nodes_during_a_partition_receives_messages_from_the_other_side() {
    // The partition ends before it is detected, after it is detected, or after the account's watch
    // has expired.
    for (seconds, is_busy) in [0, 7, 90]
        .into_iter()
        .flat_map(|seconds| [(seconds, false), (seconds, true)])
    {
        let cluster = TestCluster::new(3).await;
        if is_busy {
            keep_busy(&cluster);
        }
        let romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let lagging = cluster.login(0, BALCONY).await;
        cluster.settle().await;
        cluster.partition(&[0]);
        end_in_background(lagging);
        if seconds > 0 {
            cluster.until_failure_detected().await;
        }
        let mut juliet = cluster.login(1, BALCONY).await;
        cluster.settle().await;
        assert_eq!(
            received_text(&mut juliet).await.matches("<body>").count(),
            0
        );
        romeo
            .send(&format!(
                "<message to='{BALCONY}' type='chat'><body>o speak</body></message>"
            ))
            .await;
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        assert_eq!(
            received_text(&mut juliet).await.matches("<body>").count(),
            0,
            "not before the heal"
        );
        cluster.network.heal();
        tokio::time::sleep(Duration::from_secs(10)).await;
        let received = received_text(&mut juliet).await;
        assert_eq!(
            received.matches("<body>o speak").count(),
            1,
            "{seconds} s, busy: {is_busy}: {received}"
        );
    }
}

/// The sender and the recipient were on different nodes, both on the minority side.
#[tokio::test(start_paused = true)]
async fn message_between_two_partitioned_nodes_is_delivered_after_the_partition() {
    for seconds in [0, 7, 90] {
        let cluster = TestCluster::new(5).await;
        let romeo = cluster.login(0, "romeo@example.com/orchard").await;
        let lagging = cluster.login(1, BALCONY).await;
        cluster.settle().await;
        cluster.partition(&[0, 1]);
        end_in_background(lagging);
        if seconds > 0 {
            cluster.until_failure_detected().await;
        }
        let mut juliet = cluster.login(2, BALCONY).await;
        cluster.settle().await;
        romeo
            .send("<message to='juliet@example.com' type='chat'><body>o speak</body></message>")
            .await;
        tokio::time::sleep(Duration::from_secs(seconds)).await;
        cluster.network.heal();
        tokio::time::sleep(Duration::from_secs(10)).await;
        let received = received_text(&mut juliet).await;
        assert_eq!(
            received.matches("<body>o speak").count(),
            1,
            "{seconds} s: {received}"
        );
    }
}

/// The watch on Juliet's account has expired, and her node's reads are slow, so her backlog is read
/// late.
#[tokio::test(start_paused = true)]
async fn backlog_from_a_partition_precedes_later_messages() {
    let cluster = TestCluster::new(3).await;
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let mut juliet = cluster.login(2, BALCONY).await;
    cluster.partition(&[2]);
    cluster.until_failure_detected().await;
    let send = async |text: &str| {
        romeo
            .send(&format!(
                "<message to='juliet@example.com' type='chat'><body>{text}</body></message>"
            ))
            .await
    };
    send("o speak").await;
    tokio::time::sleep(Duration::from_secs(150)).await;
    let router = &cluster.nodes[0].router;
    for account in ["romeo@example.com", "juliet@example.com"] {
        router
            .accounts()
            .find(&bare(account))
            .get()
            .await
            .expect("a store");
    }
    cluster.store.delay_reads(Duration::from_millis(20));
    cluster.network.heal();
    while router
        .cluster()
        .find(&bare("juliet@example.com"))
        .is_empty()
    {
        tokio::time::sleep(Duration::from_micros(100)).await;
    }
    send("again").await;
    tokio::time::sleep(Duration::from_secs(10)).await;
    let received = received_text(&mut juliet).await;
    let at = |text: &str| {
        received
            .match_indices(&format!("<body>{text}</body>"))
            .map(|(at, _)| at)
            .collect::<Vec<_>>()
    };
    assert!(
        at("o speak").len() == 1 && at("again").len() == 1 && at("o speak") < at("again"),
        "{received}"
    );
}

/// Ends the first of two sessions during a partition, with an unacknowledged message. Returns what
/// the second has received 15 s after the partition heals.
async fn left_to_the_phone(cluster: &TestCluster, alone: &[usize], cut: Duration) -> String {
    let romeo = cluster.login(0, "romeo@example.com/orchard").await;
    let lagging = cluster.login(0, BALCONY).await;
    let mut phone = cluster.login(1, "juliet@example.com/phone").await;
    cluster.settle().await;
    received_text(&mut phone).await;
    alone.iter().for_each(|node| cluster.partition(&[*node]));
    romeo
        .send(&format!(
            "<message to='{BALCONY}' type='chat'><body>o speak</body></message>"
        ))
        .await;
    end_in_background(lagging);
    tokio::time::sleep(cut).await;
    cluster.network.heal();
    tokio::time::sleep(Duration::from_secs(15)).await;
    received_text(&mut phone).await
}

/// The session's end reaches the table late.
#[tokio::test(start_paused = true)]
async fn message_unacknowledged_during_a_partition_goes_to_the_next_session() {
    let cluster = TestCluster::new(3).await;
    let received = left_to_the_phone(&cluster, &[0], Duration::from_secs(2)).await;
    assert_eq!(received.matches("<body>o speak").count(), 1, "{received}");
}

/// All nodes are isolated until the account's watch has expired, and none is declared down.
#[tokio::test(start_paused = true)]
async fn message_unacknowledged_during_quorum_loss_goes_to_the_next_session() {
    let cluster = TestCluster::new(3).await;
    let boots = || {
        cluster
            .members
            .iter()
            .map(|member| member.this_node())
            .collect::<Vec<_>>()
    };
    let before = boots();
    let received = left_to_the_phone(&cluster, &[0, 1], Duration::from_secs(150)).await;
    assert_eq!(boots(), before, "no node was declared down");
    assert_eq!(received.matches("<body>o speak").count(), 1, "{received}");
}

#[tokio::test(start_paused = true)]
async fn presence_reaches_a_session_that_a_stale_table_shows_as_unavailable() {
    let cluster = TestCluster::new(3).await;
    // Node 0 is the leader, so the others keep their quorum without an election.
    let romeo = cluster.login(2, "romeo@example.com/orchard").await;
    let mut juliet = cluster.nodes[1].bind(BALCONY).await;
    let mut unavailable = cluster.nodes[1].bind("juliet@example.com/chamber").await;
    cluster.settle().await;
    cluster.partition(&[2]);
    juliet.send("<presence/>").await;
    assert!(juliet.session.is_available());
    romeo
        .send("<presence to='juliet@example.com'><status>below</status></presence>")
        .await;
    cluster.network.heal();
    cluster.settle().await;
    assert_eq!(
        received_text(&mut juliet)
            .await
            .matches("<status>below")
            .count(),
        1
    );
    assert_eq!(received_text(&mut unavailable).await, "");
}
