//! Predicts for `meerkat --check` what the server will refuse to stay safe. The database is only read.

use std::collections::BTreeMap;
use std::path::Path;
use std::time::Duration;

use meerkat_backends::Backend;
use meerkat_config::{AuthBackend, Config, Domain, FilterFallback, ReachLevel};
use meerkat_router::shared::Table;
use meerkat_services::domains::{DOMAINS, DomainState};
use meerkat_services::groups::{DomainGroups, GROUPS};
use meerkat_storage::StoreError;
use meerkat_storage::records::decode;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

/// An outage of the database must not hold up the check.
const STORE_TIMEOUT: Duration = Duration::from_secs(2);

/// The refusals that follow from a configuration and its groups.
pub struct Restrictions {
    /// Those that defeat a setting.
    pub warnings: Vec<String>,
    /// Those that an operator may not expect, but probably wants.
    pub notes: Vec<String>,
}

/// Uses only the configuration if the database cannot be read.
pub async fn predict(config: &Config, data_dir: &Path) -> Restrictions {
    let is_open = config.modules.register.enabled && config.modules.register.open;
    let (mut effective, mut groups) = (config.clone(), BTreeMap::new());
    let backend = meerkat_backends::backend(config, data_dir);
    let (mut warnings, mut notes) = (Vec::new(), Vec::new());
    // A database on another machine is often out of reach where the check runs, and a note is not
    // worth that wait.
    if is_open || !backend.is_shared() {
        let read = async {
            let mut domains = read_table(&*backend, &DOMAINS).await?;
            domains
                .retain(|name, it| it.state == DomainState::Enabled && config.host(name).is_none());
            let added = domains.keys().filter_map(|it| it.parse::<Domain>().ok());
            effective.general.hosts.extend(added);
            groups = read_table(&*backend, &GROUPS).await?;
            Ok(())
        };
        let silent = |_| Err(StoreError::Unavailable("no response".to_owned()));
        let read = timeout(STORE_TIMEOUT, read).await.unwrap_or_else(silent);
        notes.extend(read.err().filter(|_| is_open).map(|error| {
            format!(
                "groups and added domains were not checked ({}); a group can restrict open registration",
                error.reason()
            )
        }));
    }
    for domain in effective.general.hosts.iter().map(Domain::as_str) {
        let all = groups.remove(domain).unwrap_or_default();
        if is_open && config.auth_backend(domain) == AuthBackend::Internal {
            warnings.extend(registration_warning(&effective, domain, &all));
        }
        notes.extend(membership_note(config, domain, &all));
    }
    let filter = &config.modules.filter;
    if filter.url.is_some() && filter.on_failure == FilterFallback::Reject {
        let note = "while the message filter fails, its actions get a temporary error; \
                    modules.filter.on_failure = \"allow\" permits them unchecked";
        notes.push(note.to_owned());
    }
    Restrictions { warnings, notes }
}

fn membership_note(config: &Config, domain: &str, all: &DomainGroups) -> Option<String> {
    let mut levels = all.groups.values().filter_map(|group| group.reach);
    let is_limited = config.reach_level(domain) == ReachLevel::Contacts
        || levels.any(|level| level == ReachLevel::Contacts);
    is_limited.then(|| {
        format!(
            "accounts of {domain} at the level \"contacts\" enter only rooms and PubSub nodes in \
             which they are members; to open one to them, list it in modules.reach.except"
        )
    })
}

fn registration_warning(config: &Config, domain: &str, all: &DomainGroups) -> Option<String> {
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
