//! The commands of `meerkatctl domain` that have MongooseIM's names and results.
//!
//! MongooseIM gives each domain a host type, which selects its settings. Here the host type is only
//! a label. A domain without one, such as a configured domain, has its own name as its host type.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use meerkat_services::domains::{DOMAINS, DomainState, StoredDomain};
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::{DomainArg, StoredChange};
use crate::commands::domain;
use crate::commands::shared::text::one_line;
use crate::{Admin, Code, ItemSender, Refusal, Subject};

const MAX_HOST_TYPE_BYTES: usize = 250;
/// How long `removeDomain` waits for the removal. Another node may carry it out, so it polls.
const REMOVAL_TIMEOUT: Duration = Duration::from_secs(20);
const REMOVAL_POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Arguments of `enableDomain`, `disableDomain`, `domainDetails` and `deleteDomainPassword`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainOption {
    /// The domain
    #[arg(long)]
    pub domain: String,
}

/// Arguments of `addDomain`, `removeDomain` and `requestRemoveDomain`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainAndHostType {
    /// The domain
    #[arg(long)]
    pub domain: String,
    /// The domain's label, which selects no settings
    #[arg(long = "hostType")]
    pub host_type: String,
}

/// Arguments of `domainsByHostType`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct HostTypeOption {
    /// The label that `addDomain` has set
    #[arg(long = "hostType")]
    pub host_type: String,
}

/// A domain with its host type.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub(crate) struct LabeledDomain {
    pub domain: String,
    /// The label that `addDomain` has set, or else the domain's name.
    pub host_type: String,
    status: DomainStatus,
    #[serde(rename = "type")]
    origin: DomainOrigin,
}

/// The state of a domain.
#[derive(Clone, Copy, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "UPPERCASE")]
enum DomainStatus {
    Enabled,
    Disabled,
    Deleting,
    Deleted,
}

/// `STATIC` for a domain in `general.hosts`, and `DYNAMIC` for one that was added at run time.
#[derive(Clone, Copy, Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "UPPERCASE")]
enum DomainOrigin {
    Static,
    Dynamic,
}

impl fmt::Display for LabeledDomain {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let status = match self.status {
            DomainStatus::Enabled => "enabled",
            DomainStatus::Disabled => "disabled",
            DomainStatus::Deleting => "removing",
            DomainStatus::Deleted => "removed",
        };
        let host_type = one_line(&self.host_type);
        write!(f, "{}  {status}, host type {host_type}", self.domain)
    }
}

impl LabeledDomain {
    /// `stored` is `None` for a configured domain.
    fn new(name: &str, stored: Option<&StoredDomain>) -> LabeledDomain {
        let label = stored.and_then(|domain| domain.host_type.as_deref());
        LabeledDomain {
            domain: name.to_owned(),
            host_type: label.unwrap_or(name).to_owned(),
            status: match stored.map(|domain| domain.state) {
                None | Some(DomainState::Enabled) => DomainStatus::Enabled,
                Some(DomainState::Disabled) => DomainStatus::Disabled,
                Some(DomainState::Removing) => DomainStatus::Deleting,
            },
            origin: stored.map_or(DomainOrigin::Static, |_| DomainOrigin::Dynamic),
        }
    }

    fn changed(StoredChange { result, stored }: StoredChange) -> LabeledDomain {
        LabeledDomain::new(&result.domain, Some(&stored))
    }
}

pub(crate) async fn add(
    admin: &Admin,
    DomainAndHostType { domain, host_type }: DomainAndHostType,
) -> Result<LabeledDomain, Refusal> {
    let name = DomainArg { domain }.parse()?;
    if host_type.is_empty() || host_type.len() > MAX_HOST_TYPE_BYTES {
        let why = format!("the host type must have 1 to {MAX_HOST_TYPE_BYTES} bytes");
        return Err(Refusal::new(Code::BadRequest, why));
    }
    if admin.node.configured().general.hosts.contains(&name) {
        return Err(domain::configured(&name));
    }
    let arguments = domain::Add {
        domain: name.to_string(),
        certificate: None,
        key: None,
    };
    let change = domain::add(admin, arguments, Some(host_type)).await?;
    Ok(LabeledDomain::changed(change))
}

pub(crate) async fn set_state(
    admin: &Admin,
    domain: String,
    state: DomainState,
) -> Result<LabeledDomain, Refusal> {
    let change = domain::set_state(admin, DomainArg { domain }, state).await?;
    Ok(LabeledDomain::changed(change))
}

/// Starts the removal of a domain. The host type must match if the domain has a label.
pub(crate) async fn request_removal(
    admin: &Admin,
    DomainAndHostType { domain, host_type }: DomainAndHostType,
) -> Result<LabeledDomain, Refusal> {
    let name = DomainArg { domain }.parse()?;
    let stored = domain::added_domains(&admin.node)
        .await?
        .remove(name.as_str());
    if let Some(label) = stored.and_then(|domain| domain.host_type)
        && label != host_type
    {
        let why = format!("{name} was not removed, because its host type is {label:?}");
        return Err(Refusal::new(Code::NotAllowed, why).about(Subject::Domain));
    }
    set_state(admin, name.to_string(), DomainState::Removing).await
}

/// Removes a domain. Its status is `DELETING` if the removal outlasts the wait.
pub(crate) async fn remove(
    admin: &Admin,
    arguments: DomainAndHostType,
) -> Result<LabeledDomain, Refusal> {
    let mut removed = request_removal(admin, arguments).await?;
    let deadline = Instant::now() + REMOVAL_TIMEOUT;
    while Instant::now() < deadline && !admin.node.is_stopping() {
        let stored = DOMAINS.read_all(admin.node.router.store()).await?;
        let state = stored.get(&removed.domain).map(|domain| domain.state);
        if state != Some(DomainState::Removing) {
            removed.status = DomainStatus::Deleted;
            break;
        }
        tokio::time::sleep(REMOVAL_POLL_INTERVAL).await;
    }
    Ok(removed)
}

pub(crate) async fn details(admin: &Admin, domain: String) -> Result<LabeledDomain, Refusal> {
    let name = DomainArg { domain }.parse()?;
    let found = all(admin).await?.remove(name.as_str());
    found.ok_or_else(|| domain::missing(&name))
}

pub(crate) async fn list(
    admin: &Admin,
    mut items: ItemSender<'_, LabeledDomain>,
) -> Result<(), Refusal> {
    for domain in all(admin).await?.into_values() {
        items.send(domain).await?;
    }
    Ok(())
}

/// Lists the enabled domains with a host type.
pub(crate) async fn list_by_host_type(
    admin: &Admin,
    host_type: String,
    mut items: ItemSender<'_, String>,
) -> Result<(), Refusal> {
    for (name, domain) in all(admin).await? {
        if domain.host_type == host_type && domain.status == DomainStatus::Enabled {
            items.send(name).await?;
        }
    }
    Ok(())
}

/// Returns the configured and the added domains, by name.
pub(crate) async fn all(admin: &Admin) -> Result<BTreeMap<String, LabeledDomain>, Refusal> {
    let mut all = BTreeMap::new();
    for (name, stored) in domain::added_domains(&admin.node).await? {
        all.insert(name.clone(), LabeledDomain::new(&name, Some(&stored)));
    }
    for host in &admin.node.configured().general.hosts {
        all.insert(host.to_string(), LabeledDomain::new(host, None));
    }
    Ok(all)
}
