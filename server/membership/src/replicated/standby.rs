//! A node that has a copy of the database, but cannot be a member. It starts without Raft, so that
//! an operator can reach it, and restarts as soon as it can join.

use std::sync::Arc;
use std::time::Duration;

use meerkat_base::task::{NextStep, StepResult};

use super::decision::{Decision, Obstacle};
use super::survey::{Survey, Surveyor};
use crate::{NonMember, conflicts, opening};

/// Several surveys fit into the time for which an empty first node listens.
pub const SURVEY_INTERVAL: Duration = Duration::from_millis(500);

pub fn spawn(surveyor: Arc<Surveyor>, node: &Arc<NonMember>) {
    // An empty first node must take this node for a member, even if their cookies differ.
    if let Some(cluster) = &surveyor.service.local.lock().cluster {
        let links = &surveyor.service.calls.links;
        links.set_identity(cluster.identity.clone().into());
    }
    let job = node.jobs.job("cluster standby").every(SURVEY_INTERVAL);
    job.spawn(node, move |node| check(surveyor.clone(), node));
}

async fn check(surveyor: Arc<Surveyor>, node: Arc<NonMember>) -> StepResult {
    let (decision, survey) = surveyor.decide().await?;
    if let Decision::Wait(obstacle) = decision {
        node.report(surveyor.explain(obstacle, &survey));
        return Ok(NextStep::Regular);
    }
    tracing::info!(node = survey.source, "restarting to join the cluster");
    node.restart.notify_one();
    Ok(NextStep::Never)
}

impl Surveyor {
    /// Describes what the node waits for, and what an operator can do.
    pub(super) fn explain(&self, obstacle: Obstacle, survey: &Survey) -> String {
        let (name, source) = (&self.service.name, &survey.source);
        let local = self.service.local.lock();
        match obstacle {
            Obstacle::Diverged => {
                let recorded = local.divergence.clone();
                let divergence = recorded.unwrap_or_else(|| conflicts::differs_from(source));
                conflicts::describe_divergence(name, &divergence)
            }
            Obstacle::Removed => {
                opening::describe_removal(name, local.identity.as_ref().map_or(0, |own| own.id))
            }
            Obstacle::NoQuorum => format!(
                "{name} has a copy of the database, but its Raft log is missing or outdated, and it reaches no quorum \
                 that could admit it as a new node: start the other nodes; if they are lost or wait too, run \
                 `meerkatctl cluster bootstrap` here to see which node has the newest data, and `meerkatctl cluster \
                 bootstrap --force` on that node"
            ),
            Obstacle::OtherCredentials => format!(
                "{name} does not create a cluster, because a member of an existing one connects from {source}; \
                 correct this node's settings, or stop that node"
            ),
        }
    }
}
