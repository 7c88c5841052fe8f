//! Finds another process that runs with this node's identity, from a copy of its data directory.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use cluster::NodeId;
use cluster::links::{Links, ProbeReply};
use futures_util::future::join_all;
use meerkat_base::task::NextStep;
use meerkat_storage::Store;

use crate::cluster_directory::NodeFile;
use crate::{ClusterNode, JoinProgress, OpenError};

const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Probes these addresses and the recorded one, and returns that of such a process.
pub async fn find(
    links: &Links,
    store: &dyn Store,
    own: &NodeFile,
    incarnation: u64,
    mut addresses: BTreeSet<String>,
) -> Option<String> {
    let rows = store.nodes().await.unwrap_or_default().into_iter();
    addresses.extend(rows.filter(|row| row.id == own.id).map(|row| row.address));
    let probes = addresses
        .iter()
        .map(|address| links.probe(address, PROBE_TIMEOUT));
    let replies = join_all(probes).await;
    let is_duplicate = |peer: &ProbeReply| {
        peer.id == Some(NodeId(own.id)) && peer.name == own.name && peer.incarnation != incarnation
    };
    let mut probed = addresses.into_iter().zip(replies);
    probed.find_map(|(address, reply)| reply.as_ref().is_ok_and(is_duplicate).then_some(address))
}

/// Covers a clone that could not reach its original when it started. The members link to only one
/// of the two, so the other has no quorum.
pub fn spawn(node: &Arc<ClusterNode>) {
    let job = node.job("clone check").every(CHECK_INTERVAL);
    job.spawn(node, |node| async move {
        if !node.member.status().has_quorum {
            node.exit_if_duplicate(node.part.address.clone()).await;
        }
        Ok(NextStep::Regular)
    });
}

impl ClusterNode {
    pub(crate) async fn exit_if_duplicate(&self, address: String) {
        let (own, addresses) = (&self.joined_as, BTreeSet::from([address]));
        if let Some(address) =
            find(&self.links, &*self.store, own, self.incarnation, addresses).await
        {
            let name = self.name.clone();
            let reason = OpenError::DuplicateName { name, address }.to_string();
            self.withdraw(JoinProgress::Refused, reason).await;
        }
    }
}
