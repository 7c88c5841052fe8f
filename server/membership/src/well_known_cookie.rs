//! Decides which peers a node admits if the cookie is public, and therefore proves nothing.
//!
//! The links admit a peer that presents the cluster's random identity. Members have it, and with
//! PostgreSQL so does every node that can read the database. On SQLite, a node has no identity
//! before it enrolls, and does not present it while it restarts. These peers are admitted too:
//!
//! * a member or a numbered sibling, if its name resolves to the connection's address;
//! * a neighbor on this host's subnet, while the cluster has never had an account.

use std::net::IpAddr;
use std::sync::{Arc, Weak};

use cluster::Fut;
use cluster::links::{PeerPolicy, Reason};
use meerkat_config::NodeName;
use meerkat_storage::replica::ReplicaContent;
use meerkat_storage::{NodeState, Store, StoreError};

use crate::local_subnets::is_local_peer;
use crate::lookup;
use crate::plan::{Role, are_siblings};

pub struct WellKnownCookiePolicy {
    /// This node's host name, unless host names play no part in forming its cluster.
    host: Option<String>,
    /// The reference is weak, because a replica holds the links.
    store: Weak<dyn Store>,
}

impl PeerPolicy for WellKnownCookiePolicy {
    fn check<'a>(
        &'a self,
        name: &'a str,
        address: IpAddr,
        is_in_cluster: bool,
    ) -> Fut<'a, Result<(), Reason>> {
        Box::pin(async move {
            match self.admits(name, address, is_in_cluster).await {
                Ok(true) => Ok(()),
                Ok(false) => Err(Reason::NeedsSecret),
                Err(_) => Err(Reason::NotReady),
            }
        })
    }
}

impl WellKnownCookiePolicy {
    pub fn new(name: &NodeName, role: &Role, store: &Arc<dyn Store>) -> WellKnownCookiePolicy {
        WellKnownCookiePolicy {
            host: (*role != Role::Any).then(|| name.host().to_owned()),
            store: Arc::downgrade(store),
        }
    }

    async fn admits(
        &self,
        name: &str,
        address: IpAddr,
        is_in_cluster: bool,
    ) -> Result<bool, StoreError> {
        let store = self.store.upgrade().ok_or_else(StoreError::closed)?;
        let Some(replica) = store.replica() else {
            // The peer may have read the identity before this node.
            let starting = || StoreError::Unavailable("the node is starting".to_owned());
            return is_in_cluster.then_some(false).ok_or_else(starting);
        };
        let host = name.split_once('@').map_or("", |(_, host)| host);
        let by_name = meerkat_config::address(host, 0);
        let is_sibling = (self.host.as_ref()).is_some_and(|own| are_siblings(own, host));
        if is_sibling && resolves_to(&by_name, address).await {
            return Ok(true);
        }
        let content = replica.content().await?;
        if matches!(content, ReplicaContent::Cluster(_)) {
            let mut rows = store.nodes().await?.into_iter();
            if let Some(row) = rows.find(|row| row.name == name && row.state != NodeState::Removed)
                && (resolves_to(&row.address, address).await
                    || resolves_to(&by_name, address).await)
            {
                return Ok(true);
            }
        }
        // A node that has enrolled, and awaits its copy, would disclose the cluster's identity.
        let is_blank = content == ReplicaContent::Empty && !is_in_cluster;
        Ok(is_local_peer(address) && (is_blank || !replica.has_user_data().await?))
    }
}

/// Loopback addresses count as one, because the kernel picks the source of a local connection.
async fn resolves_to(host_and_port: &str, address: IpAddr) -> bool {
    let address = address.to_canonical();
    let found = lookup(host_and_port).await.unwrap_or_default();
    let mut found = found.iter().map(|it| it.ip().to_canonical());
    found.any(|ip| ip == address || (ip.is_loopback() && address.is_loopback()))
}
