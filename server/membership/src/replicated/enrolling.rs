//! Asks the members of an existing cluster for an id.

use std::time::Duration;

use cluster::links::{ConnectError, Reason};
use meerkat_storage::{ClusterRow, NodeRow};
use tokio::time::{Instant, sleep};
use xmpp_core::backoff::Backoff;

use super::calls::CallError;
use super::protocol::{Applicant, Enrollment, MembershipRequest};
use super::starting::Starting;
use crate::joining::{display_name, is_final, join_candidates};
use crate::{OpenError, PeerNode};

const RETRY: Backoff = Backoff::new(Duration::from_millis(100), Duration::from_secs(2));
/// The member commits the new id before it responds.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(6);
/// A wait of this length is logged.
const LONG_WAIT: Duration = Duration::from_secs(10);

/// A new id in an existing cluster.
pub struct Enrolled {
    pub id: u32,
    pub cluster: ClusterRow,
    pub members: Vec<NodeRow>,
}

impl Starting<'_> {
    /// Asks every known node until one accepts or refuses, without a timeout. `former` is the
    /// cluster whose database this node has, and `known` its other members.
    pub(super) async fn enroll(
        &self,
        former: Option<&ClusterRow>,
        known: &[NodeRow],
    ) -> Result<Enrolled, OpenError> {
        let name = &self.opening.plan.name;
        let marker = self.directory.read().ok().flatten();
        let request = MembershipRequest::Enroll(Applicant {
            name: name.to_string(),
            address: self.part.address.clone(),
            begun: former.map(|cluster| cluster.begun),
            predecessor: marker.map(|marker| (marker.identity, marker.id)),
        });
        let mut warn_at = Some(Instant::now() + LONG_WAIT);
        let mut backoff = RETRY;
        loop {
            let mut refusal: Option<(String, Reason)> = None;
            let mut obstacle = None;
            for other in self.candidates(known).await {
                let with = display_name(&other);
                let calls = &self.service.calls;
                match calls.ask(&other.address, &request, REQUEST_TIMEOUT).await {
                    Ok(Enrollment::Accepted {
                        id,
                        cluster,
                        members,
                    }) => {
                        return Ok(Enrolled {
                            id,
                            cluster,
                            members,
                        });
                    }
                    Ok(Enrollment::DuplicateName(address)) => {
                        let name = name.clone();
                        return Err(OpenError::DuplicateName { name, address });
                    }
                    Ok(Enrollment::OtherCluster) => return Err(self.has_own_data(with)),
                    Err(CallError::Connect(ConnectError::Refused(reason)))
                        if is_final(reason, false) =>
                    {
                        refusal = Some((with, reason));
                    }
                    Err(CallError::Remote(error)) => obstacle = Some(format!("{with}: {error}")),
                    Err(error) => {
                        tracing::debug!(node = with, %error, "node did not respond to an enrollment")
                    }
                }
            }
            if let (Some((with, reason)), None) = (refusal, &obstacle) {
                let name = name.clone();
                return Err(OpenError::Rejected { name, with, reason });
            }
            let message = describe_wait(obstacle);
            if warn_at.take_if(|at| *at <= Instant::now()).is_some() {
                tracing::warn!("{message}");
            }
            self.condition.bad(message);
            sleep(backoff.next_delay()).await;
        }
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
            address: meerkat_config::address(
                name.host(),
                self.opening.config.cluster.listen.port(),
            ),
            name: Some(name),
        });
        let mut others = join_candidates(self.part, known).await;
        let target = target.map(|target| {
            let known = others.iter().position(|other| other.name == target.name);
            known.map_or(target, |index| others.remove(index))
        });
        target.into_iter().chain(inviter).chain(others).collect()
    }
}

fn describe_wait(obstacle: Option<String>) -> String {
    match obstacle {
        Some(obstacle) => format!(
            "joining the cluster: {obstacle}; if most members have lost their disks, run `meerkatctl cluster \
             bootstrap` on one that has not"
        ),
        None => "joining the cluster: no member has responded yet; start the first node (the host PREFIX-1, the \
                 first of cluster.seeds, or one with JOIN_CLUSTER=false), and if it had data before, set a \
                 CLUSTER_COOKIE of your own on all nodes"
            .to_owned(),
    }
}
