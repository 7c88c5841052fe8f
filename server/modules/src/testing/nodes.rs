//! A cluster for the modules' tests.

use std::sync::Arc;
use std::time::Duration;

use cluster::transport::{MemoryNetwork, Weather};
use cluster::wire::READS;
use cluster::{Cluster, Member, MemberParts, MemoryDisk, MessageReceiver, NodeId, SessionTable};
use meerkat_config::Config;
use meerkat_router::peers::{PeerReceiver, on_server_runtime};
use meerkat_storage::memory::Memory;

use super::{Client, TestServer};

/// Several nodes over one store: the members of a cluster on a network in memory, with a router each. Time
/// passes only where everybody waits, so that a second of theirs costs nothing.
pub struct TestCluster {
    pub nodes: Vec<TestServer>,
    pub members: Vec<Arc<Member>>,
    pub network: MemoryNetwork,
    pub store: Arc<Memory>,
    /// The links hold them by weak references.
    pub arrivals: Vec<Arc<PeerReceiver>>,
    disks: Vec<MemoryDisk>,
    config: Config,
    save: meerkat_router::Save,
    starts: u64,
    /// The newest version of the cluster that nodes read which are started from now on.
    pub reads: u8,
}

impl TestCluster {
    pub async fn new(count: u32) -> TestCluster {
        TestCluster::configured(count, meerkat_router::Save::Always, |_| {}).await
    }

    pub async fn seeded(count: u32, seed: u64) -> TestCluster {
        let network = MemoryNetwork::new(seed, Weather::calm());
        TestCluster::on(network, count, meerkat_router::Save::Always, |_| {}, READS).await
    }

    /// Of nodes that read no later version of the cluster than this one.
    pub async fn reading(count: u32, reads: u8) -> TestCluster {
        let network = MemoryNetwork::new(u64::from(count), Weather::calm());
        TestCluster::on(network, count, meerkat_router::Save::Always, |_| {}, reads).await
    }

    pub async fn configured(
        count: u32,
        save: meerkat_router::Save,
        configure: impl Fn(&mut Config),
    ) -> TestCluster {
        TestCluster::on(
            MemoryNetwork::new(u64::from(count), Weather::calm()),
            count,
            save,
            configure,
            READS,
        )
        .await
    }

    async fn on(
        network: MemoryNetwork,
        count: u32,
        save: meerkat_router::Save,
        configure: impl Fn(&mut Config),
        reads: u8,
    ) -> TestCluster {
        let mut config = Config::default();
        configure(&mut config);
        let mut cluster = TestCluster {
            nodes: Vec::new(),
            members: Vec::new(),
            network,
            store: Arc::new(Memory::new()),
            arrivals: Vec::new(),
            disks: (0..count).map(|_| MemoryDisk::default()).collect(),
            config,
            save,
            starts: 0,
            reads,
        };
        for id in 1..=count {
            let (member, arrivals) = cluster.member(NodeId(id)).await;
            match cluster.members.first() {
                None => member.bootstrap().await.expect("a cluster of one"),
                Some(first) => {
                    let by = first.this_node().0;
                    assert!(member.join(by, Duration::from_secs(10)).await, "{id} joins");
                }
            }
            assert!(
                member.is_up_within(Duration::from_secs(10)).await,
                "{id} is up"
            );
            let server = cluster.server(&member, &arrivals).await;
            cluster.nodes.push(server);
            cluster.members.push(member);
            cluster.arrivals.push(arrivals);
        }
        cluster.settle().await;
        cluster
    }

    async fn server(&self, member: &Arc<Member>, arrivals: &PeerReceiver) -> TestServer {
        let server = TestServer::on(
            self.config.clone(),
            self.save,
            self.store.clone(),
            member.clone(),
            |_| {},
        )
        .await;
        arrivals.attach(&server.router);
        server
    }

    /// From one moment to the next. Its clients are no longer to be used.
    pub async fn kill(&self, node: usize) {
        self.network.kill(node_id(node));
        self.members[node].stop().await;
    }

    /// A new process in the place of one that was killed, with its disk.
    pub async fn restart(&mut self, node: usize) {
        let (member, arrivals) = self.member(node_id(node)).await;
        self.nodes[node] = self.server(&member, &arrivals).await;
        self.members[node] = member;
        self.arrivals[node] = arrivals;
    }

    /// Nothing passes between these nodes and the others.
    pub fn cut_off(&self, side: &[usize]) {
        let all = 0..self.nodes.len();
        let (side, other): (Vec<NodeId>, Vec<NodeId>) = (
            side.iter().map(|node| node_id(*node)).collect(),
            all.filter(|node| !side.contains(node))
                .map(node_id)
                .collect(),
        );
        self.network.partition(&side, &other);
    }

    /// So long that a silent node has been declared down, and what that means is done.
    pub async fn until_missed(&self) {
        tokio::time::sleep(Duration::from_secs(8)).await;
    }

    async fn member(&mut self, id: NodeId) -> (Arc<Member>, Arc<PeerReceiver>) {
        self.starts += 1;
        let arrivals = Arc::new(PeerReceiver::default());
        let parts = MemberParts {
            id,
            peer: cluster::NodeAddress {
                name: format!("meerkat@meerkat-{}", id.0),
                address: String::new(),
            },
            disk: cluster::Disk::Memory(self.disks[id.0 as usize - 1].clone()),
            transport: Arc::new(self.network.transport(id)),
            sender: Arc::new(self.network.message_sender(id)),
            settings: cluster::Settings::default(),
            seed: u64::from(id.0),
            start: self.starts * 1_000_000_000,
            table: Arc::new(SessionTable::seeded(1).reading(self.reads)),
            events: on_server_runtime(arrivals.clone()),
        };
        let member = Arc::new(Member::start(parts).await.expect("a member"));
        self.network.attach(id, &member.answers());
        let receives: Arc<dyn MessageReceiver> = arrivals.clone();
        self.network.receive(id, &receives);
        (member, arrivals)
    }

    /// So long that everything that was begun has come to its end on every node.
    pub async fn settle(&self) {
        tokio::time::sleep(Duration::from_millis(1500)).await;
    }

    /// A client of this node, counted from 0, available and interested in its roster.
    pub async fn login(&self, node: usize, jid: &str) -> Client {
        let mut client = self.nodes[node].login(jid).await;
        self.settle().await;
        client.received().await;
        client
    }
}

/// The nodes of a `TestCluster` are counted from 0.
fn node_id(node: usize) -> NodeId {
    NodeId(node as u32 + 1)
}
