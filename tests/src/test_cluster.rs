//! Several servers of one process as one cluster: members on a network in memory.

use std::sync::Arc;
use std::time::Duration;

use cluster::transport::{MemoryNetwork, Weather};
use cluster::{
    Cluster, Disk, Member, MemberParts, MemoryDisk, MessageReceiver, NodeAddress, NodeId,
    SessionTable, Settings,
};
use meerkat_router::peers::{PeerReceiver, on_server_runtime};
use server::node::ClusterParts;

/// How long they may take to become one.
const PATIENCE: Duration = Duration::from_secs(20);

pub struct TestCluster {
    network: MemoryNetwork,
    members: Vec<Arc<Member>>,
    /// The network has them by weak references.
    arrivals: Vec<Arc<PeerReceiver>>,
}

impl Default for TestCluster {
    fn default() -> TestCluster {
        TestCluster {
            network: MemoryNetwork::new(1, Weather::calm()),
            members: Vec::new(),
            arrivals: Vec::new(),
        }
    }
}

impl TestCluster {
    /// One more, which is in the cluster already.
    pub async fn next(&mut self) -> Result<ClusterParts, String> {
        let id = NodeId(self.members.len() as u32 + 1);
        let arrivals = Arc::new(PeerReceiver::default());
        let parts = MemberParts {
            id,
            peer: NodeAddress {
                name: format!("meerkat@meerkat-{}", id.0),
                address: String::new(),
            },
            disk: Disk::Memory(MemoryDisk::default()),
            transport: Arc::new(self.network.transport(id)),
            sender: Arc::new(self.network.message_sender(id)),
            settings: Settings::default(),
            seed: u64::from(id.0),
            start: 1_000_000,
            table: Arc::new(SessionTable::seeded(1)),
            events: on_server_runtime(arrivals.clone()),
        };
        let member = Arc::new(
            Member::start(parts)
                .await
                .map_err(|error| error.to_string())?,
        );
        self.network.attach(id, &member.answers());
        let receives: Arc<dyn MessageReceiver> = arrivals.clone();
        self.network.receive(id, &receives);
        let is_in = match self.members.first() {
            None => member.bootstrap().await.is_ok(),
            Some(first) => member.join(first.this_node().0, PATIENCE).await,
        };
        if !is_in || !member.is_up_within(PATIENCE).await {
            return Err(format!("node {} does not come up", id.0));
        }
        self.members.push(member.clone());
        self.arrivals.push(arrivals.clone());
        Ok(ClusterParts::of(member, arrivals))
    }

    /// Until each knows of all.
    pub async fn settle(&self) -> Result<(), String> {
        let all_know = || {
            self.members
                .iter()
                .all(|member| member.nodes().len() == self.members.len())
        };
        let known = async {
            while !all_know() {
                tokio::time::sleep(Duration::from_millis(50)).await;
            }
        };
        tokio::time::timeout(PATIENCE, known)
            .await
            .map_err(|_| "the nodes do not know each other".to_owned())
    }
}
