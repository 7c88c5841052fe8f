//! The lifetime of cached accounts: an hour while no invalidation can have been lost, and otherwise
//! a minute.

use std::time::Duration;

use meerkat_base::future::MaybeReady;
use meerkat_storage::{InDoubtCommit, Store, StoreError, Subscription, Write};
use tokio::time::{Instant, sleep};

use super::{JULIET, ROMEO};
use crate::testing::{TestCluster, TestServer, bare};

const MINUTE: Duration = Duration::from_mins(1);

/// Looks up Romeo every second for `time`, and returns how often the store was read.
async fn reads_within(time: Duration, node: &TestServer) -> usize {
    let mut reads = 0;
    for _ in 0..time.as_secs() {
        let found = node.router.accounts().find(&bare(ROMEO));
        reads += usize::from(!matches!(found, MaybeReady::Now(_)));
        found.get().await.expect("a store");
        sleep(Duration::from_secs(1)).await;
    }
    reads
}

async fn is_banned(node: &TestServer) -> bool {
    let found = node.router.accounts().find(&bare(ROMEO)).get().await;
    found.expect("a store").expect("an account").banned
}

/// Bans Romeo without any invalidation.
async fn ban(store: &dyn Store) {
    let ban = Write::SetBan {
        jid: bare(ROMEO),
        reason: Some("spam".to_owned()),
    };
    store.write(ban).await.expect("a store");
}

/// Returns a cluster whose last node has renewed its entry for Romeo.
async fn cluster_with_renewed_entry(nodes: u32) -> TestCluster {
    let cluster = TestCluster::with_separate_connections(nodes).await;
    cluster.nodes[0].account(ROMEO).await;
    sleep(MINUTE / 2).await;
    let last = cluster.nodes.last().expect("a node");
    assert_eq!(reads_within(MINUTE + MINUTE / 12, last).await, 1);
    cluster
}

#[tokio::test(start_paused = true)]
async fn single_server_reads_an_account_once_an_hour() {
    let server = TestServer::new().await;
    server.account(ROMEO).await;
    assert_eq!(reads_within(59 * MINUTE, &server).await, 1);
    assert_eq!(reads_within(2 * MINUTE, &server).await, 1);
}

#[tokio::test(start_paused = true)]
async fn writes_of_other_nodes_do_not_expire_unchanged_accounts() {
    let cluster = cluster_with_renewed_entry(2).await;
    for number in 0..3 {
        cluster.nodes[0]
            .account(&format!("user{number}@example.com"))
            .await;
        assert_eq!(reads_within(MINUTE / 2, &cluster.nodes[1]).await, 0);
    }
    let access = &cluster.nodes[0].access;
    access.ban(&bare(ROMEO), "spam").await.expect("bans");
    assert!(is_banned(&cluster.nodes[1]).await);
}

#[tokio::test(start_paused = true)]
async fn change_by_a_server_outside_the_cluster_applies_within_a_minute() {
    let cluster = cluster_with_renewed_entry(1).await;
    ban(&cluster.store.connect()).await;
    assert_eq!(reads_within(MINUTE, &cluster.nodes[0]).await, 1);
    assert!(is_banned(&cluster.nodes[0]).await);
    // Renewals resume once that server writes no more.
    reads_within(MINUTE, &cluster.nodes[0]).await;
    assert_eq!(reads_within(2 * MINUTE, &cluster.nodes[0]).await, 0);
}

#[tokio::test(start_paused = true)]
async fn change_by_a_node_that_crashes_before_invalidating_applies_within_a_minute() {
    let mut cluster = cluster_with_renewed_entry(3).await;
    ban(&*cluster.nodes[1].store).await;
    cluster.kill(1).await;
    cluster.restart(1).await;
    reads_within(MINUTE, &cluster.nodes[2]).await;
    assert!(is_banned(&cluster.nodes[2]).await);
}

#[tokio::test(start_paused = true)]
async fn change_on_the_other_side_of_a_partition_applies_within_a_minute() {
    let cluster = cluster_with_renewed_entry(3).await;
    cluster.partition(&[2]);
    let access = &cluster.nodes[0].access;
    access.ban(&bare(ROMEO), "spam").await.expect("bans");
    assert!(!is_banned(&cluster.nodes[2]).await);
    reads_within(MINUTE, &cluster.nodes[2]).await;
    assert!(is_banned(&cluster.nodes[2]).await);
}

#[tokio::test(start_paused = true)]
async fn late_commit_of_an_in_doubt_change_applies_within_a_minute() {
    let cluster = cluster_with_renewed_entry(2).await;
    let (doubt, resolver) = InDoubtCommit::new("no reply".to_owned(), None);
    let change = cluster.nodes[0]
        .router
        .accounts()
        .begin(&[bare(ROMEO)])
        .await;
    change.end(&Err(StoreError::InDoubt(doubt)), &[]).await;
    for node in &cluster.nodes {
        reads_within(MINUTE + MINUTE / 2, node).await;
    }
    ban(&*cluster.nodes[0].store).await;
    drop(resolver);
    sleep(MINUTE).await;
    for node in &cluster.nodes {
        assert!(is_banned(node).await);
    }
}

#[tokio::test(start_paused = true)]
async fn chat_message_does_not_read_the_roster_of_its_recipient() {
    let server = TestServer::new().await;
    let juliet = server.login("juliet@example.com/balcony").await;
    server.put_item(ROMEO, JULIET, Subscription::Both).await;
    server.router.accounts().release_unused();
    let before = server.store.count_roster_rows();
    juliet
        .send("<message to='romeo@example.com' type='chat'><body>hi</body></message>")
        .await;
    assert_eq!(server.store.count_roster_rows(), before);

    let romeo = server.router.accounts().find(&bare(ROMEO)).get().await;
    let romeo = romeo.expect("a store").expect("an account");
    assert!(romeo.shows_presence_to(&bare(JULIET)));
}

#[tokio::test(start_paused = true)]
async fn releasing_memory_keeps_the_accounts_of_sessions() {
    let server = TestServer::new().await;
    let _juliet = server.login("juliet@example.com/balcony").await;
    server.account(ROMEO).await;
    let accounts = server.router.accounts();
    accounts.find(&bare(ROMEO)).get().await.expect("a store");
    assert_eq!(accounts.release_unused(), 1);
    assert!(matches!(accounts.find(&bare(JULIET)), MaybeReady::Now(_)));
    assert!(!matches!(accounts.find(&bare(ROMEO)), MaybeReady::Now(_)));
}

#[tokio::test(start_paused = true)]
async fn cache_is_not_exact_beside_a_writer_outside_the_cluster() {
    let cluster = cluster_with_renewed_entry(1).await;
    let (router, romeo) = (&cluster.nodes[0].router, bare(ROMEO));
    let stamp = router.account_stamp(&romeo);
    assert!(router.exact_account(&romeo).is_some() && router.is_account_unchanged(&romeo, stamp));
    ban(&cluster.store.connect()).await;
    sleep(MINUTE / 5).await;
    assert!(router.exact_account(&romeo).is_none());
    sleep(2 * MINUTE).await;
    assert!(router.is_exact_since(Instant::now()) && !router.is_account_unchanged(&romeo, stamp));
}
