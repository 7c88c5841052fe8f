//! Warns about node addresses that do not resolve. Otherwise a node would wait for such a peer
//! indefinitely, with no explanation.

use std::collections::BTreeMap;
use std::time::Duration;

use meerkat_storage::{NodeRow, NodeState};
use tokio::time::{Instant, timeout};

use super::{ClusterNode, lookup};

/// Grace period before a warning, because names can appear late, as those of containers do.
const GRACE_PERIOD: Duration = Duration::from_secs(5);
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns an error message with advice if the address fails to resolve.
pub async fn resolution_error(address: &str) -> Option<String> {
    let error = timeout(LOOKUP_TIMEOUT, lookup(address)).await.ok()?.err()?;
    Some(format!(
        "failed to resolve {address}: {error}; set cluster.advertise (or NODE_HOST) on that node to a name that all \
         nodes can resolve"
    ))
}

/// The addresses of awaited nodes, each with the start of the wait and whether it has been checked.
#[derive(Default)]
pub struct AwaitedAddresses(BTreeMap<String, (Instant, bool)>);

impl AwaitedAddresses {
    /// Logs one warning for each address that does not resolve after the grace period.
    pub async fn check(&mut self, addresses: impl Iterator<Item = &String>) {
        let addresses: Vec<&String> = addresses.collect();
        self.0.retain(|known, _| addresses.contains(&known));
        for address in addresses {
            let (since, is_logged) = self
                .0
                .entry(address.clone())
                .or_insert((Instant::now(), false));
            if *is_logged || since.elapsed() < GRACE_PERIOD {
                continue;
            }
            *is_logged = true;
            if let Some(reason) = resolution_error(address).await {
                tracing::warn!("{reason}");
            }
        }
    }
}

/// Returns the addresses of the other nodes that are joining.
pub fn joining(rows: &[NodeRow], inner: &ClusterNode) -> Vec<String> {
    let rows = rows
        .iter()
        .filter(|row| row.state == NodeState::Joining && row.id != inner.id.0);
    rows.map(|row| row.address.clone()).collect()
}
