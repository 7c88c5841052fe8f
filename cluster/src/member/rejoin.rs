//! Contacts the other members when this node has no contact with a leader, or its recorded address
//! is outdated.
//!
//! A node that was removed while it was down is not notified, and a node that restarted at a new
//! address cannot be reached. In both cases the node must take the initiative, which it does with
//! an ordinary join request.

use std::sync::Arc;
use std::time::Duration;

use super::Inner;
use crate::NodeId;
use crate::envelope::LeaderRequest;

const CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// Time without leader contact before other members are contacted. Most elections are shorter.
const LEADER_TIMEOUT: Duration = Duration::from_secs(2);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

pub async fn run(inner: Arc<Inner>) {
    let mut attempts = 0;
    while !inner.log_observer.is_removed() {
        inner.raft.beat.sleep(CHECK_INTERVAL).await;
        let status = inner.raft.status();
        // A node that has never been a member waits for the server to call `Member::join`.
        let Some(own_node) = status.members.get(&inner.id) else {
            continue;
        };
        let is_moved = *own_node != inner.peer;
        // A removed learner keeps reporting its last leader, so check the time of the last contact.
        let is_silent =
            status.leader != Some(inner.id) && status.since_leader_contact >= LEADER_TIMEOUT;
        if !is_moved && !is_silent {
            continue;
        }
        let others: Vec<NodeId> = status
            .members
            .keys()
            .copied()
            .filter(|node| *node != inner.id)
            .collect();
        let next = others.get(attempts % others.len().max(1)).copied();
        let Some(by) = status.leader.filter(|_| !is_silent).or(next) else {
            continue;
        };
        attempts += 1;
        let request = LeaderRequest::Join {
            node: inner.id,
            peer: inner.peer.clone(),
        };
        inner
            .request_from_leader(by, &request, REQUEST_TIMEOUT)
            .await;
    }
}
