//! The leader's periodic duties: it detects failed nodes, excludes those that cannot serve, and
//! selects voters.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::exclusions::{Exclusions, Observation};
use super::voters::{Health, choose_voters};
use super::{Inner, upgrade};
use crate::envelope::LeaderReply;
use crate::raft::RaftStatus;
use crate::{Batch, Boot, Command, Exclusion, NodeId};

const TICK: Duration = Duration::from_millis(100);
/// How long a node that has closed its connections may take to accept a new one. This covers the
/// first reconnect across regions.
const CLOSED_TIMEOUT: Duration = Duration::from_millis(250);
/// A longer gap between ticks means that this process was suspended, so missed heartbeats are no
/// evidence of a peer's failure.
const SUSPEND_THRESHOLD: Duration = Duration::from_secs(1);
/// How long the leader suspends automatic voter changes during a leadership transfer.
const VOTER_CHANGE_PAUSE: Duration = Duration::from_secs(5);

pub async fn run(inner: Arc<Inner>) {
    let mut watch = FailureDetector::default();
    let mut last = Instant::now();
    loop {
        inner.raft.beat.sleep(TICK).await;
        let now = Instant::now();
        if now.duration_since(last) > SUSPEND_THRESHOLD {
            watch = FailureDetector::default();
        }
        last = now;
        let status = inner.raft.status();
        if status.leader != Some(inner.id) {
            watch = FailureDetector::default();
            *inner.exclusions.lock() = Exclusions::default();
            continue;
        }
        let has_quorum = status.has_quorum(&inner.settings);
        let guard = &inner.raft.guard;
        guard.set_quorum(has_quorum, status.voters.len(), status.membership_index);
        if inner.is_outdated() {
            if has_quorum {
                upgrade::raise(&inner, inner.table.oldest()).await;
            }
            continue;
        }
        // Without a quorum, silence says nothing about single nodes. A `NodeDown` would be committed
        // when the partition heals, just as its node returns.
        if status.since_leader_contact >= inner.settings.node_timeout / 2 && !has_quorum {
            watch = FailureDetector::default();
            continue;
        }
        watch.update(&inner, &status, now);
        declare_down(&inner, &status, &mut watch, now).await;
        reconcile_voters(&inner, &status, &watch, now).await;
    }
}

/// The failure detector: when this leader last had contact with each node in its term.
#[derive(Default)]
struct FailureDetector {
    term: u64,
    last_contact: BTreeMap<NodeId, Instant>,
    /// The boot of each node that is up, and when this leader first saw it. It is separate from
    /// `last_contact`, because a `NodeUp` does not show that the node is reachable as a voter.
    boots: BTreeMap<NodeId, (Boot, Instant)>,
    /// Nodes for which the "declared down" warning has been logged.
    logged_down: BTreeSet<NodeId>,
    /// Since when the membership has been in joint consensus.
    joint_since: Option<Instant>,
}

impl FailureDetector {
    fn update(&mut self, inner: &Inner, status: &RaftStatus, now: Instant) {
        if self.term != status.term {
            *self = FailureDetector {
                term: status.term,
                ..FailureDetector::default()
            };
        }
        self.joint_since = status
            .is_joint_consensus
            .then(|| self.joint_since.unwrap_or(now));
        let known = inner.table.nodes();
        let nodes = status
            .members
            .keys()
            .copied()
            .chain(known.iter().map(|(node, _)| *node));
        for node in nodes {
            // For a node that has never responded, the timeout starts at the first check.
            let last_contact = self.last_contact.entry(node).or_insert(now);
            if let Some(later) = status.last_contact.get(&node) {
                *last_contact = (*last_contact).max(*later);
            }
        }
        self.last_contact.insert(inner.id, now);
        for (node, record) in known {
            if !record.is_up {
                self.boots.remove(&node);
            } else if self.boots.get(&node).map(|(boot, _)| *boot) != Some(record.boot) {
                self.boots.insert(node, (record.boot, now));
            }
        }
    }

    /// Returns the boots that must be declared down.
    fn failed_boots(&self, inner: &Inner, status: &RaftStatus, now: Instant) -> Vec<FailedBoot> {
        let mut exclusions = inner.exclusions.lock();
        let limit = inner.settings.node_timeout;
        let mut failed = Vec::new();
        for (node, (boot, since)) in &self.boots {
            // Silence before a boot does not count, because a node can commit its `NodeUp` before
            // the leader has reconnected to it. A node whose disk holds up Raft still reports.
            let last_sign = exclusions.last_report(*node).unwrap_or(*since).max(*since);
            let closed_for = inner.transport.closed_for(*node);
            // Unless a quorum has responded since, it may be this node that is cut off.
            let closed_for = closed_for.filter(|time| status.since_leader_contact < *time);
            if now - last_sign >= limit && self.silent_for(*node, now) >= limit {
                failed.push((*node, *boot, Failure::Silent));
            } else if closed_for.is_some_and(|time| time.min(now - last_sign) >= CLOSED_TIMEOUT)
                && exclusions.confirms_closed(*node, inner.id, now)
            {
                failed.push((*node, *boot, Failure::Closed));
            }
        }
        if status.has_quorum(&inner.settings) {
            let members = status.members.keys();
            let members = Vec::from_iter(members.map(|node| self.observe(inner, *node, now)));
            let quorum = status.voters.len() / 2 + 1;
            for (node, boot, cause) in exclusions.update(&members, quorum, limit, now) {
                if failed.iter().all(|(other, ..)| *other != node) {
                    failed.push((node, boot, Failure::Excluded(cause)));
                }
            }
        }
        failed
    }

    fn observe(&self, inner: &Inner, node: NodeId, now: Instant) -> Observation {
        let boot = self.boots.get(&node);
        let boot = boot.map(|(boot, since)| (*boot, now - *since));
        let silence = self.silent_for(node, now);
        let silence = boot.map_or(silence, |(_, age)| silence.min(age));
        Observation {
            node,
            boot,
            is_raft_silent: silence >= inner.settings.node_timeout,
            is_leader: node == inner.id,
            sessions: inner.table.count_of(node),
        }
    }

    fn silent_for(&self, node: NodeId, now: Instant) -> Duration {
        self.last_contact
            .get(&node)
            .map_or(Duration::ZERO, |last_contact| {
                now.duration_since(*last_contact)
            })
    }
}

/// The reason why a node is declared down. A mistake costs availability, never safety: a node that
/// is still running finds the decision in the log, and comes up again.
#[derive(Clone, Copy)]
enum Failure {
    /// Nothing has arrived from the node for the node timeout.
    Silent,
    /// The node has closed its connections, and accepts no new one.
    Closed,
    Excluded(Exclusion),
}

type FailedBoot = (NodeId, Boot, Failure);

async fn declare_down(
    inner: &Inner,
    status: &RaftStatus,
    watch: &mut FailureDetector,
    now: Instant,
) {
    let mut failed = watch.failed_boots(inner, status, now);
    failed.truncate(crate::BATCH_MAX_COMMANDS);
    // This is proposed on every tick until it is committed, so log it only once.
    watch
        .logged_down
        .retain(|node| failed.iter().any(|(failed, ..)| failed == node));
    for (node, _, failure) in &failed {
        if !watch.logged_down.insert(*node) {
            continue;
        }
        let has_stopped = inner.log_observer.has_announced_stop(*node);
        let node = node.0;
        match failure {
            _ if has_stopped => tracing::info!(node, "node has stopped, declared down"),
            Failure::Silent | Failure::Closed => {
                let is_port_closed = matches!(failure, Failure::Closed);
                tracing::warn!(
                    node,
                    is_port_closed,
                    "node is not responding, declared down"
                );
            }
            Failure::Excluded(cause) => {
                tracing::warn!(node, ?cause, "node cannot serve clients, declared down");
            }
        }
    }
    let commands: Vec<Command> = failed
        .into_iter()
        .map(|(node, boot, _)| Command::NodeDown { node, boot })
        .collect();
    if !commands.is_empty() {
        // On a timeout or loss of leadership, the next tick or the next leader proposes it again.
        let _ = inner
            .propose_locally(
                inner.id,
                leader_batch(inner, commands).encode(inner.table.version()),
            )
            .await;
    }
}

pub(super) fn leader_batch(inner: &Inner, commands: Vec<Command>) -> Batch {
    Batch {
        node: inner.id,
        boot: Boot(0),
        number: 0,
        commands,
    }
}

async fn reconcile_voters(
    inner: &Inner,
    status: &RaftStatus,
    watch: &FailureDetector,
    now: Instant,
) {
    if !status.is_membership_committed || inner.log_observer.are_voter_changes_paused(now) {
        return;
    }
    // The task that started the change will finish it. Step in only if that takes too long, since
    // its node may have failed.
    if watch
        .joint_since
        .is_some_and(|since| now.duration_since(since) < inner.settings.quorum_wait)
    {
        return;
    }
    let up = inner.table.nodes_up();
    let health = |node: NodeId| match watch.silent_for(node, now) {
        silence if silence >= inner.settings.replace_voter_after => Health::Lost,
        silence if silence >= inner.settings.heartbeat * 10 || !up.contains(&node) => {
            Health::Suspect
        }
        _ => Health::Up,
    };
    let nodes = status
        .members
        .keys()
        .map(|node| (*node, health(*node)))
        .collect();
    let voters = choose_voters(&nodes, &status.voters, inner.id, inner.settings.voters);
    if voters != status.voters || status.is_joint_consensus {
        tracing::info!(?voters, "changing the set of voters");
        // The next tick checks again, whether or not the change succeeds.
        let change = inner.raft.set_voters(&voters);
        let _ = tokio::time::timeout(inner.settings.quorum_wait, change).await;
    }
}

/// Removes a node; runs on the leader. Marks its id as removed and drops its sessions, then demotes
/// it to a learner, then removes it from the membership. A retry completes a partial removal.
pub async fn remove(inner: &Inner, node: NodeId) -> LeaderReply {
    let status = inner.raft.status();
    if node == inner.id {
        return transfer_before_leaving(inner, &status).await;
    }
    if status.members.len() == 1 && status.members.contains_key(&node) {
        return LeaderReply::RetryLater;
    }
    if !inner.table.node(node).is_some_and(|seen| seen.is_removed) {
        let remove = leader_batch(inner, vec![Command::Remove { node }]);
        if inner
            .propose_locally(inner.id, remove.encode(inner.table.version()))
            .await
            != LeaderReply::Done
        {
            return LeaderReply::RetryLater;
        }
    }
    if !status.members.contains_key(&node) {
        return LeaderReply::Done;
    }
    if status.voters.contains(&node) {
        let mut rest = status.voters.clone();
        rest.remove(&node);
        if rest.is_empty() || inner.raft.set_voters(&rest).await.is_err() {
            return LeaderReply::RetryLater;
        }
    }
    match inner.raft.remove_learner(node).await {
        Ok(()) => LeaderReply::Done,
        Err(_) => LeaderReply::RetryLater,
    }
}

/// Transfers leadership, because a leader cannot remove itself. The new leader performs the
/// removal.
async fn transfer_before_leaving(inner: &Inner, status: &RaftStatus) -> LeaderReply {
    let is_up = |node: &NodeId| inner.table.node(*node).is_some_and(|seen| seen.is_up);
    let others = || {
        status
            .members
            .keys()
            .copied()
            .filter(|node| *node != inner.id && is_up(node))
    };
    let Some(other) = others()
        .find(|node| status.voters.contains(node))
        .or_else(|| others().next())
    else {
        return LeaderReply::RetryLater;
    };
    LeaderReply::NotLeader(transfer_leadership(inner, other).await)
}

/// Transfers leadership to `other`. Returns the resulting leader, if there is one other than this
/// node.
///
/// A learner is promoted first, as is needed in a two-node cluster, which has a single voter. The
/// new leader then demotes the surplus voter.
pub async fn transfer_leadership(inner: &Inner, other: NodeId) -> Option<NodeId> {
    let status = inner.raft.status();
    if !status.members.contains_key(&other) {
        return None;
    }
    if !status.voters.contains(&other) {
        // Keep `reconcile_voters` from demoting the node during the transfer.
        inner.log_observer.pause_voter_changes(VOTER_CHANGE_PAUSE);
        let more = status.voters.iter().copied().chain([other]).collect();
        inner.raft.set_voters(&more).await.ok()?;
    }
    inner.raft.transfer_leader(other).await;
    inner
        .raft
        .wait_for_leader_change(inner.settings.election_max)
        .await;
    inner.raft.leader().filter(|leader| *leader != inner.id)
}
