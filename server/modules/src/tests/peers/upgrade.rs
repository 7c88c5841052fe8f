//! A cluster with nodes of two releases. Clients notice neither the rolling upgrade nor the
//! increase of the cluster's version.

use std::time::Duration;

use cluster::Cluster;
use cluster::wire::READS;

use crate::testing::{Client, TestCluster};

const LIMIT: Duration = Duration::from_secs(20);

/// Sends a message from a client on each node to one on the next, and asserts delivery and the
/// cluster's version.
async fn assert_delivery_between_nodes(cluster: &TestCluster, version: u8, description: &str) {
    let count = cluster.nodes.len();
    let mut clients: Vec<Client> = Vec::new();
    for node in 0..count {
        clients.push(
            cluster
                .login(node, &format!("user{node}@example.com/{description}"))
                .await,
        );
    }
    for (node, client) in clients.iter().enumerate() {
        let to = (node + 1) % count;
        let message = format!(
            "<message to='user{to}@example.com/{description}' type='chat'><body>{description}</body></message>"
        );
        client.send(&message).await;
    }
    cluster.settle().await;
    for client in &mut clients {
        let received = client.received().await;
        assert_eq!(
            received
                .iter()
                .filter(|stanza| stanza.contains("<body>"))
                .count(),
            1,
            "{description}: {received:?}"
        );
    }
    for client in clients {
        client.end().await;
    }
    #[expect(clippy::disallowed_methods, reason = "tests the version")]
    let has_version = cluster
        .members
        .iter()
        .all(|member| member.version() == version);
    assert!(has_version, "{description}");
}

#[tokio::test(start_paused = true)]
async fn messages_are_delivered_during_and_after_a_rolling_upgrade() {
    let mut cluster = TestCluster::with_max_version(3, 1).await;
    assert_delivery_between_nodes(&cluster, 1, "before").await;
    cluster.reads = READS;
    for node in 0..cluster.nodes.len() {
        cluster.kill(node).await;
        cluster.until_failure_detected().await;
        cluster.restart(node).await;
        assert!(cluster.members[node].is_up_within(LIMIT).await, "{node}");
        cluster.until_failure_detected().await;
        assert_delivery_between_nodes(&cluster, 1, &format!("mixed-{node}")).await;
    }
    assert_eq!(cluster.members[1].upgrade(LIMIT).await, Ok(READS));
    cluster.settle().await;
    assert_delivery_between_nodes(&cluster, READS, "after").await;
}
