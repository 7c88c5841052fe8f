//! An in-process cluster on an in-memory network.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use cluster::transport::{MemoryNetwork, NetworkConditions};
use cluster::{Cluster, EncodedMessage, Member, MemoryDisk, MessageReceiver, NodeId};
use meerkat_node::ClusterParts;
use meerkat_router::peers::PeerReceiver;

use super::members;

/// Timeout for forming the cluster.
const TIMEOUT: Duration = Duration::from_secs(20);

pub struct InProcessCluster {
    pub network: MemoryNetwork,
    /// The disk of each member, in the order of their start.
    pub disks: Vec<MemoryDisk>,
    members: Vec<Arc<Member>>,
    /// The start number of the latest member, which a restart must exceed.
    start: u64,
    /// Keeps the receivers alive: the network holds only weak references to them.
    arrivals: Vec<Arc<CountingReceiver>>,
}

impl Default for InProcessCluster {
    fn default() -> InProcessCluster {
        InProcessCluster {
            network: MemoryNetwork::new(1, NetworkConditions::reliable()),
            disks: Vec::new(),
            members: Vec::new(),
            start: 1_000_000,
            arrivals: Vec::new(),
        }
    }
}

impl InProcessCluster {
    /// Starts another member and waits until it has joined the cluster.
    pub async fn next(&mut self) -> Result<ClusterParts, String> {
        self.disks.push(MemoryDisk::default());
        let index = self.members.len();
        let (member, counting) = self.start_member(index).await?;
        if !members::join(&member, &self.members, TIMEOUT).await {
            return Err(format!("node {} failed to start", index + 1));
        }
        let parts = ClusterParts::of(member.clone(), counting.receiver.clone());
        self.members.push(member);
        self.arrivals.push(counting);
        Ok(parts)
    }

    /// Starts a killed member again on its disk.
    pub async fn restart(&mut self, index: usize) -> Result<ClusterParts, String> {
        self.start += 1_000_000;
        let (member, counting) = self.start_member(index).await?;
        let parts = ClusterParts::of(member.clone(), counting.receiver.clone());
        (self.members[index], self.arrivals[index]) = (member, counting);
        Ok(parts)
    }

    /// Waits until a restarted member is up. Returns false on timeout.
    pub async fn is_up_soon(&self, index: usize) -> bool {
        self.members[index].is_up_within(TIMEOUT).await
    }

    async fn start_member(
        &self,
        index: usize,
    ) -> Result<(Arc<Member>, Arc<CountingReceiver>), String> {
        let id = NodeId(index as u32 + 1);
        let arrivals = Arc::new(PeerReceiver::default());
        let disk = self.disks[index].clone();
        let starting = members::start(&self.network, id, disk, self.start, &arrivals);
        let member = self.network.stalls_of(id).scope(starting).await;
        let member = member.map_err(|error| error.to_string())?;
        let counting = Arc::new(CountingReceiver {
            receiver: arrivals,
            count: AtomicUsize::new(0),
        });
        let receives: Arc<dyn MessageReceiver> = counting.clone();
        self.network.receive(id, &receives);
        Ok((member, counting))
    }

    /// Disconnects and stops a member, as the end of its process does. Members are indexed from 0.
    pub async fn kill(&self, index: usize) {
        let member = &self.members[index];
        self.network.kill(member.this_node().0);
        member.stop().await;
    }

    /// Returns the nodes that have received peer messages since the last call, each with its count.
    pub fn take_peer_messages(&self) -> Vec<(usize, usize)> {
        let counts = self.arrivals.iter();
        let counts = counts.map(|receiver| receiver.count.swap(0, Ordering::Relaxed));
        counts.enumerate().filter(|(_, count)| *count > 0).collect()
    }

    /// Waits until every member sees the full membership.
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
        tokio::time::timeout(TIMEOUT, known)
            .await
            .map_err(|_| "timed out waiting for membership to converge".to_owned())
    }
}

/// Counts the peer messages that a node receives.
struct CountingReceiver {
    receiver: Arc<PeerReceiver>,
    count: AtomicUsize,
}

impl MessageReceiver for CountingReceiver {
    fn received(&self, from: NodeId, message: EncodedMessage) {
        self.count.fetch_add(1, Ordering::Relaxed);
        self.receiver.received(from, message);
    }

    fn returned(&self, to: NodeId, messages: Vec<EncodedMessage>) {
        self.receiver.returned(to, messages);
    }
}
