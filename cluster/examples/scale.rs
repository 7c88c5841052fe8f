//! Measures the leader's CPU time per bind in a cluster of 50 nodes. The leader runs on a dedicated
//! thread, whose CPU time is measured. The other 49 nodes bind sessions, and each keeps the whole
//! session table.
//!
//! `cargo run --release -p cluster --example scale [sessions]`

use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{Cluster, Disk, Member, MemberParts, NoEvents, NodeAddress, NodeId, Settings};
use tokio::runtime::{Builder, Runtime};
use xmpp_core::Jid;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NODES: u32 = 50;
/// Number of clients that bind concurrently.
const CONCURRENT_CLIENTS: u64 = 980;

fn main() {
    let wanted = std::env::args().nth(1).and_then(|text| text.parse().ok());
    let sessions: u64 = wanted.unwrap_or(100_000);
    let network = MemoryNetwork::new(
        1,
        NetworkConditions {
            delay: Duration::ZERO..Duration::ZERO,
            lost_per_mille: 0,
        },
    );
    let of_leader = Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .expect("a runtime");
    let of_others = Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .expect("a runtime");
    let leader = start(&of_leader, &network, 1);
    of_leader
        .block_on(async { leader.create_cluster().await })
        .expect("a new cluster");
    let others: Vec<Arc<Member>> = (2..=NODES)
        .map(|id| start(&of_others, &network, id))
        .collect();
    of_others.block_on(async {
        for member in &others {
            assert!(
                member.join(NodeId(1), Duration::from_secs(20)).await,
                "a node joins"
            );
            assert!(
                member.is_up_within(Duration::from_secs(20)).await,
                "a node is up"
            );
        }
    });
    assert_eq!(leader.status().leader, Some(NodeId(1)));

    let cpu = cpu_time(&of_leader);
    let started = Instant::now();
    let idle = {
        std::thread::sleep(Duration::from_secs(5));
        (cpu_time(&of_leader) - cpu).as_secs_f64() / started.elapsed().as_secs_f64()
    };
    println!(
        "when idle, the leader of {NODES} nodes uses {:.1} % of a core",
        idle * 100.0
    );

    let cpu = cpu_time(&of_leader);
    let started = Instant::now();
    of_others.block_on(binds(&others, sessions));
    let elapsed = started.elapsed();
    let cpu = cpu_time(&of_leader) - cpu;
    println!(
        "{sessions} binds of {} nodes in {elapsed:.1?}, all on this machine",
        NODES - 1
    );
    println!(
        "leader CPU time: {:.1} us per bind",
        cpu.as_secs_f64() * 1e6 / sessions as f64
    );

    let victim = others.last().expect("a node");
    let had = leader.table().count_of(NodeId(NODES));
    let settings = Settings::default();
    of_others.block_on(victim.stop());
    network.detach(NodeId(NODES));
    let started = Instant::now();
    while leader.table().count_of(NodeId(NODES)) > 0 {
        std::thread::sleep(Duration::from_millis(1));
    }
    let elapsed = started.elapsed();
    println!(
        "{had} sessions removed {elapsed:.1?} after their node stopped (node timeout: {:?})",
        settings.node_timeout
    );
    std::process::exit(0);
}

fn start(runtime: &Runtime, network: &MemoryNetwork, id: u32) -> Arc<Member> {
    runtime.block_on(async {
        let parts = MemberParts {
            id: NodeId(id),
            peer: NodeAddress {
                name: format!("node-{id}"),
                address: String::new(),
            },
            disk: Disk::Memory(Default::default()),
            transport: Arc::new(network.transport(NodeId(id))),
            sender: Arc::new(network.message_sender(NodeId(id))),
            settings: Settings {
                snapshot_after_bytes: 1 << 30,
                ..Settings::default()
            },
            seed: u64::from(id),
            start: 1,
            table: Arc::default(),
            events: Arc::new(NoEvents),
        };
        // Start on the runtime's worker thread, where the tasks it spawns will also run.
        let member = tokio::spawn(Member::start(parts))
            .await
            .expect("a task")
            .expect("a node starts");
        let member = Arc::new(member);
        network.attach(NodeId(id), &member.answers());
        member
    })
}

async fn binds(members: &[Arc<Member>], sessions: u64) {
    let clients = (0..CONCURRENT_CLIENTS).map(|client| {
        let member = members[client as usize % members.len()].clone();
        tokio::spawn(async move {
            for number in 0..sessions / CONCURRENT_CLIENTS {
                let jid = Jid::parse(&format!("user{number}of{client}@example.org/phone"))
                    .expect("an address");
                member
                    .open(&jid, member.next_session())
                    .await
                    .expect("a bind");
            }
        })
    });
    for client in clients.collect::<Vec<_>>() {
        client.await.expect("a client");
    }
}

/// Returns the CPU time that the runtime's worker thread has used so far.
fn cpu_time(runtime: &Runtime) -> Duration {
    let used = runtime.block_on(async {
        tokio::spawn(async { std::fs::read_to_string("/proc/thread-self/schedstat") })
            .await
            .expect("a task")
    });
    let used = used.expect("schedstat");
    Duration::from_nanos(
        used.split(' ')
            .next()
            .and_then(|text| text.parse().ok())
            .expect("a number"),
    )
}
