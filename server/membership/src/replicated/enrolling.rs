//! Asks the members of an existing cluster for an id.

use std::time::Duration;

use cluster::links::{ConnectError, Reason};
use meerkat_storage::{ClusterRow, NodeRow};
use tokio::time::{Instant, sleep};
use xmpp_core::backoff::Backoff;

use super::calls::CallError;
use super::protocol::{Applicant, Enrollment, MembershipRequest};
use super::starting::Starting;
use crate::cluster_directory::JoinState;
use crate::joining::{display_name, is_final};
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

pub enum Attempt {
    Enrolled(Enrolled),
    /// Describes what the node waits for.
    Waiting(String),
}

impl Starting<'_> {
    /// Asks every known node until one accepts or refuses, without a timeout. `known` are further
    /// members.
    pub(super) async fn enroll(&self, known: &[NodeRow]) -> Result<Enrolled, OpenError> {
        let mut warn_at = Some(Instant::now() + LONG_WAIT);
        let mut backoff = RETRY;
        loop {
            let message = match self
                .try_enroll(None, self.surveyor.candidates(known).await)
                .await?
            {
                Attempt::Enrolled(enrolled) => return Ok(enrolled),
                Attempt::Waiting(message) => message,
            };
            if warn_at.take_if(|at| *at <= Instant::now()).is_some() {
                tracing::warn!("{message}");
            }
            self.condition.bad(message);
            sleep(backoff.next_delay()).await;
        }
    }

    /// Asks each of these nodes once. `former` is the cluster whose database this node has.
    pub(super) async fn try_enroll(
        &self,
        former: Option<&ClusterRow>,
        candidates: Vec<PeerNode>,
    ) -> Result<Attempt, OpenError> {
        let name = self.opening.plan.name.clone();
        let marker = self.directory.read().ok().flatten();
        // The id of an unfinished join may come from a diverged node, and be another member's.
        let marker = marker.filter(|marker| marker.state != JoinState::Joining);
        let request = MembershipRequest::Enroll(Applicant {
            name: name.to_string(),
            address: self.surveyor.part.address.clone(),
            begun: former.map(|cluster| cluster.begun),
            predecessor: marker.map(|marker| (marker.identity, marker.id)),
        });
        let mut refusal: Option<(String, Reason)> = None;
        let mut obstacle = None;
        for other in candidates {
            let with = display_name(&other);
            let calls = &self.surveyor.service.calls;
            match calls.ask(&other.address, &request, REQUEST_TIMEOUT).await {
                Ok(Enrollment::Accepted {
                    id,
                    cluster,
                    members,
                }) => {
                    return Ok(Attempt::Enrolled(Enrolled {
                        id,
                        cluster,
                        members,
                    }));
                }
                Ok(Enrollment::DuplicateName(address)) => {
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
        match (refusal, obstacle) {
            (Some((with, reason)), None) => Err(OpenError::Rejected { name, with, reason }),
            (_, obstacle) => Ok(Attempt::Waiting(describe_wait(obstacle))),
        }
    }
}

fn describe_wait(obstacle: Option<String>) -> String {
    match obstacle {
        Some(obstacle) => format!(
            "joining the cluster: {obstacle}; if no quorum can return, run `meerkatctl cluster bootstrap` on a \
             node that has the database"
        ),
        None => "joining the cluster: no member has responded yet; start the first node (the host PREFIX-1, the \
                 first of cluster.seeds, or one with JOIN_CLUSTER=false), and if it had data before, set a \
                 CLUSTER_COOKIE of your own on all nodes"
            .to_owned(),
    }
}
