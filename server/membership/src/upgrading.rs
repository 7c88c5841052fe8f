//! Raises the cluster version automatically once all nodes and their database have been upgraded
//! (docs/operate/upgrade.md).
//!
//! The leader does this. An operator can also raise the version before the database upgrade is
//! finished, and can query what is blocking it.

use std::sync::Arc;
use std::time::Duration;

use cluster::{ClusterStatus, NodeStatus, UpgradeError};
use meerkat_base::task::{NextStep, StepResult};
use meerkat_storage::{Store, StoreError};

use super::{ActionError, ClusterMode, ClusterNode, Membership};

/// Interval at which the leader checks whether all members read a newer version.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// Interval at which the leader queries the database once they do.
const DATABASE_POLL_INTERVAL: Duration = Duration::from_mins(1);
/// Timeout for raising the version.
const UPGRADE_TIMEOUT: Duration = Duration::from_secs(20);

/// Raises the version whenever possible, until this node is removed or stops.
pub fn spawn(node: &Arc<ClusterNode>) {
    let job = node.job("cluster upgrade").cancel_on(node.until_over());
    let job = job.backoff(DATABASE_POLL_INTERVAL, DATABASE_POLL_INTERVAL);
    job.every(CHECK_INTERVAL)
        .at_start()
        .spawn(node, ClusterNode::raise_when_due);
}

/// Returns whether the database upgrade is finished, so that no server of an earlier release can
/// return.
#[expect(clippy::disallowed_methods, reason = "drives the upgrade")]
async fn is_database_upgraded(store: &dyn Store) -> Result<bool, StoreError> {
    // The empty file that a copy will replace has the newest schema.
    let is_copying = store.replica().is_some_and(|it| it.status().is_copying);
    Ok(!is_copying && store.schema().await?.is_finished())
}

impl ClusterNode {
    async fn raise_when_due(self: Arc<Self>) -> StepResult {
        let status = self.member.status();
        if status.leader != Some(self.id) || status.common_version() <= status.version {
            return Ok(NextStep::Regular);
        }
        let is_upgraded = is_database_upgraded(&*self.store)
            .await
            .inspect_err(|error| {
                tracing::debug!(%error, "failed to check whether the database upgrade is finished");
            })?;
        if !is_upgraded {
            return Ok(NextStep::After(DATABASE_POLL_INTERVAL));
        }
        match self.raise().await {
            Ok(version) => tracing::info!(version, "raised the cluster version automatically"),
            Err(error) => tracing::debug!(?error, "failed to raise the cluster version"),
        }
        Ok(NextStep::Regular)
    }

    async fn raise(&self) -> Result<u8, UpgradeError> {
        let member = self.member.clone();
        let raised = self
            .thread
            .run(async move { member.upgrade(UPGRADE_TIMEOUT).await })
            .await;
        raised.unwrap_or(Err(UpgradeError::NotNow))
    }
}

impl Membership {
    /// Returns whether a member supports only earlier cluster versions than this node.
    pub fn has_older_member(&self) -> bool {
        let status = self.inner().map(|inner| inner.member.status());
        status.is_ok_and(|status| status.common_version() < cluster::wire::READS)
    }

    /// Raises the cluster version to the newest that all members read, regardless of the state of
    /// the database.
    pub async fn upgrade(&self) -> Result<String, ActionError> {
        let inner = self.inner()?;
        match inner.raise().await {
            Ok(version) => Ok(format!("The cluster version was raised to {version}")),
            Err(UpgradeError::Newest) => {
                let version = inner.member.status().version;
                Ok(format!(
                    "The cluster version is {version}, and no member reads a later one"
                ))
            }
            Err(UpgradeError::KeptBy(nodes)) => {
                let version = inner.member.status().version;
                let blockers = nodes
                    .iter()
                    .map(|node| describe_blocker(node, version))
                    .collect();
                Err(ActionError::UpgradeBlocked { version, blockers })
            }
            Err(UpgradeError::NotNow) => Err(ActionError::UpgradeTimedOut),
        }
    }

    /// Returns the reasons why the cluster version cannot be raised yet. Empty if no member reads a
    /// newer version.
    pub async fn upgrade_waits_for(&self) -> Vec<String> {
        let ClusterMode::In(inner) = &self.kind else {
            return Vec::new();
        };
        let status = inner.member.status();
        let mut waits_for = held_up_by(&status);
        if status.common_version() > status.version {
            waits_for.push(match is_database_upgraded(&*inner.store).await {
                Ok(true) => "the leader, which raises it within a minute".to_owned(),
                Ok(false) => "the database, whose upgrade is not finished (`meerkatctl db status`)"
                    .to_owned(),
                Err(error) => {
                    format!("the database, whose upgrade status could not be read: {error}")
                }
            });
        }
        waits_for
    }
}

fn held_up_by(status: &ClusterStatus) -> Vec<String> {
    status
        .kept_by()
        .map(|node| describe_blocker(node, status.version))
        .collect()
}

/// Describes a node that blocks the upgrade, and how to resolve that.
fn describe_blocker(node: &NodeStatus, version: u8) -> String {
    let name = &node.peer.name;
    if node.is_up {
        format!("{name}, which reads no later version than {version}: upgrade that node")
    } else {
        format!(
            "{name}, which is down and is not known to read a later version than {version}: upgrade that \
             node, or remove it with `meerkatctl cluster remove {name}`"
        )
    }
}

#[cfg(test)]
mod tests {
    use cluster::{Boot, NodeAddress, NodeId, Role};

    use super::*;

    fn status(nodes: &[(u8, bool)]) -> ClusterStatus {
        let node = |(number, (reads, is_up)): (u32, &(u8, bool))| NodeStatus {
            node: NodeId(number),
            peer: NodeAddress {
                name: format!("meerkat@meerkat-{number}"),
                address: String::new(),
            },
            role: Role::Voter,
            is_up: *is_up,
            boot: Boot(1),
            sessions: 0,
            reads: *reads,
        };
        ClusterStatus {
            leader: Some(NodeId(0)),
            has_quorum: true,
            term: 1,
            last_log: 1,
            applied: 1,
            durable: 1,
            snapshot: 0,
            version: 1,
            nodes: (0..).zip(nodes).map(node).collect(),
            is_dead: false,
            is_removed: false,
        }
    }

    #[test]
    fn nodes_that_block_the_upgrade_are_named_with_advice() {
        let held_up = held_up_by(&status(&[(2, true), (1, true), (1, false)]));
        assert_eq!(held_up.len(), 2, "{held_up:?}");
        assert!(
            held_up[0].starts_with("meerkat@meerkat-1, which reads no later version than 1: "),
            "{held_up:?}"
        );
        assert!(
            held_up[1].ends_with("`meerkatctl cluster remove meerkat@meerkat-2`"),
            "{held_up:?}"
        );
        assert_eq!(
            held_up_by(&status(&[(1, true), (1, false)])),
            [""; 0],
            "no node reads a later version"
        );
        let ready = status(&[(2, true), (3, false)]);
        assert_eq!((held_up_by(&ready), ready.common_version()), (vec![], 2));
    }
}
