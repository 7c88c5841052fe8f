//! On the leader: the followers that answer heartbeats, but do not confirm entries.
//!
//! A heartbeat needs no sync, so it says nothing about a follower's disk.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::NodeId;

/// A quorum whose disks are only slow still commits, and must not count as lost.
const TOLERATED: Duration = Duration::from_millis(1_500);

#[derive(Default)]
pub struct SlowFollowers(Mutex<BTreeMap<NodeId, Follower>>);

#[derive(Default)]
struct Follower {
    last_heartbeat: Option<Instant>,
    /// When the oldest entries that it has not confirmed were sent.
    slow_since: Option<Instant>,
}

impl SlowFollowers {
    pub fn record_heartbeat(&self, id: NodeId) {
        self.0.lock().entry(id).or_default().last_heartbeat = Some(Instant::now());
    }

    /// Records the timeout of an append. Returns whether the follower is slow instead of silent.
    pub fn record_timeout(&self, id: NodeId, sent: Instant) -> bool {
        let mut all = self.0.lock();
        let follower = all.entry(id).or_default();
        let is_slow = follower.last_heartbeat.is_some_and(|at| at > sent);
        follower.slow_since = is_slow.then(|| follower.slow_since.unwrap_or(sent));
        is_slow
    }

    pub fn forget(&self, id: NodeId) {
        self.0.lock().remove(&id);
    }

    /// Returns for how long slow followers have kept these voters from a quorum, beyond what is
    /// tolerated.
    pub fn without_quorum_for(&self, voters: impl Iterator<Item = NodeId>) -> Duration {
        let (all, mut count) = (self.0.lock(), 0_usize);
        let mut slow: Vec<_> = voters
            .inspect(|_| count += 1)
            .filter_map(|id| all.get(&id)?.slow_since)
            .collect();
        slow.sort_unstable();
        // The quorum was lost when half of the voters had become slow.
        let lost = slow.get(count.saturating_sub(1) / 2);
        lost.map_or_default(|at| at.elapsed().saturating_sub(TOLERATED))
    }

    pub fn slow_since(&self, id: NodeId) -> Option<Instant> {
        self.0.lock().get(&id)?.slow_since
    }
}
