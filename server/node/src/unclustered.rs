//! Finds servers that serve this node's domains from the same database, but are not in its cluster.
//! They get neither its stanzas nor its cache invalidations.
//!
//! Servers with different domains may share a database. Each one that sees another therefore
//! publishes its domains.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use meerkat_base::finding::Finding;
use meerkat_base::task::{NextStep, StepResult, Worker};
use meerkat_base::time::Millis;
use meerkat_storage::{StoreError, Write, WriterId, records};
use serde::{Deserialize, Serialize};

use super::Node;

/// The collection of shared items. Each has a process's ID as its key, and a [`Profile`].
const COLLECTION: &str = "server profiles";
/// The oldest items are deleted beyond this number. A running server republishes its own.
const MAX_ITEMS: u32 = 256;
/// Twice the interval of a server's health checks, each of which the database records.
const CHECK_INTERVAL: Duration = Duration::from_secs(10);
/// The number of successive intervals in which another server must be active. A process that has
/// just been replaced stays listed for a while, and may briefly overlap with its successor.
const ACTIVE_INTERVALS: u32 = 3;
const ADVICE: &str = "make them one cluster by setting the same cluster.cookie and cluster.seeds on \
                      both, or give each its own database";

#[derive(Serialize, Deserialize)]
struct Profile {
    /// A database has at most one cluster.
    is_clustered: bool,
    /// The domains in the configuration. All servers also serve those that the database stores.
    hosts: Vec<String>,
}

struct Watch {
    is_clustered: bool,
    /// When each other server was last seen, and for how many intervals it has been active.
    others: BTreeMap<WriterId, (Millis, u32)>,
}

impl Node {
    /// Returns a warning for each such server that the last check found.
    pub fn unclustered_servers(&self) -> Vec<Finding> {
        self.unclustered.lock().clone()
    }

    /// Starts the check. `is_clustered` is false for a standalone server.
    pub fn watch_unclustered_servers(self: &Arc<Self>, is_clustered: bool) {
        let watch = Watch {
            is_clustered,
            others: BTreeMap::new(),
        };
        let job = self.job("unclustered servers").every(CHECK_INTERVAL);
        job.spawn_worker(self, watch);
    }

    fn report_unclustered(&self, findings: Vec<Finding>) {
        let mut reported = self.unclustered.lock();
        for finding in findings.iter().filter(|it| !reported.contains(it)) {
            tracing::warn!("{}; {ADVICE}", finding.seen);
        }
        self.metrics.unclustered_servers.set(findings.len() as i64);
        *reported = findings;
    }

    async fn publish_profile(&self, is_clustered: bool) -> Result<Profile, StoreError> {
        let hosts = self.configured().general.hosts.clone();
        let own = Profile {
            is_clustered,
            hosts: hosts.iter().map(ToString::to_string).collect(),
        };
        let store = self.router.store();
        let (key, value) = (store.writer_id().0.to_string(), records::encode(&own));
        if store.shared_item(COLLECTION, &key).await?.as_ref() != Some(&value) {
            let write = Write::SetSharedItem {
                collection: COLLECTION.to_owned(),
                key,
                value,
                limit: MAX_ITEMS,
            };
            store.write(write).await?;
        }
        Ok(own)
    }

    /// Returns a domain that this node and a server outside its cluster both serve.
    async fn contested_domain(
        &self,
        own: &Profile,
        other: WriterId,
    ) -> Result<Option<String>, StoreError> {
        let key = other.0.to_string();
        let Some(item) = self.router.store().shared_item(COLLECTION, &key).await? else {
            return Ok(None);
        };
        let theirs: Profile = records::decode(&item)?;
        if own.is_clustered && theirs.is_clustered {
            return Ok(None);
        }
        let domains = self.router.domains();
        let served = domains.by_name.keys();
        let common = served.filter(|name| theirs.hosts.contains(name) || !own.hosts.contains(name));
        Ok(common.min().cloned())
    }
}

impl Worker<Node> for Watch {
    async fn step(&mut self, node: &Arc<Node>) -> StepResult {
        let store = node.router.store();
        let mut others = store.servers().await?;
        others.retain(|other| other.id != store.writer_id());
        let before = std::mem::take(&mut self.others);
        let mut findings = Vec::new();
        if !others.is_empty() {
            let own = node.publish_profile(self.is_clustered).await?;
            for other in others {
                let active = before.get(&other.id).filter(|(seen, _)| *seen < other.seen);
                let intervals = active.map_or(0, |(_, intervals)| intervals.saturating_add(1));
                self.others.insert(other.id, (other.seen, intervals));
                if intervals >= ACTIVE_INTERVALS
                    && let Some(domain) = node.contested_domain(&own, other.id).await?
                {
                    let seen = format!(
                        "a server on {} also serves {domain} from this database, but is not clustered with this \
                         one: their users do not get each other's messages, and each may use outdated data",
                        other.name
                    );
                    findings.push(Finding::warning("shared database", seen, ADVICE));
                }
            }
        }
        node.report_unclustered(findings);
        Ok(NextStep::Regular)
    }
}
