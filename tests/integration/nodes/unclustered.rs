//! Servers that share a database and a domain are reported unless they form a cluster.

use std::sync::Arc;

use meerkat_base::time::Clock;
use meerkat_node::{ClusterParts, Node};
use meerkat_storage::memory::MemoryStore;
use tempfile::TempDir;

use super::{Servers, pause};

/// Milliseconds in which a server is reported.
const REPORTED: u64 = 60_000;

async fn standalone(database: &MemoryStore, domain: &str) -> (Arc<Node>, TempDir) {
    let text = format!("[general]\nhosts = ['{domain}']");
    let config = meerkat_config::parse(&text, "meerkat.toml".as_ref(), &[]);
    let folder = TempDir::new().expect("a folder");
    let node = Node::build(
        config.expect("a valid configuration"),
        folder.path(),
        Arc::new(database.connect()),
        Clock::runtime(),
        Arc::default(),
        ClusterParts::single_node(),
    );
    let node = node.await.expect("a node");
    start_jobs(&node, false);
    (node, folder)
}

/// A node without listeners runs no jobs.
fn start_jobs(node: &Arc<Node>, is_clustered: bool) {
    node.watch_store();
    node.watch_unclustered_servers(is_clustered);
}

fn count(node: &Node) -> usize {
    let count = node.unclustered_servers().len();
    let metric = format!("\nmeerkat_database_unclustered_servers {count}\n");
    assert!(node.metrics.text().contains(&metric));
    count
}

#[tokio::test(start_paused = true)]
async fn servers_with_a_common_domain_are_reported_until_one_stops() {
    let database = MemoryStore::new();
    let (first, _first) = standalone(&database, "localhost").await;
    let (second, _second) = standalone(&database, "localhost").await;
    let (independent, _independent) = standalone(&database, "verona.example").await;
    pause(REPORTED).await;
    assert_eq!(
        [&first, &second, &independent].map(|it| count(it)),
        [1, 1, 0]
    );
    let seen = &first.unclustered_servers()[0].seen;
    assert!(seen.contains("host-2 also serves localhost"), "{seen}");

    second.stop().await;
    pause(REPORTED / 2).await;
    assert_eq!(count(&first), 0);
}

#[tokio::test(start_paused = true)]
async fn restart_is_not_reported_even_if_the_processes_overlap() {
    let database = MemoryStore::new();
    let (old, _old) = standalone(&database, "localhost").await;
    pause(REPORTED).await;
    let (new, _new) = standalone(&database, "localhost").await;
    pause(15_000).await;
    old.stop().await;
    for _ in 0..REPORTED / 5_000 {
        assert_eq!((count(&old), count(&new)), (0, 0));
        pause(5_000).await;
    }
}

#[tokio::test(start_paused = true)]
async fn cluster_reports_only_a_server_outside_it() {
    let servers = Servers::on(2, |_| {}, |store| Arc::new(store.connect())).await;
    servers.nodes.iter().for_each(|node| start_jobs(node, true));
    let (outside, _folder) = standalone(&servers.store, "localhost").await;
    pause(REPORTED).await;
    let nodes = [&servers.nodes[0], &servers.nodes[1], &outside];
    assert_eq!(nodes.map(|it| count(it)), [1, 1, 2]);
}
