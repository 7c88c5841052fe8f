//! Collects the domains and the groups for the list of unsafe combinations, from a running node or
//! from its database.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use meerkat_backends::Backend;
use meerkat_config::{Config, Domain};
use meerkat_router::shared::Table;
use meerkat_services::domains::{DOMAINS, DomainState};
use meerkat_services::groups::{AllGroups, GROUPS};
pub use meerkat_services::unsafe_combinations::UnsafeCombination;
use meerkat_services::unsafe_combinations::{depends_on_store, find};
use meerkat_storage::StoreError;
use meerkat_storage::records::decode;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use super::Node;

/// A warning must not hold up a start, a reload or a check during an outage of the database.
const STORE_TIMEOUT: Duration = Duration::from_secs(2);
/// Changes are announced, so the groups are read only by a node that has just started.
const GROUPS_MAX_AGE: Duration = Duration::from_secs(600);

impl Node {
    /// Returns the unsafe combinations that are in effect.
    pub async fn unsafe_combinations(&self) -> Vec<UnsafeCombination> {
        self.find_unsafe_combinations(self.config()).await
    }

    /// Returns the unsafe combinations that a restart with this configuration would have.
    pub async fn unsafe_combinations_with(&self, mut config: Config) -> Vec<UnsafeCombination> {
        let (effective, configured) = (self.config(), self.configured());
        let hosts = effective.general.hosts.iter();
        let added = hosts.filter(|host| configured.host(host).is_none());
        add_hosts(&mut config, added.cloned());
        self.find_unsafe_combinations(Arc::new(config)).await
    }

    async fn find_unsafe_combinations(&self, config: Arc<Config>) -> Vec<UnsafeCombination> {
        if depends_on_store(&config) {
            // After a failure, which the mirror reports, the last copy applies.
            let _ = timeout(STORE_TIMEOUT, self.groups.mirror.recent(GROUPS_MAX_AGE)).await;
        }
        let groups = Arc::clone(&self.groups.mirror.get());
        let found = tokio::task::spawn_blocking(move || find(&config, &groups));
        // The task fails only when the runtime shuts down.
        found.await.unwrap_or_default()
    }
}

/// Returns the unsafe combinations of a configuration and its database, which is only read. If that
/// fails, returns those of the configuration alone, and the error.
pub async fn without_node(
    config: &Config,
    data_dir: &Path,
) -> (Vec<UnsafeCombination>, Option<StoreError>) {
    let (mut effective, mut groups, mut error) = (config.clone(), AllGroups::new(), None);
    if depends_on_store(config) {
        let backend = meerkat_backends::backend(config, data_dir);
        let read = async {
            let mut domains = read_table(&*backend, &DOMAINS).await?;
            domains.retain(|_, domain| domain.state == DomainState::Enabled);
            add_hosts(
                &mut effective,
                domains.keys().filter_map(|name| name.parse().ok()),
            );
            let stored = read_table(&*backend, &GROUPS).await?.into_iter();
            groups.extend(stored.map(|(domain, all)| (domain, Arc::new(all))));
            Ok(())
        };
        let silent = |_| {
            let seconds = STORE_TIMEOUT.as_secs();
            Err(StoreError::Unavailable(format!(
                "no response within {seconds} s"
            )))
        };
        error = timeout(STORE_TIMEOUT, read)
            .await
            .unwrap_or_else(silent)
            .err();
    }
    (find(&effective, &groups), error)
}

async fn read_table<T: DeserializeOwned>(
    backend: &dyn Backend,
    table: &Table<T>,
) -> Result<BTreeMap<String, T>, StoreError> {
    let items = backend.read_items(&table.owner(), table.name()).await?;
    let decoded = items
        .into_iter()
        .map(|(key, value)| Ok((key, decode(&value)?)));
    decoded.collect()
}

fn add_hosts(config: &mut Config, added: impl Iterator<Item = Domain>) {
    let added = Vec::from_iter(added.filter(|host| config.host(host).is_none()));
    config.general.hosts.extend(added);
}
