//! Measures the failover time of clusters of 3, 5 and 9 nodes with the default settings.
//!
//! Each node is a process with its log on disk and TLS links on loopback. The leader is killed with
//! SIGKILL. Both times are those of the slowest survivor: until its first bind succeeds, and until
//! its table has none of the dead node's sessions.
//!
//! `cargo run --release -p cluster --example failover [runs]`

use std::io::{BufRead, BufReader, Lines, Write};
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use cluster::links::{Bounds, Links, LinksParts, Proof};
use cluster::transport::Transport;
use cluster::{
    Cluster, Disk, EncodedMessage, Member, MemberParts, MessageReceiver, NoEvents, NodeAddress,
    NodeId, Role, SessionTable, Settings,
};
use futures_util::future::join_all;
use tokio::runtime::{Builder, Handle};
use xmpp_core::Jid;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The node that creates the cluster.
const FIRST: NodeId = NodeId(1);
const SESSIONS_PER_NODE: usize = 1000;
const LIMIT: Duration = Duration::from_mins(1);

fn main() {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match arguments.as_slice() {
        [mode, id, folder, first @ ..] if mode == "node" => {
            let id = NodeId(id.parse().expect("a node id"));
            run_node(id, Path::new(folder), first.first());
        }
        [runs] => report(runs.parse().expect("a number of runs")),
        _ => report(7),
    }
}

fn report(runs: usize) {
    println!(
        "Milliseconds after the leader was killed: median (minimum to maximum) of {runs} runs"
    );
    for nodes in [3, 5, 9] {
        let (bound, removed) = (0..runs).map(|_| kill_leader(nodes)).unzip();
        let load = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
        println!(
            "{nodes} nodes: binds succeed {}, sessions removed {}, load average {}",
            summary(bound),
            summary(removed),
            load.split(' ').next().unwrap_or_default()
        );
    }
}

fn summary(mut times: Vec<Duration>) -> String {
    times.sort_unstable();
    let at = |index: usize| times[index].as_millis();
    let count = times.len();
    format!("{} ({} to {})", at(count / 2), at(0), at(count - 1))
}

/// Forms a cluster and kills its leader. Returns the times until binds succeed, and until the
/// leader's sessions are removed.
fn kill_leader(count: u32) -> (Duration, Duration) {
    let folder = tempfile::TempDir::new().expect("a temporary directory");
    let mut nodes = Vec::new();
    let mut first = None;
    for id in 1..=count {
        let mut node = NodeProcess::spawn(id, folder.path(), first.as_ref());
        let address = node.receive();
        first.get_or_insert(address);
        nodes.push(node);
    }
    let mut leader = 0;
    for node in &mut nodes {
        node.send(count);
        leader = node.receive().parse().expect("the leader's id");
    }
    let started = Instant::now();
    drop(nodes.remove(leader as usize - 1));
    nodes.iter_mut().for_each(|node| node.send(leader));
    let mut slowest = || {
        nodes.iter_mut().for_each(|node| drop(node.receive()));
        started.elapsed()
    };
    (slowest(), slowest())
}

/// A child process that executes `run_node`. Dropping it kills the process.
struct NodeProcess {
    child: Child,
    output: Lines<BufReader<ChildStdout>>,
}

impl NodeProcess {
    fn spawn(id: u32, folder: &Path, first: Option<&String>) -> NodeProcess {
        let mut child = Command::new(std::env::current_exe().expect("this program"))
            .args(["node", &id.to_string()])
            .arg(folder.join(id.to_string()))
            .args(first)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("a process");
        let output = BufReader::new(child.stdout.take().expect("a pipe")).lines();
        NodeProcess { child, output }
    }

    fn send(&mut self, number: u32) {
        let input = self.child.stdin.as_mut().expect("a pipe");
        writeln!(input, "{number}").expect("the node runs");
    }

    fn receive(&mut self) -> String {
        self.output.next().expect("the node runs").expect("a line")
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Runs one node, which joins the node at the address `first` or else creates the cluster.
///
/// | Input line | Output lines |
/// |---|---|
/// | | The node's address, once it has bound its sessions |
/// | The number of nodes | The leader's id, once the cluster is complete |
/// | The id of the killed node | `bound`, then `removed` |
fn run_node(id: NodeId, folder: &Path, first: Option<&String>) {
    let runtime = || {
        let runtime = Builder::new_multi_thread()
            .worker_threads(1)
            .enable_all()
            .build();
        runtime.expect("a runtime")
    };
    let (raft, messages) = (runtime(), runtime());
    let (member, links) = raft.block_on(start(id, folder, first, messages.handle().clone()));
    let bind = async |name: String| {
        let jid = Jid::parse(&format!("{name}-{}@example.org/phone", id.0)).expect("a JID");
        let started = Instant::now();
        while member.open(&jid, member.next_session()).await.is_err() {
            assert!(started.elapsed() < LIMIT, "binds keep failing");
        }
    };
    let clients = (0..SESSIONS_PER_NODE).map(|number| bind(format!("user{number}")));
    raft.block_on(join_all(clients));
    println!("{}", links.address());

    let mut input = std::io::stdin()
        .lines()
        .map_while(|line| line.ok()?.parse::<u32>().ok());
    let Some(count) = input.next() else { return };
    until(|| is_complete(&member, count as usize));
    println!("{}", member.status().leader.expect("a leader").0);

    let Some(killed) = input.next() else { return };
    raft.block_on(bind("late".to_owned()));
    println!("bound");
    until(|| member.table().count_of(NodeId(killed)) == 0);
    println!("removed");
    // The other survivors need this node for their quorum.
    input.next();
}

async fn start(
    id: NodeId,
    folder: &Path,
    first: Option<&String>,
    messages: Handle,
) -> (Member, Arc<Links>) {
    let name = |id: NodeId| format!("meerkat@node-{}", id.0);
    let table = Arc::new(SessionTable::default());
    let links = Links::start(LinksParts {
        id: Some(id),
        name: name(id),
        incarnation: 1,
        identity: None,
        software: String::new(),
        version: table.watch_version(),
        supported: cluster::wire::OLDEST..=cluster::wire::READS,
        listen: "127.0.0.1:0".parse().expect("an address"),
        proof: Proof::Cookie("a long and random cookie".into()),
        raft: Handle::current(),
        messages,
        bounds: Bounds::default(),
        only_private_peers: true,
        known_addresses: |_| Vec::new(),
    })
    .expect("links");
    let parts = MemberParts {
        id,
        peer: NodeAddress {
            name: name(id),
            address: links.address().to_string(),
        },
        disk: Disk::Folder(folder.to_owned()),
        transport: links.clone(),
        sender: links.clone(),
        settings: Settings::default(),
        seed: u64::from(std::process::id()),
        start: 1,
        table,
        events: Arc::new(NoEvents),
    };
    let member = Member::start(parts).await.expect("a node starts");
    links.attach(member.answers(), Arc::new(NoMessages));
    match first.cloned() {
        Some(address) => {
            let name = name(FIRST);
            links.know(FIRST, &NodeAddress { name, address });
            assert!(member.join(FIRST, LIMIT).await, "the node joins");
        }
        None => member.create_cluster().await.expect("a new cluster"),
    }
    assert!(member.is_up_within(LIMIT).await, "the node is up");
    (member, links)
}

/// Returns whether the node knows all sessions and the final set of voters.
fn is_complete(member: &Member, count: usize) -> bool {
    let status = member.status();
    let voters = status.nodes.iter().filter(|n| n.role != Role::Learner);
    status.has_quorum
        && status.applied == status.last_log
        && voters.count() == count.min(5)
        && member.table().len() == count * SESSIONS_PER_NODE
}

fn until(holds: impl Fn() -> bool) {
    let started = Instant::now();
    while !holds() {
        assert!(started.elapsed() < LIMIT, "the cluster makes no progress");
        std::thread::sleep(Duration::from_millis(5));
    }
}

struct NoMessages;

impl MessageReceiver for NoMessages {
    fn received(&self, _from: NodeId, _message: EncodedMessage) {}
    fn returned(&self, _to: NodeId, _messages: Vec<EncodedMessage>) {}
}
