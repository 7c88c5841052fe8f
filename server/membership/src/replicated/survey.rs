//! Asks the other nodes about this one before it starts Raft, and derives the facts for `decision.rs`.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use cluster::links::ConnectError;
use futures_util::future::join_all;
use meerkat_storage::NodeRow;
use tokio::time::sleep;

use super::answering::MembershipService;
use super::decision::{Decision, Facts, FileState, LogState, Obstacle, Report, decide};
use super::greeting::{self, Response};
use super::local_state::LocalState;
use super::protocol::{MembershipRequest, Newcomer, Recognition};
use super::starting::may_create_cluster;
use super::summary::Relation;
use crate::cluster_directory::{ClusterDirectory, JoinState};
use crate::joining::{display_name, is_final, join_candidates};
use crate::{ClusterNode, ClusterPlan, OpenError, PeerNode, Role, clones, conflicts};

/// The time for which a node listens for other members before it leads a cluster alone.
const LISTEN_TIME: Duration = Duration::from_secs(2);
const PROBE_TIMEOUT: Duration = Duration::from_secs(1);
const RECOGNITION_TIMEOUT: Duration = Duration::from_secs(2);
/// Enough to outlast the start of a node, and an election.
const QUORUM_POLLS: u32 = 20;

pub struct Surveyor {
    pub service: Arc<MembershipService>,
    pub part: ClusterPlan,
    pub directory: ClusterDirectory,
    /// The cluster port of a node that is known only by its name.
    pub default_port: u16,
    pub incarnation: u64,
    /// Whether the last decision was that this node has diverged.
    pub is_diverged: AtomicBool,
}

pub struct Survey {
    pub report: Report,
    /// The node on which the report rests. For a duplicate, its address.
    pub source: String,
    /// The responses that count.
    pub responses: Vec<Response>,
}

impl Survey {
    fn of(report: Report, source: String) -> Survey {
        Survey {
            report,
            source,
            responses: Vec::new(),
        }
    }
}

impl Surveyor {
    /// Asks the other nodes once, and decides how to start.
    pub async fn decide(&self) -> Result<(Decision, Survey), OpenError> {
        let local = self.service.local.lock().clone();
        let is_known_to_others = self.directory.is_retired() || local.divergence.is_some();
        let may_create = may_create_cluster(&self.part)
            && local.others.is_empty()
            && (!is_known_to_others || local.file() == FileState::Standalone);
        let would_lead = local.identity.as_ref().map_or(may_create, |own| {
            local.log == LogState::OnlyVoter && own.state == JoinState::Member
        });
        let mut survey = self.ask_members(&local).await;
        // A reverted node may not know the members that have joined since. They greet it.
        if survey.report == Report::Silence && would_lead {
            let heard = self.listen().await;
            survey = self.ask_members(&local).await;
            if survey.report == Report::Silence {
                survey = heard;
            }
        }
        let (file, log, report) = (local.file(), local.log, survey.report);
        let decision = decide(Facts {
            file,
            log,
            may_create,
            report,
        });
        let is_diverged = decision == Decision::Wait(Obstacle::Diverged);
        self.is_diverged.store(is_diverged, Ordering::Relaxed);
        if let (Decision::Wait(obstacle), Some(_)) = (decision, &local.identity) {
            let retired = self.retire_identity(obstacle, &survey.source);
            retired.map_err(|error| OpenError::directory(&self.directory, error))?;
        }
        Ok((decision, survey))
    }

    /// Records why the node must not use its identity, because the source may be down next time.
    fn retire_identity(&self, obstacle: Obstacle, source: &str) -> std::io::Result<()> {
        let mut local = self.service.local.lock();
        match obstacle {
            Obstacle::Diverged => {
                let divergence = local.divergence.insert(conflicts::differs_from(source));
                self.directory.set_divergence(divergence)?;
            }
            Obstacle::NoQuorum => self.directory.retire()?,
            Obstacle::Removed | Obstacle::OtherCredentials => return Ok(()),
        }
        (local.identity, local.log) = (None, LogState::Unusable);
        Ok(())
    }

    async fn ask_members(&self, local: &LocalState) -> Survey {
        let (responses, refused_by) = self.greet_all(&local.others).await;
        if let Some(own) = &local.identity {
            let locations = responses.iter().flat_map(|one| &one.standing.locations);
            let reported = locations
                .filter(|at| at.id == own.id)
                .map(|at| at.address.clone());
            let addresses = reported.chain([self.part.address.clone()]).collect();
            let (links, store) = (&self.service.calls.links, &*self.service.store);
            if let Some(address) =
                clones::find(links, store, own, self.incarnation, addresses).await
            {
                return Survey::of(Report::Duplicate, address);
            }
        }
        match refused_by.filter(|_| responses.is_empty()) {
            Some(address) => Survey::of(Report::Refusal, address),
            None => self.assess(local, responses),
        }
    }

    /// Greets all nodes that may be members. Also returns the address of one that has refused.
    pub async fn greet_all(&self, known: &[NodeRow]) -> (Vec<Response>, Option<String>) {
        let candidates = self.candidates(known).await.into_iter();
        let mut addresses: Vec<String> = candidates.map(|other| other.address).collect();
        addresses.sort();
        addresses.dedup();
        greeting::greet(&self.service, &self.part.address, &addresses).await
    }

    /// Returns `false` if the nodes at these addresses keep reporting that they have no quorum.
    pub async fn may_be_admitted_by(&self, addresses: &[String]) -> bool {
        for _ in 0..QUORUM_POLLS {
            let (responses, _) =
                greeting::greet(&self.service, &self.part.address, addresses).await;
            if responses.is_empty() || responses.iter().any(Response::has_quorum) {
                return true;
            }
            sleep(super::standby::SURVEY_INTERVAL).await;
        }
        false
    }

    /// Returns whether there is a quorum, but none that knows the id with which this node is joining.
    pub async fn is_unknown_to_quorum(&self, node: &ClusterNode) -> bool {
        let request = MembershipRequest::Recognize(Newcomer {
            id: node.id.0,
            name: node.name.to_string(),
            identity: node.joined_as.identity.clone(),
        });
        let (calls, candidates) = (&self.service.calls, self.candidates(&node.sponsors).await);
        let ask = |address| calls.ask::<Recognition>(address, &request, RECOGNITION_TIMEOUT);
        let replies = join_all(candidates.iter().map(|other| ask(&other.address))).await;
        let replies = Vec::from_iter(replies.into_iter().flatten());
        replies.contains(&Recognition::Unknown) && !replies.contains(&Recognition::Known)
    }

    fn assess(&self, local: &LocalState, mut responses: Vec<Response>) -> Survey {
        responses.retain(|one| one.relation != Relation::Predecessor && one.has_copy());
        let Some(any) = responses.first().map(Response::name) else {
            return Survey::of(Report::Silence, String::new());
        };
        if let (None, Some(own)) = (&local.identity, self.service.summary()) {
            // The file is ahead of the quorum that it would join.
            for one in responses
                .iter_mut()
                .filter(|one| one.relation == Relation::Same)
            {
                if one
                    .summary()
                    .is_some_and(|theirs| !theirs.continues_file_of(&own))
                {
                    one.relation = Relation::Conflicting;
                }
            }
        }
        // A quorum with this node's history outweighs every other node (delivery: healthy-quorum).
        let is_own_quorum = |one: &Response| one.relation == Relation::Same && one.has_quorum();
        let has_own_quorum = responses.iter().any(is_own_quorum);
        responses.retain(|one| !one.is_conflicting() || (one.has_quorum() && !has_own_quorum));

        let last = local.history.as_ref().map_or(0, |history| history.last());
        let is_member = local.identity.is_some();
        let shows_revert = |one: &Response| {
            // Nothing is committed without the only voter.
            let same = one.summary().filter(|_| one.relation == Relation::Same);
            let is_ahead = same.is_some_and(|theirs| theirs.committed() > last);
            one.standing.log_position > Some(last) || (local.log == LogState::OnlyVoter && is_ahead)
        };
        let first = |report, test: &dyn Fn(&Response) -> bool| {
            responses
                .iter()
                .find(|one| test(one))
                .map(|one| (report, one.name()))
        };
        let reverted = if responses.iter().any(Response::has_quorum) {
            Report::RevertedBesideQuorum
        } else {
            Report::RevertedWithoutQuorum
        };
        let (report, source) = first(Report::Removed, &|one| {
            is_member && one.shows_removal(has_own_quorum)
        })
        .or_else(|| first(Report::Conflict, &Response::is_conflicting))
        .or_else(|| first(reverted, &|one| is_member && shows_revert(one)))
        .or_else(|| first(Report::Quorum, &Response::has_quorum))
        .unwrap_or((Report::NoQuorum, any));
        Survey {
            report,
            source,
            responses,
        }
    }

    /// Waits briefly for any sign of an existing cluster that this node belongs to.
    async fn listen(&self) -> Survey {
        let links = &self.service.calls.links;
        let mut invitations = self.service.invitation.subscribe();
        let invited = async {
            let greeting = invitations.wait_for(Option::is_some).await.ok()?;
            greeting.as_ref().map(|greeting| greeting.name.clone())
        };
        let probing = async {
            let probed = self.probe_configured().await;
            if probed.report == Report::NoQuorum {
                return probed;
            }
            sleep(LISTEN_TIME).await;
            self.probe_configured().await
        };
        let heard = tokio::select! {
            name = invited => Survey::of(Report::NoQuorum, name.unwrap_or_default()),
            probed = probing => probed,
        };
        match (heard.report, links.take_refused_caller()) {
            (Report::Silence, Some((address, reason))) => {
                let source = format!("{address}, which is refused: {reason}; {}", reason.check());
                Survey::of(Report::UnknownCaller, source)
            }
            _ => heard,
        }
    }

    async fn probe_configured(&self) -> Survey {
        let mut candidates = self.candidates(&[]).await;
        candidates.retain(|_| self.part.role != Role::NeverJoins);
        let probe = |address| self.service.calls.links.probe(address, PROBE_TIMEOUT);
        let replies = join_all(candidates.iter().map(|other| probe(&other.address))).await;
        let has_response = replies.iter().any(Result::is_ok);
        for (other, reply) in candidates.iter().zip(replies) {
            match reply {
                Ok(peer) if peer.identity.is_some() => {
                    return Survey::of(Report::NoQuorum, peer.name);
                }
                Err(ConnectError::Refused(reason)) if !has_response && is_final(reason, false) => {
                    return Survey::of(Report::Refusal, display_name(other));
                }
                _ => {}
            }
        }
        Survey::of(Report::Silence, String::new())
    }

    /// Returns the nodes that may be members: the operator's choice, one that has greeted this node,
    /// and the configured and recorded ones.
    pub(super) async fn candidates(&self, known: &[NodeRow]) -> Vec<PeerNode> {
        let invitation = self.service.invitation.borrow().clone();
        // A node that is to discard its data must join the chosen cluster, not one that greets it.
        let invitation = invitation.filter(|_| !self.directory.is_discard_requested());
        let inviter = invitation.map(|greeting| PeerNode {
            name: greeting.name.parse().ok(),
            address: greeting.address,
        });
        // The plan lacks the target of `cluster join` if the environment has CLUSTER_WITH.
        let target = self.directory.join_target().ok().flatten();
        let target = target.map(|name| PeerNode {
            address: meerkat_config::address(name.host(), self.default_port),
            name: Some(name),
        });
        let mut others = join_candidates(&self.part, known).await;
        let target = target.map(|target| {
            let known = others.iter().position(|other| other.name == target.name);
            known.map_or(target, |index| others.remove(index))
        });
        target.into_iter().chain(inviter).chain(others).collect()
    }
}
