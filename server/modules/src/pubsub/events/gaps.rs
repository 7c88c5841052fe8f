//! Recovery from missed events, which are never saved (delivery: item-catch-up). A *gap* is a
//! period whose events may have been lost. A cluster node that has a gap reads the items of that
//! period from the store. If all cluster nodes have it, one of them reads the items and sends them
//! to those with recipients. An event that was not sent to a cluster node on purpose is no gap.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use ahash::{HashMap, HashSet};
use cluster::{Boot, LostSession, NodeId};
use meerkat_base::task::{NextStep, StepResult, Task, Worker};
use meerkat_base::time::Millis;
use meerkat_router::Router;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use super::listener::MARGIN;
use super::recovery::{Gap, RecoveredItems};
use super::{PubsubPeerMessage, Wire, other_cluster_nodes, send};
use crate::pubsub::Pubsub;

const WATCH_INTERVAL: Duration = Duration::from_secs(1);
const SINGLE_NODE_WATCH_INTERVAL: Duration = Duration::from_mins(1);
/// The read for a gap starts this long before the gap was detected.
const GAP_LOOKBACK: Millis = 60_000;
/// A gap is read a second time after this delay, because a commit may have been in progress.
const SECOND_READ_DELAY: Millis = 10_000;
/// Upper bound on the time from an item's timestamp to its commit.
pub const MAX_COMMIT_DELAY: Millis = SECOND_READ_DELAY + MARGIN;
/// How long the gap of a failed cluster node is remembered, in case its reader leaves too.
const TAKEOVER_PERIOD: Millis = 300_000;
/// How long a stopping cluster node waits for the second lookup of its last events.
const STOP_TIMEOUT: Duration = Duration::from_secs(2);
const STOP_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Number of presence probes after which sending pauses, so that routes can drain.
const PROBE_BATCH_SIZE: usize = 256;

#[derive(Default)]
pub struct Gaps {
    /// The cluster nodes that have missed events, each with the start of its gap.
    open: Mutex<HashMap<NodeId, Millis>>,
    /// The start of a gap of all cluster nodes, which this one must read for them.
    shared: Mutex<Option<Millis>>,
    /// The start of the shared gap that is being read, until its second read has finished.
    shared_in_progress: Mutex<Option<Millis>>,
    /// The start of the gap that failed cluster nodes left, and when the last of them failed.
    failure: Mutex<Option<(Millis, Millis)>>,
    /// The cluster nodes that have been up since the last failure, each with its first boot.
    boots: Mutex<HashMap<NodeId, Boot>>,
    opened: Notify,
    /// When this cluster node last had contact with the leader.
    last_leader_contact: AtomicU64,
}

impl Gaps {
    pub fn open(&self, server: NodeId, since: Millis) {
        self.open
            .lock()
            .entry(server)
            .and_modify(|known| *known = since.min(*known))
            .or_insert(since);
        self.opened.notify_one();
    }

    fn open_shared(&self, since: Millis) {
        let mut shared = self.shared.lock();
        *shared = Some(shared.unwrap_or(since).min(since));
        self.opened.notify_one();
    }

    /// Takes the gaps that this cluster node must read.
    fn take(&self, own: NodeId) -> Option<Gap> {
        let local = self.open.lock().remove(&own).map(Gap::local);
        let shared = self.shared.lock().take().map(Gap::shared);
        local.into_iter().chain(shared).reduce(Gap::merge)
    }

    fn reopen(&self, gap: Gap, own: NodeId) {
        if gap.is_local {
            self.open(own, gap.since);
        }
        if gap.is_shared {
            self.open_shared(gap.since);
        }
    }

    /// Records the cluster nodes that are up.
    fn note_boots(&self, router: &Router) {
        let mut boots = self.boots.lock();
        for server in router.cluster().nodes().iter() {
            if let Some(record) = router.cluster().node(*server) {
                boots.entry(*server).or_insert(record.boot);
            }
        }
    }

    /// Forgets the boots that have ended, and returns whether there were any.
    fn take_ended_boots(&self, router: &Router) -> bool {
        let mut boots = self.boots.lock();
        let before = boots.len();
        boots.retain(|server, boot| {
            let record = router.cluster().node(*server);
            record.is_some_and(|record| record.is_up && record.boot == *boot)
        });
        boots.len() < before
    }

    /// Takes on the gap of failed cluster nodes if this one has been up the longest.
    fn adopt_failure(&self, router: &Arc<Router>) {
        let mut failure = self.failure.lock();
        failure.take_if(|(_, failed)| *failed + TAKEOVER_PERIOD < router.now());
        if let Some((since, _)) = failure.take_if(|_| router.peers().is_longest_up()) {
            self.open_shared(since);
        }
    }
}

pub fn close_gaps(pubsub: &Arc<Pubsub>, router: &Arc<Router>) {
    let watch = GapWatch {
        pubsub: pubsub.clone(),
        started: router.now(),
        boot: router.cluster().this_node().1,
        last_contact: router.now(),
        pause: WATCH_INTERVAL,
        again: None,
        recovered: RecoveredItems::default(),
    };
    router
        .jobs()
        .job("PubSub recovery")
        .at_start()
        .spawn_worker(router, watch);
}

struct GapWatch {
    pubsub: Arc<Pubsub>,
    started: Millis,
    boot: Boot,
    last_contact: Millis,
    pause: Duration,
    /// The gap that needs its second read, and the time of that.
    again: Option<(Gap, Millis)>,
    recovered: RecoveredItems,
}

impl Worker<Router> for GapWatch {
    async fn step(&mut self, router: &Arc<Router>) -> StepResult {
        self.check(router).await
    }

    async fn until_triggered(&mut self) {
        sleep(WATCH_INTERVAL).await;
        self.pubsub.gaps.opened.notified().await;
    }
}

impl GapWatch {
    async fn check(&mut self, router: &Arc<Router>) -> StepResult {
        let now = router.now();
        let own = router.node();
        let (pubsub, gaps) = (&self.pubsub, &self.pubsub.gaps);
        let mut failure = None;
        // Records that events are targeted, even if none arrives before the other nodes leave.
        pubsub.targets_events(router);
        if router.cluster().hears_leader() && router.cluster().nodes().contains(&own) {
            // This cluster node was partitioned or stalled. The others may also have missed its
            // events.
            let was_down = self.boot != router.cluster().this_node().1;
            let was_silent = now > self.last_contact + self.pause.as_millis() as Millis + MARGIN;
            // Before its first boot, a cluster node has no listeners and sends no events.
            if (was_down || was_silent) && self.boot != Boot(0) && !router.peers().is_alone() {
                gaps.open(own, self.last_contact);
                // Links keep their messages unless a node is declared down. When a quorum returns,
                // not every cluster node should send all recent items to the others.
                if was_down || !pubsub.targets_events(router) {
                    pubsub.open_gap_everywhere(self.last_contact, router);
                }
            }
            self.last_contact = now;
            self.boot = router.cluster().this_node().1;
            gaps.last_leader_contact.store(now, Ordering::Relaxed);
        }
        gaps.note_boots(router);
        gaps.adopt_failure(router);
        let first = gaps.take(own);
        gaps.open.lock().retain(|server, since| {
            *server == own
                || router.cluster().nodes().contains(server)
                    && !send(
                        *server,
                        &Wire::Other(PubsubPeerMessage::CatchUp(*since)),
                        router,
                    )
        });
        let second = self
            .again
            .take_if(|(_, due)| *due <= now || first.is_some())
            .map(|(gap, _)| gap);
        if let Some(gap) = first.into_iter().chain(second).reduce(Gap::merge) {
            if first.is_some() {
                self.recovered = RecoveredItems::default();
            }
            *gaps.shared_in_progress.lock() = gap.is_shared.then_some(gap.since);
            let since = gap.since.saturating_sub(GAP_LOOKBACK).max(self.started);
            match pubsub
                .catch_up(Gap { since, ..gap }, &mut self.recovered, router)
                .await
            {
                Ok(()) => self.again = first.map(|gap| (gap, now + SECOND_READ_DELAY)),
                Err(error) => {
                    gaps.reopen(gap, own);
                    failure = Some(error);
                }
            }
            if self.again.is_none() {
                self.recovered = RecoveredItems::default();
                *gaps.shared_in_progress.lock() = None;
            }
            // Do not mistake a long read for a loss of contact.
            self.last_contact += router.now().saturating_sub(now);
        }
        self.pause = if router.peers().is_alone() && self.again.is_none() {
            SINGLE_NODE_WATCH_INTERVAL
        } else {
            WATCH_INTERVAL
        };
        NextStep::After(self.pause).despite(failure)
    }
}

impl Pubsub {
    /// Returns whether this cluster node has lost contact with the leader. It must then stop
    /// writing: the others catch up on its items when they declare it down, and not again until it
    /// returns, which may never happen.
    pub(in crate::pubsub) fn is_partitioned(&self, router: &Router) -> bool {
        let node_timeout = Millis::from(self.config.load().cluster.node_timeout_ms);
        !router.cluster().hears_leader()
            && router.now() > self.gaps.last_leader_contact.load(Ordering::Relaxed) + node_timeout
    }

    /// Records that the events of this cluster node since this time may not have been sent.
    pub(in crate::pubsub) fn open_gap_everywhere(&self, since: Millis, router: &Arc<Router>) {
        if self.targets_events(router) {
            return self.gaps.open_shared(since);
        }
        for server in router.cluster().nodes().iter() {
            self.gaps.open(*server, since);
        }
    }

    /// Recovers from the failure of a cluster node. It may have failed between a commit and its
    /// event.
    pub fn recover(&self, lost: &[LostSession], router: &Arc<Router>) {
        let now = router.now();
        let since = now.saturating_sub(self.config.load().cluster.node_timeout_ms.into());
        if self.targets_events(router) {
            // A cluster node that starts is reported as failed too.
            let has_failed = self.gaps.take_ended_boots(router) || !lost.is_empty();
            self.gaps.note_boots(router);
            if !has_failed {
                // A cluster node that was alone must resume watching its contact with the leader.
                return self.gaps.opened.notify_one();
            }
            // A catch-up finds only new items, but these clients may have removed some.
            for session in lost {
                self.cache.invalidate_last_items(&session.entry.jid.bare());
            }
            let mut failure = self.gaps.failure.lock();
            let earliest = failure.map_or(since, |(earlier, _)| earlier);
            *failure = Some((earliest.max(now.saturating_sub(TAKEOVER_PERIOD)), now));
            self.gaps.opened.notify_one();
        } else {
            self.gaps.open(router.node(), since);
        }
    }

    /// Replaces the remote listeners that were lost with another cluster node.
    pub fn restore_remote_listeners(&self, router: &Arc<Router>) {
        Task::isolated("contact probes").spawn(probe_remote_contacts(router.clone()));
    }

    /// Returns whether some event of this cluster node may not have reached all of its recipients.
    pub fn has_unfinished_events(&self) -> bool {
        !self.unconfirmed.is_empty() || !self.gaps.open.lock().is_empty()
    }

    /// Completes the delivery of this cluster node's events before it stops. The other cluster
    /// nodes are instructed to catch up on whatever remains.
    pub async fn finish_events(&self, router: &Arc<Router>) {
        let confirmed = async {
            while !self.unconfirmed.is_empty() {
                sleep(STOP_POLL_INTERVAL).await;
            }
        };
        let unconfirmed = timeout(STOP_TIMEOUT, confirmed).await.is_err();
        let gaps = &self.gaps;
        let shared = [
            *gaps.shared.lock(),
            *gaps.shared_in_progress.lock(),
            unconfirmed.then(|| router.now()),
        ];
        for server in other_cluster_nodes(router) {
            let own = gaps.open.lock().remove(&server);
            if let Some(since) = shared.into_iter().flatten().chain(own).min() {
                let message = Wire::Other(PubsubPeerMessage::CatchUp(since));
                send(server, &message, router);
            }
        }
    }
}

/// Probes the remote contacts of local users. Their replies register them as listeners again, on
/// whichever cluster node receives them.
async fn probe_remote_contacts(router: Arc<Router>) {
    let mut accounts = HashSet::default();
    let mut probes = 0;
    for session in router.local_sessions().all() {
        let Some(own) = session
            .info
            .load_full()
            .filter(|own| session.is_available() && accounts.insert(own.number))
        else {
            continue;
        };
        for contact in own
            .contacts()
            .iter()
            .filter(|contact| contact.subscription.to() && !router.is_served(contact.jid.domain()))
        {
            router.probe(&own, &contact.jid);
            probes += 1;
        }
        if probes >= PROBE_BATCH_SIZE {
            probes = 0;
            sleep(WATCH_INTERVAL / 10).await;
        }
    }
}
