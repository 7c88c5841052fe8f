//! A node leaves the cluster. An orderly stop causes no reads of the offline queues, and no
//! departure leaves a message undelivered or a device unnotified (delivery: nobody-left-waiting).

mod long;
mod nodes;

use std::sync::Arc;

use meerkat_base::time::Clock;
use meerkat_storage::memory::MemoryStore;
use meerkat_storage::{Store, StoreError};
use tokio::time::sleep;

use nodes::{NODES, Nodes, SETTLED, id, receives};

const ROMEO: &str = "romeo@localhost/orchard";
const JULIET: &str = "juliet@localhost";
const NOTIFICATION: &str = "node='juliet'";

/// Returns the nodes, and the survivor's handle on the store.
async fn start() -> (Nodes, Arc<MemoryStore>) {
    let store = MemoryStore::new();
    let handles: Vec<_> = (0..NODES).map(|_| Arc::new(store.connect())).collect();
    let survivor = handles[1].clone();
    let stores = handles.into_iter().map(|store| store as Arc<dyn Store>);
    let nodes = Nodes::start(stores.collect(), Clock::runtime()).await;
    (nodes, survivor)
}

/// Only a read of the store can find the two messages.
#[tokio::test(start_paused = true)]
async fn the_queues_are_checked_after_a_crash_but_not_after_an_orderly_stop() {
    let (nodes, _) = start().await;
    let (romeo, service) = (nodes.log_in(ROMEO).await, nodes.push_service().await);
    nodes.save_unannounced(romeo.account, ROMEO).await;
    let juliet = nodes.create_with_push("juliet").await;
    nodes.save_unannounced(juliet, JULIET).await;

    nodes.stop(4).await;
    nodes.until_down(4).await;
    sleep(SETTLED).await;
    assert!(romeo.take().is_none() && service.take().is_none());

    nodes.cluster.kill(3).await;
    receives(&romeo, "hello").await;
    receives(&service, NOTIFICATION).await;
    sleep(SETTLED).await;
    assert!(service.take().is_none(), "only one node scans");
}

#[tokio::test(start_paused = true)]
async fn a_stop_with_an_unforwarded_message_counts_as_a_crash() {
    let (nodes, _) = start().await;
    let romeo = nodes.log_in(ROMEO).await;
    sleep(SETTLED).await;
    nodes.cluster.network.fill(id(4), id(1), true);
    nodes.send(4, ROMEO).await;
    nodes.stop(4).await;
    assert!(romeo.take().is_none());
    receives(&romeo, "hello").await;
}

#[tokio::test(start_paused = true)]
async fn a_stopping_node_hands_over_its_pending_notifications() {
    let (nodes, _) = start().await;
    let (romeo, service) = (nodes.log_in(ROMEO).await, nodes.push_service().await);
    nodes.save_unannounced(romeo.account, ROMEO).await;
    nodes.create_with_push("juliet").await;
    sleep(SETTLED).await;
    nodes.send(4, JULIET).await;
    receives(&service, NOTIFICATION).await;

    nodes.stop(4).await;
    receives(&service, NOTIFICATION).await;
    nodes.until_down(4).await;
    sleep(SETTLED).await;
    assert!(romeo.take().is_none(), "the stop was orderly");
}

#[tokio::test(start_paused = true)]
async fn a_failed_check_falls_back_to_reading_every_backlog() {
    let (nodes, store) = start().await;
    let romeo = nodes.log_in(ROMEO).await;
    nodes.save_unannounced(romeo.account, ROMEO).await;
    store.fail_reads(StoreError::Unavailable("no connection".to_owned()));
    nodes.cluster.kill(4).await;
    nodes.until_down(4).await;
    sleep(SETTLED).await;
    assert!(romeo.take().is_none());
    store.heal();
    receives(&romeo, "hello").await;
}

/// The first node has been up the longest, so the scan for lost notifications is its task.
#[tokio::test(start_paused = true)]
async fn another_node_scans_if_the_scanning_node_crashes_too() {
    let (nodes, _) = start().await;
    let service = nodes.push_service().await;
    let juliet = nodes.create_with_push("juliet").await;
    nodes.save_unannounced(juliet, JULIET).await;
    nodes.cluster.kill(4).await;
    nodes.until_down(4).await;
    nodes.cluster.kill(0).await;
    receives(&service, NOTIFICATION).await;
}

/// The first node has announced its stop, but still counts as up when the last one has crashed.
#[tokio::test(start_paused = true)]
async fn another_node_scans_if_the_scanning_node_was_stopping() {
    let (nodes, _) = start().await;
    let service = nodes.push_service().await;
    let juliet = nodes.create_with_push("juliet").await;
    nodes.save_unannounced(juliet, JULIET).await;
    // The period in which a node takes over the scan at its own start must not decide this test.
    sleep(30 * SETTLED).await;
    nodes.announce_stop(0).await;
    nodes.cluster.kill(4).await;
    nodes.until_down(4).await;
    nodes.cluster.kill(0).await;
    receives(&service, NOTIFICATION).await;
}
