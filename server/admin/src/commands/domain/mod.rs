//! `meerkatctl domain ...`: adds and removes hosted domains at run time.

pub(super) mod labeled;
mod password;

use std::fmt;
use std::fs::File;
use std::io::{self, Read};

use futures_util::TryFutureExt;
use meerkat_config::{Domain, HostedService};
use meerkat_net::tls::pem::{self, PemContent};
use meerkat_node::Node;
use meerkat_services::domains::{
    ADMIN_SECRETS, DOMAINS, DomainState, SealedPair, StoredDomain, StoredDomains,
};
use serde::{Deserialize, Serialize};
use xmpp_core::date::format_utc;

use self::labeled::{DomainAndHostType, DomainOption, HostTypeOption};
use self::password::SetDomainPassword;
use super::shared::text::{counted, display_fields};
use crate::rule::Effect::Change;
use crate::rule::Rule;
use crate::rule::Target::{Recorded, Scope};
use crate::{Admin, Code, Dispatcher, ItemSender, Refusal, Subject};

/// The commands of `meerkatctl domain`.
#[derive(Serialize, Deserialize, clap::Subcommand)]
#[serde(rename_all = "camelCase")]
#[command(rename_all = "camelCase")]
pub enum DomainCommand {
    /// Add a domain on all nodes, or replace the certificate of a domain that was added earlier
    Add(Add),
    /// Delete a domain with all its accounts and their data
    Remove(DomainArg),
    /// Enable a disabled domain
    Enable(DomainArg),
    /// Close a domain's streams and reject new ones; its accounts are kept
    Disable(DomainArg),
    /// Show a domain's state, number of accounts and certificate
    Details(DomainArg),
    /// List the domains, starting with those in the configuration
    List {},
    /// Let names without a domain log in to this one, instead of another with the same JWT key,
    /// directory, provider or CAs
    SetHome(DomainArg),
    /// Add a domain with a label, which MongooseIM calls its host type
    AddDomain(DomainAndHostType),
    /// Delete a domain with all its accounts, and wait until that is complete
    RemoveDomain(DomainAndHostType),
    /// Like `removeDomain`, without waiting
    RequestRemoveDomain(DomainAndHostType),
    /// Like `enable`, with MongooseIM's option and result
    EnableDomain(DomainOption),
    /// Like `disable`, with MongooseIM's option and result
    DisableDomain(DomainOption),
    /// Show a domain's state and host type
    DomainDetails(DomainOption),
    /// List the domains with their state and host type, sorted by name
    AllDomains {},
    /// List the enabled domains of a host type
    DomainsByHostType(HostTypeOption),
    /// Set the password of a domain's admin for the GraphQL API
    SetDomainPassword(SetDomainPassword),
    /// Delete the password of a domain's admin
    DeleteDomainPassword(DomainOption),
}

pub(super) const RULES: &[Rule] = &[
    Rule::admin("domain/add", Change, &[Recorded("domain")]),
    Rule::admin("domain/remove", Change, &[Scope("domain")]),
    Rule::admin("domain/enable", Change, &[Scope("domain")]).ad_hoc(true),
    Rule::admin("domain/disable", Change, &[Scope("domain")]).ad_hoc(true),
    Rule::monitor("domain/details", &[Scope("domain")]).on_site(),
    Rule::monitor("domain/list", &[]).on_site(),
    // It takes the names from another domain, so a tenant's token must not run it.
    Rule::admin("domain/setHome", Change, &[Recorded("domain")]),
    Rule::admin("domain/addDomain", Change, &[Recorded("domain")]),
    Rule::admin("domain/removeDomain", Change, &[Scope("domain")]),
    Rule::admin("domain/requestRemoveDomain", Change, &[Scope("domain")]),
    Rule::admin("domain/enableDomain", Change, &[Scope("domain")]),
    Rule::admin("domain/disableDomain", Change, &[Scope("domain")]),
    Rule::monitor("domain/domainDetails", &[Scope("domain")]).ad_hoc(false),
    Rule::monitor("domain/allDomains", &[]).ad_hoc(false),
    Rule::monitor("domain/domainsByHostType", &[]).ad_hoc(false),
    // The password outlives the credentials that set it, as a token does.
    Rule::admin("domain/setDomainPassword", Change, &[Scope("domain")]).also_for_domain_admin(),
    Rule::admin("domain/deleteDomainPassword", Change, &[Scope("domain")]),
];

/// Arguments of `remove`, `enable`, `disable`, `details` and `setHome`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainArg {
    /// The domain
    pub domain: String,
}

/// Arguments of `add`.
#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Add {
    /// The domain
    pub domain: String,
    /// The certificate chain, in PEM format [default: one of tls.certificates]
    #[arg(long, value_name = "FILE", requires = "key", value_parser = read_pem)]
    pub certificate: Option<String>,
    /// The private key, in PEM format; stored in the database encrypted with tls.seal_key
    #[arg(long, value_name = "FILE", requires = "certificate", value_parser = read_pem)]
    pub key: Option<String>,
}

/// The result of `domain details`, and an entry of `domain list`.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
struct DomainReport {
    domain: String,
    #[cfg_attr(feature = "schemas", schemars(with = "String"))]
    state: DomainState,
    /// Whether the domain is in `general.hosts`.
    configured: bool,
    accounts: u64,
    changed: Option<String>,
    /// A description of the certificate stored with the domain.
    certificate: Option<String>,
    /// The domain of the MUC service, also if it is disabled.
    muc_domain: String,
    /// The domain of the MUC Light service, also if it is disabled.
    muc_light_domain: String,
}

impl fmt::Display for DomainReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let state = match self.state {
            DomainState::Enabled => "enabled",
            DomainState::Disabled => "disabled",
            DomainState::Removing => "removing",
        };
        write!(
            f,
            "{}  {state}, {}",
            self.domain,
            counted(self.accounts, "account")
        )?;
        match &self.changed {
            Some(time) => write!(f, ", changed {time}")?,
            None => f.write_str(", in general.hosts")?,
        }
        if let Some(certificate) = &self.certificate {
            write!(f, ", certificate {certificate}")?;
        }
        Ok(())
    }
}

/// The result of a change to a domain.
#[derive(Serialize, Deserialize)]
#[cfg_attr(feature = "schemas", derive(schemars::JsonSchema))]
pub(super) struct DomainChange {
    pub domain: String,
    #[cfg_attr(feature = "schemas", schemars(with = "String"))]
    state: DomainState,
    message: String,
}

display_fields!(DomainChange: message);

/// A change to a domain, with the record that was written.
pub(super) struct StoredChange {
    pub result: DomainChange,
    pub stored: StoredDomain,
}

/// The reason why a file on the command line is unusable.
#[derive(Debug, thiserror::Error)]
enum PemFileError {
    #[error(transparent)]
    Read(#[from] io::Error),
    #[error("the file is too large for a certificate chain or key")]
    TooLarge,
    #[error("the file is not in PEM format")]
    NotText,
}

/// Reads a PEM file in `meerkatctl`, so that the server needs no access to the file.
fn read_pem(file: &str) -> Result<String, PemFileError> {
    use crate::text_limits::MAX_PEM_BYTES as MAX_BYTES;
    let mut bytes = Vec::new();
    if File::open(file)?
        .take(MAX_BYTES as u64)
        .read_to_end(&mut bytes)?
        == MAX_BYTES
    {
        return Err(PemFileError::TooLarge);
    }
    meerkat_base::text_encoding::decode(&bytes).map_err(|_| PemFileError::NotText)
}

impl DomainArg {
    pub(super) fn parse(&self) -> Result<Domain, Refusal> {
        self.domain.parse().map_err(|()| {
            Refusal::new(Code::BadAddress, format!("{} is not a domain", self.domain))
        })
    }
}

impl DomainCommand {
    pub(super) fn dispatch<'a, D: Dispatcher>(self, to: D) -> D::Return<'a> {
        match self {
            Self::Add(arguments) => {
                to.single(|admin| add(admin, arguments, None).map_ok(|change| change.result))
            }
            Self::Remove(named) => to.single(|admin| change(admin, named, DomainState::Removing)),
            Self::Enable(named) => to.single(|admin| change(admin, named, DomainState::Enabled)),
            Self::Disable(named) => to.single(|admin| change(admin, named, DomainState::Disabled)),
            Self::Details(named) => to.single(|admin| details(admin, named)),
            Self::List {} => to.list(list),
            Self::SetHome(named) => to.single(|admin| set_home(admin, named)),
            Self::AddDomain(arguments) => to.single(|admin| labeled::add(admin, arguments)),
            Self::RemoveDomain(arguments) => to.single(|admin| labeled::remove(admin, arguments)),
            Self::RequestRemoveDomain(arguments) => {
                to.single(|admin| labeled::request_removal(admin, arguments))
            }
            Self::EnableDomain(DomainOption { domain }) => {
                to.single(|admin| labeled::set_state(admin, domain, DomainState::Enabled))
            }
            Self::DisableDomain(DomainOption { domain }) => {
                to.single(|admin| labeled::set_state(admin, domain, DomainState::Disabled))
            }
            Self::DomainDetails(DomainOption { domain }) => {
                to.single(|admin| labeled::details(admin, domain))
            }
            Self::AllDomains {} => to.list(labeled::list),
            Self::DomainsByHostType(HostTypeOption { host_type }) => {
                to.list(|admin, items| labeled::list_by_host_type(admin, host_type, items))
            }
            Self::SetDomainPassword(arguments) => {
                to.single(|admin| password::set(admin, arguments))
            }
            Self::DeleteDomainPassword(DomainOption { domain }) => {
                to.single(|admin| password::delete(admin, domain))
            }
        }
    }
}

async fn list(admin: &Admin, mut items: ItemSender<'_, DomainReport>) -> Result<(), Refusal> {
    let node = &*admin.node;
    let stored = added_domains(node).await?;
    for host in &node.configured().general.hosts {
        items.send(report(node, host, None).await?).await?;
    }
    for (name, domain) in &stored {
        items.send(report(node, name, Some(domain)).await?).await?;
    }
    Ok(())
}

async fn details(admin: &Admin, named: DomainArg) -> Result<DomainReport, Refusal> {
    let node = &*admin.node;
    let name = named.parse()?;
    match added_domains(node).await?.get(name.as_str()) {
        None if !node.configured().general.hosts.contains(&name) => Err(missing(&name)),
        domain => report(node, &name, domain).await,
    }
}

async fn set_home(admin: &Admin, named: DomainArg) -> Result<String, Refusal> {
    let domain = super::shared::args::served_domain(admin, &named.domain)?;
    admin.node.directory.set_home_domain(&domain).await?;
    Ok(format!("Names without a domain now log in to {domain}"))
}

async fn change(
    admin: &Admin,
    named: DomainArg,
    state: DomainState,
) -> Result<DomainChange, Refusal> {
    Ok(set_state(admin, named, state).await?.result)
}

pub(super) async fn set_state(
    admin: &Admin,
    named: DomainArg,
    state: DomainState,
) -> Result<StoredChange, Refusal> {
    let node = &*admin.node;
    let name = named.parse()?;
    let outcome = match state {
        DomainState::Enabled => "is enabled",
        DomainState::Disabled => "is disabled",
        DomainState::Removing => "is being removed with its accounts",
    };
    match added_domains(node).await?.remove(name.as_str()) {
        None if node.configured().general.hosts.contains(&name) => Err(configured(&name)),
        None => Err(missing(&name)),
        Some(domain) if domain.state == DomainState::Removing && state != domain.state => {
            Err(being_removed(&name))
        }
        Some(_) if state != DomainState::Enabled && has_protected_account(admin, &name) => {
            let why = format!(
                "{name} has an account in general.admins, so this requires the role admin for all domains"
            );
            Err(Refusal::new(Code::Forbidden, why))
        }
        Some(domain) => store(node, &name, StoredDomain { state, ..domain }, outcome).await,
    }
}

fn has_protected_account(admin: &Admin, domain: &str) -> bool {
    let config = admin.node.config();
    let mut accounts = config.general.admins.iter();
    accounts.any(|account| account.domain() == domain && admin.is_protected(account))
}

/// Reads the domains that were added at run time, except those that are now in `general.hosts`.
pub(super) async fn added_domains(node: &Node) -> Result<StoredDomains, Refusal> {
    let mut stored = DOMAINS.read_all(node.router.store()).await?;
    for host in &node.configured().general.hosts {
        stored.remove(host.as_str());
    }
    Ok(stored)
}

pub(super) async fn add(
    admin: &Admin,
    arguments: Add,
    host_type: Option<String>,
) -> Result<StoredChange, Refusal> {
    let node = &*admin.node;
    let name = &DomainArg {
        domain: arguments.domain,
    }
    .parse()?;
    let known = added_domains(node).await?.remove(name.as_str());
    let pem = arguments.certificate.zip(arguments.key);
    let (state, outcome) = match known.as_ref().map(|known| known.state) {
        Some(DomainState::Removing) => return Err(being_removed(name)),
        Some(state) if pem.is_some() => (state, "has a new certificate"),
        None if !node.router.is_ours(name) => (DomainState::Enabled, "is enabled"),
        _ => {
            return Err(Refusal::new(
                Code::Exists,
                format!("{name} is already a domain of this server"),
            )
            .about(Subject::Domain));
        }
    };
    let certificate = pem
        .map(|(chain, key)| seal(node, name, &chain, &key))
        .transpose()?;
    if known.is_none() {
        // The admin and the tokens of an earlier domain with this name must not get the new one.
        ADMIN_SECRETS.replace(&node.router, name, None).await?;
        node.tokens.remove_domain(&node.router, name).await?;
        let domain = name.as_str();
        (node
            .invites
            .remove(|_, it| it.domain == domain && it.credential.is_some()))
        .await?;
    }
    let domain = StoredDomain {
        state,
        certificate,
        changed: node.router.now(),
        host_type: known.map_or(host_type, |known| known.host_type),
    };
    store(node, name, domain, outcome).await
}

fn seal(node: &Node, name: &str, chain: &str, key: &str) -> Result<SealedPair, Refusal> {
    let chain = &pem::clean(chain.as_bytes(), PemContent::Certificates)
        .map_err(|fault| Refusal::new(Code::BadRequest, format!("the certificate file {fault}")))?;
    let config = node.config();
    let Some(pair) = config
        .tls
        .seal_key
        .as_ref()
        .and_then(|secret| SealedPair::seal(chain, key, secret))
    else {
        let why = "private keys are only stored encrypted: set tls.seal_key to the same long random string on all nodes, and reload";
        return Err(Refusal::new(Code::BadConfiguration, why));
    };
    let identity = node
        .unseal(name, &pair, &config)
        .map_err(|why| Refusal::new(Code::BadRequest, why.to_string()))?;
    if !identity.covers_domain() {
        let names = identity.status().names.join(", ");
        return Err(Refusal::new(
            Code::BadRequest,
            format!("the certificate is valid for {names}, but not for {name}"),
        ));
    }
    Ok(pair)
}

async fn store(
    node: &Node,
    name: &str,
    mut stored: StoredDomain,
    outcome: &str,
) -> Result<StoredChange, Refusal> {
    stored.changed = node.router.now();
    DOMAINS.replace(&node.router, name, Some(&stored)).await?;
    let mut message = format!("The domain {name} {outcome}");
    tracing::info!("{message}");
    let late = node.announce_domains().await;
    // After a failure, the next login repeats this.
    let _ = node.directory.choose_home_domains().await;
    if !late.is_empty() {
        message += &format!(
            "; {} will apply the change within a minute",
            late.join(", ")
        );
    }
    let result = DomainChange {
        domain: name.to_owned(),
        state: stored.state,
        message,
    };
    Ok(StoredChange { result, stored })
}

async fn report(
    node: &Node,
    name: &str,
    stored: Option<&StoredDomain>,
) -> Result<DomainReport, Refusal> {
    let certificate = stored
        .and_then(|domain| domain.certificate.as_ref())
        .map(|pair| {
            let status = node
                .unseal(name, pair, &node.config())
                .map(|identity| identity.status());
            let until = |seconds: i64| format_utc(seconds.max(0) as u64 * 1000);
            status.map_or_else(
                |why| why.to_string(),
                |status| {
                    format!(
                        "for {}, until {}",
                        status.names.join(", "),
                        until(status.expires)
                    )
                },
            )
        });
    Ok(DomainReport {
        muc_domain: node.config().service_domain(HostedService::Muc, name),
        muc_light_domain: node.config().service_domain(HostedService::MucLight, name),
        domain: name.to_owned(),
        state: stored.map_or(DomainState::Enabled, |domain| domain.state),
        configured: stored.is_none(),
        accounts: node.router.store().count_accounts(name).await?,
        changed: stored.map(|domain| format_utc(domain.changed)),
        certificate,
    })
}

pub(super) fn configured(name: &str) -> Refusal {
    let why = format!("{name} is in general.hosts: change the configuration and restart");
    Refusal::new(Code::BadRequest, why).about(Subject::Domain)
}

pub(super) fn missing(name: &str) -> Refusal {
    Refusal::new(Code::NotFound, format!("the domain {name} does not exist")).about(Subject::Domain)
}

fn being_removed(name: &str) -> Refusal {
    Refusal::new(
        Code::Busy,
        format!("{name} is being removed; it can be added again once the removal is complete"),
    )
    .about(Subject::Domain)
}
