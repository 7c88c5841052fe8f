//! A primary that dies, and a replica that is promoted after a delay.

use std::time::Duration;

use meerkat_tests::services::postgres::ReplicatedPair;
use tokio::time::sleep;

use crate::outages::live::Live;
use crate::outages::load::Load;

/// Replication is synchronous, so the replica has every acknowledged message. The URL lists both
/// hosts.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_failover_to_a_streaming_replica_is_followed_in_time() {
    let databases = ReplicatedPair::start().await;
    databases.make_synchronous().await;
    let ReplicatedPair { primary, standby } = &databases;
    let live = Live::start(&databases.url()).await;
    let load = Load::start(&live).await;
    primary.control("kill");
    live.until_health("read-only").await;
    // Longer than the store tries to look up the outcome of an unanswered commit.
    sleep(Duration::from_secs(7)).await;
    standby.control("promote");
    let resumed = load.until_flowing().await;
    let account = load.settle(&live).await;
    println!("served again {resumed:?} after the replica's promotion");
    assert!(
        (account.refused > 50 || account.resumptions > 0) && account.acknowledged > 100,
        "{account}"
    );
}
