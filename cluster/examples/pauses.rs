//! Measures the longest pause of Raft's thread, and the longest lookup, with a large session table.
//!
//! Two nodes run in one process, each with its log on disk and Raft on its own thread. The
//! default of ten million sessions needs 7 GB of memory and 2 GB in the temporary directory.
//!
//! `cargo run --profile dist -p cluster --example pauses [sessions]`

use std::fs::File;
use std::os::unix::fs::FileExt;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{
    BATCH_MAX_COMMANDS, Cluster, Command, Disk, Member, MemberParts, NoEvents, NodeAddress, NodeId,
    Settings,
};
use futures_util::future::join_all;
use parking_lot::Mutex;
use tokio::runtime::{Builder, Handle};
use tokio::time::sleep;
use xmpp_core::{BareJid, Jid};

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const LEADER: NodeId = NodeId(1);
const FOLLOWER: NodeId = NodeId(2);
/// The follower hosts one session in this many, as in a cluster of this many nodes.
const NODES: u64 = 50;
/// Enough concurrent clients to fill every batch.
const CLIENTS: u64 = 1024;
const PROBE_INTERVAL: Duration = Duration::from_millis(5);
/// Longer than a node takes to free a replaced table of ten million sessions in the background.
const FREEING_TIME: Duration = Duration::from_mins(1);
const LIMIT: Duration = Duration::from_mins(10);

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let wanted = std::env::args().nth(1).and_then(|text| text.parse().ok());
    let sessions: u64 = wanted.unwrap_or(10_000_000);
    let on_follower = sessions / NODES;
    let folder = tempfile::TempDir::new().expect("a temporary directory");
    let conditions = NetworkConditions {
        delay: Duration::ZERO..Duration::ZERO,
        lost_per_mille: 0,
    };
    let network = MemoryNetwork::new(1, conditions);
    let threads = [spawn_thread(), spawn_thread()];
    let leader = start(&threads[0], &network, LEADER, folder.path()).await;
    let follower = start(&threads[1], &network, FOLLOWER, folder.path()).await;
    leader.create_cluster().await.expect("a new cluster");
    assert!(leader.is_up_within(LIMIT).await, "the leader is up");
    let probes = [
        Probe::start(&threads[0], || {}),
        Probe::start(&threads[1], || {}),
        probe_lookups([&leader, &follower]),
    ];

    println!("Longest pause in ms: without (and with) the time spent waiting for a CPU");
    println!(
        "{:<36}{:>8}{:>18}{:>18}{:>18}",
        "phase", "seconds", "leader's Raft", "follower's Raft", "lookups"
    );
    let mut started = Instant::now();
    let mut report = |phase: &str| {
        let seconds = std::mem::replace(&mut started, Instant::now()).elapsed();
        let pauses: String = probes.iter().map(Probe::take).collect();
        println!("{phase:<36}{:>8.1}{pauses}", seconds.as_secs_f64());
    };

    let filling = threads[0].spawn(fill(leader.clone(), on_follower..sessions));
    filling.await.expect("a task");
    report("fill the table");

    snapshot_during_binds(&leader, on_follower).await;
    report("snapshot and purge the log");

    assert!(follower.join(LEADER, LIMIT).await, "the follower joins");
    assert!(follower.is_up_within(LIMIT).await, "the follower is up");
    bind(&follower, 0..on_follower).await;
    report("add a node");

    let member = leader.clone();
    let listed = tokio::task::spawn_blocking(move || member.sessions_on(FOLLOWER).len());
    assert_eq!(listed.await.expect("a list") as u64, on_follower);
    report("list its sessions");

    assert_eq!(leader.table().len() as u64, sessions);
    network.cut(LEADER, FOLLOWER);
    until(|| !leader.nodes().contains(&FOLLOWER)).await;
    report(&format!("declare it down ({on_follower} sessions)"));

    snapshot_during_binds(&leader, on_follower).await;
    network.heal();
    until(|| leader.table().len() as u64 == sessions).await;
    report("replace its table with a snapshot");

    sleep(FREEING_TIME).await;
    report("free its old table");

    leader.stop().await;
    follower.stop().await;
}

/// Starts a node on a thread of its own, as the server does.
async fn start(thread: &Handle, network: &MemoryNetwork, id: NodeId, folder: &Path) -> Arc<Member> {
    let parts = MemberParts {
        id,
        peer: NodeAddress {
            name: format!("node-{}", id.0),
            address: String::new(),
        },
        disk: Disk::Folder(folder.join(id.0.to_string())),
        transport: Arc::new(network.transport(id)),
        sender: Arc::new(network.message_sender(id)),
        settings: Settings::default(),
        seed: u64::from(id.0),
        start: 1,
        table: Arc::default(),
        events: Arc::new(NoEvents),
    };
    let network = network.clone();
    let starting = thread.spawn(async move {
        let member = Member::start(parts).await.expect("a node starts");
        network.attach(id, &member.answers());
        Arc::new(member)
    });
    starting.await.expect("a task")
}

fn spawn_thread() -> Handle {
    let runtime = Builder::new_current_thread().enable_all().build();
    let runtime = runtime.expect("a runtime");
    let handle = runtime.handle().clone();
    std::thread::spawn(move || runtime.block_on(std::future::pending::<()>()));
    handle
}

/// Probes a thread that looks up enough accounts to take nearly every shard's lock.
fn probe_lookups(members: [&Arc<Member>; 2]) -> Probe {
    let members = members.map(Arc::clone);
    let accounts: Vec<BareJid> = (0..256).map(|number| jid(number).bare()).collect();
    Probe::start(&spawn_thread(), move || {
        for member in &members {
            accounts.iter().for_each(|one| drop(member.find(one)));
        }
    })
}

fn jid(number: u64) -> Jid {
    let resource = number * 7 % 65536;
    Jid::parse(&format!("user{number}@example.org/phone-{resource:04x}")).expect("a JID")
}

/// Adds one session for each number, in full batches as the state machine does. It bypasses the log
/// to save time; the follower gets these sessions from a snapshot.
async fn fill(leader: Arc<Member>, numbers: std::ops::Range<u64>) {
    for number in numbers {
        let (jid, session) = (jid(number), leader.next_session());
        leader.table().apply(Command::Open { jid, session });
        if number % BATCH_MAX_COMMANDS as u64 == 0 {
            tokio::task::yield_now().await;
        }
    }
}

/// Binds one session for each number through the log, replacing any earlier one.
async fn bind(member: &Arc<Member>, numbers: std::ops::Range<u64>) {
    let next = Arc::new(AtomicU64::new(numbers.start));
    let clients = (0..CLIENTS).map(|_| {
        let (member, next) = (member.clone(), next.clone());
        tokio::spawn(async move {
            while let number = next.fetch_add(1, Ordering::Relaxed)
                && number < numbers.end
            {
                // A long pause makes a bind time out.
                let jid = jid(number);
                while member.open(&jid, member.next_session()).await.is_err() {}
            }
        })
    });
    for client in join_all(clients).await {
        client.expect("a client");
    }
}

/// Takes a snapshot and purges the log, while `count` of the leader's sessions are replaced.
async fn snapshot_during_binds(leader: &Arc<Member>, count: u64) {
    // Write more entries than a purge keeps, so that a follower that is cut off needs the snapshot.
    for _ in 0..300 {
        bind(leader, count..count + 1).await;
    }
    let index = leader.status().applied;
    leader.snapshot().await;
    bind(leader, count..2 * count).await;
    // The request is ignored while an automatic snapshot is being written.
    while leader.status().snapshot < index {
        leader.snapshot().await;
        sleep(Duration::from_millis(500)).await;
    }
    // The purge follows the snapshot, and reports no progress.
    sleep(Duration::from_secs(2)).await;
}

async fn until(holds: impl Fn() -> bool) {
    let started = Instant::now();
    while !holds() {
        assert!(started.elapsed() < LIMIT, "the phase timed out");
        sleep(Duration::from_millis(10)).await;
    }
    // Let the probes record a pause that has just ended.
    sleep(Duration::from_millis(500)).await;
}

/// Records by how much a periodic task on one thread is late.
struct Probe(Arc<Mutex<Pauses>>);

#[derive(Default)]
struct Pauses {
    /// The longest time that the thread spent computing, or blocked on a lock or on I/O.
    own: Duration,
    /// The longest pause, including the time that other threads and processes had the CPU.
    total: Duration,
}

impl Probe {
    fn start(thread: &Handle, work: impl Fn() + Send + 'static) -> Probe {
        let pauses = Arc::new(Mutex::new(Pauses::default()));
        let probe = Probe(pauses.clone());
        thread.spawn(async move {
            let schedstat = File::open("/proc/thread-self/schedstat").expect("schedstat");
            let mut before = clocks(&schedstat);
            loop {
                sleep(PROBE_INTERVAL).await;
                work();
                let now = clocks(&schedstat);
                let total = (now.0 - before.0).saturating_sub(PROBE_INTERVAL);
                let mut pauses = pauses.lock();
                pauses.own = pauses.own.max(total.saturating_sub(now.1 - before.1));
                pauses.total = pauses.total.max(total);
                before = now;
            }
        });
        probe
    }

    /// Returns the longest pauses since the last call, as a column of the report.
    fn take(&self) -> String {
        let Pauses { own, total } = std::mem::take(&mut *self.0.lock());
        let both = format!("{} ({})", own.as_millis(), total.as_millis());
        format!("{both:>18}")
    }
}

/// Returns the current time, and how long this thread has waited for a CPU until then.
fn clocks(schedstat: &File) -> (Instant, Duration) {
    let waited = || {
        let mut bytes = [0; 64];
        let length = schedstat.read_at(&mut bytes, 0).expect("schedstat");
        let text = String::from_utf8_lossy(&bytes[..length]);
        let nanos = text.split(' ').nth(1).and_then(|text| text.parse().ok());
        Duration::from_nanos(nanos.expect("a number"))
    };
    loop {
        // Retry if the thread was preempted between the two readings.
        let (before, now) = (waited(), Instant::now());
        if waited() == before {
            return (now, before);
        }
    }
}
