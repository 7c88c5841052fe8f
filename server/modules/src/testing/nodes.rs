//! A cluster for the modules' tests.

use std::sync::Arc;
use std::time::Duration;

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{Member, MemoryDisk, MessageReceiver, NodeId};
use meerkat_base::time::Clock;
use meerkat_config::Config;
use meerkat_router::peers::PeerReceiver;
use meerkat_storage::memory::MemoryStore;

use super::{Client, TestServer, members};

/// Several nodes that share one store and an in-memory network, each with its own router. The
/// paused clock advances only when all tasks are idle, so sleeping costs no real time.
pub struct TestCluster {
    pub nodes: Vec<TestServer>,
    pub members: Vec<Arc<Member>>,
    pub network: MemoryNetwork,
    pub store: Arc<MemoryStore>,
    /// The nodes' receivers, kept alive here because the links hold only weak references.
    pub receivers: Vec<Arc<PeerReceiver>>,
    disks: Vec<MemoryDisk>,
    /// Separate clocks would differ by the real time between the nodes' starts.
    clock: Clock,
    config: Box<Config>,
    save: meerkat_router::Save,
    starts: u64,
    /// Whether each process has its own handle on the store, as it has with PostgreSQL.
    has_separate_connections: bool,
}

impl TestCluster {
    pub async fn new(count: u32) -> TestCluster {
        TestCluster::configured(count, meerkat_router::Save::Always, |_| {}).await
    }

    pub async fn seeded(count: u32, seed: u64) -> TestCluster {
        let network = MemoryNetwork::new(seed, NetworkConditions::reliable());
        TestCluster::on(network, count, meerkat_router::Save::Always, |_| {}).await
    }

    /// Creates a cluster whose store distinguishes the nodes' writes and faults.
    pub async fn with_separate_connections(count: u32) -> TestCluster {
        let network = MemoryNetwork::new(u64::from(count), NetworkConditions::reliable());
        let cluster =
            TestCluster::without_nodes(network, count, meerkat_router::Save::Always, |_| {});
        let cluster = TestCluster {
            has_separate_connections: true,
            ..cluster
        };
        Box::pin(cluster.start(count)).await
    }

    pub async fn configured(
        count: u32,
        save: meerkat_router::Save,
        configure: impl Fn(&mut Config),
    ) -> TestCluster {
        TestCluster::on(
            MemoryNetwork::new(u64::from(count), NetworkConditions::reliable()),
            count,
            save,
            configure,
        )
        .await
    }

    async fn on(
        network: MemoryNetwork,
        count: u32,
        save: meerkat_router::Save,
        configure: impl Fn(&mut Config),
    ) -> TestCluster {
        let cluster = TestCluster::without_nodes(network, count, save, configure);
        Box::pin(cluster.start(count)).await
    }

    fn without_nodes(
        network: MemoryNetwork,
        count: u32,
        save: meerkat_router::Save,
        configure: impl Fn(&mut Config),
    ) -> TestCluster {
        let mut config = Box::new(Config::default());
        configure(&mut config);
        TestCluster {
            nodes: Vec::new(),
            members: Vec::new(),
            network,
            store: Arc::new(MemoryStore::new()),
            receivers: Vec::new(),
            disks: (0..count).map(|_| MemoryDisk::default()).collect(),
            clock: Clock::runtime(),
            config,
            save,
            starts: 0,
            has_separate_connections: false,
        }
    }

    async fn start(self, count: u32) -> TestCluster {
        let mut cluster = self;
        for id in 1..=count {
            let (member, arrivals) = cluster.member(NodeId(id)).await;
            let joined = members::join(&member, &cluster.members, Duration::from_secs(10));
            assert!(joined.await, "{id} joins and is up");
            let server = cluster.server(&member, &arrivals).await;
            cluster.nodes.push(server);
            cluster.members.push(member);
            cluster.receivers.push(arrivals);
        }
        cluster.settle().await;
        cluster
    }

    async fn server(&self, member: &Arc<Member>, arrivals: &PeerReceiver) -> TestServer {
        let store = if self.has_separate_connections {
            Arc::new(self.store.connect())
        } else {
            self.store.clone()
        };
        let server = TestServer::on(
            Config::clone(&self.config),
            self.save,
            store,
            member.clone(),
            self.clock,
            |_| {},
        )
        .await;
        arrivals.attach(&server.router);
        server
    }

    /// Kills a node abruptly. Its clients must not be used afterwards.
    pub async fn kill(&self, node: usize) {
        self.network.kill(node_id(node));
        self.members[node].stop().await;
    }

    /// Starts a new process on the disk of a killed node.
    pub async fn restart(&mut self, node: usize) {
        let (member, arrivals) = self.member(node_id(node)).await;
        self.nodes[node] = self.server(&member, &arrivals).await;
        self.members[node] = member;
        self.receivers[node] = arrivals;
    }

    /// Partitions these nodes from all others.
    pub fn partition(&self, side: &[usize]) {
        let all = 0..self.nodes.len();
        let other: Vec<NodeId> = all
            .filter(|node| !side.contains(node))
            .map(node_id)
            .collect();
        let side: Vec<NodeId> = side.iter().map(|node| node_id(*node)).collect();
        self.network.partition(&side, &other);
    }

    /// Sleeps until an unresponsive node has been declared down, and the failure has been handled.
    pub async fn until_failure_detected(&self) {
        tokio::time::sleep(Duration::from_secs(8)).await;
    }

    async fn member(&mut self, id: NodeId) -> (Arc<Member>, Arc<PeerReceiver>) {
        self.starts += 1;
        let arrivals = Arc::new(PeerReceiver::default());
        let disk = self.disks[id.0 as usize - 1].clone();
        let start = self.starts * 1_000_000_000;
        let starting = members::start(&self.network, id, disk, start, &arrivals);
        let member = starting.await.expect("a member");
        let receives: Arc<dyn MessageReceiver> = arrivals.clone();
        self.network.receive(id, &receives);
        (member, arrivals)
    }

    /// Sleeps until all work in progress has finished on every node.
    pub async fn settle(&self) {
        tokio::time::sleep(Duration::from_millis(1500)).await;
    }

    /// Logs in a client that is available and interested in its roster. Nodes are indexed from 0.
    pub async fn login(&self, node: usize, jid: &str) -> Client {
        let mut client = self.nodes[node].login(jid).await;
        self.settle().await;
        client.received().await;
        client
    }
}

/// Converts a `TestCluster` index, which starts at 0, to a node ID.
fn node_id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}
