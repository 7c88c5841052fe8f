//! Test nodes, and a fault-injecting TCP proxy to put between them.

use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use cluster::links::{Bounds, Links, LinksParts, Proof};
use cluster::transport::{Answers, Transport};
use cluster::{EncodedMessage, Fut, MessageReceiver, NodeAddress, NodeId};
use parking_lot::Mutex;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::Handle;
use tokio::sync::watch;
use tokio::time::Instant;

#[path = "../../../tests/support/rust/ports.rs"]
mod ports;

/// A generous timeout, because the machine may be busy with a build.
pub const TIMEOUT: Duration = Duration::from_secs(30);

/// Echoes each request, after a delay in milliseconds given by its prefix (`0:...`).
pub struct Echo;

impl Answers for Echo {
    fn answer(self: Arc<Self>, _from: NodeId, request: Bytes) -> Fut<'static, Bytes> {
        Box::pin(async move {
            let text = String::from_utf8_lossy(&request[..request.len().min(8)]).into_owned();
            let millis = text
                .split_once(':')
                .and_then(|(millis, _)| millis.parse().ok());
            tokio::time::sleep(Duration::from_millis(millis.unwrap_or(0))).await;
            request
        })
    }
}

/// Records received and returned peer messages.
#[derive(Default)]
pub struct Inbox {
    pub arrived: Mutex<Vec<(NodeId, Bytes)>>,
    pub returned: Mutex<Vec<Bytes>>,
    /// Simulated processing time per peer message, in microseconds.
    pub micros: AtomicU64,
}

impl MessageReceiver for Inbox {
    fn received(&self, from: NodeId, message: EncodedMessage) {
        let micros = self.micros.load(Ordering::Relaxed);
        if micros > 0 {
            std::thread::sleep(Duration::from_micros(micros));
        }
        self.arrived.lock().push((from, message.0));
    }

    fn returned(&self, _to: NodeId, messages: Vec<EncodedMessage>) {
        self.returned
            .lock()
            .extend(messages.into_iter().map(|message| message.0));
    }
}

impl Inbox {
    pub fn texts(&self) -> Vec<String> {
        self.arrived
            .lock()
            .iter()
            .map(|(_, bytes)| String::from_utf8_lossy(bytes).into_owned())
            .collect()
    }

    pub fn returned_texts(&self) -> Vec<String> {
        self.returned
            .lock()
            .iter()
            .map(|bytes| String::from_utf8_lossy(bytes).into_owned())
            .collect()
    }
}

pub fn cookie() -> Proof {
    Proof::Cookie("a long and random cookie".into())
}

/// Returns the parts of the node `number`. Its port is reserved, because tests restart nodes on the
/// same address.
pub fn parts(number: u32) -> LinksParts {
    LinksParts {
        id: Some(NodeId(number)),
        name: format!("meerkat@node-{number}"),
        incarnation: 1000,
        identity: Some(Bytes::from_static(b"one cluster")),
        software: "0.1.0".into(),
        version: watch::Sender::new(cluster::wire::OLDEST).subscribe(),
        supported: cluster::wire::OLDEST..=cluster::wire::READS,
        listen: ([127, 61, 0, 1], ports::free_port()).into(),
        proof: cookie(),
        raft: Handle::current(),
        messages: Handle::current(),
        bounds: Bounds::default(),
        only_private_peers: false,
        known_addresses: |_| Vec::new(),
    }
}

pub struct Node {
    pub links: Arc<Links>,
    pub inbox: Arc<Inbox>,
}

pub fn node(parts: LinksParts) -> Node {
    let links = Links::start(parts).unwrap();
    let inbox = Arc::new(Inbox::default());
    links.attach(Arc::new(Echo), inbox.clone());
    Node { links, inbox }
}

impl Node {
    pub fn address(&self) -> SocketAddr {
        self.links.address()
    }

    /// Makes this node connect to the node `number` at `address`.
    pub fn connect_to(&self, number: u32, address: SocketAddr) {
        let peer = NodeAddress {
            name: format!("meerkat@node-{number}"),
            address: address.to_string(),
        };
        self.links.know(NodeId(number), &peer);
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        self.links.stop();
    }
}

/// Starts two nodes that connect to each other.
pub fn pair() -> (Node, Node) {
    let one = node(parts(1));
    let two = node(parts(2));
    one.connect_to(2, two.address());
    two.connect_to(1, one.address());
    (one, two)
}

/// Polls until the condition holds. Panics after `TIMEOUT`.
pub async fn until(description: &str, is_so: impl Fn() -> bool) {
    let end = Instant::now() + TIMEOUT;
    while !is_so() {
        assert!(
            Instant::now() < end,
            "timed out waiting until {description}"
        );
        tokio::time::sleep(Duration::from_millis(2)).await;
    }
}

pub fn text(text: impl Into<String>) -> EncodedMessage {
    EncodedMessage(Bytes::from(text.into()))
}

/// A TCP proxy that can forward, stall or cut connections.
pub struct FaultProxy {
    pub address: SocketAddr,
    /// Number of connections accepted.
    pub connections: Arc<AtomicU64>,
    /// Each connection is cut after a random number of bytes up to this limit, counting both
    /// directions. 0 disables cutting.
    pub cut_within: Arc<AtomicU64>,
    /// While set, connections stay open but no data is forwarded.
    pub is_frozen: Arc<AtomicBool>,
    cut_all: watch::Sender<u64>,
}

impl FaultProxy {
    pub async fn to(target: SocketAddr) -> FaultProxy {
        let listener = TcpListener::bind("127.61.0.2:0").await.unwrap();
        let between = FaultProxy {
            address: listener.local_addr().unwrap(),
            connections: Arc::default(),
            cut_within: Arc::default(),
            is_frozen: Arc::default(),
            cut_all: watch::Sender::new(0),
        };
        let connections = between.connections.clone();
        let cut_within = between.cut_within.clone();
        let is_frozen = between.is_frozen.clone();
        let cuts = between.cut_all.subscribe();
        tokio::spawn(async move {
            while let Ok((near, _)) = listener.accept().await {
                let number = connections.fetch_add(1, Ordering::Relaxed);
                let cut_after = random_up_to(number, cut_within.load(Ordering::Relaxed));
                let is_frozen = is_frozen.clone();
                let mut cuts = cuts.clone();
                cuts.mark_unchanged();
                tokio::spawn(async move {
                    let Ok(far) = TcpStream::connect(target).await else {
                        return;
                    };
                    tokio::select! {
                        () = forward(near, far, cut_after, is_frozen) => {}
                        _ = cuts.changed() => {}
                    }
                });
            }
        });
        between
    }

    pub fn cut(&self) {
        self.cut_all.send_modify(|cuts| *cuts += 1);
    }
}

/// Returns a pseudo-random value from 1 to `max`, determined by `number`. Returns 0 if `max` is
/// 0.
pub fn random_up_to(number: u64, max: u64) -> u64 {
    let mixed = (number + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    let mixed = (mixed ^ (mixed >> 32)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    if max == 0 {
        0
    } else {
        1 + (mixed ^ (mixed >> 29)) % max
    }
}

async fn forward(near: TcpStream, far: TcpStream, cut_after: u64, is_frozen: Arc<AtomicBool>) {
    let near = near.into_split();
    let far = far.into_split();
    let passed = Arc::new(AtomicU64::new(0));
    tokio::select! {
        () = one_way(near.0, far.1, &passed, cut_after, &is_frozen) => {}
        () = one_way(far.0, near.1, &passed, cut_after, &is_frozen) => {}
    }
}

async fn one_way(
    mut from: tokio::net::tcp::OwnedReadHalf,
    mut to: tokio::net::tcp::OwnedWriteHalf,
    passed: &AtomicU64,
    cut_after: u64,
    is_frozen: &AtomicBool,
) {
    let mut buffer = vec![0; 16 * 1024];
    loop {
        let Ok(read @ 1..) = from.read(&mut buffer).await else {
            return;
        };
        while is_frozen.load(Ordering::Relaxed) {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
        let before = passed.fetch_add(read as u64, Ordering::Relaxed);
        let room = if cut_after == 0 {
            u64::MAX
        } else {
            cut_after.saturating_sub(before)
        };
        let part = (read as u64).min(room) as usize;
        if to.write_all(&buffer[..part]).await.is_err() || part < read {
            return;
        }
    }
}
