//! A node that hears no leader, or is not where its fellows believe it, asks them.
//!
//! Nobody tells a node that was removed while it was away, and nobody finds one that came back under
//! another address: it has to ask, and the question is the same as that of a node that joins.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::sleep;

use super::Inner;
use crate::NodeId;
use crate::envelope::LeaderRequest;

const LOOK: Duration = Duration::from_millis(500);
/// An election takes less, mostly.
const SILENT_FOR: Duration = Duration::from_secs(2);
const LIMIT: Duration = Duration::from_secs(2);

pub async fn run(inner: Arc<Inner>) {
    let mut asked = 0;
    while !inner.log_observer.is_removed() {
        sleep(LOOK).await;
        let status = inner.raft.status();
        // One that was never a member waits for its server to ask.
        let Some(me) = status.members.get(&inner.id) else {
            continue;
        };
        let is_moved = *me != inner.peer;
        // A learner that was forgotten goes on believing in the leader that it had.
        let is_silent = status.leader != Some(inner.id) && status.led_ago >= SILENT_FOR;
        if !is_moved && !is_silent {
            continue;
        }
        let others: Vec<NodeId> = status
            .members
            .keys()
            .copied()
            .filter(|node| *node != inner.id)
            .collect();
        let next = others.get(asked % others.len().max(1)).copied();
        let Some(by) = status.leader.filter(|_| !is_silent).or(next) else {
            continue;
        };
        asked += 1;
        let ask = LeaderRequest::Join {
            node: inner.id,
            peer: inner.peer.clone(),
        };
        inner.ask_leader(by, &ask, LIMIT).await;
    }
}
