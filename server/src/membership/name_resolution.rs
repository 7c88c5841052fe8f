//! Addresses that nobody can look up: whoever is told one waits for its node for ever, and without a word nobody knows
//! why.

use std::collections::BTreeMap;
use std::time::Duration;

use meerkat_storage::{NodeRow, NodeState};
use tokio::time::{Instant, timeout};

use super::{ClusterNode, lookup};

/// A name may be a moment late, as those of containers are.
const PATIENCE: Duration = Duration::from_secs(5);
const LOOKUP: Duration = Duration::from_secs(2);

/// Why an address is of no use here, and what to do about it.
pub async fn unknown(address: &str) -> Option<String> {
    let error = timeout(LOOKUP, lookup(address)).await.ok()?.err()?;
    Some(format!(
        "the address {address} is not known here: {error}; set cluster.advertise (or NODE_HOST) there to one that all \
         nodes can resolve"
    ))
}

/// Those that are waited for, since when, and whether it was said already.
#[derive(Default)]
pub struct Awaited(BTreeMap<String, (Instant, bool)>);

impl Awaited {
    /// Says once of each address that it is not known, when it is not after a while.
    pub async fn look(&mut self, addresses: impl Iterator<Item = &String>) {
        let addresses: Vec<&String> = addresses.collect();
        self.0.retain(|known, _| addresses.contains(&known));
        for address in addresses {
            let (since, is_told) = self
                .0
                .entry(address.clone())
                .or_insert((Instant::now(), false));
            if *is_told || since.elapsed() < PATIENCE {
                continue;
            }
            *is_told = true;
            if let Some(why) = unknown(address).await {
                tracing::warn!("{why}");
            }
        }
    }
}

/// Nodes that are about to join.
pub fn joining(rows: &[NodeRow], inner: &ClusterNode) -> Vec<String> {
    let rows = rows
        .iter()
        .filter(|row| row.state == NodeState::Joining && row.id != inner.id.0);
    rows.map(|row| row.address.clone()).collect()
}
