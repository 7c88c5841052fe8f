//! What the leader of fifty nodes has to do for a bind: it runs on a thread of its own, whose time is
//! counted, and the other forty-nine bind, each at its own place, and keep the whole table.
//!
//! `cargo run --release -p cluster --example scale [sessions]`

use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster::transport::{MemoryNetwork, Weather};
use cluster::{Cluster, Disk, Member, MemberParts, NoEvents, NodeAddress, NodeId, Settings};
use tokio::runtime::{Builder, Runtime};
use xmpp_core::Jid;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const NODES: u32 = 50;
/// Clients that bind at the same time.
const AT_ONCE: u64 = 980;

fn main() {
    let wanted = std::env::args().nth(1).and_then(|text| text.parse().ok());
    let sessions: u64 = wanted.unwrap_or(100_000);
    let network = MemoryNetwork::new(
        1,
        Weather {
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
        .block_on(async { leader.bootstrap().await })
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

    let (cpu, begun) = (cpu_of(&of_leader), Instant::now());
    let idle = {
        std::thread::sleep(Duration::from_secs(5));
        (cpu_of(&of_leader) - cpu).as_secs_f64() / begun.elapsed().as_secs_f64()
    };
    println!(
        "at rest the leader of {NODES} nodes takes {:.1} % of a core",
        idle * 100.0
    );

    let (cpu, begun) = (cpu_of(&of_leader), Instant::now());
    of_others.block_on(binds(&others, sessions));
    let (took, cpu) = (begun.elapsed(), cpu_of(&of_leader) - cpu);
    println!(
        "{sessions} binds of {} nodes in {took:.1?}: all together on this machine",
        NODES - 1
    );
    println!(
        "the leader's work: {:.1} us a bind",
        cpu.as_secs_f64() * 1e6 / sessions as f64
    );

    let gone = others.last().expect("a node");
    let had = leader.table().count_of(NodeId(NODES));
    let settings = Settings::default();
    of_others.block_on(gone.stop());
    network.detach(NodeId(NODES));
    let begun = Instant::now();
    while leader.table().count_of(NodeId(NODES)) > 0 {
        std::thread::sleep(Duration::from_millis(1));
    }
    let took = begun.elapsed();
    println!(
        "a node of {had} sessions was gone {took:.1?} after its end ({:?} of it is patience)",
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
        // On the runtime's own threads, as all that it starts.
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
    let clients = (0..AT_ONCE).map(|client| {
        let member = members[client as usize % members.len()].clone();
        tokio::spawn(async move {
            for number in 0..sessions / AT_ONCE {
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

/// What the runtime's worker has used of a core so far.
fn cpu_of(runtime: &Runtime) -> Duration {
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
