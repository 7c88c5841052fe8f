//! Measures session bind latency and throughput through Raft. Three nodes run in one process, flush
//! every commit to disk, and use the in-memory network without added delay.
//!
//! `cargo run --release -p cluster --example binds [directory]`

use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{Cluster, Disk, Member, MemberParts, NoEvents, NodeAddress, NodeId, Settings};
use xmpp_core::Jid;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

#[tokio::main]
async fn main() {
    let folder = std::env::args()
        .nth(1)
        .unwrap_or_else(|| "/tmp/meerkat-binds".to_owned());
    let _ = std::fs::remove_dir_all(&folder);
    let reliable = NetworkConditions {
        delay: Duration::ZERO..Duration::ZERO,
        lost_per_mille: 0,
    };
    let network = MemoryNetwork::new(1, reliable);
    let mut members = Vec::new();
    for id in 1..=3u32 {
        let parts = MemberParts {
            id: NodeId(id),
            peer: NodeAddress {
                name: format!("node-{id}"),
                address: String::new(),
            },
            disk: Disk::Folder(format!("{folder}/{id}").into()),
            transport: Arc::new(network.transport(NodeId(id))),
            sender: Arc::new(network.message_sender(NodeId(id))),
            settings: Settings::default(),
            seed: u64::from(id),
            start: 1,
            table: Arc::default(),
            events: Arc::new(NoEvents),
        };
        let member = Arc::new(Member::start(parts).await.expect("a node starts"));
        network.attach(NodeId(id), &member.answers());
        if id == 1 {
            member.create_cluster().await.expect("a new cluster");
        } else {
            assert!(member.join(NodeId(1), Duration::from_secs(10)).await);
        }
        assert!(member.is_up_within(Duration::from_secs(10)).await);
        members.push(member);
    }
    tokio::time::sleep(Duration::from_secs(2)).await;
    for (name, member) in [("leader", 0), ("follower", 1)] {
        measure_idle_latency(name, &members[member]).await;
    }
    for at_once in [64, 256, 1024] {
        measure_throughput(&members, at_once).await;
    }
    for member in &members {
        member.stop().await;
    }
}

async fn measure_idle_latency(name: &str, member: &Arc<Member>) {
    let mut elapsed = Vec::new();
    for number in 0..500 {
        let jid = Jid::parse(&format!("rest{number}@example.org/{name}")).expect("an address");
        let started = Instant::now();
        member
            .open(&jid, member.next_session())
            .await
            .expect("a bind");
        elapsed.push(started.elapsed());
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
    elapsed.sort();
    println!(
        "single bind on an idle {name}: p50 {:?}, p99 {:?}",
        elapsed[250], elapsed[495]
    );
}

/// Runs `at_once` concurrent clients, spread over all nodes. Each binds sessions sequentially.
async fn measure_throughput(members: &[Arc<Member>], at_once: usize) {
    const BINDS: usize = 60_000;
    let started = Instant::now();
    let clients = (0..at_once).map(|client| {
        let member = members[client % members.len()].clone();
        tokio::spawn(async move {
            let mut longest = Duration::ZERO;
            for number in 0..BINDS / at_once {
                let jid = Jid::parse(&format!(
                    "user{number}of{client}in{at_once}@example.org/phone"
                ));
                let jid = jid.expect("an address");
                let started = Instant::now();
                member
                    .open(&jid, member.next_session())
                    .await
                    .expect("a bind");
                longest = longest.max(started.elapsed());
            }
            longest
        })
    });
    let mut longest = Duration::ZERO;
    for client in clients.collect::<Vec<_>>() {
        longest = longest.max(client.await.expect("a client"));
    }
    let elapsed = started.elapsed();
    let rate = (BINDS / at_once * at_once) as f64 / elapsed.as_secs_f64();
    println!("{at_once} concurrent: {rate:.0} binds/s, max {longest:?}");
}
