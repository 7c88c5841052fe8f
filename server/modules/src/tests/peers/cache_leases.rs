//! A node with a lease answers from memory, but never with data that a finished change has replaced.

use std::time::Duration;

use cluster::NodeId;
use meerkat_storage::StoreError;
use tokio::time::{Instant, sleep};

use super::ROMEO;
use crate::testing::{Client, TestCluster, TestServer, bare};

const BLOCK: &str = "<block xmlns='urn:xmpp:blocking'><item jid='paris@example.com'/></block>";

/// Uses the cache of a node until it has an exact copy of Romeo's account.
async fn until_exact(node: &TestServer) {
    let (router, romeo) = (&node.router, bare(ROMEO));
    for _ in 0..600 {
        router.accounts().find(&romeo).get().await.expect("a store");
        if router.exact_account(&romeo).is_some() {
            return;
        }
        sleep(Duration::from_millis(100)).await;
    }
    panic!("the node has no exact account");
}

/// Returns a cluster whose last node holds a lease, and Romeo's client on the second.
async fn cluster_with_lease() -> (TestCluster, Client) {
    let cluster = TestCluster::with_separate_connections(3).await;
    cluster.nodes[0].account(ROMEO).await;
    let romeo = cluster.login(1, "romeo@example.com/orchard").await;
    until_exact(&cluster.nodes[2]).await;
    (cluster, romeo)
}

/// Returns whether the node would answer with Romeo's empty block list.
fn has_old_list(node: &TestServer) -> bool {
    let account = node.router.exact_account(&bare(ROMEO));
    account.is_some_and(|account| account.blocked.is_empty())
}

#[tokio::test(start_paused = true)]
async fn block_list_needs_no_read_under_a_lease() {
    let (cluster, mut romeo) = cluster_with_lease().await;
    romeo.send_iq("set", None, BLOCK).await;
    let node = &cluster.nodes[2];
    let mut phone = node.bind("romeo@example.com/phone").await;
    until_exact(node).await;
    (node.store).fail_reads(StoreError::Unavailable("a test".to_owned()));
    let list = phone.send_iq("get", None, "<blocklist xmlns='urn:xmpp:blocking'/>");
    assert!(list.await.contains("paris@example.com"));
}

#[tokio::test(start_paused = true)]
async fn change_outlasts_the_lease_of_a_node_that_misses_it() {
    let faults: [fn(&TestCluster); 4] = [
        |cluster| cluster.network.cut(NodeId(2), NodeId(3)),
        |cluster| cluster.network.cut_one_way(NodeId(2), NodeId(3)),
        |cluster| cluster.partition(&[1]),
        |cluster| cluster.partition(&[2]),
    ];
    for (number, fault) in faults.into_iter().enumerate() {
        let (cluster, romeo) = cluster_with_lease().await;
        let node = &cluster.nodes[2];
        assert!(has_old_list(node));
        fault(&cluster);
        romeo
            .send(&format!("<iq type='set' id='b'>{BLOCK}</iq>"))
            .await;
        for tenth in 0..600 {
            assert!(!has_old_list(node), "fault {number}, after {tenth} tenths");
            if tenth == 10 {
                cluster.network.heal();
            }
            sleep(Duration::from_millis(100)).await;
        }
        until_exact(node).await;
        assert!(!has_old_list(node), "fault {number}");
    }
}

#[tokio::test(start_paused = true)]
async fn no_node_holds_a_lease_while_one_is_down() {
    let (cluster, _romeo) = cluster_with_lease().await;
    let node = &cluster.nodes[2];
    cluster.partition(&[1]);
    sleep(Duration::from_secs(2)).await;
    for _ in 0..300 {
        let is_exact = node.router.is_exact_since(Instant::now());
        assert!(!is_exact, "the partitioned node can still write");
        sleep(Duration::from_millis(400)).await;
    }
    cluster.network.heal();
    until_exact(node).await;
}

#[tokio::test(start_paused = true)]
async fn write_in_doubt_ends_the_leases_of_other_nodes() {
    let (cluster, _romeo) = cluster_with_lease().await;
    cluster.nodes[0].router.record_unsettled_write();
    sleep(Duration::from_secs(2)).await;
    for _ in 0..50 {
        assert!(!has_old_list(&cluster.nodes[2]));
        sleep(Duration::from_secs(2)).await;
    }
    sleep(Duration::from_secs(20)).await;
    until_exact(&cluster.nodes[2]).await;
}
