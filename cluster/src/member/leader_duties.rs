//! The duties of nodes: the leader looks after silent nodes and votes, every node after its own log.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::Inner;
use super::voters::{Health, choose_voters};
use crate::envelope::LeaderReply;
use crate::raft::RaftStatus;
use crate::{Batch, Boot, Command, NodeId};

const TICK: Duration = Duration::from_millis(200);
/// This process itself was asleep when a tick comes so late: what it did not hear proves nothing.
const ASLEEP: Duration = Duration::from_secs(1);
/// While a leader goes, it gives and takes no votes of its own accord.
const LEAVE_VOTES: Duration = Duration::from_secs(5);

pub async fn run(inner: Arc<Inner>) {
    let mut watch = Watch::default();
    let mut last = Instant::now();
    loop {
        sleep(TICK).await;
        let now = Instant::now();
        if now.duration_since(last) > ASLEEP {
            watch = Watch::default();
        }
        last = now;
        if inner.log_observer.bytes_since_snapshot() >= inner.settings.snapshot_after_bytes {
            inner.log_observer.snapshot_begun();
            inner.raft.snapshot().await;
        }
        let status = inner.raft.status();
        if status.leader != Some(inner.id) {
            watch = Watch::default();
            continue;
        }
        watch.look(&inner, &status, now);
        declare_down(&inner, &mut watch, now).await;
        give_votes(&inner, &status, &watch, now).await;
    }
}

/// The nodes that this leader has heard, since it leads.
#[derive(Default)]
struct Watch {
    term: u64,
    heard: BTreeMap<NodeId, Instant>,
    /// Those whom the log was told of.
    named: BTreeSet<NodeId>,
    /// Since when votes are half changed.
    half_changed: Option<Instant>,
}

impl Watch {
    fn look(&mut self, inner: &Inner, status: &RaftStatus, now: Instant) {
        if self.term != status.term {
            *self = Watch {
                term: status.term,
                ..Watch::default()
            };
        }
        self.half_changed = status
            .is_membership_half_changed
            .then(|| self.half_changed.unwrap_or(now));
        let known = inner.table.nodes();
        let nodes = status
            .members
            .keys()
            .copied()
            .chain(known.iter().map(|(node, _)| *node));
        for node in nodes {
            // One that was never heard of is given its time from the first look.
            let heard = self.heard.entry(node).or_insert(now);
            if let Some(later) = status.heard.get(&node) {
                *heard = (*heard).max(*later);
            }
        }
        self.heard.insert(inner.id, now);
    }

    fn silent_for(&self, node: NodeId, now: Instant) -> Duration {
        self.heard
            .get(&node)
            .map_or(Duration::ZERO, |heard| now.duration_since(*heard))
    }
}

async fn declare_down(inner: &Inner, watch: &mut Watch, now: Instant) {
    let is_silent = |node| watch.silent_for(node, now) >= inner.settings.node_timeout;
    let silent = inner
        .table
        .nodes()
        .into_iter()
        .filter(|(node, seen)| seen.is_up && is_silent(*node));
    let silent: Vec<(NodeId, Boot)> = silent
        .map(|(node, seen)| (node, seen.boot))
        .take(crate::BATCH_MAX_COMMANDS)
        .collect();
    // A leader without a majority says it again and again, and nobody hears.
    watch
        .named
        .retain(|node| silent.iter().any(|(silent, _)| silent == node));
    for (node, _) in &silent {
        if watch.named.insert(*node) {
            tracing::warn!(node = node.0, "not heard from, declared down");
        }
    }
    let commands: Vec<Command> = silent
        .into_iter()
        .map(|(node, boot)| Command::NodeDown { node, boot })
        .collect();
    if !commands.is_empty() {
        // Not heard, or not leading any more: the next look says the same again, or another leader does.
        let _ = inner
            .propose_here(of_leader(inner, commands).encode(inner.table.version()))
            .await;
    }
}

pub(super) fn of_leader(inner: &Inner, commands: Vec<Command>) -> Batch {
    Batch {
        node: inner.id,
        boot: Boot(0),
        number: 0,
        commands,
    }
}

async fn give_votes(inner: &Inner, status: &RaftStatus, watch: &Watch, now: Instant) {
    if !status.is_membership_committed || inner.log_observer.are_votes_left(now) {
        return;
    }
    // Whoever was changing them does the rest, unless he died over it.
    if watch
        .half_changed
        .is_some_and(|since| now.duration_since(since) < inner.settings.quorum_wait)
    {
        return;
    }
    let up = inner.table.nodes_up();
    let health = |node: NodeId| match watch.silent_for(node, now) {
        silence if silence >= inner.settings.replace_voter_after => Health::Lost,
        silence if silence >= inner.settings.heartbeat * 10 || !up.contains(&node) => {
            Health::Missed
        }
        _ => Health::Up,
    };
    let nodes = status
        .members
        .keys()
        .map(|node| (*node, health(*node)))
        .collect();
    let voters = choose_voters(&nodes, &status.voters, inner.id, inner.settings.voters);
    if voters != status.voters || status.is_membership_half_changed {
        tracing::info!(?voters, "other nodes have votes");
        // It is looked at again when this was done, or could not be.
        let change = inner.raft.set_voters(&voters);
        let _ = tokio::time::timeout(inner.settings.quorum_wait, change).await;
    }
}

/// Takes a node out, on the leader: its id, with its sessions, then its vote, then its membership. What
/// was done in part is done to the end when it is asked for again.
pub async fn remove(inner: &Inner, node: NodeId) -> LeaderReply {
    let status = inner.raft.status();
    if node == inner.id {
        return leave_to_another(inner, &status).await;
    }
    if status.members.len() == 1 && status.members.contains_key(&node) {
        return LeaderReply::NotNow;
    }
    if !inner.table.node(node).is_some_and(|seen| seen.is_removed) {
        let remove = of_leader(inner, vec![Command::Remove { node }]);
        if inner
            .propose_here(remove.encode(inner.table.version()))
            .await
            != LeaderReply::Done
        {
            return LeaderReply::NotNow;
        }
    }
    if !status.members.contains_key(&node) {
        return LeaderReply::Done;
    }
    if status.voters.contains(&node) {
        let mut rest = status.voters.clone();
        rest.remove(&node);
        if rest.is_empty() || inner.raft.set_voters(&rest).await.is_err() {
            return LeaderReply::NotNow;
        }
    }
    match inner.raft.remove_learner(node).await {
        Ok(()) => LeaderReply::Done,
        Err(_) => LeaderReply::NotNow,
    }
}

/// A leader cannot take itself out: another is to lead, and to do it.
async fn leave_to_another(inner: &Inner, status: &RaftStatus) -> LeaderReply {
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
        return LeaderReply::NotNow;
    };
    LeaderReply::NotLeader(transfer_leadership(inner, other).await)
}

/// Has that member lead in the place of this node, and says who leads then, if another one does. Of two nodes one alone
/// has a vote: the other one is given one first, and the new leader takes back what is too many.
pub async fn transfer_leadership(inner: &Inner, other: NodeId) -> Option<NodeId> {
    let status = inner.raft.status();
    if !status.members.contains_key(&other) {
        return None;
    }
    if !status.voters.contains(&other) {
        // Nobody is to take it back while it changes hands.
        inner.log_observer.leave_votes(LEAVE_VOTES);
        let more = status.voters.iter().copied().chain([other]).collect();
        inner.raft.set_voters(&more).await.ok()?;
    }
    inner.raft.transfer_leader(other).await;
    inner.raft.leader_change(inner.settings.election_max).await;
    inner.raft.leader().filter(|leader| *leader != inner.id)
}
