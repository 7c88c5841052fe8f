//! `meerkatctl domain ...`: adds and removes hosted domains at run time.

use meerkat_config::Domain;
use meerkat_net::tls::pem::{self, PemContent};
use meerkat_router::federation::WIRE_VERSION;
use meerkat_services::domains::{self, DomainState, SealedPair, StoredDomain};
use serde::{Deserialize, Serialize};
use serde_json::json;
use xmpp_core::date::format_utc;

use crate::admin::socket::connection::Output;
use crate::admin::socket::protocol::{Code, Refusal};
use crate::admin::{Admin, CommandResult, done, listed};
use crate::node::Node;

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
}

#[derive(Serialize, Deserialize, clap::Args)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct DomainArg {
    /// The domain
    pub domain: String,
}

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

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct DomainReport {
    pub domain: String,
    pub state: DomainState,
    /// Whether the domain is in `general.hosts`.
    pub configured: bool,
    pub accounts: u64,
    pub changed: Option<String>,
    /// A description of the certificate stored with the domain.
    pub certificate: Option<String>,
}

/// Reads a PEM file in `meerkatctl`, so that the server needs no access to the file.
fn read_pem(file: &str) -> Result<String, String> {
    use std::io::Read;
    const MAX_BYTES: usize = 128 * 1024;
    let mut bytes = Vec::new();
    let read = std::fs::File::open(file)
        .and_then(|file| file.take(MAX_BYTES as u64).read_to_end(&mut bytes));
    match read.map_err(|error| error.to_string())? {
        MAX_BYTES => Err("the file is too large for a certificate chain or key".to_owned()),
        _ => meerkat_base::text_encoding::decode(&bytes)
            .map_err(|_| "the file is not in PEM format".to_owned()),
    }
}

impl DomainArg {
    pub(crate) fn parse(&self) -> Result<Domain, Refusal> {
        self.domain.parse().map_err(|()| {
            Refusal::new(Code::BadAddress, format!("{} is not a domain", self.domain))
        })
    }
}

impl DomainCommand {
    pub(crate) async fn run(self, admin: &Admin, output: &mut Output) -> CommandResult {
        let node = &*admin.node;
        let mut stored = domains::read(&*node.router.store).await?;
        let configured = node.configured();
        stored.retain(|name, _| {
            configured
                .general
                .hosts
                .iter()
                .all(|host| host.as_str() != name)
        });
        let (named, state, outcome) = match self {
            DomainCommand::List {} => {
                for name in configured
                    .general
                    .hosts
                    .iter()
                    .map(Domain::as_str)
                    .chain(stored.keys().map(String::as_str))
                {
                    output
                        .item(report(node, name, stored.get(name)).await?)
                        .await?;
                }
                return listed();
            }
            DomainCommand::Details(named) => {
                let name = named.parse()?;
                return match stored.get(name.as_str()) {
                    None if !configured.general.hosts.contains(&name) => Err(missing(&name)),
                    domain => done(report(node, &name, domain).await?),
                };
            }
            DomainCommand::Add(Add {
                domain,
                certificate,
                key,
            }) => {
                let name = DomainArg { domain }.parse()?;
                return add(
                    node,
                    &name,
                    stored.remove(name.as_str()),
                    certificate.zip(key),
                )
                .await;
            }
            DomainCommand::Enable(named) => (named, DomainState::Enabled, "is enabled"),
            DomainCommand::Disable(named) => (named, DomainState::Disabled, "is disabled"),
            DomainCommand::Remove(named) => (
                named,
                DomainState::Removing,
                "is being removed with its accounts",
            ),
        };
        let name = named.parse()?;
        match stored.remove(name.as_str()) {
            None if configured.general.hosts.contains(&name) => Err(Refusal::new(
                Code::BadRequest,
                format!("{name} is in general.hosts: change the configuration and restart"),
            )),
            None => Err(missing(&name)),
            Some(domain) if domain.state == DomainState::Removing && state != domain.state => {
                Err(being_removed(&name))
            }
            Some(domain) => store(node, &name, state, domain.certificate, outcome).await,
        }
    }
}

async fn add(
    node: &Node,
    name: &Domain,
    known: Option<StoredDomain>,
    pem: Option<(String, String)>,
) -> CommandResult {
    let (state, outcome) = match known.map(|known| known.state) {
        Some(DomainState::Removing) => return Err(being_removed(name)),
        Some(state) if pem.is_some() => (state, "has a new certificate"),
        None if !node.router.is_ours(name) => (DomainState::Enabled, "is enabled"),
        _ => {
            return Err(Refusal::new(
                Code::Exists,
                format!("{name} is already a domain of this server"),
            ));
        }
    };
    let certificate = pem
        .map(|(chain, key)| seal(node, name, &chain, &key))
        .transpose()?;
    store(node, name, state, certificate, outcome).await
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
        .map_err(|why| Refusal::new(Code::BadRequest, why))?;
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
    state: DomainState,
    certificate: Option<SealedPair>,
    outcome: &str,
) -> CommandResult {
    if node.router.cluster.version() < WIRE_VERSION {
        return Err(Refusal::new(
            Code::Unavailable,
            "the cluster upgrade is not finished: see `cluster status`",
        ));
    }
    domains::write(
        &node.router,
        name,
        Some(&StoredDomain {
            state,
            certificate,
            changed: node.router.now(),
        }),
    )
    .await?;
    let mut message = format!("The domain {name} {outcome}");
    tracing::info!("{message}");
    let late = node.announce_domains().await;
    if !late.is_empty() {
        message += &format!(
            "; {} will apply the change within a minute",
            late.join(", ")
        );
    }
    done(json!({ "domain": name, "state": state, "message": message }))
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
                |why| why,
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
        domain: name.to_owned(),
        state: stored.map_or(DomainState::Enabled, |domain| domain.state),
        configured: stored.is_none(),
        accounts: node.router.store.count_accounts(name).await?,
        changed: stored.map(|domain| format_utc(domain.changed)),
        certificate,
    })
}

fn missing(name: &str) -> Refusal {
    Refusal::new(Code::NotFound, format!("the domain {name} does not exist"))
}

fn being_removed(name: &str) -> Refusal {
    Refusal::new(
        Code::Busy,
        format!("{name} is being removed; it can be added again once the removal is complete"),
    )
}
