//! Transfers leadership away from a node that cannot apply writes. Its disk is full or failing, so
//! its Raft log may fail next, which would stall the whole cluster until an election.

use std::sync::Arc;
use std::time::Duration;

use cluster::{NodeId, Role};
use meerkat_base::task::{NextStep, StepResult};

use crate::ClusterNode;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);
/// Limits the rate of transfers when all nodes have the same problem.
const AFTER_TRANSFER: Duration = Duration::from_mins(1);

/// Runs until this node is removed or stops.
pub fn spawn(node: &Arc<ClusterNode>) {
    let job = node.job("leadership transfer").cancel_on(node.until_over());
    job.every(CHECK_INTERVAL).spawn(node, transfer_if_failing);
}

async fn transfer_if_failing(node: Arc<ClusterNode>) -> StepResult {
    let error = node.store.replica().and_then(|store| store.status().error);
    let Some((reason, next)) = error.and_then(|error| Some((error, successor(&node)?))) else {
        return Ok(NextStep::Regular);
    };
    tracing::warn!(
        reason,
        "transferring leadership, because this node cannot apply writes"
    );
    let member = node.member.clone();
    let transfer = async move { member.transfer_leader(next, TRANSFER_TIMEOUT).await };
    node.thread.run(transfer).await;
    Ok(NextStep::After(AFTER_TRANSFER))
}

/// Returns another voter that is up, if this node is the leader.
fn successor(node: &ClusterNode) -> Option<NodeId> {
    let status = node.member.status();
    let mut others = status.nodes.iter().filter(|other| other.node != node.id);
    let next = others.find(|other| other.is_up && other.role != Role::Learner)?;
    (status.leader == Some(node.id)).then_some(next.node)
}
