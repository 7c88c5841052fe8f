//! The leader's decision which nodes must not serve clients (delivery: served-or-closed).
//!
//! One node decides for all, so that nodes never exclude each other, and some always remain:
//!
//! | Cause | The node is excluded |
//! |---|---|
//! | It cannot use its database | if a healthy node remains |
//! | A link between two nodes is silent | if it has more silent links than the other |
//! | It lags | if the healthy nodes are as many as a quorum |
//!
//! Nothing here is replicated. A new leader learns all of it from the next reports.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use crate::envelope::{LagLevel, Report};
use crate::{Boot, Exclusion, NodeId};

/// An older report says nothing about its node's present condition.
const REPORT_LIFETIME: Duration = Duration::from_millis(1500);
/// How long a cause must persist, which lets the reports of all nodes arrive.
const CONFIRMATION: Duration = Duration::from_millis(750);
/// The same for a lost database. After a failover, the nodes do not all reconnect at once.
const STORE_CONFIRMATION: Duration = Duration::from_secs(4);
/// How long the cause must be gone before a node returns.
const RECOVERY: Duration = Duration::from_secs(3);

/// The leader's own view of a member.
pub struct Observation {
    pub node: NodeId,
    /// The node's boot if it is up, and how long this leader has known it.
    pub boot: Option<(Boot, Duration)>,
    /// Whether the node has failed to answer Raft for the node timeout.
    pub is_raft_silent: bool,
    pub is_leader: bool,
    pub sessions: usize,
}

#[derive(Default)]
pub struct Exclusions {
    nodes: BTreeMap<NodeId, NodeState>,
}

#[derive(Default)]
struct NodeState {
    report: Option<(Report, Instant)>,
    /// Since when reports have arrived without a break.
    reporting_since: Option<Instant>,
    boot: Option<Boot>,
    /// The decision, and when it was made.
    excluded: Option<(Exclusion, Instant)>,
    /// Since when the node's condition has called for the opposite decision.
    disputed_since: Option<Instant>,
}

/// A running node, for [`select`].
#[derive(Clone)]
struct Candidate {
    node: NodeId,
    report: Report,
    is_excluded: bool,
    /// Whether the node has just started or returned, so that its links may still be reconnecting.
    is_returning: bool,
    is_leader: bool,
    sessions: usize,
}

impl Exclusions {
    /// Records a report, and returns the decision about its node.
    pub fn record(&mut self, node: NodeId, report: Report, now: Instant) -> Option<Exclusion> {
        let state = self.nodes.entry(node).or_default();
        if state.report.is_none() {
            // An earlier leader's decision stands until its cause is known to be gone.
            let inherited = report.exclusion.map(|exclusion| (exclusion, now));
            state.excluded = state.excluded.or(inherited);
        }
        if state.current_report(now).is_none() {
            state.reporting_since = Some(now);
        }
        state.report = Some((report, now));
        state.excluded.map(|(exclusion, _)| exclusion)
    }

    pub fn last_report(&self, node: NodeId) -> Option<Instant> {
        Some(self.nodes.get(&node)?.report.as_ref()?.1)
    }

    /// Returns whether the other nodes, if any report, agree that the node's connections are closed.
    /// Otherwise only the leader's link to it may be broken.
    pub fn confirms_closed(&self, node: NodeId, leader: NodeId, now: Instant) -> bool {
        let is_witness = |(other, _): &(&NodeId, _)| **other != node && **other != leader;
        let witnesses = self.nodes.iter().filter(is_witness);
        let reports = witnesses.filter_map(|(_, state)| state.current_report(now));
        let opinions: Vec<bool> = reports.map(|said| said.closed.contains(&node)).collect();
        opinions.is_empty() || opinions.contains(&true)
    }

    /// Revises the decisions. Returns the excluded boots that must be declared down now.
    pub fn update(
        &mut self,
        members: &[Observation],
        quorum: usize,
        node_timeout: Duration,
        now: Instant,
    ) -> Vec<(NodeId, Boot, Exclusion)> {
        self.nodes
            .retain(|node, _| members.iter().any(|member| member.node == *node));
        let mut candidates = Vec::new();
        for member in members {
            let state = self.nodes.entry(member.node).or_default();
            state.follow_boot(member);
            candidates.extend(state.candidate(member, node_timeout, now));
        }
        let mut selected = select(candidates, quorum);
        let mut due = Vec::new();
        for member in members {
            let state = self.nodes.entry(member.node).or_default();
            // The leader reaches this node, but the node does not reach the leader.
            let is_unheard = !member.is_raft_silent && state.is_unheard(member, node_timeout, now);
            let cause = selected.remove(&member.node);
            state.decide(cause.or(is_unheard.then_some(Exclusion::Links)), now);
            if let (Some((exclusion, since)), Some((boot, _))) = (state.excluded, member.boot) {
                // A transfer needs both the log and the leader.
                let can_hand_over = !member.is_raft_silent && !is_unheard;
                if !can_hand_over || now - since >= Exclusion::HANDOVER {
                    due.push((member.node, boot, exclusion));
                }
            }
        }
        due
    }
}

impl NodeState {
    fn current_report(&self, now: Instant) -> Option<&Report> {
        let (report, at) = self.report.as_ref()?;
        (now - *at < REPORT_LIFETIME).then_some(report)
    }

    fn is_unheard(&self, member: &Observation, limit: Duration, now: Instant) -> bool {
        member.boot.is_some_and(|(_, age)| age >= limit)
            && self
                .report
                .as_ref()
                .is_none_or(|(_, at)| now - *at >= limit)
    }

    /// An excluded node comes up only if it has restarted, or has missed the decision.
    fn follow_boot(&mut self, member: &Observation) {
        if let Some((boot, _)) = member.boot
            && self.boot.replace(boot).is_some_and(|before| before != boot)
        {
            (self.excluded, self.disputed_since) = (None, None);
        }
    }

    fn candidate(
        &self,
        member: &Observation,
        node_timeout: Duration,
        now: Instant,
    ) -> Option<Candidate> {
        let mut report = self.current_report(now)?.clone();
        if member.is_raft_silent {
            report.lag = LagLevel::Lagging;
        }
        // A node that is returning from a partition is judged once it is up.
        (member.boot.is_some() || self.excluded.is_some()).then_some(Candidate {
            node: member.node,
            report,
            is_excluded: self.excluded.is_some(),
            is_returning: self
                .reporting_since
                .is_none_or(|since| now - since < node_timeout),
            is_leader: member.is_leader,
            sessions: member.sessions,
        })
    }

    fn decide(&mut self, cause: Option<Exclusion>, now: Instant) {
        let delay = match (cause, &mut self.excluded) {
            (Some(Exclusion::Store), None) => STORE_CONFIRMATION,
            (Some(_), None) => CONFIRMATION,
            (None, Some(_)) => RECOVERY,
            (Some(cause), Some((exclusion, _))) => {
                *exclusion = cause;
                return self.disputed_since = None;
            }
            (None, None) => return self.disputed_since = None,
        };
        if now - *self.disputed_since.get_or_insert(now) >= delay {
            self.excluded = cause.map(|cause| (cause, now));
            self.disputed_since = None;
        }
    }
}

/// Returns the nodes that should be excluded.
fn select(mut serving: Vec<Candidate>, quorum: usize) -> BTreeMap<NodeId, Exclusion> {
    let mut selected = BTreeMap::new();
    let mut exclude =
        |serving: &mut Vec<Candidate>, cause, is_meant: &dyn Fn(&Candidate) -> bool| {
            let excluded = serving.extract_if(.., |candidate| is_meant(candidate));
            selected.extend(excluded.map(|candidate| (candidate.node, cause)));
        };
    if serving.iter().any(Candidate::is_healthy) {
        exclude(&mut serving, Exclusion::Store, &|one| !one.report.has_store);
    }
    while let Some(worst) = worst_connected(&serving) {
        exclude(&mut serving, Exclusion::Links, &|one| one.node == worst);
    }
    if serving.iter().filter(|one| one.is_healthy()).count() >= quorum {
        exclude(&mut serving, Exclusion::Lag, &Candidate::is_lagging);
    }
    selected
}

/// Returns the node with the most silent links. Of equals, it is the one whose loss costs least.
fn worst_connected(serving: &[Candidate]) -> Option<NodeId> {
    let rank = |one: &Candidate| {
        let silent = serving.iter().filter(|other| one.is_cut_from(other));
        let is_of_little_use = one.report.is_draining || one.is_lagging();
        let cost = Reverse((one.is_leader, one.sessions));
        let order = (one.is_excluded, is_of_little_use, cost);
        (silent.count(), order, one.node)
    };
    let (silent, _, node) = serving.iter().map(rank).max()?;
    (silent > 0).then_some(node)
}

impl Candidate {
    /// Returns whether the node could take other nodes' clients.
    fn is_healthy(&self) -> bool {
        let report = &self.report;
        report.has_store && !report.is_draining && report.lag == LagLevel::Current
    }

    fn is_lagging(&self) -> bool {
        let lag = self.report.lag;
        lag == LagLevel::Lagging || (lag == LagLevel::Recovering && self.is_excluded)
    }

    fn is_cut_from(&self, other: &Candidate) -> bool {
        let is_silent =
            self.report.silent.contains(&other.node) || other.report.silent.contains(&self.node);
        let may_reconnect = self.is_returning || other.is_returning;
        is_silent && (self.is_excluded || other.is_excluded || !may_reconnect)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the selection among nodes with the IDs from 1 on, of which the first leads.
    fn selected(count: u32, change: impl FnOnce(&mut [Candidate])) -> Vec<(u32, Exclusion)> {
        let healthy = |id| Candidate {
            node: NodeId(id),
            report: Report {
                has_store: true,
                is_draining: false,
                lag: LagLevel::Current,
                exclusion: None,
                silent: Vec::new(),
                closed: Vec::new(),
            },
            is_excluded: false,
            is_returning: false,
            is_leader: id == 1,
            sessions: 10,
        };
        let mut nodes: Vec<Candidate> = (1..=count).map(healthy).collect();
        change(&mut nodes);
        let selected = select(nodes, count as usize / 2 + 1).into_iter();
        selected.map(|(node, cause)| (node.0, cause)).collect()
    }

    #[test]
    fn silent_link_costs_one_node() {
        let cut = |nodes: &mut [Candidate]| nodes[1].report.silent = vec![NodeId(3)];
        assert_eq!(selected(3, cut), [(3, Exclusion::Links)]);
        let with = |change: fn(&mut Candidate)| {
            selected(3, |nodes| {
                cut(nodes);
                change(&mut nodes[1]);
            })
        };
        assert_eq!(with(|node| node.sessions = 9), [(2, Exclusion::Links)]);
        assert_eq!(
            with(|node| node.is_excluded = true),
            [(2, Exclusion::Links)]
        );
        assert_eq!(with(|node| node.is_returning = true), []);
        let star = |nodes: &mut [Candidate]| nodes[1].report.silent = [3, 4].map(NodeId).into();
        assert_eq!(selected(5, star), [(2, Exclusion::Links)]);
    }

    #[test]
    fn lagging_nodes_are_excluded_only_while_a_quorum_of_healthy_ones_remains() {
        let with = |levels: &[LagLevel]| {
            selected(levels.len() as u32, |nodes| {
                let nodes = nodes.iter_mut().zip(levels);
                nodes.for_each(|(node, level)| node.report.lag = *level);
            })
        };
        use LagLevel::{Current, Lagging, Recovering, Strained};
        assert_eq!(with(&[Current, Lagging, Current]), [(2, Exclusion::Lag)]);
        assert_eq!(with(&[Current, Lagging, Strained]), []);
        assert_eq!(with(&[Current, Lagging, Lagging]), []);
        assert_eq!(with(&[Current, Recovering, Current]), [], "all were slow");
        assert_eq!(
            with(&[Lagging, Lagging, Current, Current, Current]).len(),
            2
        );
    }

    #[test]
    fn node_without_a_store_is_excluded_only_if_another_takes_its_clients() {
        let two_lack_it = |nodes: &mut [Candidate]| {
            (nodes[0].report.has_store, nodes[1].report.has_store) = (false, false);
        };
        let expected = [(1, Exclusion::Store), (2, Exclusion::Store)];
        assert_eq!(selected(3, two_lack_it), expected);
        assert_eq!(selected(2, two_lack_it), []);
        let third_drains = |nodes: &mut [Candidate]| {
            two_lack_it(nodes);
            nodes[2].report.is_draining = true;
        };
        assert_eq!(selected(3, third_drains), []);
    }
}
