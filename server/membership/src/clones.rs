//! Finds another process that runs with this node's identity, from a copy of its data directory.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use cluster::links::{Links, ProbeReply};
use cluster::{NodeId, Role};
use futures_util::future::join_all;
use meerkat_base::task::NextStep;
use meerkat_storage::{NodeState, Store};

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
    probe(links, own, addresses, |other| other != incarnation).await
}

/// Returns the address of a process with this identity whose incarnation matches.
async fn probe(
    links: &Links,
    own: &NodeFile,
    addresses: BTreeSet<String>,
    matches: impl Fn(u64) -> bool,
) -> Option<String> {
    let probes = addresses
        .iter()
        .map(|address| links.probe(address, PROBE_TIMEOUT));
    let replies = join_all(probes).await;
    let is_duplicate = |peer: &ProbeReply| {
        peer.id == Some(NodeId(own.id)) && peer.name == own.name && matches(peer.incarnation)
    };
    let mut probed = addresses.into_iter().zip(replies);
    probed.find_map(|(address, reply)| reply.as_ref().is_ok_and(is_duplicate).then_some(address))
}

/// Covers a clone that could not reach its original when it started. The members link to only one
/// of the two, so the other has no quorum, unless it is the only voter.
pub fn spawn(node: &Arc<ClusterNode>) {
    let job = node.job("clone check").every(CHECK_INTERVAL);
    job.spawn(node, |node| async move {
        let status = node.member.status();
        let mut voters = status.nodes.iter().filter(|it| it.role != Role::Learner);
        if !status.has_quorum {
            node.exit_if_duplicate(node.part.address.clone()).await;
        } else if voters.all(|it| it.node == node.id)
            && let Some(address) = node.find_preferred_copy().await
        {
            node.exit_as_duplicate(address).await;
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
            self.exit_as_duplicate(address).await;
        }
    }

    /// Returns the address of a copy of the only voter to which this one must yield: one that has
    /// its advertised address, or that started earlier. Each copy may find the other, and on
    /// PostgreSQL they also overwrite each other's recorded address, so only one may yield.
    async fn find_preferred_copy(&self) -> Option<String> {
        let (links, own) = (&self.links, &self.joined_as);
        let advertised = BTreeSet::from([self.part.address.clone()]);
        if let Some(address) = probe(links, own, advertised, |it| it != self.incarnation).await {
            return Some(address);
        }
        let rows = self.store.nodes().await.unwrap_or_default().into_iter();
        let members = rows
            .filter(|row| row.state == NodeState::Member)
            .map(|row| row.address);
        let seeds = self.part.seeds.iter().map(|seed| seed.address.clone());
        let others = members.chain(seeds).filter(|it| *it != self.part.address);
        probe(links, own, others.collect(), |it| it < self.incarnation).await
    }

    async fn exit_as_duplicate(&self, address: String) {
        let name = self.name.clone();
        let reason = OpenError::DuplicateName { name, address }.to_string();
        self.withdraw(JoinProgress::Refused, reason).await;
    }
}
