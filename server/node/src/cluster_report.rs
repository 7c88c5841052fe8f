//! The cluster status for operators, which combines the membership and the health conditions.

use meerkat_membership::ClusterReport;

use super::{Node, service};

/// The condition of the membership. Its name is the prefix of the conditions that report a conflict
/// with other nodes, such as `cluster identity`.
const MEMBERSHIP: &str = "cluster";

impl Node {
    /// Returns the cluster status, with the failing cluster conditions as its reason. It measures the
    /// links, which takes up to a second.
    pub async fn cluster_report(&self) -> ClusterReport {
        let mut failures = self.health.failures();
        let outage = failures
            .iter()
            .find(|(name, _)| *name == service::CONDITION);
        let out_of_service = outage.map(|(_, reason)| reason.clone());
        failures.retain(|(name, _)| name.starts_with(MEMBERSHIP));
        // In a conflict, the advice for a lost quorum is wrong, and store reads may time out.
        let mut report = if failures.iter().any(|(name, _)| *name != MEMBERSHIP) {
            self.membership.local_report()
        } else {
            self.membership.status().await
        };
        if !failures.is_empty() {
            let reasons: Vec<String> = failures.into_iter().map(|(_, reason)| reason).collect();
            report.reason = Some(reasons.join("; "));
        }
        report.out_of_service = out_of_service;
        report.links = self.measure_links().await;
        report
    }
}
