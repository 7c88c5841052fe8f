//! Predicts for `meerkat --check` where open registration is restricted. The database is only read.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use meerkat_backends::Backend;
use meerkat_config::{AuthBackend, Config, Domain};
use meerkat_router::shared::Table;
use meerkat_services::domains::{DOMAINS, DomainState};
use meerkat_services::groups::{DomainGroups, GROUPS};
use meerkat_storage::StoreError;
use meerkat_storage::records::decode;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

/// An outage of the database must not hold up the check.
const STORE_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns the warnings. If the database cannot be read, returns those that follow from the
/// configuration alone, and the error.
pub async fn warnings(config: &Config, data_dir: &Path) -> (Vec<String>, Option<StoreError>) {
    let register = &config.modules.register;
    if !(register.enabled && register.open) {
        return (Vec::new(), None);
    }
    let (mut effective, mut groups) = (config.clone(), BTreeMap::new());
    let backend = meerkat_backends::backend(config, data_dir);
    let read = async {
        let mut domains = read_table(&*backend, &DOMAINS).await?;
        domains.retain(|name, it| it.state == DomainState::Enabled && config.host(name).is_none());
        let added = domains.keys().filter_map(|it| it.parse::<Domain>().ok());
        effective.general.hosts.extend(added);
        groups = read_table(&*backend, &GROUPS).await?;
        Ok(())
    };
    let silent = |_| Err(StoreError::Unavailable("no response".to_owned()));
    let read = timeout(STORE_TIMEOUT, read).await.unwrap_or_else(silent);
    let hosts = effective.general.hosts.iter().map(Domain::as_str);
    let internal = hosts.filter(|it| config.auth_backend(it) == AuthBackend::Internal);
    let found = internal.filter_map(|it| warning(&effective, it, groups.remove(it)));
    (found.collect(), read.err())
}

fn warning(config: &Config, domain: &str, groups: Option<DomainGroups>) -> Option<String> {
    let all = groups.unwrap_or_default();
    if all.needs_invitation(config, domain) {
        return Some(format!(
            "modules.register.open: registration at {domain} needs an invitation, because a reach \
             level isolates the domain or limits a group; use `meerkatctl invite create`, or set \
             modules.register.networks"
        ));
    }
    let has_room = (all.groups.values()).any(|it| it.everyone && it.room.is_some());
    (has_room || all.links_everyone()).then(|| {
        format!(
            "modules.register.open: users who register at {domain} without an invitation get no \
             contacts or room from its group of everyone; use `meerkatctl invite create`, or add \
             them with `group addMember`"
        )
    })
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
