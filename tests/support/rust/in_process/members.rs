//! Raft members on an in-memory network. The unit tests of `meerkat-modules` include this file, so
//! it may use only the crates that `meerkat-modules` depends on.

use std::sync::Arc;
use std::time::Duration;

use cluster::transport::MemoryNetwork;
use cluster::{
    Cluster, Disk, Member, MemberParts, MemoryDisk, NodeAddress, NodeId, SessionTable, Settings,
    StartError,
};
use meerkat_router::peers::{PeerReceiver, on_server_runtime};

/// Starts a member. `start` must grow with each restart on the same disk. The caller connects
/// `receiver` to the network.
pub async fn start(
    network: &MemoryNetwork,
    id: NodeId,
    disk: MemoryDisk,
    start: u64,
    receiver: &Arc<PeerReceiver>,
) -> Result<Arc<Member>, StartError> {
    let parts = parts(network, id, disk, start, receiver);
    let member = Arc::new(Member::start(parts).await?);
    network.attach(id, &member.answers());
    Ok(member)
}

/// Returns the parts from which [`start`] builds a member.
pub fn parts(
    network: &MemoryNetwork,
    id: NodeId,
    disk: MemoryDisk,
    start: u64,
    receiver: &Arc<PeerReceiver>,
) -> MemberParts {
    MemberParts {
        id,
        peer: NodeAddress {
            name: format!("meerkat@meerkat-{}", id.0),
            address: String::new(),
        },
        disk: Disk::Memory(disk),
        transport: Arc::new(network.transport(id)),
        sender: Arc::new(network.message_sender(id)),
        settings: Settings::default(),
        seed: u64::from(id.0),
        start,
        table: Arc::new(SessionTable::seeded(1)),
        events: on_server_runtime(receiver.clone()),
    }
}

/// Joins the cluster of `members`, or creates one if there are none. Returns whether the member is
/// up.
pub async fn join(member: &Member, members: &[Arc<Member>], limit: Duration) -> bool {
    let has_joined = match members.first() {
        None => member.create_cluster().await.is_ok(),
        Some(first) => member.join(first.this_node().0, limit).await,
    };
    has_joined && member.is_up_within(limit).await
}
