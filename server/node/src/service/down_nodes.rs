//! Tells a partitioned node, through the shared database, that the others have declared it down.
//! Its links look the same to it as if all others had failed, and it must then keep its clients.
//!
//! The node replies there once it has closed its streams. The others then look for the messages that
//! it has saved meanwhile, however long it was suspended before it noticed.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{JobBuilder, NextStep, StepResult, Worker};
use meerkat_router::Router;
use meerkat_router::shared::Table;
use meerkat_storage::StoreError;
use tokio::time::Instant;

use crate::Node;

/// Node IDs, each with the boot that has ended. Boots are never reused, so an item cannot become
/// wrong, and need not be deleted when its nodes return.
type DownNodes = Vec<(u32, u64)>;

const TABLE: Table<DownNodes> = Table::new("cluster", "down nodes");
const KEY: &str = "latest";
/// The item with the boots that have closed their streams.
const CLOSED_KEY: &str = "closed";
/// The interval at which that item is read while a node is down.
const POLL_INTERVAL: Duration = Duration::from_secs(3);

/// Starts the job that stores the nodes that are down.
pub fn record(node: &Node, job: JobBuilder) {
    job.spawn_worker(&node.router, Recorder::default());
}

/// Returns whether the current boot of this node is recorded as down.
pub async fn include_this_one(router: &Router) -> Result<bool, StoreError> {
    let (node, boot) = router.cluster().this_node();
    let recorded = TABLE.read(router.store(), KEY).await?;
    Ok(recorded.is_some_and(|recorded| recorded.contains(&(node.0, boot.0))))
}

/// Records that the current boot of this node saves no more messages.
pub async fn confirm_closed(router: &Arc<Router>) -> Result<(), StoreError> {
    let (node, boot) = router.cluster().this_node();
    let own = vec![(node.0, boot.0)];
    let merge = |item: &mut Option<DownNodes>| merge(item.get_or_insert_default(), &own);
    TABLE.update(router, CLOSED_KEY, merge).await.map(drop)
}

#[derive(Default)]
struct Recorder {
    written: DownNodes,
    /// The boots whose last messages have been looked for.
    closed: DownNodes,
    polled_at: Option<Instant>,
}

impl Worker<Router> for Recorder {
    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        let status = router.cluster().service_status();
        let down = status.down.iter().map(|(node, boot)| (node.0, boot.0));
        let down: DownNodes = down.collect();
        let is_new = down.iter().any(|one| !self.written.contains(one));
        // Every node writes, because any one of them may have no database.
        if is_new && status.has_quorum {
            let merge = |item: &mut Option<DownNodes>| merge(item.get_or_insert_default(), &down);
            TABLE.update(router, KEY, merge).await?;
            self.written.clone_from(&down);
        }
        let is_awaited = |one: &(u32, u64)| !self.closed.contains(one);
        let is_due = self
            .polled_at
            .is_none_or(|at| at.elapsed() >= POLL_INTERVAL);
        if is_due && status.has_quorum && down.iter().any(is_awaited) {
            self.polled_at = Some(Instant::now());
            let closed = TABLE.read(router.store(), CLOSED_KEY).await?;
            let closed = closed.unwrap_or_default();
            if down
                .iter()
                .any(|one| is_awaited(one) && closed.contains(one))
            {
                router.peers().recheck_messages_later();
            }
            self.closed = closed;
        }
        Ok(NextStep::Regular)
    }
}

/// Keeps the latest boot of each node, so that a writer whose table lags undoes nothing.
fn merge(recorded: &mut DownNodes, down: &DownNodes) {
    const NODES_MAX: usize = 256;
    recorded.extend(down);
    recorded.sort_unstable_by(|one, other| other.cmp(one));
    recorded.dedup_by_key(|(node, _)| *node);
    recorded.truncate(NODES_MAX);
}
