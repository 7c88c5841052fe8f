//! Measures the cost of one hop between nodes: CPU per peer message (both nodes together), message
//! latency, and heartbeat latency during a message flood.
//!
//! `cargo run --release -p cluster --example links`

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use bytes::Bytes;
use cluster::links::{Bounds, Links, LinksParts, Proof};
use cluster::transport::{Answers, Transport};
use cluster::{
    EncodedMessage, Fut, MessageReceiver, MessageSender, NodeAddress, NodeId, SessionTable,
};
use parking_lot::Mutex;
use tokio::runtime::Runtime;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

const MESSAGE_BYTES: usize = 500;

struct Echo;

impl Answers for Echo {
    fn answer(self: Arc<Self>, _from: NodeId, request: Bytes) -> Fut<'static, Bytes> {
        Box::pin(std::future::ready(request))
    }
}

/// Counts received peer messages and records their latency. Each message starts with its send time.
struct LatencyRecorder {
    begin: Instant,
    count: AtomicU64,
    is_timed: AtomicBool,
    nanos: Mutex<Vec<u64>>,
}

impl MessageReceiver for LatencyRecorder {
    fn received(&self, _from: NodeId, message: EncodedMessage) {
        self.count.fetch_add(1, Ordering::Relaxed);
        if self.is_timed.load(Ordering::Relaxed) {
            let sent = message
                .0
                .first_chunk::<8>()
                .map_or(0, |bytes| u64::from_be_bytes(*bytes));
            self.nanos
                .lock()
                .push((self.begin.elapsed().as_nanos() as u64).saturating_sub(sent));
        }
    }

    fn returned(&self, _to: NodeId, _messages: Vec<EncodedMessage>) {}
}

struct Node {
    links: Arc<Links>,
    clock: Arc<LatencyRecorder>,
    /// Keeps the runtimes alive until the node is dropped.
    _runtimes: (Runtime, Runtime),
}

fn runtime() -> Runtime {
    tokio::runtime::Builder::new_multi_thread()
        .worker_threads(1)
        .enable_all()
        .build()
        .expect("a runtime")
}

fn node(number: u32) -> Node {
    let raft = runtime();
    let messages = runtime();
    let links = Links::start(LinksParts {
        id: Some(NodeId(number)),
        name: format!("meerkat@node-{number}"),
        incarnation: 1,
        identity: None,
        software: String::new(),
        version: SessionTable::default().watch_version(),
        supported: cluster::wire::OLDEST..=cluster::wire::READS,
        listen: "127.61.1.1:0".parse().expect("an address"),
        proof: Proof::Cookie("a long and random cookie".into()),
        raft: raft.handle().clone(),
        messages: messages.handle().clone(),
        bounds: Bounds::default(),
        only_private_peers: false,
        known_addresses: |_| Vec::new(),
    })
    .expect("links");
    let clock = Arc::new(LatencyRecorder {
        begin: Instant::now(),
        count: AtomicU64::new(0),
        is_timed: AtomicBool::new(false),
        nanos: Mutex::default(),
    });
    links.attach(Arc::new(Echo), clock.clone());
    Node {
        links,
        clock,
        _runtimes: (raft, messages),
    }
}

fn main() {
    let one = node(1);
    let two = node(2);
    let know = |from: &Node, number: u32, to: &Node| {
        let peer = NodeAddress {
            name: format!("meerkat@node-{number}"),
            address: to.links.address().to_string(),
        };
        from.links.know(NodeId(number), &peer);
    };
    know(&one, 2, &two);
    know(&two, 1, &one);
    while !one
        .links
        .status()
        .iter()
        .all(|status| status.is_message_link_connected && status.is_raft_connected)
    {
        std::thread::sleep(Duration::from_millis(5));
    }
    for rate in [2_000, 20_000, 100_000] {
        measure_at_rate(&one, &two, rate);
    }
    flood(&one, &two, None);
    flood(&one, &two, Some(64 * 1024 * 1024));
    one.links.stop();
    two.links.stop();
}

/// Sends peer messages at a constant rate, and prints their latency and the CPU time per message.
fn measure_at_rate(one: &Node, two: &Node, rate: u64) {
    const SECONDS: u64 = 4;
    two.clock.is_timed.store(true, Ordering::Relaxed);
    two.clock.nanos.lock().clear();
    let before = two.clock.count.load(Ordering::Relaxed);
    let cpu = cpu_seconds();
    let begin = Instant::now();
    let mut own = Duration::ZERO;
    for number in 0..rate * SECONDS {
        let due = Duration::from_nanos(number * 1_000_000_000 / rate);
        while let Some(wait) = due
            .checked_sub(begin.elapsed())
            .filter(|wait| !wait.is_zero())
        {
            std::thread::sleep(wait);
        }
        let start = Instant::now();
        let mut bytes = vec![7; MESSAGE_BYTES];
        bytes[..8].copy_from_slice(&(two.clock.begin.elapsed().as_nanos() as u64).to_be_bytes());
        let _ = one.links.send(NodeId(2), EncodedMessage(bytes.into()));
        own += start.elapsed();
    }
    while two.clock.count.load(Ordering::Relaxed) < before + rate * SECONDS {
        std::thread::sleep(Duration::from_millis(1));
    }
    let cpu = cpu_seconds() - cpu;
    two.clock.is_timed.store(false, Ordering::Relaxed);
    let mut nanos = std::mem::take(&mut *two.clock.nanos.lock());
    nanos.sort_unstable();
    let per_message = cpu * 1e6 / (rate * SECONDS) as f64;
    let send = own.as_secs_f64() * 1e6 / (rate * SECONDS) as f64;
    println!(
        "{rate} messages/s: p50 {} p99 {}; CPU {per_message:.2} us per message in all (pacing included), \
         send() itself {send:.2} us",
        micros(&nanos, 0.5),
        micros(&nanos, 0.99)
    );
}

/// Sends as fast as possible, or at `bytes_per_second`, with a heartbeat every 10 ms.
fn flood(one: &Node, two: &Node, bytes_per_second: Option<u64>) {
    const LASTS: Duration = Duration::from_secs(20);
    let is_over = Arc::new(AtomicBool::new(false));
    let beats = {
        let links = one.links.clone();
        let is_over = is_over.clone();
        std::thread::spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread()
                .enable_all()
                .build()
                .expect("a runtime");
            let mut delays = Vec::new();
            while !is_over.load(Ordering::Relaxed) {
                let begin = Instant::now();
                let heartbeat = links.request(
                    NodeId(2),
                    Bytes::from_static(b"beat"),
                    Duration::from_secs(5),
                );
                runtime.block_on(heartbeat).expect("an answer");
                delays.push(begin.elapsed().as_nanos() as u64);
                std::thread::sleep(Duration::from_millis(10));
            }
            delays
        })
    };
    let message = Bytes::from(vec![7; MESSAGE_BYTES]);
    let before = two.clock.count.load(Ordering::Relaxed);
    let cpu = cpu_seconds();
    let begin = Instant::now();
    let mut sent = 0_u64;
    while begin.elapsed() < LASTS {
        let allowed = bytes_per_second.map_or(u64::MAX, |b| {
            (begin.elapsed().as_secs_f64() * b as f64) as u64
        });
        let is_early = sent * MESSAGE_BYTES as u64 >= allowed;
        if is_early
            || one
                .links
                .send(NodeId(2), EncodedMessage(message.clone()))
                .is_err()
        {
            std::thread::sleep(Duration::from_micros(500));
        } else {
            sent += 1;
        }
    }
    while two.clock.count.load(Ordering::Relaxed) < before + sent {
        std::thread::sleep(Duration::from_millis(1));
    }
    let cpu = cpu_seconds() - cpu;
    let elapsed = begin.elapsed();
    is_over.store(true, Ordering::Relaxed);
    let mut delays = beats.join().expect("beats");
    delays.sort_unstable();
    println!(
        "flood: {:.0} messages/s ({:.0} MiB/s), CPU {:.2} us per message, both nodes and the sender; heartbeats p50 {} \
         p99 {} p99.9 {} longest {}",
        sent as f64 / elapsed.as_secs_f64(),
        sent as f64 * MESSAGE_BYTES as f64 / elapsed.as_secs_f64() / 1048576.0,
        cpu * 1e6 / sent as f64,
        micros(&delays, 0.5),
        micros(&delays, 0.99),
        micros(&delays, 0.999),
        micros(&delays, 1.0)
    );
}

fn micros(sorted: &[u64], part: f64) -> String {
    let at = ((sorted.len() as f64 * part) as usize).min(sorted.len().saturating_sub(1));
    format!("{} us", sorted.get(at).copied().unwrap_or(0) / 1000)
}

/// Returns the user and system CPU time of this process, at a resolution of 10 ms.
fn cpu_seconds() -> f64 {
    let stat = std::fs::read_to_string("/proc/self/stat").unwrap_or_default();
    let fields: Vec<&str> = stat
        .rsplit(')')
        .next()
        .unwrap_or("")
        .split_whitespace()
        .collect();
    let ticks = |at: usize| {
        fields
            .get(at)
            .and_then(|field| field.parse::<f64>().ok())
            .unwrap_or(0.0)
    };
    (ticks(11) + ticks(12)) / 100.0
}
